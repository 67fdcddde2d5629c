/**
 * Leader: changes of who belongs to the cluster (dissertation §4). One at a time, and none before an entry of the own term is committed: until
 * then a change that an earlier leader began may still be in force somewhere (the correction of 2015 to §4.1).
 */

import { assert } from '../../machine/assert.ts'
import type { EndpointId } from '../../machine/contract.ts'
import { reached } from '../../machine/situations.ts'
import { CatchUp } from './catch-up.ts'
import { promoted, renewed, settled } from './member-changes.ts'
import type { Membership } from './membership.ts'
import { Progress } from './progress.ts'
import { becomeFollower } from './roles.ts'
import { situations } from './situations.ts'
import type { RaftState } from './state.ts'
import { handOver } from './transfer.ts'

/** Null: a change may begin now. */
export function whyNoChange(raft: RaftState): string | null {
  const { log, leadership, bug } = raft
  const { index, newest } = log.configurations
  if (log.termAt(log.commit) !== raft.term && bug !== 'one-step-change') return `${raft.id} has just become leader`
  if ((index > log.commit || newest.isJoint) && bug !== 'overlapping-changes') return 'another change of the members is under way'
  if (leadership?.transfer?.state === 'under-way') return `${raft.id} hands over to ${leadership.transfer.to}`
  return null
}

/** From here on these belong to the cluster: it counts at once, committed or not. */
export function install(raft: RaftState, next: Membership): void {
  const { leadership, log } = raft
  assert(leadership !== null, 'only a leader changes who belongs')
  const membership = raft.bug === 'one-step-change' ? settled(next) : next
  raft.appendOwn({ kind: 'members', membership })
  reached(situations.configurationAppended)
  if (!membership.isJoint) raft.emit('members-changed', { words: membership.words })
  for (const id of leadership.progress.keys()) if (!membership.has(id)) leadership.progress.delete(id)
  for (const id of membership.others(raft.id)) {
    if (leadership.progress.has(id)) continue
    const peer = new Progress(id, log.last + 1)
    peer.askedSinceUs = raft.nowUs
    leadership.progress.set(id, peer)
  }
}

/** At the end of each step: the next change that is due, if one may begin. */
export function tendMembers(raft: RaftState): void {
  const { leadership, log } = raft
  const { index, newest: membership } = log.configurations
  if (leadership === null || log.termAt(log.commit) !== raft.term || index > log.commit) return
  if (membership.isJoint) {
    install(raft, settled(membership))
    return
  }
  if (!membership.isVoter(raft.id)) {
    leave(raft)
    return
  }
  if (whyNoChange(raft) !== null) return
  const next = withoutMemory(raft) ?? caughtUp(raft)
  if (next !== null) install(raft, next)
}

/** It led without counting itself until its removal was committed (dissertation §4.2.2). */
function leave(raft: RaftState): void {
  reached(situations.leaderRemoved)
  handOver(raft)
  becomeFollower(raft, raft.term, null, 'it is no member any more')
}

/** One that lost its disk cannot know how it voted and what it acknowledged: it goes on as a new node. */
function withoutMemory(raft: RaftState): Membership | null {
  for (const peer of raft.leadership?.progress.values() ?? []) {
    // Once it is taken in anew it may still say so for a moment: it has not heard.
    if (!peer.lost || !hears(raft, peer.id) || raft.membership.trusts(peer.id, peer.life)) continue
    const next = renewed(raft.membership, peer.id, peer.life)
    if (!canServe(raft, next)) continue
    reached(situations.wipedNodeRenewed)
    return next
  }
  return null
}

function caughtUp(raft: RaftState): Membership | null {
  const { leadership, membership, log, nowUs, options } = raft
  if (leadership === null) return null
  const { rising } = membership
  for (const id of leadership.catchUps.keys()) if (!rising.includes(id)) leadership.catchUps.delete(id)
  for (const id of rising) {
    const peer = leadership.progress.get(id)
    if (peer === undefined || peer.lost) continue
    const round = leadership.catchUps.get(id) ?? new CatchUp(log.last, nowUs)
    leadership.catchUps.set(id, round)
    if (!round.look(peer, log.last, nowUs, options.electionMinUs)) continue
    reached(situations.learnerPromoted)
    return promoted(membership, id)
  }
  return null
}

/** Leader: it answered within the longest election timeout, or has not had the time. */
export function hears(raft: RaftState, id: EndpointId): boolean {
  if (id === raft.id) return true
  const { leadership, nowUs, options } = raft
  const peer = leadership?.progress.get(id)
  if (leadership === null || peer === undefined) return false
  return nowUs - Math.max(peer.lastAckUs, peer.askedSinceUs, leadership.listeningSinceUs) < options.electionMaxUs
}

/** Whether a majority of them answers. A change that leaves none would count at once, and could never be committed nor taken back. */
export function canServe(raft: RaftState, membership: Membership): boolean {
  return membership.hasQuorum((id) => hears(raft, id) && raft.leadership?.progress.get(id)?.lost !== true)
}
