/** The messages of calls and connections. To the network, a schedule and a scenario they are like any other message. */
import type { Data, Definition, Message } from '../../protocol/public/types.ts'

/** A call is the user's own message with an id, so that traces and filters know it by the user's type. */
export interface CallRequest extends Message {
  readonly $call: string
}

/** Its type is that of the request, followed by `-reply`. */
export interface CallReply extends Message {
  readonly $replyTo: string
  readonly value?: Data
  readonly error?: { readonly [field: string]: Data }
}

/** Takes the id of a call out of the fields of its request or reply. The id is null for any other message. */
export function splitCallId(all: object): { readonly callId: string | null; readonly fields: object } {
  const { $call, $replyTo, ...fields } = all as Partial<CallRequest & CallReply>
  const callId = $call ?? $replyTo
  return typeof callId === 'string' ? { callId, fields } : { callId: null, fields: all }
}

/** What a connection delivers in order. `$open` completes the handshake. */
export type Segment =
  | { readonly type: '$open'; readonly url: string | undefined; readonly timeoutMs: number | undefined }
  | { readonly type: '$data'; readonly data: Data }
  | { readonly type: '$ping' | '$pong' }
  | { readonly type: '$close'; readonly code: number; readonly reason?: string | undefined }

/**
 * Each end of a connection has its own id, like a port. `connection` is the receiver's, and `source` the sender's. `ack` is the highest
 * `seq` up to which the sender has all segments.
 */
export type ChannelMessage =
  | (Segment & { readonly connection: string; readonly seq: number; readonly ack?: number | undefined })
  | { readonly type: '$ack'; readonly connection: string; readonly ack: number }
  | { readonly type: '$accept'; readonly connection: string; readonly source: string }

export interface ConnectMessage {
  readonly type: '$connect'
  readonly source: string
}

export type ConnectionMessage =
  | ChannelMessage
  | { readonly type: '$reset'; readonly source: string }
  | { readonly type: '$restart'; readonly incarnation: number }
  | { readonly type: '$restart-ack'; readonly incarnation: number }

const CONNECTION_TYPES: ReadonlySet<string> = new Set(
  '$connect $accept $open $data $ping $pong $close $ack $reset $restart $restart-ack'.split(' '),
)

/** Whether a message is a connection's segment with the user's data. In a recorded step, its type has lost the `$`. */
export function isData(message: Message): message is Extract<ChannelMessage, { type: '$data' }> {
  return /^\$?data$/.test(message.type) && /^data,connection,seq(?:,ack)?$/.test(fieldsOf(message))
}

export function isAcknowledgement(message: Message): boolean {
  return message.type === '$ack' && fieldsOf(message) === 'connection,ack'
}

const fieldsOf = (message: Message): string =>
  Object.keys(message)
    .filter((name) => name !== 'type')
    .join()

export type MessageKind = 'call' | 'reply' | 'connect' | 'connection' | 'own'

/** A protocol without `serve` or `accept` has no such messages, so it may use their types and fields for its own. */
export function kindOfMessage({ roles }: Definition, message: Message): MessageKind {
  const has = (handler: string): boolean =>
    Object.values(roles).some(({ holdsObject, handlers }) => holdsObject && Object.hasOwn(handlers, handler))
  if ('$call' in message && has('serve')) return 'call'
  if ('$replyTo' in message && has('serve')) return 'reply'
  if (!CONNECTION_TYPES.has(message.type) || !has('accept')) return 'own'
  return message.type === '$connect' ? 'connect' : 'connection'
}

/** The close codes of RFC 6455, section 7.4.1. */
export const CLOSE_CODES = { normal: 1000, noStatus: 1005, abnormal: 1006 } as const
