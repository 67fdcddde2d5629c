/**
 * The client of a store in shards. It keeps a copy of the map, and asks the group that has the key's part. A group that does not have it any more says
 * so; then the client asks the controller for a newer map. What it does has a name of its own, which every group knows: so it counts once, wherever
 * it is asked again.
 */

import type { Control, EndpointId, InspectQuery, Operation, OperationResult } from '../../machine/contract.ts'
import { PROBE_KEY } from '../../machine/ids.ts'
import type { Random } from '../../machine/random.ts'
import { reached } from '../../machine/situations.ts'
import { MS } from '../../machine/time.ts'
import { DisklessMachine } from '../diskless.ts'
import { SubClient } from '../led/sub-client.ts'
import type { ClientRoleOptions, Settings } from '../mode.ts'
import { RaftClient } from '../raft/client.ts'
import { type Rpc, readRpc, rpcSetting } from '../rpc.ts'
import { controllerIds } from './controller-ids.ts'
import { withRows } from './directory.ts'
import { ORDERS, parseTold, type ToController } from './messages.ts'
import { isDirectory, placeOf } from './placement.ts'
import { readOptions, type ShardOptions } from './settings.ts'
import { groupOf, groupsOf, NO_MAP, partAt, type ShardMap, serversOf } from './shard-map.ts'
import { situations } from './situations.ts'

/** One that is asked for the map, or to do something, is asked again after this. */
const AGAIN_US = 100 * MS
/** A group that has not answered for so long may have given the part away. */
const DOUBT_US = 500 * MS
/** A part on its way has arrived soon. */
const RETRY_US = 20 * MS
const MOST_QUEUED = 1_024

interface Job {
  readonly operation: Operation
  readonly deadlineUs: number
  /** The client's own name for it. */
  readonly name: string
  readonly rpc: Rpc
  /** The group that is asked now, and since when. */
  group: string | null
  askedUs: number
  /** Groups that were asked before the one that has the key. One that is asked again while the part leaves it counts once. */
  readonly detours: Set<string>
  /** One was left without an answer: nobody knows what it did. */
  isUnsure: boolean
  /** What the controller said last, and the version of its map then. */
  waitsFor: string | null
  waitCode: string
  version: number
  /** A group said that it does not have the key: it is asked again then, or once the map is newer than this. */
  retryUs: number
  refusedVersion: number
}

export class ShardClient extends DisklessMachine {
  readonly #id: EndpointId
  #settings: Settings
  readonly #options: ShardOptions
  readonly #random: Random
  readonly #controllers: readonly EndpointId[]
  readonly #groups: ReadonlyMap<string, readonly EndpointId[]>
  readonly #clients = new Map<string, SubClient>()
  readonly #queue: Operation[] = []
  #job: Job | null = null
  #map: ShardMap = NO_MAP
  #reach: readonly EndpointId[] | null = null
  #life = 1
  #token = ''
  #names = 0
  #asked = 0
  /** When the controller is asked again; Infinity: there is nothing to ask. */
  #againUs = Number.POSITIVE_INFINITY

  constructor({ id, nodes, settings, random }: ClientRoleOptions) {
    super()
    this.#id = id
    this.#settings = settings
    this.#options = readOptions(settings)
    this.#random = random
    this.#controllers = controllerIds(settings)
    this.#groups = groupsOf(nodes, this.#options.replicas)
  }

  /** Only what is still to come: what is over has been looked at in this step. */
  protected override get deadlineUs(): number {
    const job = this.#job
    const waits = job === null ? [] : [job.deadlineUs, this.#againUs, job.group === null ? job.retryUs : job.askedUs + DOUBT_US]
    const clients = [...this.#clients.values()].map((client) => client.deadlineUs)
    return Math.min(Number.POSITIVE_INFINITY, ...waits.filter((us) => us > this.nowUs), ...clients)
  }

  inspect({ what }: InspectQuery): unknown {
    return what === 'status' ? { queued: this.#queue.length, busy: this.#job !== null, version: this.#map.version } : null
  }

  protected override start(life: number): void {
    this.#life = life
    this.#token = `${life}${this.#random.between(0, 0xffffff).toString(36)}`
  }

  protected override control(control: Control): void {
    if (control.type === 'reach') {
      this.#reach = control.nodes
      for (const client of this.#clients.values()) client.reach(control.nodes)
    }
    if (control.type === 'set' && control.name === rpcSetting.name) {
      this.#settings = { ...this.#settings, [control.name]: control.value }
      for (const client of this.#clients.values()) client.set(control.name, control.value)
    }
    if (control.type === 'invoke') {
      if (this.#queue.length < MOST_QUEUED) this.#queue.push(control.operation)
      else this.#result(control.operation, 'fail', 'overloaded', 'too many operations wait for this client')
    }
  }

  // -- the work

  protected override work(): void {
    // Each turn ends an operation, or asks somebody.
    for (;;) {
      this.#begin()
      const job = this.#job
      if (job === null) return
      if (this.nowUs >= job.deadlineUs) this.#late(job)
      else if (ORDERS.some((name) => name === job.operation.f)) this.#order(job)
      else this.#ask(job)
      if (!this.#runClients() && this.#job === job) return
    }
  }

  #begin(): void {
    if (this.#job !== null) return
    const operation = this.#queue.shift()
    if (operation === undefined) return
    const name = `${this.#id}.${this.#token}.${++this.#names}`
    const deadlineUs = this.nowUs + operation.timeoutUs
    this.#job = {
      operation,
      deadlineUs,
      name,
      rpc: operation.f === 'get' ? 'at-most-once' : readRpc(this.#settings),
      group: null,
      askedUs: this.nowUs,
      detours: new Set(),
      isUnsure: false,
      waitsFor: null,
      waitCode: 'timeout',
      version: 0,
      retryUs: 0,
      refusedVersion: -1,
    }
    this.#againUs = this.nowUs
  }

  /** The group that has the key, by the map or by what the operation says. */
  #groupFor({ key, via }: Operation): string | null {
    if (via !== undefined) return groupOf(via, this.#options.replicas)
    if (key === PROBE_KEY) return this.#groups.keys().next().value ?? null
    return partAt(this.#map, placeOf(key, this.#options.placement))?.group ?? null
  }

  #ask(job: Job): void {
    const group = this.#groupFor(job.operation)
    // What is asked of one server, or whether a group serves at all, no controller can answer in its place.
    const isBound = job.operation.via !== undefined || job.operation.key === PROBE_KEY
    const isDoubtful = job.group !== null && !isBound && this.nowUs - job.askedUs >= DOUBT_US
    if (group === null || isDoubtful) this.#wantMap(job)
    if (group === null || job.group === group) return
    if (this.nowUs < job.retryUs && this.#map.version <= job.refusedVersion) return
    if (job.group !== null && job.rpc === 'maybe') return
    if (job.group !== null) {
      reached(situations.leftUnanswered)
      // It may have done it, and then the part took that along.
      job.isUnsure = true
      job.detours.add(job.group)
      this.#clients.delete(job.group)
    }
    const { options = {}, ...operation } = job.operation
    job.group = group
    job.askedUs = this.nowUs
    this.#againUs = Number.POSITIVE_INFINITY
    const timeoutUs = job.deadlineUs - this.nowUs
    // By its name every group knows it again, wherever the part has gone.
    const named = job.rpc === 'at-most-once' ? { ...options, op: job.name } : options
    this.#clientOf(group).invoke({ ...operation, options: named, timeoutUs })
  }

  #clientOf(group: string): SubClient {
    const known = this.#clients.get(group)
    if (known !== undefined) return known
    const nodes = serversOf(group, this.#options.replicas)
    const client = new SubClient(new RaftClient({ id: this.#id, nodes, settings: this.#settings, random: this.#random }), this.#life)
    if (this.#reach !== null) client.reach(this.#reach)
    this.#clients.set(group, client)
    return client
  }

  /** True if an answer has changed something. */
  #runClients(): boolean {
    let isNews = false
    for (const [group, client] of this.#clients) {
      const output = client.step(this.nowUs)
      this.output.send.push(...(output?.send ?? []))
      for (const result of output?.results ?? []) {
        if (this.#job?.group !== group || this.#job.operation.id !== result.id) continue
        this.#answered(this.#job, result)
        isNews = true
      }
    }
    return isNews
  }

  #answered(job: Job, result: OperationResult): void {
    if (result.code === 'moved' && job.operation.via === undefined) {
      reached(situations.redirected)
      // The map may say the same for a moment: the part is on its way.
      if (job.group !== null) job.detours.add(job.group)
      job.group = null
      job.isUnsure ||= result.outcome === 'info'
      job.retryUs = this.nowUs + RETRY_US
      job.refusedVersion = this.#map.version
      this.#wantMap(job)
      return
    }
    const knows = result.code === 'conflict' && job.rpc === 'at-most-once'
    const unsure = job.isUnsure && result.outcome === 'fail' && !knows
    const { size } = job.detours
    const note = size === 0 ? {} : { note: `${size} ${size === 1 ? 'detour' : 'detours'}` }
    this.#end({ ...result, ...note, ...(unsure && { outcome: 'info', why: `${result.why ?? 'no answer'}; it may still happen` }) })
  }

  #late({ operation, isUnsure, group, waitsFor, waitCode }: Job): void {
    if (isUnsure && group === null && operation.f !== 'get') reached(situations.unsureAtTimeout)
    const isUnknown = isUnsure || (group !== null && operation.f !== 'get')
    if (ORDERS.some((name) => name === operation.f)) {
      const why = waitsFor ?? 'no controller answers'
      this.#result(operation, 'info', waitCode, `${why}; it may still happen`)
    } else if (waitsFor !== null) this.#result(operation, 'info', 'timeout', waitsFor)
    else if (isUnknown) this.#result(operation, 'info', 'timeout', 'no answer in time; it may still happen')
    else if (group !== null) this.#result(operation, 'fail', 'timeout', 'no answer in time')
    else if (this.#map.version === 0) this.#result(operation, 'fail', 'no-map', 'this client has no map, and no controller answers')
    else if (isDirectory(this.#options.placement) && this.#groupFor(operation) === null)
      this.#result(operation, 'fail', 'no-place', 'this client does not know where the key is, and no controller answers')
    else this.#result(operation, 'fail', 'moving', 'the part of this key is on its way to another group; nothing was written')
  }

  #result({ id }: Operation, outcome: OperationResult['outcome'], code: string, why: string): void {
    this.#end({ id, outcome, code, why, attempts: this.#asked })
  }

  #end(result: OperationResult): void {
    if (this.#job?.operation.id === result.id) {
      if (this.#job.group !== null && result.outcome === 'info') this.#clients.delete(this.#job.group)
      this.#job = null
    }
    this.#againUs = Number.POSITIVE_INFINITY
    this.output.results.push(result)
  }

  // -- the controller

  #wantMap({ name, operation: { key, f } }: Job): void {
    if (this.nowUs < this.#againUs && Number.isFinite(this.#againUs)) return
    const isRow = isDirectory(this.#options.placement)
    this.#toController(isRow ? { type: 'row-wanted', request: name, key, f } : { type: 'map-wanted', version: this.#map.version })
  }

  /** Of several one decides, and all know the map. */
  #toController(message: ToController): void {
    const near = this.#controllers.filter((id) => this.#reach === null || this.#reach.includes(id) || id.startsWith('v'))
    const to = near[this.#asked++ % near.length]
    if (to !== undefined) this.output.send.push({ to, message })
    this.#againUs = this.nowUs + AGAIN_US
  }

  #order(job: Job): void {
    if (this.nowUs < this.#againUs) return
    const { name, askedUs } = job
    const { f, key, value } = job.operation
    const text = typeof value === 'string' ? { value } : {}
    this.#toController({ type: 'change', request: name, attempt: this.nowUs - askedUs, f, key, ...text, version: job.version })
  }

  protected override receive(from: EndpointId, raw: unknown): void {
    const told = parseTold(raw)
    if (told === null) {
      if (from.startsWith('n')) this.#clients.get(groupOf(from, this.#options.replicas))?.hear(from, raw)
      return
    }
    if (told.type === 'shard-map') {
      if (isDirectory(this.#options.placement)) this.#map = withRows(this.#map, told.map)
      else if (told.map.version > this.#map.version) this.#map = told.map
      return
    }
    const job = this.#job
    if (job === null || told.request !== job.name) return
    if (told.type === 'no-row') {
      if (told.why !== undefined) this.#result(job.operation, 'fail', 'no-room', told.why)
      else this.#end({ id: job.operation.id, outcome: 'ok', value: null, node: from, attempts: this.#asked })
      return
    }
    if (told.state === 'done') this.#end({ id: job.operation.id, outcome: 'ok', node: from, attempts: this.#asked })
    else if (told.state === 'refused') this.#result(job.operation, 'fail', 'refused', told.why)
    else {
      job.waitsFor = told.why
      job.waitCode = told.code ?? 'timeout'
      // What it wants begins only under the map that it knows.
      job.version = told.version
      if (told.state === 'ask-again') this.#againUs = this.nowUs
    }
  }
}
