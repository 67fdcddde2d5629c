/** Judges each read of a growing counter by itself: it is the sum of the adds acknowledged before it, and of any that overlap it. */
import Big from 'big.js'
import { isFinalRead } from '../../history/final-reads.ts'
import { DECIMAL_PLACES } from '../../util/decimal.ts'
import { unsequencedSendsOf } from '../explain/duplicate-writes.ts'
import { describeClientAndTime } from '../explain/violation-phrases.ts'
import { EXPLAINED, invalid, type Judgement, valid } from '../judgement.ts'
import type { CounterHistory } from './counter-history.ts'
import { includesSum, inUnitsOf, type Range, withAnyOf } from './subset-sums.ts'

type Addition = CounterHistory['additions'][number]
type Read = CounterHistory['reads'][number]

/** Large and different amounts can each double the ranges of possible sums. Past these limits, only a read's bounds are checked. */
const MAX_RANGES = 4_096
const MAX_RANGES_IN_ALL = 1_000_000

/**
 * Returns the first violation. If one of the lab's final reads is too low, it is returned only when there is no other violation, and no
 * later final read is right: the lab may have asked a node that was only behind.
 */
export function judgeReads(counter: CounterHistory): Judgement {
  const sums = new PossibleSums(counter.additions)
  let missing: { readonly read: Read; readonly judgement: Judgement } | null = null
  for (const read of counter.reads) {
    const { operation, value } = read
    const { least, most, fits } = sums.at(read)
    const isFinal = isFinalRead(operation.invoke)
    if (fits) {
      if (missing !== null && isFinal && operation.begin > missing.read.operation.end) missing = null
      continue
    }
    const isOutside = value.lt(least) || value.gt(most)
    const allowed = isOutside ? 'allow only values' : 'make no such sum, only others'
    const answered = `a read ${describeClientAndTime(operation)} answered ${value.toFixed()}`
    const why = `${answered}, but the add operations ${allowed} from ${least.toFixed()} to ${most.toFixed()}`
    const judgement = invalid(why, proofOf(counter, read, value.lt(least)))
    if (!isFinal || value.gt(most)) return judgement
    missing = { read, judgement: { ...judgement, missed: true } }
  }
  if (missing !== null) return missing.judgement
  return sums.isExact
    ? EXPLAINED
    : valid('', 'there are too many possible sums to try, so a wrong value between the bounds is not ruled out')
}

/** A read that is too low needs only as many acknowledged adds as exceed it. */
function proofOf({ additions }: CounterHistory, { operation: read, value }: Read, isTooLow: boolean): Read['operation'][] {
  const shown = additions.filter(({ operation }) => (isTooLow ? operation.end < read.begin : operation.begin < read.end))
  // A key is a counter only if it has an add.
  if (shown.length === 0) return [...additions.slice(0, 1).map(({ operation }) => operation), read]
  const proof: Read['operation'][] = []
  let sum = new Big(0)
  for (const { operation, amount } of shown) {
    proof.push(operation)
    sum = sum.plus(amount)
    if (isTooLow && sum.gt(value)) break
  }
  return [...proof, read]
}

/** Follows the adds through the history. The reads must come in the order of their invocations. */
class PossibleSums {
  /** Whether every read so far was compared with the sums themselves, and not only with their bounds. */
  isExact = true
  readonly #additions: readonly Addition[]
  readonly #inUnits: (value: Big) => bigint | null
  /** Servers cannot deduplicate an add without a request number, so from the first one on there is no upper bound. */
  readonly #repeatedFrom: number
  #begun = 0
  #acknowledged = new Big(0)
  /** The adds that began before the latest read, and are answered after its start. */
  #pending: Addition[] = []
  /** The total of the adds of unknown outcome that began before the latest read, and the sums of their subsets. */
  #indeterminate = new Big(0)
  #ranges: readonly Range[] | null = [[0n, 0n]]
  #rangesInAll = 0

  constructor(additions: readonly Addition[]) {
    this.#additions = additions
    this.#inUnits = inUnitsOf(additions.map(({ amount }) => amount))
    this.#repeatedFrom = additions.find(({ operation }) => unsequencedSendsOf(operation) > 0)?.operation.begin ?? Number.POSITIVE_INFINITY
  }

  at({ operation: read, value }: Read): { readonly least: Big; readonly most: Big; readonly fits: boolean } {
    this.#advanceTo(read.begin)
    const optional = this.#pending.map(({ amount }) => amount)
    for (let at = this.#begun; (this.#additions[at]?.operation.begin ?? read.end) < read.end; at++)
      optional.push((this.#additions[at] as Addition).amount)
    const least = this.#acknowledged
    const most = optional.reduce((sum, amount) => sum.plus(amount), least.plus(this.#indeterminate))
    // A store that adds in floating point is off in a later place.
    const extra = value.minus(least).round(DECIMAL_PLACES)
    if (extra.lte(0) || read.end > this.#repeatedFrom) return { least, most, fits: extra.gte(0) }
    return { least, most, fits: extra.lte(most.minus(least)) && this.#isSum(extra, optional) }
  }

  #advanceTo(position: number): void {
    for (
      let next = this.#additions[this.#begun];
      next !== undefined && next.operation.begin < position;
      next = this.#additions[++this.#begun]
    ) {
      if (next.operation.outcome === 'ok') this.#pending.push(next)
      else {
        this.#indeterminate = this.#indeterminate.plus(next.amount)
        this.#ranges = this.#widened([next.amount])
      }
    }
    for (const { operation, amount } of this.#pending) if (operation.end < position) this.#acknowledged = this.#acknowledged.plus(amount)
    this.#pending = this.#pending.filter(({ operation }) => operation.end > position)
  }

  #isSum(sum: Big, optional: readonly Big[]): boolean {
    const units = this.#inUnits(sum)
    if (units === null) return false
    const ranges = this.#widened(optional)
    this.isExact &&= ranges !== null
    return ranges === null || includesSum(ranges, units)
  }

  #widened(amounts: readonly Big[]): readonly Range[] | null {
    if (this.#ranges === null || this.#rangesInAll > MAX_RANGES_IN_ALL) return null
    const units = amounts.map((amount) => this.#inUnits(amount) as bigint)
    const ranges = withAnyOf(this.#ranges, units, MAX_RANGES)
    this.#rangesInAll += (ranges?.length ?? MAX_RANGES) - 1
    return ranges
  }
}
