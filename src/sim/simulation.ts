/** Defines `Simulation`, what a mode supplies in order to be tested in the simulator, and runs its hand-written bug scenarios. */

import { AssertionFailed } from '../protocol/assert.ts'
import type { MachineMode } from '../protocol/machine-mode.ts'
import type { Settings } from '../protocol/mode.ts'
import type { Situation } from '../protocol/situations.ts'
import { Violation } from './invariants/invariant-checker.ts'
import { isRareWriteSeed, isStaleSeed, isTimedSeed, type Scenario, type ScenarioChanges } from './runner/scenario.ts'
import type { Schedule } from './schedule/schedule.ts'
import type { GuidedSearch, SearchCounts } from './search/search-types.ts'
import type { ShrinkEngine } from './shrinking/shrink-engine.ts'
import type { SimTest, SimTestFactory } from './sim-test.ts'

/** The user's flags for a protocol of the public API. They override what each seed would choose. */
export interface SimOverrides {
  readonly nodes?: number | undefined
  readonly settings?: Settings | undefined
  /** The name of the directed scenario that every seed runs. */
  readonly scenario?: string | undefined
  /** For marking, where every submission needs a result: a refusal is an ordinary error, which the code may catch. */
  readonly refusalsAreMistakes?: boolean | undefined
}

/** The names that the violations of a mode's rules have. */
export interface RuleNames {
  /** Checked whenever a step, a message or a result concerns them. */
  readonly always: readonly string[]
  /** Checked in the recovery phase. */
  readonly atEnd: readonly string[]
  /** The checkers of the history. */
  readonly history: readonly string[]
}

/** What a built-in mode supplies so that its steps can be described. */
export interface StepGuide {
  /** The folders of src/modes that hold the mode's source. */
  readonly folders: readonly string[]
  /**
   * The function that handles an input, by the first letter of the process. An input is a message type, `reply TYPE`, `timer NAME`,
   * `start`, `sync`, `invoke` or `set`. The defaults are `message`, `timer` and, last, `step`. The index finds a timer that `after` sets,
   * and a handler that `serve` registers, by itself.
   */
  readonly handlers: Readonly<Record<string, Readonly<Record<string, string>>>>
  /** The fields of a shown state that come from the disk. A process that is down shows only these. */
  readonly durableFields: readonly string[]
}

export interface Simulation {
  readonly steps?: StepGuide
  /** Returns the rules that a run of this scenario checks, other than those that `SimTest.evaluateRules` lists. */
  rulesOf?(scenario: Scenario, mode: MachineMode): RuleNames
  /** The names of the directed scenarios that `Scenario.directed` accepts. */
  readonly scenarios?: readonly string[]
  /** The rule that must catch a deliberate bug, by the bug's name. Any rule may catch a bug that is not listed. */
  readonly expectedRules?: ReadonlyMap<string, string | undefined>
  /**
   * Whether the seeds with stale messages run the calm form of their scenario. A schedule has that form only if its `changes` say so, so
   * that one which was saved before there were calm seeds keeps its result.
   */
  readonly hasCalmSeeds?: boolean
  /** Whether the mode's recovery phase follows `Scenario.idleRecovery`. */
  readonly hasIdleRecovery?: boolean
  /** Whether the seeds that `isReadBackSeed` names have read-backs. */
  readonly hasReadBackSeeds?: boolean
  /** Whether the seeds that `isRareWriteSeed` names have rare writes. A schedule has them only if its `changes` say so. */
  readonly hasRareWriteSeeds?: boolean
  /** One node more than the protocol's default, if its seeds also draw that size and the user has left the size open. */
  readonly largerSize?: number | undefined
  readonly drawTest: SimTestFactory
  /** Absent if the mode's state cannot be copied. `sim --for` then runs only plain seeds. */
  createGuidedSearch?(mode: SimulatedMode, bug: string, seed: number, counts: SearchCounts): GuidedSearch
  /** Absent in the same case. The simulator then runs every candidate of the shrinker. */
  createShrinkEngine?(mode: SimulatedMode, bug: string, schedule: Schedule): ShrinkEngine
  /** Overrides `Mode.situations`: the rare protocol states that the simulator counts and uses as triggers for faults. */
  readonly situations?: readonly Situation[]
  /** Whether the trace has a row for every protocol step. These rows are expensive, so they are built only if the trace is displayed. */
  readonly showsSteps?: boolean
  /**
   * Hand-written scenarios for injected bugs that random seeds rarely catch, keyed by bug name. Each throws Violation if it catches its
   * bug.
   */
  readonly directedScenarios?: Readonly<Record<string, (bug: string, seed: number) => void>>
}

/** A mode whose simulation is loaded, so that seeds can run synchronously. */
export interface SimulatedMode extends MachineMode {
  readonly simulation: Simulation
}

export function drawSimTest(mode: SimulatedMode, seed: number, changes: ScenarioChanges = {}): SimTest {
  return mode.simulation.drawTest(mode, seed, changes)
}

/** Returns the changes with which a seed drives its own run. */
export function changesOfSeed({ simulation }: SimulatedMode, seed: number, changes?: ScenarioChanges): ScenarioChanges | undefined {
  if (simulation.hasRareWriteSeeds === true && isRareWriteSeed(seed)) return { rareWrites: true, ...changes }
  return simulation.hasCalmSeeds === true && (isStaleSeed(seed) || isTimedSeed(seed)) ? { calm: true, ...changes } : changes
}

export function hasDirectedScenario({ simulation }: SimulatedMode, bug: string): boolean {
  return simulation.directedScenarios?.[bug] !== undefined
}

/** Runs the scenario written for `bug`, and returns the violation found, or null. `activeBug` is the bug actually injected, or `none`. */
export function runDirectedScenario({ simulation }: SimulatedMode, bug: string, seed: number, activeBug = bug): Violation | null {
  try {
    simulation.directedScenarios?.[bug]?.(activeBug, seed)
    return null
  } catch (error) {
    if (error instanceof Violation) return error
    if (error instanceof AssertionFailed) return new Violation('assertion', error.message)
    throw error
  }
}
