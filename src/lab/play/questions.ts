/** The questions of a lesson: in which order their choices stand, which are asked again at its end, and how many are right at last. */
import { seeded } from '../../machine/random.ts'
import type { Prediction } from '../language/lab-types.ts'
import type { PlayState } from './types.ts'

function questionsOf({ lesson }: Pick<PlayState, 'lesson'>): readonly { readonly at: number; readonly part: Prediction }[] {
  return [...lesson.parts.entries()].flatMap(([at, part]) => (part.kind === 'predict' ? [{ at, part }] : []))
}

/** The places of the choices as they are shown, so that nobody learns numbers by heart. When a question comes back, each choice has another place. */
export function orderOf({ lesson, shuffle }: Pick<PlayState, 'lesson' | 'shuffle'>, at: number, again: boolean): readonly number[] {
  const part = lesson.parts[at]
  const places = part?.kind === 'predict' ? [...part.choices.keys()] : []
  if (shuffle === null) return places
  const random = seeded(`${shuffle}/${at}`)
  const first = random.shuffle(places)
  const by = again ? random.between(1, first.length - 1) : 0
  return [...first.slice(by), ...first.slice(0, by)]
}

export function isRight({ choices }: Prediction, choice: number | undefined): boolean {
  return choices[choice ?? -1]?.right === true
}

/**
 * The first that was answered wrongly and has not come back yet, or that the way to a later heading passed by: else a lesson that was played in two
 * parts could not be learnt. A handout does not say what is right, so its questions are asked once.
 */
export function dueAgain(state: PlayState): number | null {
  const { predictions, atLast } = state
  const due = questionsOf(state).find(
    ({ at, part }) => !atLast.has(at) && !isRight(part, predictions.get(at)) && part.choices.some(({ right }) => right),
  )
  return due?.at ?? null
}

/** A handout has no ticks. */
export function knowsAnswers(state: PlayState): boolean {
  return questionsOf(state).some(({ part }) => part.choices.some(({ right }) => right))
}

/** `right`: at the first answer. `learnt`: at the last one. */
export function answersOf(state: PlayState): { readonly right: number; readonly learnt: number; readonly asked: number } {
  const questions = questionsOf(state)
  const { predictions, atLast } = state
  return {
    right: questions.filter(({ at, part }) => isRight(part, predictions.get(at))).length,
    learnt: questions.filter(({ at, part }) => isRight(part, atLast.get(at) ?? predictions.get(at))).length,
    asked: questions.length,
  }
}
