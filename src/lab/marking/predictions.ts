/** What a student ticked, beside what the key says. */
import type { Prediction } from '../language/lab-types.ts'
import { readMarkdown } from '../language/markdown.ts'
import { asSeen } from '../language/plain-line.ts'
import { readPrediction } from '../language/predict.ts'
import type { Key } from './key.ts'
import { asMeant } from './word-processor.ts'

/**
 * By question of the key; what is asked again in the same words has the next answer to them. A question that was put in other words since the
 * handout was made is known by its choices. A tick is a choice that is `right`.
 */
export function tickedIn(text: string, { predictions }: Pick<Key, 'predictions'>): ReadonlyMap<Prediction, Prediction> {
  const given = readMarkdown(text).flatMap((piece) =>
    piece.kind === 'fence' && piece.info.split(/\s+/)[0]?.toLowerCase() === 'predict' ? [readPrediction(piece, '', () => {}, true)] : [],
  )
  const found = new Map<Prediction, Prediction>()
  const all = [...predictions.values()].flat().sort((a, b) => a.line - b.line)
  for (const isSame of [sameQuestion, sameWords, sameChoices]) {
    for (const asked of all.filter((one) => !found.has(one))) {
      const at = given.findIndex((one) => isSame(one, asked))
      const [answer] = at < 0 ? [] : given.splice(at, 1)
      if (answer !== undefined) found.set(asked, answer)
    }
  }
  return found
}

function sameQuestion(a: Prediction, b: Prediction): boolean {
  return asSeen(a.question) === asSeen(b.question)
}

function sameWords(a: Prediction, b: Prediction): boolean {
  return asMeant(a.question) === asMeant(b.question)
}

function sameChoices(a: Prediction, b: Prediction): boolean {
  const texts = ({ choices }: Prediction): string => JSON.stringify(choices.map(({ text }) => asMeant(text)).sort())
  return a.choices.length > 0 && texts(a) === texts(b)
}

/** `right: the third`; several questions stand side by side. */
export function predictionCell(asked: readonly Prediction[], ticked: ReadonlyMap<Prediction, Prediction>): string {
  return asked.map((question) => answerTo(question, ticked.get(question))).join('; ')
}

function answerTo({ choices }: Prediction, answer: Prediction | undefined): string {
  if (answer === undefined) return 'missing'
  const unclear = answer.choices.find((choice) => choice.unclear !== undefined)?.unclear
  if (unclear !== undefined) return `unclear: a tick is [x], not [${unclear}]`
  const ticks = answer.choices.filter(({ right }) => right)
  if (ticks.length === 0) return 'not ticked'
  const chosen = ticks.flatMap(({ text }) => choiceFor(text, choices) ?? [])
  if (chosen.length < ticks.length) return 'wrong: not one of the choices'
  const right = choices.every((choice) => choice.right === chosen.includes(asSeen(choice.text)))
  return `${right ? 'right' : 'wrong'}: ${chosen.join(' and ')}`
}

/** In the words of the key. Two choices may differ in a capital alone: then only the very same letters say which is meant. */
function choiceFor(ticked: string, choices: Prediction['choices']): string | null {
  const texts = choices.map(({ text }) => asSeen(text))
  if (texts.includes(asSeen(ticked))) return asSeen(ticked)
  const [only = null, ...others] = texts.filter((text) => asMeant(text) === asMeant(ticked))
  return others.length === 0 ? only : null
}
