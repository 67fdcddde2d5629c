/** Finds the whole line that a refused line was meant to be. It applies guesses one after the other, until the parser accepts the line. */
import { type CommandSpec, TIME_LIMIT_OPTION } from '../commands/command-spec.ts'
import type { LanguageContext } from '../parse-context.ts'
import { argumentGuesses } from './argument-guesses.ts'
import { commandGuesses } from './command-guesses.ts'
import type { Guess } from './guess.ts'
import { type ParseProblem, tryParse } from './parse-errors.ts'
import { firstOfSeveralCommands } from './several-commands.ts'
import { type TokenizedLine, tokenize } from './tokenizer.ts'

interface Correction {
  readonly message: string
  /** The whole corrected line. */
  readonly nearest: string
}

export interface Grammar {
  readonly context: LanguageContext
  readonly commands: readonly CommandSpec[]
  /** Returns null for a line that parses. */
  problemOf(line: string): ParseProblem | null
}

/** A longer suggestion would not fit into a one-line error. */
const MAX_COMMAND_LENGTH = 120
/** A line that needs more guesses has too little to do with the result. */
const MAX_GUESSES_IN_A_ROW = 8
/** Bounds the time of the search, which also runs while the user types. */
const MAX_LINES_TRIED = 60
const TIMERS = ['at', 'after', 'every']

/** Returns what to change in the parser's problem, so that it tells the user what to type. */
export function adviceFor(text: string, problem: ParseProblem, grammar: Grammar): Partial<ParseProblem> {
  const found = findCorrection(text, problem, grammar)
  if (found !== undefined && repeatsUsage(text, found, grammar)) return { correction: found.nearest }
  if (found !== undefined) return { ...found, correction: found.nearest }
  const correction = withNearestWord(text, problem)
  return correction === undefined ? exampleAdvice(text, grammar) : { correction }
}

/** The error for a word too many ends with the usage. For a command without arguments, that is the correction already. */
function repeatsUsage(text: string, { nearest }: Correction, { commands }: Grammar): boolean {
  const [name] = text.trim().split(/\s+/)
  return name === nearest && commands.some(({ usage }) => usage.length === 1 && usage[0] === nearest)
}

/** For a command without its arguments. The parser names only the first one, which is enough if that is all that the command takes. */
function exampleAdvice(text: string, { commands, problemOf }: Grammar): Partial<ParseProblem> {
  const [name, ...args] = text.trim().split(/\s+/)
  const spec = commands.find((command) => command.name === name)
  if (spec === undefined || !args.every((word) => word.startsWith(`${TIME_LIMIT_OPTION}=`))) return {}
  const needsExample = spec.args[0]?.kind === 'groups' || (spec.args[0]?.kind === 'nodes' && spec.args.length > 1)
  const examples = needsExample ? spec.examples.map((line) => [line, ...args].join(' ')) : []
  const example = examples.find((line) => problemOf(line) === null)
  return example === undefined ? {} : { message: `"${name}" needs more words, for example: ${example}`, correction: example }
}

/** Applies the parser's own suggestion to a line that has further mistakes. */
function withNearestWord(text: string, problem: ParseProblem): string | undefined {
  const tokenized = tryParse(() => tokenize(text))
  return tokenized.ok ? parserGuesses(tokenized.value, 0, problem)[0]?.words.join(' ') : undefined
}

function findCorrection(text: string, problem: ParseProblem, grammar: Grammar): Correction | undefined {
  const tried = new Set([text])
  const search = (line: string, refusal: ParseProblem, guessesLeft: number): Correction | undefined => {
    if (guessesLeft === 0) return undefined
    for (const guess of guessedLines(line, refusal, grammar)) {
      if (tried.has(guess.nearest) || tried.size > MAX_LINES_TRIED) continue
      tried.add(guess.nearest)
      const next = grammar.problemOf(guess.nearest)
      const found = next === null ? guess : search(guess.nearest, next, guessesLeft - 1)
      if (found !== undefined) return { message: guess.message, nearest: found.nearest }
    }
    return undefined
  }
  const correction = search(text, problem, MAX_GUESSES_IN_A_ROW)
  return correction && withResetWarning(text, correction)
}

/** Someone who typed another word, such as `scale`, expects the data to stay. */
function withResetWarning(text: string, { message, nearest }: Correction): Correction {
  const isReset = (line: string): boolean => /^\s*reset\b/.test(line)
  if (!isReset(nearest) || isReset(text)) return { message, nearest }
  return { message: `${message}. "reset" starts a new cluster, and the data is lost`, nearest }
}

/** Returns the lines that one guess makes of a refused line, the most likely first. They need not parse. */
function guessedLines(text: string, problem: ParseProblem, { context, commands }: Grammar): readonly Correction[] {
  const first = firstOfSeveralCommands(text, commands)
  if (first !== undefined && first.length <= MAX_COMMAND_LENGTH) return [{ message: 'write one command on each line', nearest: first }]
  const tokenized = tryParse(() => tokenize(text))
  if (!tokenized.ok || tokenized.value.end > MAX_COMMAND_LENGTH) return []
  const line = tokenized.value
  const words = line.tokens.map(({ start, end }) => text.slice(start, end))
  let at = 0
  while (TIMERS.includes(words[at] ?? '') && words.length > at + 2 && problem.column > (line.tokens[at + 1]?.end ?? 0)) at += 2
  const command = words.slice(at)
  const spec = commands.find(({ name }) => name === command[0])
  // An argument that needs another mode is no mistake of form, and the parser says what to do.
  if (problem.later && spec !== undefined) return []
  const comment = problem.column > line.end ? text.slice(line.end) : ''
  const guesses: readonly Guess[] = [
    ...commandGuesses(command, commands, context, problem),
    ...(spec === undefined ? [] : argumentGuesses({ spec, args: command.slice(1), comment, context })),
    ...parserGuesses(line, at, problem),
  ]
  return guesses.map((guess) => ({
    message: guess.message ?? problem.message,
    nearest: [...words.slice(0, at), ...guess.words, ...(line.background ? ['&'] : [])].join(' '),
  }))
}

/** Uses the parser's own suggestion, which replaces the word at the error, the name of the option there, or the whole command. */
function parserGuesses({ source, tokens, end }: TokenizedLine, commandAt: number, { nearest, column }: ParseProblem): readonly Guess[] {
  if (nearest === undefined) return []
  const before = source.slice(tokens[commandAt]?.start ?? 0, column - 1)
  const after = source.slice(column - 1, end).replace(nearest.endsWith('=') ? /^[^\s=]*=/ : /^[^\s,|()=]*/, '')
  const inPlace = { words: [`${before}${nearest}${after}`] }
  // A single word, such as `nodes` for a misspelt argument, may be a command only by chance.
  if (!nearest.includes(' ')) return [inPlace]
  const options = tokens.slice(commandAt + 1).filter((token) => token.kind === 'option' && !nearest.includes(`${token.name}=`))
  return [{ words: [nearest, ...options.map((token) => source.slice(token.start, token.end))] }, { words: [nearest] }, inPlace]
}
