/** Decides by arithmetic whether adds give a key's last read. They commute, so no order has to be tried. */
import type Big from 'big.js'
import { includesSum, inUnitsOf, withCopiesOf } from '../counters/subset-sums.ts'
import type { KvOperation, RegisterValue } from '../linearizability/register-model.ts'
import { areAll, type Copies, type Fit, fitIf, isRepeatable, type LastWrites, numberOf, operandOf, valueWrittenBy } from './last-writes.ts'

const MAX_RANGES = 100_000

export interface AddedSum {
  /** The overwrite that the adds follow. Without one they start from 0. */
  readonly base: KvOperation | undefined
  /** The adds that were acknowledged between the base and the read. */
  readonly due: readonly KvOperation[]
  /** The base and those adds together. */
  readonly sum: Big
  readonly read: Big
}

/** Returns null unless the last writes are adds to one known number. */
export function addedSumOf({ overwrites, changes, mayBeInitial, hasAppend, read, value }: LastWrites): AddedSum | null {
  const [base] = overwrites
  if (changes.length === 0 || !areAll(changes, 'add') || overwrites.length !== Number(!mayBeInitial)) return null
  const start: RegisterValue = base === undefined ? null : valueWrittenBy(base)
  const [first, last] = [start, value].map(numberOf)
  if (first == null || last == null || value === null || changes.some((add) => amountOf(add) === null)) return null
  if (hasAppend && last.toFixed() !== value) return null
  const due = changes.filter(({ begin, end }) => begin > (base?.end ?? -1) && end < read.begin)
  // An absent key sums to 0 as well, but a read of 0 needs at least one add.
  if (start === null && due.length === 0 && last.eq(0)) return null
  return { base, due, sum: due.reduce((sum, add) => sum.plus(amountOf(add) as Big), first), read: last }
}

function amountOf(add: KvOperation): Big | null {
  return numberOf(operandOf(add))
}

/** Lets every add that is not due be left out, whatever their real-time order. */
export function fitsSum({ changes }: LastWrites, { due, sum, read }: AddedSum, copies: Copies): Fit {
  const groups = [...Map.groupBy(changes, operandOf).values()].map((same) => ({ same, amount: amountOf(same[0] as KvOperation) as Big }))
  const inUnits = inUnitsOf(groups.map(({ amount }) => amount))
  const extra = inUnits(read.minus(sum))
  if (extra === null || extra === 0n) return fitIf(extra === 0n)
  const dueByOperand = Map.groupBy(due, operandOf)
  const amounts = groups.map(({ same, amount }) => {
    const units = inUnits(amount) as bigint
    const counted = dueByOperand.get(operandOf(same[0] as KvOperation))?.length ?? 0
    const count = same.some((add) => isRepeatable(add, copies))
      ? extra / (units || 1n)
      : BigInt((copies === 'once' ? 1 : 2) * same.length - counted)
    return { amount: units, count }
  })
  const ranges = withCopiesOf([[0n, 0n]], amounts, MAX_RANGES)
  return ranges === null ? 'gave-up' : fitIf(includesSum(ranges, extra))
}
