/** How the lab sees a Raft cluster: the subjects of `expect`, the status line's facts, and events in words. */
import type { EndpointId } from '../../machine/contract.ts'
import { some } from '../../machine/ids.ts'
import type { Concern, NodeView, SubjectSpec, Summary } from '../mode.ts'
import type { RaftStatus } from './inspect.ts'
import { Membership } from './membership.ts'
import { quorumOf } from './quorum.ts'

/** Older statuses say nothing about now. */
export const FRESH_MS = 1_500

export type Seen = NodeView & { readonly status: RaftStatus }

export function statusOf(view: NodeView | undefined): RaftStatus | null {
  return readStatus(view?.status)
}

/** What a node counts in its own words since it started: `metric(lease-reads)`. Nothing of a node that says nothing. */
export function counters(status: unknown): Readonly<Record<string, number>> {
  const said = readStatus(status)
  return said === null ? {} : { 'lease-reads': said.leaseReads }
}

export function readStatus(status: unknown): RaftStatus | null {
  return typeof status === 'object' && status !== null && 'role' in status && 'term' in status ? (status as RaftStatus) : null
}

function fresh(nodes: readonly NodeView[]): readonly Seen[] {
  return nodes.flatMap((node) => {
    const status = statusOf(node)
    return status !== null && node.state === 'live' && node.statusAgeMs <= FRESH_MS ? [{ ...node, status }] : []
  })
}

function leaders(nodes: readonly NodeView[]): readonly Seen[] {
  return fresh(nodes).filter((node) => node.status.role === 'leader')
}

/** The leader of the highest term: an old one may not know yet that it was replaced. */
export function leaderOf(nodes: readonly NodeView[]): Seen | null {
  return leaders(nodes).reduce<Seen | null>((best, node) => (best === null || node.status.term > best.status.term ? node : best), null)
}

function highestTerm(nodes: readonly NodeView[]): number | null {
  const terms = fresh(nodes).map((node) => node.status.term)
  return terms.length === 0 ? null : Math.max(...terms)
}

/** Who belongs to the cluster, by the log that would win an election (§5.4.1), and so decides it; null while no node has said. */
export function membershipOf(nodes: readonly NodeView[]): Membership | null {
  const told = nodes.flatMap((node) => statusOf(node) ?? statusOf({ ...node, status: node.lastStatus }) ?? [])
  const [best] = told.sort((a, b) => b.lastTerm - a.lastTerm || b.last - a.last)
  return best === undefined ? null : new Membership(best)
}

/** As the leader knows it, or whoever is there. */
function countOf(read: (status: RaftStatus) => number | null): SubjectSpec['read'] {
  return (nodes) => {
    const knowing = leaderOf(nodes) ?? fresh(nodes)[0]
    return knowing === undefined ? null : read(knowing.status)
  }
}

/** A follower that does not vote is a learner or an outsider. */
export function roleOf(status: RaftStatus, id: EndpointId, nodes: readonly NodeView[]): string {
  if (status.role !== 'follower') return status.role
  // A removed server may never hear of its removal, so the newest log among those that it takes for members decides.
  const own = new Membership(status)
  const isRemoved = membershipOf(nodes.filter((node) => own.has(node.id)))?.has(id) === false
  if (isRemoved) return 'outsider'
  return status.standing === 'voter' ? status.role : status.standing
}

type ReadNode = (status: RaftStatus, id: EndpointId, nodes: readonly NodeView[]) => string | number | null

function aboutNode(name: string, help: string, read: ReadNode): SubjectSpec {
  return {
    name,
    args: 'node',
    help,
    read: (nodes, id) => {
      const node = nodes.find((one) => one.id === id)
      // What a sleeping node said last is not what it would say.
      const status = node?.state === 'live' ? statusOf(node) : null
      return node === undefined || status === null ? null : read(status, node.id, nodes)
    },
  }
}

export const subjects: readonly SubjectSpec[] = [
  { name: 'leader', args: 'none', help: 'the leader of the highest term', read: (nodes) => leaderOf(nodes)?.id ?? null },
  { name: 'leaders', args: 'none', help: 'how many nodes believe they lead', read: (nodes) => leaders(nodes).length },
  { name: 'term', args: 'none', help: 'the highest term', read: highestTerm },
  {
    name: 'members',
    args: 'none',
    help: 'how many nodes the configuration has, as the leader knows it',
    read: countOf(({ members }) => members),
  },
  {
    name: 'voters',
    args: 'none',
    help: 'how many of them vote; none while that changes',
    read: countOf(({ voters, outgoing }) => (outgoing.length > 0 ? null : voters.length)),
  },
  { name: 'learners', args: 'none', help: 'how many get the log and do not vote', read: countOf(({ learners }) => learners.length) },
  aboutNode('role', 'follower, pre-candidate, candidate or leader; learner; outsider, which is no member', roleOf),
  aboutNode('first', 'the index of the first entry in the log; what came before is in a snapshot', (status) => status.first),
  aboutNode('last', 'the index of the last entry', (status) => status.last),
  aboutNode('commit', 'the commit index', (status) => status.commit),
  aboutNode('applied', 'the last entry applied', (status) => status.applied),
  aboutNode('uncommitted', 'entries after the commit index', (status) => status.uncommitted),
  aboutNode('snapshot', 'the last entry that its newest snapshot covers; 0 without one', (status) => status.snapshot),
  aboutNode('vote', 'whom it voted for in its term', (status) => status.vote),
]

export function summarize(nodes: readonly NodeView[]): Summary {
  const leader = leaderOf(nodes)
  const voters = membershipOf(nodes)?.voters.length ?? 0
  return {
    leader: leader?.id ?? null,
    term: leader?.status.term ?? highestTerm(nodes),
    concern: concernOf(leader),
    ...(voters > 0 && { tolerates: voters - quorumOf(voters) }),
  }
}

function concernOf(leader: Seen | null): Concern {
  if (leader === null) return { kind: 'unclear', why: 'there is no leader now' }
  const { peers } = leader.status
  const unheard = peers.filter((peer) => !peer.acknowledged).map((peer) => peer.id)
  if (unheard.length > 0) return { kind: 'degraded', why: `leader does not hear ${some(unheard)}`, nodes: unheard }
  const lost = peers.filter((peer) => peer.lost).map((peer) => peer.id)
  const fate = lost.length === 1 ? 'lost its disk and does not count' : 'lost their disks and do not count'
  if (lost.length > 0) return { kind: 'degraded', why: `${some(lost)} ${fate}` }
  const { rising } = new Membership(leader.status)
  if (rising.length > 0)
    return { kind: 'degraded', why: `${some(rising)} ${rising.length === 1 ? 'learns and does' : 'learn and do'} not vote yet` }
  // Until it is over, majorities of the old voters and of the new ones are needed.
  if (leader.status.outgoing.length > 0) return { kind: 'unclear', why: 'the voters are changing' }
  // Nobody has answered it yet, and clients were answered by nobody while there was no leader.
  const isNew = peers.some((peer) => peer.ackAgeMs === null)
  return isNew ? { kind: 'none', settling: `${leader.id} has just become leader` } : { kind: 'none' }
}

type Event = { readonly type: string; readonly [field: string]: unknown }

/** Null: not worth a line. */
const WORDS: Readonly<Record<string, (node: EndpointId, event: Event) => string | null>> = {
  'election-started': (node, { term }) => `${node} asked for votes in term ${term}`,
  'became-leader': (node, { term }) => `${node} became leader, term ${term}`,
  'stepped-down': (node, { term, why }) => `${node} stepped down, term ${term}: ${why}`,
  'entries-overwritten': (node, { from, count, byTerm, leader, write, writes }) =>
    write === undefined
      ? `${node} deleted ${plural(count)} from ${from} on, never committed: the leader of term ${byTerm} has others there`
      : `${node} deleted ${quoted(write, writes)}: not committed, and leader ${leader} lacks it`,
  'committed-late': (node, { write, writes }) => `${node} committed ${quoted(write, writes)}: a majority has it on disk`,
  'session-expired': (node, { session, client }) => `${node} let session ${session} of ${client} expire`,
  'lost-disk': (node) => `${node} lost its disk: it neither votes nor counts until the others have taken it in anew`,
  'follower-lost-log': (node, { follower, had }) => `${node} sees that ${follower} lost its log: it had ${plural(had)}`,
  'two-leaders': (node, { term, other }) => `${node} and ${other} both lead term ${term}`,
  // Each node takes one at about the same entry: one of them stands for all.
  'snapshot-taken': (node, { index, bytes, leads }) =>
    leads === true ? `${node} wrote a snapshot of its store up to entry ${index}, ${sizeOf(bytes)}, as every node does` : null,
  'snapshot-sent': (node, { to, index }) => `${node} sent ${to} a snapshot up to entry ${index}: the log begins later than ${to} needs`,
  'snapshot-installed': (node, { index, from }) =>
    `${node} took the snapshot of ${from} up to entry ${index} in the place of its own store`,
  'transfer-began': (node, { to }) => `${node} hands over to ${to}`,
  'transfer-given-up': (node, { to }) => `${node} leads on: ${to} did not take over in time`,
  'members-changed': (_node, { words }) => `members: ${words}`,
  'setting-refused': (node, { name, why }) => `${node} refused ${name}: ${why}`,
}

function quoted(write: unknown, writes: unknown): string {
  return writes === 1 ? `"${write}"` : `"${write}" and ${Number(writes) - 1} more`
}

function plural(count: unknown): string {
  return count === 1 ? '1 entry' : `${count} entries`
}

function sizeOf(bytes: unknown): string {
  const size = Number(bytes)
  return size < 1_000 ? `${size} bytes` : `${Math.round(size / 1_000)} kB`
}

export function describe(node: EndpointId, event: Event): string | null {
  return WORDS[event.type]?.(node, event) ?? null
}
