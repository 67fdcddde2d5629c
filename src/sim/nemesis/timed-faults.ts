/**
 * A fault phase whose few faults are measured against the protocol's own timers: one message arrives after a timer has expired, or a
 * server crashes as it has sent a message, and is back before a timer expires. Nothing else goes wrong, so whole operations pass meanwhile.
 */
import type { Message } from '../../protocol/machine.ts'
import type { Random } from '../../protocol/random.ts'
import { MS, SECOND } from '../../protocol/time.ts'
import { messagesIn } from '../world/datagram-decoder.ts'
import type { HeldDatagram } from '../world/network.ts'
import type { DatagramInterceptor } from '../world/world.ts'
import type { LongFaultHost } from './long-faults.ts'

export interface TimedFaultPlan {
  readonly lateMessages: number
  readonly restarts: number
  readonly maxDelayUs: number
  readonly maxOutageUs: number
  /** The lengths of the timers that the run has set so far. Never empty. */
  timersUs(): readonly number[]
  readonly random: Random
}

interface LateMessage {
  /** Whether a datagram is a retransmission that must be late too. */
  isRepeat(datagram: HeldDatagram): boolean
  readonly held: { readonly datagram: HeldDatagram; readonly sentUs: number }[]
}

/** The probability that the first message of a type gets a fault. The n-th has an n-th of it, so that heartbeats do not take all faults. */
const AIM_CHANCES = [0.05, 0.15, 0.3]
/** A shorter timer may be a tick, of which a timeout counts up to `MAX_TICKS`. */
const MAX_TICK_US = SECOND
const MAX_TICKS = 12
const OPERATIONS_PER_WAIT = 20
/** Ends the phase of a protocol with very frequent timers or messages. */
const MAX_WORK = 20_000

export class TimedFaults implements DatagramInterceptor {
  readonly #host: LongFaultHost
  readonly #plan: TimedFaultPlan
  readonly #aimChance: number
  readonly #left: { lateMessages: number; restarts: number }
  /** The messages of each type since the last fault. */
  readonly #counts = new Map<string, number>()
  #late: LateMessage | null = null
  #restartedAfter: string | null = null
  #endUs: number
  #isOver = false

  constructor(host: LongFaultHost, plan: TimedFaultPlan) {
    this.#host = host
    this.#plan = plan
    this.#left = { ...plan }
    this.#aimChance = plan.random.pick(AIM_CHANCES)
    this.#endUs = host.scenario.faultPhaseUs
  }

  run(): void {
    const { world, nemesis, hasSucceeded } = this.#host
    const isSpent = (): boolean => world.stats.steps + world.stats.messages > MAX_WORK
    nemesis.stop()
    world.intercept(this)
    world.runUntil(this.#endUs, isSpent)
    // The first election may take as long as the longest timer.
    if (!hasSucceeded()) this.#continueFor(2 * Math.max(...this.#plan.timersUs()))
    while (world.now() < this.#endUs && !isSpent()) world.runUntil(this.#endUs, isSpent)
    this.#isOver = true
  }

  onSend(datagram: HeldDatagram): boolean {
    if (this.#isOver) return false
    const isLate = this.#late?.isRepeat(datagram) === true || this.#aimAt(datagram)
    if (isLate) this.#late?.held.push({ datagram, sentUs: this.#host.world.now() })
    return isLate
  }

  releaseAll(): void {
    const held = this.#late?.held ?? []
    this.#late = null
    this.#counts.clear()
    for (const { datagram, sentUs } of held) this.#host.world.arrive(datagram, sentUs)
  }

  /** Returns whether the datagram becomes the late message. */
  #aimAt(datagram: HeldDatagram): boolean {
    const { random } = this.#plan
    const message = messagesIn(datagram.bytes)[0] as Message | undefined
    if (message === undefined) return false
    const count = (this.#counts.get(message.type) ?? 0) + 1
    this.#counts.set(message.type, count)
    const chance = this.#aimChance / count
    // A quorum forgets a promise only if several of those who gave it restart.
    if (this.#left.restarts > 0 && random.chance(message.type === this.#restartedAfter ? 0.5 : chance)) this.#restart(datagram, message)
    if (this.#late !== null || this.#left.lateMessages === 0 || !random.chance(chance)) return false
    this.#delay(datagram, message)
    return true
  }

  #delay({ from, to }: HeldDatagram, message: Message): void {
    const { random, timersUs, maxDelayUs } = this.#plan
    const { world, nemesis } = this.#host
    const text = JSON.stringify(message)
    const holdsRepeats = random.chance(0.6)
    const isRepeat = (other: HeldDatagram): boolean =>
      holdsRepeats && other.from === from && other.to === to && messagesIn(other.bytes).some((one) => JSON.stringify(one) === text)
    this.#late = { isRepeat, held: [] }
    this.#left.lateMessages--
    nemesis.countFault(`${message.type} from ${from} to ${to} is very late${holdsRepeats ? ', with its retransmissions' : ''}`)
    const lastUs = world.now() + maxDelayUs
    const wait = (wantedUs: number, then: () => void): void => {
      const us = Math.min(wantedUs, lastUs - world.now())
      this.#continueFor(us)
      this.#after(us, then)
    }
    const timerUs = random.pick(timersUs())
    // The timeout that the missing message causes may set a longer timer, which was not known before.
    const outlastLongest = (): void => wait(random.chance(0.5) ? Math.max(...timersUs()) : 0, () => this.releaseAll())
    wait(random.between(timerUs, timerUs * (timerUs < MAX_TICK_US ? random.pick([2, MAX_TICKS]) : 2)), outlastLongest)
  }

  #restart({ from }: HeldDatagram, { type }: Message): void {
    const { random, timersUs, maxOutageUs } = this.#plan
    const { injector, nemesis } = this.#host
    const server = injector.servers.find(({ id }) => id === from)
    if (server === undefined) return
    this.#left.restarts--
    this.#restartedAfter = type
    const timerUs = random.pick(timersUs())
    const downUs = Math.ceil(Math.min(maxOutageUs, timerUs) * random.next() ** 4)
    this.#continueFor(timerUs)
    injector.beginFault()
    this.#after(0, () => {
      if (server.state !== 'up') return
      nemesis.countFault(`${from} crashes after sending ${type}, for ${Math.ceil(downUs / MS)} ms`)
      injector.crash(from, true)
      this.#after(downUs, () => injector.restart(from))
    })
  }

  /** Extends the phase beyond a wait, so that clients see its effect. The load is spread over a long wait. */
  #continueFor(us: number): void {
    const { world, scenario, setPace } = this.#host
    const thinkUs = Math.max(scenario.thinkUs, Math.ceil((us * scenario.clients.length) / OPERATIONS_PER_WAIT))
    const endUs = world.now() + us + 3 * thinkUs
    if (endUs <= this.#endUs) return
    this.#endUs = endUs
    setPace({ thinkUs, blockingClients: scenario.clients.slice(0, 1), noTimeoutUntilUs: endUs })
  }

  #after(us: number, run: () => void): void {
    this.#host.injector.after(us, () => {
      if (!this.#isOver) run()
    })
  }
}
