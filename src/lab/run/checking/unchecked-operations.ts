/** Tracks the latest verdict of each check, and how many later operations it does not cover. */

import type { Verdict } from '../../../checkers/checker.ts'
import { withLeftOut } from '../../../checkers/scope.ts'
import { isSyntheticAt } from '../../../history/earlier-run-writes.ts'
import type { EventColumns } from '../../../history/event-columns.ts'
import { NOTHING_LOST, WRITE } from '../../../models/id-workload.ts'
import type { Mode } from '../../../protocol/mode.ts'
import type { CheckResult } from '../../../report/result.ts'
import { builtInCheckOf } from './built-in-check.ts'

export interface TimedVerdict {
  readonly verdict: Verdict
  /** The verdict covers the history up to this time, on the run's clock. */
  readonly atNs: number
}

export interface VerdictCoverage {
  readonly name: string
  readonly verdict: Verdict['verdict']
  readonly atNs: number
  /** Number of operations invoked or completed after the verdict. */
  readonly since: number
  readonly expected?: boolean
}

export function verdictCoverageOf(
  checked: ReadonlyMap<string, TimedVerdict>,
  history: EventColumns,
  mode: Pick<Mode, 'checks'>,
): readonly VerdictCoverage[] {
  return [...checked].map(([name, { verdict, atNs }]) => ({
    name,
    verdict: verdict.verdict,
    atNs,
    since: operationsSince(history, atNs, name, mode),
  }))
}

/**
 * Converts each check's latest verdict to a result of the session. A violation stands, but `valid` becomes `unknown` if operations ran
 * after the check.
 */
export function sessionChecks(
  checked: ReadonlyMap<string, TimedVerdict>,
  history: EventColumns,
  mode: Pick<Mode, 'checks'>,
): readonly CheckResult[] {
  return [...checked].map(([name, { verdict, atNs }]): CheckResult => {
    const since = operationsSince(history, atNs, name, mode)
    const unchecked = since === 1 ? '1 operation since then was' : `${since} operations since then were`
    const leftOut = since === 0 ? [] : [`the check last ran at ${Math.round(atNs / 1e9)} s, and ${unchecked} not checked`]
    const latest = withLeftOut(verdict, leftOut)
    return { ...latest, name, passed: latest.verdict === 'valid' }
  })
}

/** Counts operations invoked or completed after `atNs`, excluding the final reads of checks and indeterminate completions. */
function operationsSince(history: EventColumns, atNs: number, check: string, mode: Pick<Mode, 'checks'>): number {
  // The checker of a store does not judge a protocol's own operations, but its guarantees and history rules do.
  const judgesOwn = builtInCheckOf(mode, check)?.of === undefined
  const completedProcesses = new Set<number>()
  let count = 0
  for (let at = history.length - 1; at >= 0; at--) {
    if (history.timeAt(at) <= atNs) break
    const isJudged = history.isDataAt(at) || (check === NOTHING_LOST && history.fAt(at) === WRITE)
    // No checker covers administrative operations, so skip them.
    if (isSyntheticAt(history, at) || (judgesOwn ? history.isAdministrationAt(at) : !isJudged)) continue
    const [type, process] = [history.typeAt(at), history.processAt(at)]
    if (type === 'invoke') {
      count++
      completedProcesses.delete(process)
    } else if (type !== 'info') completedProcesses.add(process)
  }
  return count + completedProcesses.size
}
