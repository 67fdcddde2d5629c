/** Decides consistency models by trying every order of commits, with no dependency graph, and compares the checker with that. */
import { expect } from 'vitest'
import type { TransactionKind } from '../../../src/checkers/transactions/types.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import { check, randomTransactions, type State, type Transaction } from './histories.ts'

type Precedes = (a: Transaction, b: Transaction) => boolean
const never: Precedes = () => false
const inRealTime: Precedes = (a, b) => a.outcome === 'ok' && a.end < b.begin
const inSession: Precedes = (a, b) => a.process === b.process && inRealTime(a, b)

export interface Level {
  /** What a transaction reads: the latest state, one snapshot without a conflicting write since, or any committed state for each read. */
  readonly reads: 'latest' | 'snapshot' | 'committed'
  readonly precedes: Precedes
}

export const LEVELS = {
  'read-committed': { reads: 'committed', precedes: never },
  'snapshot-isolation': { reads: 'snapshot', precedes: never },
  'strong-session-snapshot-isolation': { reads: 'snapshot', precedes: inSession },
  'strong-snapshot-isolation': { reads: 'snapshot', precedes: inRealTime },
  serializable: { reads: 'latest', precedes: never },
  'strong-session-serializable': { reads: 'latest', precedes: inSession },
  'strict-serializable': { reads: 'latest', precedes: inRealTime },
} as const satisfies Record<string, Level>

/** `randomTransactions` also reads its own writes, about which `read-committed` promises nothing. */
const MODELS = Object.entries<Level>(LEVELS).filter(([, { reads }]) => reads !== 'committed')

/** Returns the state after a transaction, or null if `checksReads` and one of its reads does not fit. */
function execute(kind: TransactionKind, { steps }: Transaction, before: State, checksReads: boolean): State | null {
  const state = { ...before }
  for (const [name, key, value] of steps) {
    const list = state[key] ?? []
    if (name !== 'r') state[key] = [...list, Number(value)]
    else if (checksReads && String(value ?? '') !== String(kind === 'list-append' ? list : (list.at(-1) ?? ''))) return null
  }
  return state
}

export function hasExecution(kind: TransactionKind, all: readonly Transaction[], { reads, precedes }: Level): boolean {
  const conflict = (a: Transaction, b: Transaction): boolean =>
    a.steps.some(([name, key]) => name !== 'r' && b.steps.some(([other, otherKey]) => other !== 'r' && otherKey === key))
  const tried = new Set<string>()
  const extend = (done: readonly Transaction[], states: readonly State[]): boolean => {
    // Only the last state matters to a transaction that cannot read older ones.
    const id = reads === 'latest' ? `${all.map((one) => done.includes(one))}${JSON.stringify(states.at(-1))}` : null
    if (id !== null && tried.size === tried.add(id).size) return false
    const rest = all.filter((one) => one.outcome !== 'fail' && !done.includes(one))
    if (rest.every(({ outcome }) => outcome === 'info')) return true
    return rest.some((next) => {
      if (rest.some((other) => precedes(other, next))) return false
      const newestDue = done.findLastIndex((other) => precedes(other, next) || conflict(other, next))
      const snapshots = states.slice({ latest: done.length, snapshot: newestDue + 1, committed: 0 }[reads])
      const parts = reads === 'committed' ? next.steps.map((step) => ({ ...next, steps: [step] })) : [next]
      if (!parts.every((part) => snapshots.some((snapshot) => execute(kind, part, snapshot, next.outcome === 'ok') !== null))) return false
      return extend([...done, next], [...states, execute(kind, next, states.at(-1) ?? {}, false) ?? {}])
    })
  }
  return extend([], [{}])
}

/**
 * An `invalid` verdict must always be right. A `valid` one must be right for lists under the serializable models; elsewhere a history can
 * hide the order of its writes. Returns how many histories gave each verdict and anomaly.
 */
export function compareWithExhaustiveSearch(kind: TransactionKind, seed: string, rounds: number): ReadonlyMap<string, number> {
  const random = seededRandom(seed)
  const counts = new Map<string, number>()
  for (let round = 0; round < rounds; round++) {
    const transactions = randomTransactions(random, kind)
    if (!transactions.some(({ outcome, steps }) => outcome === 'ok' && steps.some(([name]) => name === 'r'))) continue
    const holds = MODELS.filter(([, level]) => hasExecution(kind, transactions, level)).map(([name]) => name)
    for (const [model, { reads }] of MODELS) {
      const { verdict, anomalyTypes, anomalies, not, alsoNot } = check(kind, transactions, model)
      const isExact = kind === 'list-append' && reads === 'latest'
      const isRight = holds.includes(model) ? verdict.verdict === 'valid' : verdict.verdict === 'invalid' || !isExact
      const cycles = Object.values(anomalies).flatMap((examples) => examples.flatMap(({ cycle }) => cycle ?? []))
      const areSimple = cycles.every(({ edges }) => edges.length > 1 && new Set(edges.map(({ from }) => from)).size === edges.length)
      if (!isRight || !areSimple || [...not, ...alsoNot].some((name) => holds.includes(name)))
        expect.fail(`round ${round}, ${model}: ${verdict.why}; ruled out ${not}; holds ${holds}\n${JSON.stringify(transactions)}`)
      for (const name of [verdict.verdict, ...anomalyTypes]) counts.set(name, (counts.get(name) ?? 0) + 1)
    }
  }
  return counts
}
