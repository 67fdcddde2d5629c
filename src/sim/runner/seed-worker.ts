/** A worker thread of the simulator: runs batches of seeds and posts their results. */
import { parentPort } from 'node:worker_threads'
import { findMode } from '../../modes/registry.ts'
import { assert } from '../../protocol/assert.ts'
import { withSimulation } from '../load-simulation.ts'
import { simulate } from '../simulate.ts'
import type { SeedJob } from './seed-pool.ts'

const port = parentPort
assert(port !== null, 'the simulator worker runs in a worker thread')
port.on('message', async ({ mode: name, bug, seeds }: SeedJob) => {
  const found = findMode(name)
  assert(found !== null, `${name} is a mode`)
  const mode = await withSimulation(found)
  port.postMessage(seeds.map((seed) => simulate({ mode, seed, bug })))
})
