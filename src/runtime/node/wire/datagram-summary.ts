/** Summarizes a datagram from its first bytes (head), for views and traces. Treats the bytes as untrusted and never throws. */

import { decode } from '../../../protocol/codec.ts'
import type { EndpointId, Message } from '../../../protocol/machine.ts'
import { messageName } from '../../../protocol/message-display.ts'
import { endOfValue } from '../../../protocol/msgpack-bounds.ts'
import { formatStamp } from '../logical-clock.ts'
import { payloadStart, readEnvelopeKind, readSendTimestamp } from './envelope.ts'
import { readFragment } from './fragments.ts'
import { u16 } from './little-endian.ts'

const MAX_TYPE_LENGTH = 24
/** How many fields of a message to search for `type`, which protocols put first or nearly first. */
const MAX_KEYS = 16

/**
 * Returns a label for a datagram, given its first bytes (`head`) and its full length (`bytes`). The label is the first message's type,
 * followed by `+2` if two more messages share the datagram, or by `+` if `head` is too short to count them. Other labels are `fragment`,
 * `time` (a clock offset probe), and `?` for unreadable bytes.
 */
export function describeDatagram(head: Uint8Array, bytes: number): string {
  const envelope = readEnvelopeKind(head)
  if (envelope === null) return '?'
  const { kind, payloadAt } = envelope
  return kind !== 'messages' ? kind : `${typeOfMessage(head, payloadAt + 2)}${formatExtraCount(head, payloadAt, bytes)}`
}

/** Each fragment but the last of a message is followed at once by the next, so few names are needed at a time. */
const MAX_FRAGMENTED_MESSAGES = 1_000

/**
 * Labels datagrams for users: as `describeDatagram` does, but a fragment as `view-change (2 of 3)`. Only the first fragment holds the
 * message's type, so pass the datagrams in the order of their sending.
 */
export class DatagramNames {
  /** The types of fragmented messages, by sender and message id. */
  readonly #types = new Map<string, string>()

  describe({ from, head, bytes }: { readonly from: EndpointId; readonly head: Uint8Array; readonly bytes: number }): string {
    const envelope = readEnvelopeKind(head)
    if (envelope?.kind !== 'fragment') return messageName(describeDatagram(head, bytes))
    const fragment = readFragment(head.subarray(envelope.payloadAt))
    if (fragment === null) return '?'
    const { messageId, index, count, chunk } = fragment
    const key = `${from} ${messageId}`
    if (index === 0) {
      if (this.#types.size >= MAX_FRAGMENTED_MESSAGES) this.#types.clear()
      this.#types.set(key, messageName(typeOfMessage(chunk, 0)))
    }
    return `${this.#types.get(key) ?? 'long message'} (${index + 1} of ${count})`
  }
}

/** Returns the logical timestamp of a datagram's send event, or null if its first bytes (`head`) are too few or not in our format. */
export function stampOfDatagram(from: EndpointId, head: Uint8Array): string | null {
  return readEnvelopeKind(head) === null || payloadStart(head) > head.length ? null : formatStamp(from, readSendTimestamp(head))
}

/** Decodes up to `limit` messages of a datagram. It stops at the first that `head` does not hold in full, or that is malformed. */
export function messagesOfDatagram(head: Uint8Array, limit: number): Message[] {
  const envelope = readEnvelopeKind(head)
  const messages: Message[] = []
  for (let at = envelope?.kind === 'messages' ? envelope.payloadAt : head.length; at + 2 < head.length && messages.length < limit;) {
    const bytes = head.subarray(at + 2, at + 2 + u16(head, at))
    // Check the bounds first, since a decoder allocates whatever length a header claims.
    if (endOfValue(bytes, 0) !== u16(head, at) || typeOfMessage(bytes, 0) === '?') break
    try {
      messages.push(decode(bytes) as Message)
    } catch {
      break
    }
    at += 2 + bytes.length
  }
  return messages
}

function formatExtraCount(head: Uint8Array, payloadAt: number, bytes: number): string {
  let at = payloadAt
  let messages = 0
  while (at < bytes) {
    if (at + 2 > head.length) return messages === 0 ? '' : '+'
    at += 2 + ((head[at] ?? 0) | ((head[at + 1] ?? 0) << 8))
    messages++
  }
  return messages > 1 ? `+${messages - 1}` : ''
}

function typeOfMessage(head: Uint8Array, start: number): string {
  const map = mapAt(head, start)
  if (map === null) return '?'
  let at = map.from
  for (let i = 0; i < Math.min(map.keys, MAX_KEYS); i++) {
    const key = textAt(head, at)
    if (key === null) return '?'
    if (key.text === 'type') return textAt(head, key.end)?.text ?? '?'
    const end = endOfValue(head, key.end)
    if (end === null) return '?'
    at = end
  }
  return '?'
}

/** Reads a MessagePack map header, and returns the number of keys and the offset of the first; null if there is no such header. */
function mapAt(head: Uint8Array, at: number): { readonly keys: number; readonly from: number } | null {
  const tag = head[at] ?? 0
  if (tag >= 0x80 && tag < 0x90) return { keys: tag & 0x0f, from: at + 1 }
  if (tag === 0xde) return { keys: ((head[at + 1] ?? 0) << 8) | (head[at + 2] ?? 0), from: at + 3 }
  return null
}

/** Reads a short ASCII string at `at`, if it lies entirely within `head` (MessagePack specification, "str format family"). */
function textAt(head: Uint8Array, at: number): { readonly text: string; readonly end: number } | null {
  const tag = head[at] ?? 0
  const fixed = tag >= 0xa0 && tag < 0xc0
  if (!fixed && tag !== 0xd9) return null
  const from = fixed ? at + 1 : at + 2
  const length = fixed ? tag & 0x1f : (head[at + 1] ?? 0)
  const end = from + length
  if (length === 0 || length > MAX_TYPE_LENGTH || end > head.length) return null
  let text = ''
  for (let i = from; i < end; i++) {
    const code = head[i] ?? 0
    if (code <= 32 || code >= 127) return null
    text += String.fromCharCode(code)
  }
  return { text, end }
}
