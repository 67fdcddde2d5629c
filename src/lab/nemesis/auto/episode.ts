/** One episode of `faults=auto`: a main fault, background faults that last as long, and follow-up faults at the moments that it causes. */

import { isNode } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { FaultKind, VictimChoice } from '../../../protocol/mode-chaos.ts'
import { type Random, seededRandom } from '../../../protocol/random.ts'
import { LinkedAbortSignal } from '../../../util/io/linked-abort-signal.ts'
import { leadersOf, nextMoment, peersOf, waitUntil } from '../../context/cluster-roles.ts'
import type { ChaosRunner, Undo } from '../chaos-runner.ts'
import { zoneTargets } from '../zone-targets.ts'
import type { FaultScope, FaultScript } from './fault-scope.ts'
import * as network from './network-faults.ts'
import * as node from './node-faults.ts'
import * as operator from './operator-actions.ts'
import { OtherSideWatch } from './other-side-watch.ts'
import type { SystemLimits } from './system-limits.ts'
import { AMOUNT, CHANCE, FAILOVERS, type Range } from './tuning.ts'
import { drawZoneFault, zoneScript } from './zone-faults.ts'

const SCRIPTS: Readonly<Record<FaultKind, FaultScript>> = {
  partition: network.partition,
  'one-way': network.cutOneWay,
  disconnect: network.disconnect,
  kill: node.kill,
  sleep: node.pause,
  powercut: node.cutPower,
  wipe: node.wipe,
  'lost-answers': network.loseAnswers,
  'late-answers': network.delayAnswers,
  loss: network.loseMessages,
  delay: network.delayMessages,
  dup: network.duplicateMessages,
  clock: node.changeClock,
  disk: node.slowDisks,
  membership: operator.changeMembers,
  maintenance: operator.maintain,
  promote: operator.failOver,
  lie: node.lie,
  damage: node.damage,
  'graceful-stop': node.stopGracefully,
  'rolling-restart': operator.restartInTurn,
}

/** How many failovers a fault waits for a new leader. A system that states no timeouts may take much longer than the guess. */
const MAX_FAILOVERS = { stated: 3, guessed: 8 }
/** Service counts as returned if no request has failed in this share of a held fault, at its end. */
const SERVED_SHARE = 1 / 4

export interface EpisodePlan {
  readonly seed: string
  readonly main: FaultKind
  readonly victim: EndpointId
  readonly victims: VictimChoice | undefined
  readonly isPlain: boolean
  /** `short` ends before the system reacts, `failover` after it, and `long` outlasts longer timeouts too. */
  readonly length: 'short' | 'failover' | 'long'
  /** Replaces `length`. */
  readonly holdMs?: number
  readonly background: readonly FaultKind[]
  /** How long the episode goes on after its main fault, in failovers. */
  readonly tail: Range
  /** Each strikes the process that next reaches one of `moments`. */
  readonly followUps: readonly FaultKind[]
  readonly moments: readonly string[]
  /** The action that begins just before the main fault, whose victim is one of its nodes. */
  readonly action?: { readonly nodes: readonly EndpointId[]; begin(): void }
}

export class Episode {
  readonly #runner: ChaosRunner
  readonly #limits: SystemLimits
  readonly #plan: EpisodePlan
  readonly #spared = new Set<EndpointId>()
  /** The leaders when the episode began. */
  readonly #leaders: readonly EndpointId[]
  readonly #overdue = new AbortController()
  /** Aborts when chaos stops, or when the episode has lasted as long as the system allows. */
  readonly #ending: LinkedAbortSignal

  constructor(runner: ChaosRunner, limits: SystemLimits, plan: EpisodePlan) {
    this.#runner = runner
    this.#limits = limits
    this.#plan = plan
    this.#leaders = leadersOf(runner.run)
    this.#ending = new LinkedAbortSignal(runner.stopping, this.#overdue.signal)
  }

  /** Resolves when every fault of the episode is undone. */
  async play(): Promise<void> {
    const { seed, main, victim, background, tail } = this.#plan
    const { longestFaultMs } = this.#limits.profile
    const cancel = longestFaultMs === undefined ? null : this.#runner.run.clock.after(longestFaultMs, () => this.#overdue.abort())
    const random = seededRandom(`${seed}/main`)
    const foreground = async (): Promise<void> => {
      if (background.length > 0) await this.#wait(random, FAILOVERS.beforeMainFault)
      const mainEnded = new AbortController()
      const followUps = this.#followUp(mainEnded.signal)
      await this.#strike(main, victim, random, () => this.#holdMainFault(random), this.#mainScript())
      await this.#wait(random, tail)
      mainEnded.abort()
      await followUps
    }
    const done = this.#plan.action === undefined ? foreground() : this.#duringAction(this.#plan.action, foreground)
    const lasting = () => Promise.race([done, this.#ending.whenAborted]).then(() => {})
    await Promise.all([done, ...background.map((kind) => this.#strike(kind, victim, seededRandom(`${seed}/${kind}`), lasting))])
    cancel?.()
    this.#ending[Symbol.dispose]()
  }

  /** The choice of a zone has its own random numbers, so that it changes no other draw. */
  #mainScript(): FaultScript {
    const { run } = this.#runner
    const { seed, main, victim } = this.#plan
    const group = [victim, ...peersOf(run, victim)].filter(isNode)
    const fault = drawZoneFault(this.#plan, zoneTargets(run), group, seededRandom(`${seed}/zone`))
    return fault === null ? SCRIPTS[main] : zoneScript(main, fault)
  }

  /** Slow links make each step of the action long enough for a fault to hit it. */
  #duringAction({ nodes, begin }: NonNullable<EpisodePlan['action']>, faults: () => Promise<void>): Promise<void> {
    const random = seededRandom(`${this.#plan.seed}/action`)
    const delayMs = random.between(...AMOUNT.actionDelayMs)
    return this.#strike('delay', this.#plan.victim, random, faults, async (scope) => {
      if (this.#limits.excluded.delay === undefined) await network.slowLinksOf(scope, nodes, delayMs)
      begin()
      await scope.run.clock.delay((delayMs * random.between(...AMOUNT.beforeAimedFaultPercent)) / 100, this.#ending.signal)
      await scope.hold()
    })
  }

  async #followUp(until: AbortSignal): Promise<void> {
    const { seed, followUps, moments } = this.#plan
    const random = seededRandom(`${seed}/follow-ups`)
    for (const kind of followUps) {
      const victim = await nextMoment(this.#runner.run, moments, until)
      if (victim === null) return
      if (random.chance(CHANCE.followUpIsLate)) await this.#wait(random, FAILOVERS.beforeLateFollowUp)
      await this.#strike(kind, victim, random, () => {
        const isBrief = random.chance(CHANCE.followUpIsBrief)
        return this.#wait(random, isBrief ? FAILOVERS.briefFollowUp : FAILOVERS.longerFollowUp)
      })
    }
  }

  /** Runs a fault's script, and then undoes its commands in their order: a node must be reachable before it can rejoin. */
  async #strike(kind: FaultKind, victim: EndpointId, random: Random, hold: () => Promise<void>, script = SCRIPTS[kind]): Promise<void> {
    const { run } = this.#runner
    if (this.#ending.signal.aborted || !run.plan.endpoints.includes(victim)) return
    const undos: Undo[] = []
    /** When each kind began to strike. */
    const struck = new Map<FaultKind, number>()
    const noteStruck = (one: FaultKind, sinceMs = run.clock.nowMs()): void => {
      if (struck.has(one)) return
      run.events.emit('chaos', undefined, { struck: one, ...(this.#plan.victims === 'each' && { isTurn: true }) })
      struck.set(one, sinceMs)
    }
    const scope: FaultScope = {
      run,
      random,
      victim,
      hold,
      victims: this.#plan.victims,
      isPlain: this.#plan.isPlain,
      isHeld: this.#plan.holdMs !== undefined,
      limits: this.#limits,
      spared: this.#spared,
      wait: (failovers) => this.#wait(random, failovers),
      inject: async (command, undo, countsAs = kind) => {
        const injected = this.#ending.signal.aborted ? null : await this.#runner.inject(command, undo)
        if (injected === null) return false
        undos.push(injected)
        noteStruck(countsAs)
        return true
      },
      act: async (action, command) => {
        const beganMs = run.clock.nowMs()
        if (await this.#runner.act(action, command)) noteStruck(kind, beganMs)
      },
      addFault: (...kinds) => scope.addFaultAt(victim, ...kinds),
      addFaultAt: (target, ...kinds) => {
        const allowed = kinds.filter((one) => this.#limits.excluded[one] === undefined)
        return allowed.length === 0 ? hold() : this.#strike(random.pick(allowed), target, random, hold)
      },
    }
    await script(scope)
    for (const [ended, sinceMs] of struck) run.events.emit('chaos', undefined, { ended, ms: Math.round(run.clock.nowMs() - sinceMs) })
    for (const undo of undos) await undo()
  }

  /** Reports a failover that the fault has caused by its end. */
  async #holdMainFault(random: Random): Promise<void> {
    const { run } = this.#runner
    const { holdMs, victim } = this.#plan
    const otherSide = new OtherSideWatch(run, victim)
    await (holdMs === undefined ? this.#holdDrawnLength(random) : run.clock.delay(holdMs, this.#ending.signal))
    otherSide.close()
    // Only a long fault leaves the time to tell a return of service from a pause between failures.
    const hasReturned = holdMs !== undefined && this.#leaders.length === 0 && otherSide.returnedAfterMs(holdMs * SERVED_SHARE) !== null
    const isReplaced = this.#leaders.length > 0 && this.#hasSuccessor()
    if (isReplaced || hasReturned) run.events.emit('chaos', undefined, { isFailover: true })
  }

  #hasSuccessor(): boolean {
    return leadersOf(this.#runner.run).some((id) => !this.#leaders.includes(id))
  }

  async #holdDrawnLength(random: Random): Promise<void> {
    const { length } = this.#plan
    if (this.#plan.victims === 'each') return this.#wait(random, FAILOVERS.faultInTurn)
    if (length === 'short') return this.#wait(random, FAILOVERS.shortFault)
    if (length === 'long') return this.#wait(random, FAILOVERS.longFault)
    const { run } = this.#runner
    const { failoverMs, knowsTimeouts, profile } = this.#limits
    if (!this.#leaders.includes(this.#plan.victim) || profile.manualFailover !== undefined) return this.#wait(random, FAILOVERS.usualFault)
    await waitUntil(run, () => this.#hasSuccessor(), failoverMs * MAX_FAILOVERS[knowsTimeouts ? 'stated' : 'guessed'], this.#ending.signal)
    await this.#wait(random, FAILOVERS.afterSuccessor)
  }

  #wait(random: Random, [low, high]: Range): Promise<void> {
    return this.#runner.run.clock.delay(this.#limits.failoverMs * (low + (high - low) * random.next()), this.#ending.signal)
  }
}
