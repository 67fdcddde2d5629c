/** A run's two acts: clients at work under faults, then peace, in which the trial says what must come true. */
import type { HistoryEvent } from '../history/types.ts'
import type { EndpointId, Operation, OperationResult } from '../machine/contract.ts'
import { type Random, seeded } from '../machine/random.ts'
import { observeSituations, type Situation } from '../machine/situations.ts'
import { MS, SECOND } from '../machine/time.ts'
import type { FaultView, Mode } from '../modes/mode.ts'
import { Again } from './again.ts'
import { type NodeTruth, Violation } from './monitor.ts'
import { Nemesis } from './nemesis.ts'
import { Recorder } from './recorder.ts'
import { type DoneAsk, type Recording, RecordingArena } from './recording.ts'
import type { MemberChange } from './scenario.ts'
import { ADMIN } from './scripted-fault.ts'
import type { SimStats } from './simulate.ts'
import type { Trace } from './trace.ts'
import { type Ask, FRESH_CLIENT, type Stage, type Trial } from './trial.ts'
import { World } from './world.ts'

const POLL_US = 20 * MS
/** Clients go on this long after the last fault. */
const AFTERWARDS_US = 300 * MS
const FRESH_TIMEOUT_US = 10 * SECOND

interface ClientAtWork {
  readonly id: EndpointId
  /** The operation under way. */
  pending: { readonly ask: Ask; readonly operation: Operation; readonly done?: (result: OperationResult) => void } | null
}

export interface RunOptions {
  readonly mode: Mode
  readonly bug: string
  readonly trial: Trial
  readonly trace: Trace
  readonly recorded: Recording | null
}

export class Run implements Stage {
  readonly #mode: Mode
  readonly #trial: Trial
  readonly #world: World
  readonly #recorder = new Recorder()
  readonly #arena: RecordingArena
  readonly #nemesis: Nemesis
  /** What to do instead of drawing it; null: it is drawn. */
  readonly #recorded: Recording | null
  #again: Again | null = null
  readonly #asks: DoneAsk[] = []
  readonly #random: Random
  /** Draws whom a change of membership is asked of. */
  readonly #members: Random
  readonly #clients = new Map<EndpointId, ClientAtWork>()
  readonly #outcomes = { ok: 0, fail: 0, info: 0 }
  #asking = true
  #peaceUs: number
  readonly #situations = new Set<string>()
  #operations = 0
  #last: OperationResult | null = null
  /** Operations that succeeded before peace. */
  chaosOk = 0

  constructor({ mode, bug, trial, trace, recorded }: RunOptions) {
    this.#mode = mode
    this.#recorded = recorded
    const { scenario, monitor } = trial
    this.#trial = trial
    this.#peaceUs = recorded?.peaceUs ?? scenario.chaosUs
    this.#random = seeded(`${scenario.seed}/clients`)
    this.#members = seeded(`${scenario.seed}/members`)
    this.#world = new World({
      ...{ mode, bug, scenario, monitor, trace },
      onResult: (id, result) => this.#ended(id, result),
      onOrder: () => this.#order(),
      onChange: (what, node, done) => this.#change(what, node, done),
    })
    this.#arena = new RecordingArena(this.#world)
    this.#nemesis = new Nemesis(this.#arena, scenario, seeded(`${scenario.seed}/nemesis`), {
      situations: mode.situations ?? [],
      scripts: trial.aimedFaults ?? [],
      ask: (id, ask, timeoutUs, done) => {
        const client = this.#clients.get(id) ?? this.#addClient(id)
        if (client.pending !== null) return false
        this.#ask(client, ask, timeoutUs, done)
        return true
      },
    })
  }

  get nowUs(): number {
    return this.#world.now()
  }

  /** What was done and asked until peace. */
  get recording(): Recording {
    return { deeds: this.#arena.deeds, asks: this.#asks, peaceUs: this.#peaceUs }
  }

  /** What clients asked and were answered, for the checkers. */
  get history(): readonly HistoryEvent[] {
    return this.#recorder.history
  }

  stats(): SimStats {
    const { ok, fail, info } = this.#outcomes
    const faults = Object.values(this.#nemesis.counts).reduce((sum, count) => sum + count, 0)
    const counts = { ...this.#world.stats, opsOk: ok, opsFail: fail, opsInfo: info, faults }
    return { virtualMs: Math.round(this.nowUs / MS), ...counts, marks: this.#trial.monitor.marks, situations: [...this.#situations] }
  }

  /** Throws Violation (or whatever a machine throws) when something is wrong. */
  go(): void {
    const onReached = (situation: Situation): void => {
      this.#situations.add(situation.name)
      if (this.#recorded === null) this.#nemesis.onReached(situation, this.#world.running)
    }
    observeSituations(onReached, () => {
      this.#chaos()
      this.#peace()
      this.#trial.finish(this)
    })
  }

  truths(): readonly NodeTruth[] {
    return this.#world.truths()
  }

  rest(us: number): void {
    this.#world.runUntil(this.nowUs + us)
  }

  settle(withinUs: number, when: string): void {
    const deadline = this.nowUs + withinUs
    for (;;) {
      const waiting = [...this.#clients.values()].find((client) => client.pending !== null)
      const why = waiting === undefined ? this.#trial.monitor.unsettled(this.#world.truths()) : `${waiting.id} still waits for its answer`
      if (why === null) return
      if (this.nowUs >= deadline) throw new Violation('liveness', `${withinUs / SECOND} s ${when}: ${why}`)
      this.#world.runUntil(this.nowUs + POLL_US)
    }
  }

  mustAnswer(ask: Ask, when = 'with every fault over'): OperationResult {
    const result = this.tryAnswer(ask, FRESH_TIMEOUT_US)
    if (result.outcome !== 'ok') throw new Violation('liveness', `${when}, ${ask.f} ${ask.key} did not succeed`)
    return result
  }

  tryAnswer(ask: Ask, timeoutUs: number): OperationResult {
    const client = this.#clients.get(FRESH_CLIENT) ?? this.#addClient(FRESH_CLIENT)
    this.#ask(client, ask, timeoutUs)
    this.#world.runUntil(this.nowUs + timeoutUs + SECOND, () => client.pending === null)
    const result = this.#last
    if (client.pending !== null || result === null) throw new Violation('client', `${FRESH_CLIENT} was not told how its ${ask.f} ended`)
    return result
  }

  cut(links: readonly (readonly [EndpointId, EndpointId])[]): void {
    this.#world.say(`cut ${links.map(([from, to]) => `${from}>${to}`).join(' ')}`)
    for (const [from, to] of links) this.#world.network.cut(from, to)
  }

  heal(): void {
    this.#world.say('heal')
    this.#world.healNetwork()
  }

  faults(): FaultView {
    const { network } = this.#world
    const up = new Set(this.#world.nodes.flatMap((node) => (node.state === 'up' && !this.#world.forgot(node) ? [node.id] : [])))
    const open = (from: EndpointId, to: EndpointId): boolean => !network.isCut(from, to)
    return {
      members: this.#world.nodes.flatMap(({ id, incarnation }) => (incarnation > 0 ? [id] : [])),
      settings: this.#trial.scenario.settings,
      nodes: this.#world.views(),
      helpersDown: [],
      up: (id) => up.has(id),
      open,
      linked: (a, b) => open(a, b) && open(b, a),
      bent: false,
    }
  }

  #chaos(): void {
    this.#world.boot()
    const { scenario, floorOps } = this.#trial
    if (this.#recorded !== null) {
      this.#again = new Again(this.#world, this.#recorded, (asked) => this.#tryAsk(asked))
      this.#world.runUntil(this.#peaceUs)
      this.chaosOk = this.#outcomes.ok
      return
    }
    for (const id of scenario.clients) this.#askSoon(this.#addClient(id))
    this.#nemesis.start()
    this.#world.runUntil(this.#peaceUs)
    while (this.#outcomes.ok < floorOps && this.nowUs < scenario.mostChaosUs) {
      this.#peaceUs = this.nowUs + SECOND
      this.#world.runUntil(this.#peaceUs)
    }
    this.chaosOk = this.#outcomes.ok
  }

  #peace(): void {
    this.#world.say('peace: every fault is over')
    this.#arena.stop()
    this.#nemesis.stop()
    this.#world.healNetwork()
    this.#world.runUntil(this.nowUs + AFTERWARDS_US)
    this.#asking = false
  }

  /**
   * A client of its own asks for changes of membership, one at a time. Where no leader sees to it, that somebody leaves is asked of that node, or
   * of any other.
   */
  #change(f: MemberChange, node: EndpointId, done: (certain: boolean) => void): boolean {
    const admin = this.#clients.get(ADMIN) ?? this.#addClient(ADMIN)
    if (admin.pending !== null) return false
    const ended = ({ outcome }: OperationResult): void => done(outcome === 'ok')
    const { nodes, timeoutUs } = this.#trial.scenario
    if (this.#mode.logsMembers === true) {
      const options = f === 'join' && this.#members.chance(0.3) ? { options: { as: 'learner' } } : {}
      this.#ask(admin, { f, key: node, value: null, ...options }, timeoutUs, ended)
      return true
    }
    const others = f === 'leave' && this.#members.chance(0.5) ? nodes.filter((id) => id !== node) : []
    const via = others.length === 0 ? {} : { via: this.#members.pick(others) }
    this.#ask(admin, { f, key: node, value: null, ...via }, timeoutUs, ended)
    return true
  }

  #order(): string | null {
    const admin = this.#clients.get(ADMIN) ?? this.#addClient(ADMIN)
    const ask = admin.pending === null ? this.#trial.order?.(this.#members, this.#world) : null
    if (ask === undefined || ask === null) return null
    this.#ask(admin, ask, this.#trial.scenario.timeoutUs)
    return `${ask.f} ${ask.key}${typeof ask.value === 'string' ? ` ${ask.value}` : ''}`
  }

  #addClient(id: EndpointId): ClientAtWork {
    this.#world.addClient(id)
    const client: ClientAtWork = { id, pending: null }
    this.#clients.set(id, client)
    return client
  }

  #askSoon(client: ClientAtWork): void {
    const { thinkUs, timeoutUs } = this.#trial.scenario
    this.#world.at(this.nowUs + this.#random.between(1, thinkUs * 2), () => {
      // A scripted fault may have given the client a request meanwhile; its end schedules the next one.
      if (this.#asking && client.pending === null) this.#ask(client, this.#trial.script.next(client.id, this.#random), timeoutUs)
    })
  }

  /** A question that was recorded. */
  #tryAsk({ client: id, ask, timeoutUs }: DoneAsk): boolean {
    const client = this.#clients.get(id) ?? this.#addClient(id)
    if (client.pending !== null) return false
    // A server that is to join has to run, also where the fault that began with its start was left out.
    const joins = ask.f === 'join' ? this.#world.nodes.find((node) => node.id === ask.key) : undefined
    if (joins !== undefined) this.#world.restart(joins)
    if (this.#asking) this.#ask(client, ask, timeoutUs)
    return true
  }

  #ask(client: ClientAtWork, ask: Ask, timeoutUs: number, done?: (result: OperationResult) => void): void {
    if (this.#asking) this.#asks.push({ atUs: this.nowUs, client: client.id, ask, timeoutUs })
    const operation = { id: ++this.#operations, ...ask, timeoutUs }
    client.pending = { ask, operation, ...(done !== undefined && { done }) }
    this.#trial.script.asked(client.id, ask, this.nowUs)
    if (client.id !== ADMIN) this.#recorder.invoked(client.id, ask, this.nowUs)
    this.#world.invoke(client.id, operation)
  }

  #ended(id: EndpointId, result: OperationResult): void {
    const client = this.#clients.get(id)
    const pending = client?.pending
    if (client === undefined || pending === null || pending === undefined || pending.operation.id !== result.id) {
      throw new Violation('client', `${id} answered operation ${result.id}, which it was not doing`)
    }
    client.pending = null
    this.#last = result
    this.#outcomes[result.outcome]++
    if (id !== ADMIN) this.#recorder.ended(id, pending.ask, result, this.nowUs)
    this.#trial.script.ended(id, result)
    pending.done?.(result)
    if (this.#again !== null) this.#again.next(id)
    else if (this.#trial.scenario.clients.includes(id)) this.#askSoon(client)
  }
}
