/** Flags of `splitbrain top`. They are separate from the command so that help and argument parsing do not load the dashboard. */
import type { Command } from 'commander'
import { addThemeFlag, type ThemeFlag } from './theme-flag.ts'

export interface TopFlags extends ThemeFlag {
  readonly lab?: string
  readonly wait?: true
  readonly once?: true
  readonly ascii?: true
}

export function addTopFlags(command: Command): void {
  command
    .option('--lab <which>', 'by its process, as the lab says it, or the path of its socket; the newest one that runs by default')
    .option('--wait', 'wait for a lab where none is running')
    .option('--once', 'print the picture once, as text, and leave; so does a pipe')
    .option('--ascii', 'only ASCII signs')
  addThemeFlag(command)
}
