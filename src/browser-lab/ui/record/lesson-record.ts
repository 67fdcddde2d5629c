/**
 * What the page keeps of a student's work on one lesson or challenge, and how that changes. This module is pure.
 * Only `withoutRun` loses an answer or a command: each other change replaces a run with one that has at least as many.
 */
import { type LessonProgress, mergeProgress } from '../../../course/lessons/progress.ts'
import { type ChallengeResult, isWorse } from '../../lesson/challenge-result.ts'
import type { TimedInput } from '../../run/recording.ts'
import { recordingOf, type SavedRun } from '../saved-run.ts'

export interface LessonRecord {
  readonly progress: LessonProgress | null
  /** The run that was used last comes first. No run continues another. */
  readonly runs: readonly SavedRun[]
  /** The latest finished run of a lesson, or the best run of a challenge. */
  readonly handIn: SavedRun | null
}

export const EMPTY_RECORD: LessonRecord = { progress: null, runs: [], handIn: null }

/** A change of the run that a tab shows. */
export interface RunChange {
  readonly run: SavedRun
  readonly progress?: LessonProgress | undefined
  /** Whether the lesson is over, with an answer to each question. */
  readonly isComplete?: boolean
  /** Set while a challenge is won. */
  readonly result?: ChallengeResult | undefined
  /** The run that `run` repeats in a lesson that has changed. Their inputs differ. */
  readonly caughtUpWith?: SavedRun | undefined
}

/** The stored run that a link asks for. */
export interface WantedRun {
  readonly inMode?: string | undefined
  readonly card?: number | undefined
}

export function withChange(record: LessonRecord, change: RunChange): LessonRecord {
  const { run, caughtUpWith } = change
  const progress = laterProgress(record.progress, change.progress ?? null)
  const isRepeated = caughtUpWith !== undefined && countWork(run) >= countWork(caughtUpWith)
  const { runs } = isRepeated ? withoutRun(record, caughtUpWith) : record
  return { progress, runs: withRun(runs, run), handIn: betterHandIn(record.handIn, handInOf(change, progress)) }
}

/** Discards a run, but not a longer one that another tab has made of it. The progress and the run to hand in stay. */
export function withoutRun(record: LessonRecord, run: SavedRun): LessonRecord {
  return { ...record, runs: record.runs.filter((stored) => !continues(run, stored)) }
}

export function mergeRecords(earlier: LessonRecord, later: LessonRecord): LessonRecord {
  return {
    progress: laterProgress(earlier.progress, later.progress),
    runs: later.runs.reduceRight(withRun, earlier.runs),
    handIn: betterHandIn(earlier.handIn, later.handIn),
  }
}

/** A link to a later card gets no stored run, because the jump would pass that run's questions. */
export function runToContinue({ runs }: LessonRecord, { inMode, card }: WantedRun): SavedRun | undefined {
  if (inMode === undefined && card === undefined) return runs[0]
  const isInMode = (run: SavedRun): boolean => linkedModeOf(run) === inMode || (inMode !== undefined && run.mode === inMode)
  return runs.find((run) => isInMode(run) && (run.card ?? 0) >= (card ?? 0))
}

/** Returns a stored run that the student may have expected in place of the shown one. */
export function runToOffer({ runs }: LessonRecord, shown: SavedRun): SavedRun | null {
  const others = runs.filter((run) => !continues(shown, run))
  return others.find((run) => isAhead(run, shown)) ?? (shown.isUntouched ? others[0] : undefined) ?? null
}

function isAhead(run: SavedRun, other: SavedRun): boolean {
  const [answers, otherAnswers] = [countAnswers(run), countAnswers(other)]
  if (answers !== otherAnswers) return answers > otherAnswers
  return answers > 0 && inputsOf(run).length > inputsOf(other).length
}

export function countAnswers(run: SavedRun): number {
  return inputsOf(run).filter(({ type }) => type === 'choose').length
}

/** Counts the student's own commands, or her moves in a challenge. */
export function countCommands(run: SavedRun): number {
  return inputsOf(run).filter(({ type }) => type === 'do').length
}

/** A jump to a card gives no such input. */
function countWork(run: SavedRun): number {
  return countAnswers(run) + countCommands(run)
}

function withRun(runs: readonly SavedRun[], run: SavedRun): readonly SavedRun[] {
  const isOutdated = runs.some((stored) => continues(stored, run) && !continues(run, stored))
  if (isOutdated) return runs
  const holdsNothing = (stored: SavedRun): boolean => isReadable(stored) && countWork(stored) === 0
  const isReplaced = (stored: SavedRun): boolean =>
    continues(run, stored) || (holdsNothing(stored) && linkedModeOf(stored) === linkedModeOf(run))
  return [run, ...runs.filter((stored) => !isReplaced(stored))]
}

/** Whether `run` is `start`, or has gone on from it. */
function continues(run: SavedRun, start: SavedRun): boolean {
  if (run.word !== start.word) return false
  if (!isReadable(run) || !isReadable(start)) return run.fragment === start.fragment
  const first = inputsOf(start)
  return JSON.stringify(inputsOf(run).slice(0, first.length)) === JSON.stringify(first)
}

function laterProgress(before: LessonProgress | null, now: LessonProgress | null): LessonProgress | null {
  return before === null || now === null ? (now ?? before) : mergeProgress(before, now)
}

/** A student remembers the solution, so each win after she has seen it has used it, also in another run. */
function handInOf({ run, result, isComplete }: RunChange, progress: LessonProgress | null): SavedRun | null {
  if (result !== undefined) return { ...run, result, ...(progress?.sawSolution && { usedSolution: true }) }
  return isComplete ? run : null
}

function betterHandIn(before: SavedRun | null, now: SavedRun | null): SavedRun | null {
  if (before === null || now === null) return now ?? before
  if (now.result === undefined) return now
  if (now.usedSolution !== before.usedSolution) return now.usedSolution ? before : now
  return isWorse(now.result, before.result) ? before : now
}

function isReadable(run: SavedRun): boolean {
  return recordingOf(run) !== null
}

function inputsOf(run: SavedRun): readonly TimedInput[] {
  return recordingOf(run)?.inputs ?? []
}

function linkedModeOf(run: SavedRun): string | undefined {
  const setup = recordingOf(run)?.setup
  return setup !== undefined && 'lesson' in setup ? setup.inMode : undefined
}
