/** The messages inside datagrams, for those who watch. Each datagram is one that an endpoint just sealed, so nothing in it needs to be doubted. */
import { decode } from '../machine/codec.ts'
import type { EndpointId } from '../machine/contract.ts'
import { payloadStart, sentAt } from '../node/envelope.ts'
import { Reassembly, readFragment } from '../node/fragments.ts'
import { splitMessages } from '../node/outbox.ts'

const KIND_AT = 3
const KIND_MESSAGES = 0
const KIND_FRAGMENT = 1

/** Only messages that fit into one datagram. */
export function messagesIn(bytes: Uint8Array): unknown[] {
  if (bytes[KIND_AT] !== KIND_MESSAGES) return []
  return (splitMessages(bytes.subarray(payloadStart(bytes))) ?? []).map((message) => decode(message))
}

/** Messages of every size. A large one counts as sent with its last fragment. */
export class SentMessages {
  readonly #reassembly = new Reassembly()

  /** Give it each datagram once. */
  completedBy(from: EndpointId, bytes: Uint8Array): unknown[] {
    if (bytes[KIND_AT] !== KIND_FRAGMENT) return messagesIn(bytes)
    const fragment = readFragment(bytes.subarray(payloadStart(bytes)))
    const whole = fragment === null ? null : this.#reassembly.add(from, sentAt(bytes).life, fragment, 0)
    return whole === null ? [] : [decode(whole)]
  }
}
