/** Loads a mode's simulation and attaches it to the mode. */
import { simulationOfProtocol, simulations } from '../modes/simulations.ts'
import type { Mode } from '../protocol/mode.ts'
import { createNoopChecker } from './invariants/invariant-checker.ts'
import { drawKvSimTest } from './kv-workload/sim-test.ts'
import type { SimulatedMode, Simulation } from './simulation.ts'

const LOADERS: ReadonlyMap<string, () => Promise<Simulation>> = new Map(Object.entries(simulations))

/** A mode without its own simulation is tested as a linearizable key-value store, by client results and the mode's assertions. */
const DEFAULT_SIMULATION: Simulation = { drawTest: drawKvSimTest(createNoopChecker, { fullyReplicated: false, servesAsPredicted: false }) }

/** Returns the mode with its simulation. `nodes` is the cluster size for a user's protocol; built-in modes draw theirs from the seed. */
export async function withSimulation(mode: Mode, nodes?: number): Promise<SimulatedMode> {
  const simulation: Simulation = (await simulationOfProtocol(mode, nodes)) ?? (await LOADERS.get(mode.name)?.()) ?? DEFAULT_SIMULATION
  return { ...mode, simulation, ...(simulation.situations !== undefined && { situations: simulation.situations }) }
}
