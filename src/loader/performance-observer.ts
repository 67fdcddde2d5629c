/** `PerformanceObserver` for the timeline of one node. */
import { argumentError, entryQueries, type PerformanceEntry } from './performance-entries.ts'
import type { Defer } from './seeded-crypto.ts'
import type { Timeline } from './seeded-performance.ts'

interface ObserveOptions {
  readonly entryTypes?: readonly string[]
  readonly type?: string
  readonly buffered?: boolean
}

/** As in Node, an observer gets its entries together, in an immediate. `defer` queues that. */
export function observerClass(timeline: Timeline, defer: Defer, List: ArrayConstructor) {
  return class PerformanceObserver {
    readonly #callback: CallableFunction
    #types: readonly string[] = []
    #records: PerformanceEntry[] = []

    constructor(callback: unknown) {
      if (typeof callback !== 'function') throw argumentError('ERR_INVALID_ARG_TYPE', 'The "callback" argument must be of type function')
      this.#callback = callback
    }

    /** Node also has entries for the network and for garbage collection, which a simulated node never makes. */
    static get supportedEntryTypes(): readonly string[] {
      return List.of('function', 'mark', 'measure')
    }

    observe({ entryTypes, type, buffered }: ObserveOptions = {}): void {
      if (entryTypes !== undefined && type !== undefined)
        throw argumentError('ERR_INVALID_ARG_VALUE', 'options.entryTypes can not be set with options.type together')
      if (entryTypes !== undefined) this.#types = [...entryTypes]
      else if (type !== undefined) this.#types = [...this.#types, type]
      else throw argumentError('ERR_MISSING_ARGS', 'The "options.entryTypes" and "options.type" arguments must be specified')
      timeline.observers.add(this.#record)
      if (buffered) for (const entry of timeline.entries) if (entry.entryType === type) this.#record(entry)
    }

    disconnect(): void {
      timeline.observers.delete(this.#record)
      this.#types = []
      this.#records = []
    }

    takeRecords(): PerformanceEntry[] {
      return List.from(this.#records.splice(0))
    }

    readonly #record = (entry: PerformanceEntry): void => {
      if (this.#types.includes(entry.entryType) && this.#records.push(entry) === 1) defer(this.#deliver)
    }

    readonly #deliver = (): void => {
      const records = this.takeRecords()
      if (records.length > 0)
        this.#callback(
          entryQueries(() => records, List),
          this,
        )
    }
  }
}
