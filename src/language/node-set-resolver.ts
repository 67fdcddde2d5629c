/** Resolves node set expressions to endpoint ids. A set is resolved once, when its command runs. */
import { compareIds, isNode } from '../protocol/endpoint-ids.ts'
import { DEFAULT_LEADER_LABELS } from '../protocol/leader-labels.ts'
import type { EndpointId } from '../protocol/machine.ts'
import type { LeaderLabels } from '../protocol/mode.ts'
import type { Random } from '../protocol/random.ts'
import type { SetExpr, SetItem, SubjectCall } from './command-ast.ts'
import { listNodes, whyNoZone } from './parser/node-set-parser.ts'

export interface SetContext {
  /** Every node of the cluster, dead ones included. */
  readonly members: readonly EndpointId[]
  readonly leader: EndpointId | null
  /** The mode's names for leader and follower, for error messages. */
  readonly leaderLabels?: LeaderLabels
  /** The words to suggest if there is no leader, in a protocol that may never elect one. */
  readonly insteadOfLeader?: readonly string[]
  /** Returns what a process's role column shows. */
  roleOf?(id: EndpointId): string | null
  /** The nodes that `follower` may select, which excludes learners and non-members. Defaults to all nodes. */
  readonly voters?: readonly EndpointId[]
  state(id: EndpointId): 'live' | 'asleep' | 'dead' | 'restarting'
  /** The nodes hit by the most recent fault command, which the node set `last` selects. */
  readonly last: readonly EndpointId[]
  /** The lab's seeded random stream, which makes choices reproducible. */
  readonly random: Random
  variable(name: string): readonly EndpointId[] | string | number | null | undefined
  /** Non-node processes, such as the load balancer `b0`. A set includes them only if it names them. */
  readonly helpers?: readonly EndpointId[]
  /** The non-node processes that have a disk. The node sets `dead` and `asleep` include them. */
  readonly keepers?: readonly EndpointId[]
  /** Whether this non-node process is a standby: it reports that another process of its kind is the active one. */
  isStandby?(id: EndpointId): boolean
  readonly groups?: ReadonlyMap<string, readonly EndpointId[]>
  readonly clients?: readonly EndpointId[]
  /** The processes that `zone(NAME)` selects, by zone. */
  readonly zones?: ReadonlyMap<string, readonly EndpointId[]> | undefined
  /** Returns the key's preference list; `fallbacks` returns its fallback nodes. Both are absent in modes without preference lists. */
  homes?(key: string): readonly EndpointId[]
  fallbacks?(key: string): readonly EndpointId[]
  /** The processes that each of the mode's subjects in the set has returned. */
  readonly selected?: ReadonlyMap<SubjectCall, readonly EndpointId[]>
}

export type SetResolution =
  | {
      readonly ok: true
      /** The distinct ids, sorted by number; never empty. */
      readonly ids: readonly EndpointId[]
      /**
       * The ids that the user named explicitly. If a command cannot apply to one of these, it is refused; any other id in the set is just
       * skipped.
       */
      readonly exact: readonly EndpointId[]
    }
  | { readonly ok: false; readonly why: string }

export interface ResolvedGroups {
  readonly groups: readonly (readonly EndpointId[])[]
  /** For each group, the zones whose clients belong to it too. A group that names only a zone without nodes is empty. */
  readonly zones: readonly (readonly string[])[]
}

export type GroupResolution = ({ readonly ok: true } & ResolvedGroups) | { readonly ok: false; readonly why: string }

type ItemResolution = { readonly ids: readonly EndpointId[] } | { readonly why: string }

export function resolveSet(set: SetExpr, context: SetContext): SetResolution {
  const excepted = set.except === undefined ? null : resolveSet(set.except, context)
  if (excepted?.ok === false) return excepted
  const excluded = excepted?.ids ?? []
  const exception = set.except === undefined ? '' : ` except ${set.except.text}`
  const ids: EndpointId[] = []
  const exact = new Set<EndpointId>()
  for (const item of set.items.toSorted((a, b) => resolutionOrder(a) - resolutionOrder(b))) {
    const picked = pick(item, context, new Set([...ids, ...excluded]))
    if ('why' in picked) return { ok: false, why: isChoice(item) ? `${picked.why}${exception}` : picked.why }
    for (const id of picked.ids) {
      if (excluded.includes(id)) continue
      if (!ids.includes(id)) ids.push(id)
      if (isExact(item, picked.ids)) exact.add(id)
    }
  }
  if (ids.length === 0) return { ok: false, why: `${set.text}${exception} has no nodes` }
  return { ok: true, ids: ids.sort(compareIds), exact: [...exact].sort(compareIds) }
}

/**
 * Resolves the groups of `partition`, or the two sides of `cut`, `hold` or `link`. The sides may overlap, but with `cover` every node must
 * be in exactly one group. `random` and `follower` choose among the nodes not otherwise selected, and `rest` takes the remainder.
 * Beside a zone, `rest` also takes the other zones, with their helper processes and clients.
 */
export function resolveGroups(groups: readonly SetExpr[], context: SetContext, cover: boolean): GroupResolution {
  const found: EndpointId[][] = groups.map(() => [])
  const named = new Set<EndpointId>()
  const work = groups.flatMap((group, index) => group.items.map((item) => ({ item, index })))
  work.sort((a, b) => resolutionOrder(a.item) - resolutionOrder(b.item))
  const zones = zonesOfGroups(groups, context)
  for (const { item, index } of work) {
    const others = item.kind === 'rest' ? (zones[index] ?? []) : []
    const picked = others.length > 0 ? pickRestOfZones(others, context, named) : pick(item, context, new Set(named))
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
    return { ok: false, why: `${listNodes(left)} ${left.length === 1 ? 'is' : 'are'} in no group; add "| rest" at the end of the command` }
  }
  return { ok: true, groups: found.map((group) => group.sort(compareIds)), zones }
}

function zonesOfGroups(groups: readonly SetExpr[], { zones = new Map() }: SetContext): readonly (readonly string[])[] {
  const namedIn = ({ items }: SetExpr): string[] => items.flatMap((item) => (item.kind === 'zone' ? [item.name] : []))
  const named = groups.flatMap(namedIn)
  const others = named.length === 0 ? [] : [...zones.keys()].filter((name) => !named.includes(name))
  return groups.map((group) => [...new Set(namedIn(group)), ...(group.items.some(({ kind }) => kind === 'rest') ? others : [])])
}

function pickRestOfZones(names: readonly string[], { zones }: SetContext, taken: ReadonlySet<EndpointId>): ItemResolution {
  return { ids: names.flatMap((name) => zones?.get(name) ?? []).filter((id) => !taken.has(id)) }
}

/**
 * The order in which a node set's parts are resolved: ids, keywords, random choices, then `rest`. A random choice thus never picks a node
 * that is named elsewhere.
 */
function resolutionOrder(item: SetItem): number {
  if (item.kind === 'rest') return 3
  if (isChoice(item)) return 2
  return item.kind === 'node' || item.kind === 'client' || item.kind === 'helper' || item.kind === 'service' ? 0 : 1
}

function isChoice({ kind }: SetItem): boolean {
  return kind === 'random' || kind === 'follow' || kind === 'followAll'
}

/** The kinds of item that name one endpoint explicitly, and those that do so if they happen to select only one. */
const EXACT_KINDS: readonly SetItem['kind'][] = ['node', 'client', 'helper', 'service', 'lead', 'follow', 'home']
const EXACT_IF_SINGLE_KINDS: readonly SetItem['kind'][] = ['variable', 'query', 'role']

function isExact({ kind }: SetItem, ids: readonly EndpointId[]): boolean {
  return EXACT_KINDS.includes(kind) || (ids.length === 1 && EXACT_IF_SINGLE_KINDS.includes(kind))
}

function pick(item: SetItem, context: SetContext, taken: ReadonlySet<EndpointId>): ItemResolution {
  const { members, leader, state, leaderLabels: roleNames = DEFAULT_LEADER_LABELS } = context
  const free = members.filter((id) => state(id) === 'live' && !taken.has(id))
  const followers = free.filter((id) => id !== leader && (context.voters?.includes(id) ?? true))
  switch (item.kind) {
    case 'client':
    case 'service':
      return { ids: [item.id] }
    case 'clients':
      return nonEmpty(context.clients ?? [], 'there is no client yet')
    case 'node':
      return members.includes(item.id) ? { ids: [item.id] } : { why: `there is no ${item.id}; the nodes are ${listNodes(members)}` }
    case 'helper':
      return pickHelper(item.id, context)
    case 'group':
      return pickGroup(item.name, context)
    case 'zone':
      return pickZone(item.name, context)
    case 'role':
      return pickRole(item, context)
    case 'role-word': {
      const holders = [...free, ...(context.helpers ?? [])].filter((id) => context.roleOf?.(id) === item.word)
      return item.all
        ? nonEmpty(holders, `no ${item.word} is live`)
        : choose(holders, 1, ['live', item.word, `${item.word}s`], context.random)
    }
    case 'lead': {
      if (leader !== null) return { ids: [leader] }
      const { insteadOfLeader: own = [] } = context
      return { why: own.length === 0 ? `there is no ${roleNames.lead} now` : `no node has the role leader; try ${own.join(', ')} or n1` }
    }
    case 'follow':
      return choose(followers, 1, ['live', roleNames.follow, roleNames.followAll], context.random)
    case 'followAll':
      if (item.count === null) return nonEmpty(followers, `no ${roleNames.follow} is live`)
      return choose(followers, item.count, ['live', roleNames.follow, roleNames.followAll], context.random)
    case 'random':
      return choose(free, item.count, ['live', 'node', 'nodes'], context.random)
    case 'dead':
    case 'asleep':
      return nonEmpty(
        [...members, ...(context.keepers ?? [])].filter((id) => state(id) === item.kind),
        `no node is ${item.kind}`,
      )
    case 'last':
      return nonEmpty(context.last, '"last" means the nodes of the last fault command, but no such command has named a node yet')
    case 'all':
      return { ids: members }
    case 'rest':
      return nonEmpty(
        members.filter((id) => !taken.has(id)),
        '"rest" is empty, because the command already names every node',
      )
    case 'variable':
      return fromVariable(item.name, context)
    case 'home':
      return replicaAt(item.key, item.place, context)
    case 'query':
      return nonEmpty(context.selected?.get(item.call) ?? [], `${item.call.name} does not match any process at the moment`)
    case 'homes':
      return nonEmpty(context.homes?.(item.key) ?? [], `the replicas of key "${item.key}" are not known now`)
    case 'fallback':
      return nonEmpty(context.fallbacks?.(item.key) ?? [], `key "${item.key}" has no fallback node now`)
  }
}

function pickHelper(id: EndpointId, { helpers = [] }: SetContext): ItemResolution {
  if (helpers.includes(id)) return { ids: [id] }
  return { why: helpers.length === 0 ? `there is no ${id} under these settings` : `there is no ${id}; available: ${helpers.join(' ')}` }
}

function pickGroup(name: string, { groups = new Map() }: SetContext): ItemResolution {
  return nonEmpty(groups.get(name) ?? [], `there is no group ${name}; the groups are ${[...groups.keys()].join(' ')}`)
}

function pickZone(name: string, { zones = new Map() }: SetContext): ItemResolution {
  const ids = zones.get(name)
  return ids === undefined ? { why: whyNoZone(name, [...zones.keys()]) } : { ids }
}

/**
 * Selects non-node processes by role. If the role has only one process, that one is selected even if dead, so `restart monitor` undoes
 * `kill monitor`.
 */
function pickRole(
  { name, letter, all }: Extract<SetItem, { kind: 'role' }>,
  { helpers = [], state, isStandby }: SetContext,
): ItemResolution {
  const ids = helpers.filter((id) => id.startsWith(letter))
  if (all || ids.length <= 1) return nonEmpty(ids, `there is no ${name} under these settings`)
  const active = ids.filter((id) => state(id) === 'live' && isStandby?.(id) !== true)
  if (active.length === 1) return { ids: active }
  const why = active.length === 0 ? `no ${name} is active now` : `${active.length} ${name}s are active`
  return { why: `${why}; name one of ${ids.join(' ')}` }
}

type NounForms = readonly [adjective: string, singular: string, plural: string]

function choose(from: readonly EndpointId[], count: number, [adjective, singular, plural]: NounForms, random: Random): ItemResolution {
  if (from.length >= count) return { ids: random.shuffle(from).slice(0, count) }
  if (from.length === 0) return { why: `there is no ${adjective} ${singular}` }
  return { why: from.length === 1 ? `there is only 1 ${adjective} ${singular}` : `there are only ${from.length} ${adjective} ${plural}` }
}

function nonEmpty(ids: readonly EndpointId[], why: string): ItemResolution {
  return ids.length === 0 ? { why } : { ids }
}

function fromVariable(name: string, context: SetContext): ItemResolution {
  const value = context.variable(name)
  if (value === undefined) return { why: `there is no variable $${name}` }
  const ids = typeof value === 'string' ? (context.groups?.get(value) ?? [value]) : value
  const { members, helpers = [] } = context
  if (Array.isArray(ids) && ids.length > 0 && ids.every((id) => isNode(id) || helpers.includes(id))) {
    const gone = ids.find((id) => isNode(id) && !members.includes(id))
    return gone === undefined ? { ids } : { why: `$${name} is ${gone}, which this cluster does not have` }
  }
  return { why: `$${name} is ${value === null ? 'none' : String(value)}, not a node` }
}

function replicaAt(key: string, place: number, context: SetContext): ItemResolution {
  const homes = context.homes?.(key) ?? []
  const id = homes[place - 1]
  return id === undefined ? { why: `key "${key}" has ${homes.length} replicas, so there is no replica ${place}` } : { ids: [id] }
}
