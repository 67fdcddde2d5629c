/** Guesses what a refused line was meant to be. The parser suggests a guess only if it accepts it. */
import { quote } from '../../../util/quoted-text.ts'
import type { CommandSpec } from '../commands/command-spec.ts'
import type { ParseProblem } from './parse-errors.ts'
import type { TokenizedLine } from './tokenizer.ts'

export interface Correction {
  readonly message: string
  /** The whole corrected line. */
  readonly nearest: string
}

/** A longer suggestion would not fit into a one-line error. */
const MAX_COMMAND_LENGTH = 120
const TIMERS = ['at', 'after', 'every']
/** A duration as people write it: `5s`, `for 5s`, `for=5s`, `5 seconds`. */
const SPOKEN_DURATION = /(?:^| )(?:for[ =])?(\d+(?:\.\d+)?) ?(ms|s|m|h)(?:ec|econd|in|inute|our)?s?(?= |$)/

export function correctionsOf(line: TokenizedLine, problem: ParseProblem, specs: readonly CommandSpec[]): readonly Correction[] {
  if (line.end > MAX_COMMAND_LENGTH) return []
  const words = line.tokens.map(({ start, end }) => line.source.slice(start, end))
  const at = words.findIndex((word) => !TIMERS.includes(word) && specs.some(({ name }) => name === word))
  const spec = specs.find(({ name }) => name === words[at])
  if (spec === undefined) return []
  const args = words.slice(at + 1)
  const guesses = [
    spec.name === 'sleep' ? sleepWithDuration(args.join(' '), problem) : null,
    optionsWithEquals(spec, args),
    problem.column > line.end ? commentAsValue(spec, args, line.source.slice(line.end)) : null,
  ]
  return guesses
    .filter((guess) => guess !== null)
    .map(({ message, nearest }) => ({ message, nearest: [...words.slice(0, at), nearest, ...(line.background ? ['&'] : [])].join(' ') }))
}

function sleepWithDuration(args: string, problem: ParseProblem): Correction | null {
  if (/^\d+(?:\.\d+)?$/.test(args)) return { message: problem.message, nearest: `wait ${args}s` }
  const [written, amount, unit] = SPOKEN_DURATION.exec(args) ?? []
  if (written === undefined) return null
  const nodes = args.replace(written, '').trim()
  return nodes === ''
    ? { message: '"sleep" freezes nodes, and "wait" lets time pass', nearest: `wait ${amount}${unit}` }
    : { message: '"sleep" takes its duration as the option for=', nearest: `sleep ${nodes} for=${amount}${unit}` }
}

/** Rewrites `delay 50ms` and `delay = 50ms` as `delay=50ms`. */
function optionsWithEquals({ name, options }: CommandSpec, args: readonly string[]): Correction | null {
  const isOption = (word: string | undefined): boolean => options.some((option) => option.name === word)
  if (!args.some(isOption)) return null
  const parts = args.filter((word, at) => word !== '=' || !isOption(args[at - 1])).map((word) => (isOption(word) ? `${word}=` : `${word} `))
  return { message: 'an option is written as name=value, without spaces', nearest: `${name} ${parts.join('').trimEnd()}` }
}

function commentAsValue({ name }: CommandSpec, args: readonly string[], comment: string): Correction | null {
  if (!/^\s+#\S/.test(comment) || comment.length > MAX_COMMAND_LENGTH) return null
  const quoted = comment.replace(/\s#\s.*/, '').replace(/(?<=\s)#\S+/g, (word) => quote(word))
  return { message: '# begins a comment, so a text that begins with # needs quotes', nearest: [name, ...args, quoted.trim()].join(' ') }
}
