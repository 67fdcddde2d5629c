/** Describes the single card of a challenge. */
import { type GameState, hasSeenSolution, isAssignment, roundOf } from '../../course/challenges/game-state.ts'
import {
  answerOf,
  choiceSentences,
  passageOf,
  REPAIR_GOAL,
  repairSentences,
  type Sentence,
  SOLUTION_NOTE,
  scoreOf,
  winOf,
} from '../../course/challenges/game-text.ts'
import { choiceOf } from '../../course/challenges/repair-choice.ts'
import type { PlayState } from '../../course/lessons/player/state.ts'
import { capitalise } from '../../course/lessons/player/step-display.ts'
import { lineOf, MAX_MOVES, openPatterns, repairNameOf } from '../../language/challenge/challenge-rules.ts'
import type { Move } from '../../runner/challenge/result-types.ts'
import type { AllowedMoves, CardContent, ChallengeOutcome, LessonButton, Remark, ShownStep } from './lesson-view.ts'
import { richBlocks, richInline, type TextContext } from './rich-text.ts'

export function allowedMovesOf(game: GameState): AllowedMoves {
  const { challenge, moves } = game
  const made = moves.map(({ command }) => lineOf(command))
  const mayMove = roundOf(game) === 'attack' && made.length < MAX_MOVES
  return { patterns: mayMove ? openPatterns(challenge, made) : [], leader: challenge.leader }
}

export function challengeContent({ lesson, phase }: PlayState, game: GameState, context: TextContext): CardContent {
  const heading = [lesson.title]
  if (phase.kind === 'broken') return { heading, text: [], remarks: [{ tone: 'bad', text: [`The lab cannot continue: ${phase.why}`] }] }
  const { challenge, goal, repair } = game
  const round = roundOf(game)
  const proof = proofOf(game)
  return {
    heading,
    text: richBlocks(passageOf(game, lesson.parts), context),
    steps: repair === null ? game.moves.map(stepOf) : [],
    remarks: round === 'attack' ? helpOf(game, context) : [],
    ...(repair !== null && {
      details: { summary: 'The proof of your win', lines: [...proof.sentences.map(({ text }) => text), ...proof.witness] },
    }),
    challenge: {
      round,
      score: scoreOf(game),
      goal: richInline(round === 'repair' ? REPAIR_GOAL : challenge.goal, context),
      conditions: round === 'attack' && goal.conditions.length > 1 ? goal.conditions : [],
      patterns: challenge.moves,
      repairs: challenge.repairs.map(repairNameOf),
      choice: choiceOf(game.tries)?.name ?? null,
      outcome: round === 'attack' ? null : outcomeOf(game),
    },
  }
}

/** The hints and the solution that the student has asked for. */
function helpOf(game: GameState, context: TextContext): readonly Remark[] {
  const hints = game.challenge.hints
    .slice(0, game.hintsShown)
    .map(
      (hint, at): Remark => ({ tone: 'plain', text: [{ kind: 'strong', children: [`Hint ${at + 1}: `] }, ...richInline(hint, context)] }),
    )
  if (!hasSeenSolution(game)) return hints
  const moves = game.solutionShown.map((line, at): Remark => ({ tone: 'plain', text: [`${at + 1}. `, { kind: 'code', children: [line] }] }))
  const heading: Remark = { tone: 'plain', text: [{ kind: 'strong', children: ['The known solution, from the start:'] }] }
  return [...hints, { tone: 'dim', text: [SOLUTION_NOTE] }, heading, ...moves]
}

function proofOf({ goal: { conditions } }: GameState): { readonly sentences: readonly Sentence[]; readonly witness: readonly string[] } {
  return {
    sentences: conditions.map(({ text, actual, isSelfEvident }) => ({
      tone: 'plain',
      text: isSelfEvident ? capitalise(text) : `${capitalise(text)}: ${actual}`,
    })),
    witness: conditions.flatMap(({ witness }) => witness),
  }
}

function outcomeOf(game: GameState): ChallengeOutcome {
  const { repair } = game
  const remarkOf = ({ tone, text }: Sentence): Remark => ({ tone, text: [text] })
  if (repair !== null) return { remarks: repairSentences(game, repair).map(remarkOf), witness: [], steps: repair.moves.map(stepOf) }
  const { sentences, witness } = proofOf(game)
  return { remarks: [{ tone: 'good', text: [winOf(game)] }, ...[...choiceSentences(game), ...sentences].map(remarkOf)], witness, steps: [] }
}

/** A request that fails is often what the attack wants, so no move is marked as failed. */
function stepOf(move: Move): ShownStep {
  return { status: move.answer === null ? 'running' : 'passed', command: lineOf(move.command), answer: answerOf(move) }
}

export function challengeButtons({ phase, next }: PlayState, game: GameState): readonly LessonButton[] {
  if (phase.kind === 'broken') return []
  const { challenge, moves, hintsShown } = game
  const buttons: LessonButton[] = [
    { id: 'undo', label: 'Undo', action: { lines: ['undo'] }, isDisabled: moves.length === 0 },
    { id: 'reset', label: 'Start again', action: { lines: ['reset'] }, isDisabled: moves.length === 0 },
  ]
  const isAttack = roundOf(game) === 'attack'
  if (isAttack && challenge.hints.length > 0)
    buttons.push({ id: 'hint', label: 'Hint', action: { lines: ['hint'] }, isDisabled: hintsShown === challenge.hints.length })
  const isStuck = isAttack ? hintsShown === challenge.hints.length : roundOf(game) === 'repair' && game.repair !== null
  if (isStuck && !isAssignment(game))
    buttons.push({ id: 'solution', label: 'Solution', action: { lines: ['solution'] }, isDisabled: isAttack && hasSeenSolution(game) })
  if (roundOf(game) === 'done' && next) buttons.push({ id: 'next-lesson', label: 'Next', action: { open: next.name } })
  return buttons
}

/** Whether the card itself shows what a line has done. Otherwise the line was a look or was refused, and its answer must be shown. */
export function showsEffect(before: GameState, after: GameState): boolean {
  // After a win, the card has no solution, so the answer shows it.
  if (before.solutionShown !== after.solutionShown && roundOf(after) === 'attack') return true
  return before.moves.length !== after.moves.length || before.hintsShown !== after.hintsShown || before.repair !== after.repair
}
