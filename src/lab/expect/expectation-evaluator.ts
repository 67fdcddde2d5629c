/** Evaluates the claim of an `expect` or an `always` once. */

import type { Verdict } from '../../checkers/checker.ts'
import type { Claim, Expectation, Statement } from '../../language/command-ast.ts'
import { type ComparisonRules, compareValues } from '../../language/value-comparison.ts'
import { namesOneOf } from '../../models/anomaly-names.ts'
import { READ_RECOVERS } from '../../models/id-workload.ts'
import { isLeaderSubject } from '../../protocol/leader-labels.ts'
import { INVARIANTS_CHECK } from '../../protocol/mode-checks.ts'
import { findModeCheck, judgeLiveCheck } from '../checks/mode-checks.ts'
import type { CommandScope } from '../context/command-context.ts'
import { policyOfScope } from '../context/command-context.ts'
import { type FactObservation, findSubject } from '../context/subject-reader.ts'
import { Refusal } from '../run/command-outcome.ts'
import { readAnomalies } from './anomaly-subject.ts'
import { runCheck } from './check-runner.ts'
import type { ClaimEvaluator } from './claim-evaluation.ts'
import { operandValue } from './counter-claims.ts'
import { createFactReader } from './fact-reader.ts'
import { evaluateHealth } from './health-expectation.ts'
import { compareRanges, describeRange } from './value-range.ts'
import { warnIfConstant } from './warnings/comparison-warning.ts'
import { warnIfVerdictStale } from './warnings/stale-evidence.ts'
import { noteAssumptions } from './warnings/unconfirmed-health.ts'

type Comparison = Extract<Claim, { kind: 'comparison' }>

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
  const { not } = expectation
  const reading = await createFactReader(scope, fact)
  const wanted = operandValue(scope.session, operand)
  const limit = { value: wanted, range: operand.kind === 'variable' ? scope.session.ranges.get(operand.name) : undefined }
  const rules = comparisonRulesOf(scope, comparison)
  // The absence of a leader is no evidence that the leader is another node.
  const needsValue = wanted !== null && fact.kind === 'mode' && isLeaderSubject(scope.run.mode, fact.name)
  const named = operand.kind === 'variable' ? ` ($${operand.name} ${describeValue(limit, '')})` : ''
  const unit = unitOf(fact)
  const describe = (shown: FactObservation | undefined): string => {
    const remark = shown?.remark === undefined ? '' : ` (${shown.remark})`
    return `${shown?.of ?? 'it'} ${describeValue(shown ?? { value: null }, unit)}${remark}${named}`
  }
  const holdsFor = (observation: FactObservation): boolean | null =>
    compareRanges(observation, op, limit, (left, right) => compareValues(left, op, right, rules))
  const decide = (observation: FactObservation): FactObservation => {
    const { value, mayGrow } = observation
    if (mayGrow === undefined) return observation
    const isDecided = compareValues(value, op, wanted, rules) === compareValues(Number.MAX_SAFE_INTEGER, op, wanted, rules)
    return isDecided ? observation : { ...observation, silent: mayGrow }
  }
  return async (earlier) => {
    const observations = (await reading(earlier)).map(decide)
    const wrong = observations.find((each) => each.silent === undefined && holdsFor(each) === not)
    const silent = observations.find((each) => each.silent !== undefined)
    // A node that is down does not hide a violation on another one.
    if (silent !== undefined && wrong === undefined)
      return { holds: false, undecided: true, actual: `${silent.of} cannot be determined: ${silent.silent}` }
    const doubtful = wrong === undefined ? observations.find((each) => holdsFor(each) === null) : undefined
    const range = doubtful && (doubtful.range ?? limit.range)
    if (range !== undefined) return { holds: false, undecided: true, actual: `${describe(doubtful)}: ${range.why}`, range }
    const vacant = needsValue && wrong === undefined ? observations.find(({ value }) => value === null) : undefined
    if (vacant !== undefined) return { holds: false, undecided: true, early: true, isVacant: true, actual: describe(vacant) }
    if (wrong === undefined && earlier === undefined)
      warnIfConstant(scope, expectation, comparison, { wanted, observed: observations.map(({ value }) => value) })
    return { holds: wrong === undefined, undecided: false, actual: describe(wrong ?? observations[0]) }
  }
}

function describeValue({ value, range }: Pick<FactObservation, 'value' | 'range'>, unit: string): string {
  return range === undefined ? `= ${value ?? 'none'}${unit}` : `is ${describeRange(range, unit)}`
}

function unitOf(fact: Comparison['fact']): string {
  if (fact.kind === 'figure' && fact.figure.name === 'served') return '%'
  if (fact.kind === 'figure' && fact.figure.name === 'throughput') return '/s'
  return fact.kind === 'application' && fact.name === 'outage' ? 'ms' : ''
}

/** A quoted operand compares literally. A protocol's subject with arguments may return a stored value, and so no node, unless it `selects`. */
function comparisonRulesOf({ run }: CommandScope, { fact, operand }: Comparison): ComparisonRules {
  if (operand.kind === 'text' && operand.exact) return { isLiteral: true }
  if (fact.kind !== 'mode' || operand.kind !== 'text') return {}
  const { selects, args } = findSubject(run.mode, fact.name, fact.nodes !== null)
  return { mayNameNode: selects !== false || args.length === 0 }
}

/** A history may have several anomalies, so `= NAME` holds if NAME is one of them, and `!= NAME` if it is not. */
function anomalyEvaluator(scope: CommandScope, { op, operand }: Comparison, not: boolean): ClaimEvaluator {
  return async () => {
    const { names, why, isKnown } = await readAnomalies(scope.run, policyOfScope(scope))
    if (!isKnown) return { holds: false, undecided: true, actual: `cannot tell whether the transactions have an anomaly: ${why}` }
    const isEqual = operand.kind === 'text' ? namesOneOf(operand.text, names) : names.length === 0
    const holds = isEqual === ((op === '=') !== not)
    if (names.length === 0) return { holds, undecided: false, actual: 'anomaly = none' }
    const found = names.length === 1 ? why : `${names.join(', ')}; the worst is ${why}`
    return { holds, undecided: false, actual: `anomaly = ${found}`, ...(isEqual && { wanted: found }) }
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
        const verdict = await runCheck(run, wanted.checker, policyOfScope(scope))
        if (!expectation.not) warnIfVerdictStale(scope, wanted.checker, verdict)
        return {
          holds: verdict.verdict === 'valid',
          undecided: isUndecided(scope, wanted.checker, verdict),
          actual: `${wanted.checker} is ${verdict.verdict}: ${verdict.why}`,
          ...(verdict.verdict === 'invalid' ? { wanted: verdict.why, violated: wanted.checker } : {}),
        }
      }
  }
}

/** Whether a verdict is inconclusive: `unknown`, or `invalid` without a counterexample. User-defined rules and probes need none. */
function isUndecided({ run }: CommandScope, check: string, verdict: Verdict): boolean {
  if (findModeCheck(run, check) !== undefined || [INVARIANTS_CHECK, READ_RECOVERS].includes(check)) return verdict.verdict === 'unknown'
  return verdict.verdict === 'unknown' || (verdict.verdict === 'invalid' && verdict.witness.length === 0)
}
