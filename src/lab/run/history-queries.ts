/**
 * Computes operation counts from the history. `expect` polls these many times a second, so the code avoids pairing every
 * invocation with its completion. Reads made for checks and writes carried over from an earlier run are not counted.
 */
import { isServedBy } from '../../checkers/availability.ts'
import { type Evidence, NO_EVIDENCE, withObservation } from '../../checkers/evidence.ts'
import { isEarlierWrite, isSyntheticAt } from '../../history/earlier-run-writes.ts'
import type { EventColumns } from '../../history/event-columns.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import { endpointOf, isUserClient } from '../../protocol/endpoint-ids.ts'
import type { Span } from '../../report/stalls.ts'
import { partitionPoint } from '../../util/binary-search.ts'

export interface Baseline {
  ns: number
  /** If set, an operation counts only if it also ended at or after this time. */
  readonly endedNs?: number
}

/**
 * Visits the completion of each operation that was invoked at or after `sinceNs`. A null `client` means all clients. Returns the start times
 * of the operations that are still open.
 */
export function scanOperations(
  history: EventColumns,
  sinceNs: number,
  client: string | null,
  visit?: (at: number, startNs: number) => void,
): number[] {
  return scanOpenOperations(history, sinceNs, client, visit).map((at) => history.timeAt(at))
}

/** Like `scanOperations`, but returns the positions of the open operations' invocations. */
export function scanOpenOperations(
  history: EventColumns,
  sinceNs: number,
  client: string | null,
  visit?: (at: number, startNs: number, invokedAt: number) => void,
): number[] {
  const open = new Map<number, number>()
  for (let at = firstIndexSince(history, sinceNs); at < history.length; at++) {
    if (!isOfClient(history, at, client)) continue
    const process = history.processAt(at)
    if (history.typeAt(at) !== 'invoke') {
      const invokedAt = open.get(process)
      open.delete(process)
      if (invokedAt !== undefined) visit?.(at, history.timeAt(invokedAt), invokedAt)
    } else if (!isSyntheticAt(history, at)) open.set(process, at)
  }
  return [...open.values()]
}

/** A load's endpoint, such as l1, stands for its further clients too. A null `client` means any. */
function isOfClient(history: EventColumns, at: number, client: string | null): boolean {
  return client === null || [history.clientAt(at), endpointOf(history.clientAt(at) ?? '')].includes(client)
}

/** Returns the value of a counter of operations, such as `acked` or `unserved-ops`. */
export function countOperations(history: EventColumns, counter: string, baseline: Baseline, client: string | null): number {
  if (counter === 'unserved-ops') return countCompletions(history, baseline, client, (at) => !isServedAt(history, at))
  if (counter === 'failed-ops')
    return countCompletions(history, baseline, client, (at) => history.typeAt(at) === 'fail' && !isConflictOfLoad(history, at))
  const outcome = COUNTED_OUTCOMES[counter]
  return countCompletions(history, baseline, client, (at) => outcome === undefined || history.typeAt(at) === outcome)
}

const COUNTED_OUTCOMES: Readonly<Record<string, 'ok' | 'info'>> = { acked: 'ok', unknown: 'info' }

/** Returns the operations invoked at or after `sinceNs`, each at the time of its end. One that is still open is observed now. */
export function observedOperations(history: EventColumns, sinceNs: number, client: string | null, nowNs: number): Evidence {
  let evidence = NO_EVIDENCE
  const open = scanOperations(history, sinceNs, client, (at) => {
    evidence = withObservation(evidence, history.timeAt(at))
  })
  return open.length === 0 ? evidence : { observations: evidence.observations + open.length, lastNs: nowNs }
}

/** Whether a failed operation is one of a load and was served, as a `cas` that found another value. A load has these without any fault. */
function isConflictOfLoad(history: EventColumns, at: number): boolean {
  return isServedAt(history, at) && !isUserClient(history.clientAt(at) ?? '')
}

/** Counts the operations of all clients that were answered with `conflict`, as `load stop` does. The history calls that of a `cas` `differs`. */
export function countConflicts(history: EventColumns): number {
  const isConflict = (at: number): boolean => history.typeAt(at) === 'fail' && ['conflict', 'differs'].includes(history.errorAt(at) ?? '')
  return countCompletions(history, { ns: 0 }, null, isConflict)
}

export function isServedAt(history: EventColumns, at: number): boolean {
  return isServedBy({ type: history.typeAt(at), error: history.errorAt(at), served: history.isMarkedServedAt(at) })
}

function countCompletions(history: EventColumns, baseline: Baseline, client: string | null, counts: (at: number) => boolean): number {
  let count = 0
  scanOperations(history, baseline.ns, client, (at) => {
    if (counts(at) && history.timeAt(at) >= (baseline.endedNs ?? 0)) count++
  })
  return count
}

/** Whether an operation was invoked at or after `sinceNs`. A null `client` means any client. */
export function hasInvocation(history: EventColumns, sinceNs: number, client: string | null): boolean {
  for (let at = firstIndexSince(history, sinceNs); at < history.length; at++)
    if (history.typeAt(at) === 'invoke' && !isSyntheticAt(history, at) && isOfClient(history, at, client)) return true
  return false
}

/** Returns when the oldest operation began that was invoked at or after `sinceNs` and has not ended; infinity if there is none. */
export function oldestOpenNs(history: EventColumns, sinceNs: number): number {
  return Math.min(...scanOperations(history, sinceNs, null))
}

/** Returns the first success of an operation that was invoked at or after `sinceNs`, or `limitNs` if that is earlier. */
export function firstSuccessNs(history: EventColumns, sinceNs: number, limitNs: number): number {
  const begun = new Set<number>()
  for (let at = firstIndexSince(history, sinceNs); at < history.length && history.timeAt(at) < limitNs; at++) {
    if (history.typeAt(at) === 'invoke') begun.add(history.processAt(at))
    else if (history.typeAt(at) === 'ok' && begun.has(history.processAt(at))) return history.timeAt(at)
  }
  return limitNs
}

/** Returns the spans of the operations that were invoked at or after `sinceNs`, and ended without a real answer. */
export function unservedSpans(history: EventColumns, sinceNs: number, client: string | null): Span[] {
  const spans: Span[] = []
  scanOperations(history, sinceNs, client, (at, fromNs) => {
    if (!isServedAt(history, at)) spans.push({ fromNs, toNs: history.timeAt(at) })
  })
  return spans
}

/** Returns the index of the first event at or after `sinceNs`, by binary search. */
export function firstIndexSince(history: EventColumns, sinceNs: number): number {
  return partitionPoint(history.length, (index) => history.timeAt(index) < sinceNs)
}

export function newestKeys(history: EventColumns, events: number): string[] {
  const keys = new Set<string>()
  for (let at = Math.max(0, history.length - events); at < history.length; at++) {
    const key = history.dataKeyAt(at)
    if (key !== null) keys.add(key)
  }
  return [...keys]
}

export interface ShownOperation {
  readonly invoke: HistoryEvent
  readonly completion: HistoryEvent | null
}

export function newestOperations(history: EventColumns, count: number): readonly ShownOperation[] {
  const completions = new Map<number, HistoryEvent>()
  const shown: ShownOperation[] = []
  for (let at = history.length - 1; at >= 0 && shown.length < count; at--) {
    const event = history.eventAt(at)
    if (isEarlierWrite(event)) continue
    if (event.type !== 'invoke') {
      completions.set(event.process, event)
      continue
    }
    shown.push({ invoke: event, completion: completions.get(event.process) ?? null })
    completions.delete(event.process)
  }
  return shown.reverse()
}
