/**
 * The controller keeps the map: which group has which part. It decides what people ask for and tells clients the map. How a part gets to another group
 * stands in moving.ts.
 */

import type { EndpointId, Message } from '../../machine/contract.ts'
import { reached } from '../../machine/situations.ts'
import { MS } from '../../machine/time.ts'
import type { Decider, Keeper } from '../council/decider.ts'
import type { ChangeAnswer } from '../led/messages.ts'
import type { HelperRoleOptions } from '../mode.ts'
import { planned, type Terms, whyNot } from './changes.ts'
import { whyFull, withKeys } from './directory.ts'
import { type Kept, type Move, NOTHING_KEPT, readKept, writeKept } from './kept.ts'
import { type Change, parseWanted, type ToClient, type ToController, type Told } from './messages.ts'
import { Moving, orderOf } from './moving.ts'
import { Orders } from './orders.ts'
import { isDirectory } from './placement.ts'
import { isFromBefore, Recovery, whyNoMap } from './recovery.ts'
import { readOptions, type ShardOptions } from './settings.ts'
import { firstMap, groupOf, groupsOf, partAt, type ShardMap, serversOf } from './shard-map.ts'
import { situations } from './situations.ts'

export interface ControllerStatus {
  readonly role: 'controller' | 'standby'
  readonly version: number
  readonly map: ShardMap
  /** What moves now, and how many parts wait for it. */
  readonly moving: string | null
  readonly waiting: number
  /** All of them, the one that moves now first, each with the group that gets it. */
  readonly moves: readonly Move[]
  /** Keys that went to another group since this process began. */
  readonly moved: number
  /** It lost its disk, and has no map until these groups have answered what they have. */
  readonly waitsFor: readonly string[]
}

const LOOK_US = 200 * MS
const MOST_BEGUN = 32
/** So many new keys fit in one order to a group. */
const MOST_NEW = 40

export class ShardController implements Decider {
  readonly #options: ShardOptions
  #terms: Terms
  readonly #orders: Orders
  readonly #moving: Moving
  readonly #keeper: Keeper
  readonly #random: HelperRoleOptions['random']
  readonly #bug: string
  /** Null unless the disk with the map is lost, and nobody knows yet what the groups have. */
  #recovery: Recovery | null = null
  #kept = NOTHING_KEPT
  #nowUs = 0
  #isOpening = false
  /** Of a directory, clients that wait for the place of a new key. */
  readonly #waiting = new Map<EndpointId, string>()
  /** How many parts the last order moves. */
  #planned = 0

  constructor({ id, nodes, settings, random, bug }: Omit<HelperRoleOptions, 'helpers'>, keeper: Keeper) {
    this.#options = readOptions(settings)
    const { placement, replicas } = this.#options
    const groups = new Map([...groupsOf(nodes, replicas).keys()].map((group) => [group, serversOf(group, replicas)]))
    this.#terms = { placement, all: [...groups.keys()], replicas }
    this.#keeper = keeper
    this.#random = random
    this.#bug = bug
    // Of several, one that does not lead any more must not claim the groups: the one that does could not move anything then.
    const send = (to: EndpointId, message: Message): void => keeper.tell(to, message, this.#recovery !== null)
    this.#orders = new Orders({ id, groups, settings, random, send })
    this.#moving = new Moving({
      orders: this.#orders,
      kept: () => this.#kept,
      keep: (kept) => this.#keep(kept),
      arrived: () => keeper.emit('moved', { parts: this.#planned, version: this.#kept.map.version }),
    })
  }

  at(nowUs: number): void {
    this.#nowUs = nowUs
  }

  begin(kept: string | null, forgot: boolean): void {
    this.#kept = readKept(kept)
    if (this.#kept.moves.length > 0) reached(situations.moveResumed)
    if (this.#kept.reshape !== null) reached(situations.reshapeResumed)
    this.#orders.forget()
    // A standby may take over a map with a new group before it is told of that group's servers.
    this.#reach(this.#kept.map.groups)
    this.#waiting.clear()
    this.#moving.forget()
    this.#isOpening = false
    this.#recovery = forgot && this.#bug !== 'first-map-again' ? this.#recover() : null
  }

  #recover(): Recovery {
    const done = (kept: Kept): void => {
      this.#recovery = null
      this.#keep(kept)
      reached(situations.recoveryFinished)
      this.#keeper.emit('map-again', { version: kept.map.version })
    }
    reached(situations.recoveryBegun)
    this.#keeper.emit('map-lost', { groups: this.#terms.all })
    const by = this.#random.between(0, 0x7fffffff).toString(36)
    return new Recovery({ orders: this.#orders, terms: this.#terms, first: this.#first, by, done })
  }

  /** Groups that have keys from the start. */
  get #first(): readonly string[] {
    return this.#terms.all.slice(0, this.#options.groups)
  }

  get deadlineUs(): number {
    return Math.min(this.#nowUs + LOOK_US, this.#orders.deadlineUs)
  }

  get status(): ControllerStatus {
    return { role: 'controller', ...toldOf(this.#kept), moved: this.#moving.moved, waitsFor: this.#recovery?.waitsFor ?? [] }
  }

  standby(kept: string | null): ControllerStatus {
    return { role: 'standby', ...toldOf(readKept(kept)), moved: 0, waitsFor: [] }
  }

  set(): void {}

  meet(nodes: readonly EndpointId[]): void {
    this.#terms = { ...this.#terms, all: [...groupsOf(nodes, this.#options.replicas).keys()] }
    this.#reach(this.#terms.all)
  }

  #reach(groups: readonly string[]): void {
    for (const group of groups) this.#orders.meet(group, serversOf(group, this.#options.replicas))
  }

  // -- what it hears

  receive(from: EndpointId, raw: unknown): void {
    const wanted = parseWanted(raw)
    if (wanted?.type === 'map-wanted') this.#tellMap(from, wanted.version)
    else if (wanted?.type === 'row-wanted') this.#tellRow(from, wanted)
    else if (wanted?.type === 'change') this.#answer(from, wanted)
    else if (from.startsWith('n')) this.#orders.hear(groupOf(from, this.#options.replicas), from, raw)
  }

  #tellMap(to: EndpointId, version: number): void {
    const { map, fresh } = this.#kept
    if (fresh.length === 0 && map.version > version) this.#tell(to, { type: 'shard-map', map }, false)
  }

  #tell(to: EndpointId, message: ToClient, asDecider: boolean): void {
    this.#keeper.tell(to, message, asDecider)
  }

  // -- the rows of a directory

  #tellRow(to: EndpointId, { request, key, f }: Extract<ToController, { type: 'row-wanted' }>): void {
    const { map } = this.#kept
    if (map.version === 0) return
    const isKnown = partAt(map, key) !== null
    const why = isKnown || f === 'get' ? null : whyFull(map, key)
    if (!isKnown) reached(f === 'get' ? situations.keyUnknown : situations.rowAdded)
    // Nobody else may have given it a place since.
    if (!isKnown && f === 'get') this.#tell(to, { type: 'no-row', request }, true)
    else if (why !== null) this.#tell(to, { type: 'no-row', request, why }, false)
    else if (!this.#tellPlace(to, key)) this.#waiting.set(to, key)
  }

  /** False: the key has no place yet, or its group has not heard of it. */
  #tellPlace(to: EndpointId, key: string): boolean {
    const { map, fresh } = this.#kept
    const part = partAt(map, key)
    if (part === null || fresh.includes(part.id)) return false
    this.#tell(to, { type: 'shard-map', map: { ...map, parts: [part] } }, false)
    return true
  }

  /** New rows do not make a new version: that is for what was somewhere else before. */
  #addRows(): void {
    for (const [client, key] of this.#waiting) if (this.#tellPlace(client, key)) this.#waiting.delete(client)
    const known = new Set(this.#kept.map.parts.map(({ id }) => id))
    const map = withKeys(this.#kept.map, [...this.#waiting.values()].slice(0, MOST_NEW), this.#options.placement)
    const fresh = map.parts.flatMap(({ id }) => (known.has(id) ? [] : [id]))
    if (fresh.length > 0) this.#keep({ ...this.#kept, map, fresh })
    // There is no room. Who asks again hears why.
    else this.#waiting.clear()
  }

  // -- orders to the groups

  decide(): void {
    if (this.#kept.map.version === 0 && this.#recovery === null) this.#create()
    // What a group answers may lead to the next order at once.
    do {
      if (this.#kept.fresh.length === 0 && this.#waiting.size > 0) this.#addRows()
      if (this.#kept.fresh.length > 0 && !this.#isOpening) this.#open()
      this.#moving.goOn()
    } while (this.#orders.run(this.#nowUs))
  }

  /** The first map. */
  #create(): void {
    const map = firstMap(this.#options.placement, this.#first)
    this.#keep({ ...NOTHING_KEPT, map, fresh: map.parts.map(({ id }) => id) })
  }

  /** Parts that nobody has had. Which are open needs no place on the disk: to open one again changes nothing. */
  #open(): void {
    const { map, fresh } = this.#kept
    const parts = map.parts.filter(({ id }) => fresh.includes(id))
    const groups = [...new Set(parts.map(({ group }) => group))]
    let open = 0
    const after = (): void => {
      open++
      if (open < groups.length) return
      this.#isOpening = false
      this.#kept = { ...this.#kept, fresh: [] }
    }
    this.#isOpening = true
    for (const group of groups) {
      const [first, ...more] = parts.filter((part) => part.group === group)
      if (first === undefined) continue
      const order = { ...orderOf(first, map.version), more: more.map(({ id, from, to }) => ({ id, from, to })) }
      this.#orders.give({ group, f: 'part-open', order, after, anew: after })
    }
  }

  #keep(kept: Kept): void {
    this.#kept = kept
    this.#keeper.keep(writeKept(kept))
  }

  // -- what people ask

  #answer(client: EndpointId, ask: Change): void {
    const { version } = this.#kept.map
    const told = this.#kept.begun.includes(ask.request) ? this.#progress() : (this.#whyUnsure(ask) ?? this.#begin(ask))
    this.#tell(client, { type: 'changed', request: ask.request, version, ...told }, true)
  }

  /** With the version that the client knows: by that it is seen again that it asked before the disk was lost. */
  #whyUnsure(ask: Change): Told | null {
    const { version } = ask
    if (this.#recovery !== null) {
      return { state: 'waiting', why: whyNoMap(this.#recovery.waitsFor), version, code: 'no-map' }
    }
    if (!isFromBefore(version, this.#kept.map.version) || whyNot(this.#kept, ask, this.#terms) === null) return null
    // What was done already cannot be done again, and must not be called refused.
    return { state: 'waiting', why: 'the controller lost its disk, and does not know whether this was done', version, code: 'map-lost' }
  }

  #progress(): ChangeAnswer {
    const { moves, reshape } = this.#kept
    if (reshape !== null) return { state: 'waiting', why: `the group of ${reshape.id} has not answered yet` }
    return moves.length === 0 ? { state: 'done', why: '' } : { state: 'waiting', why: `${moves.length} parts still have to move` }
  }

  #begin(ask: Change): ChangeAnswer {
    const { map, fresh, moves, reshape, begun } = this.#kept
    if (map.version === 0 || (fresh.length > 0 && !isDirectory(this.#options.placement)))
      return { state: 'waiting', why: 'the controller has not opened all parts yet' }
    const why = whyNot(this.#kept, ask, this.#terms)
    if (why !== null) {
      reached(situations.changeRefused)
      return { state: 'refused', why }
    }
    // One thing after the other: what a second one means depends on what the first one does.
    if (moves.length > 0 || reshape !== null) {
      reached(situations.changeQueued)
      return { state: 'waiting', why: 'other parts are moving' }
    }
    if (ask.version !== map.version) return { state: 'ask-again', why: 'the map has changed' }
    const kept = planned({ ...this.#kept, begun: [...begun.slice(1 - MOST_BEGUN), ask.request] }, ask, this.#terms)
    if (kept.map.groups.length > map.groups.length) reached(situations.groupAdded)
    if (kept.map.groups.length < map.groups.length) reached(situations.groupDrained)
    this.#planned = kept.moves.length
    if (this.#planned > 0) this.#keeper.emit('moves', { parts: this.#planned, first: kept.moves[0]?.[0], to: kept.moves[0]?.[1] })
    this.#keep(kept)
    return this.#progress()
  }
}

/** The map, and what still has to move: all controllers know that. */
function toldOf({ map, moves }: Kept): Omit<ControllerStatus, 'role' | 'moved' | 'waitsFor'> {
  const [first] = moves
  const moving = first === undefined ? null : `${first[0]} to ${first[1]}`
  return { version: map.version, map, moving, waiting: Math.max(0, moves.length - 1), moves }
}
