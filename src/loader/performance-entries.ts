/** The entries of the performance timeline (W3C Performance Timeline and User Timing). Node's own classes read the machine's clock. */

export class PerformanceEntry {
  readonly #fields: { readonly name: string; readonly entryType: string; readonly startTime: number; readonly duration: number }
  readonly #detail: unknown

  constructor(fields: { name: string; entryType: string; startTime: number; duration: number }, detail: unknown) {
    this.#fields = fields
    this.#detail = detail ?? null
  }

  get name(): string {
    return this.#fields.name
  }

  get entryType(): string {
    return this.#fields.entryType
  }

  get startTime(): number {
    return this.#fields.startTime
  }

  get duration(): number {
    return this.#fields.duration
  }

  get detail(): unknown {
    return this.#detail
  }

  toJSON(): object {
    return { ...this.#fields, detail: this.#detail }
  }
}

export class PerformanceMeasure extends PerformanceEntry {}

/** The queries that `performance` and an observer's list have in common. Their results are in order of time. */
export function entryQueries(entries: () => readonly PerformanceEntry[], List: ArrayConstructor) {
  const find = (name: unknown, type: unknown): PerformanceEntry[] =>
    List.from(entries())
      .filter((entry) => (name === undefined || entry.name === name) && (type === undefined || entry.entryType === type))
      .sort((a, b) => a.startTime - b.startTime)
  return {
    getEntries: () => find(undefined, undefined),
    getEntriesByName: (name: unknown, type?: unknown) => find(String(name), type),
    getEntriesByType: (type: unknown) => find(undefined, String(type)),
  }
}

export function argumentError(code: string, message: string): TypeError {
  return Object.assign(new TypeError(message), { code })
}
