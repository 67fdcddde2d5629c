/** Tells the effect of a line that has not been parsed, from the command's name alone. */
import { modes } from '../modes/core-modes.ts'
import { commandNameOfLine } from './command-classification.ts'
import { type CommandTraits, isReadOnly } from './command-effect.ts'
import { commandsOf } from './commands/command-table.ts'

/** Whether the line names a command of a core mode that passes the test. */
export function namesCommand(line: string, test: (command: CommandTraits) => boolean): boolean {
  const name = commandNameOfLine(line)
  return [...modes.values()].flatMap(commandsOf).some((command) => command.name === name && test(command))
}

/** Returns the warning to append when a command with side effects is abandoned; empty for a read-only command. */
export function mayStillHappenSuffix(line: string): string {
  return namesCommand(line, isReadOnly) ? '' : '; it may still happen'
}
