/** Tells from the result of a short lab whether it has covered its combination. */
import { exitCodeLabel, exitOfSuite } from '../../report/exit-codes.ts'
import type { SuiteResult } from '../../report/result.ts'
import { exit } from '../../util/exit-code-table.ts'
import { STEP_MISSED } from './short-lab-text.ts'

/**
 * `judged`: the lab passed or failed. `missed`: its step did not come, or only a warning keeps it from passing, as when its fault met no
 * message. `undecided`: it has no verdict for another reason.
 */
export type ShortLabOutcome = 'judged' | 'missed' | 'undecided'

export function outcomeOf(suite: SuiteResult): ShortLabOutcome {
  const code = exitOfSuite(suite)
  if (code === exit.failed || (code === exit.passed && suite.skipped === undefined)) return 'judged'
  const isMissed = suite.cases.some(({ commands }) => commands.some(({ unprepared }) => unprepared === STEP_MISSED))
  const hasOnlyWarnings = suite.skipped === undefined && exitOfSuite({ ...suite, warnings: [] }) === exit.passed
  return isMissed || hasOnlyWarnings ? 'missed' : 'undecided'
}

export function whyMissed({ cases, warnings = [] }: SuiteResult): string {
  const [warning] = warnings
  return warning !== undefined && cases.every(({ status }) => status === 'passed') ? warning.message : 'the step did not come'
}

export function whyUndecided(suite: SuiteResult): string {
  const ofBlock = suite.cases.find(({ status }) => status !== 'passed')?.why
  const ofCheck = suite.checks.find(({ verdict }) => verdict === 'unknown')?.why
  return suite.skipped ?? ofBlock ?? ofCheck ?? exitCodeLabel(exitOfSuite(suite))
}
