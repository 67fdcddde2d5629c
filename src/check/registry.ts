import { modeStores } from '../modes/own-stores.ts'
import { availabilityChecker, availableChecker } from './availability.ts'
import { counterChecker } from './counter.ts'
import { linearizabilityChecker } from './linearizable.ts'
import { locksChecker } from './locks.ts'
import { nothingLostChecker } from './nothing-lost.ts'
import { modeStoreChecker } from './own-store.ts'
import { keyValueOnly } from './part.ts'
import { pbsChecker } from './pbs.ts'
import { queueChecker } from './queue.ts'
import { sessionsChecker } from './sessions.ts'
import { setChecker } from './set.ts'
import { setFullChecker } from './set-full.ts'
import { stalenessChecker } from './staleness.ts'
import type { Checker } from './types.ts'
import { versionsChecker } from './versions.ts'

/** The checkers that a lab can name, as in `expect linearizable` or `check nothing-lost`. Register a new checker here. */
export const checkers: ReadonlyMap<string, Checker> = new Map(
  [
    ...[
      linearizabilityChecker,
      nothingLostChecker,
      versionsChecker,
      sessionsChecker,
      setChecker,
      setFullChecker,
      counterChecker,
      stalenessChecker,
      pbsChecker,
    ].map(keyValueOnly),
    ...[availabilityChecker, availableChecker, locksChecker, queueChecker],
    ...modeStores.map(modeStoreChecker),
  ].map((checker) => [checker.name, checker]),
)
