/** Predicts the health of a Raft cluster from the active faults and the current configuration. */

import { abbreviateIds } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { FaultView, PredictedHealth } from '../../../protocol/mode.ts'
import { formatFaultTolerance } from '../../../util/fault-tolerance-label.ts'
import { Membership } from '../membership/membership.ts'
import { parseRaftOptions } from '../settings.ts'
import { clusterMembershipOf, raftStatusOf } from './cluster-view.ts'
import { findIsolatedLeader, hasDisruptiveNode, hasDisruptiveRemovedNode } from './one-way-link-prediction.ts'

/** Up to this many voters, the worst set of failures is found by exhaustive search; beyond it, by a heuristic. */
const MAX_EXHAUSTIVE_VOTERS = 11

/** A test of whether some node in the given set can reach a quorum within that set, as a leader or a candidate must. */
type CanServe = (nodes: readonly EndpointId[]) => boolean
type Linked = (a: EndpointId, b: EndpointId) => boolean

export function predictRaftHealth(view: FaultView): PredictedHealth {
  const membership = clusterMembershipOf(view.nodes) ?? new Membership({ voters: view.members })
  const { ids, isJoint } = membership
  const linked = (a: EndpointId, b: EndpointId): boolean => a === b || view.isLinked(a, b)
  const canServe: CanServe = (nodes) => nodes.some((a) => membership.hasQuorum((b) => nodes.includes(b) && linked(a, b)))
  const voters = ids.filter((id) => membership.isVoter(id))
  const up = voters.filter((id) => view.isUp(id))
  if (!canServe(up))
    return { state: 'unhealthy', uncertain: view.isImpaired, spare: 0, why: noQuorumReason(membership, up), writes: 'none' }
  const options = parseRaftOptions(view.settings)
  const isolated = findIsolatedLeader(view, up, options, canServe)
  if (isolated !== null) {
    const why = `${isolated.id} leads but hears no majority (check-quorum off)`
    return {
      state: 'unhealthy',
      uncertain: view.isImpaired || !isolated.isPermanent || hasDisruptiveRemovedNode(view, ids, options),
      spare: 0,
      why,
    }
  }
  const spare = remainingFaultTolerance(membership, up, canServe, linked)
  const uncertain =
    view.isImpaired ||
    isJoint ||
    !hasQuorumClique(membership, up, linked) ||
    hasVoterWithoutQuorum(view, up, linked) ||
    hasDisruptiveNode(view, up, options, canServe) ||
    hasDisruptiveRemovedNode(view, ids, options)
  const missing = degradationReason(view, membership, linked)
  if (missing !== null) return { state: 'degraded', uncertain, spare, why: `${missing}; ${formatFaultTolerance(spare, 'broken')}` }
  return { state: 'healthy', uncertain, spare, why: `all ${ids.length} up and linked; ${formatFaultTolerance(spare, 'whole')}` }
}

/** A node counts votes by the newest configuration in its own log, and may be cut off from all nodes that know a later one. */
function hasVoterWithoutQuorum({ nodes }: FaultView, up: readonly EndpointId[], linked: Linked): boolean {
  const statuses = nodes.flatMap((node) => (up.includes(node.id) ? (raftStatusOf(node) ?? []) : []))
  const distinct = new Map(statuses.map((status) => [`${status.voters} ${status.outgoing}`, status]))
  return [...distinct.values()].some((own) => own.voters.length > 0 && !hasQuorumClique(new Membership(own), up, linked))
}

function degradationReason(view: FaultView, { ids, promotable }: Membership, linked: Linked): string | null {
  const working = ids.filter((id) => view.isUp(id))
  if (working.length < ids.length) return `${ids.length - working.length} of ${ids.length} down`
  if (!isFullyConnected(working, linked)) return 'links cut'
  return promotable.length === 0 ? null : `${abbreviateIds(promotable)} ${promotable.length === 1 ? 'does' : 'do'} not vote yet`
}

/** Explains why there is no quorum. In a joint configuration, describes the voter set that lacks its majority. */
function noQuorumReason({ voterSets }: Membership, up: readonly EndpointId[]): string {
  const missing = voterSets.find(({ voters, quorum }) => voters.filter((id) => up.includes(id)).length < quorum)
  if (missing === undefined) return `no majority (needs ${voterSets[0]?.quorum} of ${voterSets[0]?.voters.length})`
  const { voters, quorum } = missing
  return `${voters.filter((id) => up.includes(id)).length} of ${voters.length} up, ${quorum} needed`
}

function isFullyConnected(nodes: readonly EndpointId[], linked: Linked): boolean {
  return nodes.every((a) => nodes.every((b) => linked(a, b)))
}

/** Returns how many more nodes may fail in the worst case while some node can still reach a quorum. */
function remainingFaultTolerance({ voterSets }: Membership, up: readonly EndpointId[], canServe: CanServe, linked: Linked): number {
  const upperBound = Math.min(...voterSets.map(({ voters, quorum }) => voters.filter((id) => up.includes(id)).length - quorum))
  if (isFullyConnected(up, linked)) return upperBound
  if (up.length > MAX_EXHAUSTIVE_VOTERS) return estimateFaultTolerance(up, canServe, linked)
  for (let failures = 1; failures <= upperBound; failures++) {
    if (anyFailureSetBreaks(up, failures, (left) => !canServe(left))) return failures - 1
  }
  return upperBound
}

function anyFailureSetBreaks(
  nodes: readonly EndpointId[],
  failures: number,
  breaks: (left: readonly EndpointId[]) => boolean,
  from = 0,
): boolean {
  if (failures === 0) return breaks(nodes)
  for (let i = from; i < nodes.length; i++) {
    if (anyFailureSetBreaks([...nodes.slice(0, i), ...nodes.slice(i + 1)], failures - 1, breaks, i)) return true
  }
  return false
}

/** Estimates how many more nodes may fail, by repeatedly removing the best-connected voter. Fast, but may be slightly optimistic. */
function estimateFaultTolerance(up: readonly EndpointId[], canServe: CanServe, linked: Linked): number {
  let left = up
  let spare = -1
  while (canServe(left)) {
    const nodes = left
    const degree = (id: EndpointId): number => nodes.filter((other) => linked(id, other)).length
    const hub = nodes.reduce((best, id) => (degree(id) > degree(best) ? id : best))
    left = nodes.filter((id) => id !== hub)
    spare++
  }
  return Math.max(0, spare)
}

function hasQuorumClique({ voterSets }: Membership, up: readonly EndpointId[], linked: Linked): boolean {
  return voterSets.every(({ voters, quorum }) =>
    hasCliqueOfSize(
      voters.filter((id) => up.includes(id)),
      quorum,
      linked,
    ),
  )
}

function hasCliqueOfSize(nodes: readonly EndpointId[], size: number, linked: Linked): boolean {
  if (size === 0) return true
  if (nodes.length < size) return false
  return nodes.some((id, i) =>
    hasCliqueOfSize(
      nodes.slice(i + 1).filter((other) => linked(id, other)),
      size - 1,
      linked,
    ),
  )
}
