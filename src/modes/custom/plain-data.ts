/** Copies plain data and refuses everything else, which could not be stored, sent, hashed or shown. */
import { ProtocolMistake } from './mistake.ts'

const MAX_DEPTH = 100

/** `where` names the value in the error: `the message`. Fields that are undefined are left out. */
export function copyPlain<T>(value: T, where: string): T {
  return copy(value, [where]) as T
}

function copy(value: unknown, path: (string | number)[]): unknown {
  if (value === null || typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)) return value
  if (path.length > MAX_DEPTH) throw new ProtocolMistake(`${path[0]} contains itself, or is nested more than ${MAX_DEPTH} levels deep`)
  const copyAt = (key: string | number, item: unknown): unknown => {
    path.push(key)
    const copied = copy(item, path)
    path.pop()
    return copied
  }
  if (Array.isArray(value)) return Array.from(value, (item, index) => copyAt(index, item))
  if (!isPlainObject(value)) throw new ProtocolMistake(`${path.join('.')} is ${describe(value)}`)
  return Object.fromEntries(Object.entries(value).flatMap(([key, item]) => (item === undefined ? [] : [[key, copyAt(key, item)]])))
}

function isPlainObject(value: unknown): value is object {
  if (typeof value !== 'object' || value === null) return false
  const prototype = Object.getPrototypeOf(value)
  return prototype === null || prototype === Object.prototype
}

function describe(value: unknown): string {
  if (value === undefined || typeof value === 'number') return `${value}, which is not plain data. Use null or a finite number`
  if (value instanceof Map) return 'a Map, which is not plain data. Use an object: {}'
  if (value instanceof Set) return 'a Set, which is not plain data. Use an array: []'
  const kind = typeof value === 'object' ? `an instance of ${value?.constructor?.name}` : `a ${typeof value}`
  return `${kind}, which is not plain data. Use objects, arrays, texts, numbers, booleans and null`
}
