/** Runs plans in the simulator or on the fast engine, and tells whether they violate the rule of the original schedule. */
import { ASYNCHRONOUS, type FaultModel } from '../fault-model.ts'
import type { SimViolation } from '../runner/run-violation.ts'
import type { ScenarioChanges } from '../runner/scenario.ts'
import type { Choice, Schedule } from '../schedule/schedule.ts'
import { ScheduleRun, type ScheduleRunOptions } from '../schedule/schedule-run.ts'
import type { SteppedRun } from '../schedule/stepped-run.ts'
import type { SimulatedMode } from '../simulation.ts'
import type { ConfirmedTrace, Plan, Trace } from './plan.ts'
import { PlanReplay } from './plan-replay.ts'
import type { ShrinkEngine, TrialRun } from './shrink-engine.ts'
import type { StuckState } from './stuck-state.ts'

/** The rules that stand for any error. Two such violations are the same only if their messages are. */
const GENERIC_RULES = ['assertion', 'exception', 'mistake', 'purity']

export interface Candidate {
  readonly plan: Plan
  readonly changes: ScenarioChanges
  readonly maxSteps: number
}

export interface Outcome<T extends Trace> {
  /** Null unless the candidate violates the rule within its steps. */
  readonly trace: T | null
  /** The cost of the run, in steps. */
  readonly work: number
}

export class PlanRunner {
  readonly original: ConfirmedTrace
  /** The protocol's fault model, widened to what the original schedule does. */
  readonly model: FaultModel
  readonly engine: ShrinkEngine | undefined
  readonly #start: ScheduleRunOptions
  readonly #needsWholeRun: boolean
  readonly #stuck: StuckState | null

  /** Returns null if the schedule violates no rule. With `stuck`, a run counts as a violation only if its steps reach that state. */
  static of(mode: SimulatedMode, bug: string, schedule: Schedule, stuck: StuckState | null = null): PlanRunner | null {
    const { seed, changes = {}, choices } = schedule
    const run = new ScheduleRun({ mode, bug, seed, changes })
    const model = run.test.faultModel ?? ASYNCHRONOUS
    const replay = new PlanReplay(run, model)
    replay.applyExactly(choices)
    const violation = run.judge()
    if (violation === null || !reaches(stuck, replay, run, changes)) return null
    const duplicates = model.duplicates || replay.steps.some(({ sent }) => sent?.isDuplicate)
    const original = { steps: replay.steps, changes, scenario: run.scenario, violation, failsInStep: failsInStep(run) }
    const limitsWipes = model.limitsWipes === true && !replay.exceedsWipes
    const engine = mode.simulation.createShrinkEngine?.(mode, bug, schedule)
    return new PlanRunner({ mode, bug, seed }, { ...model, ...replay.timing.bounds, duplicates, limitsWipes }, original, engine, stuck)
  }

  private constructor(
    start: ScheduleRunOptions,
    model: FaultModel,
    original: ConfirmedTrace,
    engine: ShrinkEngine | undefined,
    stuck: StuckState | null,
  ) {
    this.#stuck = stuck
    this.model = model
    this.original = original
    this.engine = engine
    this.#start = start
    this.#needsWholeRun = model.wholeRunRules.includes(original.violation.invariant) && this.#failsAsWholeRun(original)
  }

  inSimulator({ plan, changes, maxSteps }: Candidate): Outcome<ConfirmedTrace> {
    this.engine?.restoreBuiltIns()
    const run = new ScheduleRun({ ...this.#start, changes })
    const replay = new PlanReplay(run, this.model)
    const fits = replay.applyPlan(plan, maxSteps)
    // A run is judged even if it is too long, because that also restores the built-in objects that a protocol may have changed.
    const violation = run.judge()
    const work = Math.max(run.choices.length, run.world.stats.steps)
    if (!fits || violation === null || identityOf(violation) !== identityOf(this.original.violation)) return { trace: null, work }
    if (!reaches(this.#stuck, replay, run, changes)) return { trace: null, work }
    const trace = { steps: replay.steps, changes, scenario: run.scenario, violation, failsInStep: failsInStep(run) }
    return { trace: !this.#needsWholeRun || this.#failsAsWholeRun(trace) ? trace : null, work }
  }

  /** Returns null if the engine cannot run the candidate. */
  onEngine({ plan, changes, maxSteps }: Candidate): Outcome<Trace> | null {
    const run = this.engine?.start(changes)
    if (!run) return null
    const replay = new PlanReplay(run, this.model)
    const fits = replay.applyPlan(plan, maxSteps)
    const work = Math.max(replay.steps.length, run.turns)
    const fails = fits && this.#seemsToFail(run) && reaches(this.#stuck, replay, run, changes)
    const trace = fails ? { steps: replay.steps, changes, scenario: run.scenario } : null
    return run.needsSimulator ? null : { trace, work }
  }

  engineReproduces({ steps, changes }: Trace): boolean {
    const run = this.engine?.start(changes)
    if (!run) return false
    const replay = new PlanReplay(run, this.model)
    replay.applyExactly(steps.map(({ choice }) => choice))
    return this.#seemsToFail(run) && !run.needsSimulator && reaches(this.#stuck, replay, run, changes)
  }

  /** Replays the choices as they are, with no step added. `fails` is null if the simulator refuses the run. */
  exactly(choices: readonly Choice[]): { readonly fails: boolean | null; readonly work: number } {
    const { changes, violation } = this.original
    const run = new ScheduleRun({ ...this.#start, changes })
    const replay = new PlanReplay(run, this.model)
    replay.applyExactly(choices)
    const fails = run.judge()?.invariant === violation.invariant && reaches(this.#stuck, replay, run, changes)
    return { fails: run.refusal === null ? fails : null, work: run.world.stats.steps }
  }

  #seemsToFail(run: TrialRun): boolean {
    const { invariant } = this.original.violation
    if (run.suspect() !== invariant) return false
    if (!this.#needsWholeRun) return true
    run.apply([{ does: 'recover' }])
    return run.suspect() === invariant
  }

  /** Whether the rule is still violated when the recovery phase has completed the run. */
  #failsAsWholeRun({ steps, changes }: Trace): boolean {
    const run = new ScheduleRun({ ...this.#start, changes })
    run.apply([...steps.map(({ choice }) => choice), { does: 'recover' }])
    return run.judge()?.invariant === this.original.violation.invariant
  }
}

function reaches(stuck: StuckState | null, { statesAtRecovery: before }: PlanReplay, run: SteppedRun, changes: ScenarioChanges): boolean {
  return stuck === null || (before !== null && stuck.isReached({ before, after: run.serverStates() }, changes))
}

function failsInStep({ violation, choices }: ScheduleRun): boolean {
  return violation !== null && choices.at(-1)?.does !== 'recover'
}

function identityOf({ invariant, why }: SimViolation): string {
  return GENERIC_RULES.includes(invariant) ? `${invariant} ${why.split('\n')[0]?.replace(/\d+/g, '')}` : invariant
}
