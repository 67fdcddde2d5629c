/** Leader election (§5.2, §5.4.1), with pre-vote (dissertation §9.6). */

import type { EndpointId } from '../../machine/contract.ts'
import { reached } from '../../machine/situations.ts'
import { isBound } from './lease.ts'
import type { PeerMessage } from './messages.ts'
import { quorumOf } from './quorum.ts'
import { becomeCandidate, becomeFollower, becomeLeader, becomePreCandidate, drawElectionDeadline, inLiveLease, mayLead } from './roles.ts'
import { situations } from './situations.ts'
import type { RaftState } from './state.ts'

type Of<T extends PeerMessage['type']> = Extract<PeerMessage, { type: T }>

/** The election timeout passed. */
export function campaign(raft: RaftState): void {
  if (!mayLead(raft)) {
    becomeFollower(raft, raft.term, null, 'its leader is silent')
    raft.electionDeadlineUs = Number.POSITIVE_INFINITY
    return
  }
  if (isBound(raft)) {
    raft.electionDeadlineUs = raft.boundUntilUs
    return
  }
  if (raft.role === 'candidate') reached(situations.electionRetried)
  drawElectionDeadline(raft)
  if (raft.options.preVote) {
    becomePreCandidate(raft)
    recordAnswer(raft, raft.id, true)
  } else {
    startElection(raft)
  }
  askForVotes(raft)
}

/** Its leader hands over to it: it waits for nothing, and asks nobody whether it could win. */
export function campaignNow(raft: RaftState): void {
  if (!mayLead(raft)) return
  startElection(raft, true)
  askForVotes(raft)
}

function startElection(raft: RaftState, handed = false): void {
  becomeCandidate(raft, handed)
  drawElectionDeadline(raft)
  countOwnVote(raft)
}

/** Asks everyone who has not answered: at the start of a round, and again while answers are missing, since datagrams get lost. */
export function askForVotes(raft: RaftState): void {
  const { candidacy } = raft
  if (candidacy === null) return
  candidacy.resendUs = raft.nowUs + raft.options.heartbeatUs
  const position = { term: candidacy.term, lastIndex: raft.log.last, lastTerm: raft.log.lastTerm }
  const { membership, log } = raft
  const peers = raft.bug === 'old-voters-count' ? log.configurations.everybody.filter((id) => id !== raft.id) : membership.others(raft.id)
  for (const peer of peers) {
    if (candidacy.answers.has(peer)) continue
    if (raft.role === 'pre-candidate') raft.send(peer, { type: 'pre-vote', ...position })
    // A request speaks for the log it names. If it left before that log is durable, a candidate could crash, come back with a
    // shorter log, campaign in the same term again, and win by a grant that was given to the longer one.
    else raft.sendDurably(peer, { type: 'vote', ...position, ...(candidacy.handed && { handed: true }) })
  }
}

/** Our own vote counts only once it is durable. A completion that belongs to an earlier candidacy names an earlier position. */
export function countOwnVote(raft: RaftState): void {
  if (raft.role !== 'candidate' || raft.candidacy === null || raft.candidacy.answers.has(raft.id)) return
  if (raft.durable >= raft.candidacy.ownVoteAt || raft.bug === 'reply-before-sync') recordAnswer(raft, raft.id, true)
}

function recordAnswer(raft: RaftState, from: EndpointId, granted: boolean): void {
  const { candidacy } = raft
  if (candidacy === null) return
  candidacy.answers.set(from, candidacy.answers.get(from) === true || granted)
  const { answers } = candidacy
  if (isElected(raft, answers)) {
    if (raft.role === 'candidate') {
      becomeLeader(raft)
      return
    }
    startElection(raft)
    askForVotes(raft)
  }
  // Enough refusals that no majority is left: wait for the next timeout as a follower.
  if (raft.membership.hasQuorum((id) => answers.get(id) !== false)) return
  reached(situations.candidateRefused)
  becomeFollower(raft, raft.term, null, 'refused by a majority')
}

/** Whoever asks does so again, and may be heeded then: a refusal would make it wait longer. Where a leader is known, the answer says so. */
function dropsWhileBound(raft: RaftState): boolean {
  if (!isBound(raft) || raft.leader !== null) return false
  raft.drop('vote-while-bound')
  return true
}

function isElected({ membership, bug }: RaftState, answers: ReadonlyMap<EndpointId, boolean>): boolean {
  if (bug !== 'old-voters-count') return membership.hasQuorum((id) => answers.get(id) === true)
  return [...answers.values()].filter((yes) => yes).length >= quorumOf(membership.voters.length)
}

/** Changes nothing here: neither term, nor vote, nor timer. */
export function handlePreVote(raft: RaftState, from: EndpointId, ask: Of<'pre-vote'>): void {
  if (dropsWhileBound(raft)) return
  const granted = ask.term > raft.term && raft.log.isUpToDate(ask.lastIndex, ask.lastTerm) && !inLiveLease(raft) && !raft.lostDisk
  raft.sendDurably(from, { type: 'pre-vote-reply', term: granted ? ask.term : raft.term, granted })
}

export function handlePreVoteReply(raft: RaftState, from: EndpointId, reply: Of<'pre-vote-reply'>): void {
  // A refusal from a higher term teaches that term, else two nodes can refuse each other for ever: one for its term, one for its log.
  if (!reply.granted && reply.term > raft.term) {
    becomeFollower(raft, reply.term, null, `${from} is in term ${reply.term}`)
    return
  }
  if (raft.role !== 'pre-candidate' || raft.candidacy === null) return
  if (reply.granted && reply.term !== raft.candidacy.term) return
  if (!reply.granted && reply.term !== raft.term) return
  recordAnswer(raft, from, reply.granted)
}

/** The caller has already taken a higher term. */
export function handleVote(raft: RaftState, from: EndpointId, ask: Of<'vote'>): void {
  if (ask.handed !== true && dropsWhileBound(raft)) return
  const free = raft.vote === from || (raft.vote === null && raft.leader === null) || raft.bug === 'double-vote'
  const isUpToDate = raft.log.isUpToDate(ask.lastIndex, ask.lastTerm)
  if (!isUpToDate) reached(situations.staleLogRefused)
  const granted = ask.term === raft.term && free && isUpToDate && !raft.lostDisk
  if (granted) {
    raft.setHardState(raft.term, from)
    if (raft.role === 'follower') drawElectionDeadline(raft)
    raft.emit('vote-granted', { term: raft.term, to: from })
  }
  raft.sendDurably(from, { type: 'vote-reply', term: raft.term, granted })
}

export function handleVoteReply(raft: RaftState, from: EndpointId, reply: Of<'vote-reply'>): void {
  if (raft.role === 'candidate' && reply.term === raft.term) recordAnswer(raft, from, reply.granted)
}
