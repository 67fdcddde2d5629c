/** Checks know a key by its name, but a key in a file may be any value: `1` and `"1"` are two keys, and need two names. */
import type { Draft } from './in-order.ts'
import { CANONICAL, canonicalText } from './values.ts'

/** Different for different keys. It holds while the file is read; `nameKeys` then makes it readable. */
export function keyId(key: unknown): string | null {
  if (key === undefined || key === null) return null
  return typeof key === 'string' && !key.startsWith(CANONICAL) ? key : CANONICAL + canonicalText(key)
}

export function showKeyId(id: string | null): string {
  return String(id).replace(CANONICAL, '')
}

/** A text key gets quotes only if it would otherwise share its name with another key. */
export function nameKeys(events: readonly Draft[]): void {
  if (!events.some(({ key }) => key?.startsWith(CANONICAL))) return
  const ids = new Set<string>()
  for (const { key } of events) if (key !== null) ids.add(key)
  const names = new Map([...ids].filter((id) => id.startsWith(CANONICAL)).map((id) => [id, showKeyId(id)]))
  const taken = new Set(names.values())
  for (const id of ids) {
    if (names.has(id) || !taken.has(id)) continue
    let name = id
    while (taken.has(name) || ids.has(name)) name = JSON.stringify(name)
    taken.add(name)
    names.set(id, name)
  }
  for (const event of events) if (event.key !== null) event.key = names.get(event.key) ?? event.key
}
