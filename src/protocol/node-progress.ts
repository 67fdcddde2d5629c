/** What a node is waiting for. Nodes report it only in slow motion, where the screen draws it. */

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

export interface NodeProgress {
  readonly electionTimer?: ElectionTimer
  readonly quorums?: readonly QuorumProgress[]
}
