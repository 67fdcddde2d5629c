/** A violation of a mutex, in the words of its history: acquire and release. */
import type { Violation } from './clusters.ts'
import type { KvOperation } from './kv-steps.ts'
import { clockOf, deed, titled } from './phrases.ts'

/** `last`: the first answer that fits no order with `others`. Null unless it is an acquire or a release that succeeded. */
export function mutexStory(
  key: string,
  others: readonly KvOperation[],
  last: KvOperation,
  evidence: () => readonly KvOperation[],
): Violation | null {
  const { f, outcome } = last.operation
  if (outcome !== 'ok' || (f !== 'acquire' && f !== 'release')) return null
  const kind = f === 'acquire' ? 'heldTwice' : 'notHeld'
  const twin = others.findLast(({ operation, open }) => operation.f === f && !open)
  const undone = twin !== undefined && others.some(({ operation, end }) => operation.f !== f && end > Math.min(twin.begin, last.begin))
  if (twin !== undefined && !undone) {
    const at = clockOf([twin.operation, last.operation])
    const why =
      `${deed(twin.operation)} succeeded at ${at(twin.operation)} and ${deed(last.operation)} at ${at(last.operation)}, ` +
      `with no ${f === 'acquire' ? 'release' : 'acquire'} between them`
    return { why: titled(kind, key, why), witness: [twin, last] }
  }
  const state = f === 'acquire' ? 'held' : 'free'
  const why = `${deed(last.operation)} succeeded at ${clockOf([last.operation])(last.operation)}, but the lock was ${state} in every order that fits the other answers`
  return { why: titled(kind, key, why), witness: [...new Set([...evidence(), last])] }
}
