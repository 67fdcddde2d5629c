/** The bounded queue of received messages that the node has not yet processed. Like a socket buffer, it drops messages when full. */
import { decode, decodeZeroCopy } from '../../protocol/codec.ts'
import type { EndpointId, Input } from '../../protocol/machine.ts'
import { endOfValue } from '../../protocol/msgpack-bounds.ts'
import { Fifo } from '../../util/fifo-queue.ts'
import { messageRangesOf } from './outbox.ts'
import type { EnvelopeHeader } from './wire/envelope.ts'
import { type Fragment, Reassembler, readFragment } from './wire/fragments.ts'

const MAX_WAITING = 32_768
const MAX_WAITING_BYTES = 32 * 1024 * 1024
/** Messages in a buffer up to this size are decoded from a copy, which takes less than half the time of setting up a zero-copy decode. */
const MAX_COPIED_BYTES = 384
const MALFORMED = Symbol('malformed')

type InboxItem =
  | { readonly kind: 'message'; readonly from: EndpointId; readonly message: unknown; readonly size: number }
  | {
      readonly kind: 'fragment'
      readonly from: EndpointId
      readonly incarnation: number
      readonly fragment: Fragment
      readonly size: number
    }

type InboxDrop = 'malformed' | 'inbox-full' | 'fragment'

export class Inbox {
  readonly #drop: (reason: InboxDrop) => void
  readonly #waiting = new Fifo<InboxItem>()
  readonly #reassembly = new Reassembler()
  #bytes = 0
  #reportedDiscards = 0

  constructor(drop: (reason: InboxDrop) => void) {
    this.#drop = drop
  }

  get length(): number {
    return this.#waiting.length
  }

  /** Queues a payload's messages. `decoded` holds them if the host has decoded them already; it is ignored for a fragment. */
  add(header: EnvelopeHeader, payload: Uint8Array, decoded?: readonly unknown[]): void {
    const { from, incarnation } = header
    if (header.kind === 'fragment') {
      const fragment = readFragment(payload)
      if (fragment === null) this.#drop('malformed')
      else this.#push({ kind: 'fragment', from, incarnation, fragment, size: payload.length })
      return
    }
    const ranges = messageRangesOf(payload)
    if (ranges === null) {
      this.#drop('malformed')
      return
    }
    let index = 0
    for (const { start, end } of ranges) {
      const message = decoded?.[index++] ?? tryDecode(payload, start, end)
      if (message === MALFORMED) this.#drop('malformed')
      else this.#push({ kind: 'message', from, message, size: end - start })
    }
  }

  /**
   * Moves queued messages into `inputs`. The reassembly timeout of a fragmented message starts here, not when its fragment arrived, so that
   * it does not expire while the node is paused.
   */
  drainInto(inputs: Input[], max: number, nowUs: number): void {
    this.#reassembly.expire(nowUs)
    while (inputs.length < max) {
      const next = this.#waiting.shift()
      if (next === undefined) break
      this.#bytes -= next.size
      if (next.kind === 'message') {
        inputs.push({ kind: 'message', from: next.from, message: next.message })
        continue
      }
      const whole = this.#reassembly.add(next.from, next.incarnation, next.fragment, nowUs)
      if (whole === null) continue
      const message = tryDecode(whole, 0, whole.length)
      if (message === MALFORMED) this.#drop('malformed')
      else inputs.push({ kind: 'message', from: next.from, message })
    }
    for (; this.#reportedDiscards < this.#reassembly.discarded; this.#reportedDiscards++) this.#drop('fragment')
  }

  #push(item: InboxItem): void {
    if (this.#waiting.length >= MAX_WAITING || this.#bytes + item.size > MAX_WAITING_BYTES) {
      this.#drop('inbox-full')
      return
    }
    this.#waiting.push(item)
    this.#bytes += item.size
  }
}

/** Decodes the message between `start` and `end`, or throws. Byte arrays in the result may be views of `bytes`. */
export function decodeMessage(bytes: Uint8Array, start: number, end: number): unknown {
  return bytes.length <= MAX_COPIED_BYTES ? decode(bytes.subarray(start, end)) : decodeZeroCopy(bytes, start, end)
}

/** Like `decodeMessage`, for untrusted bytes. Returns `MALFORMED` if they are not exactly one value. */
function tryDecode(bytes: Uint8Array, start: number, end: number): unknown {
  if (endOfValue(bytes, start) !== end) return MALFORMED
  try {
    return decodeMessage(bytes, start, end)
  } catch {
    return MALFORMED
  }
}
