/**
 * Measures throughput and latency between samples. It counts events as they happen, so it keeps working after the history has reached its
 * size limit.
 */
import { isServedBy } from '../../../checkers/availability.ts'
import type { SampleEvent } from '../../../events/event-types.ts'
import type { HistoryEvent } from '../../../history/event-types.ts'
import { percentile } from '../../../util/percentile.ts'
import type { LoadRunner } from '../clients/load-runner.ts'
import { differsMuch } from '../ranges.ts'

type LoadPort = Pick<LoadRunner, 'rate' | 'schedule'>
type ThroughputSample = Extract<SampleEvent, { type: 'tempo' }>
export type ThroughputCounts = Pick<ThroughputSample, 'ok' | 'fail' | 'conflicts' | 'info' | 'p50Ms' | 'p99Ms' | 'behind'>

/** Limit on the pending operations tracked. Not normally reached, since each client has at most one. */
const MAX_PENDING = 10_000
/** The most latencies kept per sample interval for computing percentiles; later ones are ignored. */
const MAX_LATENCY_SAMPLES = 100_000

export class ThroughputMeter {
  readonly #invokedNs = new Map<number, number>()
  #ended = { ok: 0, fail: 0, info: 0 }
  #conflicts = 0
  #latenciesNs: number[] = []
  #dueLatenciesNs: number[] = []
  readonly #load: LoadPort | undefined

  constructor(load?: LoadPort) {
    this.#load = load
  }

  /** Whether any operation is pending, or has completed since the last `take`. */
  get busy(): boolean {
    const { ok, fail, info } = this.#ended
    return ok + fail + info > 0 || this.#invokedNs.size > 0
  }

  /** Counts one history event. The events of each client process must arrive in order: the invocation, then its completion. */
  record({ type, process, time, error, served }: Pick<HistoryEvent, 'type' | 'process' | 'time' | 'error' | 'served'>): void {
    if (type === 'invoke') {
      if (this.#invokedNs.size < MAX_PENDING) this.#invokedNs.set(process, time)
      return
    }
    this.#ended[type]++
    if (type === 'fail' && isServedBy({ type, error, served })) this.#conflicts++
    const startNs = this.#invokedNs.get(process)
    this.#invokedNs.delete(process)
    if (type !== 'ok' || startNs === undefined || this.#latenciesNs.length >= MAX_LATENCY_SAMPLES) return
    this.#latenciesNs.push(time - startNs)
    if (this.#load?.rate) this.#dueLatenciesNs.push(time - this.#load.schedule.dueNsOf(startNs))
  }

  /** Returns the counts since the last call, and resets them. */
  take(): ThroughputCounts {
    const sorted = this.#latenciesNs.sort((a, b) => a - b)
    const conflicts = this.#conflicts === 0 ? {} : { conflicts: this.#conflicts }
    const ended = { ...this.#ended, ...conflicts, p50Ms: percentileMs(sorted, 0.5), p99Ms: percentileMs(sorted, 0.99) }
    this.#ended = { ok: 0, fail: 0, info: 0 }
    const dueP99Ms = percentileMs(
      this.#dueLatenciesNs.sort((a, b) => a - b),
      0.99,
    )
    const wantedRate = this.#load?.rate
    this.#conflicts = 0
    this.#latenciesNs = []
    this.#dueLatenciesNs = []
    return wantedRate && dueP99Ms !== null && differsMuch(ended.p99Ms ?? 0, dueP99Ms)
      ? { ...ended, behind: { dueP99Ms, wantedRate } }
      : ended
  }
}

/** Returns a quantile of the sorted latencies, in milliseconds rounded to microseconds. */
function percentileMs(sortedNs: readonly number[], quantile: number): number | null {
  const ns = percentile(sortedNs, quantile)
  return ns === null ? null : Math.round(ns / 1e3) / 1e3
}
