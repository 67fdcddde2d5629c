/** The entry point of the parser: turns a line into a `ParsedCommand`. */

import { modesSharing } from '../../modes/mode-table.ts'
import { usesProtocolApi } from '../../protocol/machine-mode.ts'
import type { ParsedCommand } from '../command-ast.ts'
import { givesVerdict } from '../command-effect.ts'
import { adviceInsteadOfCommand } from '../command-synonyms.ts'
import type { CommandDefinition } from '../commands/command-definition.ts'
import { commandRefusal, commandsOf, hasCommand, isOperation } from '../commands/command-table.ts'
import { type LanguageContext, modesOf, otherModeHint } from '../parse-context.ts'
import { allSettings } from '../setting-parser.ts'
import { nearestCommand } from '../spelling-suggestions.ts'
import { ArgumentCursor, abbreviate } from './argument-cursor.ts'
import { normalizeKeywords } from './keywords-to-ascii.ts'
import { adviceFor } from './line-corrections.ts'
import {
  describeProblemWithoutColumn,
  LanguageError,
  type ParseOutcome,
  type ParseProblem,
  reject,
  rejectDefinitely,
  rejectUnavailable,
  tryParse,
} from './parse-errors.ts'
import { tokenizeShellLine } from './shell-line.ts'
import { commandText, quoteIfNeeded, type Token, type TokenizedLine, tokenize } from './tokenizer.ts'
import { normalizeLine } from './unicode-normalizer.ts'

export type ParseResult = { readonly ok: true; readonly command: ParsedCommand } | { readonly ok: false; readonly error: ParseProblem }

/** Parses one command. Never throws; an empty line or a comment gives the command `nothing`. */
export function parseLine(source: string, context: LanguageContext): ParseResult {
  // A user's protocol may have its own command `exec`, which is read like any other.
  const shell = tryParse(() => {
    const line = context.mode.commands?.some(({ name }) => name === 'exec') ? null : tokenizeShellLine(source)
    return line === null ? null : parseTokens(line, line.tokens, context, [])
  })
  if (!shell.ok) return { ok: false, error: shell.error }
  if (shell.value !== null) return { ok: true, command: shell.value }
  const { text, columnOf } = normalizeKeywords(normalizeLine(source), (name) => commandsOf(context.mode).find((spec) => spec.name === name))
  const result = parseNormalized(text, context)
  if (result.ok) return { ok: true, command: result.value }
  const problemOf = (line: string): ParseProblem | null => {
    const guessed = parseNormalized(line, context)
    return guessed.ok ? null : guessed.error
  }
  const advice = adviceFor(text, result.error, { context, commands: commandsOf(context.mode), problemOf })
  return { ok: false, error: { ...result.error, ...advice, column: columnOf(result.error.column) } }
}

function parseNormalized(text: string, context: LanguageContext): ParseOutcome<ParsedCommand> {
  return tryParse(() => {
    const line = tokenize(text)
    return parseTokens(line, line.tokens, context, [])
  })
}

/** Checks an unfinished line up to the cursor. Returns an error only if no further typing can fix it; otherwise null. */
export function errorInPartialLine(source: string, cursor: number, context: LanguageContext): string | null {
  const finished = source.slice(0, cursor).replace(/\S+$/, '')
  const result = parseLine(finished, context)
  return !result.ok && result.error.never === true ? describeProblemWithoutColumn(result.error) : null
}

/** Names of the enclosing commands, outermost first. Used to limit nesting. */
type EnclosingCommands = readonly string[]

function parseTokens(line: TokenizedLine, tokens: readonly Token[], context: LanguageContext, outer: EnclosingCommands): ParsedCommand {
  const [first, ...rest] = tokens
  if (first === undefined) {
    if (line.background) reject('"&" must follow the command that it runs in the background', line.source.indexOf('&') + 1)
    return { name: 'nothing', effect: 'session', text: '', background: false }
  }
  const name = readCommandName(first, line, context)
  const spec = commandsOf(context.mode).find((candidate) => candidate.name === name)
  if (spec === undefined) unknownCommand(name, first.start + 1, context)
  checkNesting(spec, first.start + 1, outer)
  const cursor = new ArgumentCursor(line, spec.reads === 'raw' || spec.reads === 'wraps' ? [] : rest, spec, context)
  const body = spec.parse(cursor, {
    start: first.end,
    end: rest.at(-1)?.end ?? first.end,
    tokens: rest,
    command: (inner) => parseTokens(line, inner, context, [...outer, name]),
    commands: () => modesOf(context).flatMap((mode) => commandsOf(mode).map((each) => each.name)),
  })
  cursor.finish()
  const { effect, takesTime, isHostWork } = spec
  const traits = { effect, ...(takesTime && { takesTime }), ...(isHostWork && { isHostWork }) }
  return { ...traits, ...body, text: commandText(line.source, tokens), background: line.background }
}

function readCommandName(token: Token, line: TokenizedLine, context: LanguageContext): string {
  if (token.kind === 'word') return token.text
  const text = line.source.slice(token.start, token.end)
  const column = token.start + 1
  if (token.kind === 'option') {
    const isSetting = allSettings(context.mode).some(({ name }) => name === token.name)
    const near = isSetting
      ? `set ${token.name}=${abbreviate(token.value)}`
      : `put ${abbreviate(token.name)} ${quoteIfNeeded(abbreviate(token.value))}`
    reject(`a line must begin with a command, not with ${abbreviate(text)}`, column, near)
  }
  reject(`a line must begin with a command, not with ${abbreviate(text)}`, column)
}

function unknownCommand(name: string, column: number, context: LanguageContext): never {
  const { mode } = context
  const operations = mode.operations.map((operation) => `"${operation}"`).join(', ')
  const own = `the clients of ${mode.name} mode support ${operations === '' ? 'no operation' : `only ${operations}`}`
  if (isOperation(name) && usesProtocolApi(mode)) {
    const other = otherModeHint(context, name, (candidate) => hasCommand(candidate, name))
    if (other !== undefined) rejectUnavailable(`${own}. ${other}`, column)
  }
  const instead = isOperation(name) ? own : undefined
  const elsewhere =
    commandRefusal(mode, name) ?? otherModeHint(context, name, (other) => hasCommand(other, name), instead, modesSharing(name))
  if (elsewhere !== undefined) rejectUnavailable(elsewhere, column)
  if (isOperation(name)) reject(`${name} is not a command of ${mode.name}`, column)
  const advice = adviceInsteadOfCommand(name.toLowerCase(), context.shellHint)
  // `rejectDefinitely` shortens long words, which would break the path in a shell command.
  if (advice !== undefined) throw new LanguageError({ message: `unknown command ${name}. ${advice}`, column, never: true })
  const names = commandsOf(context.mode).map((spec) => spec.name)
  const near = nearestCommand(name, names)
  rejectDefinitely(`unknown command ${abbreviate(name)}${near === undefined ? '; type help for a list' : ''}`, column, near)
}

const NEVER_INSIDE = ['at', 'quit']
/**
 * Commands that cannot run in the background, because the script must wait for them. `at` may wrap them since it blocks; `after` and
 * `every` may not.
 */
const ONLY_INSIDE_AT = ['wait', 'await', 'let', 'run', 'save']

function checkNesting(spec: CommandDefinition, column: number, outer: EnclosingCommands): void {
  const { name } = spec
  const inside = outer.at(-1)
  if (inside === undefined) return
  const timers = ['at', 'after', 'every']
  if (NEVER_INSIDE.includes(name) || (inside !== 'at' && ONLY_INSIDE_AT.includes(name)))
    reject(`the command "${inside}" cannot run "${name}"`, column)
  if ((inside === 'after' || inside === 'every') && givesVerdict(spec))
    reject(
      `"${inside}" cannot run "${name}", because a failure would go unnoticed. Use "always" or "at" instead, or end the command with &`,
      column,
    )
  if (timers.includes(name) && (inside !== 'at' || outer.length > 1)) reject(`the command "${inside}" cannot run "${name}"`, column)
}
