/** `splitbrain mark` for a programming exercise: runs each submission through the simulator seeds of each stage. */

import { rmSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { basename, join, sep } from 'node:path'
import { HIDDEN_STAGES, RULES } from '../../course/exercise-lookup.ts'
import { ciSliceOf } from '../../util/ci-slice.ts'
import { shellQuote } from '../../util/io/command-hint.ts'
import { UsageError } from '../../util/usage-error.ts'
import { type Assignment, type Marker, markClass } from '../mark-class.ts'
import { type MarkRow, sanitiseLine } from '../mark-row.ts'
import type { Fingerprinted, MarkRequest, MarkResult, StudentMarked } from '../marking-types.ts'
import { distributeWork, type StudentFile } from '../submissions/class-work.ts'
import { findSubmissions, programSubmissions, type SubmissionFile } from '../submissions/file-discovery.ts'
import { groupByStudent } from '../submissions/student-grouping.ts'
import { chooseProgram, programRanker } from '../submissions/upload-choice.ts'
import { fingerprintsOf } from '../submissions/work-fingerprint.ts'
import { type Exercise, providedNames, readExercise } from './exercise-loader.ts'
import { refuseSolvedSkeleton } from './skeleton-check.ts'
import { copySubmission, stagingFolder, writeStageFile } from './stage-file-generator.ts'
import { limitsFor, type StageLimits, type StageOptions } from './stage-messages-and-limits.ts'
import { runStage, type StageOutcome } from './stage-process.ts'

type ProgramSubmission = StudentFile & Fingerprinted

/** The search for a short counterexample ends after this time. Its process gets twice as long again to load and to report. */
const SHRINK_MS = 10_000

/** Marks all submissions for the programming exercise in `folder`, as `markLabs` does for lab files. */
export async function markPrograms(
  folder: string,
  request: MarkRequest,
  report: (event: StudentMarked) => void,
  signal: AbortSignal,
  onStart?: (student: string, of: number) => void,
): Promise<MarkResult> {
  if (request.seeds !== undefined || request.seedFromName)
    throw new UsageError(`--seeds and --seed-from apply only to labs. The seeds of an exercise are set in its file ${RULES}`)
  const found = findSubmissions(request.solutions, [join(folder, RULES)], programSubmissions(providedNames(folder)))
  const files = request.single === undefined ? found : chooseProgram(found, request.solutions, folder)
  const exercise = await readExercise(folder)
  const lab = sanitiseLine(basename(folder))
  const rank = programRanker(folder)
  const fitOf = ({ content, path }: SubmissionFile): number => (content.ok ? 1 + rank(content.text, basename(path)) : 0)
  const labsOf = (file: SubmissionFile): readonly string[] => (fitOf(file) > 0 ? [lab] : [])
  const classWork = distributeWork(groupByStudent(files, { given: request.solutions, downloadNames: [lab], labsOf }), [
    { name: lab, fitOf },
  ])
  const all = classWork.chosen.get(lab) ?? []
  const marker: Marker<ProgramSubmission> = {
    checkKey: async () => {
      if (request.single === undefined) await refuseSolvedSkeleton(exercise, request, signal)
      return []
    },
    submissionsIn: (slice) => ciSliceOf(all, slice).map((one) => ({ ...one, ...fingerprintsOf([...exercise.provided], one) })),
    mark: async (submissions, progress) => {
      // The workers share one iterator, so each submission goes to one of them.
      const queue = submissions.values()
      const work = async (): Promise<void> => {
        for (const submission of queue) {
          progress.begin(submission.student)
          progress.finish(submission, await markSubmission(exercise, submission, request, signal))
        }
      }
      await Promise.all(Array.from({ length: request.jobs ?? availableParallelism() }, work))
    },
  }
  const assignment: Assignment = {
    found: {
      searched: request.solutions,
      submissions: files.map(({ path }) => path),
      expected: 'a .ts or .js file',
      warnings: classWork.warnings,
    },
    inputs: providedNames(folder).map((name) => join(folder, name)),
    labs: [{ lab, marker }],
    names: classWork.files,
  }
  return markClass(assignment, request, report, signal, onStart)
}

async function markSubmission(
  exercise: Exercise,
  submission: ProgramSubmission,
  { key, patience, memoryMb, single, baseDir = process.cwd() }: MarkRequest,
  signal: AbortSignal,
): Promise<StudentMarked> {
  const startedMs = performance.now()
  const { student, file, path, content, work } = submission
  const folder = stagingFolder(baseDir, [work, process.pid])
  const copy = content.ok ? copySubmission(folder, exercise, path, content.text) : ''
  const rows: MarkRow[] = []
  const violatedStages = new Set<number>()
  const reproduceCommands: string[] = []
  const imports = {
    of: copy,
    allowed: [...exercise.provided.keys()].filter((name) => name !== HIDDEN_STAGES).map((name) => join(folder, name)),
  }
  const limits = exercise.stages.map(({ seeds }) => limitsFor(seeds, patience, memoryMb))
  const withoutFolder = (text: string): string => text.replaceAll(`${folder}${sep}`, '')
  const run = async (index: number, timeMs: number | null, options: StageOptions = {}): Promise<StageOutcome> => {
    const seeds = exercise.stages[index]?.seeds ?? 0
    const stop = timeMs === null ? signal : AbortSignal.any([signal, AbortSignal.timeout(Math.max(0, Math.ceil(timeMs)))])
    const stageFile = writeStageFile(folder, copy, exercise, index)
    const outcome = await runStage(stageFile, seeds, limitsFor(seeds, patience, memoryMb), stop, { imports, ...options })
    if (timeMs === null || outcome.result !== 'not marked' || outcome.cause !== 'aborted') return outcome
    return {
      ...outcome,
      why: 'the time for this stage ran out: the program is too slow, it waits for something, or the machine is overloaded',
    }
  }
  for (const [index, { name, points, seeds, hidden = false }] of exercise.stages.entries()) {
    const timeMs = single === undefined ? null : shareOfTime(single.deadlineMs, limits.slice(index))
    const outcome: StageOutcome = content.ok ? await run(index, timeMs) : { result: 'failed', why: content.why, seed: null }
    const row = { student, block: name, of: points, prediction: '', work, ...(hidden && { hidden }) }
    if (outcome.result === 'passed') {
      rows.push({ ...row, points, failed: null, seed: '1', result: 'same', runs: `1..${seeds}: ${points}` })
      continue
    }
    const { result, seed, cause } = outcome
    if (cause === 'violation') violatedStages.add(index)
    const why = withoutFolder(outcome.why).replace(/^stage\+\d+\.mjs: /, '')
    rows.push({
      ...row,
      ...(single !== undefined && content.ok && { repeat: repeatCommand(path, index, seed) }),
      failed: sanitiseLine(seed === null ? `${file}: ${why}` : `stage ${index + 1}, seed ${seed}: ${why}`),
      seed: seed === null ? null : String(seed),
      ...(result === 'failed'
        ? { points: 0, result: 'same', runs: seed === null ? '' : `${seed}: 0` }
        : { points: null, result, runs: '' }),
    })
    const command = `splitbrain sim --mode ${shellQuote(file)} --key ${shellQuote(key)} --stage ${index + 1} --seeds ${seed}`
    if (seed !== null) reproduceCommands.push(command)
  }
  // Shrinking starts when all marks are final, so that it cannot take time from a stage.
  for (const [index, row] of single === undefined ? [] : rows.entries()) {
    if (row.hidden || !violatedStages.has(index)) continue
    const shrunk = await run(index, 3 * SHRINK_MS, { shrink: { seed: Number(row.seed), limitMs: SHRINK_MS } })
    if (shrunk.result === 'failed' && shrunk.steps !== undefined) rows[index] = { ...row, counterexample: shrunk.steps.map(withoutFolder) }
  }
  rmSync(folder, { recursive: true, force: true })
  return { student, file, rows, incidents: [], reproduceCommands, ms: performance.now() - startedMs }
}

/** The first stage's part of the time that is left, in proportion to the CPU limits. A slow stage thus leaves time for the later ones. */
function shareOfTime(deadlineMs: number, left: readonly StageLimits[]): number {
  const allMs = left.reduce((sum, { stageCpuMs }) => sum + stageCpuMs, 0)
  return ((deadlineMs - performance.now()) * (left[0]?.stageCpuMs ?? 0)) / allMs
}

/** The command for the student's copy of the handout, where `rules.ts` is beside the file. */
function repeatCommand(path: string, index: number, seed: number | null): string {
  const mode = shellQuote(`./${basename(path).replace(/\.txt$/i, '')}`)
  return `splitbrain sim --mode ${mode} --stage ${index + 1}${seed === null ? '' : ` --seeds ${seed}`}`
}
