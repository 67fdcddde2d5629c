/** Decides whether a student's command matches the one a lesson asks for. Node sets are compared by their nodes, not by spelling. */
import type { ParsedCommand, SetExpr, SetItem } from '../../../language/command-ast.ts'
import { resolveGroups, type SetContext } from '../../../language/node-set-resolver.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { seededRandom } from '../../../protocol/random.ts'

/**
 * Compares the student's command with the lesson's, and says which of the two to run. Returns `written` (run the lesson's) if they differ
 * only in spelling and timeouts. Returns `typed` (run the student's) if the student named valid nodes where the lesson has a wildcard such
 * as `follower`. Returns null if they do not match.
 */
export function matchCommand(wanted: ParsedCommand, typed: ParsedCommand, context: SetContext): 'written' | 'typed' | null {
  if (wanted.text === typed.text) return 'written'
  const [want, have] = [setsIn(wanted), setsIn(typed)]
  if (canonicalForm(wanted) !== canonicalForm(typed) || want.length !== have.length) return null
  const fixedContext: SetContext = { ...context, random: seededRandom('meant') }
  const found = want.map(
    (groups, i) =>
      matchGroups(groups, have[i] ?? [], fixedContext) ??
      (isSymmetric(groups) ? matchGroups(groups, reversed(have[i]), fixedContext) : null),
  )
  if (found.includes(null)) return null
  return found.includes('typed') ? 'typed' : 'written'
}

/**
 * The node sets of one command, such as the sides of a partition. They are resolved together, because `rest` means the nodes that the other
 * sets omit.
 */
type Groups = readonly SetExpr[] & { readonly oneWay?: boolean }

/** Fields that the comparison ignores. Timeouts are the lesson's choice, and node sets are compared separately. */
const IGNORED_FIELDS: ReadonlySet<string> = new Set(['text', 'column', 'background', 'timeoutMs', 'groups', 'from', 'to'])

function isSet(value: unknown): value is SetExpr {
  return typeof value === 'object' && value !== null && 'items' in value && Array.isArray(value.items)
}

function canonicalForm(command: ParsedCommand): string {
  return JSON.stringify(command, (key, value: unknown) => {
    if (IGNORED_FIELDS.has(key) || isSet(value)) return undefined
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

/** Whether the two node sets may be given in either order, as for a link fault that is not one-way. */
function isSymmetric(groups: Groups): boolean {
  return groups.length === 2 && groups.oneWay !== true
}

function reversed(groups: Groups | undefined): Groups {
  return [...(groups ?? [])].reverse()
}

const isWildcard = ({ kind }: SetItem): boolean => kind === 'follow' || kind === 'followAll' || kind === 'random'

function matchGroups(wanted: Groups, typed: Groups, context: SetContext): 'written' | 'typed' | null {
  if (wanted.length !== typed.length) return null
  if (typed.some(({ items }) => items.some(isWildcard))) return sameWildcards(wanted, typed, context) ? 'written' : null
  const [want, have] = [resolveGroups(wanted, context, false), resolveGroups(typed, context, false)]
  if (!want.ok || !have.ok) return null
  if (!wanted.some(({ items }) => items.some(isWildcard)))
    return JSON.stringify(want.groups) === JSON.stringify(have.groups) ? 'written' : null
  const fits = wanted.every(({ items }, i) => isValidChoice(items, have.groups[i] ?? [], want.groups[i]?.length ?? 0, context))
  return fits ? 'typed' : null
}

/** Whether both commands name the same specific nodes, and have equally many wildcards of each kind, such as `follower`. */
function sameWildcards(wanted: Groups, typed: Groups, context: SetContext): boolean {
  const signature = ({ items }: SetExpr): string => {
    const count = (kind: SetItem['kind']): number => items.reduce((sum, item) => sum + (item.kind === kind ? nodeCountOf(item) : 0), 0)
    return [fixedNodes(items, context), count('follow') + count('followAll'), count('random'), count('rest')].join(' ')
  }
  return wanted.every((set, i) => typed[i] !== undefined && signature(set) === signature(typed[i]))
}

/** Returns how many nodes one term of a node set stands for, so that `follower follower` equals `followers(2)`. */
function nodeCountOf(item: SetItem): number {
  return 'count' in item ? (item.count ?? Number.POSITIVE_INFINITY) : 1
}

/** Resolves the explicitly named nodes, excluding wildcards and `rest`. */
function fixedNodes(items: readonly SetItem[], context: SetContext): readonly EndpointId[] {
  const named = items.filter((item) => !isWildcard(item) && item.kind !== 'rest')
  const resolved = resolveGroups([{ items: named, text: '', column: 1 }], context, false)
  return resolved.ok ? resolved.groups.flat() : []
}

/** Whether the set expression could have resolved to these nodes. */
function isValidChoice(items: readonly SetItem[], ids: readonly EndpointId[], count: number, context: SetContext): boolean {
  const named = fixedNodes(items, context)
  const chosen = ids.filter((id) => !named.includes(id))
  const any = !items.some(({ kind }) => kind === 'follow' || kind === 'followAll')
  const allowed = chosen.every((id) => context.state(id) === 'live' && (any || id !== context.leader))
  return ids.length === count && named.every((id) => ids.includes(id)) && allowed
}
