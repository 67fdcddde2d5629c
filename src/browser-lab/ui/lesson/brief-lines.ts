/** A card's lines while the lesson hides details. The page chooses between the two forms, since only it knows of "Show all controls". */
import type { LessonView, ShownStep } from '../../lesson/lesson-view.ts'

export function briefLines(steps: readonly ShownStep[]): readonly ShownStep[] {
  return steps.flatMap((step): readonly ShownStep[] => {
    const { command, answer, briefAnswer, ...rest } = step
    if (step.isHousekeeping === true) return step.caption === undefined ? [] : [rest]
    return [briefAnswer === undefined ? step : { ...step, answer: briefAnswer }]
  })
}

/** Returns the card's last commands up to the moment that the picture shows. */
export function linesOfPicture({ steps = [], shownLine }: Pick<LessonView, 'steps' | 'shownLine'>, count: number): readonly ShownStep[] {
  const end = steps.findIndex(({ id }) => id === shownLine)
  const shown = briefLines(end < 0 ? steps : steps.slice(0, end + 1))
  return shown.filter(({ command, answer = '' }) => command !== undefined && !answer.includes('\n')).slice(-count)
}
