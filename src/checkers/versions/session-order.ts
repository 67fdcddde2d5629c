/**
 * Checks the session guarantees for a store that tells no versions, if each value of a key is written once. They hold if the writes of
 * each key have one order in which no client ever goes back: Terry's WriteOrder. So the order that the clients saw must have no cycle.
 */
import type { HistoryEvent } from '../../history/event-types.ts'
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { plural } from '../../util/plural.ts'
import type { Verdict } from '../checker.ts'
import { clientNameOf } from '../explain/value-format.ts'
import { describeRegisterValue, operationTimeFormatter, timeOf, titledViolation } from '../explain/violation-phrases.ts'
import { EXPLAINED, invalid, type Judgement, judgeEach, undecided, valid } from '../judgement.ts'
import { clientOperations, formatElementList, textsOf, witnessOf } from '../operation-helpers.ts'

/** Null is the absent key, which precedes every write. */
type Value = string | null

/** A value that a client has read or written. */
interface Observation {
  readonly value: Value
  readonly isWrite: boolean
  readonly operation: HistoryOperation
}

/** Two consecutive observations of one client, which order their values. */
interface Edge {
  readonly from: Observation
  readonly to: Observation
}

const MAX_TOLD_EDGES = 4

export function checkByUniqueValues(history: readonly HistoryEvent[]): Verdict {
  const { operations, counts } = clientOperations(history)
  const unjudged: string[] = []
  let judged = 0
  for (const [key, ofKey] of Map.groupBy(operations, ({ key }) => key ?? '')) {
    const effective = ofKey.filter(({ f, outcome }) => outcome === 'ok' || (outcome === 'info' && f !== 'get'))
    if (!hasUniqueWrites(effective)) {
      unjudged.push(key)
      continue
    }
    const writers = new Map(
      effective.flatMap(observationsOf).flatMap(({ value, isWrite, operation }) => (isWrite ? [[value, operation]] : [])),
    )
    const applied = appliedOf(effective, writers)
    const unwritten = judgeEach(applied.flatMap(observationsOf), (seen) => judgeOrigin(key, seen, writers, applied))
    if (unwritten.verdict === 'invalid') return { ...unwritten, ...counts }
    const edges = edgesOf(applied)
    judged += edges.filter(({ from, to }) => from.operation !== to.operation).length
    const cycle = findCycle(edges.filter(({ from, to }) => from.value !== to.value))
    if (cycle !== null) return { ...explain(key, cycle, writers, applied), ...counts }
  }
  const needs = 'Without version information, the check needs a key to have only get, put and cas, and each value to be written once'
  if (unjudged.length > 0) return { ...undecided(`these keys were not judged: ${formatElementList(unjudged)}. ${needs}`), ...counts }
  if (!operations.some(({ f, outcome }) => outcome === 'ok' && f !== 'put'))
    return { ...undecided('no read was answered, so no write could be checked'), ...counts }
  if (judged === 0) return { ...undecided('no client used a key again after reading or writing it'), ...counts }
  return { ...valid(`no client went back to an older value of a key, in ${plural(judged, 'step')}`), ...counts }
}

function observationsOf(operation: HistoryOperation): Observation[] {
  const { f, invoke, completion } = operation
  const values = textsOf(f === 'get' ? completion?.value : invoke.value)
  return values.map((value, at) => ({ value, operation, isWrite: f !== 'get' && at === values.length - 1 }))
}

/** Whether each read names the one write that it returns. */
function hasUniqueWrites(operations: readonly HistoryOperation[]): boolean {
  const isPlain = ({ f, invoke, completion }: HistoryOperation): boolean =>
    invoke.about === undefined && invoke.txn === undefined && (f === 'get' ? !Array.isArray(completion?.value) : f === 'put' || f === 'cas')
  if (!operations.every(isPlain)) return false
  const writes = operations.flatMap(observationsOf).filter(({ isWrite }) => isWrite)
  return new Set([null, ...writes.map(({ value }) => value)]).size === writes.length + 1
}

type Writers = ReadonlyMap<Value, HistoryOperation>

/** Returns the answered operations, and the writes of unknown outcome whose value another of these has seen. */
function appliedOf(operations: readonly HistoryOperation[], writers: Writers): HistoryOperation[] {
  const applied = new Set(operations.filter(({ outcome }) => outcome === 'ok'))
  for (const operation of applied) for (const { value } of observationsOf(operation)) applied.add(writers.get(value) ?? operation)
  return operations.filter((operation) => applied.has(operation))
}

function judgeOrigin(key: string, { value, operation }: Observation, writers: Writers, applied: readonly HistoryOperation[]): Judgement {
  const writer = writers.get(value)
  if (value === null || (writer !== undefined && writer.begin < operation.end)) return EXPLAINED
  const read = `${clientNameOf(operation.invoke)} read ${describeRegisterValue(value)} at ${timeOf(operation)}`
  const { kind, why } = titledViolation('nobody', key, `${read}, but nobody had written it`)
  return { ...invalid(why, [operation, ...(writer === undefined ? [] : [writer]), ...readersOf(operation, applied)]), kind, key }
}

/** An operation of unknown outcome may take effect after its client's later ones, so it precedes nothing. */
function edgesOf(operations: readonly HistoryOperation[]): Edge[] {
  const lastOf = new Map<string, Observation>()
  const edges: Edge[] = []
  for (const operation of operations) {
    const observations = observationsOf(operation)
    const client = clientNameOf(operation.invoke)
    let from = lastOf.get(client)
    for (const to of observations) {
      if (from !== undefined) edges.push({ from, to })
      from = to
    }
    if (from !== undefined && operation.outcome === 'ok') lastOf.set(client, from)
  }
  return edges
}

function findCycle(edges: readonly Edge[]): Edge[] | null {
  const toAbsent = edges.find(({ to }) => to.value === null)
  if (toAbsent !== undefined) return [toAbsent]
  const leaving = Map.groupBy(edges, ({ from }) => from.value)
  const entering = Map.groupBy(edges, ({ to }) => to.value)
  // Kahn's algorithm removes every value that no cycle leads to.
  const unordered = new Map([...entering].map(([value, { length }]) => [value, length]))
  const ordered = [...leaving.keys()].filter((value) => !unordered.has(value))
  for (const value of ordered) {
    for (const { to } of leaving.get(value) ?? []) {
      const left = (unordered.get(to.value) ?? 0) - 1
      if (left > 0) unordered.set(to.value, left)
      else if (unordered.delete(to.value)) ordered.push(to.value)
    }
  }
  if (unordered.size === 0) return null
  // Each remaining value has a remaining predecessor, so a walk backwards ends on a cycle.
  const visited = new Set<Value>()
  let [value = null] = unordered.keys()
  while (!visited.has(value)) {
    visited.add(value)
    value = entering.get(value)?.find(({ from }) => unordered.has(from.value))?.from.value ?? null
  }
  return shortestCycleThrough(value, leaving)
}

function shortestCycleThrough(start: Value, leaving: ReadonlyMap<Value, readonly Edge[]>): Edge[] {
  const reachedBy = new Map<Value, Edge>()
  const queue = [start]
  for (const value of queue) {
    for (const edge of leaving.get(value) ?? []) {
      if (reachedBy.has(edge.to.value)) continue
      reachedBy.set(edge.to.value, edge)
      queue.push(edge.to.value)
    }
  }
  const cycle: Edge[] = []
  for (let edge = reachedBy.get(start); edge !== undefined; edge = edge.from.value === start ? undefined : reachedBy.get(edge.from.value))
    cycle.push(edge)
  return cycle.reverse()
}

function explain(
  key: string,
  cycle: readonly Edge[],
  writers: Writers,
  all: readonly HistoryOperation[],
): Pick<Verdict, 'verdict' | 'kind' | 'why' | 'witness' | 'key'> {
  const operations = cycle.flatMap(({ from, to }) => [from.operation, to.operation])
  const at = operationTimeFormatter(operations)
  const tell = ({ value, isWrite, operation }: Observation): string =>
    `${isWrite ? 'wrote' : 'read'} ${describeRegisterValue(value)} at ${at(operation)}`
  const inTime = cycle.toSorted((a, b) => a.to.operation.begin - b.to.operation.begin)
  const told = inTime.map(({ from, to }) => `${clientNameOf(from.operation.invoke)} ${tell(from)}, and then ${tell(to)}`)
  const more = told.length > MAX_TOLD_EDGES ? ['and so on'] : []
  const steps = [...told.slice(0, MAX_TOLD_EDGES), ...more].join('; ')
  const isOneClient = new Set(operations.map(({ invoke }) => clientNameOf(invoke))).size === 1
  const violation = isOneClient
    ? titledViolation('older', key, steps)
    : titledViolation('order', key, `${steps}. No order of the writes fits`)
  const sources = operations.flatMap(observationsOf).map(({ value }) => writers.get(value))
  const readers = operations.flatMap((operation) => readersOf(operation, all))
  return { verdict: 'invalid', ...violation, witness: witnessOf([...operations, ...sources, ...readers]), key }
}

/** Returns the operations through which an answer shows that a write of unknown outcome took effect. */
function readersOf(write: HistoryOperation, applied: readonly HistoryOperation[]): HistoryOperation[] {
  const readers = new Set([write])
  for (const operation of readers) {
    if (operation.outcome === 'ok') break
    const written = observationsOf(operation).at(-1)?.value
    for (const other of applied) if (observationsOf(other).some(({ value, isWrite }) => !isWrite && value === written)) readers.add(other)
  }
  const all = [...readers]
  return all.slice(1, all.findIndex(({ outcome }) => outcome === 'ok') + 1)
}
