/**
 * The client of the sharded store. It routes each key by a cached shard map, and fetches a newer map from the controller when a group
 * replies `moved`. Each operation has a unique id, so that a write retried at another group is applied only once.
 */

import { PROBE_KEY } from '../../protocol/endpoint-ids.ts'
import {
  type Control,
  type EndpointId,
  type InspectQuery,
  OPEN_SESSION,
  type Operation,
  type OperationResult,
} from '../../protocol/machine.ts'
import type { ClientMachineOptions, Settings } from '../../protocol/mode.ts'
import type { Random } from '../../protocol/random.ts'
import { aboutRequest, durationSetting, type ReasonDetails, reasonEvent } from '../../protocol/recorded-reason.ts'
import { NEVER_REPEATS, type RpcSemantics, readRpcSemantics, rpcSetting } from '../../protocol/rpc-semantics.ts'
import { type SharedKnowledge, shared } from '../../protocol/shared-knowledge.ts'
import { reached } from '../../protocol/situations.ts'
import { MS } from '../../protocol/time.ts'
import { plural } from '../../util/plural.ts'
import { RaftClient } from '../raft/client.ts'
import { EmbeddedClient } from '../shared/client/embedded-client.ts'
import { MAX_QUEUED } from '../shared/client/mode-parameters.ts'
import { DisklessMachine } from '../shared/diskless-machine.ts'
import { ZoneDistances } from '../shared/zone-distances.ts'
import { controllerIds } from './controller/controller-ids.ts'
import { LockWait } from './lock-wait.ts'
import { MAP_CHANGE_OPERATIONS, parseControllerReply, type ShardControllerRequest } from './messages.ts'
import { parseShardOptions, type ShardOptions } from './settings.ts'
import { mergeDirectoryEntries } from './shard-map/directory-placement.ts'
import { isDirectoryPlacement, keyPosition } from './shard-map/placement.ts'
import { EMPTY_SHARD_MAP, groupOf, groupsOf, type ShardMap, serversOf, shardAt } from './shard-map/shard-map.ts'
import { situations } from './situations.ts'
import { parsePlainWaitReply } from './transactions/plain-wait-messages.ts'

const CONTROLLER_RETRY_US = 100 * MS
/** The shard map is refreshed if a group has not replied for this long, since the shard may have moved. */
const MAP_REFRESH_AFTER_US = 500 * MS
const MIGRATION_RETRY_US = 20 * MS

interface ActiveOperation {
  readonly operation: Operation
  readonly deadlineUs: number
  /** The operation's unique id, used for deduplication. */
  readonly name: string
  readonly rpc: RpcSemantics
  /** The replica group that is handling the operation, or null. `askedUs` is when the operation was sent to that group. */
  group: string | null
  askedUs: number
  readonly detours: Set<string>
  /** Whether an attempt ended without a definite result, so that it may have taken effect. */
  isIndeterminate: boolean
  /** Why the controller last told the client to wait, or null. The field `version` holds the controller's map version at that time. */
  waitsFor: string | null
  waitCode: string
  version: number
  /** When to retry after a group replied that the shard has moved. The retry comes sooner if a map newer than `refusedVersion` arrives. */
  retryUs: number
  refusedVersion: number
  /** Set while the operation waits because a transaction has locked the key. */
  lockWait: LockWait | null
  /** Whether the user has interrupted the operation. It then waits for no lock. */
  isGivenUp: boolean
  /** The key's position among the shards, kept because hashing it in every step is slow. Null until it is first needed. */
  position: string | null
}

export class ShardClient extends DisklessMachine {
  readonly #id: EndpointId
  readonly #zone: string | undefined
  readonly #controllerRetryUs: number
  readonly #mapRefreshAfterUs: number
  #settings: Settings
  readonly #options: ShardOptions
  readonly #random: Random
  readonly #controllers: readonly EndpointId[]
  readonly #groups: ReadonlyMap<string, readonly EndpointId[]>
  readonly #clients = new Map<string, EmbeddedClient>()
  readonly #queue: Operation[] = []
  #active: ActiveOperation | null = null
  readonly #knowledge: SharedKnowledge | undefined
  readonly #cache: { map: ShardMap }
  /** The groups that have yet to answer an `OPEN_SESSION`. */
  readonly #opening = new Set<string>()
  #reach: readonly EndpointId[] | null = null
  #incarnation = 1
  #token = ''
  #operationCount = 0
  #controllerRequests = 0
  /** When the next request to the controller is due; Infinity if none is needed. */
  #nextControllerRequestUs = Number.POSITIVE_INFINITY

  constructor({ id, nodes, settings, random, zone, knowledge }: ClientMachineOptions) {
    super()
    this.#knowledge = knowledge
    this.#cache = shared(knowledge, 'map', () => ({ map: EMPTY_SHARD_MAP }))
    this.#id = id
    this.#zone = zone
    const { replicatedRequestUs } = ZoneDistances.ofMachine({ id, settings, zone })
    this.#controllerRetryUs = CONTROLLER_RETRY_US + replicatedRequestUs
    // A client's first write to a group is two requests, since it opens a session.
    this.#mapRefreshAfterUs = MAP_REFRESH_AFTER_US + 2 * replicatedRequestUs
    this.#settings = settings
    this.#options = parseShardOptions(settings)
    this.#random = random
    this.#controllers = controllerIds(settings)
    this.#groups = groupsOf(nodes, this.#options.replicas)
  }

  /** The client's next wake-up time. Deadlines in the past are left out, since this step has already handled them. */
  protected override get deadlineUs(): number {
    const active = this.#active
    const waits =
      active === null
        ? []
        : [
            active.deadlineUs,
            this.#nextControllerRequestUs,
            active.group === null ? (active.lockWait?.renewUs ?? active.retryUs) : active.askedUs + this.#mapRefreshAfterUs,
          ]
    const clients = [...this.#clients.values()].map((client) => client.deadlineUs)
    return Math.min(Number.POSITIVE_INFINITY, ...waits.filter((us) => us > this.nowUs), ...clients)
  }

  inspect({ what }: InspectQuery): unknown {
    return what === 'status' ? { queued: this.#queue.length, busy: this.#active !== null, version: this.#cache.map.version } : null
  }

  protected override start(incarnation: number): void {
    this.#incarnation = incarnation
    this.#token = `${incarnation}${this.#random.between(0, 0xffffff).toString(36)}`
  }

  protected override control(control: Control): void {
    if (control.type === 'reach') {
      this.#reach = control.nodes
      for (const client of this.#clients.values()) client.setReachable(control.nodes)
    }
    if (control.type === 'set' && control.name === rpcSetting.name && rpcSetting.choices?.includes(control.value)) {
      this.#settings = { ...this.#settings, [control.name]: control.value }
      for (const client of this.#clients.values()) client.set(control.name, control.value)
    }
    if (control.type === 'give-up' && this.#active !== null) this.#active.isGivenUp = true
    if (control.type === 'invoke') {
      if (this.#queue.length < MAX_QUEUED) this.#queue.push(control.operation)
      else this.#finishWithError(control.operation, 'fail', 'overloaded', 'this client has too many pending operations; try again later')
    }
  }

  protected override work(): void {
    // Each iteration either finishes an operation or sends a request.
    for (;;) {
      this.#startNext()
      const active = this.#active
      if (active === null) return
      if (this.nowUs >= active.deadlineUs || (active.isGivenUp && active.lockWait !== null)) this.#onTimeout(active)
      else if (active.operation.f === OPEN_SESSION) this.#openSessions(active)
      else if (MAP_CHANGE_OPERATIONS.some((name) => name === active.operation.f)) this.#sendMapChange(active)
      else this.#routeToGroup(active)
      if (!this.#runClients() && this.#active === active) return
    }
  }

  #startNext(): void {
    if (this.#active !== null) return
    const operation = this.#queue.shift()
    if (operation === undefined) return
    const name = `${this.#id}.${this.#token}.${++this.#operationCount}`
    const deadlineUs = this.nowUs + operation.timeoutUs
    this.#active = {
      operation,
      deadlineUs,
      name,
      rpc: operation.f === 'get' ? 'at-most-once' : readRpcSemantics(this.#settings),
      group: null,
      askedUs: this.nowUs,
      detours: new Set(),
      isIndeterminate: false,
      waitsFor: null,
      waitCode: 'timeout',
      version: 0,
      retryUs: 0,
      refusedVersion: -1,
      lockWait: null,
      isGivenUp: false,
      position: null,
    }
    this.#nextControllerRequestUs = this.nowUs
    if (operation.f !== OPEN_SESSION) return
    for (const group of this.#groups.keys()) {
      this.#opening.add(group)
      this.#clientOf(group).invoke(operation)
    }
  }

  /** A directory's rows are fetched key by key, so such a client cannot prepare its map. */
  #openSessions(active: ActiveOperation): void {
    if (this.#cache.map.version === 0 && !isDirectoryPlacement(this.#options.placement)) this.#requestMap(active)
    else if (this.#opening.size === 0) this.#finish({ id: active.operation.id, outcome: 'ok', attempts: 0 })
  }

  #groupFor(active: ActiveOperation): string | null {
    const { key, via } = active.operation
    if (via !== undefined) return groupOf(via, this.#options.replicas)
    if (key === PROBE_KEY) return this.#groups.keys().next().value ?? null
    active.position ??= keyPosition(key, this.#options.placement)
    return shardAt(this.#cache.map, active.position)?.group ?? null
  }

  #routeToGroup(active: ActiveOperation): void {
    if (active.lockWait?.shouldRetry(this.nowUs) === false) {
      this.output.send.push(...active.lockWait.renew(this.nowUs))
      return
    }
    active.lockWait = null
    const group = this.#groupFor(active)
    // A request sent to a chosen node (option `via`) or a health probe has a fixed target, so a newer map would not help.
    const isPinned = active.operation.via !== undefined || active.operation.key === PROBE_KEY
    const isMapSuspect = active.group !== null && !isPinned && this.nowUs - active.askedUs >= this.#mapRefreshAfterUs
    if (group === null || isMapSuspect) this.#requestMap(active)
    if (group === null || active.group === group) return
    if (this.nowUs < active.retryUs && this.#cache.map.version <= active.refusedVersion) return
    if (active.group !== null && active.rpc === 'maybe') return
    if (active.group !== null) {
      reached(situations.leftUnanswered)
      // The outcome is now uncertain: the old group may have applied the write before the shard migrated.
      active.isIndeterminate = true
      active.detours.add(active.group)
      this.#clients.delete(active.group)
    }
    const { options = {}, ...operation } = active.operation
    active.group = group
    active.askedUs = this.nowUs
    this.#nextControllerRequestUs = Number.POSITIVE_INFINITY
    const timeoutUs = active.deadlineUs - this.nowUs
    // The operation id lets any group deduplicate the write, wherever the shard has moved.
    const named = active.rpc === 'at-most-once' ? { ...options, op: active.name } : options
    this.#clientOf(group).invoke({ ...operation, options: named, timeoutUs })
  }

  #clientOf(group: string): EmbeddedClient {
    const existing = this.#clients.get(group)
    if (existing !== undefined) return existing
    const nodes = serversOf(group, this.#options.replicas)
    const knowledge = this.#knowledge && shared(this.#knowledge, group, (): SharedKnowledge => new Map())
    const client = new EmbeddedClient(
      new RaftClient({ id: this.#id, nodes, settings: this.#settings, random: this.#random, zone: this.#zone, knowledge }),
      this.#incarnation,
    )
    if (this.#reach !== null) client.setReachable(this.#reach)
    this.#clients.set(group, client)
    return client
  }

  /** Steps the Raft clients of the groups. Returns true if the active operation got a result. */
  #runClients(): boolean {
    let hasProgress = false
    for (const [group, client] of this.#clients) {
      const output = client.step(this.nowUs)
      this.output.send.push(...(output?.send ?? []))
      for (const result of output?.results ?? []) {
        if (this.#active?.operation.id === result.id && this.#active.operation.f === OPEN_SESSION && this.#opening.delete(group))
          hasProgress = true
        if (this.#active?.group !== group || this.#active.operation.id !== result.id) continue
        this.#onGroupResult(this.#active, result)
        hasProgress = true
      }
    }
    return hasProgress
  }

  #onGroupResult(active: ActiveOperation, result: OperationResult): void {
    if (result.code === 'locked' && result.node !== undefined) {
      const { operation, name: request, deadlineUs, askedUs } = active
      const refusal = { leader: result.node, why: result.why ?? '', tookUs: this.nowUs - askedUs }
      this.#recordReason({ code: 'awaits-lock', decision: 'waits', waitsFor: 'a lock', rule: result.why })
      active.lockWait = new LockWait({ operation, request, deadlineUs, nowUs: this.nowUs, ...refusal })
      active.group = null
      active.isIndeterminate ||= result.outcome === 'info'
      return
    }
    if (result.code === 'moved' && active.operation.via === undefined) {
      reached(situations.redirected)
      const rule = `${active.group} does not serve the key, because its shard has moved or is moving`
      this.#recordReason({ code: 'shard-moved', decision: 'waits', waitsFor: 'the new owner of the shard', rule })
      // Record the group that refused, so that the result can report the detour. During a migration the map may send the retry to the same
      // group again.
      if (active.group !== null) active.detours.add(active.group)
      active.group = null
      active.isIndeterminate ||= result.outcome === 'info'
      active.retryUs = this.nowUs + MIGRATION_RETRY_US
      active.refusedVersion = this.#cache.map.version
      this.#requestMap(active)
      return
    }
    const isDeduplicated = result.code === 'conflict' && active.rpc === 'at-most-once'
    const becomesIndeterminate = active.isIndeterminate && result.outcome === 'fail' && !isDeduplicated
    const { size } = active.detours
    const note = size === 0 ? {} : { note: plural(size, 'detour') }
    // The servers name the version that a write makes by its operation id.
    const isNamedWrite = result.outcome === 'ok' && active.operation.f !== 'get' && active.rpc === 'at-most-once'
    this.#finish({
      ...result,
      ...(isNamedWrite && { facts: { version: active.name } }),
      ...note,
      ...(becomesIndeterminate && { outcome: 'info', why: `${result.why ?? 'no answer'}; it may still happen` }),
    })
  }

  #onTimeout(active: ActiveOperation): void {
    const { operation, isIndeterminate, group, waitsFor, waitCode, lockWait } = active
    const setting = active.isGivenUp ? undefined : durationSetting('timeout', operation.timeoutUs)
    this.#recordReason({ decision: 'gives-up', setting, ...this.#explainTimeout(active) })
    if (lockWait !== null) this.output.send.push(lockWait.cancel())
    if (isIndeterminate && group === null && operation.f !== 'get') reached(situations.unsureAtTimeout)
    const isUnknown = isIndeterminate || (group !== null && operation.f !== 'get')
    if (MAP_CHANGE_OPERATIONS.some((name) => name === operation.f)) {
      const why = waitsFor ?? 'no controller answers'
      this.#finishWithError(operation, 'info', waitCode, `${why}; it may still happen`)
    } else if (waitsFor !== null) this.#finishWithError(operation, 'info', 'timeout', waitsFor)
    else if (isUnknown) this.#finishWithError(operation, 'info', 'timeout', 'no answer in time; it may still happen')
    else if (group !== null) this.#finishWithError(operation, 'fail', 'timeout', 'no answer in time')
    else if (lockWait !== null) this.#finishWithError(operation, 'fail', 'locked', lockWait.why)
    else if (this.#cache.map.version === 0)
      this.#finishWithError(operation, 'fail', 'no-map', 'this client cannot get the shard map, because no controller answers')
    else if (isDirectoryPlacement(this.#options.placement) && this.#groupFor(active) === null)
      this.#finishWithError(
        operation,
        'fail',
        'no-place',
        'this client cannot find out which group has the key, because no controller answers',
      )
    else this.#finishWithError(operation, 'fail', 'moving', 'the shard of this key is on its way to another group; nothing was written')
  }

  #explainTimeout(active: ActiveOperation): Omit<ReasonDetails, 'decision'> {
    const { group, waitsFor, lockWait, detours } = active
    if (waitsFor !== null) return { code: 'change-unfinished', rule: waitsFor }
    if (lockWait !== null) return { code: 'awaits-lock', waitsFor: 'a lock', rule: lockWait.why }
    if (group === null && detours.size > 0) return { code: 'shard-moved', waitsFor: 'the new owner of the shard' }
    if (group === null) return { code: 'no-map', from: this.#controllers }
    const servers = serversOf(group, this.#options.replicas)
    const isCutOff = active.operation.via === undefined && servers.every((id) => this.#reach?.includes(id) === false)
    if (isCutOff) return { code: 'no-route', rule: `its links to all servers of ${group} are cut` }
    const result = `a result from the group ${group}`
    return active.rpc === 'maybe' ? { ...NEVER_REPEATS, waitsFor: result } : { code: 'unanswered', waitsFor: result }
  }

  #recordReason(details: ReasonDetails): void {
    this.output.events.push(reasonEvent({ about: aboutRequest(this.#id), ...details }))
  }

  #finishWithError({ id }: Operation, outcome: OperationResult['outcome'], code: string, why: string): void {
    this.#finish({ id, outcome, code, why, attempts: this.#controllerRequests })
  }

  #finish(result: OperationResult): void {
    if (this.#active?.operation.id === result.id) {
      if (this.#active.group !== null && result.outcome === 'info') this.#clients.delete(this.#active.group)
      this.#active = null
    }
    this.#nextControllerRequestUs = Number.POSITIVE_INFINITY
    this.output.results.push(result)
  }

  #requestMap({ name, operation: { key, f } }: ActiveOperation): void {
    if (this.nowUs < this.#nextControllerRequestUs && Number.isFinite(this.#nextControllerRequestUs)) return
    const isDirectoryLookup = isDirectoryPlacement(this.#options.placement)
    this.#sendToController(
      isDirectoryLookup ? { type: 'row-wanted', request: name, key, f } : { type: 'map-wanted', version: this.#cache.map.version },
    )
  }

  #sendToController(message: ShardControllerRequest): void {
    const reachable = this.#controllers.filter((id) => this.#reach === null || this.#reach.includes(id) || id.startsWith('v'))
    const to = reachable[this.#controllerRequests++ % reachable.length]
    if (to !== undefined) this.output.send.push({ to, message })
    this.#nextControllerRequestUs = this.nowUs + this.#controllerRetryUs
  }

  #sendMapChange(active: ActiveOperation): void {
    if (this.nowUs < this.#nextControllerRequestUs) return
    const { name, askedUs } = active
    const { f, key, value } = active.operation
    const text = typeof value === 'string' ? { value } : {}
    this.#sendToController({ type: 'change', request: name, attempt: this.nowUs - askedUs, f, key, ...text, version: active.version })
  }

  protected override receive(from: EndpointId, raw: unknown): void {
    const reply = parseControllerReply(raw)
    if (reply === null) {
      const status = this.#active?.lockWait ? parsePlainWaitReply(raw) : null
      if (status !== null && status.request === this.#active?.name) this.#active.lockWait?.onStatus(status.isBlocked, this.nowUs)
      if (from.startsWith('n')) this.#clients.get(groupOf(from, this.#options.replicas))?.receive(from, raw)
      return
    }
    if (reply.type === 'shard-map') {
      if (isDirectoryPlacement(this.#options.placement)) this.#cache.map = mergeDirectoryEntries(this.#cache.map, reply.map)
      else if (reply.map.version > this.#cache.map.version) this.#cache.map = reply.map
      return
    }
    const active = this.#active
    if (active === null || reply.request !== active.name) return
    if (reply.type === 'no-row') {
      if (reply.why !== undefined) this.#finishWithError(active.operation, 'fail', 'no-room', reply.why)
      else this.#finish({ id: active.operation.id, outcome: 'ok', value: null, node: from, attempts: this.#controllerRequests })
      return
    }
    if (reply.state === 'done') this.#finish({ id: active.operation.id, outcome: 'ok', node: from, attempts: this.#controllerRequests })
    else if (reply.state === 'refused') this.#finishWithError(active.operation, 'fail', 'refused', reply.why)
    else {
      active.waitsFor = reply.why
      active.waitCode = reply.code ?? 'timeout'
      // Send this version with the next try: the controller starts a change only if the request names the current map version.
      active.version = reply.version
      if (reply.state === 'ask-again') this.#nextControllerRequestUs = this.nowUs
    }
  }
}
