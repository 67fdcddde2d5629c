/** Finds the keys that the clients are busy with, for the placeholder `{key}` of an action. */
import { READ_OPERATIONS } from '../../drivers/servers/service/client-request.ts'
import type { EventColumns } from '../../history/event-columns.ts'

/** Some seconds of the usual load, which has 120 events a second. */
const RECENT_EVENTS = 1_000
/** An action chooses among so many keys, so that it does not always move the same one. */
const BUSY_KEYS = 3
const FIRST_KEY_OF_LOAD = 'k1'

/** Returns one of the keys with the latest acknowledged writes, or else of the latest requests. `number` chooses among them. */
export function busyKey(events: EventColumns, number: number): string {
  const requested = new Set<string>()
  /** Whether the latest acknowledged write of each key has left a value. An action cannot move a deleted key. */
  const hasValue = new Map<string, boolean>()
  for (let at = events.length - 1; at >= Math.max(0, events.length - RECENT_EVENTS); at--) {
    const key = events.dataKeyAt(at)
    if (key === null || key === '') continue
    requested.add(key)
    const isWritten = events.typeAt(at) === 'ok' && !READ_OPERATIONS.includes(events.fAt(at))
    if (isWritten && !hasValue.has(key)) hasValue.set(key, events.fAt(at) !== 'del')
  }
  const written = [...hasValue.keys()].filter((key) => hasValue.get(key))
  const keys = (written.length > 0 ? written : [...requested]).slice(0, BUSY_KEYS)
  return keys[number % keys.length] ?? FIRST_KEY_OF_LOAD
}
