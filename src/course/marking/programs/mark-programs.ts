/** `splitbrain mark` for a programming exercise: runs each submission through the simulator seeds of each stage. */
import { createHash } from 'node:crypto'
import { rmSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join, sep } from 'node:path'
import { UsageError } from '../../../lab/usage-error.ts'
import { exit } from '../../../report/exit-codes.ts'
import { ciSliceOf } from '../../../util/ci-slice.ts'
import { shellQuote } from '../../../util/io/command-hint.ts'
import { RULES } from '../../exercise-lookup.ts'
import { type MarkResult, rejectOverwrite } from '../mark-labs.ts'
import { type MarkRow, sanitiseLine } from '../mark-row.ts'
import type { MarkRequest, StudentMarked } from '../marking-types.ts'
import { findSubmissions, programSubmissions, type SubmissionFile } from '../submissions/file-discovery.ts'
import { type Exercise, readExercise } from './exercise-loader.ts'
import { copySubmission, stagingFolder, writeStageFile } from './stage-file-generator.ts'
import { limitsFor } from './stage-messages-and-limits.ts'
import { runStage, type StageOutcome } from './stage-process.ts'

/** Marks all submissions for the programming exercise in `folder`, as `markLabs` does for lab files. */
export async function markPrograms(
  folder: string,
  request: MarkRequest,
  report: (event: StudentMarked) => void,
  signal: AbortSignal,
  onStart: (student: string, of: number) => void = () => {},
): Promise<MarkResult> {
  const startedMs = performance.now()
  if (request.seeds !== undefined || request.seedFromName)
    throw new UsageError(`--seeds and --seed-from are for labs. An exercise's seeds are in its ${RULES}`)
  const exercise = await readExercise(folder)
  const provided = [...exercise.provided.keys()]
  const all = findSubmissions(request.solutions, join(folder, RULES), programSubmissions(provided))
  if (request.csv !== null) rejectOverwrite(request.csv, [...provided.map((name) => join(folder, name)), ...all.map(({ path }) => path)])
  const inSlice = ciSliceOf(all, request.shard)
  const submissions = inSlice.filter((one) => request.marked?.has(workOf(exercise, one)) !== true)
  const results: StudentMarked[] = []
  // The workers share one iterator, so each submission goes to one of them.
  const queue = submissions.entries()
  const work = async (): Promise<void> => {
    for (const [at, submission] of queue) {
      onStart(submission.student, submissions.length)
      results[at] = await markSubmission(exercise, submission, request, signal)
      report(results[at])
    }
  }
  await Promise.all(Array.from({ length: request.jobs ?? availableParallelism() }, work))
  const rows = results.flatMap((result) => result.rows)
  return {
    rows,
    students: submissions.length,
    alreadyMarked: inSlice.length - submissions.length,
    code: signal.aborted ? exit.interrupted : rows.some(({ points }) => points === null) ? exit.environment : exit.passed,
    ms: performance.now() - startedMs,
  }
}

async function markSubmission(
  exercise: Exercise,
  submission: SubmissionFile,
  { key, patience, baseDir = process.cwd() }: MarkRequest,
  signal: AbortSignal,
): Promise<StudentMarked> {
  const startedMs = performance.now()
  const { student, file, path, content } = submission
  const work = workOf(exercise, submission)
  const folder = stagingFolder(baseDir, [work, process.pid])
  const copy = content.ok ? copySubmission(folder, exercise, path, content.text) : ''
  const rows: MarkRow[] = []
  const reproduceCommands: string[] = []
  for (const [index, { name, points, seeds }] of exercise.stages.entries()) {
    const outcome: StageOutcome = content.ok
      ? await runStage(writeStageFile(folder, copy, index), seeds, limitsFor(seeds, patience), signal)
      : { result: 'failed', why: content.why, seed: null }
    const row = { student, block: name, of: points, prediction: '', work }
    if (outcome.result === 'passed') {
      rows.push({ ...row, points, failed: null, seed: '1', result: 'same', runs: `1..${seeds}: ${points}` })
      continue
    }
    const { result, seed } = outcome
    const why = outcome.why.replaceAll(`${folder}${sep}`, '').replace(/^stage\+\d+\.mjs: /, '')
    rows.push({
      ...row,
      failed: sanitiseLine(seed === null ? `${file}: ${why}` : `stage ${index + 1}, seed ${seed}: ${why}`),
      seed: seed === null ? null : String(seed),
      ...(result === 'failed'
        ? { points: 0, result: 'same', runs: seed === null ? '' : `${seed}: 0` }
        : { points: null, result, runs: '' }),
    })
    const command = `splitbrain sim --mode ${shellQuote(file)} --key ${shellQuote(key)} --stage ${index + 1} --seeds ${seed}`
    if (seed !== null) reproduceCommands.push(command)
  }
  rmSync(folder, { recursive: true, force: true })
  return { student, rows, incidents: [], reproduceCommands, ms: performance.now() - startedMs }
}

/** Hashes a submission with the teacher's files. The hash starts with a letter, so spreadsheets do not read it as a number. */
function workOf({ provided }: Exercise, { student, content }: SubmissionFile): string {
  const parts = [[...provided], student, content.ok ? content.text : content.why]
  return `w${createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 12)}`
}
