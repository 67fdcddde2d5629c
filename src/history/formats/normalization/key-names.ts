/** Gives each key of a history file a distinct string name. A key may be any value, and `1` and `"1"` are different keys. */
import { CANONICAL_MARKER, canonicalText } from '../syntax/edn-values.ts'
import type { DraftEvent } from './event-order.ts'

/** Returns a unique id for a key, used during import. `assignKeyNames` later replaces it with a readable name. */
export function keyId(key: unknown): string | null {
  if (key === undefined || key === null) return null
  return typeof key === 'string' && !key.startsWith(CANONICAL_MARKER) ? key : CANONICAL_MARKER + canonicalText(key)
}

export function formatKeyId(id: string | null): string {
  return String(id).replace(CANONICAL_MARKER, '')
}

/** Replaces key ids with names. */
export function assignKeyNames(events: readonly DraftEvent[]): void {
  if (!events.some(({ key }) => key?.startsWith(CANONICAL_MARKER))) return
  const ids = new Set<string>()
  for (const { key } of events) if (key !== null) ids.add(key)
  const names = keyNamesOf(ids)
  for (const event of events) if (event.key !== null) event.key = names.get(event.key) ?? event.key
}

/** Returns the names that differ from their ids. A string key is quoted only if its name would collide with another key's. */
export function keyNamesOf(ids: ReadonlySet<string>): ReadonlyMap<string, string> {
  const names = new Map([...ids].filter((id) => id.startsWith(CANONICAL_MARKER)).map((id) => [id, formatKeyId(id)]))
  const taken = new Set(names.values())
  for (const id of ids) {
    if (names.has(id) || !taken.has(id)) continue
    let name = id
    while (taken.has(name) || ids.has(name)) name = JSON.stringify(name)
    taken.add(name)
    names.set(id, name)
  }
  return names
}
