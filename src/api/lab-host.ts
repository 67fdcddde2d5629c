/** Opens a lab of the TypeScript API on real processes or on a simulated computer, and gives both the same interface. */
import { bundledCourse } from '../course/bundled-course.ts'
import type { Lab } from '../lab/lab.ts'
import { openLabFor } from '../runner/open-lab.ts'
import type { CallerPing } from '../simulated-lab/lock-step.ts'
import type { HostedLab } from '../simulated-lab/open-simulated.ts'
import type { ThreadOpenOptions } from './lab-thread-messages.ts'

export async function openHostedLab({ timing, ...request }: Omit<ThreadOpenOptions, 'checks'>, ping: CallerPing): Promise<HostedLab> {
  if (timing === undefined) return onRealProcesses(await openLabFor({ ...request, course: bundledCourse }))
  return (await import('../simulated-lab/open-simulated.ts')).openLockStepLab(request, timing, ping)
}

function onRealProcesses(lab: Lab): HostedLab {
  return {
    lab,
    takeBaseline: async () => (await import('../lab/checks/recovery/baseline.ts')).takeBaseline(lab.run, 'reads', lab.stopped),
    findUnpassedChecks: async (modeChecks) => (await import('../runner/program-checks.ts')).unpassedFinalChecks(lab, modeChecks),
    run: (work) => work(),
    waitForCaller: () => {},
    simulation: () => null,
    onFailure: () => {},
    dispose: () => {},
  }
}
