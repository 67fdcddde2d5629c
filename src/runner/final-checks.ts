/** The checks at the end of a lab: recovery from all faults, checks of node state, history checkers, and the `always` rules. */

import { checkCatalog } from '../checkers/catalog.ts'
import { withStallCheck } from '../lab/application/stalled-work.ts'
import { findModeCheck, liveChecksInUse } from '../lab/checks/mode-checks.ts'
import { checkRecovers, RECOVERS_CHECK } from '../lab/checks/recovery/recovers-check.ts'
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
import { ACTIONS_RECOVER, finalChecksOf, INVARIANTS_CHECK } from '../protocol/mode-checks.ts'
import type { CheckResult } from '../report/result.ts'
import { judgeCheck } from '../verdict/final-check.ts'
import { excusesBug } from './bug-excuse.ts'
import { resultsInTime } from './check-timeout.ts'
import { checkTermination } from './recovery-liveness-check.ts'
import { noteCluster } from './result-notes.ts'
import { allowStatedDivergence, type StatedDivergence, statedDivergenceOf } from './stated-divergence.ts'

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
  noteCluster(run, lab.session)
  // The report needs the messages of the lab's last operations, which no periodic sample has yet.
  if (!signal.aborted) await run.sceneTracker.catchUp()
  return [...ofCluster, ...ofRules]
}

/** What the phases of `checkCluster` share. */
interface ClusterEnd {
  readonly lab: Lab
  readonly labRun: LabRun
  readonly signal: AbortSignal
  readonly onCheck: CheckProgress
  readonly addedChecks: readonly string[]
  /** Whether the cluster has a deliberate bug, which may keep it from becoming healthy. */
  readonly hasExcusedBug: boolean
  readonly divergence: StatedDivergence | null
}

/** Undoes the faults, and runs the checks of the mode and those that the lab adds. `labRun` must end where the cluster ends. */
export async function checkCluster(
  lab: Lab,
  labRun: LabRun,
  signal: AbortSignal,
  onCheck: CheckProgress = () => {},
): Promise<readonly CheckResult[]> {
  const end: ClusterEnd = {
    lab,
    labRun,
    signal,
    onCheck,
    addedChecks: labRun.addedChecks ?? [],
    hasExcusedBug: excusesBug(lab.run.options, labRun),
    divergence: statedDivergenceOf(lab, commandsSinceReset(labRun)),
  }
  await observeLastFault(end)
  const recoveryNs = lab.run.clock.nowNs()
  const termination = await recover(end)
  const ofData = await checkData(end, termination)
  const ofActions = await checkActions(end)
  const ofService = await checkService(end, termination)
  const results = [...(termination === undefined ? [] : [termination]), ...ofData, ...ofActions, ...ofService]
  return Promise.all(results.map((result) => withCause(end, result, recoveryNs)))
}

async function withCause({ lab, signal }: ClusterEnd, result: CheckResult, recoveryNs: number): Promise<CheckResult> {
  if (result.passed || result.verdict !== 'invalid' || !lab.session.isTest || signal.aborted) return result
  const { explainFailedCheck } = await import('../lab/why/failure-cause.ts')
  const cause = await explainFailedCheck(lab.run, result.name, recoveryNs)
  return cause === null ? result : { ...result, cause }
}

/** The recovery would hide what the lab's last fault does to a rule. */
async function observeLastFault({ lab, signal }: ClusterEnd): Promise<void> {
  if (!signal.aborted) await lab.always.catchUp()
  if (lab.run.mode.checks.includes(INVARIANTS_CHECK)) await outlastLastChange(lab, signal)
}

/** Ends the load, the faults and the open transactions. Returns the result of the check `termination`, if it ran. */
async function recover({ lab, signal, onCheck, hasExcusedBug }: ClusterEnd): Promise<CheckResult | undefined> {
  const { run } = lab
  if (run.load.running) await lab.execute(lab.parse('load stop'), { author: 'lab', signal })
  const hasFaults = run.injected.chaos !== null || run.faults().length > 0
  onCheck('termination', 0, 1 + checksInUse(run).length)
  let results: readonly CheckResult[] = []
  if (hasExcusedBug && !hasFaults) lab.session.cancelScheduledFaults()
  else results = await resultsInTime(run, 'termination', signal, async () => [await checkTermination(lab, hasExcusedBug)])
  await endOpenTransactions(run)
  return results[0]
}

async function checkData(end: ClusterEnd, termination: CheckResult | undefined): Promise<readonly CheckResult[]> {
  const { lab, signal, onCheck } = end
  // Damage that the lab injected has prevented the recovery.
  const isDestroyed = termination?.verdict === 'invalid' && termination.passed
  const names = await dataCheckNames(end, isDestroyed)
  const results: CheckResult[] = []
  for (const name of withStallCheck(lab.run, names)) {
    const done = names.includes(name) ? 1 + names.indexOf(name) : names.length
    onCheck(name, done, 1 + names.length)
    results.push(...(await resultsInTime(lab.run, name, signal, () => runDataCheck(end, name, isDestroyed))))
  }
  return results
}

/** The checks of node state come first, because the history checkers' final reads would trigger read repair. */
async function dataCheckNames({ lab: { run }, addedChecks }: ClusterEnd, isDestroyed: boolean): Promise<readonly string[]> {
  const live = isDestroyed ? [] : await liveChecksInUse(run)
  // A short lab may end before the first periodic snapshot, without which the invariants would not count as in use.
  if (run.mode.checks.includes(INVARIANTS_CHECK)) await run.sceneTracker.pollInvariants()
  const inUse = [...live.map((spec) => spec.name), ...checksInUse(run)]
  return [...inUse, ...addedChecks.filter((name) => !inUse.includes(name) && name !== ACTIONS_RECOVER)]
}

async function runDataCheck(end: ClusterEnd, name: string, isDestroyed: boolean): Promise<CheckResult[]> {
  const { lab, labRun, addedChecks, hasExcusedBug, divergence } = end
  const { run } = lab
  const verdict = await lab.finalCheck(name)
  const isIdle = hasNoData(run, name) && !addedChecks.includes(name)
  const judgement = judgeCheck(verdict.verdict, {
    expectsViolation: expectsViolation(run, labRun, name),
    hasShownViolation: isStatedViolation(lab, name),
    judgesBug: name === INVARIANTS_CHECK && hasExcusedBug && intendsBrokenRules(lab, labRun),
    isIdle,
    isUnreadable: isDestroyed && isStatedViolation(lab, 'termination'),
  })
  if (judgement === 'omitted') return []
  if (judgement === 'excused') return [{ name, ...verdict, passed: true, excused: true }]
  lab.session.hasJudged ||= !isIdle
  warnIfVerdictStale(lab, name, verdict)
  const why = verdict.notJudged === undefined ? verdict.why : `${verdict.why}; ${verdict.notJudged}`
  return [await allowStatedDivergence(run, divergence, { name, ...verdict, why, passed: judgement === 'passed' })]
}

/** Checks that each node and key of a healthy cluster serves again. */
async function checkService(
  { lab, signal, hasExcusedBug }: ClusterEnd,
  termination: CheckResult | undefined,
): Promise<readonly CheckResult[]> {
  if (termination?.verdict !== 'valid' || hasExcusedBug) return []
  return resultsInTime(lab.run, RECOVERS_CHECK, signal, () => checkRecovers(lab.run, lab.exercised.chaos !== undefined))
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
async function checkActions({ lab: { run, session }, addedChecks, signal }: ClusterEnd): Promise<CheckResult[]> {
  if (signal.aborted) return []
  const earlier = run.record.checked.get(ACTIONS_RECOVER)?.verdict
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

/** The mode's rules exist to keep its guarantees, so a lab that breaks one of those on purpose may break the rules too. */
export function intendsBrokenRules({ run: { mode, options }, session, services }: Lab, { isSavedAttack }: LabRun): boolean {
  // A student does not choose the settings that let a rule break, and is judged by the checks of the key.
  if (options.isChallenge || isSavedAttack || services.isMarking === true) return true
  return [INVARIANTS_CHECK, ...finalChecksOf(mode)].some((name) => session.statedViolations.has(name))
}
