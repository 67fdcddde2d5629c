/** The controller serves the shard map to clients, and validates and plans changes. `shard-migrator.ts` carries them out. */

import { isClient } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId, Message } from '../../../protocol/machine.ts'
import type { HelperMachineOptions } from '../../../protocol/mode.ts'
import { aboutRequest, REASON_EVENT } from '../../../protocol/recorded-reason.ts'
import { reached } from '../../../protocol/situations.ts'
import { MS } from '../../../protocol/time.ts'
import type { ChangeProgress } from '../../shared/client/messages.ts'
import type { ControllerHost, ControllerLogic } from '../../shared/controller/controller-interfaces.ts'
import {
  type MapChangeRequest,
  type MapChangeResult,
  parseControllerRequest,
  type ShardControllerReply,
  type ShardControllerRequest,
} from '../messages.ts'
import { parseShardOptions, type ShardOptions } from '../settings.ts'
import { addDirectoryKeys, whyDirectoryFull } from '../shard-map/directory-placement.ts'
import { isDirectoryPlacement } from '../shard-map/placement.ts'
import { groupOf, groupsOf, initialShardMap, type ShardMap, serversOf, shardAt } from '../shard-map/shard-map.ts'
import { situations } from '../situations.ts'
import { type ClusterLayout, planMapChange, validateMapChange } from './change-planner.ts'
import { GroupCommandSender } from './group-command-sender.ts'
import { formatRecoveryWait, predatesRecovery, ShardMapRecovery } from './map-recovery.ts'
import {
  EMPTY_CONTROLLER_STATE,
  parseControllerState,
  type ShardControllerState,
  type ShardMove,
  serializeControllerState,
} from './persistent-state.ts'
import { ShardMigrator, shardCommandFor } from './shard-migrator.ts'

export interface ShardControllerStatus {
  readonly role: 'controller' | 'standby'
  readonly version: number
  readonly map: ShardMap
  /** The current migration as text, such as `p7 to g2`; null if there is none. The next field counts those queued behind it. */
  readonly moving: string | null
  readonly waiting: number
  /** All pending migrations, the current one first. */
  readonly moves: readonly ShardMove[]
  readonly moved: number
  /** The groups that must still report their shards before a wiped controller has a map again. */
  readonly waitsFor: readonly string[]
  /** How many new shards their groups have not opened yet. Clients get no map until there is none. */
  readonly opening: number
}

const TICK_US = 200 * MS
const MAX_REMEMBERED_REQUESTS = 32
/** Maximum number of new keys that one command assigns to a group under directory placement (one shard per key). */
const MAX_NEW_KEYS_PER_COMMAND = 40

export class ShardController implements ControllerLogic {
  readonly #options: ShardOptions
  #layout: ClusterLayout
  readonly #commandSender: GroupCommandSender
  readonly #migrator: ShardMigrator
  readonly #host: ControllerHost
  readonly #random: HelperMachineOptions['random']
  readonly #bug: string
  #recovery: ShardMapRecovery | null = null
  #state = EMPTY_CONTROLLER_STATE
  #nowUs = 0
  #isOpening = false
  /** Under directory placement, the new key that each waiting client needs a shard for. */
  readonly #pendingLookups = new Map<EndpointId, string>()
  #plannedMoves = 0

  constructor({ id, nodes, settings, random, bug }: Omit<HelperMachineOptions, 'helpers'>, host: ControllerHost) {
    this.#options = parseShardOptions(settings)
    const { placement, replicas } = this.#options
    const groups = new Map([...groupsOf(nodes, replicas).keys()].map((group) => [group, serversOf(group, replicas)]))
    this.#layout = { placement, allGroups: [...groups.keys()], replicas }
    this.#host = host
    this.#random = random
    this.#bug = bug
    // While the map is being rebuilt after a disk loss, confirm leadership before each send. Otherwise a deposed controller could make the
    // groups refuse the current controller's commands.
    const send = (to: EndpointId, message: Message): void => host.sendWhenDurable(to, message, this.#recovery !== null)
    this.#commandSender = new GroupCommandSender({ id, groups, settings, random, send })
    this.#migrator = new ShardMigrator({
      commandSender: this.#commandSender,
      nowUs: () => this.#nowUs,
      state: () => this.#state,
      persist: (state) => this.#persist(state),
      onAllMoved: () => host.emit('moved', { parts: this.#plannedMoves, version: this.#state.map.version }),
    })
  }

  setTime(nowUs: number): void {
    this.#nowUs = nowUs
  }

  activate(state: string | null, wasStateLost: boolean): void {
    this.#state = parseControllerState(state)
    if (this.#state.moves.length > 0) reached(situations.moveResumed)
    if (this.#state.reshape !== null) reached(situations.reshapeResumed)
    this.#commandSender.reset()
    // Connect to every group in the map. A standby controller that takes over may never have been told the servers of a recently added
    // group.
    this.#connectGroups(this.#state.map.groups)
    this.#pendingLookups.clear()
    this.#migrator.reset()
    this.#isOpening = false
    this.#recovery = wasStateLost && this.#bug !== 'first-map-again' ? this.#startRecovery() : null
  }

  #startRecovery(): ShardMapRecovery {
    const done = (state: ShardControllerState): void => {
      this.#recovery = null
      this.#persist(state)
      reached(situations.recoveryFinished)
      this.#host.emit('map-again', { version: state.map.version })
    }
    reached(situations.recoveryBegun)
    this.#host.emit('map-lost', { groups: this.#layout.allGroups })
    const by = this.#random.between(0, 0x7fffffff).toString(36)
    return new ShardMapRecovery({ commandSender: this.#commandSender, layout: this.#layout, initialGroups: this.#initialGroups, by, done })
  }

  get #initialGroups(): readonly string[] {
    return this.#layout.allGroups.slice(0, this.#options.groups)
  }

  get deadlineUs(): number {
    return Math.min(this.#nowUs + TICK_US, this.#commandSender.deadlineUs)
  }

  get status(): ShardControllerStatus {
    const progress = { moved: this.#migrator.movedKeys, waitsFor: this.#recovery?.waitsFor ?? [], opening: this.#state.fresh.length }
    return { role: 'controller', ...sharedStatusOf(this.#state), ...progress }
  }

  standbyStatus(state: string | null): ShardControllerStatus {
    return { role: 'standby', ...sharedStatusOf(parseControllerState(state)), moved: 0, waitsFor: [], opening: 0 }
  }

  set(): void {}

  updateNodes(nodes: readonly EndpointId[]): void {
    this.#layout = { ...this.#layout, allGroups: [...groupsOf(nodes, this.#options.replicas).keys()] }
    this.#connectGroups(this.#layout.allGroups)
  }

  #connectGroups(groups: readonly string[]): void {
    for (const group of groups) this.#commandSender.addGroup(group, serversOf(group, this.#options.replicas))
  }

  receive(from: EndpointId, raw: unknown): void {
    const message = parseControllerRequest(raw)
    if (isClient(from)) this.#recordStuckMove(from)
    if (message?.type === 'map-wanted') this.#sendMap(from, message.version)
    else if (message?.type === 'row-wanted') this.#onDirectoryLookup(from, message)
    else if (message?.type === 'change') this.#onChangeRequest(from, message)
    else if (from.startsWith('n')) this.#commandSender.receive(groupOf(from, this.#options.replicas), from, raw)
  }

  /** A client that waits for a moving shard keeps asking for the map. */
  #recordStuckMove(client: EndpointId): void {
    const details = this.#migrator.explainWait(this.#options.replicas)
    if (details !== null) this.#host.emit(REASON_EVENT, { reason: { about: aboutRequest(client), ...details } })
  }

  #sendMap(to: EndpointId, version: number): void {
    const { map, fresh } = this.#state
    if (fresh.length === 0 && map.version > version) this.#send(to, { type: 'shard-map', map }, false)
  }

  #send(to: EndpointId, message: ShardControllerReply, needsLeadership: boolean): void {
    this.#host.sendWhenDurable(to, message, needsLeadership)
  }

  #onDirectoryLookup(to: EndpointId, { request, key, f }: Extract<ShardControllerRequest, { type: 'row-wanted' }>): void {
    const { map } = this.#state
    if (map.version === 0) return
    const isKnown = shardAt(map, key) !== null
    const why = isKnown || f === 'get' ? null : whyDirectoryFull(map, key)
    if (!isKnown) reached(f === 'get' ? situations.keyUnknown : situations.rowAdded)
    // Confirm leadership before replying that the key does not exist, since a newer controller may have added it.
    if (!isKnown && f === 'get') this.#send(to, { type: 'no-row', request }, true)
    else if (why !== null) this.#send(to, { type: 'no-row', request, why }, false)
    else if (!this.#sendDirectoryEntry(to, key)) this.#pendingLookups.set(to, key)
  }

  /** Sends a client the key's directory entry. Returns false if the key has no shard yet, or the shard is not open yet. */
  #sendDirectoryEntry(to: EndpointId, key: string): boolean {
    const { map, fresh } = this.#state
    const shard = shardAt(map, key)
    if (shard === null || fresh.includes(shard.id)) return false
    this.#send(to, { type: 'shard-map', map: { ...map, parts: [shard] } }, false)
    return true
  }

  /**
   * Assigns a group to each new key that a client is waiting for. The map version stays the same, because no existing key changes its
   * owner.
   */
  #addDirectoryEntries(): void {
    for (const [client, key] of this.#pendingLookups) if (this.#sendDirectoryEntry(client, key)) this.#pendingLookups.delete(client)
    const existingIds = new Set(this.#state.map.parts.map(({ id }) => id))
    const map = addDirectoryKeys(
      this.#state.map,
      [...this.#pendingLookups.values()].slice(0, MAX_NEW_KEYS_PER_COMMAND),
      this.#options.placement,
    )
    const fresh = map.parts.flatMap(({ id }) => (existingIds.has(id) ? [] : [id]))
    if (fresh.length > 0) this.#persist({ ...this.#state, map, fresh })
    // The directory is full. Clients are told so when they retry.
    else this.#pendingLookups.clear()
  }

  decide(): void {
    if (this.#state.map.version === 0 && this.#recovery === null) this.#createInitialMap()
    // Loop, because a group's reply may trigger the next command at once.
    do {
      if (this.#state.fresh.length === 0 && this.#pendingLookups.size > 0) this.#addDirectoryEntries()
      if (this.#state.fresh.length > 0 && !this.#isOpening) this.#openNewShards()
      this.#migrator.advance()
    } while (this.#commandSender.run(this.#nowUs))
  }

  #createInitialMap(): void {
    const map = initialShardMap(this.#options.placement, this.#initialGroups)
    this.#persist({ ...EMPTY_CONTROLLER_STATE, map, fresh: map.parts.map(({ id }) => id) })
  }

  /** Tells the groups to start serving newly created shards. Completion is not persisted, because repeating the command is harmless. */
  #openNewShards(): void {
    const { map, fresh } = this.#state
    const shards = map.parts.filter(({ id }) => fresh.includes(id))
    const groups = [...new Set(shards.map(({ group }) => group))]
    let open = 0
    const after = (): void => {
      open++
      if (open < groups.length) return
      this.#isOpening = false
      this.#state = { ...this.#state, fresh: [] }
    }
    this.#isOpening = true
    for (const group of groups) {
      const [first, ...more] = shards.filter((shard) => shard.group === group)
      if (first === undefined) continue
      const command = { ...shardCommandFor(first, map.version), more: more.map(({ id, from, to }) => ({ id, from, to })) }
      this.#commandSender.submit({ group, f: 'part-open', command, onDone: after, anew: after })
    }
  }

  #persist(state: ShardControllerState): void {
    this.#state = state
    this.#host.persist(serializeControllerState(state))
  }

  #onChangeRequest(client: EndpointId, change: MapChangeRequest): void {
    const { version } = this.#state.map
    const result = this.#state.begun.includes(change.request)
      ? this.#progress()
      : (this.#replyAfterDiskLoss(change) ?? this.#startChange(change))
    this.#send(client, { type: 'changed', request: change.request, version, ...result }, true)
  }

  /**
   * Returns a `waiting` reply if the controller's disk loss left it unknown whether this change was made, and null otherwise. The reply
   * keeps the client's old map version, so that a retry is also recognised as predating the loss.
   */
  #replyAfterDiskLoss(change: MapChangeRequest): MapChangeResult | null {
    const { version } = change
    if (this.#recovery !== null) {
      return { state: 'waiting', why: formatRecoveryWait(this.#recovery.waitsFor), version, code: 'no-map' }
    }
    if (!predatesRecovery(version, this.#state.map.version) || validateMapChange(this.#state, change, this.#layout) === null) return null
    // The change may be invalid only because it was already applied, so it must not be reported as refused.
    return { state: 'waiting', why: 'the controller lost its disk, and does not know whether this was done', version, code: 'map-lost' }
  }

  #progress(): ChangeProgress {
    const { moves, reshape } = this.#state
    if (reshape !== null) return { state: 'waiting', why: `the group of ${reshape.id} has not answered yet` }
    return moves.length === 0 ? { state: 'done', why: '' } : { state: 'waiting', why: `${moves.length} shards still have to move` }
  }

  #startChange(change: MapChangeRequest): ChangeProgress {
    const { map, fresh, moves, reshape, begun } = this.#state
    if (map.version === 0 || (fresh.length > 0 && !isDirectoryPlacement(this.#options.placement)))
      return { state: 'waiting', why: 'the controller is still assigning the shards to the groups' }
    const why = validateMapChange(this.#state, change, this.#layout)
    if (why !== null) {
      reached(situations.changeRefused)
      return { state: 'refused', why }
    }
    // Changes run one at a time, because the plan for each depends on the result of the previous one.
    if (moves.length > 0 || reshape !== null) {
      reached(situations.changeQueued)
      return { state: 'waiting', why: 'this change must wait until other shards have moved' }
    }
    if (change.version !== map.version) return { state: 'ask-again', why: 'another command changed the shard map meanwhile' }
    const state = planMapChange(
      { ...this.#state, begun: [...begun.slice(1 - MAX_REMEMBERED_REQUESTS), change.request] },
      change,
      this.#layout,
    )
    if (state.map.groups.length > map.groups.length) reached(situations.groupAdded)
    if (state.map.groups.length < map.groups.length) reached(situations.groupDrained)
    this.#plannedMoves = state.moves.length
    if (this.#plannedMoves > 0) this.#host.emit('moves', { parts: this.#plannedMoves, first: state.moves[0]?.[0], to: state.moves[0]?.[1] })
    this.#persist(state)
    return this.#progress()
  }
}

/** The status fields that come from the persistent state, which standbys have too. */
function sharedStatusOf({ map, moves }: ShardControllerState): Omit<ShardControllerStatus, 'role' | 'moved' | 'waitsFor' | 'opening'> {
  const [first] = moves
  const moving = first === undefined ? null : `${first[0]} to ${first[1]}`
  return { version: map.version, map, moving, waiting: Math.max(0, moves.length - 1), moves }
}
