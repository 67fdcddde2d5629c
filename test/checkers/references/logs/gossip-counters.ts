/** The reference for Maelstrom's counters. A read sums any subset of the adds so far. The final reads sum them all, and none may follow. */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import type { Random } from '../../../../src/protocol/random.ts'
import type { Store } from '../generated-histories.ts'
import { attempted, possible, type Reference, resultOf, succeeded } from '../reference.ts'
import { finalWorkers, lacksFinalRead, nodeOf } from './maelstrom-nodes.ts'
import { subsetsOf } from './subsets.ts'

const FAULTS = [
  'drops an add',
  'applies an add twice',
  'does not gossip an add',
  'ignores the sign',
  'applies a refused add',
  'miscounts before the end',
  'does not answer a final read',
]

const sumOf = (deltas: readonly number[]): number => deltas.reduce((sum, delta) => sum + delta, 0)

function store(deltas: readonly number[], random: Random, fault: string | null): Store {
  const strikes = (name: string, probability = 0.5): boolean => fault === name && random.chance(probability)
  /** An add without a node has reached all of them. */
  const held: { delta: number; node?: string | undefined }[] = []
  return {
    last: finalWorkers(random).map((worker) => ({ f: 'read', ...worker })),
    ask: (client) => ({ node: nodeOf(client), ...(random.chance(0.6) ? { f: 'add', value: random.pick(deltas) } : { f: 'read' }) }),
    apply({ f, value, node, final }) {
      if (f === 'add') {
        if (random.chance(0.05)) return { type: 'fail', error: 'temporarily-unavailable' }
        const delta = strikes('ignores the sign') ? Math.abs(Number(value)) : Number(value)
        if (strikes('applies an add twice')) held.push({ delta })
        if (!strikes('drops an add')) held.push({ delta, ...(strikes('does not gossip an add') && { node }) })
        return strikes('applies a refused add') ? { type: 'fail', error: 'temporarily-unavailable' } : {}
      }
      if (final && strikes('does not answer a final read')) return { type: random.pick(['fail', 'info'] as const), error: 'timeout' }
      const seen = held.filter((add) => (add.node ?? node) === node && (final || random.chance(0.7)))
      const error = !final && strikes('miscounts before the end') ? random.pick([-1, 1]) : 0
      return { value: sumOf(seen.map(({ delta }) => delta)) + error }
    },
    spoil: ({ f, type, value }) => (f === 'read' && type === 'ok' ? { value: Number(value) + random.pick([-1, 1]) } : undefined),
  }
}

interface State {
  readonly deltas: readonly number[]
  /** Final reads must agree, so no add takes effect after the first of them. */
  readonly isSettled: boolean
}

function effect({ deltas, isSettled }: State, operation: HistoryOperation): State[] {
  const { f, invoke } = operation
  if (f === 'add') return isSettled ? [] : [{ deltas: [...deltas, Number(invoke.value)].sort(), isSettled }]
  const views = invoke.final ? [deltas] : subsetsOf(deltas)
  return views.some((view) => sumOf(view) === resultOf(operation)) ? [{ deltas, isSettled: isSettled || invoke.final === true }] : []
}

/** The final reads are judged together, and each earlier one by itself. */
function readGroupsOf(operations: readonly HistoryOperation[]): HistoryOperation[][] {
  const reads = succeeded(operations, 'read')
  return [reads.filter(({ invoke }) => invoke.final), ...reads.filter(({ invoke }) => !invoke.final).map((read) => [read])]
}

export function gossipCounter(deltas: readonly number[]): Reference {
  return {
    name: 'add read',
    faults: FAULTS.filter((fault) => fault !== 'ignores the sign' || Math.min(...deltas) < 0),
    store: (random, fault) => store(deltas, random, fault),
    hasExecution: (operations) =>
      operations.every(({ invoke, outcome }) => !invoke.final || outcome === 'ok') &&
      readGroupsOf(operations).every((reads) =>
        possible([...attempted(operations, 'add'), ...reads], { deltas: [], isSettled: false }, effect),
      ),
    lacksEvidence: (operations) => lacksFinalRead(operations, 'read') || !operations.some(({ invoke }) => invoke.final),
  }
}
