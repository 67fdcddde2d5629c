/** Records why a Raft node refuses a client's request, or lets it wait. */
import { QUORUM_LOST } from '../../protocol/leader-labels.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { aboutRequest, type ReasonDetails } from '../../protocol/recorded-reason.ts'
import { MS } from '../../protocol/time.ts'
import { formatDurationRange } from '../../util/units.ts'
import type { RefusalCode } from '../shared/client/messages.ts'
import type { ClientAttempt } from '../shared/replication/refused-clients.ts'
import type { LeaderState, RaftState } from './node-state.ts'
import type { FollowerProgress } from './replication/follower-progress.ts'

/** A node counts as answering if it was heard within this many heartbeats. */
const RECENT_HEARTBEATS = 2

export function recordRefusal(raft: RaftState, asked: ClientAttempt, code: RefusalCode): void {
  const details = explainRefusal(raft, code)
  if (details !== null) record(raft, [asked], details)
}

function explainRefusal(raft: RaftState, code: RefusalCode): ReasonDetails | null {
  const { leadership, leader } = raft
  const decision = 'refuses'
  if (code === 'overloaded') return { code, decision, rule: 'too many requests are waiting there already' }
  if (code === 'handing-over') return { code, decision, rule: `it is handing its leadership over to ${leadership?.transfer?.to}` }
  if (code !== 'no-leader' || leadership !== null) return null
  if (leader === null) return explainNoLeader(raft)
  if (raft.nowUs - raft.lastLeaderContactUs > RECENT_HEARTBEATS * raft.options.heartbeatUs) return explainSilentLeader(raft, leader)
  return { code: 'not-leader', decision, rule: `only the leader takes writes, and it takes ${leader} for the leader` }
}

function explainSilentLeader({ options }: RaftState, leader: EndpointId): ReasonDetails {
  const rule = `it still takes ${leader} for the leader, and starts no election before its timeout has passed on its own clock`
  const setting = `election=${formatDurationRange({ lowMs: options.electionMinUs / MS, highMs: options.electionMaxUs / MS })}`
  return { code: 'awaits-election-timeout', decision: 'refuses', waitsFor: 'a heartbeat', from: [leader], rule, setting }
}

function explainNoLeader(raft: RaftState): ReasonDetails {
  const decision = 'refuses'
  if (raft.lostDisk) return { code: 'lost-disk', decision, rule: 'it knows no leader, and may not vote, because it lost its disk' }
  const silent = silentVoters(raft)
  if (silent.length === 0) return { code: 'no-leader', decision, rule: 'it knows no leader' }
  const rule = `it knows no leader, and needs the votes of ${describeQuorum(raft)} to become one`
  return { code: 'no-leader', decision, waitsFor: 'votes', from: silent, rule }
}

export function silentVoters({ candidacy, membership, id }: RaftState): EndpointId[] {
  return membership.others(id).filter((peer) => membership.isVoter(peer) && candidacy?.votes.has(peer) === false)
}

/** Records that a follower still lacks the leader's read index for these reads, or has given them up. */
export function recordFollowerReads(raft: RaftState, reads: readonly ClientAttempt[], decision: 'waits' | 'gives-up'): void {
  if (reads.length === 0) return
  if (raft.leader === null) {
    record(raft, reads, explainNoLeader(raft))
    return
  }
  const rule = 'a follower answers a read only after the leader has confirmed its commit index'
  record(raft, reads, { code: 'awaits-read-index', decision, waitsFor: 'a read index', from: [raft.leader], rule })
}

/** Called before each periodic heartbeat. Records a reason for the requests that have waited since the previous one. */
export function recordLeaderWaits(raft: RaftState, leadership: LeaderState): void {
  const previous = leadership.atLastHeartbeat
  leadership.atLastHeartbeat = { index: raft.log.last, round: leadership.round }
  for (const [index, waiter] of leadership.waiters) {
    if (index <= previous.index && index > raft.log.commit) record(raft, [waiter], explainCommitWait(raft, leadership, index))
  }
  // Reads share one round at a time, so all of them wait for the oldest. A heartbeat begins the round after the one that it noted.
  const round = leadership.reads.oldestRound
  if (round !== null && round <= previous.round + 1) record(raft, leadership.reads.clientReads, explainReadWait(raft, leadership, round))
  if (raft.log.termAt(raft.log.commit) === raft.term || previous.index === 0) return
  const rule = 'a new leader answers reads only once it has committed an entry of its own term'
  record(raft, leadership.reads.clientReads, { ...explainCommitWait(raft, leadership, raft.log.last), rule })
}

function explainCommitWait(raft: RaftState, leadership: LeaderState, index: number): ReasonDetails {
  const lacking = votersOf(raft, leadership).filter((peer) => peer.lost || peer.match < index)
  const answering = lacking.filter((peer) => !peer.lost && raft.nowUs - peer.lastAckUs < RECENT_HEARTBEATS * raft.options.heartbeatUs)
  const isUnsynced = raft.log.durableIndex < index
  const clauses = [`an entry commits once ${describeQuorum(raft)} have it on disk`, ...describeLostDisks(lacking)]
  if (answering.length > 0) clauses.push(`heartbeats are answered by ${idsOf(answering).join(' ')}`)
  if (isUnsynced && lacking.length > 0) clauses.push('its own disk has not synced it either')
  const from = isUnsynced ? [raft.id, ...idsOf(lacking)] : idsOf(lacking)
  const waitsFor = lacking.length === 0 ? 'its own disk' : 'an acknowledgement'
  return { code: 'awaits-commit', decision: 'waits', waitsFor, from, rule: clauses.join('; ') }
}

function explainReadWait(raft: RaftState, leadership: LeaderState, round: number): ReasonDetails {
  const lacking = votersOf(raft, leadership).filter((peer) => peer.lost || peer.round < round)
  const clauses = [`it answers a read once ${describeQuorum(raft)} confirm that it still leads`, ...describeLostDisks(lacking)]
  if (raft.options.reads === 'lease') clauses.push('it had no valid lease')
  const setting = `reads=${raft.options.reads}`
  const waitsFor = 'a reply to its heartbeat'
  return { code: 'awaits-confirmation', decision: 'waits', waitsFor, from: idsOf(lacking), rule: clauses.join('; '), setting }
}

/** `why` is the cause that the event `stepped-down` gives. */
export function recordStepDown(raft: RaftState, leadership: LeaderState, requests: readonly ClientAttempt[], why: string): void {
  const decision = 'gives-up'
  if (why !== QUORUM_LOST) {
    record(raft, requests, { code: 'stepped-down', decision, rule: `it stepped down, because ${why}` })
    return
  }
  const lacking = votersOf(raft, leadership).filter((peer) => peer.lost || raft.nowUs - peer.lastAckUs >= raft.options.electionMaxUs)
  const clauses = [`a leader steps down unless it hears from ${describeQuorum(raft)}, itself included`, ...describeLostDisks(lacking)]
  record(raft, requests, { code: 'quorum-lost', decision, from: idsOf(lacking), rule: clauses.join('; '), setting: 'check-quorum=on' })
}

function votersOf({ membership }: RaftState, { progress }: LeaderState): FollowerProgress[] {
  return [...progress.values()].filter(({ id }) => membership.isVoter(id))
}

function idsOf(peers: readonly FollowerProgress[]): EndpointId[] {
  return peers.map(({ id }) => id)
}

function describeLostDisks(peers: readonly FollowerProgress[]): string[] {
  const lost = peers.filter((peer) => peer.lost)
  return lost.length === 0 ? [] : [`${idsOf(lost).join(' ')} cannot count after the loss of a disk`]
}

function describeQuorum({ membership }: RaftState): string {
  const [current, outgoing] = membership.voterSets.map(({ voters, quorum }) => `${quorum} of ${voters.length}`)
  return outgoing === undefined ? `${current} nodes` : `${current} new and ${outgoing} old voters`
}

function record(raft: RaftState, requests: readonly ClientAttempt[], details: ReasonDetails): void {
  for (const { client, request } of requests) raft.recordReason(aboutRequest(client, request), details)
}
