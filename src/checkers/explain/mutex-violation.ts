/** Explains a linearizability violation of a mutex in terms of acquire and release. */
import type { Explanation, Rows, StepTable } from '../linearizability/step-table.ts'
import { describeOperation, operationTimeFormatter, timeOf, titledViolation } from './violation-phrases.ts'

/** Explains why `last`, the first operation that cannot be linearized, is impossible. Null unless it is a successful acquire or release. */
export function explainMutexViolation(
  key: string,
  table: StepTable,
  others: Rows,
  last: number,
  evidence: () => readonly number[],
): Explanation | null {
  const operation = table.operation(last)
  const { f, outcome } = operation
  if (outcome !== 'ok' || (f !== 'acquire' && f !== 'release')) return null
  const kind = f === 'acquire' ? 'heldTwice' : 'notHeld'
  const previous = others.findLast((row) => !table.isOpen(row) && table.operation(row).f === f)
  const hasOppositeBetween =
    previous !== undefined &&
    others.some((row) => table.end(row) > Math.min(table.begin(previous), operation.begin) && table.operation(row).f !== f)
  if (previous !== undefined && !hasOppositeBetween) {
    const earlier = table.operation(previous)
    const at = operationTimeFormatter([earlier, operation])
    const why =
      `${describeOperation(earlier)} succeeded at ${at(earlier)} and ${describeOperation(operation)} at ${at(operation)}, ` +
      `with no ${f === 'acquire' ? 'release' : 'acquire'} between them`
    return { ...titledViolation(kind, key, why), witness: [previous, last] }
  }
  const state = f === 'acquire' ? 'held' : 'free'
  const why = `${describeOperation(operation)} succeeded at ${timeOf(operation)}, but the lock was ${state} in every order that fits the other answers`
  return { ...titledViolation(kind, key, why), witness: [...evidence(), last] }
}
