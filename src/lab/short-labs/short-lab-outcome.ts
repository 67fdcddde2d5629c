/** Tells from the result of a short lab whether it has covered its combination. */
import { exitCodeLabel, exitOfSuite } from '../../report/exit-codes.ts'
import type { SuiteResult } from '../../report/result.ts'
import { exit } from '../../util/exit-code-table.ts'
import { STEP_MISSED } from './short-lab-text.ts'

/** `judged`: the lab passed or failed. `missed`: its step did not come. `undecided`: it has no verdict for another reason. */
export type ShortLabOutcome = 'judged' | 'missed' | 'undecided'

export function outcomeOf(suite: SuiteResult): ShortLabOutcome {
  const code = exitOfSuite(suite)
  if (code === exit.failed || (code === exit.passed && suite.skipped === undefined)) return 'judged'
  const isMissed = suite.cases.some(({ commands }) => commands.some(({ unprepared }) => unprepared === STEP_MISSED))
  return isMissed ? 'missed' : 'undecided'
}

export function whyUndecided(suite: SuiteResult): string {
  const ofBlock = suite.cases.find(({ status }) => status !== 'passed')?.why
  const ofCheck = suite.checks.find(({ verdict }) => verdict === 'unknown')?.why
  return suite.skipped ?? ofBlock ?? ofCheck ?? exitCodeLabel(exitOfSuite(suite))
}
