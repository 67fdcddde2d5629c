/** Turns an answer key into a student handout: removes solutions (keeping the teacher's comments), prediction answers and hidden checks. */

import { exerciseFences, parseExerciseFence } from '../course/exercise-block-finder.ts'
import { replaceFenceBodies } from '../course/lessons/handout-filling.ts'
import { statedBestOf } from '../language/challenge/rules-parser.ts'
import { parseCheckboxChoice, parseWrongReason, withoutTick } from '../util/markdown/checkbox-choice.ts'
import { splitLines } from '../util/markdown/front-matter.ts'

export function makeHandout(text: string): string {
  // In an exercise, a todo's comments are instructions. In a challenge, they explain the solution.
  const isChallenge = statedBestOf(text) !== undefined
  return replaceFenceBodies(removeHiddenChecks(text), (fence) => {
    const { body, info } = fence
    if (parseExerciseFence(fence)?.kind === 'todo') return isChallenge ? [] : body.filter((line) => /^\s*>\s*#/.test(line))
    if (info.split(/\s+/)[0] !== 'predict') return body
    const end = body.findIndex((line) => /^\s*because:/i.test(line))
    return removeChoiceReasons(body.slice(0, end < 0 ? body.length : end)).map(withoutTick)
  })
}

export function removeHiddenChecks(text: string): string {
  const hidden = exerciseFences(text).filter((one) => one.hidden)
  if (hidden.length === 0) return text
  const lines = splitLines(text)
  for (const { fence } of [...hidden].reverse()) lines.splice(fence.line - 1, fence.body.length + (fence.closed ? 2 : 1))
  return lines.join('\n')
}

/** Removes from a multiple-choice question the explanations under wrong choices, which would reveal the right answer. */
function removeChoiceReasons(lines: readonly string[]): readonly string[] {
  let inReason = false
  return lines.filter((line) => {
    inReason = parseCheckboxChoice(line) === null && (inReason || parseWrongReason(line) !== null)
    return !inReason
  })
}
