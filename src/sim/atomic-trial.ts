/** The trial of a store that behaves as one copy of each key: in the end it serves anybody, and every whole copy is the same. */
import { askedStore } from '../check/part.ts'
import type { HistoryEvent } from '../history/types.ts'
import type { EndpointId, OperationResult } from '../machine/contract.ts'
import { type Random, seeded } from '../machine/random.ts'
import { SECOND } from '../machine/time.ts'
import { storeOf } from '../modes/led/stores/operations.ts'
import type { Mode } from '../modes/mode.ts'
import { type Asked, Oracle } from './atomic-oracle.ts'
import { type AtomicScenario, drawAtomicScenario } from './atomic-scenario.ts'
import { type AtomicClient, learn, newAtomicClient, nextAsk, type Workload, writeTo } from './atomic-workload.ts'
import { BesideKeys } from './beside-keys.ts'
import { type Judgement, judge } from './judge.ts'
import { type Monitor, Violation } from './monitor.ts'
import { LATEST_US } from './scenario.ts'
import { serveDuringCuts } from './standing-cuts.ts'
import { type Ask, type DrawTrial, FRESH_CLIENT, type Script, type Stage, type Trial } from './trial.ts'

/** Peace is given this long to make everything right: many election timeouts of the slowest preset. */
const SETTLE_US = 60 * SECOND
/** Operations that must have succeeded under faults for a run to count. */
const FLOOR_OPS = 5
/** Of the clients that come after the faults: the one that writes and reads, and the one that changes members. */
const FRESH_SESSIONS = 2

/** A monitor of a mode whose nodes each hold the whole store, once settled. */
export type DrawMonitor = (scenario: AtomicScenario) => Monitor

/** What holds in a mode whose nodes keep the whole store and say what they can still do. */
export interface AtomicPromises {
  /** Once settled, each node has every key. */
  readonly copiesAreWhole: boolean
  /** Its prediction is true while links are cut. */
  readonly servesAsPredicted: boolean
}

export function drawAtomicTrial(monitor: DrawMonitor, promises: AtomicPromises): DrawTrial {
  return (mode, seed, changes) => new AtomicTrial(mode, { ...drawAtomicScenario(mode, seed), ...changes }, monitor, promises)
}

class AtomicTrial implements Trial, Script {
  readonly scenario: AtomicScenario
  readonly monitor: Monitor
  readonly script: Script = this
  readonly floorOps = FLOOR_OPS
  readonly #mode: Mode
  readonly #oracle = new Oracle()
  readonly #workload: Workload
  readonly #beside: BesideKeys | null
  readonly #promises: AtomicPromises
  readonly #clients = new Map<EndpointId, AtomicClient>()
  readonly #pending = new Map<EndpointId, Asked>()

  constructor(mode: Mode, scenario: AtomicScenario, monitor: DrawMonitor, promises: AtomicPromises) {
    const { keys, nodes, pinned, long, omitted = [] } = scenario
    this.#mode = mode
    this.scenario = scenario
    this.monitor = monitor(scenario)
    this.#workload = { keys, nodes, pinned, long, operations: mode.operations.filter((f) => !omitted.includes(f)) }
    this.#beside = BesideKeys.draw(scenario.seed, mode.operations)
    this.#promises = promises
  }

  get about(): string {
    const { nodes, spares, clients, preset } = this.scenario
    return `${nodes.length}${spares.length > 0 ? `+${spares.length}` : ''} nodes, ${clients.length} clients, ${preset}`
  }

  next(client: EndpointId, random: Random): Ask {
    const ask = nextAsk(this.#client(client), this.#workload, random)
    return this.#beside?.next(client, ask) ?? ask
  }

  asked(client: EndpointId, ask: Ask): void {
    const { f, key, value } = ask
    // A question about the cluster, and none about its data.
    if (f !== 'get' && storeOf(f) === null) return
    if (askedStore(f) !== 'keys') {
      this.#beside?.asked(client, ask)
      return
    }
    const asked: Asked = { f, key, value, order: this.#oracle.moment() }
    this.#pending.set(client, asked)
    this.#oracle.invoked(asked)
  }

  ended(client: EndpointId, result: OperationResult): void {
    const asked = this.#pending.get(client)
    this.#pending.delete(client)
    if (asked === undefined) {
      this.#beside?.ended(client, result)
      return
    }
    this.#oracle.ended(asked, result)
    learn(this.#client(client), asked, result)
  }

  finish(stage: Stage): void {
    stage.settle(SETTLE_US, 'after the last fault')
    // Where hardly more sessions are kept than there are clients, a copy of an earlier client's request may still push out a fresh one, and rightly.
    if (Number(this.scenario.settings.sessions) <= this.scenario.clients.length + FRESH_SESSIONS) stage.rest(LATEST_US)
    if (this.#promises.servesAsPredicted) this.#serveDuringCuts(stage)
    // Last, since it reads every key again: a history whose last writes nobody read proves little.
    this.#serveFresh(stage)
    stage.settle(SETTLE_US, 'after the last operation')
    if (this.#promises.copiesAreWhole) this.#compareCopies(stage)
  }

  judge(history: readonly HistoryEvent[]): Judgement | null {
    return judge(history, this.#mode.checks)
  }

  /** A client that nobody met before writes, and then reads every key that was ever written. */
  #serveFresh(stage: Stage): void {
    const client = this.#client(FRESH_CLIENT)
    for (const key of this.scenario.keys) stage.mustAnswer(writeTo(key, client, this.#mode.operations))
    for (const key of this.#oracle.keys()) stage.mustAnswer({ f: 'get', key, value: null })
    for (const ask of this.#beside?.last() ?? []) stage.mustAnswer(ask)
  }

  #serveDuringCuts(stage: Stage): void {
    const { seed, keys } = this.scenario
    const random = seeded(`${seed}/standing cuts`)
    const client = this.#client(FRESH_CLIENT)
    const write = (): Ask => writeTo(random.pick(keys), client, this.#mode.operations)
    serveDuringCuts(stage, { mode: this.#mode, random, write, settleUs: SETTLE_US })
  }

  #compareCopies(stage: Stage): void {
    const whole = stage.truths().filter(({ id }) => this.monitor.keepsAll?.(id) ?? true)
    const stores = whole.map((truth) => [truth.id, JSON.stringify(truth.look({ what: 'mode', about: 'store', args: {} }))] as const)
    const other = stores.find(([, digest]) => digest !== stores[0]?.[1])
    if (other !== undefined) throw new Violation('equal stores', `the stores of ${stores[0]?.[0]} and ${other[0]} differ in the end`)
    for (const key of this.#oracle.keys()) {
      for (const truth of whole) {
        const { value } = truth.peek(key) as { readonly value: string | null }
        this.#oracle.settledCopy(truth.id, key, value)
      }
    }
  }

  #client(id: EndpointId): AtomicClient {
    const known = this.#clients.get(id)
    if (known !== undefined) return known
    const fresh = newAtomicClient(id)
    this.#clients.set(id, fresh)
    return fresh
  }
}
