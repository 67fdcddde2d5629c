/** The steps of `splitbrain mark` that all kinds of key share: guard the table, take the slice, skip what is marked, run, and total. */
import { combineExitCodes } from '../../report/exit-codes.ts'
import type { CiSlice } from '../../util/ci-slice.ts'
import { exit } from '../../util/exit-code-table.ts'
import { guardOutputs } from '../../util/io/output-guard.ts'
import { outputKinds } from '../../util/io/output-kinds.ts'
import type { MarkRequest, MarkResult, StudentMarked } from './marking-types.ts'
import { type FoundWork, warningsAbout } from './submissions/unmarked-entries.ts'

/** What one kind of key adds to the shared steps. */
export interface Marker<Submission> {
  readonly found: FoundWork
  /** The key's files, and any others that marking reads besides `found.submissions`. */
  readonly inputs: readonly string[]
  submissionsIn(slice: CiSlice | undefined): readonly Submission[]
  mark(submissions: readonly Submission[], progress: MarkingProgress<Submission>): Promise<void>
}

export interface MarkingProgress<Submission> {
  begin(student: string): void
  finish(submission: Submission, result: StudentMarked): void
}

/** Calls `onStart` with each student's name and the number of students. */
export async function markClass<Submission extends { readonly work: string }>(
  marker: Marker<Submission>,
  request: MarkRequest,
  report: (event: StudentMarked) => void,
  signal: AbortSignal,
  onStart?: (student: string, of: number) => void,
): Promise<MarkResult> {
  const startedMs = performance.now()
  const { found, inputs } = marker
  const { csv, single } = request
  // The command line names only the folders of some inputs, so the guard is asked again about the files that were found.
  const read = { paths: [...inputs, ...found.submissions], role: 'a submission or the answer key' }
  if (csv !== null) guardOutputs([{ option: '--csv', path: csv, kind: outputKinds.marks }], read)
  const warnings = single === undefined ? warningsAbout(found, csv === null ? inputs : [...inputs, csv]) : []
  const inSlice = marker.submissionsIn(request.shard)
  const submissions = inSlice.filter(({ work }) => request.marked?.has(work) !== true)
  const marked = new Map<Submission, StudentMarked>()
  await marker.mark(submissions, {
    begin: (student) => onStart?.(student, submissions.length),
    finish: (submission, result) => {
      marked.set(submission, result)
      report(result)
    },
  })
  const results = submissions.flatMap((submission) => marked.get(submission) ?? [])
  // A platform shows its output to the student, who must not see a hidden check.
  const keyWarnings = single === undefined ? keyWarningsOf(results) : []
  return {
    rows: results.flatMap(({ rows }) => rows),
    students: submissions.length,
    alreadyMarked: inSlice.length - submissions.length,
    warnings: [...warnings, ...keyWarnings],
    code: signal.aborted ? exit.interrupted : combineExitCodes(results.map(exitCodeOf)),
    ms: performance.now() - startedMs,
  }
}

/** A check may give away its points only after a certain solution, so each warning names the first student whose run showed it. */
function keyWarningsOf(results: readonly StudentMarked[]): string[] {
  const texts = new Set(results.flatMap(({ keyWarnings = [] }) => keyWarnings))
  const studentOf = (text: string): string | undefined => results.find(({ keyWarnings }) => keyWarnings?.includes(text))?.student
  return [...texts].map((text) => `in the answer key, ${text} (seen in the run of ${studentOf(text)})`)
}

function exitCodeOf({ rows, hasUnsavedRun }: StudentMarked): number {
  return hasUnsavedRun || rows.some(({ result }) => result === 'not marked') ? exit.environment : exit.passed
}
