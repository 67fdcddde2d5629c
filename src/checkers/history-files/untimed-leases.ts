/** Judges the locks of a history in which an entry has no time, so that nobody can tell whether a lease had ended. */
import type { BadHistory } from '../../history/bad-history-error.ts'
import type { DraftEvent } from '../../history/formats/normalization/event-order.ts'
import type { Verdict } from '../checker.ts'

/** Returns a verdict that holds whatever the times were, and otherwise throws `absentTime`. */
export function judgeUntimedLeases(
  events: readonly DraftEvent[],
  check: (events: readonly DraftEvent[]) => Verdict,
  absentTime: BadHistory,
): Verdict {
  const ifNoLeaseEnds = check(events.map((event) => ({ ...event, time: 0 })))
  if (ifNoLeaseEnds.verdict !== 'invalid') return ifNoLeaseEnds
  const ifAnyLeaseMayEnd = check(events.map(withoutDuration))
  if (ifAnyLeaseMayEnd.verdict === 'invalid') return ifAnyLeaseMayEnd
  throw absentTime
}

function withoutDuration(event: DraftEvent): DraftEvent {
  return event.f === 'lock' || event.f === 'renew' ? { ...event, value: null } : event
}
