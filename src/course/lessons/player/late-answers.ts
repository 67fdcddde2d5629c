/** Places the answer of a background request where it arrived, so that the terminal and the page tell events in their order. */
import type { LateAnswer, PlayState, StepProgress } from './state.ts'
import { isCheckStep } from './step-display.ts'

/** Stands in for the answer in the line of a request that the lesson has not waited for. */
export const WAITS = 'waits'

export interface LateArrival {
  /** The index of the block during which the answer came. */
  readonly at: number
  readonly answer: LateAnswer
}

/** Call this when a step has just been answered. Returns null unless it is a background request, and a later step has begun. */
export function lateArrivalOf({ blocks }: PlayState, at: number, line: number): LateArrival | null {
  const step = blocks.get(at)?.steps.find((one) => one.line === line)
  if (step?.isBackground !== true || isCheckStep(step)) return null
  const hasBegun = ({ status }: StepProgress): boolean => status !== 'waiting'
  const latestAt = Math.max(...[...blocks].flatMap(([index, { steps }]) => (steps.some(hasBegun) ? [index] : [])))
  const afterLine = blocks.get(latestAt)?.steps.findLast(hasBegun)?.line ?? line
  return afterLine === line ? null : { at: latestAt, answer: { step, afterLine } }
}

/** Whether the step's own line says that it waits, and has no answer. */
export function isShownWaiting({ isBackground, isLate, status }: StepProgress): boolean {
  return isLate === true || (isBackground === true && status === 'running')
}

/** Returns the steps whose late answers follow this group of steps. */
export function answeredAfter(group: readonly StepProgress[], lateAnswers: readonly LateAnswer[] = []): readonly StepProgress[] {
  return lateAnswers.filter(({ afterLine }) => group.some(({ line }) => line === afterLine)).map(({ step }) => step)
}
