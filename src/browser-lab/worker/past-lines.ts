/** Decides what becomes of lines that are given in the past. Only a line that may act on the run discards the rest of it. */
import { parseGameLine } from '../../course/challenges/game-lines.ts'
import { type GameState, roundOf } from '../../course/challenges/game-state.ts'
import { isFree, lineOf, whyNotMove } from '../../language/challenge/challenge-rules.ts'
import type { ParsedCommand } from '../../language/command-ast.ts'
import type { LanguageContext } from '../../language/parse-context.ts'
import { parseLine } from '../../language/parser/command-parser.ts'
import { describeProblemWithoutColumn } from '../../language/parser/parse-errors.ts'
import { whyNotCommand } from '../run/page-rules.ts'

export interface Mistake {
  readonly why: string
  readonly correction?: string | undefined
}

/** `isOfCluster` says that the answer depends on the moment, as that of `status` does, and not that of `help`. */
export type PastLines =
  { readonly kind: 'acts' } | { readonly kind: 'looks'; readonly isOfCluster: boolean } | ({ readonly kind: 'mistake' } & Mistake)

/** What held at the shown moment. */
export interface PastMoment {
  readonly language: LanguageContext
  /** Whether a lesson waits for a single letter, as it does after a failed step. */
  readonly takesLetter: boolean
  readonly game: GameState | undefined
}

/** The first line that does more than look decides. The lines after it are not judged, since it may change the mode or the nodes. */
export function judgePastLines(lines: readonly string[], moment: PastMoment): PastLines {
  let isOfCluster = false
  for (const line of lines) {
    const judged = judgeLine(line, moment)
    if (judged.kind !== 'looks') return judged
    isOfCluster ||= judged.isOfCluster
  }
  return { kind: 'looks', isOfCluster }
}

function judgeLine(line: string, { language, takesLetter, game }: PastMoment): PastLines {
  if (takesLetter && line.length === 1) return { kind: 'acts' }
  const gameLine = game === undefined ? null : parseGameLine(line)
  if (gameLine !== null && gameLine.kind !== 'repair') return { kind: 'looks', isOfCluster: false }
  if (gameLine !== null && game !== undefined && roundOf(game) !== 'attack') return { kind: 'acts' }
  const parsed = parseLine(line, language)
  if (!parsed.ok) return { kind: 'mistake', why: describeProblemWithoutColumn(parsed.error), correction: parsed.error.correction }
  const { command } = parsed
  const why = whyNotCommand(command) ?? (game === undefined ? null : whyNotInGame(game, command))
  if (why !== null) return { kind: 'mistake', why }
  return isFree(command) ? { kind: 'looks', isOfCluster: command.effect === 'look' } : { kind: 'acts' }
}

function whyNotInGame(game: GameState, command: ParsedCommand): string | null {
  const takesBack = command.name === 'undo' || command.text === 'reset'
  if (takesBack || isFree(command)) return null
  if (roundOf(game) !== 'attack') return 'your attack had won by this moment'
  const made = game.moves.map((move) => lineOf(move.command))
  return whyNotMove(game.challenge, made, command)
}
