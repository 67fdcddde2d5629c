/** Makes the final checks of a lab file for a lab that a program drives, before each `reset` and at the end. */

import { findModeCheck } from '../lab/checks/mode-checks.ts'
import { hasNoAcknowledgedRequest, hasNoRequest } from '../lab/expect/check-runner.ts'
import type { Lab } from '../lab/lab.ts'
import type { LabRun } from '../language/lab-file/lab-file-types.ts'
import { finalChecksOf } from '../protocol/mode-checks.ts'
import type { CheckResult } from '../report/result.ts'
import type { LabWarning } from '../report/warning.ts'
import { checkEndingCluster } from './cluster-end.ts'

const NO_SUCCESS: LabWarning = {
  code: 'nothing-judged',
  message: 'no request succeeded, so the final checks had nothing to judge. Send one that succeeds, or state the outage with lab.expect',
}

/** Returns the final checks of the lab's current cluster that do not pass. `modeChecks` is false for `checks: 'none'`. */
export async function unpassedFinalChecks(lab: Lab, modeChecks: boolean): Promise<readonly CheckResult[]> {
  const { run, session } = lab
  await run.endSlowMotion()
  // The history lacks the requests of an application in the program's process, so a recovery of its servers would only take time.
  const hasNothingToRead = run.mode.driver !== undefined && hasNoAcknowledgedRequest(run)
  const hasOnlyFailed = !hasNothingToRead && !hasNoRequest(run) && hasNoAcknowledgedRequest(run)
  if (hasOnlyFailed && !session.hasJudged) session.warn(NO_SUCCESS)
  // The lab cannot see a program's own assertions, so it takes every answer as judged.
  session.noteJudged(run.clock.nowNs())
  const stated = [...session.statedViolations]
  // One fault in a history often violates several guarantees.
  const isStatedAsBroken = stated.some((name) => finalChecksOf(run.mode).includes(name) && findModeCheck(run, name)?.reads !== 'states')
  const labRun: LabRun = { mode: run.mode.name, nodes: run.options.nodes, seed: null, settings: run.settings, given: [], parts: [] }
  const checks = await checkEndingCluster(lab, modeChecks && !isStatedAsBroken && !hasNothingToRead, labRun, lab.stopped)
  return checks.filter(({ name, passed }) => !passed && !stated.includes(name))
}
