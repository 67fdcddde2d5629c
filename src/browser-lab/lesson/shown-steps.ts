/** Chooses what a card shows of a block: the commands with their answers, and the captions of its checks. */
import { initialSteps } from '../../course/lessons/player/reducer.ts'
import type { PlayState, StepProgress, Variables } from '../../course/lessons/player/state.ts'
import { groupSteps, isCheckStep, shortAnswerOf } from '../../course/lessons/player/step-display.ts'
import type { ShownStep } from './lesson-view.ts'
import type { RichText } from './rich-text.ts'

/** A `$` that names no variable stays as it is. */
export function withValues(text: string, variables: Variables): string {
  return text.replace(/\$([A-Za-z_]\w*)/g, (reference, name: string) => variables.get(name) ?? reference)
}

/** A lab sets long timeouts for slow machines. They matter to the student only if they expire. */
export function shownCommand({ command, answer, variables }: StepProgress, current: Variables): string {
  const hasExpired = /^(?:unknown|fail)\b/.test(answer[0] ?? '')
  return withValues(hasExpired ? command : command.replace(/ timeout=\w+(?=[^"']*$)/, ''), variables ?? current)
}

/** Returns the command that the student is asked to give now, if there is one. */
export function pendingTask({ phase, lesson }: PlayState): StepProgress | undefined {
  if (phase.kind !== 'ready' && phase.kind !== 'turn') return undefined
  const steps = initialSteps(lesson.parts[phase.at])
  const step = phase.kind === 'turn' ? steps.find(({ line }) => line === phase.line) : steps[0]
  return step?.yours === true ? step : undefined
}

/** A step appears when it begins, so that no caption gives a result away. */
export function shownSteps(
  steps: readonly StepProgress[],
  variables: Variables,
  inline: (markdown: string) => RichText,
): readonly ShownStep[] {
  const commandOf = (step: StepProgress): ShownStep => ({
    status: step.status,
    command: shownCommand(step, variables),
    answer: shortAnswerOf(step).join('\n') || (step.status === 'passed' ? 'ok' : ''),
  })
  return groupSteps(steps, false).flatMap((group): readonly ShownStep[] => {
    const [first] = group
    if (first === undefined || first.status === 'waiting') return []
    const caption = first.says !== undefined && first.yours !== true && { caption: inline(first.says) }
    if (!isCheckStep(first)) return [{ ...commandOf(first), ...caption }]
    const failed = group.find(({ status }) => status === 'failed')
    if (failed !== undefined) return [{ ...commandOf(failed), ...caption }]
    return caption ? [{ status: group.every(({ status }) => status === 'passed') ? 'passed' : 'running', ...caption }] : []
  })
}
