/** Judges the plans that the passes propose, and keeps the simplest trace that violates the original rule. */
import type { FaultModel } from '../fault-model.ts'
import type { Interruptible } from '../runner/interruptible.ts'
import type { SimulatedMode } from '../simulation.ts'
import type { ConfirmedTrace, Plan, Trace } from './plan.ts'
import type { Candidate, Outcome, PlanRunner } from './plan-runner.ts'

/** A pass yields after each run, so that its caller can stop it. */
export type Pass<Result = void> = Interruptible<Result>

/** Starting a cluster costs about as much as this many steps. */
const START_WORK = 20
/** The time of a step on the engine, relative to one in the simulator. */
const ENGINE_COST = 0.25

/** Which of the candidates that fail on the engine the simulator repeats at once. */
type Confirms = 'none' | 'shorter' | 'all'

export class ShrinkState {
  /** The trace that the passes edit. During the local search it may be longer than `best`. */
  current: Trace
  best: Trace
  /** The simplest trace that the simulator has run. Only this one may be shown. */
  confirmed: ConfirmedTrace
  runs = 1
  /** The cost of all runs so far, in steps. Budgets count it instead of time, so that they give the same result on every machine. */
  work = 0
  /** Like `work`, but the steps on the engine count less. */
  cost = 0
  readonly original: Trace
  readonly mode: SimulatedMode
  readonly model: FaultModel
  readonly #runner: PlanRunner
  /** Null while the simulator runs every candidate. */
  #confirms: Confirms | null = null
  /** Whether the engine has reproduced a trace of the running pass. Until then, its verdicts say nothing. */
  #isReproduced = false
  #hasRefused = false
  /** The candidate that gave `best`, if only the engine has run it. */
  #unconfirmed: Candidate | null = null

  constructor(mode: SimulatedMode, runner: PlanRunner) {
    this.mode = mode
    this.model = runner.model
    this.original = this.current = this.best = this.confirmed = runner.original
    this.#runner = runner
  }

  get hasEngine(): boolean {
    return this.#runner.engine !== undefined
  }

  /** Whether the engine judges the trace by its steps alone, and has not erred so far. Its runs are then cheap and reliable. */
  trustsEngine(): boolean {
    const isTrusted = this.confirmed.failsInStep && !this.#hasRefused && this.#runner.engineReproduces(this.confirmed)
    this.#runner.engine?.restoreBuiltIns()
    return isTrusted
  }

  get steps(): Trace['steps'] {
    return this.current.steps
  }

  /** Roughly what one run of the current trace adds to `work`. */
  get workOfCurrent(): number {
    return START_WORK + this.steps.length
  }

  /** Runs the plan, and makes its trace the current one if it violates the rule in at most `maxSteps`. Returns whether it did. */
  *attempt(plan: Plan, maxSteps = this.steps.length - 1): Pass<boolean> {
    const candidate = { plan, maxSteps, changes: plan.changes ?? this.current.changes }
    const { trace, work } = this.#run(candidate)
    this.runs++
    this.work += START_WORK + work
    this.cost += (START_WORK + work) * (this.#isReproduced ? ENGINE_COST : 1)
    if (trace !== null) this.#keep(trace, candidate)
    yield
    return trace !== null
  }

  /** Like `attempt`, for a plan that is simpler even if it is not shorter. */
  simplify(plan: Plan): Pass<boolean> {
    return this.attempt(plan, this.steps.length)
  }

  /**
   * Runs a pass on the engine as far as possible, and lets the simulator repeat its result. If the simulator refuses it, the pass runs again,
   * and the simulator then repeats each candidate before it is kept.
   */
  *onEngine<Result>(pass: () => Pass<Result>): Pass<Result> {
    this.#setEngineUse('none')
    const result = yield* pass()
    if (this.confirmBest()) return result
    this.#setEngineUse('all')
    const repeated = yield* pass()
    this.confirmBest()
    return repeated
  }

  /** Like `onEngine`, for a pass that keeps many traces of equal length. To lose those does no harm, so it never runs again. */
  *searchOnEngine(pass: Pass): Pass {
    this.#setEngineUse('shorter')
    yield* pass
    this.confirmBest()
  }

  /** Ends the use of the engine, and goes on from the best trace that the simulator repeats. Returns false if it refused `best`. */
  confirmBest(): boolean {
    const trace = this.#unconfirmed === null ? this.confirmed : this.#confirm(this.#unconfirmed).trace
    this.current = this.best = this.confirmed = trace ?? this.confirmed
    this.#unconfirmed = null
    this.#setEngineUse(null)
    this.#runner.engine?.restoreBuiltIns()
    return trace !== null
  }

  /** Makes the current trace the result, though it may be longer than `best`. The engine must not be in use. */
  keepCurrent(): void {
    if ('violation' in this.current) this.best = this.confirmed = this.current as ConfirmedTrace
  }

  #setEngineUse(confirms: Confirms | null): void {
    this.#confirms = confirms
    this.#isReproduced = confirms !== null && this.#runner.engineReproduces(this.current)
  }

  #run(candidate: Candidate): Outcome<Trace | ConfirmedTrace> {
    const outcome = this.#isReproduced ? this.#runner.onEngine(candidate) : null
    if (outcome === null) return this.#runner.inSimulator(candidate)
    if (outcome.trace === null || this.#confirms === 'none') return outcome
    return this.#confirms === 'all' || outcome.trace.steps.length < this.best.steps.length ? this.#confirm(candidate) : outcome
  }

  #confirm(candidate: Candidate): Outcome<ConfirmedTrace> {
    const outcome = this.#runner.inSimulator(candidate)
    this.#hasRefused ||= outcome.trace === null
    if (outcome.trace === null) this.#runner.engine?.onRefused(() => this.#runner.onEngine(candidate)?.trace !== null)
    return outcome
  }

  #keep(trace: Trace | ConfirmedTrace, candidate: Candidate): void {
    this.current = trace
    if (!this.#isReproduced) this.#setEngineUse(this.#confirms)
    if (trace.steps.length > this.best.steps.length) return
    this.best = trace
    this.#unconfirmed = 'violation' in trace ? null : candidate
    if ('violation' in trace) this.confirmed = trace
  }
}
