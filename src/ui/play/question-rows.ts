/** A question of a lesson, and the answer to what was chosen. */
import type { Prediction } from '../../lab/language/lab-types.ts'
import { orderOf } from '../../lab/play/questions.ts'
import type { Phase, PlayState } from '../../lab/play/types.ts'
import { type Row, type Style, span } from '../style.ts'
import { hang, inlineRows } from './markdown-rows.ts'
import { blockLook, playSign } from './play-signs.ts'

/** Left of everything but headings. */
const MARGIN = '  '

export function predictionRows(state: PlayState, at: number, here: boolean, columns: number, style: Style): readonly Row[] {
  const chosen = state.predictions.get(at)
  // A question that was passed by on the way to another heading is nobody's.
  if (chosen === undefined && !here) return []
  return questionRows(state, at, false, chosen ?? null, columns, style)
}

/** `again`: it has come back, with its choices in another order. */
function questionRows(state: PlayState, at: number, again: boolean, chosen: number | null, columns: number, style: Style): readonly Row[] {
  const part = state.lesson.parts[at]
  if (part?.kind !== 'predict') return []
  const asked = again || chosen === null
  const question = hang(`${playSign('ask', style)} `, inlineRows(part.question, columns - 2, style, 'bold'), asked ? 'accent' : 'dim')
  const choices = orderOf(state, at, again).flatMap((i, shown) => {
    const mark = i === chosen ? playSign('here', style) : ' '
    const rows = inlineRows(part.choices[i]?.text ?? '', columns - 6, style, asked || i === chosen ? 'plain' : 'dim')
    return hang(`  ${mark}${shown + 1} `, rows, asked || i === chosen ? 'accent' : 'dim')
  })
  return [...question, ...choices]
}

export function answerRows({ choices, because }: Prediction, chosen: number, columns: number, style: Style): readonly Row[] {
  const rights = choices.flatMap(({ right, text }) => (right ? [text] : []))
  const said = choices[chosen]
  const width = columns - 4
  const why = because === '' ? [] : hang(`${MARGIN}  `, inlineRows(capital(because), width, style))
  if (rights.length === 0) return [...hang(`${MARGIN}  `, inlineRows(`You said: ${said?.text ?? ''}`, width, style)), ...why]
  const look = blockLook(said?.right === true ? 'passed' : 'failed')
  const verdict = said?.right === true ? `You were right: ${said.text}` : `You said: ${said?.text ?? ''}`
  const no = said?.right === true || said?.why === undefined ? [] : hang(`${MARGIN}  `, inlineRows(capital(said.why), width, style))
  const right = said?.right === true ? [] : hang(`${MARGIN}  `, inlineRows(`Right answer: ${rights.join('; ')}`, width, style, 'bold'))
  const head = hang(`${MARGIN}${playSign(look?.sign ?? 'dot', style)} `, inlineRows(verdict, width, style, 'bold'), look?.tone ?? 'dim')
  return [...head, ...no, ...right, ...why]
}

/** At the end of the lesson, for a first answer that was wrong or never given: the question, and why the newest answer is wrong too. */
export function againRows(
  state: PlayState,
  { at, again }: Extract<Phase, { kind: 'asking' }>,
  columns: number,
  style: Style,
): readonly Row[] {
  const part = state.lesson.parts[at]
  const wrong = again?.wrong ?? null
  if (part?.kind !== 'predict') return []
  const reason = part.choices[wrong ?? -1]?.why
  const why = wrong === null ? null : `Not that one. ${reason === undefined ? 'The lesson above has the answer.' : capital(reason)}`
  return [
    [span(state.predictions.has(at) ? 'One question comes back' : 'One question from an earlier part', 'bold')],
    ...questionRows(state, at, true, wrong, columns, style),
    ...(why === null ? [] : hang(`${playSign('failed', style)} `, inlineRows(why, columns - 2, style), 'bad')),
  ]
}

/** The first letter of a sentence; the name of a node or a client stays as it is. */
function capital(text: string): string {
  return /^[a-z]\d/.test(text) ? text : text.charAt(0).toUpperCase() + text.slice(1)
}
