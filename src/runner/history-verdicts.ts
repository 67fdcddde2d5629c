/** Judges the whole history of a lab's last cluster, for the tables that compare runs. These verdicts decide no exit code. */

import { checkCatalog } from '../checkers/catalog.ts'
import type { Verdict } from '../checkers/checker.ts'
import { findModeCheck } from '../lab/checks/mode-checks.ts'
import { checksInUse, judgeWithoutReads, withCaveat } from '../lab/expect/check-runner.ts'
import { checkPolicyOf } from '../lab/run/check-policy.ts'
import { sessionChecks, type TimedVerdict } from '../lab/run/checking/unchecked-operations.ts'
import type { Run } from '../lab/run/run.ts'
import { namedVerdict } from '../report/caveats.ts'
import type { NamedVerdict } from '../report/result.ts'
import { CHECK_TIMEOUT_MS, withTimeout } from './check-timeout.ts'

const LINEARIZABLE = 'linearizable'

export interface HistoryJudgement {
  readonly finalChecks: readonly NamedVerdict[]
  /** Whether to judge linearizability although neither the lab nor its mode checks it. */
  readonly addsLinearizable: boolean
  readonly signal: AbortSignal
}

/** Checks of node state are left out, since they describe only a moment. */
export async function judgeWholeHistory(
  run: Run,
  { finalChecks, addsLinearizable, signal }: HistoryJudgement,
): Promise<readonly NamedVerdict[]> {
  const latest = sessionChecks(run.record.checked, run.history.settle(), run.mode).filter(
    ({ name }) => findModeCheck(run, name)?.reads !== 'states',
  )
  const verdicts = new Map(latest.map((check) => [check.name, namedVerdict(check.name, check)]))
  const judgesKeys = checksInUse(run).some((name) => checkCatalog.get(name)?.of === 'keys')
  for (const name of new Set([...verdicts.keys(), ...(addsLinearizable && judgesKeys ? [LINEARIZABLE] : [])])) {
    if (verdicts.get(name)?.verdict === 'invalid' || finalChecks.some((check) => check.name === name)) continue
    const verdict = await judgeAgain(run, name, signal)
    if (verdict === null) continue
    verdicts.set(name, namedVerdict(name, verdict))
    run.record.checked.set(name, { atNs: run.clock.nowNs(), verdict })
    // The report draws the verdict and its proof from this event.
    run.events.emit('check', undefined, { name, verdict })
  }
  return [...verdicts.values()]
}

/** Returns the verdict of `nothing-lost` on the whole history, or null. With `mayRead`, it runs the check in a mode that has not. */
export async function judgeFinalLosses(run: Run, mayRead: boolean, signal: AbortSignal): Promise<TimedVerdict | null> {
  const { currentLossVerdict, hasKeyValueHistory, judgeLosses } = await import('../lab/expect/figures/data-findings.ts')
  const current = currentLossVerdict(run)
  if (current !== null || !mayRead || signal.aborted || !hasKeyValueHistory(run)) return current
  return withTimeout(run.clock, CHECK_TIMEOUT_MS * run.options.patience, signal, judgeLosses(run, checkPolicyOf(run.options)))
}

/** Sends no request, since a fault may still be in force. Returns null for a check that cannot decide without its final reads. */
async function judgeAgain(run: Run, name: string, signal: AbortSignal): Promise<Verdict | null> {
  const { wantsReads = 'unread-keys' } = checkCatalog.get(name) ?? {}
  if (wantsReads !== 'unread-keys' || signal.aborted) return null
  const verdict = await withTimeout(run.clock, CHECK_TIMEOUT_MS * run.options.patience, signal, judgeWithoutReads(run, name))
  return verdict === null ? null : withCaveat(verdict, (await run.driver.verdictCaveat?.()) ?? null)
}
