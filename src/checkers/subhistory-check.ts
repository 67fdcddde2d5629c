/** Runs a checker on part of a history, such as the operations of one store. */
import { BadHistory } from '../history/bad-history-error.ts'
import type { HistoryEvent } from '../history/event-types.ts'
import { storeOf } from '../models/operations.ts'
import { modeStoreOf } from '../modes/registry.ts'
import type { CheckedStore, Checker, Verdict } from './checker.ts'

/** Returns the store that an operation belongs to. One history may mix key-value, lock and queue operations. */
export function storeOfOperation(f: string): CheckedStore {
  return modeStoreOf(f)?.name ?? storeOf(f) ?? 'keys'
}

export function keyValueOnly(checker: Checker): Checker {
  return {
    ...checker,
    of: 'keys',
    check(history, ...rest) {
      const isKeyValue = (event?: HistoryEvent): boolean => event?.about !== 'own' && storeOfOperation(event?.f ?? '') === 'keys'
      if (history.every(isKeyValue)) return checker.check(history, ...rest)
      const positions = [...history.keys()].filter((at) => isKeyValue(history[at]))
      return checkSubhistory(checker, history, positions, ...rest)
    },
  }
}

type CheckArguments = Parameters<Checker['check']> extends [unknown, ...infer Rest] ? Rest : never

/** Checks the events at `positions`. Line numbers in a BadHistory error refer to the whole history. */
export function checkSubhistory(
  checker: Checker,
  history: readonly HistoryEvent[],
  positions: readonly number[],
  ...rest: CheckArguments
): Verdict {
  const subhistory = positions.flatMap((at) => history[at] ?? [])
  try {
    return checker.check(subhistory, ...rest)
  } catch (error) {
    if (error instanceof BadHistory) throw new BadHistory((positions[error.line - 1] ?? 0) + 1, error.why)
    throw error
  }
}
