/**
 * The nemesis injects and undoes random faults. It does not know the protocol or its injected bug, and finds the leader through
 * `ModeHealth.summarize`.
 */
import type { EndpointId } from '../../protocol/machine.ts'
import type { Random } from '../../protocol/random.ts'
import type { Situation } from '../../protocol/situations.ts'
import { MS } from '../../protocol/time.ts'
import { ALL_FAULTS, drawUnusualValue, type FaultName, type Scenario } from '../runner/scenario.ts'
import { CLOCK_RATES, MAX_CLOCK_JUMP_MS } from '../world/clock.ts'
import type { SimEndpoint } from '../world/endpoint.ts'
import type { FaultInjector, WorldView } from './fault-injector.ts'
import { FaultTargeting } from './fault-targeting.ts'
import { delayRepliesToLeader, switchPartitionSides } from './leader-fault-scripts.ts'
import { LinkFaults } from './link-faults.ts'
import { idsOf } from './links.ts'
import { FaultScript, type ScriptedFault, type ScriptHost, type SendRequest } from './scripted-fault.ts'

/** A mode's own faults, which are injected in addition to the faults common to all modes. */
export interface ModeFaults {
  readonly situations: readonly Situation[]
  readonly scripts: readonly ScriptedFault[]
  readonly ask: SendRequest
}

export class Nemesis {
  readonly #injector: FaultInjector
  readonly #world: WorldView
  readonly #scenario: Scenario
  readonly #random: Random
  /** The functions that inject the enabled faults, each repeated by its weight, so that a uniform pick respects the weights. */
  readonly #weightedFaults: readonly (() => void)[]
  readonly #modeFaults: ModeFaults
  readonly #targeting: FaultTargeting
  readonly #links: LinkFaults
  readonly #injectByName: Readonly<Record<FaultName, () => void>> = {
    kill: () => this.#takeDown('kill', this.#pickVictims(), false),
    'kill-leader': () => this.#takeDown('kill-leader', this.#leaderVictim(), this.#random.chance(0.5)),
    'power-cut': () => this.#takeDown('power-cut', this.#pickVictims(), true),
    'power-cut-all': () => this.#takeDown('power-cut-all', runningOf(this.#nodes), true),
    wipe: () => this.#wipe(),
    sleep: () => this.#pauseNode(),
    partition: () => this.#links.partition(),
    isolate: () => this.#links.isolate(),
    'one-way': () => this.#links.oneWay(),
    'cut-pair': () => this.#links.cutPair(),
    hold: () => this.#links.hold(),
    storm: () => this.#links.storm(),
    'slow-disk': () => this.#slowDisk(),
    clock: () => this.#skewClock(),
    settings: () => this.#changeSetting(),
    join: () => this.#join(),
    leave: () => this.#leave(),
    promote: () => this.#requestRoleChange('promote'),
    transfer: () => this.#requestRoleChange('transfer'),
    'helper-down': () => this.#crashHelper(),
    'helper-wipe': () => this.#wipeHelper(),
    'helper-sleep': () => this.#pauseHelper(),
    'helper-apart': () => this.#links.isolateHelper(),
    order: () => {
      const description = this.#world.sendAdminRequest()
      if (description !== null) this.#count('order', description)
    },
    'change-sides': () => this.#runScript('change-sides', switchPartitionSides),
    'late-answers': () => this.#runScript('late-answers', delayRepliesToLeader),
  }
  /** The nodes that are known for certain to be cluster members. */
  readonly #members: Set<EndpointId>
  /** Nodes that have left the cluster and must not be restarted, each with the incarnation that was stopped. */
  readonly #removed = new Map<EndpointId, number>()
  #isStopped = false
  /** Counts the calls of `stop`. A step that was scheduled before one is skipped. */
  #stops = 0
  /** The latest multi-step fault. */
  #script: FaultScript | null = null
  readonly counts = Object.fromEntries([...ALL_FAULTS, 'scripted'].map((name) => [name, 0])) as Record<FaultName | 'scripted', number>

  constructor(injector: FaultInjector, scenario: Scenario, random: Random, modeFaults: ModeFaults) {
    this.#modeFaults = modeFaults
    this.#targeting = new FaultTargeting(scenario, modeFaults.situations)
    this.#injector = injector
    this.#world = injector.world
    this.#scenario = scenario
    this.#random = random
    this.#members = new Set(scenario.nodes)
    this.#links = new LinkFaults({
      injector,
      random,
      profile: scenario.network,
      count: (fault, text) => this.#count(fault, text),
      undoLater: (undo) => this.#undoLater(undo),
    })
    this.#weightedFaults = [
      ...ALL_FAULTS.flatMap((name) => Array.from({ length: scenario.faults[name] ?? 0 }, () => this.#injectByName[name])),
      ...modeFaults.scripts.flatMap((script) =>
        Array.from({ length: script.weight ?? 0 }, () => () => this.#runScript('scripted', script.play)),
      ),
    ]
  }

  /** Called when `process` reports a rare situation. May schedule a fault aimed at that situation, for after the current step. */
  onReached(situation: Situation, process: SimEndpoint | null): void {
    if (this.#isStopped) return
    for (const script of this.#modeFaults.scripts) {
      if (script.on !== situation || this.#isScriptRunning || !this.#random.chance(script.chance ?? 0.5)) continue
      this.#beginAfter(0, () => this.#runScript('scripted', script.play, process?.id ?? null))
    }
    // Inject nothing while a multi-step fault is running: a second fault could keep it from reaching its target state.
    if (process === null || this.#isScriptRunning) return
    const delayUs = this.#targeting.delayUs(situation, this.#world.now())
    if (delayUs !== null) this.#beginAfter(delayUs, () => this.#injectTargeted(process, situation))
  }

  start(): void {
    this.#isStopped = false
    for (const script of this.#modeFaults.scripts) if (script.atStart) this.#beginAfter(0, () => this.#runScript('scripted', script.play))
    this.#scheduleNext(this.#scenario.faultEveryUs)
    const { longestFaultUs } = this.#scenario
    if (longestFaultUs === undefined) return
    this.#after(longestFaultUs, () => {
      this.suspend()
      const stops = this.#stops
      this.#injector.after(longestFaultUs, () => {
        if (stops !== this.#stops) return
        this.resume(null)
        this.start()
      })
    })
  }

  /** Undoes all faults, and injects none until `resume`. */
  suspend(): void {
    this.#injector.beginFault()
    this.#world.log('all faults pause')
    this.stop()
    this.#injector.apply({ does: 'heal' })
  }

  /** Restores the seed's network. With a mean interval, random faults occur again too. */
  resume(everyUs: number | null): void {
    this.#injector.beginFault()
    this.#injector.apply({ does: 'network', profile: this.#scenario.network })
    if (everyUs === null) return
    this.#isStopped = false
    this.#scheduleNext(everyUs)
  }

  /** Counts and logs a fault that the caller has injected. */
  countFault(text: string): void {
    this.#count('scripted', text)
  }

  /** Stops injecting faults, and undoes the process, clock, disk and setting faults, and all lies. The nodes in `except` stay down or paused. */
  stop(except: readonly EndpointId[] = []): void {
    this.#isStopped = true
    this.#stops++
    this.#script = null
    const injector = this.#injector
    for (const node of this.#servers) {
      injector.skewClock(node.id, 1, 0)
      injector.slowDisk(node.id, 0)
      injector.apply({ does: 'lie', node: node.id, how: null })
      if (except.includes(node.id)) continue
      injector.apply({ does: 'wake', node: node.id })
      // A removed node that has run again may have rejoined through the mode's own admin requests.
      if (this.#removed.get(node.id) !== node.incarnation) this.#removed.delete(node.id)
      this.#restart(node)
    }
    for (const { name } of this.#world.liveSettings) this.#restoreSetting(name, this.#servers)
  }

  #scheduleNext(everyUs: number): void {
    const wait = Math.ceil(-Math.log(1 - this.#random.next()) * everyUs)
    this.#beginAfter(Math.max(MS, wait), () => {
      this.#random.pick(this.#weightedFaults)()
      this.#scheduleNext(everyUs)
    })
  }

  #beginAfter(us: number, inject: () => void): void {
    this.#after(us, () => {
      this.#injector.beginFault()
      inject()
    })
  }

  /**
   * Injects a fault into a process that has just reported a rare situation. Uses only the fault kinds that this seed enables, since its
   * settings may not tolerate others.
   */
  #injectTargeted(process: SimEndpoint, situation: Situation): void {
    const { faults, clients } = this.#scenario
    const has = (...names: FaultName[]): boolean => names.some((name) => (faults[name] ?? 0) > 0)
    const isNode = this.#nodes.includes(process)
    const isHelper = this.#world.helpers.includes(process)
    if (this.#isScriptRunning || process.state !== 'up' || !(isNode || isHelper || clients.includes(process.id))) return
    const canTakeDown = isNode && this.#pickVictims().length > 0
    const servers = idsOf(this.#servers)
    const candidates = [
      canTakeDown && has('kill', 'kill-leader') && (() => this.#takeDown('kill', [process], false)),
      canTakeDown && has('power-cut') && (() => this.#takeDown('power-cut', [process], true)),
      canTakeDown && has('sleep') && (() => this.#pause('sleep', process)),
      isHelper && has('helper-down') && (() => this.#takeDown('helper-down', [process], this.#random.chance(0.5))),
      isHelper && has('helper-sleep') && (() => this.#pause('helper-sleep', process)),
      has('isolate', 'partition', 'one-way') && (() => this.#links.cutOff(process.id, this.#random.pick([servers, servers, clients]))),
    ].filter((inject) => inject !== false)
    if (candidates.length === 0) return
    this.#world.log(`aimed at ${situation.name} in ${process.id}`)
    this.#random.pick(candidates)()
  }

  #undoLater(undo: () => void): void {
    this.#after(this.#random.between(5 * MS, this.#scenario.faultHoldUs), undo)
  }

  /** Schedules a step, which is skipped if the faults have been stopped by then. */
  #after(us: number, step: () => void): void {
    const stops = this.#stops
    this.#injector.after(us, () => {
      if (!this.#isStopped && stops === this.#stops) step()
    })
  }

  #count(fault: FaultName | 'scripted', text: string): void {
    this.counts[fault]++
    this.#world.log(text)
  }

  /**
   * Picks a running node to take down, or none if too few would remain. If a majority must keep its disks, wiped nodes count as already
   * down.
   */
  #pickVictims(): SimEndpoint[] {
    const running = runningOf(this.#nodes)
    const counting = this.#scenario.wipes === 'majority-remembers' ? running.filter((node) => !this.#world.isAmnesiac(node)) : running
    const needed = this.#scenario.keepMajority && this.#nodes.length > 1 ? this.#majority : 0
    const free = counting.length > needed ? running : running.filter((node) => this.#world.isAmnesiac(node))
    return free.length > 0 ? [this.#random.pick(free)] : []
  }

  /** The nodes that have been started at least once. */
  get #nodes(): readonly SimEndpoint[] {
    return this.#world.nodes.filter((node) => node.incarnation > 0)
  }

  get #servers(): readonly SimEndpoint[] {
    return [...this.#nodes, ...this.#world.helpers]
  }

  get #majority(): number {
    return Math.floor(this.#nodes.length / 2) + 1
  }

  /** Whether this node's disk may be wiped. Some protocols need a majority of intact disks, and would stall without being at fault. */
  #mayWipe(node: SimEndpoint): boolean {
    const { wipes } = this.#scenario
    if (wipes !== 'majority-remembers') return this.counts.wipe < wipes
    const intact = this.#nodes.filter((other) => !this.#world.isAmnesiac(other))
    return this.#world.canLoseDisk(node) ?? intact.length > this.#majority
  }

  #wipe(): void {
    const { wipes } = this.#scenario
    const running = this.#nodes.filter((node) => node.state === 'up' && (wipes !== 'majority-remembers' || !this.#world.isAmnesiac(node)))
    if (running.length === 0) return
    const node = this.#random.pick(running)
    if (!this.#mayWipe(node)) return
    this.#takeDown('wipe', [node], false)
    this.#injector.wipe(node.id)
  }

  /** Runs one multi-step fault at a time, since two would undo each other's partitions. */
  #runScript(fault: FaultName | 'scripted', play: ScriptedFault['play'], trigger: EndpointId | null = null): void {
    if (this.#isScriptRunning) return
    const host: ScriptHost = {
      injector: this.#injector,
      random: this.#random,
      ask: (...request) => !this.#isStopped && this.#modeFaults.ask(...request),
      mayWipe: (node) => !this.#world.isAmnesiac(node) && this.#mayWipe(node) && this.#random.chance(0.7),
      after: (us, step) => this.#after(us, step),
    }
    const script = new FaultScript(host, trigger)
    const steps = play(script)
    if (steps) script.run(steps)
    if (script.description === null) return
    this.#script = script
    this.#count(fault, `${fault}: ${script.description}`)
  }

  get #isScriptRunning(): boolean {
    return this.#script?.isRunning === true
  }

  #join(): void {
    const outside = this.#world.nodes.filter((node) => !this.#members.has(node.id) && node.state !== 'asleep')
    if (outside.length === 0) return
    const node = this.#random.pick(outside)
    const joined = (certain: boolean): void => {
      if (certain) this.#members.add(node.id)
    }
    if (!this.#injector.changeMembership('join', node, joined)) return
    this.#removed.delete(node.id)
    this.#count('join', `join ${node.id}`)
  }

  /** Removes a random node from the cluster's membership; it may rejoin later. Keeps enough members for the store to serve. */
  #leave(): void {
    const inside = this.#nodes.filter((node) => this.#members.has(node.id))
    if (inside.length <= this.#scenario.minMembers) return
    const node = this.#random.pick(inside)
    const { stopLeaverChance: endsLeavers } = this.#scenario
    const left = (certain: boolean): void => {
      if (!certain || this.#isStopped || endsLeavers === 0 || !this.#random.chance(endsLeavers)) return
      this.#removed.set(node.id, node.incarnation)
      this.#injector.crash(node.id, false)
    }
    if (!this.#injector.changeMembership('leave', node, left)) return
    this.#members.delete(node.id)
    this.#count('leave', `leave ${node.id}`)
  }

  /** Requests a promotion or leadership transfer for a random node, even one that is not eligible. */
  #requestRoleChange(what: 'promote' | 'transfer'): void {
    const node = this.#random.pick(this.#nodes)
    if (this.#injector.changeMembership(what, node, () => undefined)) this.#count(what, `${what} ${node.id}`)
  }

  #restart(node: SimEndpoint): void {
    if (node.state === 'down' && !this.#removed.has(node.id)) this.#injector.restart(node.id)
  }

  #leaderVictim(): SimEndpoint[] {
    const leader = this.#world.leader()
    return leader !== null && leader.state === 'up' && this.#pickVictims().length > 0 ? [leader] : []
  }

  #takeDown(fault: FaultName, victims: readonly SimEndpoint[], powerCut: boolean): void {
    if (victims.length === 0) return
    this.#count(fault, `${fault} ${idsOf(victims).join(' ')}`)
    for (const node of victims) this.#injector.crash(node.id, powerCut)
    this.#undoLater(() => {
      for (const node of victims) this.#restart(node)
    })
  }

  #pauseNode(): void {
    const leader = this.#random.chance(0.5) ? this.#leaderVictim() : []
    for (const node of leader.length > 0 ? leader : this.#pickVictims()) this.#pause('sleep', node)
  }

  #pause(fault: FaultName, process: SimEndpoint): void {
    this.#count(fault, `sleep ${process.id}`)
    this.#undoLater(this.#injector.sleep(process))
  }

  #slowDisk(): void {
    const node = this.#random.pick(this.#nodes)
    const us = this.#random.pick([20, 200, 1000]) * MS
    this.#count('slow-disk', `slow disk ${node.id} ${us / MS}ms`)
    this.#injector.slowDisk(node.id, us)
    this.#undoLater(() => this.#injector.slowDisk(node.id, 0))
  }

  /** Sets a live setting to an unusual value on some nodes, so that nodes disagree. It reverts after a while, or on restart. */
  #changeSetting(): void {
    const { liveSettingValues: oddLive } = this.#scenario
    const liveSettings = this.#world.liveSettings.filter(({ name }) => oddLive === null || Object.hasOwn(oddLive, name))
    if (liveSettings.length === 0) return
    const spec = this.#random.pick(liveSettings)
    const value = oddLive === null ? drawUnusualValue(spec, this.#random) : this.#random.pick(oddLive[spec.name] ?? [spec.defaultValue])
    const running = this.#nodes.filter((node) => node.state === 'up' && this.#random.chance(0.7))
    if (running.length === 0) return
    this.#count('settings', `set ${spec.name}=${value} on ${idsOf(running).join(' ')}`)
    this.#injector.set(running, spec.name, value)
    this.#undoLater(() => this.#restoreSetting(spec.name, running))
  }

  #restoreSetting(name: string, nodes: readonly SimEndpoint[]): void {
    const value = this.#scenario.settings[name]
    if (value !== undefined) this.#injector.set(nodes, name, value)
  }

  #crashHelper(): void {
    const up = runningOf(this.#world.helpers)
    if (up.length > 0) this.#takeDown('helper-down', [this.#random.pick(up)], this.#random.chance(0.5))
  }

  #wipeHelper(): void {
    const { helpers } = this.#world
    const up = runningOf(helpers)
    if (up.length === 0 || (helpers.length > 1 && this.counts['helper-wipe'] > 0)) return
    const helper = this.#random.pick(up)
    this.#takeDown('helper-wipe', [helper], false)
    this.#injector.wipe(helper.id)
  }

  #pauseHelper(): void {
    const up = runningOf(this.#world.helpers)
    if (up.length > 0) this.#pause('helper-sleep', this.#random.pick(up))
  }

  #skewClock(): void {
    const node = this.#random.pick(this.#servers)
    const rate = this.#random.pick(CLOCK_RATES)
    this.#injector.skewClock(node.id, rate, this.#random.chance(0.5) ? this.#random.between(-MAX_CLOCK_JUMP_MS, MAX_CLOCK_JUMP_MS) : 0)
    this.#count('clock', `clock ${node.id} x${rate}`)
    this.#undoLater(() => this.#injector.skewClock(node.id, 1, 0))
  }
}

function runningOf(processes: readonly SimEndpoint[]): SimEndpoint[] {
  return processes.filter(({ state }) => state === 'up')
}
