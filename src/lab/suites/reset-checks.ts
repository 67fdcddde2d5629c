/** Judges the history of a cluster that `reset` is about to replace, since the final checks see only the last cluster. */

import type { Verdict } from '../../checkers/checker.ts'
import { hasAcknowledgedOperation } from '../../history/final-reads.ts'
import { INVARIANTS_CHECK } from '../../protocol/mode-checks.ts'
import type { CommandScope } from '../commands/command-context.ts'
import { executeRecover } from '../commands/faults/recover-command.ts'
import { endOpenTransactions } from '../commands/transactions/open-transactions.ts'
import { checksInUse, judgeUnrecorded, judgeWithoutReads } from '../expect/checks/check-runner.ts'
import { withFinalDrain } from '../expect/checks/final-drain.ts'
import { withStallCheck } from '../expect/checks/stalled-work.ts'
import type { Run } from '../run/run.ts'
import { CHECK_TIMEOUT_MS, withTimeout } from './final-checks.ts'

/**
 * Warns about a violation that the lab has not asserted, and returns what was left unjudged, one clause each. A violation is no failure,
 * because labs lose data on purpose and then reset. Only a strict lab pays for a recovery, which the final reads need after a fault.
 */
export async function judgeBeforeReset(scope: CommandScope): Promise<readonly string[]> {
  const { run, session, signal, line } = scope
  if (run.load.running) await run.load.stop()
  const names = checksInUse(run).filter((name) => name !== INVARIANTS_CHECK || run.options.bug === 'none')
  const hasSeenViolation = [...withStallCheck(run, names)].some((name) => run.checked.get(name)?.verdict.verdict === 'invalid')
  if (hasSeenViolation || !hasAcknowledgedOperation(run.history.settle())) return []
  const hasFaults = (): boolean => run.chaos !== null || run.faults().length > 0
  if (hasFaults()) await executeRecover(scope)
  const canRead = true
  if (canRead) await endOpenTransactions(run)
  const where = `before the reset${line === undefined ? '' : ` in line ${line}`}`
  const unjudged = canRead ? [] : [`the writes ${where}: a fault was still active, so they were not read again`]
  for (const name of withStallCheck(run, names)) {
    const work = canRead ? withFinalDrain(run, () => judgeUnrecorded(run, name)) : judgeAsRecorded(run, name)
    const verdict = await withTimeout(run.clock, CHECK_TIMEOUT_MS * session.patience, signal, work)
    if (signal.aborted) break
    if (verdict?.verdict === 'invalid') {
      const message = `before this reset, ${name} is invalid: ${verdict.why}. If you intend that, put "expect not ${name}" before the reset`
      session.warn({ code: 'violation-before-reset', message, ...(line !== undefined && { line }) })
      break
    }
    if (canRead && verdict?.verdict !== 'valid') unjudged.push(`${name} ${where}: ${verdict?.why ?? 'no verdict in time'}`)
    else if (verdict?.verdict === 'valid' && verdict.notRuledOut !== undefined) unjudged.push(`${name} ${where}: ${verdict.notRuledOut}`)
  }
  return unjudged
}

/** Returns null unless the recorded operations alone decide the check. A write that a read missed may be on a node that is down. */
async function judgeAsRecorded(run: Run, name: string): Promise<Verdict | null> {
  const verdict = await judgeWithoutReads(run, name)
  return verdict?.missed === true ? null : verdict
}
