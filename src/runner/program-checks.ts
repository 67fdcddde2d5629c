/** Makes the final checks of a lab file for a lab that a program drives, before each `reset` and at the end. */

import { findModeCheck } from '../lab/checks/mode-checks.ts'
import { hasNoAcknowledgedRequest } from '../lab/expect/check-runner.ts'
import type { Lab } from '../lab/lab.ts'
import type { LabRun } from '../language/lab-file/lab-file-types.ts'
import { finalChecksOf } from '../protocol/mode-checks.ts'
import type { CheckResult } from '../report/result.ts'
import { checkEndingCluster } from './cluster-end.ts'

/** Returns the violations on the lab's current cluster that the program has not been told of. `modeChecks` is false for `checks: 'none'`. */
export async function violationsUnknownToProgram(lab: Lab, modeChecks: boolean): Promise<readonly CheckResult[]> {
  const { run, session } = lab
  await run.endSlowMotion()
  // The lab cannot see a program's own assertions. So it takes every answer as judged, and every verdict that the program got as intended.
  session.noteJudged(run.clock.nowNs())
  const known = [...run.checked].flatMap(([name, { verdict }]) => (verdict.verdict === 'invalid' ? name : []))
  for (const name of known) session.statedViolations.add(name)
  // One fault in a history often violates several guarantees.
  const isKnownAsBroken = known.some((name) => finalChecksOf(run.mode).includes(name) && findModeCheck(run, name)?.reads !== 'states')
  // The history lacks the requests of an application in the program's process, so a recovery of its servers would only take time.
  const hasNothingToRead = run.mode.driver !== undefined && hasNoAcknowledgedRequest(run)
  const labRun: LabRun = { mode: run.mode.name, nodes: run.options.nodes, seed: null, settings: run.settings, given: [], parts: [] }
  const checks = await checkEndingCluster(lab, modeChecks && !isKnownAsBroken && !hasNothingToRead, labRun, lab.stopped)
  return checks.filter(({ name, verdict, passed }) => verdict === 'invalid' && !passed && !known.includes(name))
}
