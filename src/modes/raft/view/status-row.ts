/** Builds a Raft node's status row: its role, log indexes, lag, and the terms of its newest entries. */
import type { LogStrip, NodeStatusRow, RoleClass } from '../../../protocol/display-types.ts'
import type { NodeView, StatusFact } from '../../../protocol/mode.ts'
import { MAX_STATUS_AGE_MS, UNKNOWN } from '../../shared/node-status-readers.ts'
import type { RaftRole } from '../node-state.ts'
import { displayRoleOf, findRaftLeader, raftStatusOf } from './cluster-view.ts'
import type { RaftStatus } from './node-queries.ts'

const ROLE_CLASSES: Readonly<Record<RaftRole, RoleClass>> = {
  follower: 'plain',
  'pre-candidate': 'seek',
  candidate: 'seek',
  leader: 'lead',
}
export function raftStatusRow(node: NodeView, nodes: readonly NodeView[]): NodeStatusRow {
  const reported = raftStatusOf(node) ?? raftStatusOf({ ...node, status: node.lastStatus })
  const status = clampToLeader(reported, nodes)
  const lag: StatusFact = { name: 'lag', ...lagOf(node, reported, nodes) }
  // A paused node's last status still describes its log, but its role may be out of date.
  const liveStatus = node.state === 'live' ? status : null
  return {
    role: liveStatus === null ? null : displayRoleOf(liveStatus, node.id, nodes),
    weight: liveStatus === null ? 'none' : ROLE_CLASSES[liveStatus.role],
    facts: [
      ...(['term', 'last', 'commit', 'applied'] as const).map((name) => ({
        name,
        value: status === null ? UNKNOWN : String(status[name]),
      })),
      lag,
    ],
    strip: status === null ? null : stripOf(status),
    ...(liveStatus?.votes && { votes: liveStatus.votes }),
  }
}

/**
 * Caps a follower's displayed log indexes at the leader's. Statuses are sampled at different times, so under load a follower may seem
 * ahead. Capping is safe: the follower's last entry is of the leader's term, so the logs match.
 */
function clampToLeader(status: RaftStatus | null, nodes: readonly NodeView[]): RaftStatus | null {
  if (status === null) return null
  const [leader, other] = nodes.flatMap((node) => {
    const reported = node.statusAgeMs <= MAX_STATUS_AGE_MS ? raftStatusOf(node) : null
    return reported?.role === 'leader' && reported.term === status.lastTerm ? [reported] : []
  })
  // Do not clamp if there are two leaders in one term: that violation must stay visible.
  if (leader === undefined || other !== undefined || status.last < leader.last) return status
  const { last, tail, labels, uncommitted } = leader
  // Until a leader commits an entry of its own term, a follower's commit index may be ahead of the leader's (Raft paper §8).
  const hasCommitted = uncommitted < (tail.at(-1)?.[1] ?? 0)
  const commit = Math.min(status.commit, hasCommitted ? leader.commit : last)
  return { ...status, last, tail, labels, commit, applied: Math.min(status.applied, commit) }
}

/**
 * Counts the leader's entries that this node lacks. A new leader may not know the node's progress yet, so the node's own status is used
 * too.
 */
function lagOf({ id, state }: NodeView, reported: RaftStatus | null, nodes: readonly NodeView[]): Omit<StatusFact, 'name'> {
  const leader = findRaftLeader(nodes)
  if (leader === null) return { value: UNKNOWN }
  if (leader.id === id) return { value: '0' }
  const peer = leader.status.peers.find((candidate) => candidate.id === id)
  // A dead node without a status may have lost its log, so its lag is unknown despite earlier acknowledgements.
  if (peer === undefined || (state === 'dead' && reported === null)) return { value: UNKNOWN }
  const shared = peer.lost || reported === null ? 0 : lastCommonIndex(reported, leader.status)
  const behind = Math.max(0, leader.status.last - Math.max(peer.match, shared))
  return { value: String(behind), ...(peer.acknowledged && !peer.lost ? {} : { warn: true }) }
}

/** Returns the last index up to which two logs are known to be equal, by the Log Matching property (Raft paper §5.3). */
function lastCommonIndex(log: RaftStatus, other: RaftStatus): number {
  const [terms, others] = [termsOf(log), termsOf(other)]
  for (let index = Math.min(log.last, other.last); index > log.commit; index--) {
    const term = terms.get(index)
    if (term === undefined) break
    if (term === others.get(index)) return index
  }
  return Math.min(log.commit, other.last)
}

function termsOf({ tail, last }: RaftStatus): ReadonlyMap<number, number> {
  const terms = tail.flatMap(([term, count]) => Array.from({ length: count }, () => term))
  return new Map(terms.map((term, at) => [last - terms.length + 1 + at, term]))
}

function stripOf({ tail, last, commit, labels, peers }: RaftStatus): LogStrip {
  const shown = tail.reduce((sum, [, count]) => sum + count, 0)
  const matches = peers.map(({ id, match }) => [id, match] as const)
  return { from: last - shown + 1, runs: tail, last, commit, labels, ...(matches.length > 0 && { matches }) }
}
