/** The flags `--strict` and `--no-strict`, which every command with a verdict takes. */
import type { Command } from 'commander'

export interface StrictFlag {
  /** Absent without either flag. A lab's front matter then decides, and the default is strict. */
  readonly strict?: boolean | undefined
}

export function addStrictFlags(command: Command): void {
  command
    .option('--strict', 'give no verdict (exit 4) if there is a warning; this is the default')
    .option('--no-strict', 'pass in spite of warnings')
}
