/** Builds the `splitbrain sim` command line that reproduces the run of one seed. */
import { relative } from 'node:path'
import type { Mode } from '../../protocol/mode.ts'
import { shellQuote } from '../../util/io/command-hint.ts'

export interface SeedChoice {
  readonly mode: Mode
  readonly bug?: string
  readonly nodes?: number
}

export function replayCommandLine({ mode, bug, nodes }: SeedChoice, seed: number): string {
  const flags = `${nodes === undefined ? '' : ` --nodes ${nodes}`} --seeds ${seed}${bug === undefined ? '' : ` --bug ${shellQuote(bug)}`}`
  return `splitbrain sim --mode ${mode.source === undefined ? mode.name : shellQuote(shortPath(mode.source.path))}${flags}`
}

function shortPath(path: string): string {
  const fromHere = relative(process.cwd(), path)
  return fromHere.startsWith('..') ? path : `./${fromHere}`
}
