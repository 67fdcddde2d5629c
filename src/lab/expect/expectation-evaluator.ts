/**
 * Evaluates the conditions of `expect` and `always` by polling. With `within`, a condition must hold once; with `for`, it must hold
 * throughout.
 */

import type { Verdict } from '../../checkers/checker.ts'
import { namesOneOf } from '../../models/anomaly-names.ts'
import type { ClusterInspector } from '../../protocol/mode.ts'
import { INVARIANTS_CHECK } from '../../protocol/mode-checks.ts'
import { plural } from '../../util/plural.ts'
import { abortableDelay, type CommandScope } from '../commands/command-context.ts'
import { type CommandOutcome, fail, ok, Refusal, unknown } from '../commands/command-outcome.ts'
import { type FactObservation, findSubject, variableValue } from '../commands/subject-reader.ts'
import { warnIfConstant } from '../exercised/comparison-warning.ts'
import { noteAssumptions } from '../exercised/unconfirmed-health.ts'
import type { Claim, Expectation, Operand, Statement } from '../language/command-ast.ts'
import { DEFAULT_WITHIN_MS } from '../language/parser/expectation-parser.ts'
import { type ComparisonRules, compareValues } from '../language/value-comparison.ts'
import { readAnomalies } from './anomaly-subject.ts'
import { runCheck } from './checks/check-runner.ts'
import { findModeCheck, judgeLiveCheck, LIVE_POLL_MS } from './checks/mode-checks.ts'
import type { ClaimEvaluation } from './claim-evaluation.ts'
import { createFactReader, loadConflictsIn } from './fact-reader.ts'
import { debounceHealth, evaluateHealth } from './health-expectation.ts'
import { awaitLoadUnderFault, holdThroughRecentFault, watchRecentFault } from './recent-fault.ts'
import { expectRecovered } from './recovery.ts'

export type { ClaimEvaluation }

/** `earlier` is as in `FactReader`. */
export type ClaimEvaluator = (earlier?: ClusterInspector) => Promise<ClaimEvaluation>

type Comparison = Extract<Claim, { kind: 'comparison' }>

const POLL_MS = 20
/** Within this time after a fault is injected or undone, every node has either answered the health probe or counts as unresponsive. */
export const FAULT_SETTLE_MS = 5_000

export async function executeExpect(scope: CommandScope, expectation: Expectation): Promise<CommandOutcome> {
  const { claim } = expectation
  if (claim.kind === 'statement' && claim.statement.kind === 'recovered') return expectRecovered(scope, expectation)
  const evaluate = await createEvaluator(scope, expectation)
  const { text } = expectation
  const { run, session, signal } = scope
  const mayStillChange = watchRecentFault(scope, expectation)
  const startNs = run.clock.nowNs()
  const time = timeBoundOf(scope, expectation)
  const ms = time === null ? 0 : time.kind === 'within' ? time.ms * session.patience : time.ms
  const pollMs = queriesEveryNode(scope, expectation) ? LIVE_POLL_MS : POLL_MS
  const evaluateTimed = async (): Promise<TimedEvaluation> => ({
    seen: debounceHealth(scope, expectation, await evaluate()),
    elapsedMs: (run.clock.nowNs() - startNs) / 1e6,
  })
  if (time?.steadyMs !== undefined) return expectSteady(text, evaluateTimed, { byMs: ms, forMs: time.steadyMs, pollMs }, signal)
  await awaitLoadUnderFault(scope, expectation)
  for (let isFirst = true; ; isFirst = false) {
    // This is asked first, since the effect may come while the claim is evaluated.
    const isEffectDue = mayStillChange()
    const { seen } = await evaluateTimed()
    // A claim that was false at first has become true after the fault.
    const evaluation = (isFirst && seen.holds ? await holdThroughRecentFault(scope, expectation, evaluate) : null) ?? seen
    if (signal.aborted && seen.holds) return unknown('interrupted', `${text}: the wait was cancelled`)
    const elapsedMs = (run.clock.nowNs() - startNs) / 1e6
    // `for` stops at the first evaluation that fails, `within` at the first that holds; both stop at the deadline.
    const isDecided = time?.kind === 'for' ? !evaluation.holds && evaluation.early !== true : evaluation.holds
    // Extend the deadline of `for` until the effect of a recent fault is known.
    const endMs = time?.kind === 'for' && evaluation.early === true ? ms + FAULT_SETTLE_MS : ms
    // A claim that a recent fault may yet refute is evaluated again, even after the deadline.
    const isProvisional = evaluation.holds && isEffectDue
    if (!isProvisional && (isDecided || elapsedMs >= endMs)) return outcomeOf(text, evaluation, ms > 0 ? elapsedMs : null)
    if (signal.aborted) return unknown('interrupted', `${text}: the wait was cancelled`)
    await abortableDelay(isProvisional ? pollMs : Math.min(pollMs, Math.max(1, endMs - elapsedMs)), signal)
  }
}

interface TimedEvaluation {
  readonly seen: ClaimEvaluation
  readonly elapsedMs: number
}

/** A gap between polls counts as at most this much elapsed time. A longer gap means that the lab was stalled and could observe nothing. */
const MAX_POLL_GAP_MS = 500

/** Implements `within T for D`: the claim must start to hold by `byMs`, and then hold for `forMs` without interruption. */
async function expectSteady(
  text: string,
  evaluateTimed: () => Promise<TimedEvaluation>,
  { byMs, forMs, pollMs }: { readonly byMs: number; readonly forMs: number; readonly pollMs: number },
  signal: AbortSignal,
): Promise<CommandOutcome> {
  let lastMs: number | null = null
  let heldMs = 0
  let longestMs = 0
  while (!signal.aborted) {
    const { seen: evaluation, elapsedMs } = await evaluateTimed()
    if (evaluation.holds) {
      heldMs += lastMs === null ? 0 : Math.min(elapsedMs - lastMs, MAX_POLL_GAP_MS)
      lastMs = elapsedMs
      longestMs = Math.max(longestMs, heldMs)
      if (heldMs >= forMs) return ok()
    } else if (evaluation.early === true && elapsedMs < byMs + forMs + FAULT_SETTLE_MS) {
      // This evaluation came too soon after a fault, so neither its result nor its time counts.
      lastMs = null
    } else {
      lastMs = null
      heldMs = 0
      const actual =
        longestMs === 0
          ? evaluation.actual
          : `${evaluation.actual}; the condition was never true for longer than ${formatSeconds(longestMs)}`
      if (elapsedMs >= byMs) return outcomeOf(text, { ...evaluation, actual }, elapsedMs)
    }
    await abortableDelay(pollMs, signal)
  }
  return unknown('interrupted', `${text}: the wait was cancelled`)
}

/**
 * Returns an expectation's time bound. A live check such as `converged` that has none gets the timeout that its mode defines, or a short
 * default if it is negated with `not`.
 */
function timeBoundOf({ run }: CommandScope, { time, claim, not }: Expectation): Expectation['time'] {
  if (time !== null || claim.kind !== 'statement' || claim.statement.kind !== 'live') return time
  const ms = not ? undefined : findModeCheck(run, claim.statement.check)?.withinMs?.(run.settings, run.cluster.ids.length)
  return { kind: 'within', ms: ms ?? DEFAULT_WITHIN_MS }
}

function queriesEveryNode({ run }: CommandScope, { claim }: Expectation): boolean {
  if (claim.kind === 'statement') return claim.statement.kind === 'live'
  return claim.fact.kind === 'mode' && !findSubject(run.mode, claim.fact.name, claim.fact.nodes !== null).readsStatuses
}

function outcomeOf(text: string, evaluation: ClaimEvaluation, elapsedMs: number | null): CommandOutcome {
  if (evaluation.holds) return evaluation.wanted === undefined ? ok() : { ...ok(), note: `as expected: ${evaluation.wanted}` }
  const why = `${text}, but ${evaluation.actual}${elapsedMs === null ? '' : ` after ${formatSeconds(elapsedMs)}`}`
  const outcome = evaluation.undecided && evaluation.early !== true ? unknown('expected', why) : fail('expected', why)
  return evaluation.violated === undefined ? outcome : { ...outcome, verdicts: [{ name: evaluation.violated, verdict: 'invalid' }] }
}

/** Resolves the expectation's node sets once, and returns a function that evaluates it repeatedly. */
export async function createEvaluator(scope: CommandScope, expectation: Expectation): Promise<ClaimEvaluator> {
  const { claim, not } = expectation
  if (claim.kind === 'comparison')
    return claim.fact.kind === 'anomaly' ? anomalyEvaluator(scope, claim, not) : comparisonEvaluator(scope, claim, expectation)
  const plain = statementEvaluator(scope, claim.statement, expectation)
  return async () => {
    const evaluation = await plain()
    return { ...evaluation, holds: !evaluation.undecided && evaluation.holds !== not }
  }
}

/** With `not`, the comparison must fail on every node of the set, not just on one. */
async function comparisonEvaluator(scope: CommandScope, comparison: Comparison, expectation: Expectation): Promise<ClaimEvaluator> {
  const { fact, op, operand } = comparison
  const { not, awaitsChange } = expectation
  const reading = await createFactReader(scope, fact)
  const wanted = operandValue(scope, operand)
  const rules = comparisonRulesOf(scope, comparison)
  const needsValue = awaitsChange && fact.kind === 'mode' && findSubject(scope.run.mode, fact.name, fact.nodes !== null).awaitsSuccessor
  const named = operand.kind === 'variable' ? ` ($${operand.name} = ${wanted ?? 'none'})` : ''
  const unit = fact.kind === 'application' && fact.name === 'outage' ? 'ms' : ''
  const describe = (shown: FactObservation | undefined): string => `${shown?.of ?? 'it'} = ${shown?.value ?? 'none'}${unit}${named}`
  const decide = (observation: FactObservation): FactObservation => {
    const { value, mayGrow } = observation
    if (mayGrow === undefined) return observation
    const isDecided = compareValues(value, op, wanted, rules) === compareValues(Number.MAX_SAFE_INTEGER, op, wanted, rules)
    return isDecided ? observation : { ...observation, silent: mayGrow }
  }
  return async (earlier) => {
    const observations = (await reading(earlier)).map(decide)
    const wrong = observations.find(
      ({ value, silent }) => silent === undefined && ((needsValue && value === null) || compareValues(value, op, wanted, rules) === not),
    )
    const silent = observations.find((each) => each.silent !== undefined)
    if (silent !== undefined) {
      const actual = `${silent.of} cannot be determined: ${silent.silent}`
      return { holds: false, undecided: true, actual, ...(wrong !== undefined && { counterexample: describe(wrong) }) }
    }
    if (wrong === undefined && earlier === undefined)
      warnIfConstant(scope, expectation, comparison, { wanted, observed: observations.map(({ value }) => value) })
    const conflicts = wrong === undefined ? 0 : loadConflictsIn(scope, fact)
    const note = conflicts === 0 ? '' : ` (with ${plural(conflicts, 'conflict')} of the load, which unserved-ops does not count)`
    return { holds: wrong === undefined, undecided: false, actual: `${describe(wrong ?? observations[0])}${note}` }
  }
}

/** A quoted operand compares literally. A protocol's subject with arguments may return a stored value, and so no node, unless it `selects`. */
function comparisonRulesOf({ run }: CommandScope, { fact, operand }: Comparison): ComparisonRules {
  if (operand.kind === 'text' && operand.exact) return { isLiteral: true }
  if (fact.kind !== 'mode' || operand.kind !== 'text') return {}
  const { selects, args } = findSubject(run.mode, fact.name, fact.nodes !== null)
  return { mayNameNode: selects !== false || args.length === 0 }
}

/** A history may have several anomalies, so `= NAME` holds if NAME is one of them, and `!= NAME` if it is not. */
function anomalyEvaluator({ run }: CommandScope, { op, operand }: Comparison, not: boolean): ClaimEvaluator {
  return async () => {
    const { names, why, isKnown } = await readAnomalies(run)
    if (!isKnown) return { holds: false, undecided: true, actual: `cannot tell whether the transactions have an anomaly: ${why}` }
    const isEqual = operand.kind === 'text' ? namesOneOf(operand.text, names) : names.length === 0
    const holds = isEqual === ((op === '=') !== not)
    if (names.length === 0) return { holds, undecided: false, actual: 'anomaly = none' }
    const found = names.length === 1 ? why : `${names.join(', ')}; the worst is ${why}`
    return { holds, undecided: false, actual: `anomaly = ${found}`, ...(isEqual && { wanted: found }) }
  }
}

function operandValue({ session }: CommandScope, operand: Operand): string | number | null {
  switch (operand.kind) {
    case 'none':
      return null
    case 'text':
      return operand.text
    case 'ribbon':
      return operand.states.join(' ')
    case 'variable':
      return variableValue(session, operand.name)
  }
}

function statementEvaluator(scope: CommandScope, wanted: Statement, expectation: Expectation): ClaimEvaluator {
  const { run, session } = scope
  switch (wanted.kind) {
    case 'health':
      return async () => {
        // An `expect` is examined once, when it has passed. A rule has no such moment.
        if (scope.ruleBaseline !== undefined) noteAssumptions(scope, expectation)
        return evaluateHealth(run, wanted.state, expectation)
      }
    case 'live':
      return async () => {
        const judgement = await judgeLiveCheck(run, wanted.check)
        if (judgement === undefined) throw new Refusal(`${run.mode.name} has no ${wanted.check}`)
        return { holds: judgement.holds === true, undecided: judgement.holds === null, actual: judgement.why }
      }
    case 'recovered':
      throw new Refusal('the condition "recovered" works only with the command "expect"')
    case 'used':
      return async () => {
        const used = session.mark.used.has(wanted.command)
        return { holds: used, undecided: false, actual: `${wanted.command} was ${used ? '' : 'not '}used` }
      }
    case 'verdict':
      return async () => {
        const verdict = await runCheck(run, wanted.checker)
        return {
          holds: verdict.verdict === 'valid',
          undecided: isUndecided(scope, wanted.checker, verdict),
          actual: `${wanted.checker} is ${verdict.verdict}: ${verdict.why}`,
          ...(verdict.verdict === 'invalid' ? { wanted: verdict.why, violated: wanted.checker } : {}),
        }
      }
  }
}

/** Whether a verdict is inconclusive: `unknown`, or `invalid` without a counterexample. User-defined rules need no counterexample. */
function isUndecided({ run }: CommandScope, check: string, verdict: Verdict): boolean {
  if (findModeCheck(run, check) !== undefined || check === INVARIANTS_CHECK) return verdict.verdict === 'unknown'
  return verdict.verdict === 'unknown' || (verdict.verdict === 'invalid' && verdict.witness.length === 0)
}

function formatSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)}s`
}
