/** What a node is waiting for, and which quorums it has reached. Nodes report it only in slow motion, where the screen draws it. */

/** Both times are on the node's own clock. */
export interface ElectionTimer {
  readonly leftMs: number
  /** The longest timeout that the node can choose, which is the scale of the timer's bar. */
  readonly maxMs: number
}

/** A read or write at its coordinator. */
export interface QuorumProgress {
  /** The operation and its key: `put cart`. */
  readonly request: string
  readonly quorum: 'R' | 'W'
  readonly needed: number
  /** The nodes whose replies count: `n2`, or `n4 for n1` if n4 is a fallback node. */
  readonly replies: readonly string[]
  /** Whether the coordinator has stopped waiting, with or without a quorum. */
  readonly isDecided: boolean
}

/** The nodes whose replies decided a request or an election. Later replies do not count. */
export interface ReachedQuorum {
  readonly kind: 'write' | 'read' | 'vote'
  /** Absent if the quorum is not about one key. */
  readonly key?: string
  readonly label: string
  /** Empty if the request has found no quorum. */
  readonly members: readonly string[]
  /** The time since the decision. The nodes' clocks have no common origin, so only ages can be compared. */
  readonly ageMs: number
}

export interface NodeProgress {
  readonly reachedQuorums?: readonly ReachedQuorum[]
  readonly electionTimer?: ElectionTimer
  readonly quorums?: readonly QuorumProgress[]
}
