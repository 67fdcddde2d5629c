/** A card's lines while the lesson hides details. The page chooses between the two forms, since only it knows of "Show all controls". */
import type { ShownStep } from '../../lesson/lesson-view.ts'

export function briefLines(steps: readonly ShownStep[]): readonly ShownStep[] {
  return steps.flatMap((step): readonly ShownStep[] => {
    const { command, answer, briefAnswer, ...rest } = step
    if (step.isHousekeeping === true) return step.caption === undefined ? [] : [rest]
    return [briefAnswer === undefined ? step : { ...step, answer: briefAnswer }]
  })
}
