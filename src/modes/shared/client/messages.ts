/**
 * The messages between clients and the nodes of leader-based modes. They may be lost, delayed, duplicated or reordered, so each reply
 * repeats its request's id.
 */
import type { EndpointId, ResultFacts } from '../../../protocol/machine.ts'
import type { OperationValue } from '../../../protocol/size-limits.ts'
import { boolean, isCount, list, type MessageSchema, messageParser, nullable, oneOf, optional } from '../../../util/schema.ts'
import { nameField, nodeIdField, textField } from '../message-field-schemas.ts'

export type ClientMessage =
  | { readonly type: 'open'; readonly request: string; readonly attempt: number }
  | {
      readonly type: 'write'
      readonly request: string
      /** The attempt's number, which increases with every message that the session sends. Duplicates made by the network share it. */
      readonly attempt: number
      /**
       * The incarnation of the node that this attempt is meant for (0 if unknown). Any other incarnation refuses the attempt, because it
       * cannot know whether the attempt has already run.
       */
      readonly life: number
      readonly session: number
      readonly serial: number
      readonly f: string
      readonly key: string
      readonly value: OperationValue
      /** A fencing token such as `printer:33`. The write applies only if this is the lock's newest token. */
      readonly fence?: string
      /** The client's operation id. It lets a retry be recognised even after the key's shard has moved to another group. */
      readonly op?: string
    }
  /**
   * A read request. `seen` is the newest log position that this client has written or read. A replica behind it would return stale data.
   */
  | { readonly type: 'read'; readonly request: string; readonly attempt: number; readonly key: string; readonly seen?: SeenPosition }
  /** A membership change. It starts only if `term` and `index` match the leader's term and configuration index. */
  | {
      readonly type: 'change'
      readonly request: string
      readonly attempt: number
      readonly f: string
      readonly node: EndpointId
      readonly standby: boolean
      readonly term: number
      readonly index: number
    }

export interface SeenPosition {
  readonly term: number
  readonly index: number
}

/**
 * The state of a membership change, as told to the client. `waiting`: poll again later. `ask-again`: retry now with the term and index in
 * the reply. `slow`: the change is taking too long and may never finish, so its outcome is unknown.
 */
export type ChangeState = 'done' | 'waiting' | 'ask-again' | 'refused' | 'slow'
const CHANGE_STATES: readonly ChangeState[] = ['done', 'waiting', 'ask-again', 'refused', 'slow']

export interface ChangeProgress {
  readonly state: ChangeState
  /** Explanation for the user; empty when the change is done. */
  readonly why: string
}

export const REFUSAL_CODES = [
  'no-leader',
  /** The node is the leader, but may not serve without a valid lease. */
  'no-lease',
  'overloaded',
  /** The request would wait too long in the node's queue. The client does not repeat it. */
  'busy',
  'too-large',
  'stepped-down',
  'other-life',
  'handing-over',
] as const
export type RefusalCode = (typeof REFUSAL_CODES)[number]

/** A node's response to a client. A hint about who the leader is comes with that leader's term, so the client can ignore stale hints. */
export type NodeReply =
  | {
      readonly type: 'reply'
      readonly request: string
      /** The number of the request's first attempt that reached this node. Earlier attempts were lost; later ones share this reply. */
      readonly heard: number
      /** `ok`, `expired` (unknown session), or the state machine's failure code, such as `conflict` or `held`. */
      readonly status: string
      /** The value read (get), the new value (add, mul, append), the current value (cas conflict), or null. */
      readonly value: string | null
      /** Explanation of a failure, where the status code is not enough. */
      readonly why?: string
      readonly facts?: ResultFacts
      readonly session: number
      readonly term: number
      readonly leader: EndpointId | null
      /** The sender's incarnation: how many times it has started. */
      readonly life: number
      /** The sender's log position, in modes where a lagging replica may serve reads. */
      readonly at?: SeenPosition
    }
  | {
      readonly type: 'refusal'
      readonly request: string
      readonly attempt: number
      readonly code: RefusalCode
      /** Whether the refused attempt is guaranteed never to take effect. */
      readonly definite: boolean
      readonly term: number
      readonly leader: EndpointId | null
      readonly life: number
      /** The cluster members as this node knows them, since the client's list may be out of date. */
      readonly nodes?: readonly EndpointId[]
    }
  /** The request waits in the node's queue, and need not be repeated for this long. */
  | { readonly type: 'queued'; readonly request: string; readonly attempt: number; readonly doneInUs: number }
  | (ChangeProgress & {
      readonly type: 'change-reply'
      readonly request: string
      readonly attempt: number
      readonly term: number
      readonly index: number
      /** Set on a `refused` reply if no attempt of this request has started the change in this term, and none ever will. */
      readonly neverBegun?: boolean
    })

const MAX_FACTS = 20
const MAX_NODES = 1_000
const isFacts = (value: unknown): boolean =>
  typeof value === 'object' &&
  value !== null &&
  Object.values(value).length <= MAX_FACTS &&
  Object.values(value).every((fact) => textField(fact) || Number.isFinite(fact))
const operand = nullable((value) => textField(value) || (Array.isArray(value) && value.length === 2 && value.every(nullable(textField))))
const isSeenPosition = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && 'term' in value && 'index' in value && isCount(value.term) && isCount(value.index)

export const CLIENT_MESSAGE_SCHEMAS: Readonly<Record<(ClientMessage | NodeReply)['type'], MessageSchema>> = {
  open: { request: nameField, attempt: isCount },
  write: {
    request: nameField,
    attempt: isCount,
    life: isCount,
    session: isCount,
    serial: isCount,
    f: nameField,
    key: textField,
    value: operand,
    fence: optional(textField),
    op: optional(nameField),
  },
  read: { request: nameField, attempt: isCount, key: textField, seen: optional(isSeenPosition) },
  change: { request: nameField, attempt: isCount, f: nameField, node: nodeIdField, standby: boolean, term: isCount, index: isCount },
  reply: {
    request: nameField,
    heard: isCount,
    status: nameField,
    value: nullable(textField),
    why: optional(textField),
    facts: optional(isFacts),
    session: isCount,
    term: isCount,
    leader: nullable(nameField),
    life: isCount,
    at: optional(isSeenPosition),
  },
  refusal: {
    request: nameField,
    attempt: isCount,
    code: oneOf(...REFUSAL_CODES),
    definite: boolean,
    term: isCount,
    leader: nullable(nameField),
    life: isCount,
    nodes: optional(list(nodeIdField, MAX_NODES)),
  },
  queued: { request: nameField, attempt: isCount, doneInUs: isCount },
  'change-reply': {
    request: nameField,
    attempt: isCount,
    state: oneOf(...CHANGE_STATES),
    why: textField,
    term: isCount,
    index: isCount,
    neverBegun: optional(boolean),
  },
}

const { reply, refusal, queued, 'change-reply': changeReply } = CLIENT_MESSAGE_SCHEMAS

export const parseNodeReply = messageParser<NodeReply>({ reply, refusal, queued, 'change-reply': changeReply })
