/** Builds the history events for a client's request and its result. */

import type { EndpointId, OperationResult } from '../protocol/machine.ts'
import { detailsAsFacts } from '../protocol/result-details.ts'
import type { HistoryEvent, OperationRequest } from './event-types.ts'
import { isTransactionControl } from './transaction-numbering.ts'

/** Builds an invocation event. `process` is 0 until the recorder assigns the real number. */
export function invokeEvent(client: EndpointId, request: OperationRequest, startNs: number): HistoryEvent {
  const { f } = request
  return { process: 0, type: 'invoke', f, key: keyOf(request), value: argumentOf(request), time: startNs, client, ...marksOf(request) }
}

/**
 * Builds a completion event. For a successful `put`, `del` or `cas`, its value repeats the argument. Otherwise its value is the result (a
 * list, for concurrent values). A cas that found another value is a `fail` with `error: "differs"` and that value in `was`.
 */
export function completionEvent(client: EndpointId, request: OperationRequest, result: OperationResult, endNs: number): HistoryEvent {
  const base = {
    process: 0,
    f: request.f,
    key: keyOf(request),
    time: endNs,
    client,
    ...marksOf(request),
    ...(result.node === undefined ? {} : { node: result.node }),
    ...(result.lineage === undefined ? {} : { lineage: result.lineage }),
    ...factsOf(request, result),
  }
  const value = result.data === undefined ? argumentOf(request) : result.data
  const said = result.errorText === undefined ? undefined : { errorText: result.errorText }
  switch (result.outcome) {
    case 'ok':
      if (result.data !== undefined) return Object.assign(base, { type: 'ok' as const, value })
      return Object.assign(base, { type: 'ok' as const, value: result.siblings ?? (result.value === undefined ? value : result.value) })
    case 'fail':
      if (request.f === 'cas' && result.was !== undefined) {
        return { ...base, type: 'fail', value, error: 'differs', was: result.was }
      }
      return { ...base, type: 'fail', value, error: result.code ?? 'refused', ...said }
    case 'info':
      return { ...base, type: 'info', value, error: result.code ?? 'timeout', ...said }
  }
}

/** A user's protocol may store a value under the empty key, so only structured operations and `begin`, `commit`, `abort` and `go` have no key. */
function keyOf(request: OperationRequest): string | null {
  return request.key === '' && (request.data !== undefined || isTransactionControl(request)) ? null : request.key
}

/** Adds the options that change what a checker may expect to the result's facts: an isolation level, and the timestamp of a `get at=`. */
function factsOf({ f, options }: OperationRequest, result: OperationResult): Pick<HistoryEvent, 'facts'> {
  const facts = result.details === undefined ? result.facts : { ...result.facts, ...detailsAsFacts(result.details) }
  if (f === 'get' && options?.at !== undefined) return { facts: { ...facts, at: options.at } }
  if (options?.isolation !== undefined) return { facts: { isolation: options.isolation, ...facts } }
  return facts === undefined ? {} : { facts }
}

function argumentOf({ value, data }: OperationRequest): unknown {
  return data === undefined ? value : data
}

function marksOf({ about, final }: OperationRequest): Pick<HistoryEvent, 'about' | 'final'> {
  return { ...(about !== undefined && { about }), ...(final && { final }) }
}
