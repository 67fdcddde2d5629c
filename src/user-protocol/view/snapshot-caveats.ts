/** The ways in which a snapshot of a live run can differ from what the simulator would show a rule. */
import type { SkipReason } from '../../protocol/display-types.ts'
import type { Id } from '../../protocol/public/types.ts'
import { MAX_RULE_EVENT_CHARS, MAX_RULE_EVENTS } from './rule-events.ts'
import type { RunMemory } from './run-memory.ts'

/** A rule that fails on data with a caveat is not violated, but skipped. */
export interface Caveat extends SkipReason {
  /** Whether the lab has put a plausible substitute in place of the missing data. A rule that holds on it counts as judged. */
  readonly hasSubstitute: boolean
}

export const NEVER_QUIET: SkipReason = { code: 'never-quiet', why: 'the processes never stood still long enough for a snapshot' }

/** The states of a snapshot held together at some moment, but the clocks at that moment are not known. */
export const READS_CLOCK = missing(
  'reads-clock',
  'the clocks of running processes cannot be read at one moment. Only "splitbrain sim" and "explore" have now and wall in world',
)

export function silent(id: Id): SkipReason {
  return { code: 'no-answer', why: `${id} does not answer` }
}

export const caveats = {
  tooLarge: (id: Id, maxChars: number) => missing('state-too-large', `the state of ${id} is over ${maxChars / 1e6} MB`),
  asleep: (id: Id) => substituted('asleep', `${id} sleeps, so its memory cannot be read`),
  unreadableDisk: (id: Id) => substituted('unreadable-disk', `${id} is down, and its disk cannot be read`),
  unpromisedCrash: (id: Id) => substituted('down', `${id} is down, and the protocol has faults.crash: false`),
  clientEnded: (id: Id) => substituted('client-ended', `the client ${id} has ended with its load, so its state is out of date`),
}

/** `revision` is that of the run's events at the moment of the snapshot. */
export function eventCaveatsOf({ ruleEvents, backlog, lossy, initialLogs }: RunMemory, type: string, revision: number): Caveat[] {
  const found: Caveat[] = []
  if (ruleEvents.droppedTypes.has(type))
    found.push(
      missing('too-many-events', `the run has over ${MAX_RULE_EVENTS} distinct events, or ${MAX_RULE_EVENT_CHARS / 1e6} MB of them`),
    )
  if (lossy !== null) found.push(missing('events-lost', `${lossy} emitted events faster than the lab could record them`))
  if (ruleEvents.revision !== revision) found.push({ ...NEVER_QUIET, hasSubstitute: false })
  if (backlog.suspect !== null)
    found.push(substituted('events-lost', `the last events of ${backlog.suspect} before a crash may be missing`))
  if (initialLogs.size > 0) found.push(substituted('resumed', 'the events of the earlier run are missing'))
  return found
}

function missing(code: SkipReason['code'], why: string): Caveat {
  return { code, why, hasSubstitute: false }
}

function substituted(code: SkipReason['code'], why: string): Caveat {
  return { code, why, hasSubstitute: true }
}
