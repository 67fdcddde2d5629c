import { modeStores } from '../models/mode-stores.ts'
import { plainCheckers } from './catalog.ts'
import type { Checker } from './checker.ts'
import { formatHistoryValue } from './explain/value-format.ts'
import { withLeftOut } from './scope.ts'
import { singleKeyHistory } from './transactions/recorded/single-key-history.ts'
import { transactionCheckers } from './transactions/recorded/transaction-checkers.ts'

/** The checker of each check in `catalog.ts`. All of them accept a history with transactions. */
export const checkers: ReadonlyMap<string, Checker> = new Map(
  [...plainCheckers.map(withCommittedWrites), ...transactionCheckers].map((checker) => [checker.name, checker]),
)

/** Lets a checker of keys or tables see a transaction's writes as plain operations during its commit. */
function withCommittedWrites(checker: Checker): Checker {
  if (checker.of !== 'keys' && !modeStores.some(({ name }) => name === checker.of)) return checker
  return {
    ...checker,
    check(history, ...rest) {
      const { events, unjudgedKeys, asRecorded } = singleKeyHistory(history)
      const found = checker.check(events, ...rest)
      const verdict = { ...found, witness: asRecorded(found.witness) }
      const [first, ...others] = unjudgedKeys
      if (first === undefined || checker.of !== 'keys') return verdict
      const keys = `${formatHistoryValue(first)}${others.length > 0 ? ` and ${others.length} more` : ''}`
      return withLeftOut(verdict, [
        `a read of ${keys} was not checked, because the history does not show which value a transaction wrote to that key`,
      ])
    },
  }
}
