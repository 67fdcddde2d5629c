/** What a message does to a node: whose it is, whether its term counts, and which rule takes it. */

import { unreachable } from '../../machine/assert.ts'
import type { EndpointId } from '../../machine/contract.ts'
import { isNode } from '../../machine/ids.ts'
import { reached } from '../../machine/situations.ts'
import { handlePreVote, handlePreVoteReply, handleVote, handleVoteReply } from './election.ts'
import { isBound } from './lease.ts'
import { handleChange } from './member-requests.ts'
import { type PeerMessage, parseMessage } from './messages.ts'
import { answeredAlone } from './no-agreement.ts'
import { handleRead, handleReadIndex, handleReadIndexReply } from './reads.ts'
import {
  answerOldTerm,
  handleAppend,
  handleAppendReply,
  handleHeartbeat,
  handleHeartbeatReply,
  handleSnapshotProgress,
} from './replication.ts'
import { handleOpen, handleWrite } from './requests.ts'
import { becomeFollower, drawElectionDeadline, inLiveLease } from './roles.ts'
import { situations } from './situations.ts'
import { handleSnapshot } from './snapshot-receiving.ts'
import type { RaftState } from './state.ts'
import { handleTimeoutNow } from './transfer.ts'

export function receive(raft: RaftState, from: EndpointId, raw: unknown): void {
  const message = parseMessage(raw)
  if (message === null) {
    raft.drop('malformed')
    return
  }
  if (raft.bug === 'no-agreement' && answeredAlone(raft, from, message)) return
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
      handleChange(raft, from, message)
      return
    case 'reply':
    case 'refusal':
    case 'change-reply':
      raft.drop('not-for-a-node')
      return
    default:
      // Whom the log does not name yet, or no longer, may be right all the same: a new leader, or a candidate that others have promoted.
      if (from === raft.id || !isNode(from)) {
        raft.drop('not-a-member')
        return
      }
      receivePeer(raft, from, message)
      return
  }
}

function receivePeer(raft: RaftState, from: EndpointId, message: PeerMessage): void {
  switch (message.type) {
    // These two carry a term that is not the sender's.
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
        // Dissertation §4.2.3: whoever was cut off or removed shall not depose a leader that is heard.
        const isProtected = isBound(raft) || (raft.options.leaseRefusal && inLiveLease(raft))
        if (isProtected && message.handed !== true) {
          reached(situations.voteIgnored)
          raft.drop('vote-in-live-lease')
          return
        }
        becomeFollower(raft, message.term, null, `${from} asks for votes in term ${message.term}`)
      }
      handleVote(raft, from, message)
      return
    case 'append':
    case 'heartbeat':
    case 'snapshot':
      if (!followLeader(raft, from, message.term)) return
      if (message.type === 'append') handleAppend(raft, from, message)
      else if (message.type === 'snapshot') handleSnapshot(raft, from, message)
      else handleHeartbeat(raft, from, message)
      return
    case 'vote-reply':
    case 'append-reply':
    case 'heartbeat-reply':
    case 'snapshot-reply':
      receiveReply(raft, from, message)
      return
    default:
      unreachable(message)
      return
  }
}

function receiveReply(
  raft: RaftState,
  from: EndpointId,
  message: Extract<PeerMessage, { type: 'vote-reply' | 'append-reply' | 'heartbeat-reply' | 'snapshot-reply' }>,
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
  else if (message.type === 'snapshot-reply') handleSnapshotProgress(raft, from, message)
  else handleHeartbeatReply(raft, from, message)
}

/** True if the sender leads this node's term. */
function followLeader(raft: RaftState, from: EndpointId, term: number): boolean {
  if (term < raft.term) {
    answerOldTerm(raft, from)
    return false
  }
  if (term === raft.term && raft.role === 'leader') {
    // Election safety is broken, and this node cannot say by whom.
    raft.emit('two-leaders', { term, other: from })
    raft.drop('second-leader')
    return false
  }
  becomeFollower(raft, term, from, `${from} leads term ${term}`)
  raft.lastLeaderContactUs = raft.nowUs
  drawElectionDeadline(raft)
  return true
}
