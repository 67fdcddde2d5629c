/** Plain data that a mode provides for display, such as status rows, logs and shards. The views that render it know no protocol. */
import type { ClusterInspector, NodeView } from './cluster-view.ts'
import type { EndpointId, MachineEvent, ResultFacts } from './machine.ts'

/** A node's role in mode-independent terms: `lead` for a leader, `seek` for a candidate, `plain` for other members, `none` if unknown. */
export type RoleClass = 'lead' | 'seek' | 'plain' | 'none'

/** The tail of a replicated log for display, as runs of consecutive entries with the same term, oldest first. It starts at index `from`. */
export interface LogStrip {
  readonly from: number
  readonly runs: readonly (readonly [term: number, count: number])[]
  readonly last: number
  readonly commit: number
  /** The log's name, if the cluster has several independent logs. */
  readonly name?: string
  /** What the newest entries hold, such as `no-op` or `city=Oslo`, oldest first. They end at index `last`. Absent if not reported. */
  readonly labels?: readonly string[]
  /** In a leader's log: the index up to which it knows each follower's log to match. */
  readonly matches?: readonly (readonly [follower: EndpointId, index: number])[]
}

/** The name of the fact with the running N, R and W. */
export const QUORUMS_FACT = 'quorums'

export interface StatusFact {
  readonly name: string
  readonly value: string
  /** Words for a newcomer, which the header shows instead of the name and the value. If empty, it leaves the fact out. */
  readonly phrase?: string
  /** Whether to highlight the value as a warning. */
  readonly warn?: true
}

/** How many of the voters have granted a candidate their vote, its own included. */
export interface VoteCount {
  readonly granted: number
  readonly voters: number
  /** Whether they have only said that they would. */
  readonly isPreVote: boolean
}

export interface NodeStatusRow {
  /** The mode's name for the role: `leader`, `follower`, `member`; null while unknown. */
  readonly role: string | null
  readonly weight: RoleClass
  /** The status row's columns after the role, always in the same order, such as term, last, commit, applied and lag. */
  readonly facts: readonly StatusFact[]
  readonly strip: LogStrip | null
  /** How many writes the node keeps for each replica that it could not reach. Absent if there are none. */
  readonly hints?: readonly (readonly [replica: EndpointId, count: number])[]
  /** Set if another node knows of a membership change that gossip has not yet brought to this one. */
  readonly hasOldMap?: true
  /** Present while the node stands for election. */
  readonly votes?: VoteCount
}

/** Which node owns each partition of a hash ring. `owners[i]` is the index in `nodes` of partition i's first replica. */
export interface RingLayout {
  readonly nodes: readonly EndpointId[]
  readonly owners: readonly number[]
  /** How many connected members a side of a network partition needs, to reach the write quorum of every key. */
  readonly writeSideSize?: number
  /** Each partition's share of the ring. Absent if they are equal. */
  readonly widths?: readonly number[]
}

/** The nodes that should hold a key (`homes`, coordinator first), and the fallback nodes that now stand in for some of them. */
export interface KeyReplicas {
  readonly homes: readonly EndpointId[]
  readonly fallbacks: readonly EndpointId[]
  /** The key's index in `RingLayout.owners`. Absent if it is not known, as without a ring. */
  readonly partition?: number
}

/** An entry of a vector clock that is not the name of its node, such as `n3.2` for n3. */
export interface ActorAlias {
  readonly actor: string
  readonly node: EndpointId
}

/** One version of a key on one node. */
export interface StoredVersion {
  /** Null for a tombstone. */
  readonly value: string | null
  /** The write that made it, such as `(n1,2)`. */
  readonly dot: string
  /** Its vector clock, or that of the node's whole copy if versions have none of their own. */
  readonly clock: string
  /** The first alias in `dot` and `clock`. */
  readonly alias?: ActorAlias
  /** Set if `clock` is the version's own. */
  readonly hasOwnClock?: true
  /** Set if the last writer wins: the coordinator's wall clock at the write, which decides instead of `dot` and `clock`. */
  readonly wallMs?: number
  /** `hint` if the node keeps it for a replica. */
  readonly from: 'own' | 'hint'
  /** In the first version of a truncated list: the number of versions before it. */
  readonly older?: number
}

/** The assignment of shards to replica groups. */
export interface ShardLayout {
  readonly groups: readonly { readonly name: string; readonly nodes: readonly EndpointId[] }[]
  /** The index of each shard's group, by shard number. */
  readonly owners: readonly number[]
  /** The shards that still have to move, each with the index of its destination group. */
  readonly moving: readonly (readonly [part: number, to: number])[]
}

/** The progress of a job that is split into tasks. */
export interface JobProgress {
  /** A one-line summary: `count: 3 of 5 tasks done`. */
  readonly about: string
  readonly tasks: readonly TaskProgress[]
  /** Rows of text that are shown instead of the list of tasks, for a job that has too many tasks to list. */
  readonly grid?: readonly ViewLine[]
}

export interface TaskProgress {
  /** The task's kind and number: `map 3`. */
  readonly name: string
  /** The task's state. `lost` means that it was started or finished, but has to run again. */
  readonly state: 'waits' | 'runs' | 'done' | 'lost'
  /** The task's attempts, oldest first. */
  readonly attempts: readonly (readonly [node: EndpointId, state: 'running' | 'done' | 'lost'])[]
  /** The nodes that hold the task's input. */
  readonly from: readonly EndpointId[]
}

/** Why an invariant could not be judged. */
export interface SkipReason {
  readonly code:
    | 'never-quiet'
    | 'no-answer'
    | 'state-too-large'
    | 'asleep'
    | 'down'
    | 'unreadable-disk'
    | 'client-ended'
    | 'too-many-events'
    | 'events-lost'
    | 'resumed'
    | 'rule-too-slow'
    | 'reads-clock'
  readonly why: string
}

/** A client's write, as a node's log has it. One without a key, such as the opening of a session, is not in the history. */
export interface LoggedWrite {
  readonly client: EndpointId
  readonly f: string
  readonly key: string | null
  readonly value: unknown
}

/** A field of a process, or an event that it emitted, which a broken rule has read. */
export interface RuleStateRow {
  readonly process: EndpointId
  /** Such as `disk.term`, or `emitted`. */
  readonly what: string
  readonly value: string
}

/** What a rule knows about its violation, besides a sentence. */
export interface ViolationDetails {
  /** Some or all of the writes that the violation concerns. */
  readonly writes?: readonly LoggedWrite[]
  readonly state?: readonly RuleStateRow[]
  /** The setting that explains the violation by the value with which the run began, and one sentence on what it did. */
  readonly blamed?: { readonly setting: string; readonly effect: string }
}

export interface InvariantRow {
  readonly name: string
  /** Whether the invariant has held so far; null if there is nothing to check yet. */
  readonly holds: boolean | null
  /** The evidence of a violation, or a summary of what was checked. */
  readonly why: string
  /** How often the invariant has been judged. The event `invariants` lacks this member and those below. */
  readonly observations?: number
  /** Set if the latest attempt to judge the invariant failed. `holds` then covers only the run up to an earlier moment. */
  readonly skipped?: SkipReason
  readonly details?: ViolationDetails
}

export interface WriteAnswer {
  readonly node?: EndpointId
  readonly facts?: ResultFacts
}

/** Checks invariants on a running cluster from the nodes' reports, in bounded memory. Once violated, an invariant stays violated. */
export interface InvariantWatch {
  checkStatuses(nodes: readonly NodeView[]): void
  onEvent(node: EndpointId, event: MachineEvent): void
  /** Queries the nodes for extra data, to check invariants that cannot be checked from their regular status reports. */
  poll?(cluster: ClusterInspector, purpose?: 'sample' | 'check'): Promise<void>
  rows(): readonly InvariantRow[]
  /** Whether the nodes have reported that they discarded the write which got this answer. */
  isDiscarded?(answer: WriteAnswer): boolean
}

export const VIEW_STYLES = ['good', 'warn', 'bad', 'dim', 'strong'] as const

export interface ViewSpan {
  readonly text: string
  readonly style: (typeof VIEW_STYLES)[number]
}

/** A line of the view that a mode draws itself: plain text, or parts of which some have a style. */
export type ViewLine = string | readonly (string | ViewSpan)[]

export function plainTextOf(line: ViewLine): string {
  return typeof line === 'string' ? line : line.map((part) => (typeof part === 'string' ? part : part.text)).join('')
}
