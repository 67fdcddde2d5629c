/**
 * The grammar of node sets: `n1 3`, `n1,n2`, `random(2)`, `rest`, `$old`; where one node decides `leader` and `followers(2)`, in the words of
 * the mode; and where keys have homes `home(K,1)`.
 */

import { parseCount } from '../../machine/units.ts'
import type { LeadWords } from '../../modes/mode.ts'
import type { SetExpr, SetItem } from './ast.ts'
import { belongsElsewhere, helperElsewhere, type LanguageContext, type ModeWords } from './context.ts'
import { reject, rejectLater, rejectWord } from './errors.ts'
import { Expression } from './expression.ts'
import { ledElsewhere, ledSet, rejectOtherWord } from './lead-words.ts'
import { nearest } from './nearest.ts'
import { keyOf } from './plain-line.ts'
import type { Token } from './tokens.ts'

type SetWord = readonly [word: string, meaning: string]

/** Of every mode. */
const COMMON_WORDS: readonly SetWord[] = [
  ['random', 'one live node by the seed; random(2): two'],
  ['dead', 'nodes that do not run'],
  ['asleep', 'nodes that sleep'],
  ['last', 'the nodes of the last fault command'],
  ['rest', 'all nodes that the other groups leave out'],
  ['all', 'every node'],
  ['clients', 'in network commands: every client there is now, those of the load too'],
]

/** Those that a mode adds whose keys have homes. */
const HOME_WORDS: readonly SetWord[] = [
  ['home(K,1)', 'the first home of a key; home(K,2) the second'],
  ['homes(K)', 'the nodes that keep a key'],
  ['fallback(K)', 'the nodes that stand in for a home of it now'],
]

const GROUP_WORD: SetWord = ['g1', 'the servers of a group; g2 is the next group']

/** Those that a mode adds where one node decides. */
function ledWords({ lead, follow, followAll, term }: LeadWords): readonly SetWord[] {
  return [
    [lead, `the ${lead}, the one of the highest ${term}`],
    [follow, 'one live node that does not lead'],
    [followAll, `all live nodes that do not lead; ${followAll}(2): two of them`],
  ]
}

/** The sets there are in this mode, for help and completion. */
export function setWordsOf(mode: ModeWords): readonly SetWord[] {
  const { led, homes, groups } = mode
  return [
    ...(led === undefined ? [] : ledWords(led)),
    ...(groups === undefined ? [] : [GROUP_WORD]),
    ...roleItems(mode).map(([word, { name, all }]): SetWord => [word, all ? `every ${name}` : `the ${name}; of several, the one at work`]),
    ...COMMON_WORDS,
    ...(homes === undefined ? [] : HOME_WORDS),
  ]
}

/** Each kind of helper has two words: `balancer` and `balancers` for the kind `load balancer`. */
function roleItems({ helperKinds = [] }: ModeWords): readonly (readonly [word: string, item: Extract<SetItem, { kind: 'role' }>])[] {
  return helperKinds.flatMap(({ name, letter }) => {
    const word = name.slice(name.lastIndexOf(' ') + 1)
    return [false, true].map((all) => [all ? `${word}s` : word, { kind: 'role', name, letter, all }] as const)
  })
}

/** The set that a group name or a helper's role stands for in this mode. */
function namedItem(mode: ModeWords, text: string): SetItem | undefined {
  if (mode.groups !== undefined && /^g[1-9]\d{0,2}$/.test(text)) return { kind: 'group', name: text }
  return roleItems(mode).find(([word]) => word === text)?.[1]
}

/** Whether a set begins so, in this mode or in another: what stands there is then read as one. */
export function isSetWord(text: string, context: LanguageContext): boolean {
  if (/^(?:n?\d+|\$.*|home|homes|fallback)$/.test(text)) return true
  // A role that is also a subject of `expect`, such as `controller`, is read as that subject: it has the value none while nobody is at work.
  if (namedItem(context.mode, text) !== undefined) return !context.mode.subjects.some(({ name }) => name === text)
  return setWordsOf(context.mode).some(([word]) => word === text) || ledElsewhere(context, text) !== undefined
}

/** A node named by what it is, as one would say it in this mode. */
export function exampleOf({ led, homes }: ModeWords): string {
  if (led !== undefined) return led.lead
  return homes === undefined ? 'random' : 'home(city,1)'
}

/** More nodes than any lab has; keeps counts sane. */
const MOST = 99

export interface SetRules {
  readonly context: LanguageContext
  /** Clients are endpoints of the network, but no processes. */
  readonly clients: boolean
  /** `rest` means something only beside other groups. */
  readonly rest: boolean
  /** Words that may follow the set, for the nearest right word. */
  readonly after?: readonly string[]
}

/** Reads a set from the words of a line; rejects an empty one. */
export function parseSet(source: string, tokens: readonly Token[], column: number, rules: SetRules): SetExpr {
  const first = tokens[0]
  const last = tokens.at(-1)
  if (first === undefined || last === undefined)
    reject(`a node or a set of nodes is missing here, for example n1 or ${exampleOf(rules.context.mode)}`, column)
  const items: SetItem[] = []
  for (const token of tokens) {
    if (token.kind === 'quoted') reject(`a quoted word is never a set: write ${token.text} without quotes`, token.start + 1)
    if (token.kind === 'operator') reject(`unexpected ${token.text}`, token.start + 1)
    const expression = new Expression(source, token.start, token.end)
    while (expression.peek().kind !== 'end') {
      items.push(parseItem(expression, rules))
      if (expression.peek().kind !== 'end') expression.need(',', 'between two nodes')
    }
  }
  return { items, text: source.slice(first.start, last.end), column: first.start + 1 }
}

/** Reads a set inside brackets, up to the closing one, which it leaves. */
export function parseBracketSet(source: string, expression: Expression, rules: SetRules): SetExpr {
  const start = expression.column
  const items: SetItem[] = []
  let end = start
  do {
    items.push(parseItem(expression, rules))
    end = expression.column
  } while (expression.take(','))
  return { items, text: source.slice(start - 1, end - 1).trim(), column: start }
}

function parseItem(expression: Expression, rules: SetRules): SetItem {
  const token = expression.next()
  const { text, column } = token
  if (token.kind === 'end') reject(`a node is missing here, for example n1 or ${exampleOf(rules.context.mode)}`, column)
  if (token.kind === 'quoted') reject(`a quoted word is never a set: write ${text} without quotes`, column)
  const node = /^n?([1-9]\d{0,3})$/.exec(text)
  if (node !== null) return { kind: 'node', id: known(`n${node[1]}`, column, rules.context) }
  if (text.startsWith('$')) return { kind: 'variable', name: variableName(text, column, rules.context) }
  if (hasHelper(rules.context.mode, text)) return { kind: 'helper', id: text }
  const named = namedItem(rules.context.mode, text)
  if (named !== undefined) return named
  if (/^[cl]\d{1,3}$/.test(text)) {
    if (!rules.clients) reject(`${text} is a client; nodes are meant here`, column)
    return { kind: 'client', id: text }
  }
  const role = ledSet(rules.context.mode, text)
  if (role !== undefined) return role === 'followAll' ? { kind: role, count: countArgument(expression, text) } : { kind: role }
  switch (text) {
    case 'dead':
    case 'asleep':
    case 'last':
    case 'all':
      return { kind: text }
    case 'rest':
      if (!rules.rest) reject('rest means the nodes that other groups leave out; there are no groups here', column)
      return { kind: 'rest' }
    case 'clients':
      if (!rules.clients) reject('clients are no nodes; nodes are meant here', column)
      return { kind: 'clients' }
    case 'random':
      return { kind: 'random', count: countArgument(expression, text) ?? 1 }
    case 'home':
    case 'homes':
    case 'fallback':
      return keySet(text, expression, column, rules.context)
    default:
      return unknownWord(text, column, rules)
  }
}

function known(id: string, column: number, context: LanguageContext): string {
  const { nodes } = context
  if (nodes !== undefined && !nodes.includes(id)) {
    rejectWord(`unknown node ${id}; the nodes are ${listNodes(nodes)}`, column)
  }
  return id
}

/** Whether the mode has processes of this name beside its nodes. Whether the settings want this one is known when the command runs. */
function hasHelper({ helperKinds = [] }: ModeWords, id: string): boolean {
  return /^[a-z]\d+$/.test(id) && helperKinds.some(({ letter }) => id.startsWith(letter))
}

export function listNodes(nodes: readonly string[]): string {
  if (nodes.length <= 3) return nodes.join(', ')
  const contiguous = nodes.every((id, i) => id === `n${i + 1}`)
  return contiguous ? `n1 … ${nodes.at(-1)}` : nodes.join(', ')
}

/** `$old` to `old`; rejects a name that no `let` gave. */
export function variableName(text: string, column: number, context: LanguageContext): string {
  const name = text.slice(1)
  if (!/^[A-Za-z][A-Za-z0-9_-]*$/.test(name)) reject(`${text} is no name: letters, digits, - and _ after the $`, column)
  const { variables } = context
  if (variables !== undefined && !variables.includes(name)) {
    const near = nearest(name, variables)
    reject(`nothing is named $${name} yet; let ${name} = … names it`, column, near === undefined ? undefined : `$${near}`)
  }
  return name
}

function countArgument(expression: Expression, word: string): number | null {
  if (!expression.take('(')) return null
  const token = expression.next()
  const count = parseCount(token.text)
  if (count === null || count < 1 || count > MOST) reject(`${word}(N) takes a number from 1, not "${token.text}"`, token.column)
  expression.need(')', `after ${word}(${count}`)
  return count
}

function keySet(word: 'home' | 'homes' | 'fallback', expression: Expression, column: number, context: LanguageContext): SetItem {
  if (context.mode.homes === undefined) {
    const elsewhere = belongsElsewhere(context, word, ({ homes }) => homes !== undefined)
    if (elsewhere !== undefined) rejectLater(elsewhere, column)
    reject(`${word} is no set here: ${context.mode.name} gives keys no homes`, column)
  }
  expression.need('(', `${word} takes a key`)
  const key = expression.next()
  if (key.kind !== 'word' && key.kind !== 'quoted') reject(`${word} takes a key`, key.column)
  let place = 1
  if (word === 'home') {
    expression.need(',', 'home takes a key and a place, home(K, 1)')
    const token = expression.next()
    place = parseCount(token.text) ?? 0
    if (place < 1 || place > MOST) reject(`the place is a number from 1, not "${token.text}"`, token.column)
  }
  expression.need(')', `after ${word}(…`)
  return word === 'home' ? { kind: word, key: keyOf(key.text), place } : { kind: word, key: keyOf(key.text) }
}

function unknownWord(text: string, column: number, rules: SetRules): never {
  const { context } = rules
  const helper = helperElsewhere(context, text, (mode) => hasHelper(mode, text) || namedItem(mode, text) !== undefined)
  if (helper !== undefined) rejectLater(helper, column)
  const led = ledElsewhere(context, text)
  if (led !== undefined) {
    rejectOtherWord(text, column, context)
    const { name, unsupported = {} } = context.mode
    if (Object.hasOwn(unsupported, led.lead)) rejectLater(`${name} has no single ${led.lead}: ${unsupported[led.lead]}`, column)
    rejectLater(`${name} has no ${led.lead}; try ${exampleOf(context.mode)} or n1`, column)
  }
  const words = setWordsOf(context.mode).map(([word]) => word.replace(/\(.*/, ''))
  rejectWord(`unknown node or set "${text}"`, column, nearest(text, [...words, ...(rules.after ?? [])]))
}
