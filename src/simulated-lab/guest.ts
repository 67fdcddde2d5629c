/** The entry of the code that runs on a simulated computer. Each function loads only what it needs. */
import type { LessonLab, LessonLabRequest } from '../course/lessons/lesson-lab.ts'
import type { Lab } from '../lab/lab.ts'
import type { AttackReplayer } from '../marking/attacks/attack-replay.ts'
import type { SubmissionRunner } from '../marking/runs/run-in-one-mode.ts'
import type { CheckResult, RunEvent } from '../report/result.ts'
import type { LabTaskOutcome, PortableLabTask } from '../runner/lab-task.ts'
import type { LabRequest } from '../runner/open-lab.ts'

export { setLabComputer } from '../lab/run/host/lab-computer.ts'
export { observation } from '../runtime/process/run-observer.ts'
export { canResetModules, resetModules } from '../util/per-computer.ts'

const course = async () => (await import('../course/bundled-course.ts')).bundledCourse

export async function openLab(request: LabRequest): Promise<Lab> {
  return (await import('../runner/open-lab.ts')).openLabFor({ ...request, course: await course() })
}

export async function takeBaseline({ run, stopped }: Lab): Promise<void> {
  return (await import('../lab/checks/recovery/baseline.ts')).takeBaseline(run, 'reads', stopped)
}

export async function unpassedFinalChecks(lab: Lab, modeChecks: boolean): Promise<readonly CheckResult[]> {
  return (await import('../runner/program-checks.ts')).unpassedFinalChecks(lab, modeChecks)
}

export async function runLab(task: PortableLabTask, report: (event: RunEvent) => void, signal: AbortSignal): Promise<LabTaskOutcome> {
  return (await import('../runner/run-labs.ts')).runPortableLab(task, await course(), report, signal)
}

export const runSubmission: SubmissionRunner = async (request, signal) =>
  (await import('../marking/runs/run-in-one-mode.ts')).runSubmission(request, signal)

export const replayAttacks: AttackReplayer = async (request, signal) =>
  (await import('../marking/attacks/attack-replay.ts')).replayAttacks(request, signal)

export async function prepareLesson(request: LessonLabRequest): Promise<LessonLab> {
  return (await import('../course/lessons/lesson-lab.ts')).prepareLesson(request)
}
