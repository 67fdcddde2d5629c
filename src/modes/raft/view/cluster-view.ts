/** How the lab presents a Raft cluster: the values that `expect` can test, the status line summary, and event descriptions. */

import { abbreviateIds } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId, MachineEvent } from '../../../protocol/machine.ts'
import type { ClusterSummary, HealthConcern, NodeView, SubjectSpec } from '../../../protocol/mode.ts'
import { clusterSubject } from '../../../protocol/mode-subjects.ts'
import { formatEntryCount, nodeSubjectBuilder, statusWith, withFreshStatus } from '../../shared/node-status-readers.ts'
import { Membership } from '../membership/membership.ts'
import { quorumSize } from '../membership/quorum.ts'
import type { RaftStatus } from './node-queries.ts'

export type RaftNodeView = NodeView & { readonly status: RaftStatus }

export function raftStatusOf(view: NodeView | undefined): RaftStatus | null {
  return asRaftStatus(view?.status)
}

/** Returns a node's counters since its start, which expressions such as `metric(lease-reads)` read. Empty if the node has no status. */
export function raftCounters(status: unknown): Readonly<Record<string, number>> {
  const raftStatus = asRaftStatus(status)
  return raftStatus === null ? {} : { 'lease-reads': raftStatus.leaseReads }
}

export const asRaftStatus = statusWith<RaftStatus>('role', 'term')

function freshNodes(nodes: readonly NodeView[]): readonly RaftNodeView[] {
  return withFreshStatus(nodes, asRaftStatus)
}

function leaders(nodes: readonly NodeView[]): readonly RaftNodeView[] {
  return freshNodes(nodes).filter((node) => node.status.role === 'leader')
}

/** Returns the leader with the highest term, since a deposed leader may not know yet that it was replaced. */
export function findRaftLeader(nodes: readonly NodeView[]): RaftNodeView | null {
  return leaders(nodes).reduce<RaftNodeView | null>(
    (best, node) => (best === null || node.status.term > best.status.term ? node : best),
    null,
  )
}

function highestTerm(nodes: readonly NodeView[]): number | null {
  const terms = freshNodes(nodes).map((node) => node.status.term)
  return terms.length === 0 ? null : Math.max(...terms)
}

/** Returns the cluster's membership according to the most up-to-date log (Raft paper §5.4.1); null if no node has reported. */
export function clusterMembershipOf(nodes: readonly NodeView[]): Membership | null {
  const statuses = nodes.flatMap((node) => raftStatusOf(node) ?? raftStatusOf({ ...node, status: node.lastStatus }) ?? [])
  const [best] = statuses.sort((a, b) => b.lastTerm - a.lastTerm || b.last - a.last)
  return best === undefined ? null : new Membership(best)
}

function clusterSubjectReader(read: (status: RaftStatus) => number | null): (nodes: readonly NodeView[]) => number | null {
  return (nodes) => {
    const source = findRaftLeader(nodes) ?? freshNodes(nodes)[0]
    return source === undefined ? null : read(source.status)
  }
}

export function displayRoleOf(status: RaftStatus, id: EndpointId, nodes: readonly NodeView[]): string {
  if (status.role !== 'follower') return status.role
  // A removed node may never learn of its removal. So take the nodes that it believes to be members, and use the configuration of the one
  // with the most up-to-date log.
  const own = new Membership(status)
  const isRemoved = clusterMembershipOf(nodes.filter((node) => own.has(node.id)))?.has(id) === false
  if (isRemoved) return 'outsider'
  return status.standing === 'voter' ? status.role : status.standing
}

const nodeSubject = nodeSubjectBuilder(asRaftStatus)

export const raftSubjects: readonly SubjectSpec[] = [
  clusterSubject('leader', 'the leader of the highest term', (nodes) => findRaftLeader(nodes)?.id ?? null),
  clusterSubject('leaders', 'how many nodes consider themselves leader', (nodes) => leaders(nodes).length),
  clusterSubject('term', 'the highest term', highestTerm),
  clusterSubject(
    'members',
    'how many nodes the configuration has, as the leader knows it',
    clusterSubjectReader(({ members }) => members),
  ),
  clusterSubject(
    'voters',
    'how many members vote; has no value while the voters change',
    clusterSubjectReader(({ voters, outgoing }) => (outgoing.length > 0 ? null : voters.length)),
  ),
  clusterSubject(
    'learners',
    'how many members receive the log but do not vote',
    clusterSubjectReader(({ learners }) => learners.length),
  ),
  {
    ...nodeSubject('role', 'follower, pre-candidate, candidate, leader, learner, or outsider (not a member)', displayRoleOf),
    values: ['follower', 'pre-candidate', 'candidate', 'leader', 'learner', 'outsider'],
  },
  nodeSubject('term', 'the current term of the node', (status) => status.term),
  nodeSubject('first', 'the index of the first entry in the log; earlier entries are in a snapshot', (status) => status.first),
  nodeSubject('last', 'the index of the last entry', (status) => status.last),
  nodeSubject('commit', 'the commit index', (status) => status.commit),
  nodeSubject('applied', 'the last entry applied', (status) => status.applied),
  nodeSubject('uncommitted', 'entries after the commit index', (status) => status.uncommitted),
  nodeSubject('snapshot', 'the last entry that its newest snapshot covers; 0 without one', (status) => status.snapshot),
  nodeSubject('vote', 'the candidate that the node voted for in its current term', (status) => status.vote),
]

export function summarizeRaft(nodes: readonly NodeView[]): ClusterSummary {
  const leader = findRaftLeader(nodes)
  const voters = clusterMembershipOf(nodes)?.voters.length ?? 0
  return {
    leader: leader?.id ?? null,
    term: leader?.status.term ?? highestTerm(nodes),
    concern: concernOf(leader),
    ...(voters > 0 && { tolerates: voters - quorumSize(voters) }),
  }
}

function concernOf(leader: RaftNodeView | null): HealthConcern {
  if (leader === null) return { kind: 'unclear', why: 'there is no leader now' }
  const { peers } = leader.status
  const unresponsive = peers.filter((peer) => !peer.acknowledged).map((peer) => peer.id)
  if (unresponsive.length > 0) return { kind: 'degraded', why: `leader cannot reach ${abbreviateIds(unresponsive)}`, nodes: unresponsive }
  const lost = peers.filter((peer) => peer.lost).map((peer) => peer.id)
  const lostText = lost.length === 1 ? 'lost its disk and does not count' : 'lost their disks and do not count'
  if (lost.length > 0) return { kind: 'degraded', why: `${abbreviateIds(lost)} ${lostText}` }
  const { promotable } = new Membership(leader.status)
  if (promotable.length > 0)
    return {
      kind: 'degraded',
      why: `${abbreviateIds(promotable)} ${promotable.length === 1 ? 'is a learner and does' : 'are learners and do'} not vote yet`,
    }
  // Joint consensus needs majorities of both the old and the new voters.
  if (leader.status.outgoing.length > 0) return { kind: 'unclear', why: 'the voters are changing' }
  // Until every follower has replied to a leader, report the cluster as still settling: its clients have only just regained a leader.
  const isNew = peers.some((peer) => peer.ackAgeMs === null)
  return isNew ? { kind: 'none', settling: `${leader.id} has just become leader` } : { kind: 'none' }
}

/** Formatters by event type. A formatter returns null if the event should not be shown. */
const EVENT_FORMATTERS: Readonly<Record<string, (node: EndpointId, event: MachineEvent) => string | null>> = {
  'election-started': (node, { term }) => `${node} asked for votes in term ${term}`,
  'became-leader': (node, { term }) => `${node} became leader, term ${term}`,
  'stepped-down': (node, { term, why }) => `${node} stepped down, term ${term}: ${why}`,
  'entries-overwritten': (node, { from, count, byTerm, leader, write, writes }) =>
    write === undefined
      ? `${node} deleted ${formatEntryCount(count)} from index ${from} on (uncommitted): the leader of term ${byTerm} has different ones`
      : `${node} deleted ${formatWrites(write, writes)}: not committed, and leader ${leader} lacks it`,
  'committed-late': (node, { write, writes }) => `${node} committed ${formatWrites(write, writes)}: a majority has it on disk`,
  'session-expired': (node, { session, client }) => `${node} let session ${session} of ${client} expire`,
  'lost-disk': (node) => `${node} lost its disk: it neither votes nor counts until the others have readmitted it`,
  'follower-lost-log': (node, { follower, had }) => `${node} sees that ${follower} lost its log: it had ${formatEntryCount(had)}`,
  'two-leaders': (node, { term, other }) => `${node} and ${other} both lead term ${term}`,
  // All nodes snapshot at about the same index, so show only the leader's event.
  'snapshot-taken': (node, { index, bytes, leads }) =>
    leads === true ? `${node} wrote a snapshot of its store up to entry ${index}, ${formatSize(bytes)}, as every node does` : null,
  'snapshot-sent': (node, { to, index }) => `${node} sent ${to} a snapshot up to entry ${index}: ${to} needs compacted entries`,
  'snapshot-installed': (node, { index, from }) => `${node} replaced its store with the snapshot from ${from} (entries up to ${index})`,
  'transfer-began': (node, { to }) => `${node} hands leadership over to ${to}`,
  'transfer-given-up': (node, { to }) => `${node} stays leader: ${to} did not take over in time`,
  'members-changed': (_node, { words }) => `members: ${words}`,
  'setting-refused': (node, { name, why }) => `${node} refused the setting ${name}: ${why}`,
}

function formatWrites(write: unknown, writes: unknown): string {
  return writes === 1 ? `"${write}"` : `"${write}" and ${Number(writes) - 1} more`
}

function formatSize(bytes: unknown): string {
  const size = Number(bytes)
  return size < 1_000 ? `${size} bytes` : `${Math.round(size / 1_000)} kB`
}

export function describeRaftEvent(node: EndpointId, event: MachineEvent): string | null {
  return EVENT_FORMATTERS[event.type]?.(node, event) ?? null
}
