/** Parses `predict` blocks, the multiple-choice questions in lessons. */
import { parseQuizQuestion } from '../../util/markdown/quiz-question.ts'
import type { ProblemReporter } from './front-matter.ts'
import type { Fence } from './lab-file-splitter.ts'
import type { Prediction } from './lab-file-types.ts'

/**
 * Parses a `predict` block: a question, two or more choices (at least one correct), an optional `no:` line under each wrong choice, and a
 * `because:` explanation. In an `exercise` the student ticks the choice, so solution and explanation may be missing.
 */
export function readPrediction(fence: Fence, heading: string, report: ProblemReporter, exercise: boolean): Prediction {
  const prediction = parseQuizQuestion(fence.body, (index, problem) => report(fence.bodyLine + index, problem))
  const { choices } = prediction
  if (prediction.question === '') report(fence.line, 'this predict block has no question. Write one above the choices')
  if (choices.length < 2) report(fence.line, 'a prediction needs at least two choices, each on a line like - [ ] TEXT')
  if (!exercise && choices.length > 0 && !choices.some(({ right }) => right))
    report(fence.line, 'no choice is marked as correct; mark one with - [x]')
  if (!exercise && prediction.because === '') report(fence.line, 'a prediction must end with a line like "because: EXPLANATION"')
  return { kind: 'predict', line: fence.line, heading, ...prediction }
}
