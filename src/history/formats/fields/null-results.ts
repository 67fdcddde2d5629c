/** Finds the unknown field that holds the results, if a client has copied `"value": null` from each invocation to its completion. */
import type { AbsentField } from './absent-field-error.ts'
import type { Entry } from './field-names.ts'

/** Bounds the memory in a history that begins with very many writes. */
const MAX_VALUES = 100_000

export class NullResults {
  /** The values that were written. Null once some result is not null. */
  #written: Set<unknown> | null = new Set()
  #standIn: AbsentField | null = null

  get standIn(): AbsentField | null {
    return this.#written === null ? null : this.#standIn
  }

  addArgument(value: unknown): void {
    if (this.#written !== null && this.#written.size < MAX_VALUES && value !== null) this.#written.add(value)
  }

  addResult(value: unknown): void {
    if (value !== null) this.#written = null
  }

  addCompletion({ fields, unknown, line }: Entry, invocation: Entry | null): void {
    const written = this.#written
    if (written === null || this.#standIn !== null) return
    // A field that the invocation has too, such as a timestamp, equals a written number only by chance.
    const found = unknown.filter((name) => written.has(fields[name]) && (invocation?.fields[name] ?? null) === null)
    if (found.length > 0) this.#standIn = { field: 'value', unknown: found, line, isNull: true }
  }
}
