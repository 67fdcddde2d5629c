/**
 * The checker of the broadcast and g-set workloads. It judges the element timelines of `set-full` by Maelstrom's rules, under which only a
 * lost element makes a run invalid. The other faults that `set-full` finds are gaps here.
 */
import { type EdnValue, keyword } from '../../history/formats/syntax/edn-writer.ts'
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { canonicalKey, isList, type Json } from '../../util/exact-json.ts'
import { quantileOfSorted } from '../../util/percentile.ts'
import { plural } from '../../util/plural.ts'
import type { Verdict } from '../checker.ts'
import { buildTimelines, type ElementTimeline } from '../sets/set-full.ts'
import type { SetAddition, SetRead } from '../sets/set-history.ts'
import type { Gap, WorkloadChecker } from './types.ts'
import { compareValues } from './value-order.ts'
import { argumentOf, eventAsEdn, finding, nodeOf, resultOf, showJson, whereAndWhen, workloadOperations } from './workload-operations.ts'

const QUANTILES: readonly number[] = [0, 0.5, 0.95, 0.99, 1]
const MAX_WORST_STALE = 8

interface JudgedElement {
  readonly value: Json
  readonly timeline: ElementTimeline
  /** The acknowledged addition or the read that first proved that the element exists. */
  readonly knownBy: HistoryOperation | null
  readonly outcome: 'stable' | 'lost' | 'never-read'
  /** The time from `knownBy` to the last read that lacked a stable element, or to the last read that had a lost one. */
  readonly latencyMs: number
}

function nameOf(element: Json): string {
  return Number.isInteger(element) ? String(element) : canonicalKey(element)
}

function elementsOf(read: HistoryOperation): readonly Json[] {
  const value = resultOf(read)
  return isList(value) ? value : []
}

export const checkSet: WorkloadChecker = (history) => {
  const { operations, judge } = workloadOperations(history)
  const additions = operations.filter(({ f }) => f !== 'read').map((operation) => ({ element: nameOf(argumentOf(operation)), operation }))
  const successfulReads = operations.filter(({ f, outcome }) => f === 'read' && outcome === 'ok')
  const { reads, gaps } = scanReads(successfulReads, additions)
  const elements = buildTimelines({ key: '', additions, reads, removalOf: () => 'none', refused: null }).flatMap(judgeElement)
  const withOutcome = (outcome: JudgedElement['outcome']): JudgedElement[] => elements.filter((element) => element.outcome === outcome)
  const [stable, lost, neverRead] = [withOutcome('stable'), withOutcome('lost'), withOutcome('never-read')]
  const stale = stable.filter(({ latencyMs }) => latencyMs > 0)
  const verdict = (): Verdict => {
    if (lost[0] !== undefined) return { ...judge('invalid', explainLoss(lost[0], lost.length, elements.length)), missed: true }
    if (stable.length === 0) return judge('unknown', 'no element was read after it was added, so nothing can be judged')
    return judge('valid', `${stable.length} of ${plural(elements.length, 'element')} eventually appeared in every read, and none was lost`)
  }
  const unread = neverRead.filter(({ knownBy }) => knownBy !== null)
  const worstStale = stale.toSorted((a, b) => b.latencyMs - a.latencyMs).slice(0, MAX_WORST_STALE)
  return {
    verdict: verdict(),
    gaps: [...findIncompleteFinalRead(reads, stable), ...gaps],
    leftOut: unread.length === 0 ? [] : [`the set was not read after the addition of ${plural(unread.length, 'acknowledged element')}`],
    results: {
      'attempt-count': elements.length,
      'stable-count': stable.length,
      ...countAndList('lost', lost),
      ...countAndList('never-read', neverRead),
      ...countAndList('stale', stale),
      'worst-stale': worstStale.map(staleElementAsEdn),
      ...latencyQuantiles('stable-latencies', stable),
      ...latencyQuantiles('lost-latencies', lost),
      // Maelstrom's test for duplicates never finds one. Here a duplicate is reported as a gap.
      'duplicated-count': 0,
      duplicated: new Map(),
    },
  }
}

/** Builds each read's set of the elements whose addition had begun, and finds the first example of each kind of impossible read. */
function scanReads(operations: readonly HistoryOperation[], additions: readonly SetAddition[]): { reads: SetRead[]; gaps: Gap[] } {
  const additionsOf = Map.groupBy(additions, ({ element }) => element)
  const gaps: { unexpected?: Gap; refused?: Gap; repeated?: Gap } = {}
  const has = (read: HistoryOperation, value: Json): string => `a read ${whereAndWhen(read)} has ${showJson(value)}`
  const reads = operations.map((operation): SetRead => {
    const elements = new Set<string>()
    for (const value of elementsOf(operation)) {
      const name = nameOf(value)
      const attempts = additionsOf.get(name)
      const first = attempts?.[0]?.operation
      if (attempts === undefined || first === undefined || first.begin > operation.end) {
        gaps.unexpected ??= finding(`${has(operation, value)}, which nobody had added`, operation, first)
        continue
      }
      if (
        first.outcome === 'fail' &&
        attempts.every((attempt) => attempt.operation.outcome === 'fail' || attempt.operation.begin > operation.end)
      )
        gaps.refused ??= finding(`${has(operation, value)}, although its ${first.f} was refused with a definite error`, first, operation)
      const sizeBefore = elements.size
      if (elements.add(name).size === sizeBefore) gaps.repeated ??= finding(`${has(operation, value)} more than once`, first, operation)
    }
    return { operation, elements, repeated: new Map() }
  })
  return { reads, gaps: Object.values(gaps) }
}

function judgeElement(timeline: ElementTimeline): JudgedElement[] {
  const { additions, known, knownNs, firstPresent, lastPresent } = timeline
  const first = additions[0]?.operation
  if (first === undefined) return []
  // A read that ended before the addition began says nothing about the element.
  const lastAbsent = timeline.lastAbsent !== null && timeline.lastAbsent.end > first.begin ? timeline.lastAbsent : null
  const acknowledged = additions.find(({ operation }) => operation.outcome === 'ok' && operation.end === known)
  const element = { value: argumentOf(first), timeline, knownBy: acknowledged?.operation ?? firstPresent }
  const msUntil = (read: HistoryOperation | null): number =>
    read === null ? 0 : Math.floor(Math.max(0, read.invoke.time + 1 - knownNs) / 1e6)
  if ((lastPresent?.begin ?? -1) > (lastAbsent?.begin ?? -1)) return [{ ...element, outcome: 'stable', latencyMs: msUntil(lastAbsent) }]
  if (lastAbsent !== null && lastAbsent.begin > known) return [{ ...element, outcome: 'lost', latencyMs: msUntil(lastPresent) }]
  return [{ ...element, outcome: 'never-read', latencyMs: 0 }]
}

function explainLoss({ value, knownBy, timeline: { lastAbsent } }: JudgedElement, lostCount: number, total: number): Gap {
  const known = knownBy === null ? '' : ` was ${knownBy.f === 'read' ? 'read' : 'acknowledged'} ${whereAndWhen(knownBy)}, but`
  const where = lastAbsent === null ? '' : `, ${whereAndWhen(lastAbsent)}`
  const asString = lastAbsent !== null && elementsOf(lastAbsent).includes(String(value))
  const hint = asString ? ` (it has the string "${value}", which counts as a different value)` : ''
  const why = `${showJson(value)}${known} is missing from the last read${where}${hint}; ${lostCount} of ${plural(total, 'element')} lost`
  return { ...finding(why, knownBy, lastAbsent), ...lostValueOf(value) }
}

function lostValueOf(value: Json): Pick<Verdict, 'lostValue'> {
  return typeof value === 'number' || typeof value === 'string' ? { lostValue: value } : {}
}

/** Finds a node whose final read lacks an element that counts as stable only because the very last read went to another node. */
function findIncompleteFinalRead(reads: readonly SetRead[], stable: readonly JudgedElement[]): Gap[] {
  const lastReadOfNode = new Map(reads.map((read) => [nodeOf(read.operation), read]))
  for (const { operation, elements } of lastReadOfNode.values()) {
    if (!operation.invoke.final) continue
    const missing = stable.filter(({ timeline }) => timeline.known < operation.begin && !elements.has(timeline.name))
    const [first] = missing
    if (first === undefined) continue
    const what = `${showJson(first.value)}${missing.length > 1 ? ` and ${missing.length - 1} more` : ''}`
    const why = `the final read ${whereAndWhen(operation)} lacks ${what}, which another node has`
    return [{ ...finding(why, first.knownBy, operation), ...lostValueOf(first.value), missed: true }]
  }
  return []
}

function countAndList(name: string, elements: readonly JudgedElement[]): Record<string, EdnValue> {
  return { [`${name}-count`]: elements.length, [name]: elements.map(({ value }) => value).sort((a, b) => compareValues(a, b) || 0) }
}

/** Returns a map from quantile to milliseconds under this name, or nothing if there are no elements. */
function latencyQuantiles(name: string, elements: readonly JudgedElement[]): Record<string, EdnValue> {
  const sorted = elements.map(({ latencyMs }) => latencyMs).sort((a, b) => a - b)
  return sorted.length === 0 ? {} : { [name]: new Map(QUANTILES.map((q) => [q, quantileOfSorted(sorted, q)])) }
}

function staleElementAsEdn({ value, latencyMs, knownBy, timeline: { known, lastAbsent } }: JudgedElement): EdnValue {
  return {
    element: value,
    outcome: keyword('stable'),
    'stable-latency': latencyMs,
    'lost-latency': null,
    known: eventAsEdn(knownBy?.completion ?? null, known),
    'last-absent': lastAbsent === null ? null : eventAsEdn(lastAbsent.invoke, lastAbsent.begin),
  }
}
