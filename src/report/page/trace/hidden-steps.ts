/** Decides which steps and messages of a trace are hidden until the reader asks for the routine ones. */
import type { Trace, TraceMessage } from '../../recording/trace-model.ts'

/** Returns for each step whether it is hidden at first. A routine step stays if it sends a message that a shown step receives. */
export function hiddenSteps({ steps, messages }: Trace): readonly boolean[] {
  const hidden = steps.map(({ isRoutine, mark }) => isRoutine === true && mark === undefined)
  const byEndStep = Map.groupBy(messages, ({ endStep }) => endStep)
  // The loop goes backwards, because a step that it shows may have received a message from a still earlier one.
  for (let at = steps.length - 1; at >= 0; at--) {
    if (hidden[at]) continue
    for (const { sentStep, isRoutine } of byEndStep.get(at) ?? []) {
      if (sentStep !== null && !isRoutine) hidden[sentStep] = false
    }
  }
  return hidden
}

export function isHiddenMessage({ isRoutine, sentStep, endStep }: TraceMessage, hidden: readonly boolean[]): boolean {
  const isHiddenStep = (at: number | null): boolean => at !== null && hidden[at] === true
  return isRoutine === true || isHiddenStep(sentStep) || isHiddenStep(endStep)
}
