/** What a run has violated, in a form that tells whether another run fails for the same reason. */
import type { Verdict } from '../../checkers/checker.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import { exitOfSuite, unexplainedIncidents } from '../../report/exit-codes.ts'
import type { SuiteResult } from '../../report/result.ts'
import { exit } from '../../util/exit-code-table.ts'

export const CRASH = 'crash'
/** In events, of which an operation has two. */
const SHORT_WITNESS = 8

export interface Violation {
  /** The name of a check or an `always` rule, or `CRASH` for a process that ended by itself. */
  readonly check: string
  readonly why: string
  /** The setting or deliberate bug that explains it. */
  readonly cause: string | null
  readonly witness: readonly HistoryEvent[]
}

export function violationOf(check: string, { why, responsible, witness }: Verdict): Violation {
  return { check, why, witness, cause: responsible?.name ?? null }
}

/** Returns the violations that fail the lab, ordered by `byEvidence`. */
export function violationsOf(result: Pick<SuiteResult, 'checks' | 'incidents'>): Violation[] {
  const ofChecks = result.checks.flatMap((check) => (check.verdict === 'invalid' && !check.passed ? violationOf(check.name, check) : []))
  const crashes = unexplainedIncidents(result).filter(({ kind }) => kind === 'death')
  return byEvidence([...ofChecks, ...crashes.map(({ text }) => ({ check: CRASH, why: text, cause: null, witness: [] }))])
}

/** Whether the lab's last cluster has a violation, and its run folder the record of it. */
export function isShrinkable(result: SuiteResult): boolean {
  const failsAtCheck = exitOfSuite(result) === exit.failed && result.verdicts.some(({ verdict }) => verdict === 'invalid')
  return result.folder !== null && result.cut !== 'interrupted' && (violationsOf(result).length > 0 || failsAtCheck)
}

/** The shortest witness comes first, since it says best which requests matter. Among short ones `linearizable` leads, whose witness ends in a client's own read. */
export function byEvidence(violations: readonly Violation[]): Violation[] {
  const rankOf = ({ check, witness }: Violation): number =>
    witness.length === 0 ? Number.MAX_SAFE_INTEGER : check === 'linearizable' && witness.length <= SHORT_WITNESS ? 0 : witness.length
  return violations.toSorted((a, b) => rankOf(a) - rankOf(b))
}

export function isSameViolation(a: Violation, b: Violation): boolean {
  return a.check === b.check && a.cause === b.cause && kindOf(a) === kindOf(b)
}

/** Returns the words with which an explanation names its kind, such as `Stale read of key`, without ids, keys and numbers. */
function kindOf({ check, why }: Violation): string {
  const [first = '', ...others] = why.split(': ')
  const clause = check === CRASH ? others.join(' ') : others.length === 0 ? '' : first.replace(/ key .*/, '')
  return clause.replace(/"[^"]*"|\S*\d\S*/g, '').replace(/s\b|\s+/g, '')
}
