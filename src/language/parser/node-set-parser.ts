/** Parses node sets, such as `n1,n2`, `random(2)`, `rest` and `$old`, and mode-specific ones such as `leader` and `replica(K,1)`. */

import type { LeaderLabels, Mode } from '../../protocol/mode.ts'
import { parseCount } from '../../util/units.ts'
import type { SetExpr, SetItem } from '../command-ast.ts'
import { type LanguageContext, otherModeHelperHint, otherModeHint } from '../parse-context.ts'
import { rejectForeignRoleName, roleNamesInOtherMode, setRoleOf } from '../role-names.ts'
import { MAX_NODES } from '../setting-parser.ts'
import { nearestWord } from '../spelling-suggestions.ts'
import { ExpressionLexer } from './expression-lexer.ts'
import { reject, rejectDefinitely, rejectIfUnavailable, rejectUnavailable } from './parse-errors.ts'
import { parseSubjectCall, subjectUsage } from './subject-call-parser.ts'
import type { Token } from './tokenizer.ts'
import { normalizeKey } from './unicode-normalizer.ts'

type SetWord = readonly [word: string, meaning: string]

const COMMON_WORDS: readonly SetWord[] = [
  ['random', 'one random live node; random(2) selects two'],
  ['dead', 'nodes that do not run'],
  ['asleep', 'nodes that sleep'],
  ['last', 'the nodes of the last fault command'],
  ['rest', 'all nodes that the other groups leave out'],
  ['all', 'every node'],
  ['zone(NAME)', 'the nodes of a zone. In network commands: also its clients'],
  ['clients', 'in network commands: all current clients, including the load clients'],
]

const REPLICA_WORDS: readonly SetWord[] = [
  ['replica(K,1)', 'the first replica of a key; replica(K,2) the second'],
  ['replicas(K)', 'the nodes that keep a key'],
  ['fallback(K)', 'the nodes that now accept writes of key K for a replica that is down'],
]

type ReplicaSetKind = 'home' | 'homes' | 'fallback'

/** The node set keywords that take a key, as in `replica(K,1)`. The labs that the first two releases saved have `home` and `homes`. */
export const REPLICA_SET_KINDS: ReadonlyMap<string, ReplicaSetKind> = new Map([
  ['replica', 'home'],
  ['replicas', 'homes'],
  ['home', 'home'],
  ['homes', 'homes'],
  ['fallback', 'fallback'],
])

const GROUP_WORD: SetWord = ['g1', 'the servers of a group; g2 is the next group']

function leaderSetWords({ lead, follow, followAll, term }: LeaderLabels): readonly SetWord[] {
  return [
    [lead, `the ${lead}; if there are several, the one with the highest ${term}`],
    [follow, 'one live node that does not lead'],
    [followAll, `all live nodes that do not lead; ${followAll}(2): two of them`],
  ]
}

const ELECTION_ROLES = ['leader', 'follower', 'candidate']

export function setWordsOf(mode: Mode): readonly SetWord[] {
  const { topology: { leaderLabels: roleNames, replicasOf, groups } = {} } = mode
  return [
    ...(roleNames === undefined ? [] : leaderSetWords(roleNames)),
    ...(groups === undefined ? [] : [GROUP_WORD]),
    ...roleItems(mode).map(
      ([word, { name, all }]): SetWord => [word, all ? `every ${name}` : `the ${name}; if there are several, the active one`],
    ),
    ...mode.subjects.filter(({ selects }) => selects).map((subject): SetWord => [subjectUsage(subject), subject.help]),
    ...COMMON_WORDS,
    ...(mode.topology?.services ?? []).map(
      (name): SetWord => [name, 'a service, for use in network commands. If a partition puts it in no group, all groups can reach it'],
    ),
    ...(replicasOf === undefined ? [] : REPLICA_WORDS),
  ]
}

/** Returns the node set keywords for the mode's non-node processes, singular and plural: `balancer` and `balancers`. */
function roleItems({
  topology: { helperKinds = [] } = {},
}: Mode): readonly (readonly [word: string, item: Extract<SetItem, { kind: 'role' }>])[] {
  return helperKinds.flatMap(({ name, letter }) => {
    const word = name.slice(name.lastIndexOf(' ') + 1)
    return [false, true].map((all) => [all ? `${word}s` : word, { kind: 'role', name, letter, all }] as const)
  })
}

/** Returns the node set element for the name of a group, or of a non-node role such as `monitor`, if this mode has it. */
function namedItem(mode: Mode, text: string): SetItem | undefined {
  if (mode.topology?.groups !== undefined && /^g[1-9]\d{0,2}$/.test(text)) return { kind: 'group', name: text }
  return roleItems(mode).find(([word]) => word === text)?.[1]
}

/** Whether the word starts a node set in this or any other mode. */
export function isSetWord(text: string, context: LanguageContext): boolean {
  // A mode's subject is parsed as a value, which may be `none`. A variable that holds its processes selects them all the same.
  if (context.mode.subjects.some(({ name, readsStatuses }) => name === text && !readsStatuses)) return false
  if (/^(?:n?\d+|\$.*)$/.test(text) || REPLICA_SET_KINDS.has(text)) return true
  // A name such as `controller` may be both a role and a value that `expect` can test. Parse it as the value, which is `none` while no
  // process has the role.
  if (namedItem(context.mode, text) !== undefined) return !context.mode.subjects.some(({ name }) => name === text)
  if (text === 'zone') return !context.mode.subjects.some(({ name }) => name === text)
  return setWordsOf(context.mode).some(([word]) => word === text) || roleNamesInOtherMode(context, text) !== undefined
}

/** Returns the words that select processes in a protocol that starts without election roles. Empty for any other mode. */
export function selectorsInsteadOfLeader(mode: Mode): readonly string[] {
  const { topology: { roleWords } = {}, subjects } = mode
  if (roleWords === undefined || roleWords.some((word) => ELECTION_ROLES.includes(word))) return []
  const helpers = roleItems(mode).flatMap(([word, { all }]) => (all ? [] : [word]))
  return [...new Set([...helpers, ...subjects.filter(({ selects }) => selects).map(subjectUsage), ...roleWords])]
}

export function exampleNodeSet(mode: Mode): string {
  const { topology: { leaderLabels: roleNames, replicasOf } = {} } = mode
  const [own] = selectorsInsteadOfLeader(mode)
  if (own !== undefined) return own
  if (roleNames !== undefined) return roleNames.lead
  return replicasOf === undefined ? 'random' : 'replica(city,1)'
}

export interface SetRules {
  readonly context: LanguageContext
  /** Whether the set may include clients. Clients are network endpoints, but have no process of their own. */
  readonly clients: boolean
  /** Whether the set may include services, such as `lin-kv`, which have no process either. */
  readonly services?: true
  /** Whether the set `rest` (all nodes not in the other groups) is allowed. */
  readonly rest: boolean
  /** Keywords that may follow the set, offered as spelling suggestions. */
  readonly after?: readonly string[]
}

export function parseSet(source: string, tokens: readonly Token[], column: number, rules: SetRules): SetExpr {
  const first = tokens[0]
  const last = tokens.at(-1)
  if (first === undefined || last === undefined)
    reject(`a node or a set of nodes is missing here, for example n1 or ${exampleNodeSet(rules.context.mode)}`, column)
  const items: SetItem[] = []
  for (const token of tokens) {
    if (token.kind === 'quoted') reject(`a quoted word cannot name nodes: write ${token.text} without quotes`, token.start + 1)
    if (token.kind === 'operator') reject(`unexpected ${token.text}`, token.start + 1)
    const expression = new ExpressionLexer(source, token.start, token.end)
    while (expression.peek().kind !== 'end') {
      items.push(parseItem(expression, rules))
      if (expression.peek().kind !== 'end') expression.need(',', 'between two nodes')
    }
  }
  return { items, text: source.slice(first.start, last.end), column: first.start + 1 }
}

/** Parses a set inside brackets, without consuming the closing bracket. */
export function parseBracketSet(source: string, expression: ExpressionLexer, rules: SetRules): SetExpr {
  const start = expression.column
  const items: SetItem[] = []
  let end = start
  do {
    items.push(parseItem(expression, rules))
    end = expression.column
  } while (expression.take(','))
  return { items, text: source.slice(start - 1, end - 1).trim(), column: start }
}

function parseItem(expression: ExpressionLexer, rules: SetRules): SetItem {
  const token = expression.next()
  const { text, column } = token
  if (token.kind === 'end') reject(`a node is missing here, for example n1 or ${exampleNodeSet(rules.context.mode)}`, column)
  if (token.kind === 'quoted') reject(`a quoted word cannot name nodes: write ${text} without quotes`, column)
  const node = /^n?(0|[1-9]\d{0,3})$/.exec(text)
  if (node !== null && (node[1] !== '0' || rules.context.mode.topology?.nodeIds !== undefined))
    return { kind: 'node', id: requireKnownNode(`n${node[1]}`, column, rules.context) }
  if (rules.context.mode.topology?.services?.includes(text) === true) {
    if (rules.services !== true)
      rejectDefinitely(`${text} is a service of the lab and has no process; to cut it off, type: isolate ${text}`, column)
    return { kind: 'service', id: text }
  }
  if (text.startsWith('$')) return { kind: 'variable', name: variableName(text, column, rules.context) }
  if (hasHelper(rules.context.mode, text)) return { kind: 'helper', id: text }
  const query = rules.context.mode.subjects.find(({ name, selects }) => name === text && selects)
  if (query !== undefined) return { kind: 'query', call: parseSubjectCall(query, column, expression), clients: rules.clients }
  const named = namedItem(rules.context.mode, text)
  if (named !== undefined) return named
  if (/^[cl]\d{1,3}$/.test(text)) {
    if (!rules.clients) reject(`${text} is a client; expected a node${partitionHint(text, rules)}`, column)
    return { kind: 'client', id: text }
  }
  const role = setRoleOf(rules.context.mode, text)
  if (role !== undefined) return role === 'followAll' ? { kind: role, count: countArgument(expression, text) } : { kind: role }
  switch (text) {
    case 'dead':
    case 'asleep':
    case 'last':
    case 'all':
      return { kind: text }
    case 'rest':
      if (!rules.rest) reject('"rest" works only in a command with groups, such as partition n1 | rest. Name the nodes instead', column)
      return { kind: 'rest' }
    case 'clients':
      if (!rules.clients) reject(`clients are not nodes; expected a node${partitionHint(text, rules)}`, column)
      return { kind: 'clients' }
    case 'random':
      return { kind: 'random', count: countArgument(expression, text) ?? 1 }
    default: {
      if (text === 'zone' && expression.peek().text === '(') return parseZone(expression, column, rules.context)
      const word = rules.context.mode.topology?.roleWords?.find((known) => text === known || text === `${known}s`)
      if (word !== undefined) return { kind: 'role-word', word, all: text !== word }
      const kind = REPLICA_SET_KINDS.get(text)
      // `replica` without `(KEY)` is a role name from primary-backup mode. Treat it so, or the error would wrongly point to Dynamo mode.
      const isRole = text.startsWith('replica') && rules.context.mode.topology?.replicasOf === undefined && expression.peek().text !== '('
      if (kind === undefined || isRole) return unknownWord(text, column, rules)
      return parseReplicaSet(text, kind, expression, column, rules.context)
    }
  }
}

function parseZone(expression: ExpressionLexer, column: number, context: LanguageContext): SetItem {
  const name = expression.firstText('zone takes the name of a zone')
  expression.need(')', `after zone(${name}`)
  return { kind: 'zone', name: requireKnownZone(name, column, context) }
}

export function requireKnownZone(name: string, column: number, { zones }: LanguageContext): string {
  if (zones === undefined || zones.includes(name)) return name
  rejectDefinitely(whyNoZone(name, zones), column)
}

export function whyNoZone(name: string, zones: readonly string[]): string {
  if (zones.length === 0) return 'this cluster has no zones. Start one with a setting such as zones=3'
  return `there is no zone ${name}; the zones are ${zones.join(', ')}`
}

function requireKnownNode(id: string, column: number, context: LanguageContext): string {
  const { nodes } = context
  if (nodes !== undefined && !nodes.includes(id)) {
    rejectDefinitely(`unknown node ${id}; the nodes are ${listNodes(nodes)}`, column)
  }
  return id
}

/**
 * Whether the id, such as `b0`, is valid for one of this mode's kinds of non-node process. Whether that process exists is checked at run
 * time.
 */
function hasHelper({ topology: { helperKinds = [] } = {} }: Mode, id: string): boolean {
  return /^[a-z]\d+$/.test(id) && helperKinds.some(({ letter }) => id.startsWith(letter))
}

export function listNodes(nodes: readonly string[]): string {
  if (nodes.length <= 3) return nodes.join(', ')
  const first = nodes[0] === 'n0' ? 0 : 1
  const contiguous = nodes.every((id, i) => id === `n${first + i}`)
  return contiguous ? `n${first} … ${nodes.at(-1)}` : nodes.join(', ')
}

/** Strips the `$` from a variable. Rejects a name that no `let` has defined. */
export function variableName(text: string, column: number, context: LanguageContext): string {
  const name = text.slice(1)
  if (!/^[A-Za-z][A-Za-z0-9_-]*$/.test(name)) reject(`${text} is not a valid name: use letters, digits, - and _ after the $`, column)
  const { variables } = context
  if (variables !== undefined && !variables.includes(name)) {
    const near = nearestWord(name, variables)
    reject(`there is no variable $${name} yet; define it with let ${name} = VALUE`, column, near === undefined ? undefined : `$${near}`)
  }
  return name
}

function countArgument(expression: ExpressionLexer, word: string): number | null {
  if (!expression.take('(')) return null
  const token = expression.next()
  const count = parseCount(token.text)
  if (count === null || count < 1 || count > MAX_NODES)
    reject(`${word}(N) takes a number from 1 to ${MAX_NODES}, not "${token.text}"`, token.column)
  expression.need(')', `after ${word}(${count}`)
  return count
}

function parseReplicaSet(
  word: string,
  kind: ReplicaSetKind,
  expression: ExpressionLexer,
  column: number,
  context: LanguageContext,
): SetItem {
  if (context.mode.topology?.replicasOf === undefined) {
    rejectIfUnavailable(
      otherModeHint(context, word, ({ topology: { replicasOf } = {} }) => replicasOf !== undefined),
      column,
    )
    reject(`${word} is not available here: ${context.mode.name} does not assign keys to particular nodes. Name a node, such as n1`, column)
  }
  const key = expression.firstText(`${word} takes a key`)
  let place = 1
  if (kind === 'home') {
    expression.need(',', `${word} needs a key and a replica number, for example ${word}(K, 1)`)
    const token = expression.next()
    place = parseCount(token.text) ?? 0
    if (place < 1 || place > MAX_NODES) reject(`the position must be a number from 1 to ${MAX_NODES}, not "${token.text}"`, token.column)
  }
  expression.need(')', `after ${word}(…`)
  return kind === 'home' ? { kind, key: normalizeKey(key), place } : { kind, key: normalizeKey(key) }
}

function unknownWord(text: string, column: number, rules: SetRules): never {
  const { context } = rules
  if (context.zones?.includes(text) === true) rejectDefinitely(`${text} is a zone: write zone(${text})`, column)
  const helper = otherModeHelperHint(context, text, (mode) => hasHelper(mode, text) || namedItem(mode, text) !== undefined)
  if (helper !== undefined) rejectUnavailable(helper, column)
  const roleNames = roleNamesInOtherMode(context, text)
  if (roleNames !== undefined) {
    const own = selectorsInsteadOfLeader(context.mode)
    if (own.length > 0) rejectUnavailable(`${context.mode.name} has no ${text}; try ${own.join(', ')} or n1`, column)
    rejectForeignRoleName(text, column, context)
    const { data: { unsupported = {} } = {}, name } = context.mode
    if (Object.hasOwn(unsupported, roleNames.lead))
      rejectUnavailable(`${name} has no single ${roleNames.lead}: ${unsupported[roleNames.lead]}`, column)
    rejectUnavailable(`${name} has no ${roleNames.lead}; try ${exampleNodeSet(context.mode)} or n1`, column)
  }
  const words = setWordsOf(context.mode).map(([word]) => word.replace(/\(.*/, ''))
  rejectDefinitely(
    `unknown node or set "${text}"`,
    column,
    nodeMeantBy(text, context) ?? nearestWord(text, [...words, ...(context.mode.topology?.roleWords ?? []), ...(rules.after ?? [])]),
  )
}

/** Returns `n1` for other spellings of it, such as `N1`, `node1` and `server-1`, unless the cluster has no such node. */
function nodeMeantBy(text: string, { nodes }: LanguageContext): string | undefined {
  const number = /^(?:n|node|server)[-_]?(\d{1,4})$/i.exec(text)?.[1]
  const id = `n${Number(number)}`
  return number !== undefined && nodes?.includes(id) !== false ? id : undefined
}

/** `isolate` is the command that takes services but no clients. Its user wants to cut a client off, which `partition` can do. */
function partitionHint(clients: string, { services }: SetRules): string {
  return services === true ? `. To cut clients off, type: partition ${clients} | rest` : ''
}
