/** Classifies commands by kind. `at 3s get city` is classified as the `get` inside it, but `after` and `every` are not unwrapped. */
import { modes } from '../../modes/core-modes.ts'
import type { CommandBody, DataCommand, NetworkCommand, ParsedCommand, TransactionCommand } from './command-ast.ts'

export const VERDICT_COMMANDS: readonly string[] = ['expect', 'check']

/** Commands without side effects. If one is abandoned before it answers, it cannot still change anything. */
const READ_ONLY_COMMANDS: readonly string[] = [
  ...VERDICT_COMMANDS,
  'get',
  'wait',
  'await',
  ...[...modes.values()].flatMap(({ commands = [] }) =>
    commands.flatMap((spec) => (spec.kind === 'operation' && spec.readOnly ? spec.name : [])),
  ),
]

export function isReadOnlyCommand(line: string): boolean {
  return READ_ONLY_COMMANDS.includes(commandNameOfLine(line))
}

/** The set of data command names. It is a record, not a list, so that the compiler reports a missing name. */
const DATA_COMMANDS: Readonly<Record<DataCommand['name'], true>> = {
  put: true,
  get: true,
  del: true,
  cas: true,
  add: true,
  mul: true,
  append: true,
  resolve: true,
  'mode-data': true,
}

export function isDataCommand<T extends CommandBody>(command: T): command is T & DataCommand {
  return Object.hasOwn(DATA_COMMANDS, command.name)
}

export function isDataCommandLine(line: string): boolean {
  return Object.hasOwn(DATA_COMMANDS, commandNameOfLine(line))
}

/** Whether one client runs the command as one operation on data, in a transaction or outside. */
export function isClientCommand<T extends CommandBody>(command: T): command is T & (DataCommand | TransactionCommand) {
  return command.name === 'transaction' || isDataCommand(command)
}

export function writesData(command: CommandBody): boolean {
  if (command.name === 'mode-command') return command.kind === 'action'
  if (command.name === 'transaction') return ['commit', 'go', 'pay', 'txn'].includes(command.word)
  return isDataCommand(command) && !isReadOnlyCommand(typedNameOf(command))
}

/** Whether a `link` command undoes a fault instead of injecting one: it is `link clear`, or only sets zeros, such as `loss=0%`. */
export function clearsLinks(change: Extract<NetworkCommand, { name: 'link' }>['change']): boolean {
  return change.kind === 'clear' || Object.values(change.bend).every((amount) => amount === 0 || amount === 'uniform')
}

/** Whether the line is an assertion, `let` or `mark`. Lessons hide such lines unless they fail or the student asks for them. */
export function isBookkeeping(line: string): boolean {
  return /^(?:expect|always|let|mark)\b/.test(line)
}

/** Returns the warning to append when a command with side effects is abandoned; empty for a read-only command. */
export function mayStillHappenSuffix(line: string): string {
  return isReadOnlyCommand(line) ? '' : '; it may still happen'
}

/** Returns the command inside any `at` prefixes: `put x 1` for `at 3s put x 1`. */
export function innermostCommand(command: ParsedCommand): ParsedCommand {
  return command.name === 'at' ? innermostCommand(command.command) : command
}

/** Returns the innermost command's name from a raw line, which need not parse; empty for an empty line. */
export function commandNameOfLine(line: string): string {
  const words = line.trim().split(/\s+/)
  let at = 0
  while (words[at] === 'at' && /^\d/.test(words[at + 1] ?? '')) at += 2
  return words[at] ?? ''
}

/** Returns the name by which `formatAnswer` formats the command's answer. A mode's own `get` shows `none` like the built-in one. */
export function answerFormatOf(command: CommandBody): string {
  return typedNameOf(command) === 'get' ? 'get' : command.name
}

export function typedNameOf(command: CommandBody): string {
  if ('word' in command) return command.word
  return command.name === 'every-stop' ? 'every' : command.name
}
