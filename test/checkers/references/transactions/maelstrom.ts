/** Transactions as a strict run of Maelstrom's workloads records them. */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import type { Ask } from '../generated-histories.ts'
import { type Reference, somePair } from '../reference.ts'
import { hasExecution } from './commit-orders.ts'
import { isolation, storeLike } from './isolation.ts'
import { LEVELS, type Model } from './levels.ts'
import { KEYS, type Kind, readsFrom, type Step, type Transaction, transactionOf, writtenTo } from './transaction.ts'

const NODES = ['n0', 'n1']

/**
 * A strict run asks more of a single node than its model does, and may give no verdict until each node has returned another's write. So two
 * nodes first read each other's writes, on keys that nothing else uses.
 */
export function onTwoNodes(kind: Kind, model: Model): Reference {
  const reference = isolation(kind, model)
  const [write, result] = kind === 'list-append' ? ['append', [1]] : ['w', 1]
  const greetings: Ask[] = [
    { f: 'txn', node: 'n0', value: [[write, 10, 1]] },
    { f: 'txn', node: 'n1', value: [[write, 11, 1]] },
    { f: 'txn', node: 'n0', value: [['r', 11, null]] },
    { f: 'txn', node: 'n1', value: [['r', 10, null]] },
  ]
  const greet = (steps: unknown): unknown => (steps as Step[]).map(([name, key, value]) => [name, key, name === 'r' ? result : value])
  const withoutGreetings = (all: readonly HistoryOperation[]): HistoryOperation[] => all.filter(({ invoke }) => !isGreeting(invoke.value))
  return {
    ...reference,
    store(random, fault) {
      const store = reference.store(random, fault)
      return storeLike(store, {
        first: greetings,
        last: (store.last ?? []).map((ask) => ({ ...ask, node: random.pick(NODES) })),
        ask: (client) => ({ ...store.ask(client), node: random.pick(NODES) }),
        apply: (invoke, nowMs) => (isGreeting(invoke.value) ? { value: greet(invoke.value) } : store.apply(invoke, nowMs)),
      })
    },
    // The greetings fit at the start of every order, and would only slow the search.
    hasExecution: (operations) => reference.hasExecution(withoutGreetings(operations)),
    breaksStricterRule(operations) {
      const all = withoutGreetings(operations).map(transactionOf)
      const byNode = NODES.map((node) => withoutGreetings(operations).filter(({ invoke }) => invoke.node === node))
      if (kind === 'rw-register' && byNode.some((own) => showsMixedWrites(own.map(transactionOf)))) return true
      if (LEVELS[model].visibility !== 'uncommitted') return false
      const isRead = (writer: Transaction): boolean => all.some((reader) => readsFrom(reader, writer, KEYS))
      // As in Elle, a write that was read has committed, and a register's write follows the version that its transaction read.
      const committed = all.map((one): Transaction => (one.outcome === 'info' && isRead(one) ? { ...one, outcome: 'ok' } : one))
      return !hasExecution(kind, committed, LEVELS[model], (a, b) => kind === 'rw-register' && overwrites(b, a))
    },
  }
}

/** Whether the transaction's first step on some key reads the writer's last value, and a later step writes that key. */
function overwrites({ steps }: Transaction, writer: Transaction): boolean {
  return KEYS.some((key) => {
    const [name, , value] = steps.find((step) => step[1] === key) ?? []
    return steps !== writer.steps && name === 'r' && value === writtenTo(key, writer.steps).at(-1) && writtenTo(key, steps).length > 0
  })
}

/** Whether two transactions that wrote both keys had ended before a reader, which sees one key of each. Only replicas may show that. */
function showsMixedWrites(all: readonly Transaction[]): boolean {
  return all.some((reader) => {
    const ended = all.filter(({ end, steps }) => end < reader.begin && KEYS.every((key) => writtenTo(key, steps).length > 0))
    return somePair(ended, (a, b) => readsFrom(reader, a, KEYS.slice(0, 1)) && readsFrom(reader, b, KEYS.slice(1)))
  })
}

function isGreeting(steps: unknown): boolean {
  return (steps as Step[]).some(([, key]) => !KEYS.includes(key))
}
