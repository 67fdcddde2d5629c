/** The state of a Chord node, and the messages between nodes. */
import { type Id, type Me, type Op, protocol } from 'splitbrain/protocol'
import type { Peer } from './identifiers.ts'

/** The mean time between two rounds. In each round a node resends its open questions, stabilises, and refreshes a finger. */
export const ROUND_MS = 200

/** `id` pairs an answer with its question. A node outside the ring answers every question with `absent`. */
export type Message =
  | { type: 'get-pointers'; id: string }
  | { type: 'pointers'; id: string; peer: Peer; successors: Peer[]; predecessor: Peer | null }
  | { type: 'busy'; id: string }
  | { type: 'absent'; id: string }
  | { type: 'notify'; peer: Peer }
  // `background` marks a lookup for a finger or for the health probe. Only the display reads it.
  | { type: 'route'; id: string; key: number; avoid: Id[]; background?: true }
  | { type: 'routed'; id: string; hop: Hop | null; background?: true }

/** A node's answer in a lookup: the key's owner, or else a node that is closer to the key. */
export type Hop = { peer: Peer; isOwner: boolean }

/** An open question. `waitedMs` grows with each round and not with the clock, so that a node's own pause makes it suspect nobody. */
export type Question = { id: string; to: Id; waitedMs: number }

/** A step that reads another node's pointers, and then changes this node's successor list. */
export type Step = Question & { kind: 'join' | 'successor' | 'candidate' }

export type Purpose =
  { kind: 'client'; op: Op } | { kind: 'survey'; op: Op; done: number; hops: number } | { kind: 'finger'; index: number } | { kind: 'join' }

/** `path` begins at the first node asked, and ends at the one being asked. `avoid` lists the nodes that did not answer. */
export type Lookup = { purpose: Purpose; key: number; path: Id[]; avoid: Id[]; waitedMs: number; ageMs: number }

/** `id` is that of the operation. It tells the checker which `resolved` event belongs to the answer. */
export type LookupResult = { id: string; key: number; owner: Peer; path: Id[] }
export type SurveyResult = { lookups: number; mean: number }

export const nodeState = {
  disk: {
    /** The node's identifier, or -1 before its first start. */
    id: -1,
    /** Empty while the node is outside the ring. Zave pads a list that has lost an entry; here it is shorter instead. */
    successors: [] as Peer[],
    predecessor: null as Peer | null,
    /** Set while the node tries to join. Without a seed, it tries random nodes. */
    joining: null as { seed: Id | null } | null,
    /** Whether the node has ever left the ring or lost its disk. Only the checks read this. */
    hasLeft: false,
  },
  memory: {
    fingers: [] as (Peer | null)[],
    nextFinger: 0,
    step: null as Step | null,
    /** The question whether the predecessor is alive, with the node that replaces it if it is not. */
    predecessorCheck: null as (Question & { rival: Peer }) | null,
    lookups: {} as Record<string, Lookup>,
    questions: 0,
    /** The mean number of hops in this node's last survey. */
    meanHops: null as number | null,
    /** The last lookup that this node finished for a client. Only the picture reads it. */
    lastLookup: null as { key: number; path: Id[]; owner: Id } | null,
  },
}

export type Node = Me<Message, typeof nodeState>
export const p = protocol<Message>()

export const isMember = ({ disk }: { disk: typeof nodeState.disk }): boolean => disk.successors.length > 0
export const self = (me: Node): Peer => ({ node: me.id, id: me.disk.id })
export const newQuestionId = (me: Node): string => `${me.incarnation}.${++me.memory.questions}`
