/** Tells the simulator how to test jobs mode (load balancing and MapReduce). */
import type { SimTestFactory } from '../../../sim/sim-test.ts'
import { drawBalancingSimTest } from './balancing-sim-test.ts'
import { mapIsLost, mapRunsTwice, pausedWorkerFinishesLate, workerCrashesAfterReduce } from './directed/mapreduce-scenarios.ts'
import { drawMapReduceSimTest } from './mapreduce-sim-test.ts'

/** Picks one of the mode's two tests, load balancing or MapReduce, by the seed's parity. */
export const drawTest: SimTestFactory = (mode, seed, changes) =>
  (seed % 2 === 0 ? drawMapReduceSimTest : drawBalancingSimTest)(mode, seed, changes)

export const directedScenarios = {
  'keep-lost-maps': mapIsLost,
  'rerun-all': workerCrashesAfterReduce,
  'no-rename': pausedWorkerFinishesLate,
  'random-map': mapRunsTwice,
}
