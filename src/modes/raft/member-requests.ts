/**
 * What people ask of the membership: `join n6`, `promote n6`, `leave n2`, `transfer n3`. A client asks the leader again and again until it is
 * so, whoever leads by then. Each question names the term and the configuration that its client knows, and nothing begins under another:
 * a copy that comes late, when the node may have joined again, does nothing.
 */

import type { EndpointId } from '../../machine/contract.ts'
import { reached } from '../../machine/situations.ts'
import type { ChangeAnswer } from '../led/messages.ts'
import { asStandby, withLearner, without } from './member-changes.ts'
import { canServe, hears, install, whyNoChange } from './members.ts'
import type { Membership } from './membership.ts'
import type { ChangeQuestion } from './messages.ts'
import { refuseClient } from './refusal.ts'
import { heartbeat } from './replication.ts'
import { situations } from './situations.ts'
import type { RaftState } from './state.ts'
import { beginTransfer } from './transfer.ts'

type Ask = ChangeQuestion

export function handleChange(raft: RaftState, client: EndpointId, ask: Ask): void {
  const { term, log } = raft
  const { request, attempt } = ask
  if (raft.leadership === null) {
    refuseClient(raft, { client, request, attempt }, 'no-leader', true)
    return
  }
  const { refusedChanges, begunChanges } = raft.leadership
  const { state, why } = refusedChanges.get(request) ?? answerTo(raft, ask)
  if (state === 'refused') reached(situations.changeRefused)
  // Its client was told that it certainly did not happen: a copy that comes later must find it so.
  if (state === 'refused') refusedChanges.keep(request, { state, why })
  const certain = state === 'refused' && begunChanges.get(request) === undefined ? { neverBegun: true } : {}
  raft.send(client, { type: 'change-reply', request, attempt, state, why, term, index: log.configurations.index, ...certain })
}

function answerTo(raft: RaftState, ask: Ask): ChangeAnswer {
  switch (ask.f) {
    case 'join':
    case 'promote':
      return takeIn(raft, ask)
    case 'leave':
    case 'remove':
      return letGo(raft, ask)
    case 'transfer':
      return transfer(raft, ask)
  }
}

function takeIn(raft: RaftState, ask: Ask): ChangeAnswer {
  const { membership } = raft
  const { node, standby } = ask
  if (membership.voters.includes(node)) return settledOr(raft, `${node} is becoming a voter`)
  const isStandby = membership.standbys.includes(node)
  if (!membership.learners.includes(node)) {
    if (ask.f === 'promote') return { state: 'refused', why: `${node} is no member: join ${node} first` }
    return whenFree(raft, ask, () => install(raft, withLearner(membership, node, standby)))
  }
  if (standby && isStandby) return settledOr(raft, `${node} is becoming a learner`)
  if (isStandby !== standby) return whenFree(raft, ask, () => install(raft, asStandby(membership, node, standby)))
  return catchingUp(raft, node)
}

function catchingUp(raft: RaftState, node: EndpointId): ChangeAnswer {
  const { leadership, log } = raft
  if (!hears(raft, node)) return { state: 'waiting', why: `${node} does not answer` }
  const verdict = leadership?.catchUps.get(node)?.verdict ?? null
  if (verdict !== null) return { state: 'slow', why: `${node} gets the log and does not vote: ${verdict}` }
  const match = leadership?.progress.get(node)?.match ?? 0
  return { state: 'waiting', why: `${node} has ${match} of ${log.last} entries` }
}

function letGo(raft: RaftState, ask: Ask): ChangeAnswer {
  const { membership } = raft
  const { node } = ask
  if (!membership.has(node)) return settledOr(raft, `${node} is on its way out`)
  if (membership.outgoing.includes(node) && !membership.voters.includes(node)) return { state: 'waiting', why: `${node} is on its way out` }
  const next = without(membership, node)
  if (next.voters.length === 0) return { state: 'refused', why: `${node} is the last voter` }
  if (!canServe(raft, next)) {
    const silent = next.voters.filter((id) => !hears(raft, id))
    return { state: 'refused', why: `of ${next.voters.join(' ')} too few would be left: ${silent.join(' ')} cannot vote now` }
  }
  const busy = whyNoChange(raft)
  if (busy !== null) return { state: 'waiting', why: busy }
  // Only now: what was proven earlier may be so no more.
  if (!haveProven(raft, next, ask.request)) return { state: 'waiting', why: `${raft.id} asks those that would be left` }
  return whenFree(raft, ask, () => install(raft, next))
}

/**
 * Whether a majority of those that would be left has answered since this was asked first. One that was heard a moment ago may have died and lost its
 * disk since: a change that needs it would count at once, and never be over.
 */
function haveProven(raft: RaftState, next: Membership, request: string): boolean {
  const { leadership, bug } = raft
  if (leadership === null) return false
  // These two begin a change whatever is under way.
  if (bug === 'overlapping-changes' || bug === 'one-step-change') return true
  const isNew = leadership.proofs.get(request) === undefined
  const since = leadership.proofs.keep(request, leadership.round)
  if (isNew) heartbeat(raft)
  return next.hasQuorum((id) => {
    const peer = leadership.progress.get(id)
    return id === raft.id || (peer !== undefined && peer.round > since && !peer.lost)
  })
}

function transfer(raft: RaftState, ask: Ask): ChangeAnswer {
  const { node, request } = ask
  if (node === raft.id) return { state: 'done', why: '' }
  if (!raft.membership.voters.includes(node)) return { state: 'refused', why: `${node} does not vote, so it cannot lead` }
  const known = raft.leadership?.transfer ?? null
  if (known?.request === request) {
    if (known.state === 'under-way') return { state: 'waiting', why: `${raft.id} brings ${node} up to date` }
    // The order to campaign may still be on its way.
    return { state: 'slow', why: `${node} did not take over in time; ${raft.id} leads on, unless ${node} still hears of it` }
  }
  if (!hears(raft, node)) return { state: 'refused', why: `${node} does not answer` }
  return whenFree(raft, ask, () => beginTransfer(raft, node, request))
}

/** Done once it is committed. */
function settledOr(raft: RaftState, why: string): ChangeAnswer {
  const { log, membership } = raft
  const isSettled = log.configurations.index <= log.commit && !membership.isJoint
  return isSettled ? { state: 'done', why: '' } : { state: 'waiting', why }
}

function whenFree(raft: RaftState, { term, index, request }: Ask, begin: () => void): ChangeAnswer {
  const why = whyNoChange(raft)
  if (why !== null) return { state: 'waiting', why }
  if (term !== raft.term || index !== raft.log.configurations.index) return { state: 'ask-again', why: 'others changed the members' }
  raft.leadership?.begunChanges.keep(request, true)
  begin()
  return { state: 'waiting', why: 'it has begun' }
}
