/** A student's progress in a lesson, and its stored form. The terminal and the page both use this module, so it needs no file. */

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

export const PROGRESS_VERSION = 1

/** A finished lesson stays finished, and its best score is kept. */
export function mergeProgress(before: LessonProgress, now: LessonProgress): LessonProgress {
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

export function progressFileName(name: string): string {
  return `${name.replaceAll('/', '--')}.json`
}

export function validateProgress(content: unknown): LessonProgress | null {
  if (typeof content !== 'object' || content === null || !('version' in content) || content.version !== PROGRESS_VERSION) return null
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
