/**
 * Delivers old messages at the moment when their receiver expects a new one. A random delay seldom does that, because the receiver waits
 * for an answer only for one round trip. Each delivery is a delay or a duplicate, so a schedule needs no further kind of step.
 */
import type { EndpointId, Message } from '../../protocol/machine.ts'
import type { Random } from '../../protocol/random.ts'
import { messagesIn } from './datagram-decoder.ts'
import { LinkMap } from './link-map.ts'
import type { HeldDatagram, NetworkProfile } from './network.ts'

export interface StaleProfile {
  /** The probability that a datagram is held back. */
  readonly hold: number
  /** The probability that a new request, or a message that overtakes, is accompanied by a copy of an earlier datagram. */
  readonly repeat: number
  /** The probability that earlier messages of the same type and receiver arrive around a new one. */
  readonly overtake: number
  /** No datagram arrives later than this after it was sent. */
  readonly maxAgeUs: number
}

export interface StaleHost {
  /** Datagrams are held back only while this profile makes some late, and repeated only while it duplicates some. */
  profile(): NetworkProfile
  incarnationOf(id: EndpointId): number
  now(): number
  at(atUs: number, run: () => void): void
  arrive(datagram: HeldDatagram, sentUs: number): void
}

/** The `nth` message of a type that an incarnation of a process has sent on one link. */
interface Position {
  readonly type: string
  readonly incarnation: number
  readonly nth: number
}

interface Sent extends Position {
  readonly datagram: HeldDatagram
  readonly sentUs: number
  /** The last message that the sender had got from the receiver, which this one is taken to answer. */
  readonly answers: Position | undefined
}

/** The probability that a matching send releases a held datagram. The others stay, and so outlast several retries or a restart. */
const RELEASE_CHANCE = 0.4
/** The probability that a restarted process gets the answer to the request that had the same position before its crash. */
const REUSED_ID_CHANCE = 0.8
/** Bounds the datagrams that each send must search at a busy process. */
const MAX_KEPT_PER_RECEIVER = 200

export class StaleMessages {
  readonly #stale: StaleProfile
  readonly #random: Random
  readonly #host: StaleHost
  /** The recent datagrams by their receiver, oldest first. */
  readonly #sent = new Map<EndpointId, Sent[]>()
  readonly #held = new Set<Sent>()
  readonly #positions = new WeakMap<Uint8Array, Position>()
  readonly #lastSent = new LinkMap<Map<string, Position>>()
  readonly #lastArrived = new LinkMap<Position | undefined>()

  constructor(stale: StaleProfile, random: Random, host: StaleHost) {
    this.#stale = stale
    this.#random = random
    this.#host = host
  }

  /** Call for each datagram that is sent. Returns whether it is held back, in which case the caller must not deliver it. */
  onSend(datagram: HeldDatagram, isLost: boolean): boolean {
    const { from, to, bytes } = datagram
    const type = (messagesIn(bytes)[0] as Message | undefined)?.type
    if (type === undefined) return false
    const position = this.#nextPosition(datagram, type)
    this.#positions.set(bytes, position)
    this.#deliverOldAnswers(datagram, position)
    if (isLost) return false
    const { minDelayUs, jitterUs, late } = this.#host.profile()
    const earlier = this.#recentTo(to)
    if (this.#random.chance(this.#stale.overtake)) {
      const overtaken = earlier.filter((sent) => sent.type === type)
      this.#deliverSome(overtaken, minDelayUs + this.#random.between(0, 2 * jitterUs))
    }
    const sent = { ...position, datagram, sentUs: this.#host.now(), answers: this.#lastArrived.get(to, from) }
    earlier.push(sent)
    if (late === 0 || !this.#random.chance(this.#stale.hold)) return false
    this.#held.add(sent)
    this.#host.at(sent.sentUs + this.#stale.maxAgeUs, () => this.#release(sent))
    return true
  }

  onArrival({ from, to, bytes }: HeldDatagram): void {
    this.#lastArrived.set(from, to, this.#positions.get(bytes))
  }

  releaseAll(): void {
    for (const sent of this.#held) this.#release(sent)
  }

  #nextPosition({ from, to }: HeldDatagram, type: string): Position {
    const lastOfTypes = this.#lastSent.get(from, to) ?? new Map<string, Position>()
    const last = lastOfTypes.get(type)
    const incarnation = this.#host.incarnationOf(from)
    const position = { type, incarnation, nth: last?.incarnation === incarnation ? last.nth + 1 : 1 }
    this.#lastSent.set(from, to, lastOfTypes.set(type, position))
    return position
  }

  /** A counter in memory starts again after a crash. The old answer at the same position then has the id that the process waits for. */
  #deliverOldAnswers({ from, to }: HeldDatagram, { type, incarnation, nth }: Position): void {
    const { minDelayUs } = this.#host.profile()
    const old = this.#recentTo(from).filter(({ datagram, answers }) => datagram.from === to && answers?.type === type)
    const reused = old.findLast(({ answers }) => answers?.nth === nth && answers.incarnation < incarnation)
    if (reused !== undefined && this.#random.chance(REUSED_ID_CHANCE)) this.#deliver(reused, minDelayUs)
    else this.#deliverSome(old, minDelayUs)
  }

  #recentTo(id: EndpointId): Sent[] {
    const recent = this.#sent.get(id) ?? []
    const oldestUs = this.#host.now() - this.#stale.maxAgeUs
    while (recent.length > MAX_KEPT_PER_RECEIVER || (recent[0]?.sentUs ?? Number.POSITIVE_INFINITY) <= oldestUs) recent.shift()
    this.#sent.set(id, recent)
    return recent
  }

  /** Releases some of the candidates that are held, and may repeat one of the others. */
  #deliverSome(candidates: readonly Sent[], delayUs: number): void {
    for (const sent of candidates) if (this.#held.has(sent) && this.#random.chance(RELEASE_CHANCE)) this.#deliver(sent, delayUs)
    const others = candidates.filter((sent) => !this.#held.has(sent))
    if (others.length === 0 || !this.#random.chance(this.#stale.repeat)) return
    // Most copies are of the last few messages, since a protocol's other checks often reject a much older one.
    const age = Math.floor((others.length + 1) ** this.#random.next())
    this.#deliver(others.at(-age) as Sent, delayUs)
  }

  #deliver(sent: Sent, delayUs: number): void {
    const host = this.#host
    const atUs = Math.min(host.now() + delayUs, sent.sentUs + this.#stale.maxAgeUs)
    if (this.#held.has(sent)) host.at(atUs, () => this.#release(sent))
    else if (host.profile().duplicate > 0) host.at(atUs, () => host.arrive(sent.datagram, sent.sentUs))
  }

  #release(sent: Sent): void {
    if (this.#held.delete(sent)) this.#host.arrive(sent.datagram, sent.sentUs)
  }
}
