import { modeStores } from '../../models/mode-stores.ts'
import { parseDecimal } from '../../util/decimal.ts'
import { availabilityChecker, availableChecker } from '../availability.ts'
import type { Checker } from '../checker.ts'
import { bankChecker, checkBank } from '../counters/bank.ts'
import { counterChecker } from '../counters/counter.ts'
import { nothingLostChecker } from '../durability/nothing-lost.ts'
import { perKey } from '../independent-keys.ts'
import { judgeLinearizable } from '../linearizability/checker.ts'
import { BUILT_IN_KV, type KvSemantics, MUTEX_FREE } from '../linearizability/register-model.ts'
import { locksChecker } from '../locks/checker.ts'
import { modeStoreChecker } from '../mode-checker-adapter.ts'
import { messageFileChecker } from '../queues/at-least-once.ts'
import { queueChecker } from '../queues/queue.ts'
import { setChecker } from '../sets/final-read-set-checker.ts'
import { setFullChecker } from '../sets/set-full.ts'
import { stalenessChecker } from '../staleness/staleness-report.ts'
import { keyValueOnly, storeOfOperation } from '../subhistory-check.ts'
import { TRANSACTION_KINDS } from '../transactions/consistency-models.ts'
import { sessionsChecker } from '../versions/session-guarantees.ts'
import { versionsChecker } from '../versions/versions-checker.ts'
import { watchesChecker } from '../watches/checker.ts'
import { checkInferredKv } from './kv-semantics-inference.ts'

export interface HistoryFileModel extends Checker {
  /** If set, `check` judges a history of reads, writes, deletes and cas by its linearizability under these semantics. */
  readonly semantics?: KvSemantics
}

const REGISTER: KvSemantics = { initial: null, answers: false, refusedCas: 'none' }

/** The models that a history file can be checked against: `splitbrain check HISTORY.jsonl --model NAME`. */
export const historyFileModels: ReadonlyMap<string, HistoryFileModel> = new Map(
  [
    {
      ...keyValueOnly({
        name: 'kv',
        help: 'checks that get, put, del, cas, add, mul and append are linearizable; the store starts empty',
        values: 'register',
        wantsReads: 'unread-keys',
        check: checkInferredKv,
      }),
      semantics: BUILT_IN_KV,
    },
    linearizableModel(
      'kv-strings',
      'checks that get, put and append on text are linearizable; keys start as "", and append returns no value',
      {
        ...REGISTER,
        initial: '',
      },
    ),
    linearizableModel('register', 'checks that reads and writes of one value are linearizable; the value starts as null', REGISTER),
    linearizableModel('cas-register', 'like register, with compare-and-set (cas); a failed cas is ignored', REGISTER),
    linearizableModel('cas-register-strict', 'like cas-register, but a cas may fail only if the value is not the expected one', {
      ...REGISTER,
      refusedCas: 'mismatch',
    }),
    linearizableChecker('mutex', 'checks that acquire and release are linearizable; the lock starts unlocked', {
      ...REGISTER,
      initial: MUTEX_FREE,
    }),
    ...[nothingLostChecker, versionsChecker, sessionsChecker, stalenessChecker].map((checker) =>
      keyValueOnly({ ...checker, values: 'siblings' }),
    ),
    ...[setChecker, setFullChecker].map((checker) => keyValueOnly(perKey({ ...checker, values: 'set' }))),
    keyValueOnly(perKey(counterChecker, (events) => !events.some(({ type }) => type === 'ok'))),
    fileQueueChecker(),
    messageFileChecker,
    perKey(bankChecker),
    availabilityChecker,
    availableChecker,
    locksChecker,
    watchesChecker,
    ...modeStores.map(modeStoreChecker),
  ].map((checker) => [checker.name, checker]),
)

/** All names that `--model` takes. Transactions are checked as their file is read, so they have no entry in `historyFileModels`. */
export const historyModelNames: readonly string[] = [...historyFileModels.keys(), ...TRANSACTION_KINDS]

export function bankWithTotal(total: string): HistoryFileModel {
  return perKey({ ...bankChecker, check: (history) => checkBank(history, parseDecimal(total) ?? undefined) })
}

/**
 * Creates the checker for queue history files. A generic enqueue/dequeue history is split by key first. A history of the built-in job queue
 * is not, because its checker splits it.
 */
function fileQueueChecker(): Checker {
  const genericQueue = perKey(queueChecker)
  return {
    ...queueChecker,
    values: 'queue',
    check: (history, ...rest) =>
      (history.some(({ f }) => storeOfOperation(f) === 'queues') ? queueChecker : genericQueue).check(history, ...rest),
  }
}

function linearizableModel(name: string, help: string, semantics: KvSemantics): HistoryFileModel {
  return { ...linearizableChecker(name, help, semantics), semantics }
}

function linearizableChecker(name: string, help: string, semantics: KvSemantics): Checker {
  return { name, help, values: 'register', check: (history, limits) => judgeLinearizable(history, limits, semantics) }
}
