/** What a test does before and after the final checks of a cluster, at a `reset` as well as at the lab's end. */
import { LIVE_CHECK } from '../events/history-verdicts.ts'
import { abortableDelay } from '../lab/context/command-context.ts'
import { warnIfFaultUnjudged } from '../lab/expect/warnings/stale-evidence.ts'
import { testAssumedClaims } from '../lab/expect/warnings/unconfirmed-health.ts'
import type { Lab } from '../lab/lab.ts'
import type { LabRun } from '../language/lab-file/lab-file-types.ts'
import { INVARIANTS_CHECK } from '../protocol/mode-checks.ts'
import type { CheckResult } from '../report/result.ts'
import { beforeLine } from './early-end.ts'
import { checkCluster, intendsBrokenRules } from './final-checks.ts'

const POLL_MS = 20

/** Waits until each request or other command that `after`, `at` or `every` has scheduled has answered once. */
export async function awaitScheduledCommands(
  { run, session }: Lab,
  signal: AbortSignal,
  which: { readonly ofRepeatedOnly: boolean },
): Promise<void> {
  while (session.isTest && session.background.awaitsFirstAnswer(which) && run.clock.speed > 0 && !signal.aborted)
    await abortableDelay(POLL_MS, signal)
}

/** Collects the evidence that the recovery of the final checks would destroy. */
export async function judgeUnderFaults(lab: Lab, signal: AbortSignal): Promise<void> {
  await lab.session.continuedWatches.whenEnded(signal)
  // The recovery would end a violation that `always … within` is still timing.
  await lab.always.catchUp({ patient: true, until: signal })
  if (lab.session.isTest && !signal.aborted) await testAssumedClaims(lab, { restartsNodes: true })
}

/** Makes the checks of the lab's end before the `reset` in `line`. The `always` rules go on, and are judged at the end. */
export async function checkBeforeReset(
  lab: Lab,
  modeChecks: boolean,
  labRun: LabRun,
  line: number | undefined,
  signal: AbortSignal,
): Promise<readonly CheckResult[]> {
  const checks = await checkEndingCluster(lab, modeChecks, beforeLine(labRun, line), signal)
  const place = line === undefined ? 'before a reset' : `before the reset in line ${line}`
  return checks.map((check) => (check.passed ? check : { ...check, why: `${place}: ${check.why}`, resetLine: line }))
}

/** Makes all final checks but those of the `always` rules. `labRun` must end where the cluster ends. */
export async function checkEndingCluster(
  lab: Lab,
  modeChecks: boolean,
  labRun: LabRun,
  signal: AbortSignal,
): Promise<readonly CheckResult[]> {
  const { session } = lab
  const { elections } = session
  await judgeUnderFaults(lab, signal)
  const checks = modeChecks ? await checkCluster(lab, labRun, signal) : []
  // A count of elections goes on after a reset, and must not include those of the recovery.
  session.elections = elections
  if (signal.aborted) return []
  warnIfFaultUnjudged(lab)
  return [...checks, ...(await unreportedViolations(lab, labRun, checks))]
}

/** Returns the violations that the lab has proved on this cluster, and that none of the `checks` reports. */
export async function unreportedViolations(lab: Lab, labRun: LabRun, checks: readonly CheckResult[]): Promise<readonly CheckResult[]> {
  const isReported = checks.some(({ passed, verdict }) => !passed && verdict === 'invalid')
  if (isReported || intendsBrokenRules(lab, labRun)) return takeRefutedClaims(lab)
  const isUnchecked = (name: string): boolean => !checks.some((check) => check.name === name)
  const violations = [
    ...(isUnchecked(INVARIANTS_CHECK) ? await brokenInvariants(lab) : []),
    ...(isUnchecked(LIVE_CHECK) ? await brokenLiveCheck(lab) : []),
  ]
  return [...takeRefutedClaims(lab), ...violations]
}

function takeRefutedClaims({ session }: Lab): CheckResult[] {
  return session.refutedClaims.splice(0).map(({ text, line, why: finding }) => {
    const claim = line === undefined ? 'this claim' : `the claim in line ${line}`
    const why = `${claim} ${finding}`
    return { name: `expect ${text}`, verdict: 'invalid', why, witness: [], operations: 0, open: 0, passed: false }
  })
}

async function brokenInvariants(lab: Lab): Promise<CheckResult[]> {
  if (!lab.run.sceneTracker.modeInvariants.some(({ holds }) => holds === false)) return []
  return [{ name: INVARIANTS_CHECK, ...(await lab.check(INVARIANTS_CHECK)), passed: false }]
}

/** The lab checks the history while it runs, also with `checks: none`. A violation that a command has found is that command's result. */
async function brokenLiveCheck({ run }: Lab): Promise<CheckResult[]> {
  if (!run.mode.checks.includes(LIVE_CHECK) || run.record.checked.get(LIVE_CHECK)?.verdict.verdict === 'invalid') return []
  run.history.settle()
  const verdict = await run.sceneTracker.checkHistoryNow()
  return verdict?.verdict === 'invalid' ? [{ name: LIVE_CHECK, ...verdict, passed: false }] : []
}
