import type { HistoryEvent } from '../../history/event-types.ts'
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { quantileOfSorted } from '../../util/percentile.ts'
import { plural } from '../../util/plural.ts'
import type { Checker, Verdict } from '../checker.ts'
import { formatPercentOf } from '../explain/value-format.ts'
import { describeClientAndTime } from '../explain/violation-phrases.ts'
import { dataOperations, describeOtherKeys, formatElementList, witnessOf } from '../operation-helpers.ts'
import { withLeftOut, withNotes } from '../scope.ts'
import {
  describeBlindRemovals,
  describeUnexpectedElements,
  type Removal,
  SET_OPERATIONS,
  type SetAddition,
  type SetHistory,
  type SetRead,
  setHistoriesOf,
} from './set-history.ts'

export interface ElementTimeline {
  readonly name: string
  /** The additions of this element, in invocation order. */
  readonly additions: readonly SetAddition[]
  /** The history position at which the element was first known to exist: its add's acknowledgement, or the first read to return it. */
  known: number
  knownNs: number
  /**
   * The earliest read (by completion) that returned the element. `lastPresent` and `lastAbsent` are the latest reads (by invocation) with
   * and without it.
   */
  firstPresent: HistoryOperation | null
  lastPresent: HistoryOperation | null
  lastAbsent: HistoryOperation | null
  /** Whether a removal may explain the last read that lacks the element (`lastAbsent`). */
  removed: boolean
}

/**
 * Jepsen's `set-full` checker, for a set that is read while elements are added. An element is lost if it was known to exist, a later read
 * lacks it, no still later read contains it, and no write may have removed it. Stale reads are no violation: they are reported as the time
 * until an element became stable (present in all further reads). If no element became stable, the verdict is `unknown`.
 */
export const setFullChecker: Checker = {
  name: 'set-full',
  operations: SET_OPERATIONS,
  wantsReads: 'every-key',
  help: 'over all reads of a set, no element is permanently lost, appears twice, or appears without being added',
  check: checkSetFull,
}

const REPORTED_SLOWEST = 8
const REPORTED_SETS = 3

function checkSetFull(history: readonly HistoryEvent[]): Verdict {
  const { operations, counts } = dataOperations(history)
  const candidates = setHistoriesOf(operations)
  const sets = candidates.filter(({ refused }) => refused === null)
  const all: ElementTimeline[] = []
  const lost: { readonly collection: SetHistory; readonly element: ElementTimeline; readonly since: HistoryOperation }[] = []
  const dropped: string[] = []
  const unread: string[] = []
  for (const set of sets) {
    const unexpected = findImpossibleRead(set)
    if (unexpected !== null)
      return { verdict: 'invalid', why: withKeyPrefix(set, unexpected.why), witness: witnessOf([unexpected.read]), ...counts }
    const elements = buildTimelines(set)
    all.push(...elements)
    if (set.reads.length > 0) unread.push(...elements.filter(isUnread).map(({ name }) => name))
    for (const element of elements) {
      const since = lostSince(set, element, ['none'])
      if (since !== null) lost.push({ collection: set, element, since })
      else if (lostSince(set, element, ['none', 'blind']) !== null) dropped.push(element.name)
    }
  }
  const [first] = lost
  if (first !== undefined) {
    const { firstPresent, lastPresent, lastAbsent } = first.element
    const names = formatElementList(lost.map(({ element }) => element.name))
    const rate = `${lost.length} of ${all.length} elements lost, ${formatPercentOf(lost.length, all.length)}`
    const why = withKeyPrefix(
      first.collection,
      `${names} ${lost.length === 1 ? 'was' : 'were'} present, and then permanently lost; ${rate}`,
    )
    const witness = witnessOf([
      first.since,
      first.since.outcome === 'ok' && first.since.end < (lastAbsent?.begin ?? 0) ? lastPresent : firstPresent,
      lastAbsent,
    ])
    return { verdict: 'invalid', why, witness, missed: true, ...counts }
  }
  const stable = all.filter(isStable)
  if (stable.length === 0 && !all.some(({ removed }) => removed))
    return {
      verdict: 'unknown',
      why: 'nothing can be checked, because no element was read after it was known to be in the set',
      witness: [],
      ...counts,
    }
  const verdict: Verdict = { verdict: 'valid', why: summary(all, stable), witness: [], rows: latencyRows(stable), ...counts }
  return withNotes(
    withLeftOut(verdict, [
      ...candidates.flatMap(whyUnjudged).slice(0, REPORTED_SETS),
      ...describeBlindRemovals(dropped),
      ...(unread.length === 0 ? [] : [`no read followed the add of ${formatElementList(unread)}`]),
    ]),
    describeOtherKeys(operations, candidates, 'set'),
  )
}

/** Whether the element was acknowledged, and no read has shown it or begun since. */
function isUnread(element: ElementTimeline): boolean {
  const lastBegin = element.lastAbsent?.begin ?? -1
  return !isStable(element) && element.additions.some(({ operation }) => operation.outcome === 'ok' && operation.end > lastBegin)
}

function whyUnjudged(set: SetHistory): string[] {
  if (set.refused !== null) return [withKeyPrefix(set, set.refused)]
  const isUnread = set.reads.length === 0 && set.additions.some(({ operation }) => operation.outcome === 'ok')
  return isUnread ? [withKeyPrefix(set, 'the set was never read')] : []
}

function withKeyPrefix({ key }: SetHistory, why: string): string {
  return key === '' ? why : `${key}: ${why}`
}

/** Finds a read that returns an element before its add was invoked, or more often than it was added. */
function findImpossibleRead(set: SetHistory): { readonly why: string; readonly read: HistoryOperation } | null {
  const { additions, reads } = set
  const begins = new Map<string, number[]>()
  for (const { element, operation } of additions) begins.getOrInsert(element, []).push(operation.begin)
  for (const { operation, elements, repeated } of reads) {
    const unexpected = [...elements].filter((element) => (begins.get(element)?.[0] ?? Number.POSITIVE_INFINITY) > operation.end)
    if (unexpected.length > 0)
      return { why: `a read ${describeClientAndTime(operation)} shows ${describeUnexpectedElements(set, unexpected)}`, read: operation }
    for (const [element, count] of repeated) {
      const added = (begins.get(element) ?? []).filter((begin) => begin < operation.end).length
      if (count <= added) continue
      const times = added === 1 ? 'more than once' : `${count} times, but it was added ${added} times`
      return { why: `a read ${describeClientAndTime(operation)} shows ${formatElementList([element])} ${times}`, read: operation }
    }
  }
  return null
}

/** Finds when each element was present and absent, in one backward scan of the reads. `neverAbsent` holds those not yet seen missing. */
export function buildTimelines(set: SetHistory): ElementTimeline[] {
  const elements = new Map<string, ElementTimeline & { readonly additions: SetAddition[] }>()
  for (const addition of set.additions) {
    const name = addition.element
    let element = elements.get(name)
    if (element === undefined) {
      const seen = { firstPresent: null, lastPresent: null, lastAbsent: null }
      element = { name, additions: [], known: Number.POSITIVE_INFINITY, knownNs: 0, ...seen, removed: false }
      elements.set(name, element)
    }
    element.additions.push(addition)
    const { outcome, end, completion } = addition.operation
    if (outcome === 'ok' && completion !== null && end < element.known) [element.known, element.knownNs] = [end, completion.time]
  }
  const neverAbsent = new Set(elements.values())
  for (const { operation, elements: shown } of set.reads.toReversed()) {
    for (const element of neverAbsent) {
      if (shown.has(element.name)) continue
      element.lastAbsent = operation
      neverAbsent.delete(element)
    }
    for (const name of shown) recordPresence(elements.get(name), operation)
  }
  for (const element of elements.values()) {
    const { lastAbsent, known } = element
    if (lastAbsent === null || lastAbsent.begin < known) continue
    element.removed = element.additions.some((addition) => set.removalOf(addition, lastAbsent.end) !== 'none')
  }
  return [...elements.values()]
}

function recordPresence(element: ElementTimeline | undefined, read: SetRead['operation']): void {
  if (element === undefined) return
  element.lastPresent ??= read
  if (read.end < (element.firstPresent?.end ?? Number.POSITIVE_INFINITY)) element.firstPresent = read
  if (read.end >= element.known) return
  element.known = read.end
  element.knownNs = read.completion?.time ?? element.knownNs
}

/** If the element is lost, returns the add that the last read without the element should have reflected. Otherwise null. */
function lostSince(
  set: SetHistory,
  { additions, firstPresent, lastPresent, lastAbsent }: ElementTimeline,
  unremoved: readonly Removal[],
): HistoryOperation | null {
  if (lastAbsent === null || lastAbsent.begin < (lastPresent?.begin ?? -1)) return null
  const isPermanent = (addition: SetAddition) => unremoved.includes(set.removalOf(addition, lastAbsent.end))
  const acknowledged = additions.find((addition) => addition.operation.end < lastAbsent.begin && isPermanent(addition))
  if (acknowledged !== undefined) return acknowledged.operation
  // If the element was added more than once, the first read that returned it may have seen any of those adds. The element therefore counts
  // as lost only if none of them can have been removed.
  if (firstPresent === null || firstPresent.end > lastAbsent.begin) return null
  const shown = additions.filter(({ operation }) => operation.begin < firstPresent.end)
  return shown.every(isPermanent) ? (shown[0]?.operation ?? null) : null
}

function isStable({ lastPresent, lastAbsent }: ElementTimeline): boolean {
  return lastPresent !== null && lastPresent.begin > (lastAbsent?.begin ?? -1)
}

function summary(all: readonly ElementTimeline[], stable: readonly ElementTimeline[]): string {
  const stale = stable.filter((element) => stableLatencyMs(element) > 0).length
  const unseen = all.filter(({ lastPresent, lastAbsent }) => lastPresent === null && lastAbsent === null).length
  const parts = [`${stable.length} of ${all.length} elements stayed in the set, and none was lost`]
  if (stale > 0) parts.push(`${plural(stale, 'was', 'were')} missed by a read, although already known to be in the set`)
  if (unseen > 0) parts.push(`${unseen} had no later read`)
  return parts.join('; ')
}

/** Returns how long reads still missed the element after it was known to exist. 0 if none missed it, or if it may have been removed. */
function stableLatencyMs({ known, knownNs, lastAbsent, removed }: ElementTimeline): number {
  return lastAbsent === null || removed || lastAbsent.begin < known ? 0 : (lastAbsent.invoke.time - knownNs) / 1e6
}

function latencyRows(stable: readonly ElementTimeline[]): string[][] {
  const sorted = stable.toSorted((a, b) => stableLatencyMs(a) - stableLatencyMs(b))
  const latenciesMs = sorted.map(stableLatencyMs)
  const at = (q: number): number => quantileOfSorted(latenciesMs, q) ?? 0
  const quantiles = [0, 0.5, 0.95, 0.99, 1].map((q): string[] => [`stays after, quantile ${q}`, `${at(q).toFixed(1)} ms`])
  const worst = sorted.filter((element) => stableLatencyMs(element) > 0).slice(-REPORTED_SLOWEST)
  return [
    ...quantiles,
    ...worst.reverse().map((element): string[] => [`missed longest: ${element.name}`, `${stableLatencyMs(element).toFixed(1)} ms`]),
  ]
}
