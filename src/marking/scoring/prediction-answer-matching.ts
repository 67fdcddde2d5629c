/** Compares a student's ticked prediction answers with the answer key. */

import { readMarkdown } from '../../language/lab-file/lab-file-splitter.ts'
import type { Prediction } from '../../language/lab-file/lab-file-types.ts'
import { readPrediction } from '../../language/lab-file/prediction-parser.ts'
import { normalizeForComparison } from '../../language/parser/unicode-normalizer.ts'
import type { AnswerKey } from '../answer-key.ts'
import { normaliseProse } from '../submissions/autocorrect-repair.ts'

/**
 * Maps each question of the answer key to the student's copy of it, in which the field `right` holds the choice that the student ticked.
 * Questions with the same text are matched by their order, and questions that the student reworded by their choices.
 */
export function matchPredictions(text: string, { predictions }: Pick<AnswerKey, 'predictions'>): ReadonlyMap<Prediction, Prediction> {
  const submitted = readMarkdown(text).flatMap((piece) =>
    piece.kind === 'fence' && piece.info.split(/\s+/)[0]?.toLowerCase() === 'predict' ? [readPrediction(piece, '', () => {}, true)] : [],
  )
  const found = new Map<Prediction, Prediction>()
  const all = [...predictions.values()].flat().sort((a, b) => a.line - b.line)
  for (const isSame of [sameQuestion, sameNormalisedQuestion, sameChoices]) {
    for (const asked of all.filter((one) => !found.has(one))) {
      const at = submitted.findIndex((one) => isSame(one, asked))
      const [answer] = at < 0 ? [] : submitted.splice(at, 1)
      if (answer !== undefined) found.set(asked, answer)
    }
  }
  return found
}

function sameQuestion(a: Prediction, b: Prediction): boolean {
  return normalizeForComparison(a.question) === normalizeForComparison(b.question)
}

function sameNormalisedQuestion(a: Prediction, b: Prediction): boolean {
  return normaliseProse(a.question) === normaliseProse(b.question)
}

function sameChoices(a: Prediction, b: Prediction): boolean {
  const texts = ({ choices }: Prediction): string => JSON.stringify(choices.map(({ text }) => normaliseProse(text)).sort())
  return a.choices.length > 0 && texts(a) === texts(b)
}

export function predictionCell(asked: readonly Prediction[], ticked: ReadonlyMap<Prediction, Prediction>): string {
  return asked.map((question) => describeAnswer(question, ticked.get(question))).join('; ')
}

function describeAnswer({ choices }: Prediction, answer: Prediction | undefined): string {
  if (answer === undefined) return 'missing'
  const unclear = answer.choices.find((choice) => choice.unclear !== undefined)?.unclear
  if (unclear !== undefined) return `unclear: a tick is [x], not [${unclear}]`
  const ticks = answer.choices.filter(({ right }) => right)
  if (ticks.length === 0) return 'not ticked'
  const chosen = ticks.flatMap(({ text }) => matchChoice(text, choices) ?? [])
  if (chosen.length < ticks.length) return 'wrong: not one of the choices'
  const right = choices.every((choice) => choice.right === chosen.includes(normalizeForComparison(choice.text)))
  return `${right ? 'right' : 'wrong'}: ${chosen.join(' and ')}`
}

/** Returns the key's wording of a ticked choice. An exact match is tried first, because two choices may differ only in case. */
function matchChoice(ticked: string, choices: Prediction['choices']): string | null {
  const texts = choices.map(({ text }) => normalizeForComparison(text))
  if (texts.includes(normalizeForComparison(ticked))) return normalizeForComparison(ticked)
  const [only = null, ...others] = texts.filter((text) => normaliseProse(text) === normaliseProse(ticked))
  return others.length === 0 ? only : null
}
