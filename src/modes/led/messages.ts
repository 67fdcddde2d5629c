/**
 * What clients and nodes say to each other where one node decides. One-way datagrams that repeat what they answer: any may be lost, delayed,
 * doubled or reordered, and none is paired with another.
 */
import type { EndpointId, Facts } from '../../machine/contract.ts'
import type { OperationValue } from '../limits.ts'
import { flag, isCount, listOf, maybe, messageParser, name, node, oneOf, optional, type Shape, text } from './shapes.ts'

export type ClientMessage =
  | { readonly type: 'open'; readonly request: string; readonly attempt: number }
  | {
      readonly type: 'write'
      readonly request: string
      /** Grows with every message of the session, over all its requests: copies of one datagram share it. */
      readonly attempt: number
      /**
       * The life of the node that this attempt is meant for; 0 if the client does not know it yet. No other life may run it: one
       * that came before may have, and a later one cannot know.
       */
      readonly life: number
      readonly session: number
      readonly serial: number
      readonly f: string
      readonly key: string
      readonly value: OperationValue
      /** The newest token of a lock, `printer:33`, without which it does not happen. */
      readonly fence?: string
      /** The client's own name for what it does, where the store is cut into parts that move. */
      readonly op?: string
    }
  /** `seen`: the position in the log up to which this client has seen what it wrote and read. An answer from before it would be old news. */
  | { readonly type: 'read'; readonly request: string; readonly attempt: number; readonly key: string; readonly seen?: Seen }
  /** What people ask of the cluster itself. It begins only while the term and the configuration are those that it names. */
  | {
      readonly type: 'change'
      readonly request: string
      readonly attempt: number
      readonly f: string
      readonly node: EndpointId
      /** join: it is to stay a learner. */
      readonly standby: boolean
      readonly term: number
      readonly index: number
    }

export interface Seen {
  readonly term: number
  readonly index: number
}

/** `waiting`: ask again in a while. `ask-again`: at once, with the term and the index that came with this. `slow`: it may take for ever. */
export type ChangeState = 'done' | 'waiting' | 'ask-again' | 'refused' | 'slow'
const STATES: readonly ChangeState[] = ['done', 'waiting', 'ask-again', 'refused', 'slow']

export interface ChangeAnswer {
  readonly state: ChangeState
  /** For people; empty when it is done. */
  readonly why: string
}

export const REFUSALS = [
  'no-leader',
  /** It is the one that decides, and may not answer now. */
  'no-lease',
  'overloaded',
  'too-large',
  'stepped-down',
  'other-life',
  'handing-over',
] as const
export type RefusalCode = (typeof REFUSALS)[number]

/** What a node tells a client. The hint who leads carries its term, so that an older hint loses. */
export type NodeReply =
  | {
      readonly type: 'reply'
      readonly request: string
      /** The first attempt that came to the node that answers: earlier ones were lost, and later ones waited with it. */
      readonly heard: number
      /** `ok`; `expired`: there is no such session; otherwise the store's word for why nothing was changed: `conflict held`. */
      readonly status: string
      /** get: the value; add, mul, append: the new value; cas conflict: what was there; open: null. */
      readonly value: string | null
      /** The store's sentence on a refusal, where its word does not say all. */
      readonly why?: string
      readonly facts?: Facts
      /** For open: the session. */
      readonly session: number
      readonly term: number
      readonly leader: EndpointId | null
      /** Of the node that answers. */
      readonly life: number
      /** The log of the node that answers went so far, where reads may come from a copy that is behind. */
      readonly at?: Seen
    }
  | {
      readonly type: 'refusal'
      readonly request: string
      readonly attempt: number
      readonly code: RefusalCode
      /** True: this attempt will certainly never take effect. */
      readonly definite: boolean
      readonly term: number
      readonly leader: EndpointId | null
      readonly life: number
      /** Who belongs to the cluster, as far as this node knows: its clients may know only those of an earlier time. */
      readonly nodes?: readonly EndpointId[]
    }
  | (ChangeAnswer & {
      readonly type: 'change-reply'
      readonly request: string
      readonly attempt: number
      readonly term: number
      readonly index: number
      /** With `refused`: no attempt of this request that named this term has begun the change, and none ever will. */
      readonly neverBegun?: boolean
    })

const MOST_FACTS = 20
const MOST_NODES = 1_000
const facts = (value: unknown): boolean =>
  typeof value === 'object' &&
  value !== null &&
  Object.values(value).length <= MOST_FACTS &&
  Object.values(value).every((fact) => text(fact) || Number.isFinite(fact))
const operand = maybe((value) => text(value) || (Array.isArray(value) && value.length === 2 && value.every(maybe(text))))
const seen = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && 'term' in value && 'index' in value && isCount(value.term) && isCount(value.index)

export const CLIENT_SHAPES: Readonly<Record<(ClientMessage | NodeReply)['type'], Shape>> = {
  open: { request: name, attempt: isCount },
  write: {
    request: name,
    attempt: isCount,
    life: isCount,
    session: isCount,
    serial: isCount,
    f: name,
    key: text,
    value: operand,
    fence: optional(text),
    op: optional(name),
  },
  read: { request: name, attempt: isCount, key: text, seen: optional(seen) },
  change: { request: name, attempt: isCount, f: name, node, standby: flag, term: isCount, index: isCount },
  reply: {
    request: name,
    heard: isCount,
    status: name,
    value: maybe(text),
    why: optional(text),
    facts: optional(facts),
    session: isCount,
    term: isCount,
    leader: maybe(name),
    life: isCount,
    at: optional(seen),
  },
  refusal: {
    request: name,
    attempt: isCount,
    code: oneOf(REFUSALS),
    definite: flag,
    term: isCount,
    leader: maybe(name),
    life: isCount,
    nodes: optional(listOf(node, MOST_NODES)),
  },
  'change-reply': {
    request: name,
    attempt: isCount,
    state: oneOf(STATES),
    why: text,
    term: isCount,
    index: isCount,
    neverBegun: optional(flag),
  },
}

const { reply, refusal, 'change-reply': changed } = CLIENT_SHAPES

export const parseReply = messageParser<NodeReply>({ reply, refusal, 'change-reply': changed })
