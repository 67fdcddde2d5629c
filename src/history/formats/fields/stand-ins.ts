/**
 * Finds a stand-in: an unknown field that may hold what an absent field should, such as `val` for `value`. It judges by where a field
 * occurs and how its values behave, and never by its name.
 */
import type { DraftEvent } from '../normalization/event-order.ts'
import { canonicalText } from '../syntax/edn-values.ts'
import type { AbsentField, NeededField } from './absent-field-error.ts'
import type { Entry, Fields } from './field-names.ts'
import { NullResults } from './null-results.ts'
import { mayHoldInstant, PossibleClocks } from './possible-clocks.ts'
import { PossibleFences } from './possible-fences.ts'
import { type ClientField, PossibleKeys } from './possible-keys.ts'

/** What a model's verdict rests on, beside the process, type and name of each operation. */
export interface FieldNeeds {
  /** `optional` is for a model of one object, which judges each key alone if there are keys. */
  readonly key: 'needed' | 'optional' | 'unused'
  /** With `order`, the order of the lines can replace the times. So it can with `durations`, if the entries have no other clock. */
  readonly time: 'order' | 'durations' | 'needed'
  /** The operations whose invocation has a value. */
  readonly arguments: ReadonlySet<string>
  /** The operations whose `ok` has a value. */
  readonly results: ReadonlySet<string>
  /** Set by a model of locks. The `facts` of any other write may then name a lock and a fencing token. */
  readonly lockOperations?: readonly string[]
}

export const DEFAULT_NEEDS: FieldNeeds = {
  key: 'optional',
  time: 'order',
  arguments: new Set(['write', 'put', 'cas', 'add', 'mul', 'append', 'enqueue']),
  results: new Set(['read', 'get', 'dequeue', 'drain']),
}

export const ORDER_ONLY: FieldNeeds = { key: 'unused', time: 'order', arguments: new Set(), results: new Set() }

/** The places in which an entry may need a field, as the bits of a set. */
const ARGUMENT = 1
const RESULT = 2
const ERROR = 4
const KEY = 8
const TIME = 16
const FIELD_OF_PLACE: ReadonlyMap<number, NeededField> = new Map([
  [ARGUMENT, 'value'],
  [RESULT, 'value'],
  [ERROR, 'error'],
  [KEY, 'key'],
  [TIME, 'time'],
])

/** Where an unknown field has occurred. One that occurs beside a known field, even once, means something else than that field. */
interface Occurrences {
  /** The places whose field an entry had too. */
  beside: number
  /** The places whose field an entry lacked. */
  instead: number
  /** The first line for each place in `instead`. */
  readonly lines: Map<number, number>
}

/** Bounds the memory in a history that numbers every operation as a new process. */
const MAX_IDLE_PROCESSES = 50_000

export class StandIns {
  readonly #needs: FieldNeeds
  readonly #occurrences = new Map<string, Occurrences>()
  readonly #clocks = new PossibleClocks()
  readonly #nullResults = new NullResults()
  readonly #keys = new PossibleKeys()
  readonly #fences: PossibleFences | null
  /** Each process's pending invocation, if it has unknown fields. It is set to null, because deleting keeps rebuilding the Map. */
  readonly #pending = new Map<number, Entry | null>()
  /** The places whose field some entry has. */
  #filled = 0
  #firstWithoutArgument: number | undefined
  #firstWithoutTime: number | undefined

  constructor(needs: FieldNeeds) {
    this.#needs = needs
    this.#fences = needs.lockOperations === undefined ? null : new PossibleFences(needs.lockOperations)
  }

  add(event: DraftEvent, fields: Fields, unknown: readonly string[], line: number): void {
    if (event.about !== undefined) return
    const places = this.#placesOf(event)
    const filled = places & filledPlaces(fields)
    const absent = places & ~filled
    this.#filled |= filled
    if (absent & TIME) this.#firstWithoutTime ??= line
    if (absent & ARGUMENT && event.type === 'invoke') this.#firstWithoutArgument ??= line
    if (filled & ARGUMENT) this.#nullResults.addArgument(event.value)
    if (filled & RESULT) this.#nullResults.addResult(event.value)
    this.#fences?.add(event, { fields, unknown, line })
    if (unknown.length > 0 || this.#pending.size > 0) this.#addUnknown(event, { fields, unknown, line }, filled, absent)
    else if (event.type === 'invoke') this.#keys.dropAll()
  }

  /** Returns the first field whose absence leaves the verdict in doubt. `hasKeysInValues` is true for values of the form `[key, value]`. */
  find(hasKeysInValues: boolean): AbsentField | null {
    const { key, time } = this.#needs
    for (const [place, field] of FIELD_OF_PLACE) {
      // A history may do without keys or times altogether, so then a field must also behave like one.
      if ((place === KEY || place === TIME) && !(this.#filled & place)) continue
      const found = [...this.#occurrences].filter(([, { beside, instead }]) => instead & ~beside & place)
      const line = found[0]?.[1].lines.get(place)
      if (line !== undefined) return { field, unknown: found.map(([name]) => name), line }
    }
    if (this.#firstWithoutArgument !== undefined && !(this.#filled & ARGUMENT))
      return { field: 'value', unknown: [], line: this.#firstWithoutArgument }
    if (this.#nullResults.standIn !== null) return this.#nullResults.standIn
    const clock = this.#filled & TIME ? null : this.#clocks.standIn(time !== 'order')
    if (clock !== null) return clock
    if (time === 'needed' && this.#firstWithoutTime !== undefined) return { field: 'time', unknown: [], line: this.#firstWithoutTime }
    return (hasKeysInValues ? null : this.#keys.standIn(key === 'optional')) ?? this.#fences?.standIn ?? null
  }

  clientFields(): readonly ClientField[] {
    return this.#keys.clientFields()
  }

  #placesOf({ type, f }: DraftEvent): number {
    const needs = this.#needs
    if (type === 'invoke') return TIME | (needs.key === 'unused' ? 0 : KEY) | (needs.arguments.has(f) ? ARGUMENT : 0)
    // A failed dequeue without an error means that the queue was empty.
    if (type !== 'ok') return type === 'fail' && f === 'dequeue' && needs.results.has(f) ? TIME | ERROR : TIME
    if (needs.results.has(f)) return TIME | RESULT
    // A Jepsen client may choose the value of a write late, and report it only in the completion.
    return f === 'write' || f === 'enqueue' ? TIME | ARGUMENT : TIME
  }

  #addUnknown({ process, type, f }: DraftEvent, entry: Entry, filled: number, absent: number): void {
    const isInvoke = type === 'invoke'
    const invocation = isInvoke ? null : (this.#pending.get(process) ?? null)
    // Only an invocation needs its argument.
    const lacking = isInvoke ? absent : absent & ~ARGUMENT
    for (const name of entry.unknown) this.#record(name, entry, invocation, filled, lacking)
    if (filled & RESULT) this.#nullResults.addCompletion(entry, invocation)
    if (isInvoke) {
      this.#pending.set(process, entry)
      if (absent & TIME) this.#clocks.invoke(process, entry.fields)
      if (absent & KEY) this.#keys.invoke(process, f, entry)
      else this.#keys.dropAll()
    } else if (invocation !== null) {
      if (absent & TIME) this.#clocks.complete(process, invocation, entry, this.#pending)
      this.#keys.complete(invocation.fields, entry.fields)
      if (this.#pending.size > MAX_IDLE_PROCESSES) this.#pending.delete(process)
      else this.#pending.set(process, null)
    }
  }

  #record(name: string, { fields, line }: Entry, invocation: Entry | null, filled: number, absent: number): void {
    const occurrences = this.#occurrences.getOrInsertComputed(name, () => ({ beside: 0, instead: 0, lines: new Map() }))
    occurrences.beside |= filled
    const open = absent & ~occurrences.beside & ~occurrences.instead
    if (open === 0) return
    const places = open & placesThatFit(name, fields[name], invocation?.fields[name], open)
    if (places === 0) return
    occurrences.instead |= places
    for (const place of FIELD_OF_PLACE.keys()) if (places & place) occurrences.lines.set(place, line)
  }
}

/** A field that is null is stated, except for the time. */
function filledPlaces({ value, error, key, time }: Fields): number {
  const values = value === undefined ? 0 : ARGUMENT | RESULT
  return values | (error === undefined ? 0 : ERROR) | (key === undefined ? 0 : KEY) | (time === undefined || time === null ? 0 : TIME)
}

/** Returns those of the `open` places that an unknown field's value could fill. `invoked` is its value in a completion's invocation. */
function placesThatFit(name: string, value: unknown, invoked: unknown, open: number): number {
  // Null would mean the same as the absent field, and Jepsen's `index` is the number of the entry.
  if (value === null || name === 'index') return 0
  const time = open & TIME && mayHoldInstant(value) ? TIME : 0
  if (open === TIME) return time
  // What the client knew before the response is no outcome.
  if (invoked !== undefined && canonicalText(invoked) === canonicalText(value)) return time
  return time | ARGUMENT | KEY | RESULT | (typeof value === 'number' ? 0 : ERROR)
}
