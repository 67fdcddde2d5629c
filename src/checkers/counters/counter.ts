import type { HistoryEvent } from '../../history/event-types.ts'
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { plural } from '../../util/plural.ts'
import type { Checker, Verdict } from '../checker.ts'
import { unsequencedSendsOf } from '../explain/duplicate-writes.ts'
import { conclude, type Judgement, judgeEach } from '../judgement.ts'
import { dataOperations, describeOtherKeys, formatElementList } from '../operation-helpers.ts'
import { withLeftOut, withNotes } from '../scope.ts'
import { type CounterHistory, counterHistoriesOf } from './counter-history.ts'
import { judgeReads } from './read-rules.ts'

/**
 * Checks a grow-only counter: see `read-rules.ts`. The verdict is `unknown` if an amount is negative. In the key-value store each key is a
 * counter, and a read followed by a put counts as an add of the difference.
 */
export const counterChecker: Checker = {
  name: 'counter',
  operations: ['get', 'add', 'put', 'resolve'],
  wantsReads: 'every-key',
  help: 'each read of a growing counter (add, or get then put) is between the sums of the acknowledged and the attempted adds',
  check: checkCounter,
}

function checkCounter(history: readonly HistoryEvent[]): Verdict {
  const { operations, counts } = dataOperations(history)
  const all = counterHistoriesOf(operations)
  const counters = all.filter(({ additions }) => additions.every(({ amount }) => amount.gte(0)))
  const judgements = counters.map((counter) => inKey(counter, judgeReads(counter)))
  // A read that only missed an add may be stale, so any other violation comes first.
  const judgement = judgeEach(
    judgements.toSorted((a, b) => Number(a.missed ?? false) - Number(b.missed ?? false)),
    (each) => each,
  )
  if (judgement.verdict === 'invalid') return { ...judgement, ...counts }
  const unknown = (why: string): Verdict => ({ verdict: 'unknown', why, witness: [], ...counts })
  const decreased = all.find((counter) => !counters.includes(counter))
  if (decreased !== undefined)
    return unknown(`${keyPrefix(decreased)}this check supports only counters that grow, but an operation decreased the counter`)
  if (all.length === 0) return unknown('no key is used as a counter (a number that is only added to)')
  const [reads, adds] = [counters.flatMap((counter) => counter.reads).length, counters.flatMap((counter) => counter.additions).length]
  if (reads === 0) return unknown('the counter was never read')
  const why = `${plural(reads, 'read lies', 'reads lie')} within what ${plural(adds, 'add allows', 'adds allow')}`
  const verdict = { ...conclude(judgement, `${why}${describeUnsequencedAdds(counters)}`), ...counts }
  return withNotes(withLeftOut(verdict, describeUnjudged(operations, counters)), describeOtherKeys(operations, counters, 'counter'))
}

/** Names the counters that no read shows, and the keys that were added to but cannot be interpreted as counters. */
function describeUnjudged(operations: readonly HistoryOperation[], counters: readonly CounterHistory[]): string[] {
  const known = new Set(counters.map(({ key }) => key))
  const unread = counters.filter(({ reads, additions }) => {
    return additions.some(({ operation }) => operation.outcome === 'ok' && operation.end > (reads.at(-1)?.operation.begin ?? -1))
  })
  if (known.has('')) return unread.length === 0 ? [] : ['no read followed the last acknowledged add']
  const mixed = new Set(
    operations.flatMap(({ f, key, outcome }) => (f === 'add' && outcome !== 'fail' && key !== null && !known.has(key) ? [key] : [])),
  )
  return [
    ...(unread.length === 0 ? [] : [`no read of ${formatElementList(unread.map(({ key }) => key))} followed the last acknowledged add`]),
    ...(mixed.size === 0
      ? []
      : [
          `the adds to ${formatElementList([...mixed])} were not checked, because the key also had other kinds of writes, or a value that is not a number`,
        ]),
  ]
}

function describeUnsequencedAdds(counters: readonly CounterHistory[]): string {
  const unsequenced = counters.flatMap(({ additions }) => additions.filter(({ operation }) => unsequencedSendsOf(operation) > 0)).length
  return unsequenced === 0 ? '' : `; ${unsequenced} of them had no request number, and may have counted more than once`
}

function inKey(counter: CounterHistory, judgement: Judgement): Judgement {
  if (judgement.verdict !== 'invalid' || counter.key === '') return judgement
  return { ...judgement, why: `${keyPrefix(counter)}${judgement.why}`, key: counter.key }
}

function keyPrefix({ key }: CounterHistory): string {
  return key === '' ? '' : `in key ${key}, `
}
