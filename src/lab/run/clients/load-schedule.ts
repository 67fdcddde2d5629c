/** Remembers when the requests of a run's loads were due, so that they can be measured from then, as wrk2 does. */
import { DEFAULT_DEADLINE_MS } from '../../../protocol/load-limits.ts'
import type { UnsentRequests } from '../../../workload/load/due-requests.ts'
import type { LoadPlan, LoadReport } from '../../../workload/types.ts'

/** Bounds the memory of a load that is late for hours. The history is full by then. */
const MAX_ENTRIES = 1_000_000

/** A time in which a load had one rate. 0 means no limit. */
export interface RatePeriod {
  readonly rate: number
  readonly fromNs: number
  toNs: number
}

type LoadTraits = Pick<LoadPlan, 'zones' | 'deadlineMs'>

/** The time in which the requests of one load were due, up to its latest report. */
export interface LoadSpan extends LoadTraits {
  readonly fromNs: number
  toNs: number
}

export class LoadSchedule {
  readonly #dueByStart = new Map<number, number>()
  readonly #unsent: UnsentRequests[] = []
  readonly #periods: RatePeriod[] = []
  readonly #loads: LoadSpan[] = []
  #queued: readonly UnsentRequests[] = []
  /** The load that has started, until its first report. */
  #starting: LoadTraits | null = null

  get loads(): readonly Readonly<LoadSpan>[] {
    return this.#loads
  }

  get unsent(): readonly UnsentRequests[] {
    return this.#unsent
  }

  /** The overdue requests that the running load may still send, as of its latest report. */
  get queued(): readonly UnsentRequests[] {
    return this.#queued
  }

  /** Whether every request so far was sent when it was due. */
  get wasPunctual(): boolean {
    return this.#dueByStart.size + this.#unsent.length + this.#queued.length === 0
  }

  /** The times at `rate=max`, whose requests are never due. */
  get unlimitedPeriods(): readonly Readonly<RatePeriod>[] {
    return this.#periods.filter(({ rate }) => rate === 0)
  }

  /** Returns the load that ran at this time, or else the one before. */
  loadAt(ns: number): Readonly<LoadSpan> | undefined {
    return this.#loads.findLast(({ fromNs }) => fromNs <= ns)
  }

  /** A typed request has the deadline of the nearest load, so that a table has only one. */
  deadlineMsAt(ns: number): number {
    return (this.loadAt(ns) ?? this.#loads[0])?.deadlineMs ?? DEFAULT_DEADLINE_MS
  }

  /** Returns when the request was due that was sent at this time. */
  dueNsOf(startNs: number): number {
    return this.#dueByStart.get(startNs) ?? startNs
  }

  periodsSince(sinceNs: number): RatePeriod[] {
    return this.#periods.flatMap((period) => (period.toNs > sinceNs ? { ...period, fromNs: Math.max(period.fromNs, sinceNs) } : []))
  }

  onLoadStart({ zones, deadlineMs }: LoadTraits): void {
    this.#starting = { deadlineMs, ...(zones !== undefined && { zones }) }
  }

  onReport({ events, late, unsent, queued, rate, rateSinceNs, dueUntilNs: toNs }: LoadReport): void {
    const [load, period] = this.#starting === null ? [this.#loads.at(-1), this.#periods.at(-1)] : []
    if (load !== undefined) load.toNs = toNs
    if (this.#starting !== null)
      this.#loads.push({ fromNs: Math.min(rateSinceNs, events[0]?.time ?? rateSinceNs), toNs, ...this.#starting })
    this.#starting = null
    if (period?.rate === rate) period.toNs = toNs
    else this.#periods.push({ rate, fromNs: rateSinceNs, toNs })
    this.#queued = queued

    if (this.#dueByStart.size + this.#unsent.length >= MAX_ENTRIES) return
    for (const { startNs, dueNs } of late) this.#dueByStart.set(startNs, dueNs)
    this.#unsent.push(...unsent)
  }
}
