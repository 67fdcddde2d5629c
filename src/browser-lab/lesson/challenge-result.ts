/** What a run of a challenge has achieved, by which the page chooses the run to hand in. */
import { type GameState, roundOf } from '../../course/challenges/game-state.ts'
import { choiceOf } from '../../course/challenges/repair-choice.ts'
import { plural } from '../../util/plural.ts'

export interface ChallengeResult {
  /** Whether the repair holds too, or the challenge has none. */
  readonly isSolved: boolean
  readonly moves: number
  readonly repair: string | null
}

/** Returns null before a win, while the game is busy with a line, and in a lesson. */
export function resultOf(game: GameState | undefined): ChallengeResult | null {
  if (game === undefined || game.activity !== 'waiting' || roundOf(game) === 'attack') return null
  return { isSolved: roundOf(game) === 'done', moves: game.moves.length, repair: choiceOf(game.tries)?.name ?? null }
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
