/**
 * Decides whether the rounds of a user's protocol have judged anything. A round's own claims only ask that requests end. Its result cannot
 * show whether a handler called `me.assert`, or whether a rule read any data, so the simulator answers that.
 */

import { setImmediate as nextTask } from 'node:timers/promises'
import { exitOfSuite } from '../../report/exit-codes.ts'
import { NOTHING_JUDGED } from '../../report/protocol-warnings.ts'
import type { SuiteResult } from '../../report/result.ts'
import { simulate } from '../../sim/simulate.ts'
import { exit } from '../../util/exit-code-table.ts'
import { type ProtocolOptions, simulatedProtocol } from './protocol-timeouts.ts'

/** The first seed answers for most protocols. The others are for an assertion or an event that needs a fault. */
const MAX_SEEDS = 20

/** `unknown`: the simulator could not run some seed to its end. */
export type ProtocolEvidence = 'some' | 'none' | 'unknown'

export async function findEvidence(options: ProtocolOptions, signal: AbortSignal): Promise<ProtocolEvidence> {
  const mode = await simulatedProtocol(options)
  let evidence: ProtocolEvidence = 'none'
  for (let seed = 1; seed <= MAX_SEEDS && !signal.aborted; seed++) {
    const { scope, violation, refusal } = simulate({ mode, seed, bug: options.bug, rowsOnDemand: true, repeatsOnlyFailure: true })
    if (scope?.hasJudged === true || violation?.invariant === 'assertion') return 'some'
    // A seed that meets a limit of the simulator takes seconds.
    if (refusal !== undefined) return 'unknown'
    if (violation !== undefined) evidence = 'unknown'
    // Signals are handled only between tasks.
    await nextTask()
  }
  return evidence
}

/** Gives the warning to a round that has passed, unless one of these checks has found it valid. */
export function withNothingJudged(round: SuiteResult, countingChecks: readonly string[]): SuiteResult {
  const hasJudged = round.checks.some(({ name, verdict }) => verdict === 'valid' && countingChecks.includes(name))
  if (exitOfSuite(round) !== exit.passed || hasJudged) return round
  return { ...round, warnings: [...(round.warnings ?? []), NOTHING_JUDGED] }
}
