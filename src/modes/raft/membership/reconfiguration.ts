/**
 * The leader's side of membership changes (Raft dissertation §4). Changes run one at a time. A leader starts none until it has committed an
 * entry of its own term, because an earlier leader's change may still be in effect on some nodes (the 2015 correction to §4.1).
 */
import { assert } from '../../../protocol/assert.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { reached } from '../../../protocol/situations.ts'
import { transferToBestVoter } from '../election/leadership-transfer.ts'
import { becomeFollower } from '../election/role-transitions.ts'
import type { RaftState } from '../node-state.ts'
import { FollowerProgress } from '../replication/follower-progress.ts'
import { situations } from '../situations.ts'
import { LearnerCatchUp } from './learner-catch-up.ts'
import type { Membership } from './membership.ts'
import { leaveJoint, withPromoted, withReadmitted } from './next-configuration.ts'

export function changeBlocker(raft: RaftState): string | null {
  const { log, leadership, bug } = raft
  const { index, newest } = log.configurations
  if (log.termAt(log.commit) !== raft.term && bug !== 'one-step-change') return `${raft.id} has just become leader`
  if ((index > log.commit || newest.isJoint) && bug !== 'overlapping-changes') return 'another membership change is in progress'
  if (leadership?.transfer?.state === 'under-way') return `${raft.id} is transferring the leadership to ${leadership.transfer.to}`
  return null
}

/** Appends a configuration, which takes effect immediately, before it is committed. */
export function appendConfiguration(raft: RaftState, next: Membership): void {
  const { leadership, log } = raft
  assert(leadership !== null, 'only a leader changes who belongs')
  const membership = raft.bug === 'one-step-change' ? leaveJoint(next) : next
  raft.appendCommand({ kind: 'members', membership })
  reached(situations.configurationAppended)
  if (!membership.isJoint) raft.emit('members-changed', { words: membership.description })
  for (const id of leadership.progress.keys()) if (!membership.has(id)) leadership.progress.delete(id)
  for (const id of membership.others(raft.id)) {
    if (leadership.progress.has(id)) continue
    const peer = new FollowerProgress(id, log.last + 1)
    peer.trackedSinceUs = raft.nowUs
    leadership.progress.set(id, peer)
  }
}

/** Called at the end of each step: completes a joint configuration, or starts the next automatic change. */
export function advanceMembership(raft: RaftState): void {
  const { leadership, log } = raft
  const { index, newest: membership } = log.configurations
  if (leadership === null || log.termAt(log.commit) !== raft.term || index > log.commit) return
  if (membership.isJoint) {
    appendConfiguration(raft, leaveJoint(membership))
    return
  }
  if (!membership.isVoter(raft.id)) {
    stepDownAfterRemoval(raft)
    return
  }
  if (changeBlocker(raft) !== null) return
  const next = nextReadmission(raft) ?? nextPromotion(raft)
  if (next !== null) appendConfiguration(raft, next)
}

/** Steps down once the leader's own removal is committed. Until then it leads without counting itself (Raft dissertation §4.2.2). */
function stepDownAfterRemoval(raft: RaftState): void {
  reached(situations.leaderRemoved)
  transferToBestVoter(raft)
  becomeFollower(raft, raft.term, null, 'it is no member any more')
}

/**
 * Returns a configuration that readmits a wiped follower, or null if none is ready. The follower returns as a learner, because it has
 * forgotten its votes and acknowledgements.
 */
function nextReadmission(raft: RaftState): Membership | null {
  for (const peer of raft.leadership?.progress.values() ?? []) {
    // Skip followers already readmitted, which keep reporting a lost disk until they receive the new configuration.
    if (!peer.lost || !isRecentlyActive(raft, peer.id) || raft.membership.trusts(peer.id, peer.incarnation)) continue
    const next = withReadmitted(raft.membership, peer.id, peer.incarnation)
    if (!hasActiveQuorum(raft, next)) continue
    reached(situations.wipedNodeRenewed)
    return next
  }
  return null
}

function nextPromotion(raft: RaftState): Membership | null {
  const { leadership, membership, log, nowUs, options } = raft
  if (leadership === null) return null
  const { promotable } = membership
  for (const id of leadership.catchUps.keys()) if (!promotable.includes(id)) leadership.catchUps.delete(id)
  for (const id of promotable) {
    const peer = leadership.progress.get(id)
    if (peer === undefined || peer.lost) continue
    const catchUp = leadership.catchUps.getOrInsertComputed(id, () => new LearnerCatchUp(log.last, nowUs))
    if (!catchUp.advance(peer, log.last, nowUs, options.electionMinUs)) continue
    reached(situations.learnerPromoted)
    return withPromoted(membership, id)
  }
  return null
}

/** Whether the node replied to this leader within the maximum election timeout, or has not yet had that long to reply. */
export function isRecentlyActive(raft: RaftState, id: EndpointId): boolean {
  if (id === raft.id) return true
  const { leadership, nowUs, options } = raft
  const peer = leadership?.progress.get(id)
  if (leadership === null || peer === undefined) return false
  return nowUs - Math.max(peer.lastAckUs, peer.trackedSinceUs, leadership.listeningSinceUs) < options.electionMaxUs
}

/** Whether a quorum of this configuration is active. Without one, a change would take effect but could never be committed or undone. */
export function hasActiveQuorum(raft: RaftState, membership: Membership): boolean {
  return membership.hasQuorum((id) => isRecentlyActive(raft, id) && raft.leadership?.progress.get(id)?.lost !== true)
}
