/** Defines `Simulation`, what a mode supplies in order to be tested in the simulator, and runs its hand-written bug scenarios. */
import { AssertionFailed } from '../protocol/assert.ts'
import type { Mode } from '../protocol/mode.ts'
import type { Situation } from '../protocol/situations.ts'
import { Violation } from './invariants/invariant-checker.ts'
import type { ScenarioChanges } from './runner/scenario.ts'
import type { SimTest, SimTestFactory } from './sim-test.ts'

export interface Simulation {
  readonly drawTest: SimTestFactory
  /** The rare situations to count and aim faults at, in place of `Mode.situations`. */
  readonly situations?: readonly Situation[]
  /** Whether the trace shows every step. Such rows are costly, so they are made only for a run that is shown. */
  readonly showsSteps?: boolean
  /**
   * Scripted scenarios for the known-bad variants that random seeds rarely catch, by variant. Each throws Violation on catching its bug.
   */
  readonly directedScenarios?: Readonly<Record<string, (bug: string, seed: number) => void>>
  /** Compares a transcript's expected and actual rows. Default: they must be equal. */
  transcriptRowsMatch?(expected: readonly string[], actual: readonly string[]): boolean
}

/** A mode whose simulation is loaded, so that seeds can run synchronously. */
export interface SimulatedMode extends Mode {
  readonly simulation: Simulation
}

export function drawSimTest(mode: SimulatedMode, seed: number, changes: ScenarioChanges = {}): SimTest {
  return mode.simulation.drawTest(mode, seed, changes)
}

export function hasDirectedScenario({ simulation }: SimulatedMode, bug: string): boolean {
  return simulation.directedScenarios?.[bug] !== undefined
}

/** Runs the hand-written scenario for `bug` and returns its violation, or null. `activeBug` is the bug to switch on, or `none`. */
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
