/**
 * The model of one directed link, which decides the fate of each datagram. Pure: the caller supplies time and randomness and does the
 * sending.
 *
 * `admit` applies cut, loss, corruption, duplication, rate and delay. When the datagram is due, `leave` applies cut again, hold and
 * reordering. All random draws happen in `admit`, so the fate of the k-th datagram depends only on the seed and the rules, not on timer
 * jitter.
 */
import { assert } from '../protocol/assert.ts'
import type { EndpointId } from '../protocol/machine.ts'
import type { Random } from '../protocol/random.ts'
import { lengthWithoutVectorClock } from '../runtime/node/wire/envelope.ts'
import { LinkStatistics } from './link-statistics.ts'
import { type DropReason, type LinkRules, OPEN_LINK } from './types.ts'

/** Maximum bytes queued on a rate-limited link. Datagrams that arrive at a full queue are dropped. */
export const RATE_QUEUE_BYTES = 64 * 1024
/** How long a reordered datagram waits for the next one to overtake it. */
export const REORDER_WAIT_MS = 50
/** Limits on the datagrams that one link may be delaying or holding. Further ones are dropped as `queue-full`. */
export const MAX_IN_FLIGHT = 16_384
export const MAX_HELD = 4_096
const MAX_QUEUE_BYTES = 8 * 1024 * 1024

/**
 * A datagram on a link. Its `fate` tells the caller what to do. `travels`: call `leave` at `releaseAtMs` (on the caller's clock). `passed`:
 * send it now. Any other value: it was dropped, for that reason.
 */
export interface LinkDatagram<P = Uint8Array> {
  /**
   * Whether the datagram is under way, has passed, or was dropped (and why). The link updates this field in place, for speed; no other code
   * may.
   */
  fate: 'travels' | 'passed' | DropReason
  readonly bytes: P
  readonly arrivedMs: number
  releaseAtMs: number
  /** Whether the datagram was chosen to be overtaken by the next one. */
  readonly reorders: boolean
  /** When it has passed the queue of a rate limit. Absent on a link without one. */
  queuedUntilMs?: number
  /** Whether the link flipped bits of the datagram. */
  readonly damaged: boolean
}

/** What a link carries. `length` is its size in bytes. */
export interface Payload {
  readonly length: number
}

/** The queue limits of a link, and the operations that depend on what it carries. */
export interface LinkMedium<P> {
  readonly maxInFlight: number
  readonly maxHeld: number
  readonly maxQueueBytes: number
  readonly rateQueueBytes: number
  /** Returns the bytes that count against a rate limit. */
  chargedLength(payload: P): number
  /** Returns a damaged copy. */
  corrupt(payload: P, random: Random): P
}

export const DATAGRAMS: LinkMedium<Uint8Array> = {
  maxInFlight: MAX_IN_FLIGHT,
  maxHeld: MAX_HELD,
  maxQueueBytes: MAX_QUEUE_BYTES,
  rateQueueBytes: RATE_QUEUE_BYTES,
  // A datagram's vector clock is there only for the lab to observe causality, so its bytes do not count against the rate limit.
  chargedLength: lengthWithoutVectorClock,
  corrupt: flipBits,
}

class QueueBudget {
  readonly #maxDatagrams: number
  readonly #maxBytes: number
  #datagrams = 0
  #bytes = 0

  constructor(maxDatagrams: number, maxBytes: number) {
    this.#maxBytes = maxBytes
    this.#maxDatagrams = maxDatagrams
  }

  enter(bytes: number): boolean {
    if (this.#datagrams >= this.#maxDatagrams || this.#bytes + bytes > this.#maxBytes) return false
    this.#datagrams++
    this.#bytes += bytes
    return true
  }

  leave(bytes: number): void {
    this.#datagrams--
    this.#bytes -= bytes
    assert(this.#datagrams >= 0 && this.#bytes >= 0, 'no datagram leaves a queue it never entered')
  }
}

export class Link<P extends Payload = Uint8Array> extends LinkStatistics {
  readonly from: EndpointId
  readonly to: EndpointId
  readonly #random: Random
  #rules: LinkRules = OPEN_LINK
  /** The bytes queued on a rate-limited link at time `#backlogAtMs`. Counted in bytes, not time, to stay valid if the rate changes. */
  #backlogBytes = 0
  #backlogAtMs = 0
  readonly #medium: LinkMedium<P>
  readonly #flightBudget: QueueBudget
  readonly #holdBudget: QueueBudget
  #held: LinkDatagram<P>[] = []
  #deferred: LinkDatagram<P> | null = null
  #deferredUntilMs = 0

  /** `medium` may be omitted only for a link that carries datagrams. */
  constructor(from: EndpointId, to: EndpointId, random: Random, medium = DATAGRAMS as unknown as LinkMedium<P>) {
    super()
    this.#medium = medium
    this.#flightBudget = new QueueBudget(medium.maxInFlight, medium.maxQueueBytes)
    this.#holdBudget = new QueueBudget(medium.maxHeld, medium.maxQueueBytes)
    this.from = from
    this.to = to
    this.#random = random
  }

  get rules(): LinkRules {
    return this.#rules
  }

  /** Replaces the link's rules; datagrams in flight keep their delay. Throws AssertionFailed on invalid rules. */
  setRules(rules: LinkRules, nowMs: number): void {
    assertRules(rules)
    this.#drain(nowMs)
    if (rules.rate === 0) this.#backlogBytes = 0
    this.#rules = rules
  }

  /**
   * Applies the link's rules to an arriving datagram. Returns, in order, the datagrams that now pass, are delayed or are dropped. The list
   * may include an earlier datagram that was held back for reordering. `latencyMs` is added to the delay that the rules give.
   */
  admit(arrived: P, nowMs: number, latencyMs = 0): LinkDatagram<P>[] {
    const rules = this.#rules
    if (rules.cut) return [this.#drop('cut', arrived, nowMs)]
    if (rules.loss > 0 && this.#random.chance(rules.loss)) return [this.#drop('loss', arrived, nowMs)]
    const bytes = rules.corrupt > 0 && arrived.length > 0 && this.#random.chance(rules.corrupt) ? this.#corrupt(arrived) : arrived
    const isDuplicated = rules.duplicate > 0 && this.#random.chance(rules.duplicate)
    const damaged = bytes !== arrived
    const first = this.#schedule(bytes, nowMs, latencyMs, damaged)
    if (!isDuplicated) return first
    this.counts.duplicated++
    this.touched.duplicate++
    return [...first, ...this.#schedule(bytes, nowMs, latencyMs, damaged)]
  }

  /** Ends a datagram's delay. Returns the datagrams that pass or are dropped now; none if this one is held or waits to be overtaken. */
  leave(datagram: LinkDatagram<P>, nowMs: number): LinkDatagram<P>[] {
    this.#flightBudget.leave(datagram.bytes.length)
    return this.#depart(datagram, nowMs)
  }

  /** The time at which the caller must call `expire`, to release the datagram held back for reordering; Infinity if there is none. */
  get deferredUntilMs(): number {
    return this.#deferred === null ? Number.POSITIVE_INFINITY : this.#deferredUntilMs
  }

  expire(nowMs: number): LinkDatagram<P>[] {
    const deferred = this.#deferred
    if (deferred === null || nowMs < this.#deferredUntilMs) return []
    this.#deferred = null
    return this.#applyCutAndHold(deferred)
  }

  /** Ends the link's hold and releases the held datagrams in order. If the link is blocked, they are dropped instead. */
  release(): LinkDatagram<P>[] {
    this.#rules = { ...this.#rules, hold: false }
    const held = this.#held
    this.#held = []
    for (const datagram of held) this.#holdBudget.leave(datagram.bytes.length)
    return held.flatMap((datagram) => this.#applyCutAndHold(datagram))
  }

  /** Loses a delayed or held datagram, which is counted when it would have left. Returns false if it has left already. */
  lose(datagram: LinkDatagram<P>): boolean {
    if (datagram.fate !== 'travels') return false
    datagram.fate = 'loss'
    return true
  }

  get held(): readonly LinkDatagram<P>[] {
    return this.#held
  }

  get heldCount(): number {
    return this.#held.length
  }

  get duplicatedCount(): number {
    return this.counts.duplicated
  }

  /** Applies reordering: holds this datagram back to be overtaken, or lets it overtake the one that was held back. */
  #depart(datagram: LinkDatagram<P>, nowMs: number): LinkDatagram<P>[] {
    if (datagram.reorders && this.#deferred === null && !this.#rules.cut && !this.#rules.hold) {
      this.touched.reorder++
      this.#deferred = datagram
      this.#deferredUntilMs = nowMs + REORDER_WAIT_MS
      return []
    }
    const out = this.#applyCutAndHold(datagram)
    const deferred = this.#deferred
    if (deferred === null || out[0]?.fate !== 'passed') return out
    this.#deferred = null
    this.counts.reordered++
    return [...out, ...this.#applyCutAndHold(deferred)]
  }

  #applyCutAndHold(datagram: LinkDatagram<P>): LinkDatagram<P>[] {
    if (datagram.fate === 'loss') return [this.#dropInFlight('loss', datagram)]
    if (this.#rules.cut) return [this.#dropInFlight('cut', datagram)]
    if (!this.#rules.hold) {
      datagram.fate = 'passed'
      return [datagram]
    }
    if (!this.#holdBudget.enter(datagram.bytes.length)) return [this.#dropInFlight('queue-full', datagram)]
    this.countHeld()
    this.touched.hold++
    this.#held.push(datagram)
    return []
  }

  #schedule(bytes: P, nowMs: number, latencyMs: number, damaged: boolean): LinkDatagram<P>[] {
    const rules = this.#rules
    const reorders = rules.reorder > 0 && this.#random.chance(rules.reorder)
    const delayMs = drawDelay(rules, this.#random)
    const waitMs = latencyMs + rules.distanceMs + delayMs
    const datagram: LinkDatagram<P> = { fate: 'travels', bytes, arrivedMs: nowMs, releaseAtMs: nowMs + waitMs, reorders, damaged }
    const charged = rules.rate === 0 ? 0 : this.#medium.chargedLength(bytes)
    if (rules.rate === 0) {
      if (waitMs === 0) return this.#depart(datagram, nowMs)
    } else {
      this.touched.rate++
      this.#drain(nowMs)
      if (this.#backlogBytes + charged > this.#medium.rateQueueBytes) return [this.#drop('rate', bytes, nowMs)]
    }
    if (delayMs > 0) this.touched.delay++
    if (!this.#flightBudget.enter(bytes.length)) return [this.#drop('queue-full', bytes, nowMs)]
    if (rules.rate === 0) return [datagram]
    this.#backlogBytes += charged
    const queuedMs = (this.#backlogBytes / rules.rate) * 1000
    return [{ ...datagram, queuedUntilMs: nowMs + queuedMs, releaseAtMs: datagram.releaseAtMs + queuedMs }]
  }

  #drain(nowMs: number): void {
    const sentBytes = ((nowMs - this.#backlogAtMs) / 1000) * this.#rules.rate
    this.#backlogBytes = Math.max(0, this.#backlogBytes - sentBytes)
    this.#backlogAtMs = nowMs
  }

  #dropInFlight(reason: DropReason, datagram: LinkDatagram<P>): LinkDatagram<P> {
    datagram.fate = reason
    return this.#drop(reason, datagram.bytes, datagram.arrivedMs)
  }

  #drop(reason: DropReason, bytes: P, arrivedMs: number): LinkDatagram<P> {
    this.countDrop(reason)
    return { fate: reason, bytes, arrivedMs, releaseAtMs: arrivedMs, reorders: false, damaged: false }
  }

  #corrupt(arrived: P): P {
    this.counts.corrupted++
    this.touched.corrupt++
    return this.#medium.corrupt(arrived, this.#random)
  }
}

/**
 * Draws a random delay of at least 0. Uniform delays are rounded to whole milliseconds. Exponential ones are not, since rounding would
 * distort their distribution.
 */
export function drawDelay({ delayMs, jitterMs, shape }: LinkRules, random: Random): number {
  const jitter = jitterMs > 0 ? (2 * random.next() - 1) * jitterMs : 0
  if (shape === 'uniform') return Math.max(0, Math.round(delayMs + jitter))
  const drawnMs = delayMs > 0 ? -Math.log(1 - random.next()) * delayMs : 0
  return Math.max(0, drawnMs + jitter)
}

/** Returns a copy of the datagram with one to three bits flipped. The bits are evenly spaced, so that no flip undoes another. */
function flipBits(arrived: Uint8Array, random: Random): Uint8Array {
  const bytes = Uint8Array.from(arrived)
  const bits = bytes.length * 8
  const stride = random.between(1, Math.floor(bits / 3))
  const first = random.between(0, bits - 1)
  const count = random.between(1, 3)
  for (let i = 0; i < count; i++) {
    const bit = (first + i * stride) % bits
    bytes[bit >> 3] = (bytes[bit >> 3] ?? 0) ^ (1 << (bit & 7))
  }
  return bytes
}

function assertRules(rules: LinkRules): void {
  for (const name of ['loss', 'corrupt', 'duplicate', 'reorder'] as const) {
    assert(rules[name] >= 0 && rules[name] <= 1, `${name} is a probability, not ${rules[name]}`)
  }
  assert(['uniform', 'exp'].includes(rules.shape), `${rules.shape} is no shape of delays`)
  for (const name of ['rate', 'delayMs', 'jitterMs', 'distanceMs'] as const) {
    assert(rules[name] >= 0 && Number.isFinite(rules[name]), `${name} is a finite number from 0, not ${rules[name]}`)
  }
}
