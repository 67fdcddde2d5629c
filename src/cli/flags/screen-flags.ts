/** Flags of `splitbrain replay`, `top` and `play`. They are separate from the commands, so that parsing does not load a screen. */

import type { Command } from 'commander'
import { parsePatienceFlag, parseSeedFlag } from './number-parsers.ts'
import { addFolderFlag, addRealTimeFlag, addThemeFlag, type FolderFlag, type RealTimeFlag, type ThemeFlag } from './shared-flags.ts'
import { addSimulatedFlags, type SimulatedFlags } from './simulated-flags.ts'

export interface ReplayFlags extends ThemeFlag {
  readonly at?: string
  readonly once?: true
  readonly view: string
  readonly size: string
  readonly ascii?: true
}

export function addReplayFlags(command: Command): void {
  command
    .argument('[run]', 'a run folder, its name, or a prefix of its name', 'latest')
    .option('--at <when>', 'where to begin: 12.5s, 3:05.2, "end", or "broke" (just before the first failure)')
    .option('--once', 'print one frame as text and exit')
    .option(
      '--view <digit>',
      'the view that --once prints: 2 (messages), 3 (links), 4 (log, ring, shards or tasks), 5 (events), 6 (invariants)',
      '1',
    )
    .option('--size <columns>x<rows>', 'with --once: the size of the frame', '120x40')
    .option('--ascii', 'use only ASCII characters')
  addThemeFlag(command)
}

export interface TopFlags extends ThemeFlag {
  readonly lab?: string
  readonly wait?: true
  readonly once?: true
  readonly ascii?: true
}

export function addTopFlags(command: Command): void {
  command
    .option('--lab <which>', 'the process id or socket path of the lab; the newest running lab by default')
    .option('--wait', 'wait for a lab if none is running')
    .option('--once', 'print one frame as text and exit (the default in a pipe)')
    .option('--ascii', 'use only ASCII characters')
  addThemeFlag(command)
}

export interface PlayFlags extends FolderFlag, RealTimeFlag, ThemeFlag, SimulatedFlags {
  readonly mode?: string
  readonly until?: string
  readonly seed?: string
  readonly patience: number
  readonly plain?: true
}

export function addPlayFlags(command: Command): void {
  command
    .argument('[file]', 'a lab file, or a name that splitbrain learn lists')
    .option('--mode <name>', 'the mode, if the lab supports several; by default the first mode that the lab lists')
    .option('--until <heading>', 'run everything before this heading, then start the lesson there')
    .option('--seed <seed>', "override the lab's seed", parseSeedFlag)
    .option('--patience <factor>', 'multiply the time limits of "expect" commands and operations by this factor', parsePatienceFlag, 1)
    .option('--plain', 'print the command that runs the lesson without the full screen')
  addRealTimeFlag(command)
  addSimulatedFlags(command)
  addFolderFlag(command)
  addThemeFlag(command)
}
