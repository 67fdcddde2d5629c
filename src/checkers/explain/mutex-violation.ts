/** Explains a linearizability violation of a mutex in terms of acquire and release. */
import type { KvOperation } from '../linearizability/register-model.ts'
import type { KeyViolation } from '../linearizability/write-read-groups.ts'
import { describeOperation, operationTimeFormatter, withViolationTitle } from './violation-phrases.ts'

/** Explains why `last`, the first operation that cannot be linearized, is impossible. Null unless it is a successful acquire or release. */
export function explainMutexViolation(
  key: string,
  others: readonly KvOperation[],
  last: KvOperation,
  evidence: () => readonly KvOperation[],
): KeyViolation | null {
  const { f, outcome } = last.operation
  if (outcome !== 'ok' || (f !== 'acquire' && f !== 'release')) return null
  const kind = f === 'acquire' ? 'heldTwice' : 'notHeld'
  const previous = others.findLast(({ operation, open }) => operation.f === f && !open)
  const hasOppositeBetween =
    previous !== undefined && others.some(({ operation, end }) => operation.f !== f && end > Math.min(previous.begin, last.begin))
  if (previous !== undefined && !hasOppositeBetween) {
    const at = operationTimeFormatter([previous.operation, last.operation])
    const why =
      `${describeOperation(previous.operation)} succeeded at ${at(previous.operation)} and ${describeOperation(last.operation)} at ${at(last.operation)}, ` +
      `with no ${f === 'acquire' ? 'release' : 'acquire'} between them`
    return { why: withViolationTitle(kind, key, why), witness: [previous, last] }
  }
  const state = f === 'acquire' ? 'held' : 'free'
  const why = `${describeOperation(last.operation)} succeeded at ${operationTimeFormatter([last.operation])(last.operation)}, but the lock was ${state} in every order that fits the other answers`
  return { why: withViolationTitle(kind, key, why), witness: [...new Set([...evidence(), last])] }
}
