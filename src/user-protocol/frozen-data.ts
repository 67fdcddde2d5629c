/** Keeps a rule from changing what it judges. A rule that sorts a log in place would repair the bug that another rule looks for. */

import { copyBytes, isBytes } from '../util/io/bytes.ts'
import { setOwn } from './plain-data.ts'

type Fields = Readonly<Record<string, unknown>>

/**
 * Returns a frozen copy of plain data. The parts that equal those of `earlier`, which is such a copy, are taken from it. A byte array
 * cannot be frozen, and is only copied.
 */
export function frozenCopy<T>(value: T, earlier?: unknown): T {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return frozenList(value, Array.isArray(earlier) ? earlier : undefined) as T
  if (isBytes(value)) return copyBytes(value) as T
  const isRecord = typeof earlier === 'object' && earlier !== null && !Array.isArray(earlier) && !ArrayBuffer.isView(earlier)
  return frozenRecord(value as Fields, isRecord ? (earlier as Fields) : undefined) as T
}

function frozenList(items: readonly unknown[], earlier: readonly unknown[] | undefined): readonly unknown[] {
  const copies = items.map((item, at) => frozenCopy(item, earlier?.[at]))
  const isUnchanged = earlier?.length === copies.length && copies.every((copy, at) => copy === earlier[at])
  return isUnchanged ? earlier : Object.freeze(copies)
}

function frozenRecord(fields: Fields, earlier: Fields | undefined): Fields {
  const keys = Object.keys(fields)
  const earlierKeys = earlier === undefined ? [] : Object.keys(earlier)
  let isUnchanged = keys.length === earlierKeys.length
  const copies = keys.map((key, at) => {
    const known = key === earlierKeys[at] ? earlier?.[key] : undefined
    const copy = frozenCopy(fields[key], known)
    isUnchanged &&= key === earlierKeys[at] && copy === known
    return copy
  })
  if (isUnchanged && earlier !== undefined) return earlier
  const record = {}
  for (const [at, key] of keys.entries()) setOwn(record, key, copies[at])
  return Object.freeze(record)
}

/** A frozen copy of data that changes. It is brought up to date only when it is read. */
export class FrozenView {
  #copy: object = Object.freeze({})
  #changed: object | null = null

  /** Call after each change of the data. */
  show(data: object): void {
    this.#changed = data
  }

  get value(): object {
    if (this.#changed !== null) this.#copy = frozenCopy(this.#changed, this.#copy)
    this.#changed = null
    return this.#copy
  }
}

/** Returns a history of the rule's own, which it may sort. It is judged only once or twice in a run, so a whole copy is cheap. */
export function ownCopy<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(ownCopy) as T
  const record = {}
  for (const [key, item] of Object.entries(value)) setOwn(record, key, ownCopy(item))
  return record as T
}
