/**
 * Measures for how long clients had service. A count of requests would understate an outage, because a client that waits for an answer
 * sends nothing else (coordinated omission).
 */
import { RESPONSE_DEADLINE_NS } from '../checkers/availability.ts'
import type { RequestSummary } from '../report/result.ts'

export interface TimedRequest {
  readonly startNs: number
  readonly endNs: number
  readonly isServed: boolean
}

interface Period {
  readonly fromNs: number
  toNs: number
  readonly hasService: boolean
}

/**
 * `clients` holds the requests of each client, and `faultsNs` the times of the faults and repairs, all in the order of time. Each moment
 * counts by the share of the active clients that had no service. A moment without an active client is not measured.
 */
export function measureServiceTime(
  clients: readonly (readonly TimedRequest[])[],
  faultsNs: readonly number[],
): Pick<RequestSummary, 'measuredMs' | 'unservedMs'> {
  const changes = clients
    .flatMap((requests) => periodsOf(requests, faultsNs))
    .flatMap(({ fromNs, toNs, hasService }) => [
      { atNs: fromNs, step: 1, hasService },
      { atNs: toNs, step: -1, hasService },
    ])
    .sort((a, b) => a.atNs - b.atNs)
  const total = { measuredMs: 0, unservedMs: 0 }
  let active = 0
  let unserved = 0
  let sinceNs = 0
  for (const { atNs, step, hasService } of changes) {
    if (active > 0) {
      const ms = (atNs - sinceNs) / 1e6
      total.measuredMs += ms
      total.unservedMs += ms * (unserved / active)
    }
    sinceNs = atNs
    active += step
    if (!hasService) unserved += step
  }
  return total
}

/** An outcome also stands for the pause before the client's next request, but only for a second, and not beyond a fault or repair. */
function periodsOf(requests: readonly TimedRequest[], faultsNs: readonly number[]): readonly Period[] {
  const periods: Period[] = []
  let fault = 0
  for (const [at, { startNs, endNs, isServed }] of requests.entries()) {
    while ((faultsNs[fault] ?? Infinity) < startNs) fault++
    const nextNs = requests[at + 1]?.startNs ?? endNs
    const toNs = Math.max(endNs, Math.min(nextNs, endNs + RESPONSE_DEADLINE_NS, faultsNs[fault] ?? Infinity))
    const hasService = isServed && endNs - startNs <= RESPONSE_DEADLINE_NS
    const last = periods.at(-1)
    if (last?.toNs === startNs && last.hasService === hasService) last.toNs = toNs
    else periods.push({ fromNs: startNs, toNs, hasService })
  }
  return periods
}
