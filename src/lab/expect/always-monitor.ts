/**
 * Monitors the invariants declared with `always`: periodically, after each command, and on the events that may change them. An invariant
 * that needs a history checker is evaluated only at the end of its cluster.
 */

import type { Verdict } from '../../checkers/checker.ts'
import { coverageOf, type Evidence, NO_EVIDENCE, withObservation } from '../../checkers/evidence.ts'
import type { Claim, Expectation } from '../../language/command-ast.ts'
import { leaderLabelsOf } from '../../protocol/leader-labels.ts'
import type { CheckResult, FailureCause } from '../../report/result.ts'
import { messageOf } from '../../util/error-message.ts'
import { awaitLoadReports } from '../checks/mode-checks.ts'
import { abortableDelay, type CommandScope } from '../context/command-context.ts'
import type { Run } from '../run/run.ts'
import type { CountBaseline } from '../session/session.ts'
import type { ClaimEvaluation, ClaimEvaluator } from './claim-evaluation.ts'
import { FAULT_SETTLE_MS } from './claim-wait.ts'
import { EffectWatch } from './effect-watch.ts'
import { createEvaluator } from './expectation-evaluator.ts'
import { excuseOfClaim } from './stall-excuse.ts'
import { warnIfNoOperation, warnOfStaleEvidence } from './warnings/stale-evidence.ts'

const POLL_MS = 100
/** The interval while a fault command runs. The `restart` of a running node may be over in less than `POLL_MS`. */
const FAULT_POLL_MS = 10
/** The longest that a command waits for the rules, in the host's time. A node that does not answer must not hold up the lab. */
const COMMAND_WAIT_MS = 1_000

export interface AlwaysResult {
  readonly text: string
  readonly verdict: Verdict['verdict']
  readonly why: string
  readonly evidence: Evidence
  /** The run in which the rule was violated; null if it held. */
  readonly brokenIn: Run | null
  /** For a rule that did not hold: its line in the lab file. */
  readonly line?: number | undefined
  /** What `explainViolation` has found. */
  readonly cause?: FailureCause | undefined
}

export interface BrokenRule {
  readonly claim: Claim
  /** Where the rule's counts begin. */
  readonly baseline: CountBaseline
  /** When the claim ceased to hold, and when the rule was judged. They differ in a rule with `within`. */
  readonly sinceNs: number
  readonly judgedNs: number
}

interface ArmedRule {
  readonly expectation: Expectation
  readonly line: number | undefined
  baseline: CountBaseline
  /** The evaluation in progress, and the one that waits for it. */
  polling: Promise<void> | null
  queued: Promise<void> | null
  /** The rule's evaluator. It is null after a reset, until the node sets are resolved again. */
  evaluate: ClaimEvaluator | null
  /** The leader when `evaluate` was made, if the rule names it by its role. */
  leader: string | null
  /** The cluster's nodes when `evaluate` was made. */
  members: string
  brokenSinceNs: number | null
  lastEvaluation: ClaimEvaluation | null
  /** The conclusive evaluations on the current cluster. */
  evidence: Evidence
  /** An evaluation in which the rule held for only a part of a range. Unless the rule is violated later, its result is then unknown. */
  doubt: ClaimEvaluation | null
  judgement: AlwaysResult | null
  /** The violation, as long as no request explains it. */
  unexplained: BrokenRule | null
}

export function alwaysResultToCheck({ text, verdict, why, evidence, line, cause }: AlwaysResult): CheckResult {
  const passed = verdict === 'valid'
  return { name: `always ${text}`, verdict, why, evidence, witness: [], operations: 0, open: 0, passed, line, cause }
}

interface Patience {
  /** Whether a rule that is violated right now gets its `within` period to recover. */
  readonly patient: boolean
  readonly until?: AbortSignal
}

export class AlwaysMonitor {
  /** Set by a test. The prompt has `why` instead. */
  explainViolation: ((run: Run, rule: BrokenRule) => Promise<FailureCause | null>) | null = null
  readonly #scope: () => CommandScope
  readonly #timer: NodeJS.Timeout
  #rules: ArmedRule[] = []
  #paused = false

  constructor(scope: () => CommandScope) {
    this.#scope = scope
    this.#timer = setInterval(() => void this.pollNow(), POLL_MS)
  }

  /** Starts monitoring a rule. Its node sets are fixed now, except `all` and the leader. Throws Refusal. */
  async arm(expectation: Expectation, line?: number): Promise<void> {
    const rule: ArmedRule = {
      expectation,
      line,
      baseline: { ...this.#scope().session.mark },
      polling: null,
      queued: null,
      evaluate: null,
      leader: null,
      members: this.#scope().run.cluster.ids.join(),
      brokenSinceNs: null,
      lastEvaluation: null,
      evidence: NO_EVIDENCE,
      doubt: null,
      judgement: null,
      unexplained: null,
    }
    rule.evaluate = await this.#createEvaluator(rule)
    // Evaluate once right away: the next command may kill the only node that can answer.
    if (!isCheckerVerdict(rule)) await this.#poll(rule)
    this.#rules.push(rule)
  }

  /** Evaluates the rules about the cluster's state. Resolves when each has had an evaluation that began after this call. */
  async pollNow(): Promise<void> {
    if (!this.#paused) await Promise.all(this.#stateRules.map((rule) => this.#poll(rule)))
  }

  /** Evaluates the rules on the state that a command has left, before the next command can change it. */
  async afterCommand(): Promise<void> {
    if (this.#stateRules.length === 0) return
    const done = new AbortController()
    await Promise.race([this.pollNow(), abortableDelay(COMMAND_WAIT_MS, done.signal)])
    done.abort()
  }

  /** Polls more often until a command that injects or undoes a fault has ended. */
  async duringFault<T>(work: Promise<T>): Promise<T> {
    const timer = setInterval(() => void this.pollNow(), FAULT_POLL_MS)
    return work.finally(() => clearInterval(timer))
  }

  /** Evaluates the rules on all that has happened so far, which includes waiting for the effect of a recent fault. `patient` is as in `finish`. */
  async catchUp(patience: Patience = { patient: false }): Promise<void> {
    if (this.#stateRules.length === 0) return
    await awaitLoadReports(this.#scope().run, this.#scope().signal)
    await Promise.all(this.#stateRules.map((rule) => this.#pollUntilSettled(rule, patience)))
  }

  /** Runs `setMark` and restarts the rules' counters. An operation that is still open then counts after the mark. */
  async acrossMark(setMark: () => Promise<void>): Promise<void> {
    const { run, session } = this.#scope()
    if (this.#stateRules.length === 0) return setMark()
    run.history.events()
    const endedNs = run.history.recorder.completeUpToNs
    await this.afterCommand()
    await setMark()
    for (const rule of this.#rules) rule.baseline = { ...session.mark, ns: rule.baseline.ns, endedNs }
  }

  /**
   * Evaluates every rule a last time, including history checks, and stops monitoring. If a rule is violated right now, `patient` gives it
   * its `within` period to recover; without `patient`, its result is unknown.
   */
  async finish({ patient }: { readonly patient: boolean }): Promise<readonly AlwaysResult[]> {
    clearInterval(this.#timer)
    if (this.#stateRules.length > 0) await awaitLoadReports(this.#scope().run, this.#scope().signal)
    const judgements: AlwaysResult[] = []
    for (const rule of this.#rules) judgements.push(await this.#finalResult(rule, patient))
    this.#rules = []
    return judgements
  }

  brokenIn(run: Run): readonly AlwaysResult[] {
    return this.#rules.flatMap(({ judgement }) => (judgement?.brokenIn === run ? [judgement] : []))
  }

  /** Runs `reset` and keeps monitoring the rules afterwards. Rules about the history are first checked on the old history. */
  async acrossReset(reset: () => Promise<void>): Promise<void> {
    await this.catchUp()
    for (const rule of this.#rules) if (isCheckerVerdict(rule)) await this.#poll(rule)
    for (const rule of this.#rules) if (rule.judgement === null) this.#warnIfStale(rule)
    this.#paused = true
    await Promise.all(this.#rules.map(({ queued, polling }) => queued ?? polling))
    try {
      for (const rule of this.#rules) await this.#explain(rule)
      await reset()
    } finally {
      for (const rule of this.#rules) {
        rule.evaluate = null
        // The new cluster has a new history and network. Elections and faults are counted by the session, and continue.
        rule.baseline = { ...rule.baseline, ns: 0, endedNs: 0, messages: 0 }
        rule.brokenSinceNs = null
        rule.unexplained = null
        rule.evidence = NO_EVIDENCE
      }
      this.#paused = false
    }
  }

  disarm(): void {
    this.#rules = []
  }

  close(): void {
    clearInterval(this.#timer)
    this.#rules = []
  }

  /** The rules that are polled and have no result yet. */
  get #stateRules(): readonly ArmedRule[] {
    return this.#rules.filter((rule) => rule.judgement === null && !isCheckerVerdict(rule))
  }

  async #createEvaluator(rule: ArmedRule): Promise<ClaimEvaluator> {
    const scope = this.#scopeOf(rule)
    const evaluate = await createEvaluator(scope, rule.expectation)
    rule.leader = nodeSetOf(rule) === leaderLabelsOf(scope.run.mode).lead ? scope.run.summary().leader : null
    return evaluate
  }

  #scopeOf(rule: ArmedRule): CommandScope {
    return { ...this.#scope(), line: rule.line, ruleBaseline: () => rule.baseline }
  }

  async #pollUntilSettled(rule: ArmedRule, { patient, until }: Patience): Promise<void> {
    const { signal, run } = this.#scope()
    const endNs = run.clock.nowNs() + FAULT_SETTLE_MS * 1e6
    await this.#poll(rule)
    // If the last fault is too recent for its effect to show, wait briefly, even if `patient` is false.
    const watch = isCheckerVerdict(rule) ? null : EffectWatch.of(this.#scope(), rule.expectation)
    const isEarly = (): boolean => (rule.lastEvaluation?.early === true && run.clock.nowNs() < endNs) || watch?.isOpen === true
    const isStopped = (): boolean => signal.aborted || until?.aborted === true
    while (rule.judgement === null && (isEarly() || (patient && rule.brokenSinceNs !== null)) && !isStopped()) {
      await abortableDelay(POLL_MS, signal)
      await this.#poll(rule)
    }
  }

  /** Call when the cluster on which a rule has held ends. */
  #warnIfStale(rule: ArmedRule): void {
    const scope = this.#scopeOf(rule)
    const { last } = scope.run.record.changes
    if (coverageOf(rule.evidence, last) === 'stale')
      warnOfStaleEvidence(scope, `"always ${rule.expectation.text}" was not judged after "${last?.text}": ${whyUndecided(rule)}`)
    warnIfNoOperation(scope, rule.expectation)
  }

  async #finalResult(rule: ArmedRule, patient: boolean): Promise<AlwaysResult> {
    const { run } = this.#scope()
    await this.#pollUntilSettled(rule, { patient })
    await this.#explain(rule)
    const { judgement, brokenSinceNs, expectation, evidence } = rule
    if (judgement !== null) return judgement
    if (rule.doubt !== null) return this.#recordFailure(rule, rule.doubt, run)
    if (coverageOf(evidence, run.record.changes.last) === 'none')
      return this.#recordFailure(rule, { holds: false, undecided: true, actual: whyUndecided(rule) }, run)
    const { text } = expectation
    if (brokenSinceNs === null) {
      this.#warnIfStale(rule)
      return { text, verdict: 'valid', why: 'the condition was true at every check', evidence, brokenIn: null }
    }
    const seconds = ((run.clock.nowNs() - brokenSinceNs) / 1e9).toFixed(1)
    const actual = `at the end the condition had been false for ${seconds} s, which is within the allowed time`
    return this.#recordFailure(rule, { holds: false, undecided: true, actual }, run)
  }

  /** Evaluates a rule after its evaluation in progress, which may have read an older state. Callers that wait share one evaluation. */
  #poll(rule: ArmedRule): Promise<void> {
    if (rule.queued !== null) return rule.queued
    const start = (): Promise<void> => {
      rule.queued = null
      rule.polling = this.#judge(rule).finally(() => {
        rule.polling = null
      })
      return rule.polling
    }
    if (rule.polling === null) return start()
    rule.queued = rule.polling.then(start)
    return rule.queued
  }

  async #judge(rule: ArmedRule): Promise<void> {
    if (rule.judgement !== null) return
    const scope = this.#scopeOf(rule)
    const evaluation = await this.#evaluate(rule, scope)
    rule.lastEvaluation = evaluation
    // A rule with `within` tolerates a passing violation, and a slight range is common while a latency has few requests.
    if (evaluation.range !== undefined) rule.doubt = evaluation
    else if (rule.expectation.time?.kind === 'within' || rule.doubt?.range?.isSlight === true) rule.doubt = null
    // Ignore an inconclusive poll, as when a node does not answer. A history check is the exception: it runs only once, so its result is
    // then `unknown`.
    const undecided = evaluation.undecided && !isCheckerVerdict(rule)
    if (!undecided) rule.evidence = withObservation(rule.evidence, scope.run.clock.nowNs())
    if (evaluation.holds) scope.session.noteJudged(scope.run.clock.nowNs())
    if (evaluation.holds || undecided) {
      rule.brokenSinceNs = null
      return
    }
    const nowNs = scope.run.clock.nowNs()
    rule.brokenSinceNs ??= nowNs
    const { time } = rule.expectation
    // `always healthy within 2s` tolerates violations shorter than two seconds.
    if (time?.kind === 'within' && nowNs - rule.brokenSinceNs < time.ms * scope.session.patience * 1e6) return
    const excuse = evaluation.undecided ? null : await excuseOfClaim(scope, rule.expectation, rule.brokenSinceNs)
    const excused = { holds: false, undecided: true, actual: `${evaluation.actual}; ${excuse}` }
    const sinceNs = rule.brokenSinceNs ?? nowNs
    const { verdict } = this.#recordFailure(rule, excuse === null ? evaluation : excused, scope.run)
    if (verdict !== 'invalid') return
    rule.unexplained = { claim: rule.expectation.claim, baseline: rule.baseline, sinceNs, judgedNs: nowNs }
    await this.#explain(rule)
  }

  /** Called at the violation, while the lab still has its messages, and again at the cluster's end if no request had failed by then. */
  async #explain(rule: ArmedRule): Promise<void> {
    const { run, signal } = this.#scope()
    const { unexplained, judgement } = rule
    if (unexplained === null || judgement === null || this.explainViolation === null || signal.aborted) return
    const cause = await this.explainViolation(run, unexplained).catch((error: unknown) => {
      // A lab that is closing can no longer read its trace.
      if (signal.aborted) return null
      throw error
    })
    if (cause === null) return
    rule.unexplained = null
    rule.judgement = { ...judgement, cause }
  }

  /** Records the rule as violated or unknown. The result is final. */
  #recordFailure(rule: ArmedRule, { undecided, actual }: ClaimEvaluation, run: Run): AlwaysResult {
    const { text } = rule.expectation
    const { evidence, line } = rule
    rule.judgement = { text, verdict: undecided ? 'unknown' : 'invalid', why: actual, evidence, brokenIn: run, line }
    run.events.emit('always', `${undecided ? 'UNKNOWN' : 'BROKEN'} always ${text}: ${actual}`, { failed: true, undecided, rule: text })
    return rule.judgement
  }

  /** Evaluates a rule once. If that throws, because the rule's nodes are gone or the lab is closing, the result is undecided. */
  async #evaluate(rule: ArmedRule, scope: CommandScope): Promise<ClaimEvaluation> {
    try {
      const members = scope.run.cluster.ids.join()
      // `all` follows the membership, and `leader` the elections. Every other node set stays as it was when the rule was armed.
      if (members !== rule.members && nodeSetOf(rule) === 'all') rule.evaluate = null
      if (rule.leader !== null && rule.leader !== (scope.run.summary().leader ?? rule.leader)) rule.evaluate = null
      rule.members = members
      rule.evaluate ??= await this.#createEvaluator(rule)
      return await rule.evaluate()
    } catch (error) {
      return { holds: false, undecided: true, actual: messageOf(error) }
    }
  }
}

function isCheckerVerdict({ expectation: { claim } }: ArmedRule): boolean {
  return claim.kind === 'statement' ? claim.statement.kind === 'verdict' : claim.fact.kind === 'anomaly'
}

function nodeSetOf({ expectation: { claim } }: ArmedRule): string | undefined {
  return claim.kind === 'comparison' && 'nodes' in claim.fact ? claim.fact.nodes?.text : undefined
}

function whyUndecided({ lastEvaluation }: ArmedRule): string {
  return lastEvaluation?.actual ?? 'the condition was never checked'
}
