/** Renders a lesson's prediction questions and the feedback on the student's answer. */

import { choiceOrder } from '../../course/lessons/player/questions.ts'
import type { PlayPhase, PlayState } from '../../course/lessons/player/state.ts'
import { capitalise } from '../../course/lessons/player/step-display.ts'
import type { Prediction } from '../../language/lab-file/lab-file-types.ts'
import { glyphFor } from '../style/glyphs.ts'
import { type Style, type StyledRow, span } from '../style/styled-text.ts'
import { blockMark } from './lesson-glyphs.ts'
import { hangingIndent, inlineRows } from './markdown-rows.ts'

const MARGIN = '  '

export function predictionRows(state: PlayState, at: number, isCurrent: boolean, columns: number, style: Style): readonly StyledRow[] {
  const chosen = state.predictions.get(at)
  // Hide questions that were skipped by jumping to a later heading.
  if (chosen === undefined && !isCurrent) return []
  return questionRows(state, at, false, chosen ?? null, columns, style)
}

/** Renders a question and its choices. `isRetry` is true if it is being asked again, with its choices reordered. */
function questionRows(
  state: PlayState,
  at: number,
  isRetry: boolean,
  chosen: number | null,
  columns: number,
  style: Style,
): readonly StyledRow[] {
  const part = state.lesson.parts[at]
  if (part?.kind !== 'predict') return []
  const isOpen = isRetry || chosen === null
  const question = hangingIndent(
    `${glyphFor('unknown', style)} `,
    inlineRows(part.question, columns - 2, style, 'bold'),
    isOpen ? 'accent' : 'dim',
  )
  const choices = choiceOrder(state, at, isRetry).flatMap((i, shown) => {
    const mark = i === chosen ? glyphFor('chosen', style) : ' '
    const rows = inlineRows(part.choices[i]?.text ?? '', columns - 6, style, isOpen || i === chosen ? 'plain' : 'dim')
    return hangingIndent(`  ${mark}${shown + 1} `, rows, isOpen || i === chosen ? 'accent' : 'dim')
  })
  return [...question, ...choices]
}

export function predictionAnswerRows(
  { choices, because }: Prediction,
  chosen: number,
  columns: number,
  style: Style,
): readonly StyledRow[] {
  const correctTexts = choices.flatMap(({ right, text }) => (right ? [text] : []))
  const picked = choices[chosen]
  const width = columns - 4
  const why = because === '' ? [] : hangingIndent(`${MARGIN}  `, inlineRows(capitalise(because), width, style))
  if (correctTexts.length === 0)
    return [...hangingIndent(`${MARGIN}  `, inlineRows(`You said: ${picked?.text ?? ''}`, width, style)), ...why]
  const status = blockMark(picked?.right === true ? 'passed' : 'failed')
  const verdict = picked?.right === true ? `You were right: ${picked.text}` : `You said: ${picked?.text ?? ''}`
  const whyWrong =
    picked?.right === true || picked?.why === undefined
      ? []
      : hangingIndent(`${MARGIN}  `, inlineRows(capitalise(picked.why), width, style))
  const right =
    picked?.right === true ? [] : hangingIndent(`${MARGIN}  `, inlineRows(`Right answer: ${correctTexts.join('; ')}`, width, style, 'bold'))
  const head = hangingIndent(
    `${MARGIN}${glyphFor(status?.sign ?? 'dot', style)} `,
    inlineRows(verdict, width, style, 'bold'),
    status?.tone ?? 'dim',
  )
  return [...head, ...whyWrong, ...right, ...why]
}

/**
 * Renders a question that is asked again at the end of the lesson because it was missed or skipped. Includes feedback on the last wrong
 * answer.
 */
export function retryQuestionRows(
  state: PlayState,
  { at, again }: Extract<PlayPhase, { kind: 'asking' }>,
  columns: number,
  style: Style,
): readonly StyledRow[] {
  const part = state.lesson.parts[at]
  const wrong = again?.wrong ?? null
  if (part?.kind !== 'predict') return []
  const reason = part.choices[wrong ?? -1]?.why
  const why = wrong === null ? null : `Not that one. ${reason === undefined ? 'The lesson above has the answer.' : capitalise(reason)}`
  return [
    [span(state.predictions.has(at) ? 'One question to try again' : 'One question from an earlier part', 'bold')],
    ...questionRows(state, at, true, wrong, columns, style),
    ...(why === null ? [] : hangingIndent(`${glyphFor('failed', style)} `, inlineRows(why, columns - 2, style), 'bad')),
  ]
}
