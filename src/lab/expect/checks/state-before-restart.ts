/** Keeps the state of the application before each restart for a last read, since that restart replaces all its connections. */
import type { ServerUse } from '../../../drivers/driver.ts'
import { WRITE } from '../../../models/id-workload.ts'
import { appIds } from '../../../protocol/application/app-spec.ts'
import type { Run } from '../../run/run.ts'

export interface StateBeforeRestart {
  readonly atNs: number
  readonly servers: readonly ServerUse[]
  /** Whether the application answered the read. */
  readonly servesRead: boolean
}

const states = new WeakMap<Run, readonly StateBeforeRestart[]>()

/** Call it once the application has finished its queued work. */
export async function noteStateBeforeRestart(run: Run, servesRead: boolean): Promise<void> {
  const servers = await run.driver.applicationRecord?.servers()
  if (servers !== undefined) states.set(run, [...(states.get(run) ?? []), { atNs: run.clock.nowNs(), servers, servesRead }])
}

export function firstStateAfter(run: Run, timeNs: number): StateBeforeRestart | undefined {
  return states.get(run)?.find(({ atNs }) => atNs >= timeNs)
}

/**
 * Says so if the application keeps its writes elsewhere, such as in SQLite. No fault can touch it then, and a pass would be empty. Only
 * traffic since the first write counts, and so not that of `setup`.
 */
export function unusedDatabaseOf(run: Run): string | undefined {
  // A user's own service may be reached in other ways than through the relay.
  if (run.mode.source !== undefined) return undefined
  const history = run.history.settle()
  // An application that rejects every write, as for a missing login, has had no reason to use the database.
  if (history.count('ok', (at) => history.fAt(at) === WRITE) === 0) return undefined
  let first = 0
  while (history.fAt(first) !== WRITE) first++
  const servers = firstStateAfter(run, history.timeAt(first))?.servers
  if (servers === undefined || servers.some(({ sentNs }) => sentNs >= history.timeAt(first))) return undefined
  const hasConnected = servers.some(({ connectedNs }) => connectedNs > 0)
  const what = hasConnected ? 'sent nothing to the database after the first write' : 'never connected to the database'
  return `${appIds(run.settings).join(' ')} ${what}`
}
