/** Everything that a mode gives the simulator, and how it is loaded. */
import { AssertionFailed } from '../protocol/assert.ts'
import type { Mode } from '../protocol/mode.ts'
import { createNoopChecker, Violation } from './invariants/invariant-checker.ts'
import { drawKvSimTest } from './kv-workload/sim-test.ts'
import type { ScenarioChanges } from './runner/scenario.ts'
import type { SimTest, SimTestFactory } from './sim-test.ts'

/** The exports of a mode's `sim/simulation.ts`. */
export interface Simulation {
  readonly drawTest: SimTestFactory
  /** Scenarios that expose the known-bad variants that random seeds rarely catch, by variant. Each throws Violation if it does. */
  readonly directedScenarios?: Readonly<Record<string, (bug: string, seed: number) => void>>
  /** Compares a transcript's expected and actual rows. Default: they must be equal. */
  transcriptRowsMatch?(expected: readonly string[], actual: readonly string[]): boolean
}

// The member is declared here because protocol/ lies below the simulator and cannot name its types.
declare module '../protocol/mode.ts' {
  interface Mode {
    /** Loads the mode's simulator code, which neither a node process nor a lab needs. */
    loadSimulation?(): Promise<Simulation>
  }
}

/** A mode whose simulation is loaded, so that seeds can run synchronously. */
export interface SimulatedMode extends Mode {
  readonly simulation: Simulation
}

/** A mode without a simulation is tested as a linearizable key-value store, by the client oracle and its own assertions. */
const DEFAULT_SIMULATION: Simulation = { drawTest: drawKvSimTest(createNoopChecker, { fullyReplicated: false, servesAsPredicted: false }) }

export async function withSimulation(mode: Mode): Promise<SimulatedMode> {
  return { ...mode, simulation: (await mode.loadSimulation?.()) ?? DEFAULT_SIMULATION }
}

export function drawSimTest(mode: SimulatedMode, seed: number, changes: ScenarioChanges = {}): SimTest {
  return mode.simulation.drawTest(mode, seed, changes)
}

export function hasDirectedScenario({ simulation }: SimulatedMode, bug: string): boolean {
  return simulation.directedScenarios?.[bug] !== undefined
}

/**
 * Runs the directed scenario of `bug` and returns its violation, or null. `activeBug` is the variant to enable; `none` runs the correct
 * protocol.
 */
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
