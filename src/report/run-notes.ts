/** Selects the notes that the reporters show. */
import type { RunResult } from './result.ts'
import { distinctWarnings } from './run-warnings.ts'
import type { LabNote } from './warning.ts'

export function notesOfRun({ suites }: RunResult): readonly LabNote[] {
  return distinctWarnings(suites.flatMap((suite) => suite.notes ?? []))
}
