/** Selects the notes that the reporters show. */
import { exit } from '../util/exit-code-table.ts'
import { exitOfSuite } from './exit-codes.ts'
import type { RunResult, SuiteResult } from './result.ts'
import { distinctWarnings } from './run-warnings.ts'
import type { LabNote } from './warning.ts'

/** `not-watched` matters only if a lab did not pass, so for the others it needs `isVerbose`. */
export function notesOfSuite(suite: SuiteResult, isVerbose = false): readonly LabNote[] {
  return (suite.notes ?? []).filter(({ code }) => isVerbose || code !== 'not-watched' || exitOfSuite(suite) !== exit.passed)
}

export function notesOfRun({ suites }: RunResult, isVerbose = false): readonly LabNote[] {
  return distinctWarnings(suites.flatMap((suite) => notesOfSuite(suite, isVerbose)))
}
