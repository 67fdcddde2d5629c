/** Says how often a shrunk lab failed, for the terminal and the bug report. */
import { exit } from '../../../util/exit-code-table.ts'
import { plural } from '../../../util/plural.ts'
import type { Trials, TriedLab } from '../trials.ts'

const WITHOUT_BUG: Readonly<Record<number, string>> = { [exit.passed]: 'passes', [exit.failed]: 'fails too' }

export function trialRows({ failing, simulated, real, exitCodeWithoutBug }: TriedLab): (readonly [name: string, text: string])[] {
  const rows: [string, string][] = []
  const { isSimulated } = failing.replays[0].conditions
  if (isSimulated) rows.push(['simulated', shareOf(simulated, 'timing')])
  const onlyEarlier = !isSimulated && real?.failed === 0 ? ', but failed in an earlier one, during the shrinking' : ''
  rows.push(['real', shareOf(real, 'run') + onlyEarlier])
  if (failing.script.settings.bug !== undefined) rows.push(['bug=none', withoutBug(exitCodeWithoutBug)])
  return rows
}

/** Returns the flags with which `splitbrain run` is known to fail the lab. */
export function runFlagsOf({ failing }: TriedLab): string {
  const { isSimulated, timing } = failing.replays[0].conditions
  if (!isSimulated) return ''
  return timing === 1 ? ' --simulated' : ` --simulated --timing ${timing}`
}

function shareOf(trials: Trials | null, unit: string): string {
  return trials === null
    ? 'not known: the shrinking stopped before the lab was run again'
    : `fails in ${trials.failed} of ${plural(trials.of, unit)}`
}

function withoutBug(exitCode: number | null): string {
  return exitCode === null ? 'not tried' : (WITHOUT_BUG[exitCode] ?? 'has no verdict')
}
