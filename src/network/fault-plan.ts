/**
 * The desired state of the network: which links are blocked, held or impaired, and by which fault. It does no I/O; `takeUpdates` returns
 * the changes for the UDP relay. `heal` removes partitions, isolations, cuts and disconnections. Holds last until `release`, so that stale messages can
 * arrive after a heal. Impairments last until `link clear`. No fault affects the health probe.
 * The distance between zones is no fault, so nothing removes it.
 */

import { isClient, isNode, PROBE } from '../protocol/endpoint-ids.ts'
import type { EndpointId } from '../protocol/machine.ts'
import { PlanError } from './invalid-fault-error.ts'
import {
  type FaultSides,
  formatLinkBlock,
  type LinkBlock,
  linkBlockAfterRepair,
  linkBlocksOf,
  linkBlockWithout,
  linkBlockWithTwin,
  linksBetween,
  withLinkBlock,
} from './link-blocking-faults.ts'
import { type ImpairmentRules, LinkImpairments, validateImpairment } from './link-impairments.ts'
import { TOPOLOGIES, type TopologyName } from './partition-topologies.ts'
import { type LinkRules, type LinkUpdate, OPEN_LINK } from './types.ts'
import type { ZoneMap } from './zone-map.ts'

/** Each fault has an owner, which is whoever created it. This is the owner of faults from the prompt or a lab file. */
const USER = 'person'

/** One fault of the network, as it was at some moment. Later changes of the plan do not change it. */
export interface LinkFault {
  /** The line that `describe` has for it. */
  readonly text: string
  /** The word of its command, such as `partition`. */
  readonly name: string
  readonly effects: readonly LinkEffect[]
  /** The delay that it gives a message, with its jitter. */
  readonly delayMs: number
  covers(from: EndpointId, to: EndpointId): boolean
}

export type LinkEffect = 'cut' | 'hold' | 'delay' | 'loss' | 'rate' | 'corrupt'

export class NetworkPlan {
  /** Null without zones. The copies of a plan share it, and so know the clients that came after them. */
  readonly zones: ZoneMap | null
  readonly #endpoints: EndpointId[] = []
  /** The node on whose machine a helper process runs, by the helper's id. */
  readonly #hosts = new Map<EndpointId, EndpointId>()
  #partition: LinkBlock | null = null
  #isolated: { readonly id: EndpointId; readonly owner: string }[] = []
  #cuts: LinkBlock[] = []
  #disconnections: LinkBlock[] = []
  #holds: LinkBlock[] = []
  /** Link impairments by owner. The user's apply first; those of other owners are layered on top, and can be removed separately. */
  readonly #impairments = new Map([[USER, new LinkImpairments()]])
  /** The link rules last sent to the UDP relay, keyed `from>to`. A link without an entry is open. */
  readonly #applied = new Map<string, LinkRules>()

  constructor(zones: ZoneMap | null = null) {
    this.zones = zones
  }

  /** Adds an endpoint, unless it is already known. It can reach every side of a partition, until `placeOnSideOf` gives it one. */
  addEndpoint(id: EndpointId): void {
    if (!this.#endpoints.includes(id)) this.#endpoints.push(id)
    this.zones?.add(id)
  }

  /** Blocks for a new node the links that the user's partition, cuts and holds block for `member`. */
  placeOnSideOf(member: EndpointId, node: EndpointId): void {
    const extend = (block: LinkBlock): LinkBlock => (block.owner === USER ? linkBlockWithTwin(block, member, node) : block)
    this.#partition = this.#partition && extend(this.#partition)
    this.#cuts = this.#cuts.map(extend)
    this.#disconnections = this.#disconnections.map(extend)
    this.#holds = this.#holds.map(extend)
  }

  /** Puts a helper process on its node's side of every partition and isolation that does not name the helper. */
  placeBeside(helper: EndpointId, node: EndpointId): void {
    this.#hosts.set(helper, node)
    const zone = this.zones?.zoneOf(node)
    if (zone !== undefined) this.zones?.move(helper, zone)
  }

  /** Returns the endpoints together with the helper processes that run beside them, except those in `named`. */
  #withHelpers(ids: readonly EndpointId[], named: readonly EndpointId[] = []): EndpointId[] {
    return [...ids, ...[...this.#hosts].flatMap(([helper, node]) => (ids.includes(node) && !named.includes(helper) ? [helper] : []))]
  }

  /** All nodes, helper processes (such as controllers) and clients, in the order they were added. */
  get endpoints(): readonly EndpointId[] {
    return this.#endpoints
  }

  get nodes(): readonly EndpointId[] {
    return this.#endpoints.filter(isNode)
  }

  get clients(): readonly EndpointId[] {
    return this.#endpoints.filter(isClient)
  }

  /** Removes an endpoint from the network and from all active faults. Unknown ids are ignored. */
  removeEndpoint(id: EndpointId): void {
    const at = this.#endpoints.indexOf(id)
    if (at < 0) return
    this.#endpoints.splice(at, 1)
    this.#partition = this.#partition === null ? null : linkBlockWithout(this.#partition, id)
    this.#isolated = this.#isolated.filter((entry) => entry.id !== id)
    this.#cuts = this.#cuts.flatMap((block) => linkBlockWithout(block, id) ?? [])
    this.#disconnections = this.#disconnections.flatMap((block) => linkBlockWithout(block, id) ?? [])
    this.#holds = this.#holds.flatMap((block) => linkBlockWithout(block, id) ?? [])
    for (const impairments of this.#impairments.values()) impairments.remove(id)
  }

  /**
   * Replaces the user's partition; that of another owner is added to it, like a cut. Every node must be in exactly one group, and a client
   * in no group reaches every side.
   */
  partition(groups: readonly (readonly EndpointId[])[], owner = USER): void {
    if (groups.length < 2) throw new PlanError('empty-side', 'a partition needs two sides, as in "partition n1 n2 | rest"')
    this.#checkPartition(groups)
    const named = groups.flat()
    const missing = this.#endpoints.filter((id) => isNode(id) && !named.includes(id))
    if (missing.length > 0)
      throw new PlanError('left-out', `the partition puts ${missing.join(' ')} on no side; add "| rest" at the end of the command`)
    const links = new Set<string>()
    const sides = groups.map((group) => this.#withHelpers(group, named))
    sides.forEach((group, at) => {
      const others = sides.filter((_, other) => other !== at).flat()
      for (const link of linksBetween(group, others, true)) links.add(link)
    })
    const block: LinkBlock = { owner, prefix: 'partition', sides: { groups, separator: '|' }, suffix: '', links }
    if (owner === USER) this.#partition = block
    else this.#cuts = withLinkBlock(this.#cuts, block)
  }

  /** Replaces the current partition with a named topology of these nodes. Clients reach every side. */
  partitionAs(name: TopologyName, nodes: readonly EndpointId[]): void {
    this.#checkPartition([nodes])
    const { cuts, sides, note } = TOPOLOGIES[name](nodes)
    const links = new Set(cuts.flatMap(([a, b]) => [...linksBetween(this.#withHelpers([a]), this.#withHelpers([b]), false)]))
    const head = name === 'halves' ? 'partition' : `partition ${name}:`
    this.#partition = {
      owner: USER,
      prefix: head,
      ...(name !== 'halves' && { command: `partition ${name}` }),
      sides: { groups: sides, separator: '|' },
      suffix: note,
      links,
    }
  }

  /** Blocks all links of these endpoints, including those among them and to endpoints added later. Earlier isolations remain. */
  isolate(ids: readonly EndpointId[], owner = USER): void {
    this.#checkSides('isolate', [ids])
    const fresh = ids.filter(
      (id, at) => ids.indexOf(id) === at && !this.#isolated.some((entry) => entry.id === id && entry.owner === owner),
    )
    this.#isolated = [...this.#isolated, ...fresh.map((id) => ({ id, owner }))]
  }

  /** Blocks the links from every endpoint in `as` to every endpoint in `bs`, and the reverse links unless `oneWay`. */
  cut(as: readonly EndpointId[], bs: readonly EndpointId[], oneWay: boolean, owner = USER): void {
    this.#cuts = withLinkBlock(this.#cuts, this.#blockBetween('cut', as, bs, oneWay, owner))
  }

  /** Like a cut in both directions, but TCP connections on these links are reset instead of stalled. */
  disconnect(as: readonly EndpointId[], bs: readonly EndpointId[], owner = USER): void {
    this.#disconnections = withLinkBlock(this.#disconnections, this.#blockBetween('disconnect', as, bs, false, owner))
  }

  #blockBetween(command: string, as: readonly EndpointId[], bs: readonly EndpointId[], oneWay: boolean, owner: string): LinkBlock {
    this.#checkSides(command, [as, bs])
    const both = as.find((id) => bs.includes(id))
    if (both !== undefined) throw new PlanError('both-sides', `the command "${command}" names ${both} on both sides`)
    return { prefix: command, sides: sidesOf(as, bs, oneWay), suffix: '', owner, links: linksBetween(as, bs, oneWay) }
  }

  /** Removes the partition, isolations, cuts and disconnections of all owners. Holds and impairments remain. */
  heal(): void {
    this.#partition = null
    this.#isolated = []
    this.#cuts = []
    this.#disconnections = []
  }

  /** Repairs the links between two groups and the helpers beside their nodes. With an `owner`, the faults of others stay. */
  healBetween(as: readonly EndpointId[], bs: readonly EndpointId[], oneWay: boolean, owner?: string): void {
    this.#checkSides('heal', [as, bs])
    const named = [...as, ...bs]
    const [from, to] = [this.#withHelpers(as, named), this.#withHelpers(bs, named)]
    const repaired = linksBetween(from, to, oneWay)
    const isAffected = (fault: { readonly owner: string }): boolean => owner === undefined || fault.owner === owner
    const after = (blocks: readonly LinkBlock[], links: ReadonlySet<string>, prefix: string): LinkBlock[] =>
      blocks.flatMap((block) => (isAffected(block) ? linkBlockAfterRepair(block, links, prefix) : block))
    // An isolation or partition with a repaired link is no longer one, so its links become cuts.
    for (const entry of this.#isolated.filter(isAffected)) {
      const inside = this.#withHelpers([entry.id])
      const links = [
        ...linksBetween(
          inside,
          this.#endpoints.filter((id) => !inside.includes(id) && id !== PROBE),
          false,
        ),
      ]
      if (!links.some((link) => repaired.has(link))) continue
      this.#isolated = this.#isolated.filter((other) => other !== entry)
      this.#cuts.push(...linkBlocksOf(links, 'cut', entry.owner))
    }
    if (this.#partition !== null && isAffected(this.#partition) && [...this.#partition.links].some((link) => repaired.has(link))) {
      this.#cuts.push(this.#partition)
      this.#partition = null
    }
    this.#cuts = after(this.#cuts, repaired, 'cut')
    // A connection is reset in both directions or in none.
    this.#disconnections = after(this.#disconnections, linksBetween(from, to, false), 'disconnect')
  }

  healOwnedBy(owner: string): void {
    this.#isolated = this.#isolated.filter((entry) => entry.owner !== owner)
    this.#cuts = this.#cuts.filter((entry) => entry.owner !== owner)
    this.#disconnections = this.#disconnections.filter((entry) => entry.owner !== owner)
  }

  /** Queues the datagrams from endpoints in `as` to endpoints in `bs` (both directions unless `oneWay`) until `release`. */
  hold(as: readonly EndpointId[], bs: readonly EndpointId[], oneWay: boolean): void {
    this.#checkSides('hold', [as, bs])
    const links = linksBetween(as, bs, oneWay)
    if (links.size === 0) throw new PlanError('both-sides', 'the command "hold" needs two different nodes or clients')
    this.#holds = withLinkBlock(this.#holds, { prefix: 'hold', sides: sidesOf(as, bs, oneWay), suffix: '', owner: USER, links })
  }

  /** Removes all holds. Call it after the UDP relay has delivered the held datagrams. */
  clearHolds(): void {
    this.#holds = []
  }

  /** Sets impairments (delay, loss and so on) on the links between `as` and `bs`. Rules not given stay as they are; zero resets a rule. */
  link(as: readonly EndpointId[], bs: readonly EndpointId[], oneWay: boolean, rules: Partial<ImpairmentRules>, owner = USER): void {
    this.#checkSides('link', [as, bs])
    validateImpairment(rules)
    const links = linksBetween(as, bs, oneWay)
    if (links.size === 0) throw new PlanError('both-sides', 'the command "link" needs two different nodes or clients')
    const impairments = this.#impairments.getOrInsertComputed(owner, () => new LinkImpairments())
    impairments.add({ sides: sidesOf(as, bs, oneWay), links, rules })
  }

  clearLinks(): void {
    for (const impairments of this.#impairments.values()) impairments.clear()
  }

  copyWithoutFaults(): NetworkPlan {
    const copy = new NetworkPlan(this.zones)
    copy.#endpoints.push(...this.#endpoints)
    for (const [helper, node] of this.#hosts) copy.#hosts.set(helper, node)
    return copy
  }

  /** Returns a plan with the same endpoints, and only the user's faults. */
  copyUserFaults(): NetworkPlan {
    const copy = new NetworkPlan(this.zones)
    copy.#endpoints.push(...this.#endpoints)
    copy.restoreUserFaults(this)
    return copy
  }

  /** Replaces the user's faults with those in `saved`. The faults of other owners remain. */
  restoreUserFaults(saved: NetworkPlan): void {
    const isUsers = ({ owner }: { readonly owner: string }): boolean => owner === USER
    this.healOwnedBy(USER)
    this.#partition = saved.#partition
    this.#isolated.push(...saved.#isolated.filter(isUsers))
    this.#cuts.push(...saved.#cuts.filter(isUsers))
    this.#disconnections.push(...saved.#disconnections.filter(isUsers))
    this.#holds = [...saved.#holds]
    this.#impairments.set(USER, saved.#impairments.get(USER)?.copy() ?? new LinkImpairments())
  }

  rules(from: EndpointId, to: EndpointId): LinkRules {
    if (isExempt(from, to)) return OPEN_LINK
    const { cut, hold } = this.#blockState(from, to)
    const impaired = [...this.#impairments.values()].reduce(
      (base: ImpairmentRules, impairments) => impairments.rules(from, to, base),
      OPEN_LINK,
    )
    const distanceMs = this.zones?.distance(from, to)?.ms ?? 0
    return { ...impaired, distanceMs, cut, hold, ...(this.#isDisconnected(from, to) && { reset: true }) }
  }

  /** Returns the links whose rules changed since the last call, in endpoint order. */
  takeUpdates(): LinkUpdate[] {
    const updates: LinkUpdate[] = []
    for (const from of this.#endpoints) {
      for (const to of this.#endpoints) {
        const rules = this.rules(from, to)
        const name = `${from}>${to}`
        if (sameRules(rules, this.#applied.get(name) ?? OPEN_LINK)) continue
        this.#applied.set(name, rules)
        updates.push({ from, to, rules })
      }
    }
    return [...updates, ...this.#resetRemovedLinks()]
  }

  /** Returns updates that reopen the links of removed endpoints, so that an endpoint that is added again starts without faults. */
  #resetRemovedLinks(): LinkUpdate[] {
    const updates: LinkUpdate[] = []
    for (const [name, rules] of this.#applied) {
      const [from = '', to = ''] = name.split('>')
      if (this.#endpoints.includes(from) && this.#endpoints.includes(to)) continue
      this.#applied.delete(name)
      if (!sameRules(rules, OPEN_LINK)) updates.push({ from, to, rules: OPEN_LINK })
    }
    return updates
  }

  #isIsolated(endpoint: EndpointId): boolean {
    return this.#isolated.some(({ id }) => id === endpoint)
  }

  /** Whether an isolation blocks the link. A helper process that was not named is isolated with its node, and still reaches that node. */
  #isBlockedByIsolation(from: EndpointId, to: EndpointId): boolean {
    if (this.#isolated.length === 0) return false
    const [a = from, b = to] = [from, to].map((id) => (this.#isIsolated(id) ? id : (this.#hosts.get(id) ?? id)))
    return a !== b && (this.#isIsolated(a) || this.#isIsolated(b))
  }

  isOpen(from: EndpointId, to: EndpointId): boolean {
    if (isExempt(from, to)) return true
    const { cut, hold } = this.#blockState(from, to)
    return !cut && !hold
  }

  isLinked(a: EndpointId, b: EndpointId): boolean {
    return this.isOpen(a, b) && this.isOpen(b, a)
  }

  isIsolated(id: EndpointId): boolean {
    return this.#isolated.some((entry) => entry.id === id)
  }

  get isImpaired(): boolean {
    return [...this.#impairments.values()].some(({ isActive: any }) => any)
  }

  /**
   * Returns the nodes that a client can reach in both directions, or null if it reaches all. A held link counts, since its messages arrive
   * later.
   */
  reachableFrom(client: EndpointId, nodes: readonly EndpointId[]): EndpointId[] | null {
    const reached = nodes.filter((node) => !this.#isCut(client, node) && !this.#isCut(node, client))
    return reached.length === nodes.length ? null : reached
  }

  /** Returns the nodes to which a client may send, or null for all. A client cannot notice that only the way back is cut. */
  destinationsOf(client: EndpointId, nodes: readonly EndpointId[]): EndpointId[] | null {
    const open = nodes.filter((node) => !this.#isCut(client, node))
    return open.length === nodes.length ? null : open
  }

  #isCut(from: EndpointId, to: EndpointId): boolean {
    return !isExempt(from, to) && this.#blockState(from, to).cut
  }

  describe(): string[] {
    return this.#list(formatLinkBlock)
  }

  linkFaults(): LinkFault[] {
    const among = (links: ReadonlySet<string>) => (from: EndpointId, to: EndpointId) => links.has(`${from}>${to}`)
    const ofBlock = (block: LinkBlock, effect: LinkEffect): LinkFault => ({
      text: formatLinkBlock(block),
      name: block.prefix.replace(/:$/, ''),
      effects: [effect],
      delayMs: 0,
      covers: among(block.links),
    })
    const isolations = [...new Set(this.#isolated.map(({ id }) => id))].map((id): LinkFault => {
      const inside = this.#withHelpers([id])
      return {
        text: `isolate ${id}`,
        name: 'isolate',
        effects: ['cut'],
        delayMs: 0,
        covers: (from, to) => inside.includes(from) !== inside.includes(to),
      }
    })
    const cuts = [...(this.#partition === null ? [] : [this.#partition]), ...this.#cuts, ...this.#disconnections]
    const impairments = [...this.#impairments.values()].flatMap((owned) => owned.list())
    return [
      ...isolations,
      ...cuts.map((block) => ofBlock(block, 'cut')),
      ...this.#holds.map((block) => ofBlock(block, 'hold')),
      ...impairments.map(({ text, rules, links }) => ({
        text,
        name: 'link',
        effects: effectsOf(rules),
        delayMs: (rules.delayMs ?? 0) + (rules.jitterMs ?? 0),
        covers: among(links),
      })),
    ]
  }

  commands(): string[] {
    return this.#list((block) => block.command ?? formatLinkBlock(block))
  }

  #list(format: (block: LinkBlock) => string): string[] {
    const isolatedIds = new Set(this.#isolated.map(({ id }) => id))
    const isolated = isolatedIds.size > 0 ? [`isolate ${[...isolatedIds].join(' ')}`] : []
    const block = [...(this.#partition === null ? [] : [this.#partition]), ...this.#cuts, ...this.#disconnections, ...this.#holds]
    return [...isolated, ...block.map(format), ...[...this.#impairments.values()].flatMap((impairments) => impairments.describe())]
  }

  #blockState(from: EndpointId, to: EndpointId): { cut: boolean; hold: boolean } {
    const link = `${from}>${to}`
    const isSeparated = this.#isBlockedByIsolation(from, to) || this.#partition?.links.has(link) === true
    const cut = isSeparated || this.#cuts.some(({ links }) => links.has(link)) || this.#isDisconnected(from, to)
    return { cut, hold: this.#holds.some(({ links }) => links.has(link)) }
  }

  #isDisconnected(from: EndpointId, to: EndpointId): boolean {
    return this.#disconnections.some(({ links }) => links.has(`${from}>${to}`))
  }

  #checkPartition(groups: readonly (readonly EndpointId[])[]): void {
    this.#checkSides('partition', groups)
    const twice = groups.flat().find((id, at, named) => named.indexOf(id) !== at)
    if (twice !== undefined) throw new PlanError('named-twice', `the command "partition" names ${twice} twice`)
  }

  #checkSides(command: string, sides: readonly (readonly EndpointId[])[]): void {
    for (const side of sides) {
      if (side.length === 0) throw new PlanError('empty-side', `the command "${command}" needs a node or client on each side`)
      for (const id of side) {
        if (id === PROBE) throw new PlanError('probe', `${PROBE} is the health probe, which faults cannot affect`)
        if (!this.#endpoints.includes(id) && this.zones?.zoneOf(id) === undefined)
          throw new PlanError('unknown-endpoint', `the command "${command}" names ${id}, which is not in this network`)
      }
    }
  }
}

/** Whether the link is exempt from faults: an endpoint's link to itself, and the health probe's links. */
function isExempt(from: EndpointId, to: EndpointId): boolean {
  return from === to || from === PROBE || to === PROBE
}

function effectsOf({ delayMs, jitterMs, reorder, loss, rate, corrupt }: Partial<ImpairmentRules>): LinkEffect[] {
  const amounts = [
    ['delay', delayMs || jitterMs || reorder],
    ['loss', loss],
    ['rate', rate],
    ['corrupt', corrupt],
  ] as const
  return amounts.flatMap(([effect, amount = 0]) => (amount > 0 ? [effect] : []))
}

function sidesOf(as: readonly EndpointId[], bs: readonly EndpointId[], oneWay: boolean): FaultSides {
  return { groups: [as, bs], separator: oneWay ? '->' : '|' }
}

function sameRules(a: LinkRules, b: LinkRules): boolean {
  return a.reset === b.reset && (Object.keys(OPEN_LINK) as (keyof LinkRules)[]).every((name) => a[name] === b[name])
}
