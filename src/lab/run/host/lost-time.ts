/** Measures what the stalls of the machine took from a period: their own lab time, and that of the failovers which they caused. */
import { PROBE_TIMEOUT_MS } from '../../../cluster/health/health-probe.ts'
import type { Stall } from '../../../report/result.ts'
import { coveredMs, SIGNIFICANT_STALL_MS, type Span, STARVED_SHARE, spanOf, stalledMs, unionOf } from '../../../report/stalls.ts'
import { effectTimeMs } from '../effect-time.ts'
import { firstSuccessNs } from '../history-queries.ts'
import type { Run } from '../run.ts'

export class LostTime {
  readonly longest: Stall
  /** The time that the stalls themselves took from the period. */
  readonly stalledMs: number
  /** Whether that is `STARVED_SHARE` of the period. This counts only in real time, since under dilation the work keeps up with lab time. */
  readonly isStarved: boolean
  /** The stalls that outlasted the system's failure timeout, each with the time in which a failover may follow. */
  readonly failovers: readonly Span[]
  readonly #spans: readonly Span[]

  /** Returns null if no stall, and no failover after one, reaches into the period. */
  static of(run: Run, period: Span): LostTime | null {
    const stalls = run.record.stalls.since(period.fromNs - effectTimeMs(run) * 1e6)
    const relevant = stalls.filter((stall) => stall.time >= period.fromNs || mayCauseFailover(run, stall))
    return relevant.length === 0 ? null : new LostTime(run, relevant, period)
  }

  private constructor(run: Run, stalls: readonly Stall[], { fromNs, toNs }: Span) {
    this.longest = stalls.reduce((longest, stall) => (stall.labMs > longest.labMs ? stall : longest))
    this.stalledMs = stalledMs(stalls, fromNs, toNs)
    this.isStarved = run.dilation === null && this.stalledMs * 1e6 >= STARVED_SHARE * (toNs - fromNs)
    const long = stalls.filter((stall) => mayCauseFailover(run, stall))
    this.failovers = long.map((stall) => failoverSpanOf(run, stall))
    // Requests lose time to a failover only until one that began after the stall has succeeded.
    const history = run.history.events()
    const outages = this.failovers.map((span, at) => ({ ...span, toNs: firstSuccessNs(history, (long[at] as Stall).time, span.toNs) }))
    this.#spans = unionOf([...stalls.map(spanOf), ...outages])
  }

  /** Returns how much of a span was lost. */
  msIn(span: Span): number {
    return coveredMs(this.#spans, span)
  }

  /** Whether enough of a request's time was lost to account for its timeout. */
  explainsTimeout(request: Span): boolean {
    return this.msIn(request) * 1e6 >= STARVED_SHARE * (request.toNs - request.fromNs)
  }
}

/** A stall must outlast the failure timeout. The slack of the lease often outlasts a short one, so an election must then have followed. */
function mayCauseFailover(run: Run, stall: Stall): boolean {
  const { mode, settings } = run
  const { stalls } = run.record
  const ms = stall.labMs
  if (ms < Math.min(PROBE_TIMEOUT_MS, mode.health.failureTimeoutMs?.(settings) ?? PROBE_TIMEOUT_MS)) return false
  return ms >= SIGNIFICANT_STALL_MS || stalls.hadElectionIn(failoverSpanOf(run, stall))
}

function failoverSpanOf(run: Run, stall: Stall): Span {
  return { ...spanOf(stall), toNs: stall.time + effectTimeMs(run) * 1e6 }
}
