/** Reads and compares values that are known only as ranges. A claim passes if it holds for the whole range, fails if for none of it, and is otherwise undecided. */

import type { ComparisonOp } from '../../language/command-ast.ts'
import type { LatencyName } from '../../util/percentile.ts'
import { plural } from '../../util/plural.ts'
import type { FactObservation } from '../context/subject-reader.ts'
import { differsMuch, type ValueRange } from '../run/ranges.ts'
import { countOf, latencyRangeMs, minSamplesOf } from './figures/request-statistics.ts'
import type { Request } from './figures/requests.ts'

export type Reading = Omit<FactObservation, 'of'>
type Value = FactObservation['value']

export const UNSENT = 'the load could not send every request when it was due. Give it more clients, or a lower rate'

export function rangeReading(low: number, high: number, why: string): Reading {
  return low < high ? { value: low, range: { low, high, why } } : { value: low }
}

export function latencyReading(low: number, high: number, why: string): Reading {
  return low < high ? { value: low, range: { low, high, why, isSlight: !differsMuch(low, high) } } : { value: low }
}

/** Reads a latency from when the requests were due. `noun` names them in the reason why there is none. */
export function readLatency(requests: readonly Request[], of: LatencyName, noun: string): Reading {
  const count = countOf(requests)
  if (count < minSamplesOf(of)) return { value: null, silent: `it needs ${plural(minSamplesOf(of), noun)}, but has ${count}` }
  const { low, high } = latencyRangeMs(requests, of)
  if (!Number.isFinite(low))
    return { value: low, remark: `${countOf(requests.filter(({ state }) => state === 'failed'))} of ${plural(count, noun)} failed` }
  const isCutOff = requests.every(({ dueNs, sentNs }) => dueNs === sentNs)
  return {
    ...latencyReading(low, high, isCutOff ? 'the load was stopped while requests were open' : UNSENT),
    value: Number.isFinite(high) ? high : low,
  }
}

/** Returns null if the comparison holds for only a part of the ranges. */
export function compareRanges(
  left: Pick<Reading, 'value' | 'range'>,
  op: ComparisonOp,
  right: Pick<Reading, 'value' | 'range'>,
  compare: (left: Value, right: Value) => boolean,
): boolean | null {
  if (left.range === undefined && right.range === undefined) return compare(left.value, right.value)
  const [[a, b], [c, d]] = [endsOf(left), endsOf(right)]
  const overlaps = c !== null && Number(a) <= Number(d) && Number(c) <= Number(b)
  const results = new Set([compare(a, c), compare(a, d), compare(b, c), compare(b, d)])
  return results.size > 1 || (overlaps && (op === '=' || op === '!=')) ? null : results.has(true)
}

function endsOf({ value, range }: Pick<Reading, 'value' | 'range'>): readonly [Value, Value] {
  return range === undefined ? [value, value] : [range.low, range.high]
}

export function ratioReading(over: number, under: number, overRange?: ValueRange, underRange?: ValueRange): Reading {
  const rounded = (ratio: number): number => Math.round(ratio * 1e3) / 1e3
  const why = overRange?.why ?? underRange?.why
  if (why === undefined) return { value: rounded(over / under) }
  const low = (overRange?.low ?? over) / (underRange?.high ?? under)
  const high = (overRange?.high ?? over) / (underRange?.low ?? under)
  // Infinity divided by infinity, and 0 by 0, could be anything.
  return rangeReading(Number.isNaN(low) ? 0 : rounded(low), Number.isNaN(high) ? Number.POSITIVE_INFINITY : rounded(high), why)
}

export function describeRange({ low, high }: ValueRange, unit = ''): string {
  return Number.isFinite(high) ? `between ${low}${unit} and ${high}${unit}` : `at least ${low}${unit}`
}
