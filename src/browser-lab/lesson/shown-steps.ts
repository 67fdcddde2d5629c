/** Chooses what a card shows of a block: the commands with their answers, and the captions of its checks. */
import { answeredAfter, isShownWaiting, WAITS } from '../../course/lessons/player/late-answers.ts'
import { initialSteps } from '../../course/lessons/player/reducer.ts'
import type { BlockProgress, PlayState, StepProgress, Variables } from '../../course/lessons/player/state.ts'
import { groupSteps, isCheckStep, shortAnswerOf } from '../../course/lessons/player/step-display.ts'
import type { LabBlock } from '../../language/lab-file/lab-file-types.ts'
import { briefAnswerOf, isHousekeeping } from './brief-steps.ts'
import { withoutTimeout, withValues } from './command-text.ts'
import type { LineId, ShownStep } from './lesson-view.ts'
import type { RichText } from './rich-text.ts'

/** A timeout matters to the student only if it expires. */
export function shownCommand({ command, facts, variables }: StepProgress, current: Variables): string {
  const hasExpired = facts?.status === 'unknown' || facts?.status === 'fail'
  return withValues(hasExpired ? command : withoutTimeout(command), variables ?? current)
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
  block: LabBlock,
  { steps, lateAnswers }: Pick<BlockProgress, 'steps' | 'lateAnswers'>,
  variables: Variables,
  inline: (markdown: string) => RichText,
): readonly ShownStep[] {
  const answered = (step: StepProgress): ShownStep => {
    const answer = shortAnswerOf(step).join('\n') || (step.status === 'passed' ? 'ok' : '')
    const briefAnswer = step.status === 'passed' && step.facts !== undefined ? briefAnswerOf(step.facts, answer) : answer
    return { status: step.status, command: shownCommand(step, variables), answer, briefAnswer }
  }
  const waiting = (step: StepProgress): ShownStep => ({
    status: step.status === 'running' ? 'running' : 'passed',
    command: shownCommand(step, variables),
    answer: WAITS,
    late: 'request',
  })
  const lineOf = (group: readonly StepProgress[]): ShownStep | null => {
    const [first] = group
    if (first === undefined || first.status === 'waiting') return null
    const caption = first.says !== undefined && first.yours !== true && { caption: inline(first.says) }
    if (!isCheckStep(first))
      return {
        ...(isShownWaiting(first) ? waiting(first) : answered(first)),
        ...caption,
        ...(isHousekeeping(first, block) && { isHousekeeping: true }),
      }
    const failed = group.find(({ status }) => status === 'failed')
    if (failed !== undefined) return { ...answered(failed), ...caption }
    return caption ? { status: group.every(({ status }) => status === 'passed') ? 'passed' : 'running', ...caption } : null
  }
  return groupSteps(steps, false).flatMap((group): readonly ShownStep[] => {
    const line = lineOf(group)
    const answers = answeredAfter(group, lateAnswers).map(
      (step): ShownStep => ({ ...answered(step), id: answerIdOf(step), late: 'answer' }),
    )
    return line === null ? answers : [{ ...line, id: lineIdOf(group) }, ...answers]
  })
}

/** A group of checks is named by its last step, after which its claim holds. */
export function lineIdOf(group: readonly Pick<StepProgress, 'line'>[]): LineId {
  return `${group.at(-1)?.line ?? 0}`
}

export function answerIdOf({ line }: StepProgress): LineId {
  return `${line} answer`
}
