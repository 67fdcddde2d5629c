/** Judges by an application's traffic how it uses the database. */
import { WRITE } from '../../../models/id-workload.ts'
import { appIds } from '../../../protocol/application/app-spec.ts'
import type { Run } from '../../run/run.ts'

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
  const servers = run.applicationState.firstStateAfter(history.timeAt(first))?.servers
  if (servers === undefined || servers.some(({ sentNs }) => sentNs >= history.timeAt(first))) return undefined
  const hasConnected = servers.some(({ connectedNs }) => connectedNs > 0)
  const what = hasConnected ? 'sent nothing to the database after the first write' : 'never connected to the database'
  return `${appIds(run.settings).join(' ')} ${what}`
}
