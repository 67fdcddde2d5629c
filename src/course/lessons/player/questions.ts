/** Handles a lesson's multiple-choice prediction questions: choice order, the final review of wrong answers, and the score. */
import type { Prediction } from '../../../language/lab-file/lab-file-types.ts'
import { seededRandom } from '../../../protocol/random.ts'
import type { PlayState } from './state.ts'

function questionsOf({ lesson }: Pick<PlayState, 'lesson'>): readonly { readonly at: number; readonly part: Prediction }[] {
  return [...lesson.parts.entries()].flatMap(([at, part]) => (part.kind === 'predict' ? [{ at, part }] : []))
}

/** Returns a question's choice indexes, shuffled so that students cannot memorise positions. When it is asked again, every choice moves. */
export function choiceOrder({ lesson, shuffle }: Pick<PlayState, 'lesson' | 'shuffle'>, at: number, isReview: boolean): readonly number[] {
  const part = lesson.parts[at]
  const indexes = part?.kind === 'predict' ? [...part.choices.keys()] : []
  if (shuffle === null) return indexes
  const random = seededRandom(`${shuffle}/${at}`)
  const first = random.shuffle(indexes)
  const rotation = isReview ? random.between(1, first.length - 1) : 0
  return [...first.slice(rotation), ...first.slice(0, rotation)]
}

export function isCorrectChoice({ choices }: Prediction, choice: number | undefined): boolean {
  return choices[choice ?? -1]?.right === true
}

/** Returns the next question to ask again at the end: one answered wrongly or skipped. Lessons without answers have none. */
export function nextReviewQuestion(state: PlayState): number | null {
  const { predictions, atLast } = state
  const due = questionsOf(state).find(
    ({ at, part }) => !atLast.has(at) && !isCorrectChoice(part, predictions.get(at)) && part.choices.some(({ right }) => right),
  )
  return due?.at ?? null
}

/** Counts the questions that the student has passed, and not answered in the final review either. */
export function countUnanswered(state: PlayState): number {
  const { predictions, atLast } = state
  return questionsOf(state).filter(({ at, part }) => part.choices[predictions.get(at) ?? atLast.get(at) ?? -1] === undefined).length
}

/** Returns the first question that a finished lesson still takes an answer to: one without its right answer, or a poll without any. */
export function openQuestion(state: PlayState): number | null {
  const { phase, predictions, atLast } = state
  if (phase.kind !== 'done') return null
  const open = questionsOf(state).find(({ at, part }) => {
    const choice = atLast.get(at) ?? predictions.get(at)
    return part.choices.some(({ right }) => right) ? !isCorrectChoice(part, choice) : choice === undefined
  })
  return open?.at ?? null
}

/** Whether the lesson can be handed in. */
export function isComplete(state: PlayState): boolean {
  return state.phase.kind === 'done' && countUnanswered(state) === 0
}

export function hasAnswers(state: PlayState): boolean {
  return questionsOf(state).some(({ part }) => part.choices.some(({ right }) => right))
}

/** Scores the lesson's questions: `right` counts those correct at the first try, and `learnt` those correct after the final review. */
export function predictionScore(state: PlayState): { readonly right: number; readonly learnt: number; readonly asked: number } {
  const questions = questionsOf(state)
  const { predictions, atLast } = state
  return {
    right: questions.filter(({ at, part }) => isCorrectChoice(part, predictions.get(at))).length,
    learnt: questions.filter(({ at, part }) => isCorrectChoice(part, atLast.get(at) ?? predictions.get(at))).length,
    asked: questions.length,
  }
}
