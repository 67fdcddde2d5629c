/**
 * Converts plain data to text and back. Data without byte arrays is exactly its JSON. Otherwise each byte array is a base64 string, and a
 * second line lists their paths. `JSON.stringify` writes no line break, so no value of a user can be mistaken for bytes.
 */
import { fromBase64, isBuffer, isBytes, toBase64 } from '../util/io/bytes.ts'
import { hasBytes, type Path, setOwn } from './plain-data.ts'

type BytesLocation = readonly [kind: 'Buffer' | 'Uint8Array', ...path: Path]

export function stringifyData(value: object): string {
  if (!hasBytes(value)) return JSON.stringify(value)
  const locations: BytesLocation[] = []
  const json = JSON.stringify(withBase64(value, [], locations))
  return `${json}\n${JSON.stringify(locations)}`
}

export function parseData<T>(text: string): T {
  const lineEnd = text.indexOf('\n')
  if (lineEnd < 0) return JSON.parse(text)
  const holder = { root: JSON.parse(text.slice(0, lineEnd)) }
  const locations: readonly BytesLocation[] = JSON.parse(text.slice(lineEnd))
  for (const [kind, ...path] of locations) {
    let parent: object = holder
    let key: string | number = 'root'
    for (const next of path) {
      parent = Reflect.get(parent, key)
      key = next
    }
    setOwn(parent, key, fromBase64(Reflect.get(parent, key), kind === 'Buffer'))
  }
  return holder.root
}

function withBase64(value: unknown, path: Path, locations: BytesLocation[]): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (isBytes(value)) {
    locations.push([isBuffer(value) ? 'Buffer' : 'Uint8Array', ...path])
    return toBase64(value)
  }
  if (Array.isArray(value)) return value.map((item, index) => withBase64(item, [...path, index], locations))
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, withBase64(item, [...path, key], locations)]))
}
