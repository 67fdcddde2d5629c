/** The checker of the unique-ids workload. Ids are compared by structure, and numbers without rounding. */
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { canonicalKey, type Json } from '../../util/exact-json.ts'
import { plural } from '../../util/plural.ts'
import type { Verdict } from '../checker.ts'
import type { WorkloadChecker } from './types.ts'
import { compareValues } from './value-order.ts'
import { finding, resultOf, showJson, whereAndWhen, workloadOperations } from './workload-operations.ts'

/** Jepsen lists only this number of duplicated ids, the most frequent first. */
const MAX_LISTED_DUPLICATES = 48

/** Returns the lowest and the highest id, or else two ids that have no order. */
function rangeOf(ids: readonly Json[]): { readonly pair: readonly [Json, Json]; readonly isOrdered: boolean } {
  let [lowest = null] = ids
  let highest = lowest
  for (const id of ids) {
    const [toLowest, toHighest] = [compareValues(id, lowest), compareValues(id, highest)]
    if (Number.isNaN(toLowest + toHighest)) return { pair: [Number.isNaN(toLowest) ? lowest : highest, id], isOrdered: false }
    if (toLowest < 0) lowest = id
    if (toHighest > 0) highest = id
  }
  return { pair: [lowest, highest], isOrdered: true }
}

export const checkUniqueIds: WorkloadChecker = (history) => {
  const { operations, judge } = workloadOperations(history)
  const acknowledged = operations.filter(({ outcome }) => outcome === 'ok')
  const duplicates = [...Map.groupBy(acknowledged, (operation) => canonicalKey(resultOf(operation))).values()].filter(
    (same): same is [HistoryOperation, HistoryOperation, ...HistoryOperation[]] => same.length > 1,
  )
  const { pair, isOrdered } = rangeOf(acknowledged.map(resultOf))
  const verdict = (): Verdict => {
    if (duplicates[0] !== undefined) {
      const [first, second] = duplicates[0]
      const count = `${plural(duplicates.length, 'id was', 'ids were')} handed out more than once`
      const why = `the id ${showJson(resultOf(first))} was handed out ${whereAndWhen(first)} and again ${whereAndWhen(second)}; ${count}`
      return judge('invalid', finding(why, first, second))
    }
    const summary = `no id occurs twice among ${acknowledged.length}`
    if (isOrdered) return judge('valid', summary)
    const advice = 'use only numbers, only strings or only lists'
    return judge(
      'unknown',
      `${summary}, but Maelstrom gives no verdict on ids that it cannot sort, such as ${pair.map(showJson).join(' and ')}; ${advice}`,
    )
  }
  const mostFrequent = duplicates.toSorted((a, b) => b.length - a.length).slice(0, MAX_LISTED_DUPLICATES)
  return {
    verdict: verdict(),
    gaps: [],
    results: {
      'attempted-count': operations.length,
      'acknowledged-count': acknowledged.length,
      'duplicated-count': duplicates.length,
      duplicated: new Map(mostFrequent.map((same) => [resultOf(same[0]), same.length])),
      range: isOrdered ? pair : null,
    },
  }
}
