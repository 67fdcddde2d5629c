/** Says how many operations each message of primary mode carries, for a node with a capacity. */

import { PROBE } from '../../protocol/endpoint-ids.ts'
import type { EndpointId, QueueState, Work } from '../../protocol/machine.ts'
import { queueNoticeOf, snapshotOperations } from '../shared/client/queue-notices.ts'
import { parsePrimaryMessage } from './messages.ts'
import type { ServerState } from './server-state.ts'
import { refuseClient } from './serving/client-replies.ts'
import { decodeEntry } from './storage/wal-records.ts'

const REQUEST: Work = { kind: 'request', operations: 1 }

/** A heartbeat, which is a `ship` without entries, passes the queue. */
export function workOf(state: ServerState, raw: unknown): Work | null {
  const message = parsePrimaryMessage(raw)
  switch (message?.type) {
    case 'write':
      return state.primaryState === null ? null : REQUEST
    case 'read':
      return REQUEST
    case 'ship':
      return message.entries.length === 0 ? null : { kind: 'ordered', operations: countNewWrites(state, message.entries) }
    case 'state':
      return { kind: 'ordered', operations: snapshotOperations(message.bytes) }
    default:
      return null
  }
}

/** Handles a message that the node's queue has refused or delayed. */
export function handleQueued(state: ServerState, client: EndpointId, raw: unknown, queue: QueueState): void {
  const message = parsePrimaryMessage(raw)
  if (queue !== 'refused') {
    const notice = queueNoticeOf(message, queue.doneInUs)
    if (notice !== null) state.send(client, notice)
  } else if (message?.type === 'write' || message?.type === 'read') {
    const isDefinite =
      message.type === 'read' || state.attempts.refuseWrite({ ...message, session: `${client} ${message.session}` }, state.incarnation)
    refuseClient(state, { client, request: message.request, attempt: message.attempt }, 'busy', isDefinite)
  }
}

function countNewWrites({ log }: ServerState, entries: readonly Uint8Array[]): number {
  const isNewWrite = (entry: ReturnType<typeof decodeEntry>): boolean =>
    entry !== null && entry.index > log.last && entry.command.kind === 'write' && entry.command.client !== PROBE
  return entries.map(decodeEntry).filter(isNewWrite).length
}
