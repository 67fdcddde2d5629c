/** Makes a commander program print to the CLI's streams, and throw a CommanderError instead of exiting. */
import type { Command } from 'commander'
import { printable } from '../../util/text-width.ts'
import type { CliContext } from '../context.ts'

const HELP_COLUMNS = 80
/** By default, commander stops wrapping when a long flag leaves fewer than 40 columns for the descriptions. */
export const HELP_LAYOUT = { helpWidth: HELP_COLUMNS, minWidthToWrap: 1 }

export function connectToContext(program: Command, context: CliContext): void {
  for (const command of [program, ...program.commands]) {
    command.configureHelp({ ...command.configureHelp(), ...HELP_LAYOUT })
    command.exitOverride().configureOutput({
      writeOut: (text) => void context.stdout.write(text),
      writeErr: (text) => void context.stderr.write(printable(text)),
      // The commander library prints its "Did you mean" hint on a second line. Join the lines, so that every error is one line.
      outputError: (text, write) =>
        write(
          `splitbrain: ${text
            .trim()
            .replace(/^error: /, '')
            .replaceAll('\n', ' ')}\n`,
        ),
    })
  }
}
