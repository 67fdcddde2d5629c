/** Decides whether some order of a key's last writes gives its last read. */
import type { CheckLimits } from '../checker.ts'
import { judgeExecution } from '../execution/replay.ts'
import { searchExecution } from '../execution/search.ts'
import type { Judgement } from '../judgement.ts'
import { addedSumOf, fitsSum } from './added-sums.ts'
import { type Copies, countsOf, type Fit, fitIf, type LastWrites, valueWrittenBy } from './last-writes.ts'
import { writeModel } from './write-model.ts'
import { WriteMoves } from './write-moves.ts'

/** The search found an order that the model rejects. */
export interface Mismatch {
  readonly kind: 'mismatch'
  readonly judgement: Judgement
}

export function fits(last: LastWrites, copies: Copies, limits: CheckLimits): Fit | Mismatch {
  if (last.changes.length === 0) return fitIf(isLeftByOverwrite(last))
  const sum = addedSumOf(last)
  if (sum === null) return searchOrder(last, copies, limits)
  const fit = fitsSum(last, sum, copies)
  // The sum may leave out any add that is not due. Of two acknowledged ones, real time may forbid it to count one without the other.
  const hasOrder = last.changes.filter(({ open }) => !open).length > sum.due.length + 1
  return fit === 'yes' && hasOrder ? searchOrder(last, copies, limits) : fit
}

/** Without changes, each of the last overwrites can be the one before the read. */
export function isLeftByOverwrite({ overwrites, value, mayBeInitial }: LastWrites): boolean {
  return (mayBeInitial && value === null) || overwrites.some((write) => valueWrittenBy(write) === value)
}

function searchOrder(last: LastWrites, copies: Copies, limits: CheckLimits): Fit | Mismatch {
  const counts = countsOf(last, copies)
  const outcome = searchExecution(counts.once, new WriteMoves(last, counts), limits.moves)
  if (!outcome.found) return outcome.isExhaustive ? 'no' : 'gave-up'
  const execution = outcome.ends[0].execution().map((operation) => ({ operation }))
  const judgement = judgeExecution(writeModel(last), counts, execution)
  return judgement.verdict === 'valid' ? 'yes' : { kind: 'mismatch', judgement }
}
