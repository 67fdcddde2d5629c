/** Guesses how the arguments and options of a refused command were meant. Each guess corrects one kind of mistake. */
import { quote } from '../../util/quoted-text.ts'
import { type CommandSpec, type OptionKind, type OptionSpec, TIME_LIMIT_OPTION } from '../commands/command-spec.ts'
import type { LanguageContext } from '../parse-context.ts'
import { allSettings } from '../setting-parser.ts'
import { type Guess, isNodeWord, isOptionWord } from './guess.ts'

export interface RefusedCommand {
  readonly spec: CommandSpec
  readonly args: readonly string[]
  /** The line's comment, if the parser missed an argument there. Otherwise empty. */
  readonly comment: string
  readonly context: LanguageContext
}

type Rule = (command: RefusedCommand) => Guess | null

/** The rules that keep all that the user typed come before those that leave words out. */
const RULES: readonly Rule[] = [
  commentAsValue,
  flagsAsOptions,
  sleepAsWait,
  joinedUnits,
  laterAsAfter,
  optionsWithEquals,
  optionSynonyms,
  missingUnits,
  amountsAsOptions,
  restartAsKill,
  nodeAsVia,
  keyAndValue,
  withoutFillerWords,
  linkSides,
  loadRate,
  missingStart,
  missingOffset,
  missingNewNode,
  singleEquals,
  withoutFlags,
  withoutArguments,
]

export function argumentGuesses(command: RefusedCommand): readonly Guess[] {
  return RULES.flatMap((rule) => rule(command) ?? [])
}

/** Returns null if the arguments are the same. */
function withArgs({ spec, args }: RefusedCommand, changed: readonly string[], message?: string): Guess | null {
  if (changed.join(' ') === args.join(' ')) return null
  return { words: [spec.name, ...changed], ...(message !== undefined && { message }) }
}

function optionOf({ options }: CommandSpec, name: string | undefined): OptionSpec | undefined {
  return options.find((option) => option.name === name)
}

function takesNodes({ args }: CommandSpec): boolean {
  return args[0]?.kind === 'nodes' || args[0]?.kind === 'groups'
}

const NUMBER = /^\d+(?:\.\d+)?$/
const DURATION = /^\d+(?:\.\d+)?(?:ms|s|m|h)$/

function commentAsValue(command: RefusedCommand): Guess | null {
  const { comment, args } = command
  if (!/^\s+#\S/.test(comment) || comment.length > 120) return null
  const quoted = comment.replace(/\s#\s.*/, '').replace(/(?<=\s)#\S+/g, (word) => quote(word))
  return withArgs(command, [...args, quoted.trim()], '# begins a comment, so a text that begins with # needs quotes')
}

/** Rewrites `--for 5s` and `--delay=50ms`. */
function flagsAsOptions(command: RefusedCommand): Guess | null {
  const changed = command.args.map((word) => word.replace(/^--(?=[a-z])/, ''))
  return withArgs(command, changed, 'an option is written as name=value, without dashes')
}

function sleepAsWait({ spec, args }: RefusedCommand): Guess | null {
  const time = args.join(' ').replace(/^for[ =]/, '')
  if (spec.name !== 'sleep' || !/^\d\S*$/.test(time)) return null
  return { words: ['wait', time], ...(!NUMBER.test(time) && { message: '"sleep" freezes nodes, and "wait" lets time pass' }) }
}

const SPOKEN_UNIT = /(?<=^|[ =+-])(\d+(?:\.\d+)?) ?(ms|milli|s|m|h)(?:ec|econd|second|in|inute|our)?s?(?= |$)/g

/** Rewrites `5 seconds` and `5sec` as `5s`. */
function joinedUnits(command: RefusedCommand): Guess | null {
  const text = command.args
    .join(' ')
    .replace(SPOKEN_UNIT, (_, amount: string, unit: string) => `${amount}${unit === 'milli' ? 'ms' : unit}`)
  return withArgs(command, text === '' ? [] : text.split(' '))
}

/** Rewrites `heal in 5s` and `heal after=5s`. */
function laterAsAfter({ spec, args }: RefusedCommand): Guess | null {
  const [, before, time] = /^(.*?) ?\b(?:in|after)[ =](\d\S*)$/.exec(args.join(' ')) ?? []
  if (before === undefined || time === undefined) return null
  return {
    words: ['after', time, spec.name, ...(before === '' ? [] : [before])],
    message: 'to run a command later, begin the line with "after"',
  }
}

/** Rewrites `delay 50ms` and `delay = 50ms` as `delay=50ms`. The arguments of `set` and `reset` are settings. */
function optionsWithEquals(command: RefusedCommand): Guess | null {
  const { spec, args, context } = command
  const settings = spec.args[0]?.kind === 'setting' ? allSettings(context.mode) : []
  const isName = (word = ''): boolean =>
    optionOf(spec, optionNameFor(spec, word)) !== undefined || settings.some(({ name }) => name === word)
  const given = args.filter((word, at) => word !== '=' || !isName(args[at - 1]))
  const parts = given.map((word, at) => (isName(word) && at < given.length - 1 ? `${word}=` : `${word} `))
  return withArgs(
    command,
    given.length === 0 ? [] : parts.join('').trimEnd().split(' '),
    'an option is written as name=value, without spaces',
  )
}

const OPTION_SYNONYMS: ReadonlyMap<string, string> = new Map([
  ...['duration', 'time', 'during', 'timeout', 'ttl'].map((name): [string, string] => [name, TIME_LIMIT_OPTION]),
  ['latency', 'delay'],
  ['lag', 'delay'],
  ['drop', 'loss'],
  ['duplicate', 'dup'],
  ['bandwidth', 'rate'],
  ['node', 'via'],
  ['client', 'as'],
  ['concurrency', 'clients'],
])

function optionNameFor(spec: CommandSpec, name: string): string {
  const meant = OPTION_SYNONYMS.get(name)
  return optionOf(spec, name) === undefined && meant !== undefined && optionOf(spec, meant) !== undefined ? meant : name
}

function optionSynonyms(command: RefusedCommand): Guess | null {
  const changed = command.args.map((word) => word.replace(/^[a-z]+(?==)/, (name) => optionNameFor(command.spec, name)))
  return withArgs(command, changed)
}

/** The options whose bare number other tools read as milliseconds. Any other duration is most likely in seconds. */
const IN_MILLISECONDS = ['delay', 'jitter', 'slow']
const UNITS: Readonly<Partial<Record<OptionKind, string>>> = { duration: 's', percent: '%', 'signed-percent': '%', 'ops-rate': '/s' }

/** Rewrites `wait 5`, `for=5`, `loss=10`, and `clock n1 5s`, whose offset needs a sign. */
function missingUnits(command: RefusedCommand): Guess | null {
  const { spec, args } = command
  const takesOffset = spec.args.some(({ kind }) => kind === 'skew')
  const changed = args.map((word, at) => {
    if (at === 0 && spec.args[0]?.kind === 'duration' && NUMBER.test(word)) return `${word}s`
    if (takesOffset && at > 0 && /^[+-]?\d+(?:\.\d+)?(?:ms|s|m|h)?$/.test(word)) return word.replace(/^(?=\d)/, '+').replace(/\d$/, '$&s')
    const [name = '', amount = ''] = word.split('=')
    const kind = optionOf(spec, name)?.kind
    if (kind === undefined || !NUMBER.test(amount)) return word
    if (kind === 'percent' && Number(amount) < 1) return `${name}=${Number((Number(amount) * 100).toPrecision(6))}%`
    return `${word}${IN_MILLISECONDS.includes(name) ? 'ms' : (UNITS[kind] ?? '')}`
  })
  return withArgs(command, changed)
}

/** Rewrites `sleep n1 5s` and `link n1 | n2 10%`: an amount belongs to the first option of its kind that the line does not have. */
function amountsAsOptions(command: RefusedCommand): Guess | null {
  const { spec, args } = command
  const at = args.findIndex((word) => DURATION.test(word) || /^\d+(?:\.\d+)?%$/.test(word))
  const amount = args[at]
  if (amount === undefined || !takesNodes(spec)) return null
  // After a keyword such as `full`, or after an option, a duration is that of the fault.
  const isDescribed = args.some((word) => isOptionWord(word) || (spec.args[1]?.choices?.includes(word) ?? false))
  const kind = DURATION.test(amount) ? 'duration' : 'percent'
  const option = kind === 'duration' && isDescribed ? optionOf(spec, TIME_LIMIT_OPTION) : spec.options.find((each) => each.kind === kind)
  if (option === undefined) return null
  return withArgs(
    command,
    [...args.toSpliced(at, 1), `${option.name}=${amount}`],
    `"${spec.name}" takes ${amount} as the option ${option.name}=`,
  )
}

function restartAsKill({ spec, args }: RefusedCommand): Guess | null {
  if (spec.name !== 'restart' || !args.some((word) => word.startsWith(`${TIME_LIMIT_OPTION}=`))) return null
  return { words: ['kill', ...args], message: '"restart" starts a node at once, and "kill" with for= keeps it down for a time' }
}

/** Rewrites `get city from n2` and `put city Oslo on n2`. */
function nodeAsVia(command: RefusedCommand): Guess | null {
  const { spec, args, context } = command
  const at = args.findLastIndex((word) => ['from', 'on', 'at', 'to', 'through'].includes(word))
  const node = args[at + 1]
  if (at < 1 || node === undefined || optionOf(spec, 'via') === undefined || !isNodeWord(node, context)) return null
  return withArgs(command, [...args.toSpliced(at, 2), `via=${node}`], 'the option via= names the node to ask')
}

/** Rewrites `put city=Oslo` and `put city New York`. */
function keyAndValue(command: RefusedCommand): Guess | null {
  const { spec, args } = command
  const [key = '', ...values] = args
  const [first, second, third] = spec.args.map(({ kind }) => kind)
  if (first !== 'key' || second !== 'value' || third === 'value') return null
  if (isOptionWord(key) && optionOf(spec, key.split('=')[0]) === undefined) return withArgs(command, [key.replace('=', ' '), ...values])
  if (values[0] === '=') return withArgs(command, [key, ...values.slice(1)])
  const text = values.filter((word) => !isOptionWord(word))
  if (text.length < 2 || spec.args.length > 2 || text.some((word) => /["|]|->/.test(word))) return null
  return withArgs(command, [key, quote(text.join(' ')), ...values.filter(isOptionWord)])
}

const FILLER_WORDS = ['the', 'node', 'nodes', 'server', 'pod', 'container', 'process', 'between', 'on', 'of', 'by']

/** Rewrites `kill node 2` and `kill the leader`. */
function withoutFillerWords(command: RefusedCommand): Guess | null {
  if (!takesNodes(command.spec)) return null
  const kept = command.args.filter((word) => !FILLER_WORDS.includes(word) && (word !== 'and' || command.spec.args[0]?.kind === 'groups'))
  return withArgs(
    command,
    kept.map((word) => word.replace(/^(?:pod|node)\//, '')),
  )
}

const SEPARATORS: ReadonlyMap<string, string> = new Map([
  ...['and', 'from', 'vs', '/', '-', '--', '<>', '<=>'].map((word): [string, string] => [word, '|']),
  ...['to', '>', '=>'].map((word): [string, string] => [word, '->']),
])

/** Rewrites `cut n1 n2`, `cut n1 from n2`, `link n1 delay=5ms` and `heal all`. */
function linkSides(command: RefusedCommand): Guess | null {
  const { spec, args, context } = command
  if (spec.args[0]?.kind !== 'groups') return null
  // The tokenizer splits `<->` into `<` and `->`.
  const words = args
    .join(' ')
    .replace(/ ?< ->/, ' |')
    .split(' ')
  const spelt = args.length === 0 ? [] : words.map((word) => SEPARATORS.get(word) ?? word)
  if (spelt.includes('|') || spelt.includes('->')) return withArgs(command, spelt)
  // The parser has a better guess for the groups of a partition.
  if (spec.name === 'partition') return null
  const options = args.filter(isOptionWord)
  const nodes = args.filter((word) => !isOptionWord(word))
  const isEverything = nodes.every((word) => ['all', '*', 'everything', 'network', 'partition'].includes(word))
  if (isEverything && spec.name === 'heal') return withArgs(command, options)
  if (isEverything && spec.name === 'link' && options.length > 0) return withArgs(command, ['all', '|', 'all', ...options])
  if (isEverything || !nodes.every((word) => isNodeWord(word, context))) return null
  if (nodes.length === 2) return withArgs(command, [nodes.join(' | '), ...options])
  // `isolate` also cuts a node off from the clients, so its repair must name them.
  return withArgs(command, [...nodes, '|', spec.name === 'heal' ? 'rest clients' : 'rest', ...options])
}

/** Rewrites `load 10` and `load start 50/s`. */
function loadRate(command: RefusedCommand): Guess | null {
  if (command.spec.name !== 'load') return null
  return withArgs(
    command,
    command.args.map((word) => word.replace(/^(\d+)(?:\/s)?$/, 'rate=$1/s')),
  )
}

/** Rewrites `load` and `chaos every=1s`. */
function missingStart(command: RefusedCommand): Guess | null {
  const { spec, args } = command
  return spec.args[0]?.choices?.includes('start') === true && args.every(isOptionWord) ? withArgs(command, ['start', ...args]) : null
}

/** Completes `clock n1` with an example. */
function missingOffset(command: RefusedCommand): Guess | null {
  const { spec, args, context } = command
  const hasOnlyNodes = args.length > 0 && args.every((word) => !NUMBER.test(word) && isNodeWord(word, context))
  return hasOnlyNodes && spec.args.some(({ kind }) => kind === 'skew') ? withArgs(command, [...args, '+60s']) : null
}

/** Completes `join` with the name that follows the cluster's highest. */
function missingNewNode(command: RefusedCommand): Guess | null {
  const { spec, args, context } = command
  if (spec.name !== 'join' || context.nodes === undefined || !args.every(isOptionWord)) return null
  const numbers = context.nodes.map((id) => Number(/^n(\d+)$/.exec(id)?.[1] ?? 0))
  return withArgs(command, [`n${Math.max(0, ...numbers) + 1}`, ...args])
}

/** Rewrites `expect leader == n1`. */
function singleEquals(command: RefusedCommand): Guess | null {
  return withArgs(
    command,
    command.args.map((word) => (/^={2,3}$/.test(word) ? '=' : word)),
    'a comparison is written with a single =',
  )
}

/** Rewrites `kill -9 n1` and `log -f n1`. */
function withoutFlags(command: RefusedCommand): Guess | null {
  return withArgs(
    command,
    command.args.filter((word) => !/^(?:--?[a-z][a-z-]*|-9|-15)$/i.test(word)),
  )
}

/** Rewrites `status n1`. A command that changes something keeps its arguments, since it would otherwise do more than was asked. */
function withoutArguments(command: RefusedCommand): Guess | null {
  const { spec, args } = command
  const isSafe = spec.group === 'look' || args.join() === 'all'
  return spec.args.length === 0 && isSafe ? withArgs(command, []) : null
}
