import type { Challenge } from '../../language/lab-file/lab-file-types.ts'
import type { Goal, Move, RepairResult } from '../../runner/challenge/result-types.ts'

/** The immutable state of a challenge that is being played. */
export interface GameState {
  readonly challenge: Challenge
  /** Time must pass unless the game is `waiting` for the student. While it is `replaying`, there is nothing to watch. */
  readonly activity: 'waiting' | 'answering' | 'replaying'
  /** The attack so far, with its answers before any repair. */
  readonly moves: readonly Move[]
  readonly goal: Goal
  readonly hintsShown: number
  /** The number of moves when the latest hint was given. */
  readonly movesAtHint?: number
  /** The lines of the known solution that the student has seen. */
  readonly solutionShown: readonly string[]
  /** The latest repair that was tried against this attack. */
  readonly repair: RepairResult | null
  /** Every repair that was tried, oldest first, also against attacks that were taken back. */
  readonly tries: readonly RepairResult[]
}

export function newGame(challenge: Challenge): GameState {
  return {
    challenge,
    activity: 'replaying',
    moves: [],
    goal: { status: 'unknown', conditions: [] },
    hintsShown: 0,
    solutionShown: [],
    repair: null,
    tries: [],
  }
}

/** Whether the level is a handout, which has no solution. */
export function isAssignment({ challenge }: GameState): boolean {
  return challenge.attack.steps.length === 0
}

export function hasSeenSolution({ solutionShown }: GameState): boolean {
  return solutionShown.length > 0
}

export function roundOf({ challenge, goal, repair }: GameState): 'attack' | 'repair' | 'done' {
  if (goal.status !== 'met') return 'attack'
  return challenge.repair === null || repair?.holds === true ? 'done' : 'repair'
}
