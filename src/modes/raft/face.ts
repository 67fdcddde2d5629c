/** A Raft node in its row: what it is to the others, how far its log is, and the newest entries of it. */
import type { Face, LogStrip, Weight } from '../face.ts'
import type { NodeView, StatusFact } from '../mode.ts'
import type { RaftStatus } from './inspect.ts'
import type { Role } from './state.ts'
import { FRESH_MS, leaderOf, roleOf, statusOf } from './view.ts'

const WEIGHTS: Readonly<Record<Role, Weight>> = { follower: 'plain', 'pre-candidate': 'seek', candidate: 'seek', leader: 'lead' }
const UNKNOWN = '–'

export function face(node: NodeView, nodes: readonly NodeView[]): Face {
  const said = statusOf(node) ?? statusOf({ ...node, status: node.lastStatus })
  const status = inStep(said, nodes)
  const lag: StatusFact = { name: 'lag', ...lagOf(node, said, nodes) }
  // What a sleeping node said last is still its log, but no role: others may have gone on without it.
  const awake = node.state === 'live' ? status : null
  return {
    role: awake === null ? null : roleOf(awake, node.id, nodes),
    weight: awake === null ? 'none' : WEIGHTS[awake.role],
    facts: [
      ...(['term', 'last', 'commit', 'applied'] as const).map((name) => ({
        name,
        value: status === null ? UNKNOWN : String(status[name]),
      })),
      lag,
    ],
    strip: status === null ? null : stripOf(status),
  }
}

/**
 * Nodes speak one after another, so under load a follower tells of entries that its leader did not have yet when it spoke. It is shown as far as
 * the leader had come, as its lag is: up to there their logs are the same, since the follower's newest entry is of the leader's own term.
 */
function inStep(status: RaftStatus | null, nodes: readonly NodeView[]): RaftStatus | null {
  if (status === null) return null
  const [leader, other] = nodes.flatMap((node) => {
    const said = node.statusAgeMs <= FRESH_MS ? statusOf(node) : null
    return said?.role === 'leader' && said.term === status.lastTerm ? [said] : []
  })
  // Two in one term: that is the fault to be seen.
  if (leader === undefined || other !== undefined || status.last < leader.last) return status
  const { last, tail, uncommitted } = leader
  // Before a leader has committed an entry of its own term, others may know better what is committed (§8).
  const hasCommitted = uncommitted < (tail.at(-1)?.[1] ?? 0)
  const commit = Math.min(status.commit, hasCommitted ? leader.commit : last)
  return { ...status, last, tail, commit, applied: Math.min(status.applied, commit) }
}

/**
 * How many of the leader's entries are not on this node. A new leader knows of nobody's log until it has asked, and never of that of one which is
 * dead or cut off: what the node itself said last counts too.
 */
function lagOf({ id, state }: NodeView, said: RaftStatus | null, nodes: readonly NodeView[]): Omit<StatusFact, 'name'> {
  const leader = leaderOf(nodes)
  if (leader === null) return { value: UNKNOWN }
  if (leader.id === id) return { value: '0' }
  const peer = leader.status.peers.find((one) => one.id === id)
  // Of a log that may be gone from its disk nobody knows anything, whatever was acknowledged before.
  if (peer === undefined || (state === 'dead' && said === null)) return { value: UNKNOWN }
  const shared = peer.lost || said === null ? 0 : sharedEnd(said, leader.status)
  const behind = Math.max(0, leader.status.last - Math.max(peer.match, shared))
  return { value: String(behind), ...(peer.acknowledged && !peer.lost ? {} : { warn: true }) }
}

/** The last index up to which two logs are known to be the same: entries of one index and term are, and all before them (§5.3). */
function sharedEnd(one: RaftStatus, other: RaftStatus): number {
  const [terms, others] = [termsOf(one), termsOf(other)]
  for (let index = Math.min(one.last, other.last); index > one.commit; index--) {
    const term = terms.get(index)
    if (term === undefined) break
    if (term === others.get(index)) return index
  }
  return Math.min(one.commit, other.last)
}

function termsOf({ tail, last }: RaftStatus): ReadonlyMap<number, number> {
  const terms = tail.flatMap(([term, count]) => Array.from({ length: count }, () => term))
  return new Map(terms.map((term, at) => [last - terms.length + 1 + at, term]))
}

function stripOf({ tail, last, commit }: RaftStatus): LogStrip {
  const shown = tail.reduce((sum, [, count]) => sum + count, 0)
  return { from: last - shown + 1, runs: tail, last, commit }
}
