/** From a set as typed to the nodes it means now. A set is resolved once, when its command runs. */
import type { EndpointId } from '../../machine/contract.ts'
import { byNumber, isNode } from '../../machine/ids.ts'
import type { Random } from '../../machine/random.ts'
import { USUAL_WORDS } from '../../modes/lead-words.ts'
import type { LeadWords } from '../../modes/mode.ts'
import type { SetExpr, SetItem } from './ast.ts'
import { listNodes } from './sets.ts'

export interface SetContext {
  /** Every node of the cluster, dead ones included. */
  readonly members: readonly EndpointId[]
  readonly leader: EndpointId | null
  /** What the mode calls it. */
  readonly led?: LeadWords
  /** Who may follow it: neither learners nor processes that do not belong. All, where left out. */
  readonly voters?: readonly EndpointId[]
  state(id: EndpointId): 'live' | 'asleep' | 'dead' | 'restarting'
  /** The nodes of the last fault command. */
  readonly last: readonly EndpointId[]
  /** The lab's own stream: one seed, one choice. */
  readonly random: Random
  /** What `let` gave; undefined for a name it never gave. */
  variable(name: string): readonly EndpointId[] | string | number | null | undefined
  /** Endpoints beside the nodes, such as `b0`: meant only where they are named. */
  readonly helpers?: readonly EndpointId[]
  /** Those of them that `dead` and `asleep` mean as well. */
  readonly keepers?: readonly EndpointId[]
  /** Whether this helper says that another one of its kind is at work. */
  isStandby?(id: EndpointId): boolean
  readonly groups?: ReadonlyMap<string, readonly EndpointId[]>
  /** Those on the network now. */
  readonly clients?: readonly EndpointId[]
  /** The homes of a key in order, and the nodes that stand in for one of them; absent in a mode whose keys have none. */
  homes?(key: string): readonly EndpointId[]
  fallbacks?(key: string): readonly EndpointId[]
}

export type Resolved =
  | {
      readonly ok: true
      /** Each once, in the order of the set; never empty. */
      readonly ids: readonly EndpointId[]
      /** Those named one by one: a command that cannot apply to one of them is refused as a whole. Others are skipped. */
      readonly exact: readonly EndpointId[]
      /** All come from plural words (`followers`, `dead`, `all` …). */
      readonly plural: boolean
    }
  | { readonly ok: false; readonly why: string }

export type ResolvedGroups =
  | { readonly ok: true; readonly groups: readonly (readonly EndpointId[])[] }
  | { readonly ok: false; readonly why: string }

type Picked = { readonly ids: readonly EndpointId[] } | { readonly why: string }

export function resolveSet(set: SetExpr, context: SetContext): Resolved {
  const ids: EndpointId[] = []
  const exact = new Set<EndpointId>()
  for (const item of inOrder(set.items)) {
    const picked = pick(item, context, new Set(ids))
    if ('why' in picked) return { ok: false, why: picked.why }
    for (const id of picked.ids) {
      if (!ids.includes(id)) ids.push(id)
      if (isExact(item, picked.ids)) exact.add(id)
    }
  }
  return { ok: true, ids: ids.sort(byNumber), exact: [...exact].sort(byNumber), plural: exact.size === 0 }
}

/**
 * The groups of `partition` (`cover`: every node must be in exactly one) or the two sides of a `cut`, `hold` or `link`, which may
 * share nodes: `link all | all` is every link. `random` and `follower` choose among nodes no other word took; `rest` is what remains.
 */
export function resolveGroups(groups: readonly SetExpr[], context: SetContext, cover: boolean): ResolvedGroups {
  const found: EndpointId[][] = groups.map(() => [])
  const named = new Set<EndpointId>()
  const work = groups.flatMap((group, index) => group.items.map((item) => ({ item, index })))
  work.sort((a, b) => rank(a.item) - rank(b.item))
  for (const { item, index } of work) {
    const picked = pick(item, context, new Set(named))
    if ('why' in picked) return { ok: false, why: picked.why }
    for (const id of picked.ids) {
      const group = found[index] ?? []
      if (group.includes(id)) continue
      if (cover && named.has(id)) return { ok: false, why: `${id} is in two groups` }
      named.add(id)
      group.push(id)
    }
  }
  const left = context.members.filter((id) => !named.has(id))
  if (cover && left.length > 0) {
    return { ok: false, why: `${listNodes(left)} ${left.length === 1 ? 'is' : 'are'} in no group; end with | rest` }
  }
  return { ok: true, groups: found.map((group) => group.sort(byNumber)) }
}

/** Names first, then fixed words, then choices, and what remains last: a choice never takes a node that was named. */
function rank(item: SetItem): number {
  if (item.kind === 'rest') return 3
  if (item.kind === 'random' || item.kind === 'follow' || item.kind === 'followAll') return 2
  return item.kind === 'node' || item.kind === 'client' || item.kind === 'helper' ? 0 : 1
}

function inOrder(items: readonly SetItem[]): SetItem[] {
  return [...items].sort((a, b) => rank(a) - rank(b))
}

function isExact(item: SetItem, ids: readonly EndpointId[]): boolean {
  switch (item.kind) {
    case 'node':
    case 'client':
    case 'helper':
    case 'lead':
    case 'follow':
    case 'home':
      return true
    case 'variable':
    case 'role':
      return ids.length === 1
    default:
      return false
  }
}

function pick(item: SetItem, context: SetContext, taken: ReadonlySet<EndpointId>): Picked {
  const { members, leader, state, led = USUAL_WORDS } = context
  const free = members.filter((id) => state(id) === 'live' && !taken.has(id))
  const followers = free.filter((id) => id !== leader && (context.voters?.includes(id) ?? true))
  switch (item.kind) {
    case 'client':
      return { ids: [item.id] }
    case 'clients':
      return some(context.clients ?? [], 'there is no client yet')
    case 'node':
      return members.includes(item.id) ? { ids: [item.id] } : { why: `there is no ${item.id}; the nodes are ${listNodes(members)}` }
    case 'helper':
      return pickHelper(item.id, context)
    case 'group':
      return pickGroup(item.name, context)
    case 'role':
      return pickRole(item, context)
    case 'lead':
      return leader === null ? { why: `there is no ${led.lead} now` } : { ids: [leader] }
    case 'follow':
      return choose(followers, 1, ['live', led.follow, led.followAll], context.random)
    case 'followAll':
      if (item.count === null) return some(followers, `no ${led.follow} is live`)
      return choose(followers, item.count, ['live', led.follow, led.followAll], context.random)
    case 'random':
      return choose(free, item.count, ['live', 'node', 'nodes'], context.random)
    case 'dead':
    case 'asleep':
      return some(
        [...members, ...(context.keepers ?? [])].filter((id) => state(id) === item.kind),
        `no node is ${item.kind}`,
      )
    case 'last':
      return some(context.last, 'no fault command named nodes yet')
    case 'all':
      return { ids: members }
    case 'rest':
      return some(
        members.filter((id) => !taken.has(id)),
        'no node is left for rest',
      )
    case 'variable':
      return fromVariable(item.name, context)
    case 'home':
      return home(item.key, item.place, context)
    case 'homes':
      return some(context.homes?.(item.key) ?? [], `nobody knows the homes of ${item.key} now`)
    case 'fallback':
      return some(context.fallbacks?.(item.key) ?? [], `no node stands in for a home of ${item.key} now`)
  }
}

function pickHelper(id: EndpointId, { helpers = [] }: SetContext): Picked {
  if (helpers.includes(id)) return { ids: [id] }
  return { why: helpers.length === 0 ? `there is no ${id} under these settings` : `there is no ${id}; there is ${helpers.join(' ')}` }
}

function pickGroup(name: string, { groups = new Map() }: SetContext): Picked {
  return some(groups.get(name) ?? [], `there is no group ${name}; the groups are ${[...groups.keys()].join(' ')}`)
}

/** A helper that is alone in its role is meant in any state, so that `restart monitor` undoes `kill monitor`. */
function pickRole({ name, letter, all }: Extract<SetItem, { kind: 'role' }>, { helpers = [], state, isStandby }: SetContext): Picked {
  const ids = helpers.filter((id) => id.startsWith(letter))
  if (all || ids.length <= 1) return some(ids, `there is no ${name} under these settings`)
  const atWork = ids.filter((id) => state(id) === 'live' && isStandby?.(id) !== true)
  if (atWork.length === 1) return { ids: atWork }
  const why = atWork.length === 0 ? `no ${name} is at work now` : `${atWork.length} ${name}s are at work`
  return { why: `${why}; name one of ${ids.join(' ')}` }
}

type Called = readonly [how: string, one: string, several: string]

function choose(from: readonly EndpointId[], count: number, [how, one, several]: Called, random: Random): Picked {
  if (from.length >= count) return { ids: random.shuffle(from).slice(0, count) }
  if (from.length === 0) return { why: `there is no ${how} ${one}` }
  return { why: from.length === 1 ? `there is only 1 ${how} ${one}` : `there are only ${from.length} ${how} ${several}` }
}

function some(ids: readonly EndpointId[], why: string): Picked {
  return ids.length === 0 ? { why } : { ids }
}

function fromVariable(name: string, context: SetContext): Picked {
  const value = context.variable(name)
  if (value === undefined) return { why: `nothing is named $${name}` }
  const ids = typeof value === 'string' ? (context.groups?.get(value) ?? [value]) : value
  const { members, helpers = [] } = context
  if (Array.isArray(ids) && ids.length > 0 && ids.every((id) => isNode(id) || helpers.includes(id))) {
    const gone = ids.find((id) => isNode(id) && !members.includes(id))
    return gone === undefined ? { ids } : { why: `$${name} is ${gone}, which this cluster does not have` }
  }
  return { why: `$${name} is ${value === null ? 'none' : String(value)}, not a node` }
}

function home(key: string, place: number, context: SetContext): Picked {
  const homes = context.homes?.(key) ?? []
  const id = homes[place - 1]
  return id === undefined ? { why: `${key} has ${homes.length} homes, so no home ${place}` } : { ids: [id] }
}
