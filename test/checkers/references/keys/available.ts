/**
 * The reference for `available`. The harness lets requests time out even at a correct store, and its clock is too fast for a second to
 * pass. So the store notes how long each answer takes, and `present` builds the history from those notes.
 */
import type { HistoryEvent } from '../../../../src/history/event-types.ts'
import { type HistoryOperation, pairOperations } from '../../../../src/history/operation-pairing.ts'
import type { Answer, Ask } from '../generated-histories.ts'
import type { Reference } from '../reference.ts'
import { faultsOf, type Operations } from './keyspace.ts'

const LIMIT_MS = 1000
const MS_BETWEEN_EVENTS = 150

const ASKS: readonly Ask[] = [
  { f: 'get', key: 'x' },
  { f: 'put', key: 'x', value: '1' },
  { f: 'cas', key: 'x', value: ['1', '2'] },
  { f: 'lock', key: 'x', value: '1000' },
  { f: 'reserve', key: 'x', about: 'own' },
  { f: 'promote', key: 'n2', about: 'cluster' },
]

/** The failures that are answers of a working store, by operation. */
const REFUSALS: Readonly<Record<string, Answer>> = {
  put: { type: 'fail', error: 'conflict' },
  cas: { type: 'fail', error: 'differs', was: '3' },
  lock: { type: 'fail', error: 'held' },
  reserve: { type: 'fail', error: 'sold-out', served: true },
}

const taking = (tookMs: number, answer: Answer = {}): Answer => ({ ...answer, facts: { tookMs } })

const FAULTS: Readonly<Record<string, Answer>> = {
  'late answer': taking(LIMIT_MS + 1),
  'late refusal': taking(2 * LIMIT_MS, { type: 'fail', error: 'conflict' }),
  'no leader': taking(5, { type: 'fail', error: 'no-leader' }),
  'lock wait': taking(500, { type: 'fail', error: 'locked' }),
  'undeclared error': taking(5, { type: 'fail', error: 'sold-out' }),
  'broken connection': taking(5, { type: 'info', error: 'closed' }),
  silence: taking(Number.POSITIVE_INFINITY),
}

const tookMs = ({ completion }: HistoryOperation): number => Number(completion?.facts?.tookMs ?? 1)

/** Leaves out the harness's own timeouts, which carry no note. */
const shown = (operations: Operations): Operations =>
  operations.filter(({ outcome, completion }) => outcome !== 'info' || completion?.facts !== undefined)

const requestsOf = (operations: Operations): Operations => shown(operations).filter(({ invoke }) => invoke.about !== 'cluster')

function isServed(operation: HistoryOperation): boolean {
  const { outcome, completion } = operation
  const isRefusal = completion?.served === true || ['conflict', 'differs', 'held'].includes(completion?.error ?? '')
  return (outcome === 'ok' || (outcome === 'fail' && isRefusal)) && tookMs(operation) <= LIMIT_MS
}

/** Each request gets a process of its own, since the new times may make a client's requests overlap. */
function eventsOf(operation: HistoryOperation, process: number): HistoryEvent[] {
  const beginMs = operation.begin * MS_BETWEEN_EVENTS
  const { facts: _note, ...completion } = operation.completion as HistoryEvent
  const events = [
    { ...operation.invoke, process, time: beginMs * 1e6 },
    { ...completion, process, time: (beginMs + tookMs(operation)) * 1e6 },
  ]
  return events.filter(({ time }) => Number.isFinite(time))
}

export const available: Reference = {
  name: 'answers and refusals',
  faults: Object.keys(FAULTS),
  store(random, fault) {
    const strikes = faultsOf(random, fault)
    return {
      ask: () => random.pick(ASKS),
      apply({ f }) {
        const struck = Object.entries(FAULTS).find(([name]) => strikes(name))
        return struck?.[1] ?? taking(random.pick([1, 20, LIMIT_MS - 1, LIMIT_MS]), random.chance(0.3) ? REFUSALS[f] : {})
      },
      spoil: ({ type }) => (type === 'ok' ? random.pick(Object.values(FAULTS)) : undefined),
    }
  },
  // Whether the answers are right does not matter, so there is no order to search for.
  hasExecution: (operations) => requestsOf(operations).every(isServed),
  lacksEvidence: (operations) => requestsOf(operations).length === 0,
  present: (history) =>
    shown(pairOperations(history))
      .flatMap(eventsOf)
      .sort((a, b) => a.time - b.time),
}
