/**
 * Decides whether the rounds of a user's protocol have tested what it declares. A round's own claims only ask that requests end. Its result cannot
 * show whether a handler called `me.assert`, or whether a rule read any data, so the simulator answers that.
 */

import { setImmediate as nextTask } from 'node:timers/promises'
import { exitOfSuite } from '../../report/exit-codes.ts'
import { warningsOfGaps } from '../../report/protocol-warnings.ts'
import type { SuiteResult } from '../../report/result.ts'
import { mergeScopes, type SeedScope } from '../../sim/runner/seed-scope.ts'
import { simulate } from '../../sim/simulate.ts'
import { exit } from '../../util/exit-code-table.ts'
import { type EvidenceGap, gapsOf, mayCloseWithMoreSeeds, SEEDS_FOR_EVIDENCE } from '../../verdict/protocol-evidence.ts'
import { type ProtocolOptions, simulatedProtocol } from './protocol-timeouts.ts'

/** The first seed shows for most protocols that they judge something. The others are for an assertion or an event that needs a fault. */
const SEEDS_FOR_ANY_EVIDENCE = 20

export interface SimulatedEvidence {
  readonly gaps: readonly EvidenceGap[]
  /** False if the simulator could not run some seed to its end. */
  readonly isComplete: boolean
}

/** Runs seeds until they close the gaps that the search has left. The rounds answer for the timers themselves. */
export async function findEvidence(options: ProtocolOptions, searched: SeedScope, signal: AbortSignal): Promise<SimulatedEvidence> {
  const mode = await simulatedProtocol(options)
  const gapsIn = (scope: SeedScope): readonly EvidenceGap[] => gapsOf({ hasJudged: false, ...scope, timersNotOutlasted: [] }, 'sample')
  let scope = searched
  let isComplete = true
  for (let seed = 1; !signal.aborted; seed++) {
    const lastSeed = scope.hasJudged !== true ? SEEDS_FOR_ANY_EVIDENCE : mayCloseWithMoreSeeds(gapsIn(scope)) ? SEEDS_FOR_EVIDENCE : 0
    if (seed > lastSeed) break
    const result = simulate({ mode, seed, bug: options.bug, rowsOnDemand: true, repeatsOnlyFailure: true })
    scope = mergeScopes([scope, result.scope ?? {}, result.violation?.invariant === 'assertion' ? { hasJudged: true } : {}])
    isComplete &&= result.refusal === undefined && result.violation === undefined
    // A seed that meets a limit of the simulator takes seconds.
    if (result.refusal !== undefined) break
    // Signals are handled only between tasks.
    await nextTask()
  }
  return { gaps: gapsIn(scope), isComplete }
}

/** Gives the warnings to a round that has passed. It has judged something if one of the counting checks has found it valid. */
export function withGapWarnings(round: SuiteResult, gaps: readonly EvidenceGap[], countingChecks: readonly string[]): SuiteResult {
  const hasJudged = round.checks.some(({ name, verdict }) => verdict === 'valid' && countingChecks.includes(name))
  const warnings = warningsOfGaps(gaps.filter(({ kind }) => kind !== 'everything' || !hasJudged))
  if (exitOfSuite(round) !== exit.passed || warnings.length === 0) return round
  return { ...round, warnings: [...(round.warnings ?? []), ...warnings] }
}
