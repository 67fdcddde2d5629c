/**
 * The one shared fault mix: draws a fault, does it, and undoes it later. It knows nothing of protocols or known-bad variants; the
 * leader it likes to hit is the one any onlooker sees.
 */
import type { EndpointId } from '../machine/contract.ts'
import type { Random } from '../machine/random.ts'
import type { Situation } from '../machine/situations.ts'
import { MS } from '../machine/time.ts'
import { Aim } from './aim.ts'
import type { Arena } from './arena.ts'
import type { Endpoint } from './endpoint.ts'
import { LinkFaults } from './link-faults.ts'
import {
  FAULTS,
  type FaultName,
  HELPER_FAULTS,
  HELPER_LOSSES,
  MEMBER_FAULTS,
  ORDER_FAULTS,
  oddValue,
  SCENES,
  type Scenario,
} from './scenario.ts'
import { changeSides, lateAnswers, type SceneOptions } from './scenes.ts'
import type { ScriptedFault, SendRequest } from './scripted-fault.ts'

const ALL_FAULTS: readonly FaultName[] = [...FAULTS, ...MEMBER_FAULTS, ...HELPER_FAULTS, ...ORDER_FAULTS, ...SCENES, ...HELPER_LOSSES]

/** What the mode adds to the shared fault mix. */
export interface ModeFaults {
  readonly situations: readonly Situation[]
  readonly scripts: readonly ScriptedFault[]
  readonly ask: SendRequest
}

const NO_MODE_FAULTS: ModeFaults = { situations: [], scripts: [], ask: () => false }

export class Nemesis {
  readonly #arena: Arena
  readonly #scenario: Scenario
  readonly #random: Random
  /** Each fault of the mix, as many times as its weight. */
  readonly #bag: readonly (() => void)[]
  readonly #modeFaults: ModeFaults
  readonly #aim: Aim
  readonly #links: LinkFaults
  readonly #strikes: Readonly<Record<FaultName, () => void>> = {
    kill: () => this.#takeDown('kill', this.#victims(), false),
    'kill-leader': () => this.#takeDown('kill-leader', this.#leaderVictim(), this.#random.chance(0.5)),
    'power-cut': () => this.#takeDown('power-cut', this.#victims(), true),
    'power-cut-all': () => this.#blackout(),
    wipe: () => this.#wipe(),
    sleep: () => this.#putToSleep(),
    partition: () => this.#links.partition(),
    isolate: () => this.#links.isolate(),
    'one-way': () => this.#links.oneWay(),
    'cut-pair': () => this.#links.cutPair(),
    hold: () => this.#links.hold(),
    storm: () => this.#links.storm(),
    'slow-disk': () => this.#slowDisk(),
    clock: () => this.#bendClock(),
    settings: () => this.#changeSetting(),
    join: () => this.#join(),
    leave: () => this.#leave(),
    promote: () => this.#ask('promote'),
    transfer: () => this.#ask('transfer'),
    'helper-down': () => this.#helperDown(),
    'helper-wipe': () => this.#helperForgets(),
    'helper-sleep': () => this.#helperSleeps(),
    'helper-apart': () => this.#links.apart(this.#arena.helpers),
    order: () => {
      const asked = this.#arena.order()
      if (asked !== null) this.#count('order', asked)
    },
    'change-sides': () => this.#play('change-sides', changeSides),
    'late-answers': () => this.#play('late-answers', lateAnswers),
  }
  /** Those that belong for certain. */
  readonly #members: Set<EndpointId>
  /** Their processes ended, since they have left. */
  readonly #ended = new Set<EndpointId>()
  #over = false
  #playing = false
  readonly counts = Object.fromEntries([...ALL_FAULTS, 'scripted'].map((name) => [name, 0])) as Record<FaultName | 'scripted', number>

  constructor(arena: Arena, scenario: Scenario, random: Random, modeFaults: ModeFaults = NO_MODE_FAULTS) {
    this.#modeFaults = modeFaults
    this.#aim = new Aim(scenario, modeFaults.situations)
    this.#arena = arena
    this.#scenario = scenario
    this.#random = random
    this.#members = new Set(scenario.nodes)
    this.#links = new LinkFaults({
      arena,
      random,
      profile: scenario.network,
      count: (fault, text) => this.#count(fault, text),
      later: (undo) => this.#later(undo),
    })
    this.#bag = [
      ...ALL_FAULTS.flatMap((name) => Array.from({ length: scenario.faults[name] ?? 0 }, () => this.#strikes[name])),
      ...modeFaults.scripts.flatMap((script) => Array.from({ length: script.weight ?? 0 }, () => () => this.#playScript(script, null))),
    ]
  }

  /** Called in the middle of a step of `process`, so any fault is scheduled for after that step. */
  onReached(situation: Situation, process: Endpoint | null): void {
    if (this.#over) return
    const now = this.#arena.now()
    for (const script of this.#modeFaults.scripts) {
      if (script.on !== situation || this.#playing || !this.#random.chance(script.chance ?? 0.5)) continue
      this.#beginAt(now, () => this.#playScript(script, process?.id ?? null))
    }
    // A random fault in the middle of a script would keep the script from reaching its state.
    if (process === null || this.#playing) return
    const delayUs = this.#aim.delayUs(situation, now)
    if (delayUs !== null) this.#beginAt(now + delayUs, () => this.#strikeAt(process, situation))
  }

  start(): void {
    this.#next()
  }

  /** Everything is undone, and nothing more happens. */
  stop(): void {
    this.#over = true
    const arena = this.#arena
    for (const node of [...this.#nodes, ...arena.helpers]) {
      arena.bendClock(node, 1, 0)
      arena.slowDisk(node.id, 0)
      if (node.state === 'asleep') arena.wake(node)
      this.#restart(node)
    }
    for (const { name } of arena.liveSettings) this.#setBack(name, [...this.#nodes, ...arena.helpers])
  }

  #next(): void {
    const wait = Math.ceil(-Math.log(1 - this.#random.next()) * this.#scenario.faultEveryUs)
    this.#beginAt(this.#arena.now() + Math.max(MS, wait), () => {
      this.#random.pick(this.#bag)()
      this.#next()
    })
  }

  #beginAt(atUs: number, strike: () => void): void {
    this.#arena.at(atUs, () => {
      if (this.#over) return
      this.#arena.begins()
      strike()
    })
  }

  /** Uses only kinds of fault that the seed's mix has: a trial leaves out those that its settings do not tolerate. */
  #strikeAt(process: Endpoint, situation: Situation): void {
    const { faults, clients } = this.#scenario
    const has = (...names: FaultName[]): boolean => names.some((name) => (faults[name] ?? 0) > 0)
    const isNode = this.#nodes.includes(process)
    const isHelper = this.#arena.helpers.includes(process)
    if (this.#playing || process.state !== 'up' || !(isNode || isHelper || clients.includes(process.id))) return
    const mayGo = isNode && this.#victims().length > 0
    const servers = [...this.#nodes, ...this.#arena.helpers].map(({ id }) => id)
    const strikes = [
      mayGo && has('kill', 'kill-leader') && (() => this.#takeDown('kill', [process], false)),
      mayGo && has('power-cut') && (() => this.#takeDown('power-cut', [process], true)),
      mayGo && has('sleep') && (() => this.#pause('sleep', process)),
      isHelper && has('helper-down') && (() => this.#takeDown('helper-down', [process], this.#random.chance(0.5))),
      isHelper && has('helper-sleep') && (() => this.#pause('helper-sleep', process)),
      has('isolate', 'partition', 'one-way') && (() => this.#links.cutOff(process.id, this.#random.pick([servers, servers, clients]))),
    ].filter((strike) => strike !== false)
    if (strikes.length === 0) return
    this.#arena.say(`aimed at ${situation.name} in ${process.id}`)
    this.#random.pick(strikes)()
  }

  #playScript(script: ScriptedFault, trigger: EndpointId | null): void {
    const ask: SendRequest = (...request) => !this.#over && this.#modeFaults.ask(...request)
    this.#play('scripted', (options) => script.play({ ...options, trigger, ask }))
  }

  /** Every awake node loses power at once. */
  #blackout(): void {
    const awake = this.#nodes.filter((node) => node.state === 'up')
    this.#takeDown('power-cut-all', awake, true)
  }

  /** Undoes after a drawn time, unless chaos is over by then. */
  #later(undo: () => void): void {
    const hold = this.#random.between(5 * MS, this.#scenario.faultHoldUs)
    this.#arena.at(this.#arena.now() + hold, () => {
      if (!this.#over) undo()
    })
  }

  #count(fault: FaultName | 'scripted', text: string): void {
    this.counts[fault]++
    this.#arena.say(text)
  }

  /** One awake node that may be taken away, or none. A node without its memory is as good as away, where memory cannot come back. */
  #victims(): Endpoint[] {
    const awake = this.#nodes.filter((node) => node.state === 'up')
    const counting = this.#scenario.wipes === 'majority-remembers' ? awake.filter((node) => !this.#arena.forgot(node)) : awake
    const needed = this.#scenario.keepMajority && this.#nodes.length > 1 ? this.#majority : 0
    const free = counting.length > needed ? awake : awake.filter((node) => this.#arena.forgot(node))
    return free.length > 0 ? [this.#random.pick(free)] : []
  }

  /** Those that were ever started. */
  get #nodes(): readonly Endpoint[] {
    return this.#arena.nodes.filter((node) => node.incarnation > 0)
  }

  get #majority(): number {
    return Math.floor(this.#nodes.length / 2) + 1
  }

  /** Where a majority must remember, never more than that: the cluster would rightly stand still for ever. */
  #mayWipe(node: Endpoint): boolean {
    const { wipes } = this.#scenario
    if (wipes !== 'majority-remembers') return this.counts.wipe < wipes
    const remembering = this.#nodes.filter((one) => !this.#arena.forgot(one))
    return this.#arena.mayLose(node) ?? remembering.length > this.#majority
  }

  #wipe(): void {
    const { wipes } = this.#scenario
    const awake = this.#nodes.filter((node) => node.state === 'up' && (wipes !== 'majority-remembers' || !this.#arena.forgot(node)))
    if (awake.length === 0) return
    const node = this.#random.pick(awake)
    if (!this.#mayWipe(node)) return
    this.#takeDown('wipe', [node], false)
    this.#arena.wipe(node)
  }

  /** One scene at a time: two would undo each other's cuts half way. */
  #play(fault: FaultName | 'scripted', scene: (options: SceneOptions) => string | null): void {
    if (this.#playing) return
    let steps = 0
    const after = (us: number, step: () => void): void => {
      steps++
      this.#arena.at(this.#arena.now() + us, () => {
        if (!this.#over) step()
        this.#playing = --steps > 0
      })
    }
    const mayWipe = (node: Endpoint): boolean => !this.#arena.forgot(node) && this.#mayWipe(node) && this.#random.chance(0.7)
    const text = scene({ arena: this.#arena, random: this.#random, after, mayWipe })
    if (text === null) return
    this.#playing = steps > 0
    this.#count(fault, `${fault}: ${text}`)
  }

  #join(): void {
    const outside = this.#arena.nodes.filter((node) => !this.#members.has(node.id) && node.state !== 'asleep')
    if (outside.length === 0) return
    const node = this.#random.pick(outside)
    const joined = (certain: boolean): void => {
      if (certain) this.#members.add(node.id)
    }
    if (!this.#arena.change('join', node, joined)) return
    this.#ended.delete(node.id)
    this.#count('join', `join ${node.id}`)
  }

  /** It may join again. So many stay that the store can serve. */
  #leave(): void {
    const inside = this.#nodes.filter((node) => this.#members.has(node.id))
    if (inside.length <= this.#scenario.fewestMembers) return
    const node = this.#random.pick(inside)
    const { endsLeavers } = this.#scenario
    const left = (certain: boolean): void => {
      if (!certain || this.#over || endsLeavers === 0 || !this.#random.chance(endsLeavers)) return
      this.#ended.add(node.id)
      if (node.state !== 'down') this.#arena.crash(node, false)
    }
    if (!this.#arena.change('leave', node, left)) return
    this.#members.delete(node.id)
    this.#count('leave', `leave ${node.id}`)
  }

  /** Any node, also one that cannot do it. */
  #ask(what: 'promote' | 'transfer'): void {
    const node = this.#random.pick(this.#nodes)
    if (this.#arena.change(what, node, () => undefined)) this.#count(what, `${what} ${node.id}`)
  }

  #restart(node: Endpoint): void {
    if (node.state === 'down' && !this.#ended.has(node.id)) this.#arena.restart(node)
  }

  #leaderVictim(): Endpoint[] {
    const leader = this.#arena.leader()
    return leader !== null && leader.state === 'up' && this.#victims().length > 0 ? [leader] : []
  }

  /** Several at once come back at once. */
  #takeDown(fault: FaultName, victims: readonly Endpoint[], powerCut: boolean): void {
    if (victims.length === 0) return
    this.#count(fault, `${fault} ${victims.map((node) => node.id).join(' ')}`)
    for (const node of victims) this.#arena.crash(node, powerCut)
    this.#later(() => {
      for (const node of victims) this.#restart(node)
    })
  }

  #putToSleep(): void {
    const leader = this.#random.chance(0.5) ? this.#leaderVictim() : []
    for (const node of leader.length > 0 ? leader : this.#victims()) this.#pause('sleep', node)
  }

  #pause(fault: FaultName, process: Endpoint): void {
    this.#count(fault, `sleep ${process.id}`)
    this.#arena.sleep(process)
    const { incarnation } = process
    this.#later(() => {
      if (process.state === 'asleep' && process.incarnation === incarnation) this.#arena.wake(process)
    })
  }

  #slowDisk(): void {
    const node = this.#random.pick(this.#nodes)
    const us = this.#random.pick([20, 200, 1000]) * MS
    this.#count('slow-disk', `slow disk ${node.id} ${us / MS}ms`)
    this.#arena.slowDisk(node.id, us)
    this.#later(() => this.#arena.slowDisk(node.id, 0))
  }

  /** A live setting takes an odd value on some nodes, so that nodes disagree on it; each is back after a while or a restart. */
  #changeSetting(): void {
    const { oddLive } = this.#scenario
    const liveSettings = this.#arena.liveSettings.filter(({ name }) => oddLive === null || Object.hasOwn(oddLive, name))
    if (liveSettings.length === 0) return
    const spec = this.#random.pick(liveSettings)
    const value = oddLive === null ? oddValue(spec, this.#random) : this.#random.pick(oddLive[spec.name] ?? [spec.fallback])
    const awake = this.#nodes.filter((node) => node.state === 'up' && this.#random.chance(0.7))
    if (awake.length === 0) return
    this.#count('settings', `set ${spec.name}=${value} on ${awake.map((node) => node.id).join(' ')}`)
    for (const node of awake) this.#arena.set(node, spec.name, value)
    this.#later(() => this.#setBack(spec.name, awake))
  }

  #setBack(name: string, nodes: readonly Endpoint[]): void {
    const value = this.#scenario.settings[name]
    for (const node of nodes) if (node.state === 'up' && value !== undefined) this.#arena.set(node, name, value)
  }

  #helperDown(): void {
    const up = this.#arena.helpers.filter(({ state }) => state === 'up')
    if (up.length > 0) this.#takeDown('helper-down', [this.#random.pick(up)], this.#random.chance(0.5))
  }

  #helperForgets(): void {
    const { helpers } = this.#arena
    const up = helpers.filter(({ state }) => state === 'up')
    if (up.length === 0 || (helpers.length > 1 && this.counts['helper-wipe'] > 0)) return
    const helper = this.#random.pick(up)
    this.#takeDown('helper-wipe', [helper], false)
    this.#arena.wipe(helper)
  }

  #helperSleeps(): void {
    const up = this.#arena.helpers.filter(({ state }) => state === 'up')
    if (up.length > 0) this.#pause('helper-sleep', this.#random.pick(up))
  }

  #bendClock(): void {
    const node = this.#random.pick([...this.#nodes, ...this.#arena.helpers])
    const rate = this.#random.pick([0.8, 0.95, 1.05, 1.25])
    this.#arena.bendClock(node, rate, this.#random.chance(0.5) ? this.#random.between(-3_600_000, 3_600_000) : 0)
    this.#count('clock', `clock ${node.id} x${rate}`)
    this.#later(() => this.#arena.bendClock(node, 1, 0))
  }
}
