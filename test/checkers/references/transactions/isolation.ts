/** The references of the consistency models, for transactions that are one request each. */
import type { HistoryEvent } from '../../../../src/history/event-types.ts'
import type { Random } from '../../../../src/protocol/random.ts'
import { type Store, withTimes } from '../generated-histories.ts'
import type { Reference } from '../reference.ts'
import { hasExecution } from './commit-orders.ts'
import { faultsOf } from './faults.ts'
import { LEVELS, type Model } from './levels.ts'
import { TransactionStore } from './store.ts'
import { isRead, KEYS, type Kind, type Step, transactionOf } from './transaction.ts'

export function isolation(kind: Kind, model: Model): Reference {
  const level = LEVELS[model]
  return {
    name: `${kind}, ${model}`,
    model,
    faults: faultsOf(kind, level),
    store: (random, fault) => new TransactionStore(kind, level, random, fault),
    hasExecution: (operations) => hasExecution(kind, operations.map(transactionOf), level),
    lacksEvidence: (operations) => !operations.map(transactionOf).some(({ steps }) => steps.some(isRead)),
    // A register hides the order of its writes, and a list that of the appends which nobody read.
    isInexact: true,
  }
}

/** Returns a store like this one, with some of its members replaced. */
export function storeLike(store: Store, changes: Partial<Store>): Store {
  return {
    last: store.last ?? [],
    maxRequests: store.maxRequests ?? 8,
    ask: (client) => store.ask(client),
    apply: (invoke, nowMs) => store.apply(invoke, nowMs),
    spoil: (completion) => store.spoil(completion),
    ...changes,
  }
}

/** The checker links the readers and the writers of one version through junctions if there are more than this many of each. */
const CROWD = 4

/**
 * Adds copies of every read, and appends that nobody reads. They overlap the rest of the history, so each copy fits beside its original,
 * the appends fit at the end, and the verdict stays the same.
 */
export function withCrowds(reference: Reference): Reference {
  return { ...reference, name: `${reference.name}, among many readers and writers`, present: amongCrowds }
}

function amongCrowds(history: readonly HistoryEvent[], random: Random): HistoryEvent[] {
  const reads = history.flatMap(({ type, value }) => (type === 'ok' ? readsOfOthers(value as Step[]) : []))
  const distinct = [...new Map(reads.map((step) => [String(step), step])).values()]
  const crowd = Array.from({ length: CROWD }, (_, i) => [...distinct, ...KEYS.map((key): Step => ['append', key, 100 + i])]).flat()
  const events = crowd.map((step, i): HistoryEvent => ({ process: 100 + i, type: 'ok', f: 'txn', key: null, value: [step], time: 0 }))
  const invocations = events.map((event): HistoryEvent => ({ ...event, type: 'invoke' }))
  // The order of the invocations decides which writers lie at the ends of the junctions.
  const late = invocations.filter((_, i) => !isRead(crowd[i] as Step)).slice(random.pick([0, CROWD, 2 * CROWD]))
  return withTimes([...invocations.filter((event) => !late.includes(event)), ...history, ...late, ...events])
}

/** A copy of a read that follows its own transaction's append could be an intermediate read. */
function readsOfOthers(steps: readonly Step[]): Step[] {
  return steps.filter((step, at) => isRead(step) && steps.slice(0, at).every((earlier) => isRead(earlier) || earlier[1] !== step[1]))
}
