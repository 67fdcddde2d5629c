/** What a run of a challenge has achieved, by which the page chooses the run to hand in. */
import { plural } from '../../util/plural.ts'
import type { LessonView } from '../lesson/lesson-view.ts'

export interface ChallengeResult {
  /** Whether the repair holds too, or the challenge has none. */
  readonly isSolved: boolean
  readonly moves: number
  readonly repair: string | null
}

/** Returns null before a win, and in a lesson. */
export function resultOf({ challenge, steps = [] }: LessonView): ChallengeResult | null {
  if (challenge === undefined || challenge.outcome === null) return null
  // After a repair, the card lists the moves in its outcome.
  return { isSolved: challenge.round === 'done', moves: steps.length || challenge.outcome.steps.length, repair: challenge.choice }
}

/** A repair counts for more than fewer moves do, since it earns points. */
export function isWorse(result: ChallengeResult | null, other: ChallengeResult | undefined): boolean {
  if (result === null || other === undefined) return result === null
  return result.isSolved === other.isSolved ? result.moves > other.moves : other.isSolved
}

export function describeResult({ isSolved, moves, repair }: ChallengeResult): string {
  const win = `won in ${plural(moves, 'move')}`
  if (!isSolved) return `${win}, but not repaired`
  return repair === null ? win : `${win}, and repaired with ${repair}`
}
