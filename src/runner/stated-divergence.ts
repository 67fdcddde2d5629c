/** Decides whether a lab may end with replicas that differ, because it has turned repairs off and says `expect not converged`. */

import { judgeLiveCheck } from '../lab/checks/mode-checks.ts'
import type { Lab } from '../lab/lab.ts'
import type { Run } from '../lab/run/run.ts'
import type { ParsedCommand } from '../language/command-ast.ts'
import { liveChecksOf, type RemainingRepair } from '../protocol/mode-checks.ts'
import type { CheckResult } from '../report/result.ts'

export interface StatedDivergence {
  /** The name of the check that compares the replicas. */
  readonly check: string
  /** For each kind of repair, whether the lab's claim still describes the cluster at its end. */
  readonly standsWith: Readonly<Record<RemainingRepair, boolean>>
}

/**
 * `commands` are the lab's since its last `reset`. Returns null if the mode does not compare its replicas. Call it before the final
 * recovery, which is itself a change.
 */
export function statedDivergenceOf(lab: Lab, commands: readonly ParsedCommand[]): StatedDivergence | null {
  const { history, mode } = lab.run
  const { changes } = lab.run.record
  const { chaos } = lab.run.injected
  const check = liveChecksOf(mode).find(({ comparesReplicas }) => comparesReplicas)?.name
  if (check === undefined) return null
  const statedNs = timeOfDenial(lab, commands, check)
  const isStatedAfter = (atNs = 0): boolean => statedNs !== null && statedNs >= atNs
  const events = history.events()
  const lastOperationNs = events.length === 0 ? 0 : events.timeAt(events.length - 1)
  const hasFaults = chaos !== null || lab.run.faults().length > 0
  return {
    check,
    standsWith: {
      none: isStatedAfter(changes.lastDisturbance?.atNs),
      // A read or the end of a fault triggers such a repair, and a claim from before it does not say that the repair fails.
      triggered: !hasFaults && isStatedAfter(changes.last?.atNs) && isStatedAfter(lastOperationNs),
    },
  }
}

/** Lets a failed live check pass if it failed only on a difference that the lab has stated. Its verdict stays `invalid`. */
export async function allowStatedDivergence(run: Run, stated: StatedDivergence | null, result: CheckResult): Promise<CheckResult> {
  if (stated === null || result.passed || result.verdict !== 'invalid') return result
  const repair = (await judgeLiveCheck(run, result.name))?.remainingRepair
  if (repair === undefined) return result
  if (stated.standsWith[repair]) return { ...result, passed: true }
  return { ...result, why: `${result.why}. If the lab is meant to show this, end it with "recover" and "expect not ${stated.check}"` }
}

/** Returns when the lab's last claim about the check began, if that claim is an `expect not` of this cluster that held. */
function timeOfDenial({ session }: Lab, commands: readonly ParsedCommand[], check: string): number | null {
  const claim = commands.findLast((command) => liveCheckOf(command) === check)
  if (claim?.name !== 'expect' || !claim.expectation.not) return null
  const line = session.transcript.findLast(({ text }) => text === claim.text)
  return line?.answer?.status === 'ok' ? line.startNs : null
}

function liveCheckOf(command: ParsedCommand): string | null {
  if (command.name !== 'expect') return null
  const { claim } = command.expectation
  return claim.kind === 'statement' && claim.statement.kind === 'live' ? claim.statement.check : null
}
