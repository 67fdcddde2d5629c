/** A queue of `enqueue` and `dequeue`: a bag, in which one value may occur several times. */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import type { Random } from '../../../../src/protocol/random.ts'
import type { Answer, Ask, Store } from '../generated-histories.ts'
import { attempted, possible, type Reference, resultOf, succeeded } from '../reference.ts'

interface Element {
  readonly value: unknown
  readonly isAcknowledged: boolean
  /** Whether a dequeue found the queue empty while it held the element, which must then come out later. */
  readonly isOverlooked: boolean
}

type Bag = readonly Element[]

function findsEmpty(operation: HistoryOperation): boolean {
  const { f, outcome, completion } = operation
  if (f !== 'dequeue') return false
  return outcome === 'ok' ? resultOf(operation) === null : outcome === 'fail' && (completion?.error ?? 'empty') === 'empty'
}

function step(bag: Bag, operation: HistoryOperation): Bag[] {
  const { f, outcome, invoke } = operation
  if (findsEmpty(operation)) return [bag.map((element) => ({ ...element, isOverlooked: true }))]
  if (outcome === 'fail') return [bag]
  if (f === 'enqueue') return [[...bag, { value: invoke.value, isAcknowledged: outcome === 'ok', isOverlooked: false }]]
  const candidates = bag.filter(({ value }) => outcome === 'info' || value === resultOf(operation))
  return candidates.map((taken) => bag.filter((element) => element !== taken))
}

function hasExecution(operations: readonly HistoryOperation[]): boolean {
  return possible<Bag>(operations, [], step, (bag) => !bag.some(({ isOverlooked }) => isOverlooked))
}

function lacksEvidence(operations: readonly HistoryOperation[]): boolean {
  if (attempted(operations, 'enqueue').length === 0) return true
  if (!hasExecution(operations)) return false
  if (succeeded(operations, 'dequeue').every(findsEmpty)) return true
  const answered = operations.filter(({ f, outcome }) => f === 'enqueue' || outcome !== 'info')
  return !possible<Bag>(answered, [], step, (bag) => !bag.some(({ isAcknowledged, isOverlooked }) => isAcknowledged || isOverlooked))
}

const FAULTS = [
  'lost element',
  'duplicate',
  'invented element',
  'overlooked element',
  'refusal that enqueues',
  'error that dequeues',
] as const
const EMPTY: readonly Answer[] = [{ value: null }, { type: 'fail' }, { type: 'fail', error: 'empty' }]
/** These errors say nothing about the queue, although some of their words suggest it. */
const ERRORS = ['connection refused', 'no more connections in pool', 'connection pool is empty']

function store(random: Random, fault: string | null): Store {
  const strikes = (name: (typeof FAULTS)[number]): boolean => fault === name && random.chance(0.5)
  const repeatsValues = random.chance(0.2)
  const bag: unknown[] = []
  let count = 0
  const dequeue: Ask = { f: 'dequeue', key: 'q' }
  const error = (): Answer => ({ type: 'fail', error: random.pick(ERRORS) })

  function put(value: unknown): Answer {
    const isRefused = strikes('refusal that enqueues')
    if (!strikes('lost element')) bag.push(value)
    return isRefused ? error() : {}
  }

  function take(): Answer {
    if (strikes('invented element')) return { value: count + 1 }
    if (bag.length === 0 || strikes('overlooked element')) return random.pick(EMPTY)
    const at = random.between(0, bag.length - 1)
    const value = bag[at]
    if (!strikes('duplicate')) bag.splice(at, 1)
    return strikes('error that dequeues') ? error() : { value }
  }

  return {
    last: Array.from({ length: random.pick([0, 2, 5, 5]) }, () => dequeue),
    ask: () => (random.chance(0.5) ? { f: 'enqueue', key: 'q', value: repeatsValues ? random.between(1, 2) : ++count } : dequeue),
    apply: ({ f, value }) => (random.chance(0.08) ? error() : f === 'enqueue' ? put(value) : take()),
    spoil: ({ f }) => (f === 'dequeue' ? { type: 'ok', value: random.pick([null, 1, 2, 3]) } : undefined),
  }
}

export const ELEMENTS: Reference = { name: 'enqueue and dequeue', faults: FAULTS, store, hasExecution, lacksEvidence }
