/** Rejects student commands that would change how the lab is marked instead of acting on the cluster. */

import { findModeEntry } from '../modes/mode-table.ts'
import type { ParsedCommand } from './command-ast.ts'
import { isClientCommand, typedNameOf as typedWordOf } from './command-classification.ts'
import type { LabBlock } from './lab-file/lab-file-types.ts'

export interface CommandPolicy {
  readonly allowedCommands: ReadonlySet<string>
  /** Variables that the answer key defines outside the todo blocks. */
  readonly reservedVariables: ReadonlySet<string>
}

const FORBIDDEN_COMMANDS: Readonly<Record<string, string>> = {
  reset: 'a solution may not change the cluster, its settings or its seed',
  set: 'a solution may not change the settings',
  mark: 'a solution may not reset the counters',
  after: 'it would continue after this block; use "at", which waits inside the block',
  'chaos start': 'it would continue after this block',
  'load start': 'it would continue after this block',
  'load set': 'a solution may not change the rate of the load',
  run: 'it runs another lab',
  save: 'it writes a file',
  quit: 'a solution may not end the lab',
}

const PROGRAM_SETTINGS: readonly string[] = ['bin', 'args']

export function policyViolation(command: ParsedCommand, policy: CommandPolicy): string | null {
  const chain = nestedCommands(command)
  for (const nested of chain) {
    const word = commandKeyOf(nested)
    const reason = Object.hasOwn(FORBIDDEN_COMMANDS, word) ? FORBIDDEN_COMMANDS[word] : undefined
    if (reason !== undefined && !policy.allowedCommands.has(word)) return `"${word}" is not allowed in this block: ${reason}`
    if (nested.name === 'exec') return 'a solution may not run a program'
    if (choosesProgram(nested, policy)) return 'a solution may not choose the program that the nodes run, or its arguments'
    if (jobFilesOf(nested).some((files) => !policy.allowedCommands.has(files)))
      return 'a solution may not choose the code of a job, or the files that it reads and writes'
    if (nested.name === 'let' && policy.reservedVariables.has(nested.variable))
      return `$${nested.variable} is defined by the lab; use another name`
    if (expectsViolation(nested) && !policy.allowedCommands.has(VIOLATION)) return 'a solution may not expect a check to fail'
  }
  const last = chain.at(-1) ?? command
  // Unless the policy allows `&`, only data commands may run in the background, because their results are still checked there.
  if (command.background && !isClientCommand(last) && !policy.allowedCommands.has('&'))
    return `${typedWordOf(last)} & would continue after this block, which is allowed only for data commands`
  return null
}

/**
 * Whether the command could run a program of the student's choice on the teacher's machine, which is forbidden even if the answer key
 * allows `reset` or `run`. A mode's file, a mode with real servers and another lab file can each name a program.
 */
function choosesProgram(command: ParsedCommand, { allowedCommands }: CommandPolicy): boolean {
  if (command.name === 'run') return !allowedCommands.has(runKeyOf(command.file))
  if (command.name !== 'reset') return false
  return (
    (command.mode !== null && findModeEntry(command.mode)?.kind !== 'core') ||
    command.settings.some(({ name }) => PROGRAM_SETTINGS.includes(name))
  )
}

function runKeyOf(file: string): string {
  return `run ${file}`
}

/** With `files=`, the job's name may be a script, and `out=` replaces a file. A solution may only repeat the answer key's choice. */
function jobFilesOf(command: ParsedCommand): readonly string[] {
  if (command.name !== 'mode-data') return []
  const { files, out } = command.options.own ?? {}
  return command.word === 'job' && files !== undefined ? [`job ${JSON.stringify([command.key, files, out])}`] : []
}

export function commandKeysOf({ steps }: LabBlock): string[] {
  return steps.flatMap(({ command }) => {
    const chain = nestedCommands(command)
    const labFiles = chain.flatMap((nested) => (nested.name === 'run' ? [runKeyOf(nested.file)] : []))
    return [
      ...chain.map(commandKeyOf),
      ...labFiles,
      ...chain.flatMap(jobFilesOf),
      ...(command.background ? ['&'] : []),
      ...(chain.some(expectsViolation) ? [VIOLATION] : []),
    ]
  })
}

/** Returns the name under which a command is allowed or forbidden. It includes the subcommand of `chaos` and `load`: `load start`. */
function commandKeyOf(command: ParsedCommand): string {
  return command.name === 'chaos' || command.name === 'load' ? `${command.name} ${command.change.kind}` : command.name
}

export function variablesDefinedIn({ steps }: LabBlock): string[] {
  return steps.flatMap(({ command }) => nestedCommands(command).flatMap((nested) => (nested.name === 'let' ? [nested.variable] : [])))
}

const VIOLATION = 'expect not'

/**
 * Whether the command declares that a violation is expected. Students may not use such a command, since it would make a failed final check
 * pass.
 */
function expectsViolation(command: ParsedCommand): boolean {
  if (command.name !== 'expect' && command.name !== 'always') return false
  const { not, claim } = command.expectation
  return not && claim.kind === 'statement' && (claim.statement.kind === 'verdict' || claim.statement.kind === 'live')
}

/** Unwraps scheduling commands: `at 3s kill n1` yields both `at` and `kill`. */
function nestedCommands(command: ParsedCommand): readonly ParsedCommand[] {
  return 'command' in command && (command.name === 'at' || command.name === 'after' || command.name === 'every')
    ? [command, ...nestedCommands(command.command)]
    : [command]
}
