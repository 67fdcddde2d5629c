/** The results of a challenge's moves, goal and repair. */
import type { Answer } from '../../language/answer-types.ts'
import type { ParsedCommand } from '../../language/command-ast.ts'

export interface Move {
  readonly command: ParsedCommand
  /** Null while a move in the background is pending. */
  readonly answer: Answer | null
}

/** One `expect` of the goal. */
export interface Condition {
  /** The comment above the command, or else its claim. */
  readonly text: string
  /** Null if the lab cannot tell. */
  readonly holds: boolean | null
  /** What the lab has observed, or the checker's explanation. */
  readonly actual: string
  /** Set if `actual` only says, in the notation of `expect`, what the author's sentence says. */
  readonly isSelfEvident: boolean
  /** The operations that prove a violation, as lines of a table. */
  readonly witness: readonly string[]
}

export interface Goal {
  readonly status: 'met' | 'unmet' | 'unknown'
  readonly conditions: readonly Condition[]
}

export interface RepairTest {
  readonly name: 'own-attack' | 'known-attack' | 'service'
  /** Null if the lab cannot tell. */
  readonly passed: boolean | null
  readonly why: string
}

/** A measurement that the repair has raised. */
export interface RepairCost {
  readonly what: string
  readonly before: number
  readonly after: number
  readonly unit: 'ms' | ''
}

export interface RepairResult {
  /** Such as `r=2`. */
  readonly name: string
  readonly holds: boolean
  /** A handout without the solution has no `known-attack`. */
  readonly tests: readonly RepairTest[]
  /** The student's moves, with their answers under the repair. */
  readonly moves: readonly Move[]
  readonly costs: readonly RepairCost[]
}
