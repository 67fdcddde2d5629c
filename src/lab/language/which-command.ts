/** Which command a line is about: `at 3s get city` answers as the `get` that it holds, `after` and `every` answer for themselves. */
import type { CommandBody, DataCommand, ParsedCommand } from './ast.ts'

/** Commands that judge: what they answer is a verdict. */
export const JUDGING: readonly string[] = ['expect', 'check']

/** They change nothing: once nobody waits for them, nothing of them is left to happen. */
const LOOKING: readonly string[] = [...JUDGING, 'get', 'holder', 'queue', 'select', 'table', 'wait', 'await']

export function changesNothing(line: string): boolean {
  return LOOKING.includes(commandWord(line))
}

/** A record, so that the compiler misses a name that is not here. */
const DATA: Readonly<Record<DataCommand['name'], true>> = {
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

/** It is an operation of a client. */
export function isData<T extends CommandBody>(command: T): command is T & DataCommand {
  return Object.hasOwn(DATA, command.name)
}

export function writesData(command: CommandBody): boolean {
  return isData(command) && !changesNothing(wordOf(command))
}

/** It checks something, or gives it a name: a lesson shows such lines only when they fail, or when the student asks for them. */
export function isBookkeeping(line: string): boolean {
  return /^(?:expect|always|let|mark)\b/.test(line)
}

/** Where nobody waits for a command any more: whether what it does may come all the same, to stand behind the reason. */
export function leftToHappen(line: string): string {
  return changesNothing(line) ? '' : '; it may still happen'
}

/** `at 3s put x 1` is a `put` that begins later. */
export function innermost(command: ParsedCommand): ParsedCommand {
  return command.name === 'at' ? innermost(command.command) : command
}

/** The same of a line as typed, which need not parse; empty for an empty line. */
export function commandWord(line: string): string {
  const words = line.trim().split(/\s+/)
  let at = 0
  while (words[at] === 'at' && /^\d/.test(words[at + 1] ?? '')) at += 2
  return words[at] ?? ''
}

/** As people write it. */
export function wordOf(command: CommandBody): string {
  if (command.name === 'mode-command' || command.name === 'mode-data' || command.name === 'mode-cluster') return command.word
  return command.name === 'every-stop' ? 'every' : command.name
}
