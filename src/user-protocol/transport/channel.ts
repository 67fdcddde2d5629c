/** One end of a reliable, ordered channel: sequence numbers, cumulative acknowledgements and retransmission, as in TCP. */
import type { Id } from '../../protocol/public/types.ts'
import type { Endpoint, Timer } from './endpoint.ts'
import type { ChannelMessage, Segment } from './messages.ts'
import { Resender } from './resender.ts'

/** How many segments may be on their way at once. */
const WINDOW = 64
/** With this many unacknowledged segments, a stream makes its writer wait. */
const SEND_BUFFER = 1024
export const DEFAULT_TIMEOUT_MS = 60_000

export interface ChannelListener {
  onAccepted(): void
  onSegment(segment: Segment): void
  onBreak(error: Error): void
}

export class Channel {
  readonly peer: Id
  readonly id: string
  /** The id of the other end; null until the peer has accepted. */
  remoteId: string | null
  timeoutMs = DEFAULT_TIMEOUT_MS
  listener: ChannelListener | null = null
  readonly #endpoint: Endpoint
  readonly #onGone: () => void
  readonly #resender: Resender
  /** The segments after number `#acknowledged`, of which the first `#sent` are on their way. */
  readonly #unacknowledged: Segment[] = []
  /** Received segments that wait for an earlier one, by number. */
  readonly #early = new Map<number, Segment>()
  #acknowledged = 0
  #sent = 0
  #received = 0
  #owesAck = false
  #deadline: Timer | null = null
  #onRoom: (() => void) | null = null
  #hasSentClose = false
  #hasReceivedClose = false
  #isGone = false

  constructor(endpoint: Endpoint, peer: Id, remoteId: string | null, onGone: () => void) {
    this.#endpoint = endpoint
    this.peer = peer
    this.id = endpoint.nextId(peer)
    this.remoteId = remoteId
    this.#onGone = onGone
    this.#resender = new Resender(endpoint, peer, () => this.#resend())
  }

  connect(withinMs: number): void {
    this.#resend()
    this.#resender.start()
    this.#deadline = this.#endpoint.after('connectTimeout', this.peer, withinMs, () =>
      this.break('ETIMEDOUT', `it did not answer in ${withinMs} ms`),
    )
  }

  /** Does nothing after a `$close`. */
  write(segment: Segment): void {
    if (this.#hasSentClose || this.#isGone) return
    this.#hasSentClose = segment.type === '$close'
    this.#unacknowledged.push(segment)
    this.#transmit()
  }

  /** Calls back when the send buffer has room, which may be at once. */
  whenWritable(callback: () => void): void {
    this.#onRoom = null
    if (this.#unacknowledged.length < SEND_BUFFER) callback()
    else this.#onRoom = callback
  }

  receive(message: ChannelMessage): void {
    if (message.type === '$accept') this.#onAccept(message.source)
    if ('seq' in message) this.#onSegment(message, message.seq)
    if ('ack' in message) this.#onAck(message.ack ?? 0)
    if (this.#hasSentClose && this.#hasReceivedClose && this.#unacknowledged.length === 0) this.#end()
  }

  /** Ends the channel without telling the peer, which gets a reset when it next sends. */
  break(code: string, why: string): void {
    if (this.#isGone) return
    this.#end()
    // After both ends have closed, only the last acknowledgement was missing.
    if (this.#hasSentClose && this.#hasReceivedClose) return
    const what = this.remoteId === null ? `could not connect to ${this.peer}` : `the connection with ${this.peer} broke`
    this.listener?.onBreak(this.#endpoint.error(`${what}: ${why}`, code))
  }

  #onAccept(remoteId: string): void {
    if (this.remoteId !== null) return
    this.remoteId = remoteId
    this.#stopTimers()
    this.#transmit()
    this.listener?.onAccepted()
  }

  #onSegment(segment: Segment, seq: number): void {
    if (seq > this.#received) this.#early.set(seq, segment)
    if (seq > this.#received + 1) return
    this.#owesAck = true
    for (let next = this.#early.get(this.#received + 1); next !== undefined; next = this.#early.get(this.#received + 1)) {
      this.#early.delete(++this.#received)
      this.#hasReceivedClose ||= next.type === '$close'
      this.listener?.onSegment(next)
    }
    // The listeners run first, so that a segment which they send can carry the acknowledgement.
    this.#endpoint.soon(() => {
      const ack = this.#takeAck()
      if (ack !== undefined) this.#endpoint.post(this.peer, { type: '$ack', connection: this.remoteId, ack })
    })
  }

  #takeAck(): number | undefined {
    const ack = this.#owesAck ? this.#received : undefined
    this.#owesAck = false
    return ack
  }

  #onAck(ack: number): void {
    const count = ack - this.#acknowledged
    if (count <= 0) return
    this.#acknowledged = ack
    this.#unacknowledged.splice(0, count)
    this.#sent = Math.max(0, this.#sent - count)
    this.#stopTimers()
    this.#transmit()
    if (this.#onRoom !== null) this.whenWritable(this.#onRoom)
  }

  #transmit(): void {
    const { peer, remoteId, timeoutMs } = this
    if (remoteId === null || this.#unacknowledged.length === 0) return
    // A stalled channel repeats only its oldest segment, so that a long fault costs few steps.
    const limit = Math.min(this.#unacknowledged.length, this.#resender.hasResent ? 1 : WINDOW)
    while (this.#sent < limit) {
      const segment = this.#unacknowledged[this.#sent++] as Segment
      this.#endpoint.post(peer, { ...segment, connection: remoteId, seq: this.#acknowledged + this.#sent, ack: this.#takeAck() })
    }
    this.#resender.start()
    this.#deadline ??= this.#endpoint.after('connectionTimeout', peer, timeoutMs, () =>
      this.break('ETIMEDOUT', `it acknowledged nothing for ${timeoutMs} ms`),
    )
  }

  #resend(): void {
    if (this.remoteId === null) this.#endpoint.post(this.peer, { type: '$connect', source: this.id })
    this.#sent = 0
    this.#transmit()
  }

  #stopTimers(): void {
    this.#resender.stop()
    this.#deadline?.close()
    this.#deadline = null
  }

  #end(): void {
    this.#isGone = true
    this.#stopTimers()
    this.#onGone()
  }
}
