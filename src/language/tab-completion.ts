/** Tab completion, driven by the command table. The functions are pure: the caller supplies the names of nodes, keys, clients and files. */

import { isService } from '../protocol/endpoint-ids.ts'
import type { Settings } from '../protocol/mode.ts'
import { ZONE_PRESETS, ZONES } from '../protocol/zones.ts'
import { type ArgKind, type CommandSpec, type OptionSpec, offeredOptions } from './commands/command-spec.ts'
import { helpTopics, offeredCommandsOf } from './help-text.ts'
import { offersSubject, withOfferedChecks } from './offered-subjects.ts'
import { offersAll } from './offers.ts'
import { checkNames, type LanguageContext, modesOf } from './parse-context.ts'
import { commonSubjectsOf } from './parser/expectation-parser.ts'
import { REPLICA_SET_KINDS, setWordsOf } from './parser/node-set-parser.ts'
import { subjectUsage } from './parser/subject-call-parser.ts'
import { quoteIfNeeded } from './parser/tokenizer.ts'
import { allSettings, type Setting } from './setting-parser.ts'

export interface CompletionNames {
  readonly nodes: readonly string[]
  readonly keys: readonly string[]
  readonly clients: readonly string[]
  readonly helpers?: readonly string[]
  readonly variables?: readonly string[]
  readonly events?: readonly string[]
  readonly files?: readonly string[]
  readonly settings?: Settings
}

export interface Completion {
  /** Offsets of the part of the line that a candidate replaces. */
  readonly from: number
  readonly to: number
  readonly candidates: readonly string[]
}

const MAX_CANDIDATES = 50
const ZONE_CALL = /(?<![\w-])zone\($/

interface CursorPosition {
  readonly spec: CommandSpec
  /** The words between the command name and the cursor, without options. */
  readonly before: readonly string[]
  readonly given: readonly string[]
}

export function complete(line: string, cursor: number, context: LanguageContext, names: CompletionNames): Completion {
  const to = Math.max(0, Math.min(cursor, line.length))
  const head = line.slice(0, to)
  const from = head.length - (/[^\s|]*$/.exec(head)?.[0].length ?? 0)
  const typed = head.slice(from)
  const words = head
    .slice(0, from)
    .replaceAll('|', ' | ')
    .split(/\s+/)
    .filter((word) => word !== '')
  const position = cursorPositionOf(words, context)
  /** Offers the candidates for the typed word, or for its part from `start` on. */
  const offer = (candidates: readonly string[], start = 0): Completion => {
    const part = typed.slice(start)
    const matching = [...new Set(candidates)].filter((item) => item.startsWith(part) && item !== part)
    return { from: from + start, to, candidates: matching.slice(0, MAX_CANDIDATES) }
  }
  if (position === null || typed.startsWith('"') || insideQuotes(head) || head.slice(0, from).includes(' #')) return offer([])
  if (position === 'command') return offer(candidatesForKind('command', [], context, names))
  const call = typed.includes('=') ? undefined : /^.*[(,]/.exec(typed)?.[0]
  if (call !== undefined && ZONE_CALL.test(call))
    return offer(
      (context.zones ?? []).map((name) => `${name})`),
      call.length,
    )
  if (call !== undefined)
    return offer([...setWords(names, context), ...(takesKey(call, context) ? names.keys.map(quoteIfNeeded) : [])], call.length)
  const option = /^([A-Za-z-]+)=/.exec(typed)?.[1]
  if (option === undefined) return offer(argumentCandidates(position, context, names))
  return offer(optionValues(option, position.spec, context, names), Math.max(option.length, typed.lastIndexOf(',')) + 1)
}

function insideQuotes(head: string): boolean {
  return (head.replace(/\\./g, '').match(/"/g)?.length ?? 0) % 2 === 1
}

/** Finds the innermost command at the cursor, skipping prefixes such as `at 3s`. */
function cursorPositionOf(words: readonly string[], context: LanguageContext): CursorPosition | 'command' | null {
  const [name, ...rest] = words
  if (name === undefined) return 'command'
  const spec = offeredCommandsOf(context).find((item) => item.name === name)
  if (spec === undefined) return null
  if (spec.args.at(-1)?.kind === 'command' && rest.length > 0) return rest[0] === 'stop' ? null : cursorPositionOf(rest.slice(1), context)
  const isOption = (word: string): boolean => spec.group !== 'say' && /^[A-Za-z][\w-]*=/.test(word)
  return { spec, before: rest.filter((word) => !isOption(word)), given: rest.filter(isOption) }
}

function argumentCandidates({ spec, before, given }: CursorPosition, context: LanguageContext, names: CompletionNames): readonly string[] {
  const many = spec.args.findIndex(
    ({ kind, repeats }) => repeats === true || kind === 'nodes' || kind === 'groups' || kind === 'expectation' || kind === 'binding',
  )
  const index = many >= 0 ? Math.min(before.length, many) : before.length
  const arg = spec.args[index]
  const own = context.mode.commands?.find(({ name }) => name === spec.name)?.complete?.(before, names.settings ?? {})
  const choices = before.length === index ? (arg?.choices ?? []) : []
  const words = [...choices, ...(own ?? (arg === undefined ? [] : candidatesForKind(arg.kind, before, context, names)))]
  if (many >= 0 && before.length > many) words.push(...spec.args.slice(many + 1).flatMap(({ choices }) => choices ?? []))
  if (spec.name === 'isolate') words.push(...(context.mode.topology?.services ?? []))
  const optionNames = spec.subcommandOptions?.get(before[0] ?? '') ?? offeredOptions(spec).map(({ name }) => name)
  const options = optionNames.map((name) => `${name}=`).filter((name) => !given.some((item) => item.startsWith(name)))
  const enough = before.length >= spec.args.filter(({ optional }) => optional !== true).length
  return enough ? [...words, ...options] : words
}

function candidatesForKind(kind: ArgKind, before: readonly string[], context: LanguageContext, names: CompletionNames): readonly string[] {
  switch (kind) {
    case 'key':
      return names.keys.map(quoteIfNeeded)
    case 'node':
    case 'nodes':
      return setWords(names, context)
    case 'groups':
      return [...setWords(names, context), ...(context.mode.topology?.services ?? []), ...names.clients, '|', '->']
    case 'client':
      return names.clients
    case 'event':
      return [...(names.variables ?? []).map((name) => `$${name}`), ...(names.events ?? [])]
    case 'command':
      return offeredCommandsOf(context).map(({ name }) => name)
    case 'expectation':
      return expectWords(before, context, names)
    case 'binding':
      return bindingWords(before, context, names)
    case 'setting':
      return settingsAt(context).map(({ name }) => `${name}=`)
    case 'check':
      return checkNames(withOfferedChecks(context))
    case 'topic':
      return helpTopics(context)
    case 'file':
      return names.files ?? []
    case 'duration':
      return ['1s', '3s', '10s']
    case 'skew':
      return ['+60s', '-60s']
    case 'value':
    case 'number':
    case 'count':
    case 'word':
      return []
  }
}

function bindingWords(before: readonly string[], context: LanguageContext, names: CompletionNames): readonly string[] {
  if (!before.includes('=')) return []
  if (before.includes('except')) return setWords(names, context)
  return [...setWords(names, context), ...subjectWords(context), ...(before.at(-1) === '=' ? [] : ['except'])]
}

function setWords(names: CompletionNames, { mode, zones = [] }: LanguageContext): string[] {
  const variables = (names.variables ?? []).map((name) => `$${name}`)
  const words = setWordsOf(mode).flatMap(([word]) => (isService(word) ? [] : word.replace(/\(.*/, '(')))
  const usable = words.filter((word) => zones.length > 0 || !ZONE_CALL.test(word))
  return [...usable, ...names.nodes, ...(names.helpers ?? []), ...variables]
}

/** Whether the function at the start of `head`, such as `siblings(` or `home(`, takes a key as its argument. */
function takesKey(head: string, { mode }: LanguageContext): boolean {
  const word = /([A-Za-z-]+)\($/.exec(head)?.[1]
  const homes = mode.topology?.replicasOf === undefined ? [] : REPLICA_SET_KINDS.keys()
  return (
    word !== undefined && ['local', ...homes, ...mode.subjects.flatMap(({ name, args }) => (args === 'key' ? name : []))].includes(word)
  )
}

function subjectWords(context: LanguageContext): string[] {
  const common = commonSubjectsOf(context.mode).flatMap(([usage]) => (offersSubject(context.mode, usage) ? usage : []))
  const usages = [...common, ...context.mode.subjects.map(subjectUsage)]
  return [...usages.map((usage) => usage.replace(/\(.*/, '(').replace(/ .*/, '')), ...checkNames(withOfferedChecks(context))]
}

const OPERATORS = ['=', '!=', '<', '<=', '>', '>=']

function expectWords(before: readonly string[], context: LanguageContext, names: CompletionNames): string[] {
  const words = before[0] === 'not' ? before.slice(1) : before
  if (words.length === 0) return [...(before.length === 0 ? ['not'] : []), ...subjectWords(context)]
  const last = words.at(-1) ?? ''
  if (last === 'within' || last === 'for') return ['2s', '5s', '10s']
  if (OPERATORS.includes(last))
    return ['none', 'healthy', 'degraded', 'unhealthy', ...names.nodes, ...(names.variables ?? []).map((name) => `$${name}`)]
  return words.length === 1 ? [...OPERATORS, 'within', 'for'] : ['within', 'for', 'healthy', 'degraded', 'unhealthy']
}

function settingsAt(context: LanguageContext): Setting[] {
  return allSettings(context.mode, modesOf(context))
}

function optionValues(name: string, spec: CommandSpec, context: LanguageContext, names: CompletionNames): readonly string[] {
  const option = spec.options.find((item) => item.name === name)
  if (option !== undefined) return valuesOf(option, context, names)
  const setting = spec.args.some(({ kind }) => kind === 'setting') ? settingsAt(context).find((item) => item.name === name) : undefined
  if (setting === undefined) return []
  if (name === ZONES) return [...ZONE_PRESETS, setting.defaultValue]
  const { offers = offersAll } = context
  const values = setting.kind === 'on-off' ? ['on', 'off'] : (setting.choices ?? [setting.defaultValue])
  return values.filter((value) => offers(`${name}=${value}`))
}

function valuesOf(option: OptionSpec, { mode, zones = [] }: LanguageContext, names: CompletionNames): readonly string[] {
  switch (option.kind) {
    case 'choice':
    case 'choices':
      return option.choices ?? []
    case 'weights':
      return (option.choices ?? []).map((word) => (option.unweighted?.includes(word) === true ? word : `${word}:`))
    case 'client':
      return names.clients
    case 'node': {
      const labels = mode.topology?.leaderLabels
      return labels === undefined ? names.nodes : [...names.nodes, labels.lead, labels.follow]
    }
    case 'duration':
      return ['50ms', '200ms', '1s', '3s']
    case 'percent':
    case 'signed-percent':
      return ['1%', '5%', '10%']
    case 'bit-rate':
      return ['1mbit', '100kbit']
    case 'ops-rate':
      return ['100/s', '200/s', 'max']
    case 'text':
      if (option.name === 'zone') return zones
      return option.name === 'at' ? (names.variables ?? []).map((name) => `$${name}`) : []
    case 'count':
      return option.choices ?? []
  }
}
