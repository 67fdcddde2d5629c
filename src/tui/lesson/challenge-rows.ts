/** Renders a challenge for the lesson pane. */
import { type GameState, roundOf } from '../../course/challenges/game-state.ts'
import {
  answerOf,
  choiceSentences,
  notationOf,
  passageOf,
  REPAIR_GOAL,
  repairSentences,
  scoreOf,
  winOf,
} from '../../course/challenges/game-text.ts'
import { playLine } from '../../course/lessons/catalogue.ts'
import type { PlayState } from '../../course/lessons/player/state.ts'
import { lineOf, openPatterns, repairNameOf } from '../../language/challenge/challenge-rules.ts'
import type { Condition, Move } from '../../runner/challenge/result-types.ts'
import { commandHint } from '../../util/io/command-hint.ts'
import { printable } from '../../util/text-width.ts'
import { glyphFor } from '../style/glyphs.ts'
import { fitRow, rowWidth, type Style, type StyledRow, span, type Tone } from '../style/styled-text.ts'
import { hangingIndent, inlineRows, markdownRows, wrapSpans } from './markdown-rows.ts'

export interface ChallengeRows {
  readonly rows: readonly StyledRow[]
  /** The row to scroll to when `news` changes. */
  readonly firstNewRow: number
  readonly news: string
}

/** The rows that never scroll: the goal, and the count of moves. */
export function goalRows({ lesson }: PlayState, game: GameState, columns: number, style: Style): readonly StyledRow[] {
  const round = roundOf(game)
  const score = round === 'attack' ? span(scoreOf(game), 'accent') : span(`${glyphFor('holds', style)} ${winOf(game)}`, 'good')
  const goal = { attack: `Goal: ${game.challenge.goal}`, repair: `Goal: ${REPAIR_GOAL}`, done: 'Challenge complete.' }[round]
  return [fitRow([score, span(`   ${printable(lesson.title)}`, 'dim')], columns), ...inlineRows(goal, columns, style, 'bold')]
}

export function challengeRows({ lesson, phase, next }: PlayState, game: GameState, columns: number, style: Style): ChallengeRows {
  const { challenge, moves, goal, hintsShown, solutionShown, repair } = game
  const text = (words: string, tone: Tone): readonly StyledRow[] => (words === '' ? [] : wrapSpans([span(printable(words), tone)], columns))
  const made = moves.map(({ command }) => lineOf(command))
  const news = [goal.status === 'met', hintsShown, solutionShown.length, repair?.name, ...made].join()
  const scrolledTo = (read: readonly StyledRow[], fresh: readonly StyledRow[]): ChallengeRows => ({
    rows: [...read, ...fresh],
    firstNewRow: read.length,
    news,
  })
  if (phase.kind === 'broken') return scrolledTo([], text(`The lab cannot continue: ${phase.why}`, 'bad'))
  const passage = markdownRows(passageOf(game, lesson.parts), columns, style)
  const round = roundOf(game)
  if (round === 'attack') {
    const patterns = openPatterns(challenge, made).map((pattern) => pattern.text)
    const hints = challenge.hints.slice(0, hintsShown).flatMap((hint, at) => inlineRows(`Hint ${at + 1}: ${hint}`, columns, style, 'warn'))
    const progress = [
      ...moveRows(moves, columns, style),
      ...(moves.length > 0 && goal.conditions.length > 1 ? goal.conditions.flatMap((one) => conditionRows(one, columns, style)) : []),
    ]
    const rows = [
      ...passage,
      ...text(notationOf(game), 'dim'),
      // What is newest comes last, where it is in view.
      ...(game.movesAtHint === moves.length ? [...progress, ...hints] : [...hints, ...progress]),
      ...(solutionShown.length === 0 ? [] : commandRows('Solution: ', solutionShown, columns, style)),
      ...commandRows('Moves: ', patterns, columns, style),
    ]
    return moves.length + hintsShown + solutionShown.length === 0 ? scrolledTo([], rows) : scrolledTo(rows, [])
  }
  const proof = goal.conditions.flatMap((condition) => [
    ...conditionRows(condition, columns, style),
    ...(condition.isSelfEvident ? [] : hangingIndent('  ', wrapSpans([span(printable(condition.actual))], columns - 2))),
    ...condition.witness.map((line) => fitRow([span(printable(line), 'dim')], columns)),
  ])
  const result =
    repair === null
      ? choiceSentences(game).flatMap((sentence) => text(sentence.text, sentence.tone))
      : [
          ...repairSentences(game, repair).flatMap((sentence) => text(sentence.text, sentence.tone)),
          ...moveRows(repair.moves, columns, style),
        ]
  const attack = moveRows(moves, columns, style)
  if (round === 'repair') {
    const repairs = challenge.repairs.map((settings) => `set ${repairNameOf(settings)}`)
    const offers = commandRows('Type one: ', repairs, columns, style)
    const won = [...proof, [], ...passage]
    return repair === null
      ? scrolledTo(attack, [...won, ...result, ...offers])
      : scrolledTo([...attack, ...won, []], [...offers, ...result])
  }
  const closing = [[], ...passage, ...(next ? text(`Next: ${next.title}: ${playLine(next, 'prompt')}`, 'accent') : [])]
  if (repair === null) return scrolledTo(attack, [...proof, ...closing])
  return scrolledTo([...attack, ...proof, []], [...result, ...closing])
}

function moveRows(moves: readonly Move[], columns: number, style: Style): readonly StyledRow[] {
  return moves.flatMap((move, at) => {
    const text = printable(answerOf(move))
    const answer = span(text && ` ${glyphFor('answer', style)} ${text}`, move.answer?.status === 'ok' ? 'good' : 'warn')
    const number = `${at + 1}. `
    return hangingIndent(number, wrapSpans([span(printable(lineOf(move.command)), 'bold'), answer], columns - number.length), 'dim')
  })
}

function conditionRows({ text, holds }: Condition, columns: number, style: Style): readonly StyledRow[] {
  const [mark, tone] =
    holds === true ? ([`${glyphFor('holds', style)} `, 'good'] as const) : ([holds === null ? 'unknown: ' : 'not yet: ', 'dim'] as const)
  return hangingIndent(mark, inlineRows(text, columns - mark.length, style, tone), tone)
}

/** Lists commands side by side, and breaks a row only between two of them if it can. */
function commandRows(label: string, commands: readonly string[], columns: number, style: Style): readonly StyledRow[] {
  const width = columns - label.length
  const rows: StyledRow[] = []
  for (const command of commands.map((line) => span(printable(line), 'accent'))) {
    const joined = [...(rows.at(-1) ?? []), span(style.ascii ? ' ; ' : ' · ', 'dim'), command]
    if (rows.length > 0 && rowWidth(joined) <= width) rows[rows.length - 1] = joined
    else rows.push(...wrapSpans([command], width))
  }
  return hangingIndent(label, rows, 'bold')
}

export function challengeKeys(game: GameState): string {
  return {
    attack: 'type a move, or: hint · undo · reset · help',
    repair: 'Enter shows more · "set NAME=VALUE" repairs',
    done: '"save FILE" keeps it · "reset" starts again',
  }[roundOf(game)]
}

/** The lines for the shell, after the screen has closed. */
export function challengeSummary({ lesson, next }: PlayState, game: GameState, flags: string): readonly string[] {
  const round = roundOf(game)
  if (round === 'done') return [winOf(game), ...(next ? [`Next: ${next.title}: ${playLine(next, 'shell')}${flags}`] : [])]
  return [`${round === 'repair' ? `${winOf(game)} ` : ''}To play it again:`, `${commandHint(lesson.command)}${flags}`]
}
