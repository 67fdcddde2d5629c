/** Tells the operations that a store has answered from those that never reached a working store. */
import type { HistoryOperation } from '../history/operation-pairing.ts'
import { isDataError } from '../protocol/data-errors.ts'

/** The reason for the verdict `unknown` on a history in which no operation `isAnswered`. */
export const NO_ANSWER = 'no operation was answered, so nothing can be judged. Check that the clients can reach the system'

/** A failure because of the data is an answer too. Other tools record a `cas` that found another value as a failure without an error. */
export function isAnswered({ f, outcome, completion }: HistoryOperation): boolean {
  if (outcome !== 'fail') return outcome === 'ok'
  const { error, served, was } = completion ?? {}
  return served === true || isDataError(error) || (f === 'cas' && (error === undefined || was !== undefined))
}
