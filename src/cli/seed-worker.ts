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
import { simulate } from '../sim/simulate.ts'

const port = parentPort
assert(port !== null, 'the simulator worker runs in a worker thread')
/** The mode and its simulation, loaded only once, since all jobs of a worker use the same mode. */
let loaded: ReturnType<typeof withSimulation> | undefined
/** After a failure the next seed is traced at once: if most seeds fail, running each of them twice would cost more than it saves. */
let hasLastSeedFailed = false
let search: Search | undefined
port.on('message', async (job: SeedJob | SearchJob) => {
  const { mode: handle, bug, overrides } = job
  loaded ??= loadMode(handle)
    .then((found) => withSimulation(found, overrides))
    .finally(tuneV8ForSeeds)
  const mode = await loaded
  if ('searchSeed' in job) {
    if (search === undefined) limitHeapGrowth()
    if (search?.seed !== job.searchSeed) search = new Search(mode, bug, job.searchSeed, { repeatAll: job.repeatAll })
    const { forMs, untilWork = Number.POSITIVE_INFINITY } = job
    const endMs = performance.now() + forMs
    let finding: Finding | null
    do finding = search.next()
    while (finding === null && performance.now() < endMs && totalWork(search.counts) < untilWork)
    return port.postMessage({ counts: search.counts, finding } satisfies SearchReply)
  }
  const results = job.seeds.map((seed) => {
    const repeatsOnlyFailure = seed >= job.repeatsBelow && !isSampledSeed(seed)
    const result = simulate({ mode, seed, bug, rowsOnDemand: !hasLastSeedFailed, repeatsOnlyFailure })
    hasLastSeedFailed = result.verdict === 'invalid'
    return result
  })
  port.postMessage(results)
})
