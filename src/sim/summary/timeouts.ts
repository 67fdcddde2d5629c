/** Finds the timeouts of a run: the timers that a server set as it sent to another server, and that later fired. */
import type { Step } from '../../events/step-types.ts'
import { isClient } from '../../protocol/endpoint-ids.ts'

export interface Timeout {
  readonly setIn: Step
  /** A step, or a handler of the recovery phase. */
  readonly firedIn: Step
}

/**
 * `steps` begins with the starts, and ends with the handlers of the recovery phase. A timer does not count if it was already pending, or
 * is set again as it fires, as that of a heartbeat or an election is.
 */
export function findTimeouts(steps: readonly Step[]): Timeout[] {
  return steps.flatMap((setIn, at) => {
    const { process, kind, sent, timers = [] } = setIn
    if (process === null || isClient(process) || kind === 'start' || sent.every(({ to }) => isClient(to))) return []
    const isOwn = (step: Step): boolean => step.process === process && step.kind !== 'network'
    const previous = steps.slice(0, at).findLast(isOwn)
    return timers.flatMap(({ name }) => {
      const isPending = (step: Step | undefined): boolean => step?.timers?.some((timer) => timer.name === name) === true
      if (isPending(previous)) return []
      const fires = ({ handlers }: Step): boolean => handlers.some(({ input, timer }) => input === 'timer' && timer === name)
      // A handler of the recovery phase is recorded only as the next one begins, whose own timer may then be gone already.
      const isCancelled = (step: Step): boolean => step.kind !== 'recover' && !isPending(step)
      const end = steps.slice(at + 1).find((step) => isOwn(step) && (fires(step) || isCancelled(step)))
      return end !== undefined && fires(end) && !isPending(end) ? [{ setIn, firedIn: end }] : []
    })
  })
}
