/** Restarts the application before the last read, since its memory may hold writes that the database has lost. */
import { WRITE } from '../../models/id-workload.ts'
import type { HttpWorkload } from '../../protocol/mode.ts'
import { messageOf } from '../../util/error-message.ts'
import { announceWait } from '../checks/final-reads.ts'
import { httpServersOf } from '../run/http-servers.ts'
import type { Run } from '../run/run.ts'

/** Returns a text that changes with each recorded write and each fault. */
export function progressOf(run: Run): string {
  const history = run.history.settle()
  return `${history.count('invoke', (at) => history.fAt(at) === WRITE)} ${run.history.recorder.faults().length}`
}

export function mayAnswerFromMemory(run: Run, { isApplication, read }: HttpWorkload): boolean {
  return isApplication && read?.needsRestart === true && !isFreshlyRestarted(run)
}

export function isFreshlyRestarted(run: Run): boolean {
  return run.application.state.restartedAt === progressOf(run)
}

/** Call it once the application has finished its queued work. */
export async function noteStateBeforeRestart(run: Run, servesRead: boolean): Promise<void> {
  const servers = await run.driver.applicationRecord?.servers()
  if (servers !== undefined) run.application.state.beforeRestarts.push({ atNs: run.clock.nowNs(), servers, servesRead })
}

/** Restarts the running copies. Returns why that was not possible, or null. */
export async function clearMemory(run: Run, workload: HttpWorkload): Promise<string | null> {
  const advice = 'if the read always queries the database, add the line "restart: false" under "read:"'
  if (run.load.running || run.ending.aborted) return `the application was not restarted, and may answer from its memory; ${advice}`
  const live = httpServersOf(run, workload).flatMap(({ id, state }) => (state === 'live' ? [id] : []))
  if (live.length === 0) return null
  announceWait(run, `a restart of ${live.join(' ')}, so that the last read does not come from memory`)
  try {
    await run.cluster.restart(live)
  } catch (error) {
    return `the restart before the last read failed (${messageOf(error)}); ${advice}`
  }
  await run.refresh()
  run.application.state.restartedAt = progressOf(run)
  return null
}
