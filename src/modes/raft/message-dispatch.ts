/** Parses an incoming Raft message, checks its sender and term, and dispatches it to its handler. */

import { unreachable } from '../../protocol/assert.ts'
import { isNode } from '../../protocol/endpoint-ids.ts'
import type { EndpointId, QueueState } from '../../protocol/machine.ts'
import { reached } from '../../protocol/situations.ts'
import { queueNoticeOf } from '../shared/client/queue-notices.ts'
import { handlePreVote, handlePreVoteReply, handleVote, handleVoteReply } from './election/election.ts'
import { handleTimeoutNow } from './election/leadership-transfer.ts'
import { becomeFollower, hasActiveLeader, resetElectionTimer } from './election/role-transitions.ts'
import { recordRefusedVote } from './election/vote-reasons.ts'
import { handleChangeRequest } from './membership/change-requests.ts'
import { parseRaftMessage, type RaftPeerMessage } from './messages.ts'
import type { RaftState } from './node-state.ts'
import { hasActivePromise } from './reads/leader-lease.ts'
import { handleRead, handleReadIndex, handleReadIndexReply } from './reads/read-index.ts'
import { refuseClient } from './replication/client-refusals.ts'
import { handleOpen, handleWrite } from './replication/client-writes.ts'
import {
  dispatchSnapshotReply,
  handleAppend,
  handleAppendReply,
  handleHeartbeat,
  handleHeartbeatReply,
  rejectStaleTerm,
} from './replication/log-replication.ts'
import { handleWithoutConsensus } from './replication/no-agreement-bug.ts'
import { recordRefusal } from './request-reasons.ts'
import { situations } from './situations.ts'
import { handleSnapshot } from './snapshot/snapshot-receiver.ts'

export function dispatchMessage(raft: RaftState, from: EndpointId, raw: unknown): void {
  const message = parseRaftMessage(raw)
  if (message === null) {
    raft.drop('malformed')
    return
  }
  if (raft.bug === 'no-agreement' && handleWithoutConsensus(raft, from, message)) return
  switch (message.type) {
    case 'open':
      handleOpen(raft, from, message)
      return
    case 'write':
      handleWrite(raft, from, message)
      return
    case 'read':
      handleRead(raft, from, message)
      return
    case 'change':
      handleChangeRequest(raft, from, message)
      return
    case 'reply':
    case 'refusal':
    case 'queued':
    case 'change-reply':
      raft.drop('not-for-a-node')
      return
    default:
      // Accept messages from nodes outside the local configuration: the sender may be a leader or candidate of a newer one.
      if (from === raft.id || !isNode(from)) {
        raft.drop('not-a-member')
        return
      }
      dispatchPeerMessage(raft, from, message)
      return
  }
}

function dispatchPeerMessage(raft: RaftState, from: EndpointId, message: RaftPeerMessage): void {
  switch (message.type) {
    // Handle PreVote messages before the term check, because they carry a proposed term, not the sender's current term.
    case 'pre-vote':
      handlePreVote(raft, from, message)
      return
    case 'pre-vote-reply':
      handlePreVoteReply(raft, from, message)
      return
    case 'read-index':
      handleReadIndex(raft, from, message)
      return
    case 'read-index-reply':
      handleReadIndexReply(raft, message)
      return
    case 'timeout-now':
      handleTimeoutNow(raft, from, message)
      return
    case 'vote':
      if (message.term > raft.term) {
        // A partitioned or removed node must not depose a leader that is still active (Raft dissertation §4.2.3).
        const isInLease = hasActivePromise(raft) || (raft.options.leaseRefusal && hasActiveLeader(raft))
        if (isInLease && message.handed !== true) {
          reached(situations.voteIgnored)
          raft.drop('vote-in-live-lease')
          recordRefusedVote(raft, from, message, hasActivePromise(raft) ? 'lease-promise' : 'has-leader')
          return
        }
        becomeFollower(raft, message.term, null, `${from} asks for votes in term ${message.term}`)
      }
      handleVote(raft, from, message)
      return
    case 'append':
    case 'heartbeat':
    case 'snapshot':
      if (!acceptLeader(raft, from, message.term)) return
      if (message.type === 'append') handleAppend(raft, from, message)
      else if (message.type === 'snapshot') handleSnapshot(raft, from, message)
      else handleHeartbeat(raft, from, message)
      return
    case 'vote-reply':
    case 'append-reply':
    case 'heartbeat-reply':
    case 'snapshot-reply':
      dispatchReply(raft, from, message)
      return
    default:
      unreachable(message)
      return
  }
}

function dispatchReply(
  raft: RaftState,
  from: EndpointId,
  message: Extract<RaftPeerMessage, { type: 'vote-reply' | 'append-reply' | 'heartbeat-reply' | 'snapshot-reply' }>,
): void {
  if (message.term > raft.term) {
    becomeFollower(raft, message.term, null, `${from} is in term ${message.term}`)
    return
  }
  if (message.term < raft.term) {
    raft.drop('old-term')
    return
  }
  if (message.type === 'vote-reply') handleVoteReply(raft, from, message)
  else if (message.type === 'append-reply') handleAppendReply(raft, from, message)
  else if (message.type === 'snapshot-reply') dispatchSnapshotReply(raft, from, message)
  else handleHeartbeatReply(raft, from, message)
}

/** Becomes a follower of the sender and returns true. Returns false if the sender's term is stale or this node leads that term. */
function acceptLeader(raft: RaftState, from: EndpointId, term: number): boolean {
  if (term < raft.term) {
    rejectStaleTerm(raft, from)
    return false
  }
  if (term === raft.term && raft.role === 'leader') {
    // Two leaders in one term violate Election Safety, and this node cannot tell which is at fault.
    raft.emit('two-leaders', { term, other: from })
    raft.drop('second-leader')
    return false
  }
  becomeFollower(raft, term, from, `${from} leads term ${term}`)
  raft.lastLeaderContactUs = raft.nowUs
  resetElectionTimer(raft)
  return true
}

/** Handles a message that the node's queue has refused or delayed. */
export function dispatchQueued(raft: RaftState, from: EndpointId, raw: unknown, queue: QueueState): void {
  const message = parseRaftMessage(raw)
  if (queue !== 'refused') {
    const notice = queueNoticeOf(message, queue.doneInUs)
    if (notice !== null) raft.send(from, notice)
  } else if (message?.type === 'write' || message?.type === 'read') {
    const asked = { client: from, request: message.request, attempt: message.attempt }
    recordRefusal(raft, asked, 'busy')
    refuseClient(raft, asked, 'busy', message.type === 'read' || raft.attempts.refuseWrite(message, raft.incarnation))
  }
}
