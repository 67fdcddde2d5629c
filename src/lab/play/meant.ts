/** Whether a student's command is the one that a lesson means: the nodes count, not how they are named. */
import type { EndpointId } from '../../machine/contract.ts'
import { seeded } from '../../machine/random.ts'
import type { ParsedCommand, SetExpr, SetItem } from '../language/ast.ts'
import { resolveGroups, type SetContext } from '../language/resolve.ts'

/**
 * `written`: it is the lesson's command in other words, or without its limits of time. `typed`: the lesson leaves a choice, such as any
 * follower, and this is one. Null: another command.
 */
export function meant(wanted: ParsedCommand, typed: ParsedCommand, context: SetContext): 'written' | 'typed' | null {
  if (wanted.text === typed.text) return 'written'
  const [want, have] = [setsIn(wanted), setsIn(typed)]
  if (plain(wanted) !== plain(typed) || want.length !== have.length) return null
  const own: SetContext = { ...context, random: seeded('meant') }
  const found = want.map(
    (groups, i) => compared(groups, have[i] ?? [], own) ?? (mayTurn(groups) ? compared(groups, turned(have[i]), own) : null),
  )
  if (found.includes(null)) return null
  return found.includes('typed') ? 'typed' : 'written'
}

/** Sets that are resolved together, since `rest` means what the others leave out. */
type Groups = readonly SetExpr[] & { readonly oneWay?: boolean }

/** How long something may take is the lesson's affair. */
const LEFT_OUT: ReadonlySet<string> = new Set(['text', 'column', 'background', 'timeoutMs', 'groups', 'from', 'to'])

function isSet(value: unknown): value is SetExpr {
  return typeof value === 'object' && value !== null && 'items' in value && Array.isArray(value.items)
}

/** The command without its nodes; settings in any order are the same. */
function plain(command: ParsedCommand): string {
  return JSON.stringify(command, (key, value: unknown) => {
    if (LEFT_OUT.has(key) || isSet(value)) return undefined
    return key === 'settings' && Array.isArray(value) ? value.map((one: unknown) => JSON.stringify(one)).sort() : value
  })
}

function setsIn(value: unknown): readonly Groups[] {
  if (typeof value !== 'object' || value === null) return []
  if (isSet(value)) return [[value]]
  if ('groups' in value && Array.isArray(value.groups)) return [value.groups.filter(isSet)]
  if ('from' in value && 'to' in value && isSet(value.from) && isSet(value.to))
    return [Object.assign([value.from, value.to], { oneWay: 'oneWay' in value && value.oneWay === true })]
  return Object.values(value).flatMap(setsIn)
}

/** Two sides may stand in either order, unless messages are cut in one direction alone. */
function mayTurn(groups: Groups): boolean {
  return groups.length === 2 && groups.oneWay !== true
}

function turned(groups: Groups | undefined): Groups {
  return [...(groups ?? [])].reverse()
}

const isOpen = ({ kind }: SetItem): boolean => kind === 'follow' || kind === 'followAll' || kind === 'random'

function compared(wanted: Groups, typed: Groups, context: SetContext): 'written' | 'typed' | null {
  if (wanted.length !== typed.length) return null
  if (typed.some(({ items }) => items.some(isOpen))) return sameWords(wanted, typed, context) ? 'written' : null
  const [want, have] = [resolveGroups(wanted, context, false), resolveGroups(typed, context, false)]
  if (!want.ok || !have.ok) return null
  if (!wanted.some(({ items }) => items.some(isOpen))) return JSON.stringify(want.groups) === JSON.stringify(have.groups) ? 'written' : null
  const fits = wanted.every(({ items }, i) => isChoice(items, have.groups[i] ?? [], want.groups[i]?.length ?? 0, context))
  return fits ? 'typed' : null
}

/** Both leave the same choice to the lab, beside the same nodes. */
function sameWords(wanted: Groups, typed: Groups, context: SetContext): boolean {
  const words = ({ items }: SetExpr): string => {
    const count = (kind: SetItem['kind']): number => items.reduce((sum, item) => sum + (item.kind === kind ? howMany(item) : 0), 0)
    return [sure(items, context), count('follow') + count('followAll'), count('random'), count('rest')].join(' ')
  }
  return wanted.every((set, i) => typed[i] !== undefined && words(set) === words(typed[i]))
}

/** `follower follower` is `followers(2)`. */
function howMany(item: SetItem): number {
  return 'count' in item ? (item.count ?? Number.POSITIVE_INFINITY) : 1
}

/** The nodes that are named, without what is chosen or left over. */
function sure(items: readonly SetItem[], context: SetContext): readonly EndpointId[] {
  const named = items.filter((item) => !isOpen(item) && item.kind !== 'rest')
  const resolved = resolveGroups([{ items: named, text: '', column: 1 }], context, false)
  return resolved.ok ? resolved.groups.flat() : []
}

/** These nodes are what the set could have chosen. */
function isChoice(items: readonly SetItem[], ids: readonly EndpointId[], count: number, context: SetContext): boolean {
  const named = sure(items, context)
  const chosen = ids.filter((id) => !named.includes(id))
  const any = !items.some(({ kind }) => kind === 'follow' || kind === 'followAll')
  const allowed = chosen.every((id) => context.state(id) === 'live' && (any || id !== context.leader))
  return ids.length === count && named.every((id) => ids.includes(id)) && allowed
}
