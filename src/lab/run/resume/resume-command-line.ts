import { dirname, join } from 'node:path'
import { modeArgument } from '../../../modes/load-mode.ts'
import { shellQuote } from '../../../util/io/command-hint.ts'
import type { RunOptions } from '../run-options.ts'

/** Returns the command line that resumes from the same earlier run with the same settings; empty if this run was not resumed. */
export function resumeCommandLine({ resumeFrom: goesOnFrom, baseDir, mode, settings, seed }: RunOptions): string {
  if (goesOnFrom === undefined) return ''
  const { folder, name } = goesOnFrom
  const isLocalRun = dirname(folder) === join(baseDir, '.splitbrain', 'runs')
  const current = { ...settings, seed: String(seed) }
  const previous: Readonly<Record<string, string>> = { ...goesOnFrom.settings, seed: String(goesOnFrom.seed) }
  const flags = Object.entries(current).flatMap(([setting, value]) =>
    setting === 'mode' || previous[setting] === value ? [] : [` --${setting} ${shellQuote(value)}`],
  )
  if (mode.source?.path !== goesOnFrom.source) flags.unshift(` --mode ${shellQuote(modeArgument(mode))}`)
  return `splitbrain --resume ${isLocalRun ? name : shellQuote(folder)}${flags.join('')}`
}
