/** A timeout that a test has recorded as `fail` makes a correct system look wrong. The error's words cannot tell, so the verdict advises. */
import type { HistoryEvent } from '../../history/event-types.ts'
import { isFromLab } from '../../history/process-label.ts'
import type { Verdict } from '../checker.ts'

const ADVICE =
  'The type "fail" says that an operation certainly had no effect. Record a timeout, or any unknown outcome, as "info" (:info in EDN)'
const READS: ReadonlySet<string> = new Set(['read', 'get', 'dequeue'])

/** Whether the event is another tool's `fail` of a write, without a sign that the store has answered. */
export function mayBeTimeout(event: Omit<HistoryEvent, 'was'> & { readonly was?: unknown }): boolean {
  return event.type === 'fail' && !READS.has(event.f) && event.was === undefined && event.served === undefined && !isFromLab(event)
}

export function withFailAdvice(verdict: Verdict): Verdict {
  return { ...verdict, why: `${verdict.why}. ${ADVICE}` }
}

export function witnessRestsOnFail({ verdict, witness }: Verdict): boolean {
  return verdict === 'invalid' && witness.some(mayBeTimeout)
}
