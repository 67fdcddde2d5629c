/**
 * A leader hands over to a node of choice (dissertation §3.10): that node is brought up to date first, and then asks for votes at once, also
 * while others hear their leader. New writes have to wait meanwhile, or it would never be up to date.
 */

import type { EndpointId } from '../../machine/contract.ts'
import { reached } from '../../machine/situations.ts'
import { campaignNow } from './election.ts'
import { endLease } from './lease.ts'
import type { PeerMessage } from './messages.ts'
import type { Progress } from './progress.ts'
import { situations } from './situations.ts'
import type { RaftState } from './state.ts'

export interface Transfer {
  readonly to: EndpointId
  /** The client's request that asked for it. */
  readonly request: string
  /** Then this leader takes writes again. */
  readonly untilUs: number
  /** `given-up`: kept for the client that asks how it went. */
  state: 'under-way' | 'given-up'
  /** The node was last told to campaign then: datagrams get lost. */
  toldUs: number
}

export function beginTransfer(raft: RaftState, to: EndpointId, request: string): void {
  if (raft.leadership === null) return
  const untilUs = raft.nowUs + raft.options.electionMaxUs
  raft.leadership.transfer = { to, request, untilUs, state: 'under-way', toldUs: Number.NEGATIVE_INFINITY }
  reached(situations.transferBegun)
  raft.emit('transfer-began', { to, term: raft.term })
}

/** New writes would keep the next leader from being up to date. */
export function handsOver({ leadership }: RaftState): boolean {
  return leadership?.transfer?.state === 'under-way'
}

/** Leader, at the end of each step. */
export function tendTransfer(raft: RaftState): void {
  const transfer = raft.leadership?.transfer ?? null
  if (transfer?.state !== 'under-way') return
  const { nowUs, membership, options } = raft
  const peer = raft.leadership?.progress.get(transfer.to)
  if (nowUs >= transfer.untilUs || peer === undefined || !membership.isVoter(transfer.to)) {
    reached(situations.transferAbandoned)
    transfer.state = 'given-up'
    raft.emit('transfer-given-up', { to: transfer.to, term: raft.term })
    return
  }
  if (peer.match < raft.log.last || nowUs - transfer.toldUs < options.heartbeatUs) return
  reached(situations.transferOffered)
  transfer.toldUs = nowUs
  tellToCampaign(raft, peer)
}

/** The last act of a leader that is no member any more: the voter that holds most need not wait for an election timeout. */
export function handOver(raft: RaftState): void {
  const voters = [...(raft.leadership?.progress.values() ?? [])].filter(({ id, lost }) => raft.membership.isVoter(id) && !lost)
  const [best] = voters.sort((a, b) => b.match - a.match || b.lastAckUs - a.lastAckUs)
  if (best !== undefined) tellToCampaign(raft, best)
}

function tellToCampaign(raft: RaftState, { id, match }: Progress): void {
  endLease(raft)
  raft.send(id, { type: 'timeout-now', term: raft.term, index: match, indexTerm: raft.log.termAt(match) ?? 0 })
}

/** An order that comes late, to a node that has lost what it held then, or from somebody who no longer leads, is none. */
export function handleTimeoutNow(
  raft: RaftState,
  from: EndpointId,
  { term, index, indexTerm }: Extract<PeerMessage, { type: 'timeout-now' }>,
): void {
  if (term !== raft.term || raft.leader !== from || raft.role !== 'follower' || raft.log.termAt(index) !== indexTerm) {
    reached(situations.staleOfferIgnored)
    raft.drop('old-timeout-now')
    return
  }
  campaignNow(raft)
}
