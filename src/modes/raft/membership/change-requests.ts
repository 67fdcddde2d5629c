/**
 * Handles the client requests `join`, `promote`, `leave`, `remove` and `transfer`. The client polls the current leader until the change is
 * done. A request starts a change only if the term and configuration index that it names are still current, so a delayed duplicate is
 * harmless.
 */
import type { EndpointId } from '../../../protocol/machine.ts'
import { reached } from '../../../protocol/situations.ts'
import type { ChangeProgress } from '../../shared/client/messages.ts'
import { beginTransfer } from '../election/leadership-transfer.ts'
import type { MembershipRequest } from '../messages.ts'
import type { RaftState } from '../node-state.ts'
import { refuseClient } from '../replication/client-refusals.ts'
import { sendHeartbeats } from '../replication/log-replication.ts'
import { situations } from '../situations.ts'
import type { Membership } from './membership.ts'
import { withLearner, withoutMember, withStandbyFlag } from './next-configuration.ts'
import { appendConfiguration, changeBlocker, hasActiveQuorum, isRecentlyActive } from './reconfiguration.ts'

type ChangeRequest = MembershipRequest

export function handleChangeRequest(raft: RaftState, client: EndpointId, change: ChangeRequest): void {
  const { term, log } = raft
  const { request, attempt } = change
  if (raft.leadership === null) {
    refuseClient(raft, { client, request, attempt }, 'no-leader', true)
    return
  }
  const { refusedChanges, begunChanges } = raft.leadership
  const { state, why } = refusedChanges.get(request) ?? processChange(raft, change)
  if (state === 'refused') reached(situations.changeRefused)
  // Remember the refusal. The client takes it to mean that the change will never happen, so later duplicates of the request must be refused
  // too.
  if (state === 'refused') refusedChanges.getOrInsert(request, { state, why })
  const neverBegunField = state === 'refused' && begunChanges.get(request) === undefined ? { neverBegun: true } : {}
  raft.send(client, { type: 'change-reply', request, attempt, state, why, term, index: log.configurations.index, ...neverBegunField })
}

function processChange(raft: RaftState, change: ChangeRequest): ChangeProgress {
  switch (change.f) {
    case 'join':
    case 'promote':
      return processJoin(raft, change)
    case 'leave':
    case 'remove':
      return processLeave(raft, change)
    case 'transfer':
      return processTransfer(raft, change)
  }
}

function processJoin(raft: RaftState, change: ChangeRequest): ChangeProgress {
  const { membership } = raft
  const { node, standby } = change
  if (membership.voters.includes(node)) return doneIfCommitted(raft, `${node} is becoming a voter`)
  const isStandby = membership.standbys.includes(node)
  if (!membership.learners.includes(node)) {
    if (change.f === 'promote') return { state: 'refused', why: `${node} is not a member: join ${node} first` }
    return beginIfAllowed(raft, change, () => appendConfiguration(raft, withLearner(membership, node, standby)))
  }
  if (standby && isStandby) return doneIfCommitted(raft, `${node} is becoming a learner`)
  if (isStandby !== standby)
    return beginIfAllowed(raft, change, () => appendConfiguration(raft, withStandbyFlag(membership, node, standby)))
  return catchUpStatus(raft, node)
}

function catchUpStatus(raft: RaftState, node: EndpointId): ChangeProgress {
  const { leadership, log } = raft
  if (!isRecentlyActive(raft, node)) return { state: 'waiting', why: `${node} does not answer` }
  const slowReason = leadership?.catchUps.get(node)?.tooSlowReason ?? null
  if (slowReason !== null) return { state: 'slow', why: `${node} receives the log, but cannot vote yet: ${slowReason}` }
  const match = leadership?.progress.get(node)?.match ?? 0
  return { state: 'waiting', why: `${node} has ${match} of ${log.last} entries` }
}

function processLeave(raft: RaftState, change: ChangeRequest): ChangeProgress {
  const { membership } = raft
  const { node } = change
  if (!membership.has(node)) return doneIfCommitted(raft, `${node} is being removed`)
  if (membership.outgoing.includes(node) && !membership.voters.includes(node)) return { state: 'waiting', why: `${node} is being removed` }
  const next = withoutMember(membership, node)
  if (next.voters.length === 0) return { state: 'refused', why: `${node} is the only voter, so it cannot be removed` }
  if (!hasActiveQuorum(raft, next)) {
    const unresponsive = next.voters.filter((id) => !isRecentlyActive(raft, id))
    return {
      state: 'refused',
      why: `the remaining voters (${next.voters.join(' ')}) would have no majority: ${unresponsive.join(' ')} cannot vote now`,
    }
  }
  const blocker = changeBlocker(raft)
  if (blocker !== null) return { state: 'waiting', why: blocker }
  // Wait until a quorum of the new configuration has replied. This check follows the wait for other changes, so that its result is up to
  // date.
  if (!hasFreshQuorum(raft, next, change.request)) return { state: 'waiting', why: `${raft.id} is contacting the remaining voters` }
  return beginIfAllowed(raft, change, () => appendConfiguration(raft, next))
}

/**
 * Whether a quorum of the next configuration has replied since this request first arrived. Older replies are not enough: a node may have
 * lost its disk since, and a change that depends on that node would take effect at once but never commit.
 */
function hasFreshQuorum(raft: RaftState, next: Membership, request: string): boolean {
  const { leadership, bug } = raft
  if (leadership === null) return false
  // These deliberate bugs start a change regardless of other changes in progress.
  if (bug === 'overlapping-changes' || bug === 'one-step-change') return true
  const isNew = leadership.quorumCheckRounds.get(request) === undefined
  const sinceRound = leadership.quorumCheckRounds.getOrInsert(request, leadership.round)
  if (isNew) sendHeartbeats(raft)
  return next.hasQuorum((id) => {
    const peer = leadership.progress.get(id)
    return id === raft.id || (peer !== undefined && peer.round > sinceRound && !peer.lost)
  })
}

function processTransfer(raft: RaftState, change: ChangeRequest): ChangeProgress {
  const { node, request } = change
  if (node === raft.id) return { state: 'done', why: '' }
  if (!raft.membership.voters.includes(node))
    return { state: 'refused', why: `${node} cannot become the leader, because it is not a voter. Use the command "promote" first` }
  const current = raft.leadership?.transfer ?? null
  if (current?.request === request) {
    if (current.state === 'under-way') return { state: 'waiting', why: `${raft.id} brings ${node} up to date` }
    // The transfer timed out but may still succeed, because the TimeoutNow message may still be in flight.
    return { state: 'slow', why: `${node} did not take over in time; ${raft.id} stays the leader, unless ${node} still gets the request` }
  }
  if (!isRecentlyActive(raft, node)) return { state: 'refused', why: `${node} does not answer` }
  return beginIfAllowed(raft, change, () => beginTransfer(raft, node, request))
}

function doneIfCommitted(raft: RaftState, why: string): ChangeProgress {
  const { log, membership } = raft
  const isSettled = log.configurations.index <= log.commit && !membership.isJoint
  return isSettled ? { state: 'done', why: '' } : { state: 'waiting', why }
}

function beginIfAllowed(raft: RaftState, { term, index, request }: ChangeRequest, begin: () => void): ChangeProgress {
  const why = changeBlocker(raft)
  if (why !== null) return { state: 'waiting', why }
  if (term !== raft.term || index !== raft.log.configurations.index) return { state: 'ask-again', why: 'the membership changed meanwhile' }
  raft.leadership?.begunChanges.getOrInsert(request, true)
  begin()
  return { state: 'waiting', why: 'the change has started, but has not finished' }
}
