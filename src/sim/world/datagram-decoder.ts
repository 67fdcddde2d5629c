/** Decodes outgoing datagrams for invariant checkers. They come straight from their sender, so they are not validated. */
import { decode } from '../../protocol/codec.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { decodeMessage } from '../../runtime/node/inbox.ts'
import { messageRangesOf } from '../../runtime/node/outbox.ts'
import { payloadStart, readEnvelopeKind, readSendTimestamp } from '../../runtime/node/wire/envelope.ts'
import { Reassembler, readFragment } from '../../runtime/node/wire/fragments.ts'

/** Returns the datagram's messages; none if it is a fragment. */
export function messagesIn(bytes: Uint8Array): unknown[] {
  if (readEnvelopeKind(bytes)?.kind !== 'messages') return []
  const ranges = messageRangesOf(bytes, payloadStart(bytes)) ?? []
  return ranges.map(({ start, end }) => decodeMessage(bytes, start, end))
}

/** Decodes outgoing datagrams into messages. A message that spans several datagrams counts as sent when its last fragment is. */
export class SentMessages {
  readonly #reassembly = new Reassembler()

  /** Returns the messages that this datagram completes. Call once per datagram. */
  completedBy(from: EndpointId, bytes: Uint8Array): unknown[] {
    if (readEnvelopeKind(bytes)?.kind !== 'fragment') return messagesIn(bytes)
    const whole = addFragment(this.#reassembly, from, bytes, 0)
    return whole === null ? [] : [decode(whole)]
  }
}

/** Gives the reassembler a datagram that holds a fragment. Returns the encoded message if that completes it. */
export function addFragment(reassembler: Reassembler, from: EndpointId, bytes: Uint8Array, nowUs: number): Uint8Array | null {
  const fragment = readFragment(bytes.subarray(payloadStart(bytes)))
  return fragment === null ? null : reassembler.add(from, readSendTimestamp(bytes).incarnation, fragment, nowUs)
}
