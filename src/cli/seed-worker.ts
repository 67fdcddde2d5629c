/** A worker thread of the simulator: runs batches of seeds or slices of a search, and posts their results. */

import { parentPort } from 'node:worker_threads'
import { loadMode } from '../modes/load-mode.ts'
import { withSimulation } from '../modes/load-simulation.ts'
import { assert } from '../protocol/assert.ts'
import { isSampledSeed } from '../sim/invariants/replay-check.ts'
import type { SeedJob } from '../sim/runner/seed-worker-pool.ts'
import { limitHeapGrowth, tuneV8ForSeeds } from '../sim/runner/v8-settings.ts'
import { Search } from '../sim/search/search.ts'
import { type Finding, totalWork } from '../sim/search/search-types.ts'
import type { SearchJob, SearchReply } from '../sim/search/search-workers.ts'
import { type SimResult, simulate } from '../sim/simulate.ts'

const port = parentPort
assert(port !== null, 'the simulator worker runs in a worker thread')
/** All jobs of a worker have the same mode and settings, but the search of `chaos` varies the number of nodes. */
let loaded: ReturnType<typeof loadMode> | undefined
const simulatedByNodes = new Map<number | undefined, ReturnType<typeof withSimulation>>()
/** After a failure the next seed is traced at once: if most seeds fail, running each of them twice would cost more than it saves. */
let hasLastSeedFailed = false
const searches = new Map<number, Search>()
/** The plain seeds that a search has run since the last reply. */
const searchedSeeds: SimResult[] = []
port.on('message', async (job: SeedJob | SearchJob) => {
  const { mode: handle, bug, overrides } = job
  loaded ??= loadMode(handle)
  const found = await loaded
  const mode = await simulatedByNodes.getOrInsertComputed(overrides.nodes, () => withSimulation(found, overrides).finally(tuneV8ForSeeds))
  if ('searchSeed' in job) {
    if (searches.size === 0) limitHeapGrowth()
    const options = { repeatAll: job.repeatAll, onSeed: (result: SimResult) => searchedSeeds.push(result) }
    const search = searches.getOrInsertComputed(job.searchSeed, (seed) => new Search(mode, bug, seed, options))
    const { forMs, untilWork = Number.POSITIVE_INFINITY } = job
    const endMs = performance.now() + forMs
    let finding: Finding | null
    do finding = search.next()
    while (finding === null && performance.now() < endMs && totalWork(search.counts) < untilWork)
    return port.postMessage({ counts: search.counts, finding, seeds: searchedSeeds.splice(0) } satisfies SearchReply)
  }
  const results = job.seeds.map((seed) => {
    const repeatsOnlyFailure = seed >= job.repeatsBelow && !isSampledSeed(seed)
    const result = simulate({ mode, seed, bug, rowsOnDemand: !hasLastSeedFailed, repeatsOnlyFailure })
    hasLastSeedFailed = result.verdict === 'invalid'
    return result
  })
  port.postMessage(results)
})
