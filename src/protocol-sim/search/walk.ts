/** The basic moves of a random continuation: delivering what is ready, and letting time pass. */
import type { Random } from '../../protocol/random.ts'
import type { Input, Packet } from '../engine/types.ts'
import { LeaderProbe } from './leader-probe.ts'
import { Memberships } from './memberships.ts'
import { has } from './network.ts'
import type { Priorities } from './priorities.ts'
import type { GuidedRun } from './run.ts'
import type { Summaries } from './summaries.ts'

/** Limit on the steps of one continuation, for a protocol whose messages never end. */
const MAX_STEPS = 2_000
/** The probability of a power cut after a step that sends a message before its write is synced. */
const POWER_CUT = 0.3

/** The probabilities of one continuation. Each leaves out some faults and favours others (swarm testing). */
export interface Policy {
  /** Of a fault after a step that is not routine. */
  readonly disturb: number
  /** That a message is held, overtakes others, or is kept for a second delivery. */
  readonly hold: number
  readonly reorder: number
  readonly duplicate: number
  /** That a fault is a crash, or a wipe. */
  readonly crash: number
  readonly wipe: number
  /** That the move which makes a clock drift does so. */
  readonly drift: number
}

const NO_FAULTS: Policy = { disturb: 0, hold: 0, reorder: 0, duplicate: 0, crash: 0, wipe: 0, drift: 0 }

export class Walk {
  readonly run: GuidedRun
  readonly random: Random
  policy = NO_FAULTS
  /** The set of nodes that get no new write from the other servers. All other messages reach them, such as votes and configurations. */
  lagging = 0
  /** If set, they order the ready messages, in place of `policy.reorder`. */
  priorities: Priorities | null = null
  /** How often the nodes without a write were left alone, for each kind of risk. */
  readonly riskTests = new Map<number, number>()
  readonly summaries: Summaries
  readonly leaderProbe: LeaderProbe
  readonly memberships: Memberships
  readonly #disturb: (walk: Walk, process: number) => void
  /** The process whose last step was not routine, until `drain` has decided whether a fault follows. */
  #changed: number | null = null
  #lastCost = 0
  #lastStep = 0

  constructor(run: GuidedRun, summaries: Summaries, random: Random, disturb: (walk: Walk, process: number) => void) {
    this.run = run
    this.memberships = new Memberships(run.scope)
    this.summaries = summaries
    this.leaderProbe = new LeaderProbe(run.scope, random)
    this.random = random
    this.#disturb = disturb
  }

  get isOver(): boolean {
    const { run } = this
    return run.state.cost >= this.#lastCost || run.totals.steps >= this.#lastStep || run.isOver
  }

  /** The continuation ends after `length` steps that are not routine. */
  begin(policy: Policy, length: number): void {
    this.policy = policy
    this.#changed = null
    this.#lastCost = this.run.state.cost + length
    this.#lastStep = this.run.totals.steps + MAX_STEPS
  }

  /** Call after each step that was not routine. */
  noteChange(process: number): void {
    this.run.state.cost++
    this.#changed = process
  }

  /** Makes moves without new faults. They do not count towards the length of the continuation. */
  undisturbed(moves: () => void): void {
    const { policy } = this
    const left = this.#lastCost - this.run.state.cost
    this.policy = NO_FAULTS
    this.#lastCost = Number.POSITIVE_INFINITY
    moves()
    this.policy = policy
    this.#lastCost = this.run.state.cost + left
  }

  /** Delivers the ready messages and those that they cause. Faults follow only steps that are not routine, so heartbeats dilute nothing. */
  drain(isDone?: () => boolean): void {
    const { run, random } = this
    const { network } = run.state
    while (!this.isOver && isDone?.() !== true) {
      if (this.#changed !== null && random.chance(this.policy.disturb)) this.#disturb(this, this.#changed)
      this.#changed = null
      const at = this.#nextOf(network.ready)
      if (at < 0) return
      this.#route(network.ready.splice(at, 1)[0] as Packet)
    }
  }

  /** Fires up to this many timers in order, until a step is not routine. With `alone`, only that process acts, and the others pause if they may. */
  wait(timers: number, alone?: number): void {
    const { run } = this
    const { cost, cluster } = run.state
    const waiting = (alone === undefined ? run.scope.actors : [alone]).map((process) => run.engine.process(process))
    const lastDueUs = Math.max(...waiting.flatMap(({ timers, clock }) => timers.map(({ atUs }) => clock.trueUs(atUs))))
    for (let fired = 0; fired < timers && run.state.cost === cost && !this.isOver; fired++) {
      if (alone === undefined) run.fireNext()
      else run.fire(alone)
      if (alone === undefined && run.state.cost === cost) this.drain()
      // Once all timers have had their turn, only a handler that counts ticks or reads the time can do something new.
      const isPeriodic = cluster.nowUs >= lastDueUs && waiting.every(({ index, state }) => run.engine.process(index).state === state)
      if (isPeriodic && !run.engine.cache.hasReadClock) return
    }
  }

  deliver(packet: Packet): void {
    const { run, random, policy } = this
    const { to } = packet.input
    if (policy.crash > 0 && to < run.scope.servers.length && random.chance(POWER_CUT) && run.sendsBeforeSync(packet)) {
      run.deliver(packet, { unsynced: true })
      run.crash(to, 'power-cut')
      run.restart(to)
    } else run.deliver(packet)
    if (!random.chance(policy.duplicate)) return
    if (this.priorities === null) run.state.network.hold(packet, random)
    else run.state.network.ready.push(packet)
  }

  /** Returns the position of the message to deliver, or -1 for none. */
  #nextOf(ready: readonly Packet[]): number {
    if (this.priorities !== null) return this.priorities.next(ready)
    if (ready.length <= 1) return ready.length - 1
    return this.random.chance(this.policy.reorder) ? this.random.between(0, ready.length - 1) : 0
  }

  #route(packet: Packet): void {
    const { run, random } = this
    const { network } = run.state
    const isHeld = !run.engine.process(packet.input.to).isUp || network.blocks(packet.input) || random.chance(this.policy.hold)
    if (isHeld || this.#isWithheld(packet.input)) network.hold(packet, random)
    else this.deliver(packet)
  }

  #isWithheld({ from, to, content }: Input): boolean {
    const { run, summaries, lagging } = this
    if (!has(lagging, to) || has(lagging, from) || from >= run.scope.servers.length) return false
    return (summaries.operationsIn(content) & ~summaries.of(run.engine.process(to)).onDisk) !== 0
  }
}
