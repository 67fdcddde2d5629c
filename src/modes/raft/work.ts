/** Says how many operations each message of Raft carries, for a node with a capacity. */

import { PROBE } from '../../protocol/endpoint-ids.ts'
import type { Work } from '../../protocol/machine.ts'
import { snapshotOperations } from '../shared/client/queue-notices.ts'
import { type MessageOf, parseRaftMessage } from './messages.ts'
import type { RaftState } from './node-state.ts'
import { decodeRaftRecord } from './storage/wal-records.ts'

const REQUEST: Work = { kind: 'request', operations: 1 }

/** A node that only sends a client to the leader does no work. Nor is it an operation to open a session. */
export function workOf(raft: RaftState, raw: unknown): Work | null {
  const message = parseRaftMessage(raw)
  switch (message?.type) {
    case 'write':
      return raft.leadership === null ? null : REQUEST
    case 'read':
      return raft.leader === null ? null : REQUEST
    // An empty append must not overtake a full one, or the leader would take that one for lost.
    case 'append':
      return { kind: 'ordered', operations: countNewWrites(raft, message) }
    case 'snapshot':
      return { kind: 'ordered', operations: snapshotOperations(message.bytes) }
    default:
      return null
  }
}

function countNewWrites({ log }: RaftState, { entries }: MessageOf<'append'>): number {
  return entries.filter((bytes) => {
    const record = decodeRaftRecord(bytes)
    if (record?.kind !== 'entry') return false
    const { index, term, command } = record.entry
    return index > log.commit && log.termAt(index) !== term && command.kind === 'write' && command.client !== PROBE
  }).length
}
