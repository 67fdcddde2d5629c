/** Availability checkers: a report of how many requests were served after each fault, and a check that all were served in time. */

import { isEarlierWrite } from '../history/earlier-run-writes.ts'
import type { FaultEvent, HistoryEvent } from '../history/event-types.ts'
import type { HistoryOperation } from '../history/operation-pairing.ts'
import { isDataError } from '../protocol/data-errors.ts'
import { endpointOf } from '../protocol/endpoint-ids.ts'
import { isAnswered } from './answers.ts'
import type { Checker, Verdict } from './checker.ts'
import {
  clientNameOf,
  eventsOfOperations,
  formatCountAndPercent,
  formatHistoryTime,
  formatPercentOf,
  nameOfOperation,
} from './explain/value-format.ts'
import { clientOperations } from './operation-helpers.ts'

const NS_PER_MS = 1e6
/** The report has one phase (time interval) per injected fault. Only the last this many phases are shown. */
const MAX_PHASES = 12
/** Up to this many clients get a report row each. With more, clients under the same network conditions share a row. */
const MAX_UNGROUPED_CLIENTS = 3

export interface AvailabilityCell {
  readonly group: string
  readonly sinceNs: number
  readonly asked: number
  readonly ok: number
  readonly notFound: number
  readonly failed: number
  readonly unknown: number
  /** Time from the start of the interval to its first `ok` completion; null if there was none. */
  readonly firstOkNs: number | null
}

/**
 * Computes availability per time interval and client group. `starts` holds the intervals' ascending start times; the first must not be
 * after the first operation.
 */
export function availabilityOf(
  operations: readonly HistoryOperation[],
  starts: readonly number[],
  groupOf: (operation: HistoryOperation) => string,
): AvailabilityCell[] {
  const cells = new Map<string, AvailabilityCell>()
  for (const operation of operations) {
    const { time } = operation.invoke
    const sinceNs = starts.findLast((start) => start <= time) ?? 0
    const group = groupOf(operation)
    const id = `${sinceNs} ${group}`
    const cell = cells.get(id) ?? { group, sinceNs, asked: 0, ok: 0, notFound: 0, failed: 0, unknown: 0, firstOkNs: null }
    cells.set(id, addOperation(cell, operation))
  }
  return [...cells.values()].sort((a, b) => a.sinceNs - b.sinceNs || (a.group < b.group ? -1 : 1))
}

interface Completion {
  readonly type: string
  readonly error?: string | undefined
  readonly served?: boolean | undefined
}

/** A failure because of the data, such as a lock that is held or a cas that found another value, is an answer too. */
export function isServedBy({ type, error, served }: Completion): boolean {
  return type === 'ok' || (type === 'fail' && (served === true || isDataError(error)))
}

function isServed({ outcome, completion }: HistoryOperation): boolean {
  return isServedBy({ type: outcome, error: completion?.error, served: completion?.served })
}

function addOperation(cell: AvailabilityCell, operation: HistoryOperation): AvailabilityCell {
  const { f, outcome, completion, invoke } = operation
  const ok = outcome === 'ok'
  const untilNs = ok && completion !== null ? completion.time - cell.sinceNs : null
  const first = cell.firstOkNs === null || (untilNs !== null && untilNs < cell.firstOkNs) ? untilNs : cell.firstOkNs
  return {
    ...cell,
    asked: cell.asked + 1,
    ok: cell.ok + (isServed(operation) ? 1 : 0),
    notFound: cell.notFound + (ok && f === 'get' && invoke.key !== null && completion?.value === null ? 1 : 0),
    failed: cell.failed + (outcome === 'fail' && !isServed(operation) ? 1 : 0),
    unknown: cell.unknown + (outcome === 'info' ? 1 : 0),
    firstOkNs: first,
  }
}

/** Reports how many requests were served after each fault. It has no threshold, so its verdict is never `invalid`. */
export const availabilityChecker: Checker = {
  name: 'availability',
  help: 'reports how many requests got an answer after each fault, and how soon; not-found is counted separately',
  check: (history, _limits, faults = []) => report(history, faults),
}

/** Availability as in the CAP theorem: every request gets a response. */
export const availableChecker: Checker = {
  name: 'available',
  wantsScene: true,
  help: 'every operation was answered within a second; not-found counts as an answer',
  check: (history, _limits, _faults, scene) => checkAvailable(history, scene?.atNs ?? Number.POSITIVE_INFINITY),
}

export const RESPONSE_DEADLINE_NS = 1e9

function report(history: readonly HistoryEvent[], faults: readonly FaultEvent[]): Verdict {
  const { operations, counts } = clientOperations(history.filter((event) => !isEarlierWrite(event)))
  if (operations.length === 0) return { verdict: 'unknown', why: 'no operations were recorded', witness: [], ...counts }
  const verdict = operations.some(isAnswered) ? 'valid' : 'unknown'
  return { verdict, why: summary(operations), witness: [], rows: rows(operations, faults), ...counts }
}

/** Checks that every request got a response in time. A pending one counts as late only after its deadline has passed. */
function checkAvailable(history: readonly HistoryEvent[], atNs: number): Verdict {
  const { operations: all, counts } = clientOperations(history.filter((event) => !isEarlierWrite(event)))
  const operations = all.filter(({ completion, invoke }) => completion !== null || atNs - invoke.time > RESPONSE_DEADLINE_NS)
  if (operations.length === 0) return { verdict: 'unknown', why: 'no operations were recorded', witness: [], ...counts }
  const [first, ...others] = operations.filter((operation) => !isAnsweredInTime(operation))
  if (first === undefined) return { verdict: 'valid', why: `${summary(operations)}, each within a second`, witness: [], ...counts }
  const isRefused = first.outcome === 'fail' && endedInTime(first)
  const what = isRefused ? `was refused (${first.completion?.error ?? 'no reason'})` : 'was not answered within a second'
  const more = others.length === 0 ? '' : `, and ${others.length} more were not${isRefused ? ' served in time' : ''}`
  const why = `${nameOfOperation(first)}, asked at ${formatHistoryTime(first.invoke.time)}, ${what}${more}: ${summary(operations)}`
  return { verdict: 'invalid', why, witness: eventsOfOperations([first]), ...counts }
}

function isAnsweredInTime(operation: HistoryOperation): boolean {
  return isServed(operation) && endedInTime(operation)
}

function endedInTime({ invoke, completion }: HistoryOperation): boolean {
  return (completion?.time ?? 0) - invoke.time <= RESPONSE_DEADLINE_NS
}

function summary(operations: readonly HistoryOperation[]): string {
  const [all] = availabilityOf(operations, [0], () => 'all')
  if (all === undefined) return 'no operations were recorded'
  const parts = [`${formatCountAndPercent(all.ok, all.asked)} answered`]
  if (all.notFound > 0) parts.push(`${all.notFound} of them with "not-found"`)
  if (all.failed > 0) parts.push(`${all.failed} refused`)
  if (all.unknown > 0) parts.push(`${all.unknown} never answered`)
  return parts.join(', ')
}

function rows(operations: readonly HistoryOperation[], faults: readonly FaultEvent[]): string[][] {
  const phases = [{ time: 0, text: 'at first' }, ...faults].slice(-MAX_PHASES)
  const starts = [...new Set(phases.map(({ time }) => time))].sort((a, b) => a - b)
  const cells = availabilityOf(operations, [0, ...starts], clientGrouping(operations, faults))
  const nameOf = (sinceNs: number) => phases.findLast(({ time }) => time === sinceNs)?.text ?? 'before'
  const head = ['since', 'who', 'asked', 'ok', 'not-found', 'refused', 'unknown', 'first ok after']
  return [head, ...cells.map((cell) => rowOf(cell, nameOf(cell.sinceNs)))]
}

/** Groups clients by the prefix of their names, so `l1` to `l4` form one group. A client that a fault names gets its own group. */
function clientGrouping(operations: readonly HistoryOperation[], faults: readonly FaultEvent[]): (operation: HistoryOperation) => string {
  const named = new Set(faults.flatMap(({ nodes }) => nodes))
  const kinds = new Map<string, Set<string>>()
  const kindOf = (client: string) => client.replace(/\d+$/, '')
  for (const { invoke } of operations) {
    const client = endpointOf(clientNameOf(invoke))
    if (named.has(client)) continue
    const members = kinds.get(kindOf(client)) ?? new Set()
    kinds.set(kindOf(client), members.add(client))
  }
  return ({ invoke }) => {
    const client = endpointOf(clientNameOf(invoke))
    const members = kinds.get(kindOf(client))
    return named.has(client) || members === undefined || members.size <= MAX_UNGROUPED_CLIENTS
      ? client
      : `${members.size} ${kindOf(client)} clients`
  }
}

function rowOf({ sinceNs, group, asked, ok, notFound, failed, unknown, firstOkNs }: AvailabilityCell, name: string): string[] {
  const first = firstOkNs === null ? 'never' : `${Math.round(firstOkNs / NS_PER_MS)} ms`
  return [`${formatHistoryTime(sinceNs)} ${name}`, group, asked, formatPercentOf(ok, asked), notFound, failed, unknown, first].map(String)
}
