/** Reads `latency` and `due-latency`, which cover the requests since the last mark. */
import type { Fact } from '../../language/command-ast.ts'
import type { Span } from '../../report/stalls.ts'
import type { LatencyName } from '../../util/percentile.ts'
import { scanOperations } from '../run/history-queries.ts'
import type { Run } from '../run/run.ts'
import { heldBackSince } from './closed-loop-gaps.ts'
import { minSamplesOf, mostOf, statisticMs } from './figures/request-statistics.ts'
import { listRequests, type Request } from './figures/requests.ts'
import { latencyReading, type Reading, readLatency } from './value-range.ts'

export type LatencyFact = Extract<Fact, { kind: 'latency' }>

const OMITTED = 'it leaves out the requests that failed or had to wait. Claim due-latency, or put "mark" after the outage'
const HELD_BACK = 'a client that waited through an outage sent nothing else. Use a load with a rate, or put "mark" after the outage'

export function readLatencyFact(run: Run, sinceNs: number, { of, isFromDue }: LatencyFact): Reading {
  if (isFromDue && run.load.schedule.unlimitedPeriods.some(({ toNs }) => toNs > sinceNs))
    return { value: null, silent: 'no request is ever due at rate=max. Give the load a rate, such as rate=100/s' }
  const history = run.history.events()
  const requests = requestsSoFar(run, sinceNs)
  const heldBack = heldBackSince(run, sinceNs)
  if (isFromDue) {
    const reading = readLatency(requests, of, 'request')
    if (heldBack.length === 0 || typeof reading.value !== 'number') return reading
    const high = statisticMs([...requests.map(mostOf), ...heldBack], of)
    return high > reading.value ? latencyReading(reading.range?.low ?? reading.value, high, HELD_BACK) : reading
  }
  const successes = latencySpans(run, sinceNs, false)
  const ms = spansLatencyMs(successes, of)
  if (ms === null)
    return {
      value: null,
      silent: `${successes.length} answers are too few to compute this latency; at least ${minSamplesOf(of)} are needed`,
    }
  const withoutConflicts = requests.filter(({ state, at }) => state !== 'answered' || at === undefined || history.typeAt(at) !== 'fail')
  const samples = [...withoutConflicts.map(mostOf), ...heldBack]
  return latencyReading(ms, samples.length === 0 ? ms : statisticMs(samples, of), heldBack.length === 0 ? OMITTED : HELD_BACK)
}

/** Returns the times that a latency is computed from. It does not flush the history. */
export function latencySpans(run: Run, sinceNs: number, isFromDue: boolean): readonly (Span & { readonly isUnanswered?: boolean })[] {
  if (isFromDue)
    return requestsSoFar(run, sinceNs).flatMap(({ state, dueNs, endNs, at }) =>
      at === undefined ? [] : { fromNs: dueNs, toNs: endNs, isUnanswered: state !== 'answered' },
    )
  const history = run.history.writtenEvents()
  const spans: Span[] = []
  scanOperations(history, sinceNs, null, (at, fromNs) => {
    if (history.typeAt(at) === 'ok') spans.push({ fromNs, toNs: history.timeAt(at) })
  })
  return spans
}

/** Returns null if there are too few. */
export function spansLatencyMs(spans: ReturnType<typeof latencySpans>, of: LatencyName): number | null {
  const samples = spans.map(({ fromNs, toNs, isUnanswered }) => ({
    ns: isUnanswered === true ? Number.POSITIVE_INFINITY : toNs - fromNs,
    count: 1,
  }))
  return samples.length < minSamplesOf(of) ? null : statisticMs(samples, of)
}

/** Even a calm load has requests under way. They count only once they have waited longer than any answered one, and with that time. */
function requestsSoFar({ history, load }: Run, sinceNs: number): readonly Request[] {
  const requests = listRequests(history.writtenEvents(), load.schedule, sinceNs)
  const slowestNs = requests.reduce((most, { state, dueNs, endNs }) => (state === 'answered' ? Math.max(most, endNs - dueNs) : most), 0)
  return requests.flatMap((request): Request | Request[] => {
    if (request.state !== 'open' && request.state !== 'queued') return request
    return request.endNs - request.dueNs > slowestNs ? { ...request, state: 'answered' } : []
  })
}
