/** Finds the violations of a recorded run: those of its result, and earlier ones, after which the run can be cut. */

import type { CheckLimits, Verdict } from '../../../checkers/checker.ts'
import { checkers } from '../../../checkers/registry.ts'
import type { LabEvent } from '../../../events/event-types.ts'
import { liveRuleName } from '../../../events/history-verdicts.ts'
import type { HistoryEvent } from '../../../history/event-types.ts'
import { fatalLineOf } from '../../../protocol/fatal-line.ts'
import { INVARIANTS_CHECK } from '../../../protocol/mode-checks.ts'
import { isVerdict } from '../../../report/recording/saved-result-schema.ts'
import type { SuiteResult } from '../../../report/result.ts'
import { byEvidence, CRASH, isLogged, LINEARIZABLE, type Violation, violationOf, violationsOf } from '../violation.ts'

/** The prefixes of the history that are checked double in length, from this many events up to the most that the live check covers. */
const FIRST_PREFIX = 64
const LAST_PREFIX = 20_000
const PREFIX_LIMITS: CheckLimits = { timeMs: 2_000, configurations: 200_000 }

type SavedChecks = Pick<SuiteResult, 'checks' | 'incidents'>

/** Returns the violations in the order in which to try them. */
export function recordedViolations(result: SavedChecks | null, events: readonly LabEvent[], history: readonly HistoryEvent[]): Violation[] {
  const reported = reportedViolations(result, events)
  const withEarlier = reported.flatMap((violation) => [...earlierOf(violation, events, history), violation])
  return byEvidence(withEarlier.map((violation) => ({ noticedMs: noticedMsOf(violation, events), ...violation })))
}

/** A lab's command `check` leaves its verdict only in the events. So does a session that still runs, or that was killed. */
function reportedViolations(result: SavedChecks | null, events: readonly LabEvent[]): Violation[] {
  const final = result === null ? [] : violationsOf(result)
  if (final.length > 0) return final
  const latest = new Map<string, Verdict>()
  for (const { type, name, verdict } of events)
    if (type === 'check' && isVerdict(verdict) && verdict.verdict === 'invalid') latest.set(String(name), verdict)
  return [...latest].map(([name, verdict]) => violationOf(name, verdict))
}

/** A verdict names one key or rule, which need not be the first that broke. */
function earlierOf(violation: Violation, events: readonly LabEvent[], history: readonly HistoryEvent[]): Violation[] {
  if (violation.check === LINEARIZABLE) return earliestInHistory(violation, history)
  if (violation.check !== INVARIANTS_CHECK) return []
  const first = events.find(({ type, rule }) => type === 'broken' && typeof rule === 'string' && rule !== liveRuleName(LINEARIZABLE))
  return first === undefined || first.rule === violation.kind ? [] : [{ ...violation, kind: String(first.rule), cause: null }]
}

/** A history is linearizable only if each of its prefixes is. */
function earliestInHistory(reported: Violation, history: readonly HistoryEvent[]): Violation[] {
  const reportedNs = reported.witness.at(-1)?.time ?? 0
  const before = history.filter(({ time }) => time < reportedNs).slice(0, LAST_PREFIX)
  for (let length = FIRST_PREFIX; length < 2 * before.length; length *= 2) {
    const verdict = checkers.get(LINEARIZABLE)?.check(before.slice(0, length), PREFIX_LIMITS)
    if (verdict?.verdict === 'invalid') return [{ ...violationOf(LINEARIZABLE, verdict), cause: reported.cause }]
  }
  return []
}

function noticedMsOf(violation: Violation, events: readonly LabEvent[]): number | undefined {
  const notice = noticeOf(violation, events)
  return notice === undefined ? undefined : notice.time / 1e6
}

/** Returns the event with which the lab noticed a violation while it ran. */
export function noticeOf(violation: Violation, events: readonly LabEvent[]): LabEvent | undefined {
  const { check, kind } = violation
  const isNotice = (event: LabEvent): boolean => {
    const { type, reason, rule } = event
    if (isLogged(violation)) return fatalLineOf(event)?.signature === kind
    if (check === CRASH) return type === 'exit' && reason === 'crashed'
    if (check === INVARIANTS_CHECK) return type === 'broken' && (rule === undefined || rule === kind)
    return type === 'always' && `always ${rule}` === check
  }
  return events.find(isNotice)
}
