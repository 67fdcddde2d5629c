/** The checks at the end of a lab: recovery from all faults, checks of node state, history checkers, and the `always` rules. */

import { checkCatalog } from '../checkers/catalog.ts'
import { withStallCheck } from '../lab/application/stalled-work.ts'
import { findModeCheck, liveChecksInUse } from '../lab/checks/mode-checks.ts'
import { checkRecovers, RECOVERS_CHECK } from '../lab/checks/recovery/recovers-check.ts'
import { recoveryMs } from '../lab/checks/recovery/recovery-wait.ts'
import { checkActionRecovery } from '../lab/commands/action-recovery.ts'
import { endOpenTransactions } from '../lab/commands/transactions/open-transactions.ts'
import { alwaysResultToCheck } from '../lab/expect/always-monitor.ts'
import { checksInUse, hasNoAcknowledgedRequest, hasNoRequest } from '../lab/expect/check-runner.ts'
import { EffectWatch } from '../lab/expect/effect-watch.ts'
import { warnIfFaultUnjudged, warnIfVerdictStale } from '../lab/expect/warnings/stale-evidence.ts'
import type { Lab } from '../lab/lab.ts'
import type { Run } from '../lab/run/run.ts'
import type { ParsedCommand } from '../language/command-ast.ts'
import { innermostCommand } from '../language/command-classification.ts'
import type { LabRun } from '../language/lab-file/lab-file-types.ts'
import { NOTHING_LOST } from '../models/id-workload.ts'
import { ACTIONS_RECOVER, INVARIANTS_CHECK } from '../protocol/mode-checks.ts'
import type { CheckResult } from '../report/result.ts'
import type { RunClock } from '../util/io/run-clock.ts'
import { checkTermination } from './recovery-liveness-check.ts'
import { noteLogs } from './result-notes.ts'
import { allowStatedDivergence, statedDivergenceOf } from './stated-divergence.ts'

/** The timeout of each check, and of all `always` rules together. A check that reaches a verdict needs far less. */
export const CHECK_TIMEOUT_MS = 180_000

type CheckProgress = (name: string, done: number, of: number) => void

/**
 * Runs the final checks. If `modeChecks` is false (`checks: none` in the lab), only the `always` rules are checked. On abort, returns the
 * results so far.
 */
export async function runFinalChecks(
  lab: Lab,
  modeChecks: boolean,
  labRun: LabRun,
  signal: AbortSignal,
  onCheck?: CheckProgress,
): Promise<readonly CheckResult[]> {
  const { run } = lab
  await run.endSlowMotion()
  const ofCluster = modeChecks ? await checkCluster(lab, labRun, signal, onCheck) : []
  const judgeRules = async (): Promise<CheckResult[]> => (await lab.always.finish({ patient: true })).map(alwaysResultToCheck)
  const ofRules = await resultsInTime(run, 'always', signal, judgeRules)
  warnIfFaultUnjudged(lab)
  await lab.session.warnOfUntested(run)
  noteLogs(run, lab.session)
  // The report needs the messages of the lab's last operations, which no periodic sample has yet.
  if (!signal.aborted) await run.sceneTracker.catchUp()
  return [...ofCluster, ...ofRules]
}

/** Undoes the faults, and runs the checks of the mode and those that the lab adds. `labRun` must end where the cluster ends. */
export async function checkCluster(
  lab: Lab,
  labRun: LabRun,
  signal: AbortSignal,
  onCheck: CheckProgress = () => {},
): Promise<readonly CheckResult[]> {
  const results: CheckResult[] = []
  const { run } = lab
  const { addedChecks = [] } = labRun
  const hasExcusedBug = run.options.bug !== 'none' && labRun.excusesBug !== false
  const runWithTimeout = async (name: string, work: () => Promise<readonly CheckResult[]>): Promise<void> => {
    results.push(...(await resultsInTime(run, name, signal, work)))
  }
  const divergence = statedDivergenceOf(lab, commandsSinceReset(labRun))
  // The recovery would hide what the lab's last fault does to a rule.
  if (!signal.aborted) await lab.always.catchUp()
  if (run.mode.checks.includes(INVARIANTS_CHECK)) await outlastLastChange(lab, signal)
  if (run.load.running) await lab.execute(lab.parse('load stop'), { author: 'lab', signal })
  // A deliberate bug may never become healthy, so skip the recovery check unless there are faults to undo.
  const hasFaults = run.chaos !== null || run.faults().length > 0
  onCheck('termination', 0, 1 + checksInUse(run).length)
  if (!hasExcusedBug || hasFaults) await runWithTimeout('termination', async () => [await checkTermination(lab, hasExcusedBug)])
  else lab.session.cancelScheduledFaults()
  await endOpenTransactions(run)
  const [termination] = results
  // Run the checks of node state first, because the history checkers' final reads would trigger read repair. Skip them if injected damage
  // prevented recovery.
  const isDestroyed = termination?.verdict === 'invalid' && termination.passed
  const live = isDestroyed ? [] : await liveChecksInUse(run)
  // A short lab may end before the first periodic snapshot, without which the invariants would not count as in use.
  if (run.mode.checks.includes(INVARIANTS_CHECK)) await run.sceneTracker.pollInvariants()
  const names = [...live.map((spec) => spec.name), ...checksInUse(run)]
  names.push(...addedChecks.filter((name) => !names.includes(name) && name !== ACTIONS_RECOVER))
  for (const name of withStallCheck(run, names)) {
    onCheck(name, names.includes(name) ? 1 + names.indexOf(name) : names.length, 1 + names.length)
    await runWithTimeout(name, async () => {
      const verdict = await lab.finalCheck(name)
      const wanted = expectsViolation(lab.run, labRun, name) ? 'invalid' : 'valid'
      // With a deliberate bug, the invariants check passes whatever its verdict: whether it catches the bug depends on
      // timing.
      const isExcused = name === INVARIANTS_CHECK && wanted === 'valid' && hasExcusedBug
      if (isExcused && verdict.verdict === 'invalid') return [{ name, ...verdict, passed: true, excused: true }]
      const isIdle = hasNoData(run, name) && !addedChecks.includes(name)
      // Nobody can read the data of a cluster that the lab has destroyed, and expects not to recover.
      const isUnreadable = isDestroyed && isStatedViolation(lab, 'termination')
      if (verdict.verdict === 'unknown' && (isIdle || isUnreadable)) return []
      lab.session.hasJudged ||= !isIdle
      warnIfVerdictStale(lab, name, verdict)
      const why = verdict.notJudged === undefined ? verdict.why : `${verdict.why}; ${verdict.notJudged}`
      // A later write can hide a loss that the lab has shown.
      const passed = isExcused || verdict.verdict === wanted || (verdict.verdict !== 'unknown' && isStatedViolation(lab, name))
      return [await allowStatedDivergence(run, divergence, { name, ...verdict, why, passed })]
    })
  }
  if (!signal.aborted) results.push(...(await actionRecoveryResults(lab, addedChecks, signal)))
  if (termination?.verdict === 'valid' && !hasExcusedBug)
    await runWithTimeout(RECOVERS_CHECK, () => checkRecovers(run, lab.exercised.chaos !== undefined))
  return results
}

async function resultsInTime(
  run: Run,
  name: string,
  signal: AbortSignal,
  work: () => Promise<readonly CheckResult[]>,
): Promise<readonly CheckResult[]> {
  if (signal.aborted) return []
  const timeoutMs = CHECK_TIMEOUT_MS * run.options.patience + recoveryMs(run)
  return (await withTimeout(run.clock, timeoutMs, signal, work())) ?? [timedOutResult(name, timeoutMs)]
}

/** Whether the lab's data gives a check that it did not ask for nothing to judge. The result says so through `outOfScopeOf`. */
function hasNoData(run: Run, name: string): boolean {
  if (hasNoRequest(run)) return !isOwnCheck(run, name)
  return checkCatalog.has(name) && hasNoAcknowledgedRequest(run)
}

/** Whether the lab has said that the check is violated. A history with a lost write cannot be linearizable. */
function isStatedViolation({ session: { statedViolations } }: Lab, name: string): boolean {
  return statedViolations.has(name) || (name === 'linearizable' && statedViolations.has(NOTHING_LOST))
}

/** The check has its own time limits. A violation that the command `check` has found stands, and is not awaited a second time. */
async function actionRecoveryResults({ run, session }: Lab, addedChecks: readonly string[], signal: AbortSignal): Promise<CheckResult[]> {
  const earlier = run.checked.get(ACTIONS_RECOVER)?.verdict
  if (earlier?.verdict === 'invalid') return [{ name: ACTIONS_RECOVER, ...earlier, passed: false }]
  if (!addedChecks.includes(ACTIONS_RECOVER)) return []
  const verdict = await checkActionRecovery({ run, session, signal })
  return [{ name: ACTIONS_RECOVER, ...verdict, passed: verdict.verdict === 'valid' }]
}

/** Whether the check judges rules that a user has written for the states of their protocol. */
function isOwnCheck(run: Run, name: string): boolean {
  return run.mode.source !== undefined && (name === INVARIANTS_CHECK || findModeCheck(run, name)?.reads === 'states')
}

/** Lets the periodic samples of the invariants see the effect of the lab's last change, as `expect invariants` would. */
async function outlastLastChange({ run, session }: Lab, signal: AbortSignal): Promise<void> {
  const claim = { kind: 'statement', statement: { kind: 'verdict', checker: INVARIANTS_CHECK } } as const
  await EffectWatch.of(
    { run, session, signal, author: 'lab' },
    { not: false, claim, time: null, text: INVARIANTS_CHECK },
  )?.waitUntilClosed()
}

export async function withTimeout<T>(clock: RunClock, ms: number, signal: AbortSignal, work: Promise<T>): Promise<T | null> {
  const done = new AbortController()
  try {
    return await Promise.race([work, clock.delay(ms, AbortSignal.any([signal, done.signal])).then(() => null)])
  } finally {
    done.abort()
  }
}

function timedOutResult(name: string, ms: number): CheckResult {
  return { name, verdict: 'unknown', why: `no verdict within ${ms / 1000} s`, witness: [], operations: 0, open: 0, passed: false }
}

/**
 * Whether the lab expects this checker to find a violation, by having an `expect not` for it after the last `reset`. For a check of node
 * state, such as `expect not converged`, this holds only with a deliberate bug: a correct store may just need more time.
 * `stated-divergence.ts` covers a store whose repairs are off.
 */
export function expectsViolation({ options }: Run, labRun: LabRun, checker: string): boolean {
  return commandsSinceReset(labRun).some((command) => {
    if (command.name !== 'expect') return false
    const { not, claim } = command.expectation
    if (!not || claim.kind !== 'statement') return false
    const { statement } = claim
    if (statement.kind === 'live') return options.bug !== 'none' && statement.check === checker
    return statement.kind === 'verdict' && statement.checker === checker
  })
}

function commandsSinceReset({ parts }: LabRun): readonly ParsedCommand[] {
  const commands = parts.flatMap((part) => (part.kind === 'lab' ? part.steps.map(({ command }) => command) : []))
  return commands.slice(commands.findLastIndex((command) => innermostCommand(command).name === 'reset') + 1)
}
