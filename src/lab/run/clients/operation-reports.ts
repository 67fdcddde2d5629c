/** Selects the client operations that are evidence of the cluster's health. */

import type { FinishedOperation } from '../../../cluster/health/operation-evidence.ts'
import type { HistoryEvent, OperationRequest } from '../../../history/event-types.ts'
import { endpointOf } from '../../../protocol/endpoint-ids.ts'

/** Whether the request leaves the choice of nodes and quorums to the cluster, so that its outcome says something about the cluster. */
export function isPlainRequest({ via, options = {}, about }: OperationRequest): boolean {
  return via === undefined && about === undefined && Object.keys(options).length === 0
}

/** Returns a listener for the events of one load, which pairs them and reports each finished operation. */
export function pairLoadEvents(timeoutMs: number, report: (operation: FinishedOperation) => void): (event: HistoryEvent) => void {
  const startsMs = new Map<string | undefined, number>()
  return ({ type, client, time, f, error = null, about, txn }) => {
    const atMs = time / 1e6
    if (type === 'invoke') startsMs.set(client, atMs)
    else if (about !== 'cluster' && txn === undefined)
      report({
        f,
        client: client && endpointOf(client),
        error,
        isOfLoad: true,
        timeoutMs,
        startMs: startsMs.get(client) ?? atMs,
        endMs: atMs,
      })
  }
}
