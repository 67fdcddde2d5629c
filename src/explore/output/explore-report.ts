/** The summary of `splitbrain explore`: the first line of an incomplete search, and the result as JSON. */
import type { LabWarning } from '../../report/warning.ts'
import { exit } from '../../util/exit-code-table.ts'
import { plural } from '../../util/plural.ts'
import type { ExploreOutcome, IncompleteSearch } from '../explore.ts'

/** The output of `explore --json`. */
export interface ExploreReport {
  /** The command that wrote this result. */
  readonly kind: 'explore'
  /** The name of the mode. */
  readonly mode: string
  /** The deliberate bug, or `none`. */
  readonly bug: string
  /** The status, which agrees with the exit code. */
  readonly status: 'passed' | 'failed' | 'unknown'
  /** Whether the result is final for the bounds: a violation was found, or the rules were checked in all traces within them. */
  readonly complete: boolean
  /** Set if the search stopped before it had covered its bounds. `why` says so as text. */
  readonly incomplete?: IncompleteSearch & { readonly why: string }
  /** The rule that the shortest failing trace breaks, unless it shows a mistake in the protocol. */
  readonly rule?: string
  /** The warnings about a search without a violation. */
  readonly warnings?: readonly LabWarning[]
}

const STATUSES = new Map<number, ExploreReport['status']>([
  [exit.passed, 'passed'],
  [exit.failed, 'failed'],
])

export function describeIncomplete({ depth }: IncompleteSearch): string {
  return `The search is incomplete beyond ${plural(depth, 'step')}`
}

export function exploreReportOf(mode: string, bug: string, { code, failure, incomplete, warnings = [] }: ExploreOutcome): ExploreReport {
  return {
    kind: 'explore',
    mode,
    bug,
    status: STATUSES.get(code) ?? 'unknown',
    complete: incomplete === undefined,
    ...(incomplete !== undefined && { incomplete: { ...incomplete, why: describeIncomplete(incomplete) } }),
    ...(failure?.violation.kind === 'rule' && { rule: failure.violation.name }),
    ...(warnings.length > 0 && { warnings }),
  }
}
