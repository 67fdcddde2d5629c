/** Transactions as a lab records them: interactive ones on keys, and `txn` on lists. */
import type { HistoryEvent } from '../../../../src/history/event-types.ts'
import { type HistoryOperation, pairOperations } from '../../../../src/history/operation-pairing.ts'
import type { Random } from '../../../../src/protocol/random.ts'
import { type Answer, withTimes } from '../generated-histories.ts'
import type { Reference } from '../reference.ts'
import { hasExecution } from './commit-orders.ts'
import { isolation, storeLike } from './isolation.ts'
import { LEVELS } from './levels.ts'
import { TransactionStore } from './store.ts'
import { isWrite, KEYS, readsFrom, type Step, type Transaction, transactionOf, writtenTo } from './transaction.ts'

/** The models that a lab checks, weakest first, each with the level that a transaction asks for. */
const ASKED = {
  'read-committed': 'read-committed',
  'snapshot-isolation': 'snapshot',
  serializable: 'serializable',
  'strict-serializable': 'strict',
} as const

export type LabModel = keyof typeof ASKED

export const LAB_MODELS = Object.keys(ASKED) as LabModel[]

export function onLists(model: LabModel): Reference {
  return {
    ...isolation('list-append', model),
    name: `txn, ${model}`,
    present(history, random) {
      const levelOf = askedLevels(pairOperations(history), model, random)
      return history.map((event) => (event.type === 'invoke' ? event : { ...event, facts: { isolation: levelOf(event) } }))
    },
  }
}

/** All steps are recorded at the invocation, so the store runs them then. Only the answer to the commit comes later. */
export function interactive(model: LabModel): Reference {
  const reference = isolation('rw-register', model)
  return {
    ...reference,
    name: `begin get put commit, ${model}`,
    hasExecution(operations) {
      const all = operations.map(transactionOf)
      const readsFuture = all.some((reader) => all.some((writer) => reader.begin < writer.begin && readsFrom(reader, writer, KEYS)))
      return !readsFuture && hasExecution('rw-register', all, LEVELS[model], (a, b) => isInstalledBefore(a, b, all))
    },
    store(random, fault) {
      const store = new TransactionStore('rw-register', LEVELS[model], random, fault, true)
      const answers = new Map<unknown, Answer>()
      return storeLike(store, {
        ask(client) {
          const ask = store.ask(client)
          answers.set(ask.value, store.apply({ process: 0, type: 'invoke', key: null, value: null, time: 0, ...ask }, 0))
          return ask
        },
        apply: (invoke, nowMs) => answers.get(invoke.value) ?? store.apply(invoke, nowMs),
      })
    },
    present(history, random) {
      const operations = pairOperations(history)
      const levelOf = askedLevels(operations, model, random)
      const events = history.flatMap((event) => {
        const operation = operations.find(({ invoke, completion }) => event === invoke || event === completion) as HistoryOperation
        return event.type === 'invoke' ? upToCommit(operation, operations, levelOf(event)) : [commitAnswer(event, operation)]
      })
      return withTimes(events)
    },
  }
}

/** A lab takes a key's version to precede those whose commit began after it was acknowledged or read. */
function isInstalledBefore(a: Transaction, b: Transaction, all: readonly Transaction[]): boolean {
  const shared = KEYS.filter((key) => a !== b && [a, b].every(({ steps }) => writtenTo(key, steps).length > 0))
  const wasRead = all.some((reader) => reader !== a && reader.begin <= b.begin && readsFrom(reader, a, shared))
  return shared.length > 0 && (a.end < b.begin || wasRead)
}

/** One committed transaction asks for the model's own level, and the others for that or a stronger one. */
function askedLevels(operations: readonly HistoryOperation[], model: LabModel, random: Random): (event: HistoryEvent) => string {
  const [weakest] = random.shuffle(operations.filter(({ outcome }) => outcome === 'ok'))
  const allowed = LAB_MODELS.slice(LAB_MODELS.indexOf(model))
  return (event) => ASKED[event === weakest?.invoke || event === weakest?.completion ? model : random.pick(allowed)]
}

function upToCommit(operation: HistoryOperation, all: readonly HistoryOperation[], level: string): HistoryEvent[] {
  const commit: HistoryEvent = { ...operation.invoke, f: 'commit', value: null, txn: operation.begin + 1 }
  const run = (ask: Partial<HistoryEvent>, answer: Answer = {}): HistoryEvent[] => [
    { ...commit, ...ask },
    { ...commit, ...ask, type: 'ok', ...answer },
  ]
  const steps = transactionOf(operation).steps.flatMap((step) => {
    const [, key, value] = step
    if (isWrite(step)) return run({ f: 'put', key: `k${key}`, value: String(value) })
    const writer = all.find(({ invoke }) => writtenTo(key, invoke.value as Step[]).includes(Number(value)))
    // A read of the transaction's own write names no version.
    const facts = writer === operation ? {} : { facts: { version: value === null ? 'initial' : versionOf(writer) } }
    return run({ f: 'get', key: `k${key}` }, { value: value === null ? null : String(value), ...facts })
  })
  return [...run({ f: 'begin' }, { facts: { isolation: level } }), ...steps, commit]
}

function commitAnswer(event: HistoryEvent, operation: HistoryOperation): HistoryEvent {
  const makesVersion = event.type !== 'fail' && transactionOf(operation).steps.some(isWrite)
  return { ...event, f: 'commit', value: null, txn: operation.begin + 1, ...(makesVersion && { facts: { version: versionOf(operation) } }) }
}

function versionOf(writer: HistoryOperation | undefined): string {
  return `v${writer?.begin ?? '?'}`
}
