/** Records the history of a simulated run for the checkers: one invocation and one completion per operation, in time order. */
import type { HistoryEvent, OperationRequest } from '../../history/event-types.ts'
import { completionEvent, invokeEvent } from '../../history/operation-events.ts'
import { TransactionNumbering } from '../../history/transaction-numbering.ts'
import type { EndpointId, OperationResult } from '../../protocol/machine.ts'
import type { ClientRequest } from '../sim-test.ts'

export class SimHistoryRecorder {
  readonly history: HistoryEvent[] = []
  readonly #processes = new Map<EndpointId, number>()
  readonly #transactions = new TransactionNumbering()
  /** The `txn` field of each client's latest operation. */
  readonly #marks = new Map<EndpointId, Pick<HistoryEvent, 'txn'>>()
  #nextProcess = 0

  invoked(client: EndpointId, request: ClientRequest, atUs: number): void {
    const process = this.#processes.getOrInsertComputed(client, () => this.#nextProcess++)
    const mark = this.#transactions.invoked(client, requestOf(request))
    this.#marks.set(client, mark)
    this.history.push(Object.assign(invokeEvent(client, requestOf(request), atUs * 1000), mark, { process }))
  }

  ended(client: EndpointId, request: ClientRequest, result: OperationResult, atUs: number): void {
    const process = this.#processes.get(client) ?? this.#nextProcess++
    if (result.outcome === 'info') this.#processes.delete(client)
    const mark = this.#marks.get(client) ?? {}
    this.#transactions.ended(client, requestOf(request), mark, result)
    this.history.push(Object.assign(completionEvent(client, requestOf(request), result, atUs * 1000), mark, { process }))
  }
}

function requestOf({ f, key, value, data, options }: ClientRequest): OperationRequest {
  return { f, key, value, timeoutMs: 0, ...(data !== undefined && { data }), ...(options !== undefined && { options }) }
}
