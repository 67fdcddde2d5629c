/** Builds the command line of `sim` or `debug` that reproduces the run of one seed. */

import { relative } from 'node:path'
import type { Mode } from '../../protocol/mode.ts'
import { setFlag, shellQuote } from '../../util/io/command-hint.ts'
import type { SimOverrides } from '../simulation.ts'

export interface SeedChoice extends SimOverrides {
  readonly mode: Mode
  readonly bug?: string | undefined
  /** Whether a warning costs the verdict. Default: true. */
  readonly strict?: boolean | undefined
}

export function replayCommandLine(choice: SeedChoice, seed: number, command: 'sim' | 'debug' = 'sim'): string {
  return subjectCommandLine(choice, command, [`${command === 'sim' ? '--seeds' : '--seed'} ${seed}`])
}

/** Returns a command that names the mode, its configuration and its bug, with these other flags before the bug. */
export function subjectCommandLine(
  { mode, bug, nodes, settings, scenario, strict }: SeedChoice,
  command: 'sim' | 'debug',
  flags: readonly string[],
): string {
  const words = [`splitbrain ${command} --mode`, mode.source === undefined ? mode.name : shellQuote(shortPath(mode.source.path))]
  if (nodes !== undefined) words.push(`--nodes ${nodes}`)
  for (const [name, value] of Object.entries(settings ?? {})) words.push(setFlag(name, value))
  if (scenario !== undefined) words.push(`--scenario ${shellQuote(scenario)}`)
  words.push(...flags)
  if (bug !== undefined) words.push(`--bug ${shellQuote(bug)}`)
  if (strict === false && command === 'sim') words.push('--no-strict')
  return words.join(' ')
}

function shortPath(path: string): string {
  const fromHere = relative(process.cwd(), path)
  return fromHere.startsWith('..') ? path : `./${fromHere}`
}
