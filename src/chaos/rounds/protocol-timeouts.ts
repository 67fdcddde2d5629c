/** Finds out how a user's protocol uses time, from a few seeds of the simulator. They are fixed, so that a command repeats its rounds. */

import type { RunOptions } from '../../lab/run/run-options.ts'
import { withSimulation } from '../../modes/load-simulation.ts'
import { assert } from '../../protocol/assert.ts'
import { MS } from '../../protocol/time.ts'
import { extraLengthUs, outlastsAllTimers } from '../../protocol-sim/long-fault-plan.ts'
import { longestFaultUs } from '../../protocol-sim/scenario.ts'
import { clusterOf } from '../../protocol-sim/simulation.ts'
import type { TimeUse } from '../../protocol-sim/time-use.ts'
import { simulate } from '../../sim/simulate.ts'
import { drawSimTest, type SimulatedMode, type Simulation } from '../../sim/simulation.ts'
import { programOf } from '../../user-protocol/mode.ts'
import { hasObjectRole } from '../../user-protocol/resolved-definition.ts'
import type { ProtocolTimeouts } from './timeout-fault-length.ts'

/** These seeds have only short faults, which cost few steps. The later ones replace those that play a directed scenario. */
const SEEDS = [1, 2, 4, 5, 7, 8]
const RUNS = 2

export type ProtocolOptions = Pick<RunOptions, 'mode' | 'nodes' | 'settings' | 'bug'>

export function simulatedProtocol({ mode, nodes, settings }: ProtocolOptions): Promise<SimulatedMode> {
  const own = Object.entries(settings).filter(([name]) => mode.settings.some((spec) => spec.name === name))
  return withSimulation(mode, { nodes, settings: Object.fromEntries(own) })
}

export async function findTimeouts(options: ProtocolOptions): Promise<ProtocolTimeouts> {
  const { bug } = options
  const simulated = await simulatedProtocol(options)
  const program = programOf(simulated)
  assert(program !== undefined, "the mode is a user's protocol")
  const uses: TimeUse[] = []
  const drawTest: Simulation['drawTest'] = (...args) => {
    const test = simulated.simulation.drawTest(...args)
    uses.push(clusterOf(test).time)
    return test
  }
  const watched: SimulatedMode = { ...simulated, simulation: { ...simulated.simulation, drawTest } }
  const seeds = SEEDS.filter((seed) => drawSimTest(simulated, seed).scenario.directed === undefined).slice(0, RUNS)
  const results = seeds.map((seed) => simulate({ mode: watched, seed, bug, rowsOnDemand: true, repeatsOnlyFailure: true }))
  const { long = true } = program.definition.faults ?? {}
  const timerUs = outlastsAllTimers(program) ? Math.max(0, ...uses.map((use) => use.longestTimerUs)) : 0
  const usualUs = longestFaultUs(program)
  const limitUs = timerUs < usualUs ? usualUs : extraLengthUs(timerUs)
  return {
    timers: uses.flatMap((use) => use.timers(hasObjectRole(program.definition))).sort((a, b) => b.ms - a.ms),
    readsClock: uses.some(({ hasReadClock }) => hasReadClock),
    isRefused: results.every(({ refusal }) => refusal !== undefined),
    limitMs: long ? Math.ceil(limitUs / MS) : 0,
  }
}
