/**
 * The pattern of an allowed move, such as `put seat {Ada,Bo} [via=NODE]`. It decides whether a command is that move, and lists the choices
 * from which the page builds one.
 */
import { isNode } from '../../protocol/endpoint-ids.ts'
import { reject } from '../parser/parse-errors.ts'
import { tokenize } from '../parser/tokenizer.ts'

export interface PatternPart {
  /** The name of the option; null for an argument. */
  readonly option: string | null
  /** One node, one or more nodes, or one of these words. */
  readonly takes: 'NODE' | 'NODES' | readonly string[]
  readonly isOptional: boolean
}

export interface MovePattern {
  /** As the author wrote it. */
  readonly text: string
  readonly name: string
  readonly parts: readonly PatternPart[]
  readonly isBackground: boolean
  readonly maxUses: number | null
}

const MAX_PATTERN_LENGTH = 300
const USE_LIMIT = /\s\((once|twice|[1-9]\d? times)\)$/
const PLAIN_WORD = /^[^[\]{}"#&]+$/

/** Throws LanguageError. Whether the commands exist is not checked here. */
export function parseMovePattern(text: string): MovePattern {
  if (text.length > MAX_PATTERN_LENGTH) reject(`a move can have at most ${MAX_PATTERN_LENGTH} characters`, 1)
  const [, limit] = USE_LIMIT.exec(text) ?? []
  const spaced = text.replace(USE_LIMIT, '').replace(/,\s+/g, ',').replace(/\||->/g, ' $& ')
  const [name = '', ...words] = spaced.trim().split(/\s+/)
  if (!/^[\w:.-]+$/.test(name)) reject('a move begins with the name of one command, as in "kill NODE"', 1)
  const isBackground = words.at(-1) === '&'
  const parts = (isBackground ? words.slice(0, -1) : words).map(parsePart)
  const maxUses = limit === undefined ? null : ({ once: 1, twice: 2 }[limit] ?? Number.parseInt(limit, 10))
  return { text, name, parts, isBackground, maxUses }
}

function parsePart(word: string): PatternPart {
  const isOptional = word.startsWith('[') && word.endsWith(']')
  const [, option = null, value = ''] = /^(?:([a-z][a-z\d-]*)=)?(.*)$/is.exec(isOptional ? word.slice(1, -1) : word) ?? []
  if (value === 'NODE' || (value === 'NODES' && option === null)) return { option, takes: value, isOptional }
  const takes = /^\{.*\}$/.test(value) ? value.slice(1, -1).split(',') : [value]
  if (word.startsWith('(')) reject('write a limit at the end of the move, as (once), (twice) or (3 times)', 1)
  if (!takes.every((choice) => PLAIN_WORD.test(choice)) || /^(?:KEY|VALUE|CLIENT|NODES)$/.test(value))
    reject(`cannot read ${word}. Write a word, NODE, NODES or choices such as {a,b}, and [ ] around one that may be left out`, 1)
  return { option, takes, isOptional }
}

/** `line` must be a command. `leader` is the mode's word for that role. Options may have any order. */
export function matchesMove({ name, parts, isBackground }: MovePattern, line: string, leader: string): boolean {
  const { tokens, background } = tokenize(line)
  const [first, ...words] = tokens.flatMap((token) => (token.kind === 'option' ? [] : token.text))
  const options = tokens.filter((token) => token.kind === 'option')
  const isOneNode = (word: string): boolean => isNode(word) || isNode(`n${word}`) || word === leader
  const fits = ({ takes }: PatternPart, word: string): boolean => {
    if (takes === 'NODES') return word.split(',').every((item) => isOneNode(item) || ['all', 'rest', ''].includes(item))
    return takes === 'NODE' ? isOneNode(word) : takes.includes(word)
  }
  if (first !== name || background !== isBackground) return false
  if (!options.every((given) => parts.some((part) => part.option === given.name && fits(part, given.value)))) return false
  if (parts.some(({ option, isOptional }) => option !== null && !isOptional && !options.some((given) => given.name === option)))
    return false
  // Entry i says whether the parts so far can match exactly the first i words.
  let matched = [true, ...words.map(() => false)]
  for (const part of parts.filter(({ option }) => option === null)) {
    const next = [false]
    for (const [at, word] of words.entries())
      next.push((matched[at] === true || (part.takes === 'NODES' && next[at] === true)) && fits(part, word))
    matched = matched.map((before, at) => next[at] === true || (before && part.isOptional))
  }
  return matched.at(-1) === true
}

/** `values` has the text of each part, or null for one that is left out. */
export function formatMove({ name, parts, isBackground }: MovePattern, values: readonly (string | null)[]): string {
  const words = parts.flatMap(({ option }, at) => {
    const value = values[at] ?? null
    return value === null ? [] : `${option === null ? '' : `${option}=`}${value}`
  })
  return [name, ...words, ...(isBackground ? ['&'] : [])].join(' ')
}

/** Returns commands in which each choice of the pattern occurs once. */
export function examplesOf(pattern: MovePattern, nodes: readonly string[]): readonly string[] {
  const { name, parts } = pattern
  const nodeParts = parts.filter(({ takes }) => typeof takes === 'string')
  const choices = parts.map((part): readonly (string | null)[] => {
    const isRest = name === 'partition' && part.takes === 'NODES' && part === nodeParts.at(-1)
    const node = isRest ? 'rest' : (nodes[nodeParts.indexOf(part) % nodes.length] ?? '')
    return [...(part.isOptional ? [null] : []), ...(typeof part.takes === 'string' ? [node] : part.takes)]
  })
  const plain = choices.map(([first = null]) => first)
  const varied = choices.flatMap((values, at) => values.slice(1).map((value) => plain.with(at, value)))
  return [plain, ...varied].map((values) => formatMove(pattern, values))
}
