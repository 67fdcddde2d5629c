/** Lists the checks without loading the code that judges transactions, so that a lab starts quickly. `registry.ts` has the checkers to run. */
import { modeStores } from '../models/mode-stores.ts'
import { availabilityChecker, availableChecker } from './availability.ts'
import type { Checker, CheckSpec } from './checker.ts'
import { counterChecker } from './counters/counter.ts'
import { labBankChecker } from './counters/lab-bank.ts'
import { nothingLostChecker } from './durability/nothing-lost.ts'
import { linearizabilityChecker } from './linearizability/checker.ts'
import { locksChecker } from './locks/checker.ts'
import { modeStoreChecker } from './mode-checker-adapter.ts'
import { atLeastOnceChecker } from './queues/at-least-once.ts'
import { queueChecker } from './queues/queue.ts'
import { setChecker } from './sets/final-read-set-checker.ts'
import { setFullChecker } from './sets/set-full.ts'
import { pbsChecker } from './staleness/pbs-checker.ts'
import { stalenessChecker } from './staleness/staleness-report.ts'
import { keyValueOnly } from './subhistory-check.ts'
import { TRANSACTION_CHECKS } from './transactions/recorded/check-specs.ts'
import { freshReadsChecker } from './versions/fresh-reads.ts'
import { sessionsChecker } from './versions/session-guarantees.ts'
import { versionsChecker } from './versions/versions-checker.ts'
import { watchesChecker } from './watches/checker.ts'

/** The checkers of histories without transactions. Register a new checker here. */
export const plainCheckers: readonly Checker[] = [
  ...[
    linearizabilityChecker,
    nothingLostChecker,
    versionsChecker,
    sessionsChecker,
    freshReadsChecker,
    setChecker,
    setFullChecker,
    counterChecker,
    stalenessChecker,
    pbsChecker,
  ].map(keyValueOnly),
  ...[availabilityChecker, availableChecker, locksChecker, queueChecker, atLeastOnceChecker, watchesChecker, labBankChecker],
  ...modeStores.map(modeStoreChecker),
]

/** The checks that a lab can name, as in `expect linearizable` or `check nothing-lost`. */
export const checkCatalog: ReadonlyMap<string, CheckSpec> = new Map(
  [...plainCheckers, ...TRANSACTION_CHECKS].map((spec) => [spec.name, spec]),
)
