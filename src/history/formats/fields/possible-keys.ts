/** Finds unknown fields that behave like the key, in a history that has none. */
import { canonicalText } from '../syntax/edn-values.ts'
import type { AbsentField } from './absent-field-error.ts'
import type { Entry, Fields } from './field-names.ts'
import { type FieldPath, nameOfPath, pathsOf, valueAt } from './field-paths.ts'

/** Bounds the memory for a field that has another value in every operation. */
const MAX_VALUES = 100_000

/** An unknown field that every invocation has, and that no completion changes. */
class Candidate {
  readonly path: FieldPath
  /** The name of the first operation with each value. */
  readonly #operations = new Map<unknown, string>()
  /** Null once a process has used two values. */
  valueOfProcess: Map<number, unknown> | null = new Map()
  /** Set if different operations, such as a write and a read, share a value. They do not share an id or a description. */
  isShared = false

  constructor(path: FieldPath) {
    this.path = path
  }

  get hasSeveralValues(): boolean {
    return this.#operations.size > 1
  }

  /** Returns false if the field is no key. */
  invoke(process: number, f: string, fields: Fields): boolean {
    const value = this.#valueIn(fields)
    if (value === undefined) return false
    const last = this.valueOfProcess?.get(process)
    if (last === undefined) this.valueOfProcess?.set(process, value)
    else if (last !== value) this.valueOfProcess = null
    if (this.isShared && this.hasSeveralValues) return true
    const first = this.#operations.get(value)
    if (first !== undefined) this.isShared ||= first !== f
    else if (this.#operations.size < MAX_VALUES) this.#operations.set(value, f)
    return true
  }

  /** Returns false if the field is no key. */
  complete(invocation: Fields, fields: Fields): boolean {
    const value = this.#valueIn(fields)
    return value === undefined || value === this.#valueIn(invocation)
  }

  #valueIn(fields: Fields): unknown {
    const value = valueAt(fields, this.path) ?? undefined
    return typeof value === 'object' ? canonicalText(value) : value
  }
}

/** An unknown field with one value for each process. It may name the client's host, or the one object that the client uses. */
export interface ClientField extends AbsentField {
  readonly valueOfProcess: ReadonlyMap<number, unknown>
}

export class PossibleKeys {
  /** The unknown fields of the first invocation that may still be the key. */
  #candidates: Candidate[] | undefined
  #line = 0

  invoke(process: number, f: string, { fields, unknown, line }: Entry): void {
    if (this.#candidates === undefined) {
      this.#candidates = pathsOf(fields, unknown).map((path) => new Candidate(path))
      this.#line = line
    }
    for (const candidate of this.#candidates) if (!candidate.invoke(process, f, fields)) this.#drop(candidate)
  }

  complete(invocation: Fields, fields: Fields): void {
    if (this.#candidates === undefined) return
    for (const candidate of this.#candidates) if (!candidate.complete(invocation, fields)) this.#drop(candidate)
  }

  dropAll(): void {
    if (this.#candidates?.length !== 0) this.#candidates = []
  }

  /** A model of one object needs no key, so there a field must also be used as a key is. */
  standIn(isKeyOptional: boolean): AbsentField | null {
    const found = this.#varying().filter(({ valueOfProcess, isShared }) => !isKeyOptional || (valueOfProcess === null && isShared))
    return found.length === 0 ? null : this.#absentKey(found)
  }

  clientFields(): readonly ClientField[] {
    return this.#varying().flatMap((candidate) => {
      const { valueOfProcess } = candidate
      return valueOfProcess === null ? [] : [{ ...this.#absentKey([candidate]), valueOfProcess }]
    })
  }

  #varying(): readonly Candidate[] {
    return this.#candidates?.filter(({ hasSeveralValues }) => hasSeveralValues) ?? []
  }

  #absentKey(candidates: readonly Candidate[]): AbsentField {
    return { field: 'key', unknown: candidates.map(({ path }) => nameOfPath(path)), line: this.#line }
  }

  #drop(candidate: Candidate): void {
    this.#candidates = this.#candidates?.filter((other) => other !== candidate)
  }
}
