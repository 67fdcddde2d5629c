/** Reduces the state of a process to the fields that features compare, without any hint from the protocol. */

import { DISK, type InternedState, MEMORY, type Part } from '../../user-protocol/interned/state.ts'
import { type Composite, isComposite, type Value } from '../../user-protocol/interned/values.ts'
import { mixHash } from '../../util/mix-hash.ts'
import type { Engine } from '../engine/engine.ts'
import type { Process } from '../engine/types.ts'
import { operationsInText } from './requests.ts'

/** An object of the initial state with more keys, or with a digit in a key, is taken for a table. Otherwise each of its keys is a field. */
const MAX_RECORD_KEYS = 12
/** How deep in a field its words and flags are looked for. */
const WORD_DEPTH = 2
/** A set of words is a bit mask, in which words beyond this number share bits. */
const WORD_BITS = 30
/** An estimate of the heap size of a summary, of each of its fields, and of an entry of a cache. */
const BYTES = { summary: 160, field: 16, entry: 50 }

export interface Field {
  readonly part: Part
  readonly path: readonly string[]
  readonly initial: Value
}

export interface Summary {
  readonly state: InternedState
  /** The values of the role's fields. */
  readonly values: readonly Value[]
  /** A hash of the values. A step that leaves it equal is routine. */
  readonly digest: number
  /** A hash of the words and flags, such as the role of a Raft node. */
  readonly phase: number
  /** The set of operations that the disk mentions. */
  readonly onDisk: number
}

export class Summaries {
  bytes = 0
  /** For each process, its fields. Processes with one initial state share the list, and only they are compared. */
  readonly fields: readonly (readonly Field[])[]
  readonly #engine: Engine
  readonly #known: readonly Map<InternedState, Summary>[]
  /** For each process, the summary that was asked for last. */
  readonly #newest: (Summary | null)[]
  readonly #words = new Map<Value, number>()
  readonly #operations = new Map<Value, number>()
  #wordCount = 0

  constructor(engine: Engine, fields: readonly (readonly Field[])[]) {
    this.fields = fields
    this.#engine = engine
    this.#known = fields.map(() => new Map())
    this.#newest = fields.map(() => null)
  }

  of({ index, state }: Readonly<Process>): Summary {
    const newest = this.#newest[index]
    if (newest?.state === state) return newest
    const known = this.#known[index] as Map<InternedState, Summary>
    let summary = known.get(state)
    if (summary === undefined) {
      summary = this.#summarise(index, state)
      known.set(state, summary)
      this.bytes += BYTES.summary + BYTES.field * summary.values.length
    }
    this.#newest[index] = summary
    return summary
  }

  /** Adds to the phase of the state whether the process is up, how it lies, and which timers it has. */
  phaseOf(process: Readonly<Process>): number {
    let phase = mixHash(this.of(process).phase, process.isUp ? this.#engine.cache.table.hashOf(process.lie) : 0)
    for (const { input } of process.timers) phase ^= input.nameHash
    return phase
  }

  /** Returns the set of the operations whose id or unique value occurs in a value. */
  operationsIn(value: Value): number {
    if (typeof value !== 'string' && !isComposite(value)) return 0
    let set = this.#operations.get(value)
    if (set !== undefined) return set
    set = 0
    if (typeof value === 'string') set = operationsInText(value)
    else {
      for (const item of value.items) set |= this.operationsIn(item)
      for (const key of value.shape.keys) set |= this.operationsIn(key)
    }
    this.#operations.set(value, set)
    this.bytes += BYTES.entry
    return set
  }

  /** Returns a hash of the words and flags near the top of a value. A text with a digit is taken for data. */
  #wordsOf(value: Value, depth: number): number {
    if (typeof value === 'number') return 0
    if (isComposite(value)) return depth === 0 || !isRecordOrTable(value) ? 0 : this.#wordsWithin(value, depth)
    let word = this.#words.get(value)
    if (word === undefined) {
      word = /\d/.test(String(value)) ? 0 : 1 << (this.#wordCount++ % WORD_BITS)
      this.#words.set(value, word)
    }
    return word
  }

  #wordsWithin({ items }: Composite, depth: number): number {
    let words = 0
    for (const item of items) words |= this.#wordsOf(item, depth - 1)
    return words
  }

  #summarise(process: number, state: InternedState): Summary {
    const { cache, setup } = this.#engine
    const values = (this.fields[process] as readonly Field[]).map((field) => valueAt(state, field))
    let digest = 0
    let phase = 0
    for (const value of values) {
      digest = mixHash(digest, cache.table.hashOf(value))
      phase = mixHash(phase, value === setup.ids[process] ? -1 : this.#wordsOf(value, WORD_DEPTH))
    }
    return { state, values, digest, phase, onDisk: this.operationsIn(state.items[DISK]) }
  }
}

/** The words of a stored operation or result belong to the workload. */
function isRecordOrTable(value: Composite): boolean {
  return value.shape.kind === 'object' && value.get('client') === undefined && value.get('ok') === undefined
}

export function valueAt(state: InternedState, { part, path }: Field): Value {
  let value: Value = state.items[part]
  for (const key of path) value = isComposite(value) ? (value.get(key) ?? null) : null
  return value
}

export function fieldsOf(initial: InternedState): Field[] {
  const within = (part: Part, value: Value, path: readonly string[]): Field[] => {
    const keys = isComposite(value) ? value.shape.keys : []
    const isTable = path.length > 0 && (keys.length > MAX_RECORD_KEYS || keys.some((key) => /\d/.test(key)))
    if (!isComposite(value) || keys.length === 0 || isTable) return [{ part, path, initial: value }]
    return keys.flatMap((key) => within(part, value.get(key) ?? null, [...path, key]))
  }
  return [...within(DISK, initial.items[DISK], []), ...within(MEMORY, initial.items[MEMORY], [])]
}
