import type { HistoryEvent } from '../../history/event-types.ts'
import type { Checker, Verdict } from '../checker.ts'
import { formatPercentOf } from '../explain/value-format.ts'
import { describeClientAndTime } from '../explain/violation-phrases.ts'
import { dataOperations, describeOtherKeys, formatElementList, witnessOf } from '../operation-helpers.ts'
import { withLeftOut, withNotes } from '../scope.ts'
import {
  describeBlindRemovals,
  describeUnexpectedElements,
  SET_OPERATIONS,
  type SetAddition,
  type SetHistory,
  type SetRead,
  setHistoriesOf,
} from './set-history.ts'

export const setChecker: Checker = {
  name: 'set',
  operations: SET_OPERATIONS,
  wantsReads: 'every-key',
  help: 'the last read of a set shows every acknowledged element, and no element that was never added',
  check: checkSet,
}

interface SetOutcome {
  readonly collection: SetHistory
  readonly last: SetRead | null
  readonly acknowledged: number
  readonly lost: readonly SetAddition[]
  /** The missing elements that a blind put may have dropped. */
  readonly dropped: readonly string[]
  readonly unexpected: readonly string[]
  /** The elements that the final read lacks, and whose add was acknowledged only after that read began. */
  readonly late: readonly string[]
  /** Number of elements whose add was indeterminate but which the final read contains. */
  readonly recovered: number
}

function checkSet(history: readonly HistoryEvent[]): Verdict {
  const { operations, counts } = dataOperations(history)
  const outcomes = setHistoriesOf(operations).map(outcomeOf)
  const all = totals(outcomes)
  const withUnexpected = outcomes.find(({ unexpected }) => unexpected.length > 0)
  if (withUnexpected !== undefined) {
    const why = `${keyPrefix(withUnexpected)}the last read${describeReader(withUnexpected)} shows ${describeUnexpectedElements(withUnexpected.collection, withUnexpected.unexpected)}`
    return { verdict: 'invalid', why, witness: witnessOf([withUnexpected.last?.operation]), ...keyOf(withUnexpected), ...counts }
  }
  const lost = outcomes.find((outcome) => outcome.lost.length > 0)
  if (lost !== undefined) {
    const names = formatElementList(lost.lost.map(({ element }) => element))
    const rate = `${all.lost} of ${all.acknowledged} acknowledged elements lost, ${formatPercentOf(all.lost, all.acknowledged)}`
    const why = `${keyPrefix(lost)}the last read${describeReader(lost)} misses ${names}, whose add was acknowledged before it; ${rate}`
    return {
      verdict: 'invalid',
      why,
      witness: witnessOf([lost.lost[0]?.operation, lost.last?.operation]),
      missed: true,
      ...keyOf(lost),
      ...counts,
    }
  }
  const unread = outcomes.find(({ last, acknowledged }) => last === null && acknowledged > 0)
  if (all.reads === 0 || unread !== undefined)
    return { verdict: 'unknown', why: `${unread === undefined ? '' : keyPrefix(unread)}the set was never read`, witness: [], ...counts }
  const recovered = all.recovered === 0 ? '' : `; ${all.recovered} of the adds with an unknown outcome took effect`
  const why = `the last read shows every acknowledged element, ${all.present} in all${recovered}`
  const late = outcomes.flatMap((outcome) => outcome.late)
  const leftOut = late.length === 0 ? [] : [`no read followed the add of ${formatElementList(late)}`]
  leftOut.push(...describeBlindRemovals(outcomes.flatMap(({ dropped }) => dropped)))
  const notes = describeOtherKeys(
    operations,
    outcomes.map(({ collection }) => collection),
    'set',
  )
  return withNotes(withLeftOut<Verdict>({ verdict: 'valid', why, witness: [], ...counts }, leftOut), notes)
}

function outcomeOf(collection: SetHistory): SetOutcome {
  const { additions, reads } = collection
  const last = reads.at(-1) ?? null
  const acknowledged = additions.filter(({ operation }) => operation.outcome === 'ok')
  if (collection.refused !== null || last === null)
    return { collection, last: null, acknowledged: acknowledged.length, lost: [], dropped: [], unexpected: [], late: [], recovered: 0 }
  const { elements, operation: read } = last
  const missing = acknowledged.filter(({ element, operation }) => operation.end < read.begin && !elements.has(element))
  const byRemoval = Map.groupBy(missing, (addition) => collection.removalOf(addition, read.end))
  const attempted = new Set(additions.filter(({ operation }) => operation.begin < read.end).map(({ element }) => element))
  const acknowledgedElements = new Set(acknowledged.map(({ element }) => element))
  return {
    collection,
    last,
    acknowledged: acknowledged.length,
    lost: byRemoval.get('none') ?? [],
    dropped: (byRemoval.get('blind') ?? []).map(({ element }) => element),
    unexpected: [...elements].filter((element) => !attempted.has(element)),
    late: acknowledged.flatMap(({ element, operation }) => (operation.end > read.begin && !elements.has(element) ? [element] : [])),
    recovered: [...elements].filter((element) => attempted.has(element) && !acknowledgedElements.has(element)).length,
  }
}

function totals(outcomes: readonly SetOutcome[]): Record<'acknowledged' | 'lost' | 'recovered' | 'present' | 'reads', number> {
  const sum = (count: (outcome: SetOutcome) => number) => outcomes.reduce((total, outcome) => total + count(outcome), 0)
  return {
    acknowledged: sum(({ acknowledged }) => acknowledged),
    lost: sum(({ lost }) => lost.length),
    recovered: sum(({ recovered }) => recovered),
    present: sum(({ last }) => last?.elements.size ?? 0),
    reads: sum(({ last }) => (last === null ? 0 : 1)),
  }
}

function keyPrefix({ collection: { key, refused } }: SetOutcome): string {
  const name = key === '' ? '' : `in key ${key}, `
  return refused === null ? name : `${name}${refused}, so `
}

function describeReader({ last }: SetOutcome): string {
  return last === null ? '' : ` ${describeClientAndTime(last.operation)}`
}

function keyOf({ collection: { key } }: SetOutcome): { readonly key?: string } {
  return key === '' ? {} : { key }
}
