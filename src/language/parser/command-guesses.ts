/** Guesses which command was meant by the first words of a refused line, such as those of another tool. */
import { findModeEntry, modeWithSynonym } from '../../modes/mode-table.ts'
import { SYNONYM_ARGUMENTS, synonymOf } from '../command-synonyms.ts'
import type { CommandSpec } from '../commands/command-spec.ts'
import type { LanguageContext } from '../parse-context.ts'
import { type Guess, isNodeWord, isOptionWord } from './guess.ts'
import type { ParseProblem } from './parse-errors.ts'

/** Programs whose subcommands resemble the lab's commands. */
const TOOLS = [
  ...['sudo', 'splitbrain', 'docker', 'docker-compose', 'compose', 'container', 'podman', 'kubectl', 'systemctl'],
  ...['toxiproxy', 'toxiproxy-cli', 'blockade', 'pumba', 'nemesis', 'jepsen', 'etcdctl', 'redis-cli', 'show', 'inject', 'use', 'switch'],
]
const LONGEST_SYNONYM = 3
const HELP_FLAGS = ['--help', '-h']
/** The words with which people ask to see a node, as in `show n1` or `kubectl describe pod n1`. */
const VIEWING_WORDS = [
  ...['show', 'describe', 'inspect', 'view', 'open', 'look', 'see', 'display', 'examine', 'select', 'details', 'info'],
  ...['status', 'state', 'nodes', 'node', 'pod', 'server', 'at', 'inside', 'of', 'kubectl', 'docker'],
]
const NODE_VIEW_ADVICE = 'to look inside a node on the full screen, press Esc, then Enter'
const STOP_ADVICE = '"load stop" ends a load, and "kill n1" stops a node'
const TIMEOUT_ADVICE = 'no command forces a timeout, but "transfer" makes a node start an election'

export function commandGuesses(
  words: readonly string[],
  commands: readonly CommandSpec[],
  context: LanguageContext,
  { later }: ParseProblem,
): readonly Guess[] {
  const [first = '', second = '', ...more] = words
  const isCommand = (word: string): boolean => commands.some(({ name }) => name === word)
  // `stop load` and `n1 kill` have their command second.
  const isReversed = isCommand(second) && (isNodeWord(first, context) || takesKeyword(commands, second, first))
  const asksForHelp = isCommand(first) && words.some((word) => HELP_FLAGS.includes(word))
  // Another mode has a command `split`, but with nothing or only nodes after it, the word means a partition.
  const isSynonymHere = later === true && words.slice(1).every((word) => word === '|' || isOptionWord(word) || isNodeWord(word, context))
  const wording = isSynonymHere && { message: `${context.mode.name} mode has no command "${first}"` }
  return [
    ...(asksToSeeNode(words, context) ? [{ words: ['nodes'], message: NODE_VIEW_ADVICE }] : []),
    ...(words.join() === 'stop' ? [{ words: ['load', 'stop'], message: STOP_ADVICE }] : []),
    ...(first === 'timeout' && isNodeWord(second, context) ? [{ words: ['transfer', second], message: TIMEOUT_ADVICE }] : []),
    ...(asksForHelp ? [{ words: ['help', first], message: 'commands take no flags here' }] : []),
    ...(isReversed ? [{ words: [second, first, ...more] }] : []),
    ...synonymGuesses(words, isCommand(first) ? 2 : 1, context).map((guess) => ({ ...wording, ...guess })),
    ...(TOOLS.includes(first) && second !== '' && !isCommand(first) ? toolGuesses(words.slice(1), context) : []),
    ...modeGuesses(words, context),
    ...(['nodes', 'reset'].includes(first) && /^\d+$/.test(second) ? [{ words: ['reset', `nodes=${second}`] }] : []),
  ]
}

function asksToSeeNode(words: readonly string[], context: LanguageContext): boolean {
  const node = words.at(-1) ?? ''
  const verbs = words.slice(0, -1)
  // Alone, a word such as `leader` asks which node that is.
  if (verbs.length === 0) return /^(?!c\d)[a-z]+[-_]?\d+$/i.test(node) && isNodeWord(node, context)
  return verbs.every((word) => VIEWING_WORDS.includes(word.toLowerCase())) && isNodeWord(node, context)
}

function takesKeyword(commands: readonly CommandSpec[], name: string, word: string): boolean {
  return commands.some((spec) => spec.name === name && spec.args[0]?.choices?.includes(word) === true)
}

/** A synonym comes first, since `kubectl get pods` would otherwise become a `get` of the key `pods`. */
function toolGuesses(words: readonly string[], context: LanguageContext): readonly Guess[] {
  return [...synonymGuesses(words, 2, context), { words }]
}

interface Synonym {
  /** The lab's command, perhaps with arguments and an option's example value. */
  readonly head: readonly string[]
  /** The words that follow the synonym. */
  readonly args: readonly string[]
}

function findSynonym(words: readonly string[], fewestWords: number): Synonym | null {
  for (let count = Math.min(LONGEST_SYNONYM, words.length); count >= fewestWords; count--) {
    // Jepsen writes the names of its operations as keywords, such as `:start-partition`.
    const phrase = words.slice(0, count).join(' ').toLowerCase().replace(/^:/, '')
    const head = synonymOf(phrase)
    if (head !== undefined) return { head: head.split(' '), args: words.slice(count) }
  }
  return null
}

function synonymGuesses(words: readonly string[], fewestWords: number, context: LanguageContext): readonly Guess[] {
  const synonym = findSynonym(words, fewestWords)
  if (synonym === null) return []
  const { head, args } = synonym
  const nodes = args.filter((word) => isNodeWord(word, context))
  // `delete n1` is about a node, and not about a key of that name.
  if (head[0] === 'del' && nodes.length > 0) return [{ words: ['kill', ...nodes] }]
  if (head.join() === 'partition' && args.every(isOptionWord)) return [{ words: ['partition', 'halves', ...args] }]
  // The parser's message for `add node` is about the addition of numbers.
  if (head[0] === 'join') return [{ words: [...head, ...args], message: '"join" adds a node to the cluster' }]
  // Another tool's command has words that mean nothing here, such as the name of a network.
  const known = args
    .map((word) => word.replace(/^--(?:replicas=|(?=[a-z]+=))/, ''))
    .filter((word) => nodes.includes(word) || /^[+-]?\d|^[a-z]+=\d/.test(word))
  const hasFlags = args.some((word) => /^--?[a-z]/i.test(word))
  // Without `for`, the number after it would be read as a node.
  if (args.includes('for')) return [{ words: withArguments(head, args) }]
  return (hasFlags ? [known, args] : [args, known]).map((kept) => ({ words: withArguments(head, kept) }))
}

/** Puts the arguments in the place of `S`, or at the end. An amount among them replaces the example value, as in `latency n1 50ms`. */
function withArguments(head: readonly string[], args: readonly string[]): readonly string[] {
  const example = head.find(isOptionWord)
  const isAmount = (word: string, at: number): boolean =>
    /^\d/.test(word) && args[at - 1] !== 'for' && (/\D/.test(word) || at === args.length - 1)
  const amount = example === undefined ? undefined : args.find(isAmount)
  const others = args.filter((word) => word !== amount)
  const hasOwnOption = args.some((word) => isOptionWord(word) && !word.startsWith('for='))
  return (head.includes(SYNONYM_ARGUMENTS) ? head : [...head, SYNONYM_ARGUMENTS]).flatMap((word) => {
    if (word === SYNONYM_ARGUMENTS) return others
    if (word !== example) return word
    return amount !== undefined ? word.replace(/=.*/, `=${amount}`) : hasOwnOption ? [] : word
  })
}

/** Rewrites `dynamo`, `mode dynamo`, `reset dynamo` and `set mode=dynamo`. */
function modeGuesses(words: readonly string[], { offers }: LanguageContext): readonly Guess[] {
  const [word = '', ...settings] = words
    .join(' ')
    .replace(/^(?:(?:re)?set |start )?(?:(?:--)?mode[ =])?/, '')
    .split(' ')
  const mode = findModeEntry(word.toLowerCase())?.name ?? modeWithSynonym(word.toLowerCase())
  return mode === undefined || offers?.(`mode=${mode}`) === false ? [] : [{ words: ['reset', `mode=${mode}`, ...settings] }]
}
