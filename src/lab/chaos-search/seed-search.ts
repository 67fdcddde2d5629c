/**
 * Runs random seeds of the simulator until one breaks a rule, or a fixed amount of work is done. The work is not counted in
 * time, so that a search covers the same seeds on every machine and with any number of threads.
 */
import { setImmediate as nextTask } from 'node:timers/promises'
import type { Worker } from 'node:worker_threads'
import { usesProtocolApi } from '../../protocol/machine-mode.ts'
import { seededRandom } from '../../protocol/random.ts'
import type { Scenario } from '../../sim/runner/scenario.ts'
import { runSeedList, type SeedPoolOptions } from '../../sim/runner/seed-worker-pool.ts'
import type { SimResult } from '../../sim/simulate.ts'
import { drawSimTest, type SimulatedMode } from '../../sim/simulation.ts'
import type { CiSlice } from '../../util/ci-slice.ts'

/** The work of a search, counted in steps and messages. It is about 80 seeds of Raft, or 30 s of processor time. */
const CORE_MODE_WORK = 500_000
/** A step of the public API takes about twice as long, since the simulator guards the protocol's state. */
const PROTOCOL_WORK = 250_000
/** The cost of starting and checking a run, in the same unit. */
const WORK_PER_SEED = 200
/** Seeds run in batches, whose size follows from the work of the earlier ones. It has a limit, since a few seeds tell little. */
const FIRST_BATCH = 8
const MAX_BATCH_GROWTH = 3
/** A smaller rest of the work is not worth another batch, at whose end threads are idle. */
const MIN_REST_SHARE = 0.1
/** The search ends when it has passed over this many seeds. Each costs under a millisecond. */
const MAX_UNFIT_SEEDS = 5_000
const MAX_FIRST_SEED = 1_000_000_000

export interface SeedSearchOptions extends Omit<SeedPoolOptions, 'mode' | 'onProgress' | 'signal'> {
  readonly mode: SimulatedMode
  readonly seed: number
  /** Each part takes other seeds, and does the whole work. So the parts together cover all that an unsplit search does. */
  readonly shard?: CiSlice | undefined
  readonly signal: AbortSignal
  accepts(scenario: Scenario): boolean
  onProgress(seeds: number): void
}

export interface SeedSearchResult {
  /** In the order of their seeds. Only the last can be a violation. */
  readonly results: readonly SimResult[]
  readonly end: 'violation' | 'work-done' | 'no-fit-seeds' | 'all-refused' | 'aborted'
}

export async function searchSeeds(options: SeedSearchOptions): Promise<SeedSearchResult> {
  // Neighbouring seeds of `chaos` must not search the same range.
  const firstSeed = seededRandom(`${options.seed}/search`).between(1, MAX_FIRST_SEED)
  const seeds = fittingSeeds(options, firstSeed)
  const totalWork = usesProtocolApi(options.mode) ? PROTOCOL_WORK : CORE_MODE_WORK
  const results: SimResult[] = []
  const idleWorkers: Worker[] = []
  const onProgress = (done: number): void => options.onProgress(results.length + done)
  try {
    for (let size = FIRST_BATCH; size > 0; size = nextBatchSize(results, totalWork)) {
      const batch = await take(seeds, size)
      for (const result of await runSeedList({ ...options, firstSeed, idleWorkers, maxInvalid: 1, onProgress }, batch)) {
        results.push(result)
        if (result.verdict === 'invalid') return { results, end: 'violation' }
      }
      if (options.signal.aborted) return { results, end: 'aborted' }
      if (batch.length < size) return { results, end: 'no-fit-seeds' }
      if (results.every(({ refusal }) => refusal !== undefined)) return { results, end: 'all-refused' }
    }
    return { results, end: 'work-done' }
  } finally {
    await Promise.all(idleWorkers.map((worker) => worker.terminate()))
  }
}

/** A seed that plays a scripted scenario is unfit, since the scenario was written for a known bug. */
async function* fittingSeeds(options: SeedSearchOptions, firstSeed: number): AsyncGenerator<number> {
  const { mode, shard = { part: 1, of: 1 }, accepts, signal } = options
  let unfit = 0
  let fit = 0
  for (let seed = firstSeed; unfit < MAX_UNFIT_SEEDS && !signal.aborted; seed++) {
    const { scenario } = drawSimTest(mode, seed)
    if (scenario.directed !== undefined || !accepts(scenario)) unfit++
    else if (fit++ % shard.of === shard.part - 1) yield seed
    // Signals are handled only between tasks.
    await nextTask()
  }
}

function nextBatchSize(results: readonly SimResult[], totalWork: number): number {
  const work = results.reduce((sum, { stats }) => sum + stats.steps + stats.messages + WORK_PER_SEED, 0)
  const rest = totalWork - work
  if (rest < MIN_REST_SHARE * totalWork) return 0
  return Math.min(Math.ceil((rest / work) * results.length), MAX_BATCH_GROWTH * results.length)
}

async function take(seeds: AsyncIterator<number>, count: number): Promise<number[]> {
  const taken: number[] = []
  while (taken.length < count) {
    const next = await seeds.next()
    if (next.done === true) break
    taken.push(next.value)
  }
  return taken
}
