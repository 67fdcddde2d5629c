/** Flags of `splitbrain play`. They are separate from the command so that help and argument parsing do not load the TUI. */
import type { Command } from 'commander'
import { parsePatienceFlag, parseSeedFlag } from './number-parsers.ts'
import { addFolderFlag, type FolderFlag } from './run-folder-flag.ts'
import { addThemeFlag, type ThemeFlag } from './theme-flag.ts'

export interface PlayFlags extends FolderFlag, ThemeFlag {
  readonly mode?: string
  readonly until?: string
  readonly seed?: string
  readonly patience: number
  readonly plain?: true
}

export function addPlayFlags(command: Command): void {
  command
    .argument('[file]', 'a lab file, or a name that splitbrain learn lists')
    .option('--mode <name>', 'which store, for a lab of several; the first it names by default')
    .option('--until <heading>', 'run everything before this heading, then hand over')
    .option('--seed <seed>', "instead of the lab's own", parseSeedFlag)
    .option('--patience <factor>', 'multiplies within and operation timeouts', parsePatienceFlag, 1)
    .option('--plain', 'no pictures: says how to run it instead')
  addFolderFlag(command)
  addThemeFlag(command)
}
