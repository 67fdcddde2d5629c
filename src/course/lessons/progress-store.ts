/**
 * Stores each lesson's progress in its own file, which is replaced atomically. Saves of different lessons cannot conflict, and a corrupt
 * file affects only one lesson.
 */

import { mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { writeFileAtomically } from '../../util/io/atomic-write.ts'
import { readBounded } from '../../util/io/bounded-read.ts'
import { systemReasonOf } from '../../util/io/environment-errors.ts'

export interface LessonProgress {
  readonly mode: string
  /** Number of the lesson's command blocks that passed. */
  readonly steps: number
  /** Total number of command blocks in the lesson. */
  readonly of: number
  /** Number of questions answered correctly at the first try, out of `asked`. */
  readonly right: number
  readonly asked: number
  /** Number of questions answered correctly after the final review of wrong answers. Absent in files from releases without that review. */
  readonly learnt?: number
  /** The fewest moves with which a challenge was won before its solution was seen. */
  readonly moves?: number
  /** Set once the known solution of a challenge has been shown. */
  readonly sawSolution?: true
  /** When the lesson was last played, and when it was first finished (ISO 8601, UTC). */
  readonly at: string
  readonly finishedAt: string | null
}

/** Size limit for a progress file, far above that of any valid one. */
const MAX_FILE_BYTES = 10_000
const VERSION = 1

export function progressFolder(state: string): string {
  return join(state, 'progress')
}

/** Returns progress by lesson name. Unreadable files and unknown versions are ignored. */
export function readProgress(folder: string): ReadonlyMap<string, LessonProgress> {
  let files: readonly string[]
  try {
    files = readdirSync(folder).filter((file) => file.endsWith('.json'))
  } catch {
    return new Map()
  }
  const found = files.flatMap((file): [string, LessonProgress][] => {
    const progress = readProgressFile(join(folder, file))
    return progress === null ? [] : [[lessonNameOf(file), progress]]
  })
  return new Map(found)
}

/** Saves progress, but a finished lesson stays finished and its best score is kept. Returns an error message, or null on success. */
export function saveProgress(folder: string, name: string, progress: LessonProgress): string | null {
  const file = join(folder, progressFileName(name))
  const before = readProgressFile(file)
  const merged = before === null ? progress : mergeProgress(before, progress)
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 })
    writeFileAtomically(file, `${JSON.stringify({ version: VERSION, ...merged })}\n`, { mode: 0o600 })
    return null
  } catch (error) {
    return `progress cannot be saved in ${folder}: ${systemReasonOf(error)}; set XDG_STATE_HOME to use another folder`
  }
}

function mergeProgress(before: LessonProgress, now: LessonProgress): LessonProgress {
  const sameQuestions = before.asked === now.asked
  // The counts of two versions of a lesson cannot be merged, so those of a finished one stay until the student does as well again.
  if ((!sameQuestions || before.of !== now.of) && rankOf(before) > rankOf(now))
    return { ...before, ...mergeScores(before, now), at: now.at }
  const best = sameQuestions ? Math.max(before.right, now.right) : now.right
  const learnt = sameQuestions ? Math.max(learntOf(before), learntOf(now)) : learntOf(now)
  const steps = before.of === now.of ? Math.max(before.steps, now.steps) : now.steps
  const { moves: _, ...latest } = now
  const progress = { ...latest, ...mergeScores(before, now), steps, right: best, finishedAt: before.finishedAt ?? now.finishedAt }
  return before.learnt === undefined && now.learnt === undefined ? progress : { ...progress, learnt }
}

function rankOf(progress: LessonProgress): number {
  if (progress.finishedAt === null || progress.steps < progress.of) return 0
  return learntOf(progress) < progress.asked ? 1 : 2
}

/** A student remembers the solution in later sessions, so no win after it is a score. */
function mergeScores(before: LessonProgress, now: LessonProgress): Pick<LessonProgress, 'moves' | 'sawSolution'> {
  const sawSolution = before.sawSolution ?? now.sawSolution
  const scores = (sawSolution ? [before] : [before, now]).flatMap(({ moves }) => moves ?? [])
  return { ...(scores.length > 0 && { moves: Math.min(...scores) }), ...(sawSolution && { sawSolution }) }
}

export function learntOf({ learnt, right }: LessonProgress): number {
  return learnt ?? right
}

function progressFileName(name: string): string {
  return `${name.replaceAll('/', '--')}.json`
}

function lessonNameOf(file: string): string {
  return file.slice(0, -'.json'.length).replaceAll('--', '/')
}

function readProgressFile(file: string): LessonProgress | null {
  try {
    return validateProgress(JSON.parse(readBounded(file, MAX_FILE_BYTES).toString()))
  } catch {
    return null
  }
}

function validateProgress(content: unknown): LessonProgress | null {
  if (typeof content !== 'object' || content === null || !('version' in content) || content.version !== VERSION) return null
  const { mode, steps, of, right, asked, learnt, moves, sawSolution, at, finishedAt } = content as Readonly<Record<string, unknown>>
  if (typeof mode !== 'string' || !isDate(at) || (finishedAt !== null && !isDate(finishedAt))) return null
  if (!isCount(steps) || !isCount(of) || !isCount(right) || !isCount(asked)) return null
  if (steps > of || right > asked) return null
  const score = { ...(isCount(moves) && { moves }), ...(sawSolution === true && { sawSolution: true as const }) }
  const progress = { mode, steps, of, right, asked, at, finishedAt, ...score }
  if (learnt === undefined) return progress
  return isCount(learnt) && learnt <= asked ? { ...progress, learnt } : null
}

function isCount(value: unknown): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= 0
}

function isDate(value: unknown): value is string {
  return typeof value === 'string' && value.length < 40 && !Number.isNaN(Date.parse(value))
}
