/**
 * The session guarantees of Terry et al. (1994) for a register with unique values. All writes have one order, which need not be that of
 * real time. A client reads and writes anywhere in that order, but never before what it has already read or written.
 */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import type { Random } from '../../../../src/protocol/random.ts'
import type { Store } from '../generated-histories.ts'
import { attempted, possible, type Reference, resultOf, succeeded } from '../reference.ts'
import { lacksAnsweredSession, lacksSession, refusedAllWrites } from './session-evidence.ts'

const FAULTS = [
  'reads from any replica',
  'drops a write',
  'orders writes by skewed clocks',
  'forgets all at a restart',
  'applies a refused write',
  'returns a value of another key',
]

function store(random: Random, fault: string | null): Store {
  const strikes = (name: string, probability = 0.5): boolean => fault === name && random.chance(probability)
  const kinds = random.pick([
    ['get', 'put'],
    ['get', 'get', 'get', 'put', 'put', 'cas'],
  ])
  const lags = random.chance(0.6)
  const order: unknown[] = [null]
  const newest = new Map<string | undefined, unknown>()
  let serial = 0
  return {
    last: random.chance(0.5) ? [{ f: 'get', key: 'x' }] : [],
    ask() {
      const f = random.pick(kinds)
      const value = f === 'get' ? null : `v${++serial}`
      return { f, key: 'x', value: f === 'cas' ? [random.pick(order.slice(-2)), value] : value }
    },
    apply({ f, value, client }) {
      if (strikes('forgets all at a restart', 0.3)) order.length = 1
      if (f === 'get') {
        if (strikes('returns a value of another key', 0.3)) return { value: 'other' }
        const floor = fault === 'reads from any replica' ? 0 : Math.max(0, order.indexOf(newest.get(client)))
        newest.set(client, random.pick(order.slice(lags || fault === 'reads from any replica' ? floor : -1)))
        return { value: newest.get(client) }
      }
      const [expected, written] = f === 'cas' ? (value as unknown[]) : [order.at(-1), value]
      if (expected !== order.at(-1)) return { type: 'fail', error: 'differs' }
      const at = fault === 'orders writes by skewed clocks' ? random.between(1, order.length) : order.length
      if (!strikes('drops a write')) order.splice(at, 0, written)
      newest.set(client, written)
      return strikes('applies a refused write') ? { type: 'fail', error: 'no-leader' } : {}
    },
    spoil: ({ f }) => (f === 'get' ? { value: random.pick(order) } : undefined),
  }
}

function writtenBy({ f, invoke }: HistoryOperation): unknown {
  return f === 'cas' ? (invoke.value as unknown[])[1] : invoke.value
}

function hasExecution(operations: readonly HistoryOperation[]): boolean {
  const answered = succeeded(operations, 'get', 'put', 'cas')
  const floorOf = (order: readonly unknown[], { invoke, begin }: HistoryOperation): number => {
    const previous = answered.findLast((other) => other.invoke.client === invoke.client && other.end < begin)
    return previous === undefined ? 0 : order.indexOf(previous.f === 'get' ? resultOf(previous) : writtenBy(previous))
  }
  const needed = operations.map((other) =>
    other.f === 'cas' ? (other.invoke.value as unknown[])[0] : other.f === 'get' && resultOf(other),
  )
  // A write of unknown outcome that nobody saw can as well have had no effect.
  const writes = attempted(operations, 'put', 'cas').filter((write) => write.outcome === 'ok' || needed.includes(writtenBy(write)))
  return possible<readonly unknown[]>([...succeeded(operations, 'get'), ...writes], [null], (order, operation) => {
    const floor = floorOf(order, operation)
    if (operation.f === 'get') return order.includes(resultOf(operation), floor) ? [order] : []
    const found = operation.f === 'cas' ? order.indexOf((operation.invoke.value as unknown[])[0], floor) : floor
    if (found < 0) return []
    return order.slice(found).map((_, after) => order.toSpliced(found + after + 1, 0, writtenBy(operation)))
  })
}

/** A linearizable history keeps the guarantees for any client, so it needs no session as evidence. */
function isLinearizable(operations: readonly HistoryOperation[]): boolean {
  return possible<unknown>([...succeeded(operations, 'get'), ...attempted(operations, 'put', 'cas')], null, (value, operation) => {
    if (operation.f === 'get') return resultOf(operation) === value ? [value] : []
    return operation.f === 'put' || (operation.invoke.value as unknown[])[0] === value ? [writtenBy(operation)] : []
  })
}

export const registerSessions: Reference = {
  name: 'unique values',
  faults: FAULTS,
  store,
  hasExecution,
  lacksEvidence: (operations) =>
    !refusedAllWrites(operations) &&
    (succeeded(operations, 'get', 'cas').length === 0 || (lacksSession(operations) && !isLinearizable(operations))),
  mayBeUnknown: (operations) => lacksAnsweredSession(operations) && hasExecution(operations) && !isLinearizable(operations),
}
