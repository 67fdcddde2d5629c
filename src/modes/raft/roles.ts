/** Changes of role and term. Every way into a role goes through here, so that nothing of the last role is left over. */

import { assert } from '../../machine/assert.ts'
import type { EndpointId } from '../../machine/contract.ts'
import { reached } from '../../machine/situations.ts'
import { BoundedMap } from '../bounded-map.ts'
import { agreed } from './agreed.ts'
import { Lease } from './lease.ts'
import { Progress } from './progress.ts'
import { LeaderReads } from './read-queues.ts'
import { ReadRounds } from './read-rounds.ts'
import { refuseRead } from './reads.ts'
import { refuseClient } from './refusal.ts'
import { situations } from './situations.ts'
import { MOST_REFUSED, type RaftState, type Role } from './state.ts'

const ALLOWED: Readonly<Record<Role, readonly Role[]>> = {
  follower: ['follower', 'pre-candidate', 'candidate'],
  'pre-candidate': ['pre-candidate', 'candidate', 'follower'],
  candidate: ['candidate', 'pre-candidate', 'leader', 'follower'],
  leader: ['follower'],
}

function enter(raft: RaftState, role: Role): void {
  assert(ALLOWED[raft.role].includes(role), `${raft.role} cannot become ${role}`)
  raft.role = role
}

/**
 * Learners, those that were removed, and those that lost their disk ask for no votes. One whose removal is not committed still does (dissertation
 * §4.2.2): its log may be the longest, and then nobody else can win.
 */
export function mayLead({ id, membership, log, lostDisk }: RaftState): boolean {
  const { configurations, commit } = log
  const { index } = configurations
  return (membership.isVoter(id) || (index > commit && configurations.at(index - 1).isVoter(id))) && !lostDisk
}

export function drawElectionDeadline(raft: RaftState): void {
  const { electionMinUs, electionMaxUs } = raft.options
  raft.electionDeadlineUs = raft.nowUs + raft.random.between(electionMinUs, electionMaxUs)
}

/** A message or vote of a higher term makes everyone a follower of that term (§5.1). */
export function becomeFollower(raft: RaftState, term: number, leader: EndpointId | null, why: string): void {
  const wasLeader = raft.role === 'leader'
  if (wasLeader) stepDown(raft, why)
  if (term > raft.term) {
    raft.setHardState(term, null)
    raft.leader = null
  }
  if (leader !== null && leader !== raft.leader) raft.emit('became-follower', { term, leader })
  raft.leader = leader
  enter(raft, 'follower')
  raft.candidacy = null
  if (wasLeader) drawElectionDeadline(raft)
}

function stepDown(raft: RaftState, why: string): void {
  const { leadership } = raft
  assert(leadership !== null, 'a leader has a leadership')
  raft.emit('stepped-down', { term: raft.term, why })
  raft.leadership = null
  raft.leader = null
  if (leadership.waiters.size > 0) reached(situations.writesOrphaned)
  // The entries may still commit under the next leader: their clients learn only that this node cannot tell.
  for (const waiter of leadership.waiters.values()) refuseClient(raft, waiter, 'stepped-down', false)
  for (const asked of leadership.reads.drain()) refuseRead(raft, asked)
}

export function becomePreCandidate(raft: RaftState): void {
  enter(raft, 'pre-candidate')
  raft.leader = null
  raft.candidacy = { term: raft.term + 1, answers: new Map(), ownVoteAt: 0, resendUs: raft.nowUs + raft.options.heartbeatUs, handed: false }
  raft.emit('pre-vote-started', { term: raft.term + 1 })
}

/** `handed`: the leader itself asked for this election. */
export function becomeCandidate(raft: RaftState, handed: boolean): void {
  assert(mayLead(raft), 'only a voter that has its memory campaigns')
  enter(raft, 'candidate')
  raft.leader = null
  raft.setHardState(raft.term + 1, raft.id)
  const ownVoteAt = raft.storeHardState()
  raft.candidacy = { term: raft.term, answers: new Map(), ownVoteAt, resendUs: raft.nowUs + raft.options.heartbeatUs, handed }
  raft.electionsStarted++
  raft.emit('election-started', { term: raft.term })
}

export function becomeLeader(raft: RaftState): void {
  enter(raft, 'leader')
  raft.candidacy = null
  raft.leader = raft.id
  raft.electionDeadlineUs = Number.POSITIVE_INFINITY
  raft.electionsWon++
  for (const read of raft.followerReads.giveUp()) refuseRead(raft, { kind: 'client', read })
  raft.leadership = {
    progress: new Map(raft.membership.others(raft.id).map((id) => [id, new Progress(id, raft.log.last + 1)])),
    round: 0,
    nextHeartbeatUs: raft.nowUs + raft.options.heartbeatUs,
    released: 0,
    releasedUs: raft.nowUs,
    nextSendUs: Number.POSITIVE_INFINITY,
    committedUs: raft.nowUs,
    listeningSinceUs: raft.nowUs,
    waiters: new Map(),
    underWay: new Map(),
    reads: new LeaderReads(),
    readRounds: new ReadRounds(),
    lease: new Lease(),
    uncommittedBytes: 0,
    catchUps: new Map(),
    proofs: new BoundedMap(MOST_REFUSED),
    refusedChanges: new BoundedMap(MOST_REFUSED),
    begunChanges: new BoundedMap(MOST_REFUSED),
    transfer: null,
  }
  reached(situations.leaderElected)
  if (raft.membership.isJoint) reached(situations.jointInherited)
  raft.emit('became-leader', { term: raft.term, lastIndex: raft.log.last })
  // §8: only an entry of the own term tells a leader what is committed.
  raft.appendOwn({ kind: 'noop' })
}

/** When a quorum, this leader included, was last heard together. */
export function quorumHeardUs(raft: RaftState): number {
  const { leadership } = raft
  assert(leadership !== null, 'only a leader counts who answers')
  return Math.max(
    agreed(raft, raft.nowUs, (peer) => peer.lastAckUs),
    leadership.listeningSinceUs,
  )
}

/** Dissertation §6.2: a leader that hears no majority until then steps down. */
export function stepsDownAtUs(raft: RaftState): number {
  const watches = raft.options.checkQuorum && raft.bug !== 'never-step-down'
  return watches ? quorumHeardUs(raft) + raft.options.electionMaxUs : Number.POSITIVE_INFINITY
}

/** Dissertation §4.2.3: someone leads, and was heard within the shortest election timeout. */
export function inLiveLease(raft: RaftState): boolean {
  const heard = raft.leadership === null ? raft.lastLeaderContactUs : quorumHeardUs(raft)
  return raft.leader !== null && raft.nowUs - heard < raft.options.electionMinUs
}
