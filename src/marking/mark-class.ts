/** The steps of `splitbrain mark` that all kinds of key share: guard the table, take the slice, skip what is marked, run, and total. */

import type { CiSlice } from '../util/ci-slice.ts'
import { exit } from '../util/exit-code-table.ts'
import { guardOutputs } from '../util/io/output-guard.ts'
import { outputKinds } from '../util/io/output-kinds.ts'
import { conclude } from '../verdict/conclusion.ts'
import { type WithWords, warningsOfEqualWords } from './hand-in-words.ts'
import type { Fingerprinted, LabName, MarkRequest, MarkResult, StudentMarked, StudentName } from './marking-types.ts'
import { type FoundWork, warningsAbout } from './submissions/unmarked-entries.ts'

export interface ClassSubmission extends StudentName, Fingerprinted, WithWords {}

/** What one kind of key adds to the shared steps. */
export interface Marker<Submission extends ClassSubmission = ClassSubmission> {
  submissionsIn(slice: CiSlice | undefined): readonly Submission[]
  /** Throws UsageError if the key cannot mark, and otherwise returns warnings about it. All keys are checked before the first row is written. */
  checkKey?(): Promise<readonly string[]>
  mark(submissions: readonly Submission[], progress: MarkingProgress<Submission>): Promise<void>
}

export interface MarkingProgress<Submission> {
  begin(student: string): void
  finish(submission: Submission, result: StudentMarked): void
}

export interface Assignment {
  readonly found: FoundWork
  /** The keys' files, and any others that marking reads besides `found.submissions`. */
  readonly inputs: readonly string[]
  readonly labs: readonly (LabName & { readonly marker: Marker })[]
  /** The names of the students' files that no lab marks, if there are any. An earlier table may have rows for them. */
  readonly names?: readonly StudentName[]
}

/** Calls `onStart` with each student's name and the number of submissions. */
export async function markClass(
  { found, inputs, labs, names = [] }: Assignment,
  request: MarkRequest,
  report: (event: StudentMarked) => void,
  signal: AbortSignal,
  onStart?: (student: string, of: number) => void,
): Promise<MarkResult> {
  const startedMs = performance.now()
  const { csv, totals, single } = request
  const outputs = [
    ...(csv === null ? [] : [{ option: '--csv', path: csv, kind: outputKinds.marks }]),
    ...(totals === undefined ? [] : [{ option: '--totals', path: totals, kind: outputKinds.totals }]),
  ]
  // The command line names only the folders of some inputs, so the guard is asked again about the files that were found.
  guardOutputs(outputs, { paths: [...inputs, ...found.submissions], role: 'a submission or the answer key' })
  const warnings = single === undefined ? [...warningsAbout(found, [...inputs, ...outputs.map(({ path }) => path)])] : []
  for (const { marker } of labs) warnings.push(...((await marker.checkKey?.()) ?? []))
  const shares = labs.map(({ marker, ...lab }) => ({ marker, lab, inSlice: marker.submissionsIn(request.shard) }))
  const handIns = shares.flatMap(({ lab, inSlice }) => inSlice.map((submission) => ({ ...submission, ...lab })))
  const stored = request.continueTable?.(handIns, names) ?? new Set()
  const due = handIns.filter(({ work }) => !stored.has(work))
  const results: StudentMarked[] = []
  for (const { marker, lab, inSlice } of shares) {
    const submissions = inSlice.filter(({ work }) => !stored.has(work))
    const marked = new Map<ClassSubmission, StudentMarked>()
    await marker.mark(submissions, {
      begin: (student) => onStart?.(student, due.length),
      finish: (submission, result) => {
        const { solutionHash, isLate } = submission
        const named = {
          ...result,
          rows: result.rows.map((row) => ({ ...row, ...lab, solutionHash, isLate, rowCount: result.rows.length })),
          ...(labs.length > 1 && { lab: lab.lab }),
        }
        marked.set(submission, named)
        report(named)
      },
    })
    results.push(...submissions.flatMap((submission) => marked.get(submission) ?? []))
    if (signal.aborted) break
  }
  // The copy of a link may be in another slice, or may have been marked before.
  const copyWarnings = labs.flatMap(({ lab, marker }) => warningsOfEqualWords(lab, marker.submissionsIn(undefined)))
  const students = new Set(due.map(({ student }) => student))
  return {
    rows: [...Map.groupBy(results, ({ student }) => student).values()].flat().flatMap(({ rows }) => rows),
    labs: labs.map(({ lab }) => lab),
    students: students.size,
    alreadyMarked: new Set(handIns.map(({ student }) => student)).size - students.size,
    warnings: [...warnings, ...copyWarnings],
    code: signal.aborted ? exit.interrupted : conclude({ codes: results.map((result) => exitCodeOf(result, request)) }),
    ms: performance.now() - startedMs,
  }
}

function exitCodeOf({ rows, hasUnsavedRun }: StudentMarked, { isDecided }: MarkRequest): number {
  return hasUnsavedRun || rows.some((row) => row.result === 'not marked' && isDecided?.(row) !== true) ? exit.environment : exit.passed
}
