/**
 * Runs random seeds of the simulator until one breaks a rule, or a fixed amount of work is done. The work is not counted in
 * time, so that a search covers the same seeds on every machine and with any number of threads.
 */
import { setImmediate as nextTask } from 'node:timers/promises'
import { usesProtocolApi } from '../../protocol/machine-mode.ts'
import { seededRandom } from '../../protocol/random.ts'
import { isReadBackSeed, isStaleSeed, isTimedSeed, type Scenario } from '../../sim/runner/scenario.ts'
import { runSeedList, type SeedPoolOptions } from '../../sim/runner/seed-worker-pool.ts'
import type { SimResult } from '../../sim/simulate.ts'
import { drawSimTest, type SimulatedMode } from '../../sim/simulation.ts'
import type { CiSlice } from '../../util/ci-slice.ts'

/** The work of a search, counted in steps and messages. It is about 80 seeds of Raft, or 30 s of processor time. */
const CORE_MODE_WORK = 500_000
/** A step of the public API takes about twice as long, since the simulator guards the protocol's state. */
const PROTOCOL_WORK = 250_000
/** The further work for the calm seeds and the read-backs of a protocol of the public API. */
const CALM_WORK = 200_000
const TIMED_WORK = 100_000
const READ_BACK_WORK = 300_000
/** The cost of starting and checking a run, in the same unit. */
const WORK_PER_SEED = 200
/** Seeds run in batches, whose size follows from the work of the earlier ones. It has a limit, since a few seeds tell little. */
const FIRST_BATCH = 8
const MAX_BATCH_GROWTH = 3
/** A smaller rest of the work is not worth another batch, at whose end threads are idle. */
const MIN_REST_SHARE = 0.1
/** The search ends when it has passed over this many seeds. Each costs under a millisecond. */
const MAX_UNFIT_SEEDS = 5_000
export const MAX_FIRST_SEED = 1_000_000_000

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
  /** In the order in which they began. Only the last can be a violation. */
  readonly results: readonly SimResult[]
  readonly end: 'violation' | 'work-done' | 'no-fit-seeds' | 'all-refused' | 'aborted'
}

/** The seeds of one kind, and their share of the work. */
interface SeedSeries {
  readonly seeds: AsyncIterator<number>
  readonly totalWork: number
  readonly results: SimResult[]
}

/** The series take turns, so that a search which is ended early has had all kinds of seed. */
export async function searchSeeds(options: SeedSearchOptions, part: 'usual' | 'read-backs' = 'usual'): Promise<SeedSearchResult> {
  // Neighbouring seeds of `chaos` must not search the same range.
  const firstSeed = seededRandom(`${options.seed}/search`).between(1, MAX_FIRST_SEED)
  const queue = seriesOf(options, firstSeed, part)
  const results: SimResult[] = []
  const onProgress = (done: number): void => options.onProgress(results.length + done)
  for (const series of queue) {
    const size = nextBatchSize(series)
    if (size === 0) continue
    const batch = await take(series.seeds, size)
    for (const result of await runSeedList({ ...options, firstSeed, maxInvalid: 1, onProgress }, batch)) {
      results.push(result)
      series.results.push(result)
      if (result.verdict === 'invalid') return { results, end: 'violation' }
    }
    if (options.signal.aborted) return { results, end: 'aborted' }
    if (batch.length < size) return { results, end: 'no-fit-seeds' }
    if (results.every(({ refusal }) => refusal !== undefined)) return { results, end: 'all-refused' }
    queue.push(series)
  }
  return { results, end: 'work-done' }
}

function seriesOf(options: SeedSearchOptions, firstSeed: number, part: 'usual' | 'read-backs'): SeedSeries[] {
  const series = (totalWork: number, isOfKind: (seed: number) => boolean): SeedSeries => ({
    seeds: fittingSeeds(options, firstSeed, isOfKind),
    totalWork,
    results: [],
  })
  if (part === 'read-backs') return [series(READ_BACK_WORK, isReadBackSeed)]
  if (!usesProtocolApi(options.mode)) return [series(CORE_MODE_WORK, () => true)]
  const { hasReadBackSeeds = false } = options.mode.simulation
  const readsBack = (seed: number): boolean => hasReadBackSeeds && isReadBackSeed(seed)
  return [
    series(PROTOCOL_WORK, (seed) => !isStaleSeed(seed) && !isTimedSeed(seed) && !readsBack(seed)),
    series(CALM_WORK, isStaleSeed),
    series(TIMED_WORK, isTimedSeed),
  ]
}

/** A seed that plays a scripted scenario is unfit, since the scenario was written for a known bug. */
async function* fittingSeeds(options: SeedSearchOptions, firstSeed: number, isOfKind: (seed: number) => boolean): AsyncGenerator<number> {
  const { mode, shard = { part: 1, of: 1 }, accepts, signal } = options
  let unfit = 0
  let fit = 0
  for (let seed = firstSeed; unfit < MAX_UNFIT_SEEDS && !signal.aborted; seed++) {
    if (!isOfKind(seed)) continue
    const { scenario } = drawSimTest(mode, seed)
    if (scenario.directed !== undefined || !accepts(scenario)) unfit++
    else if (fit++ % shard.of === shard.part - 1) yield seed
    // Signals are handled only between tasks.
    await nextTask()
  }
}

function nextBatchSize({ results, totalWork }: SeedSeries): number {
  if (results.length === 0) return FIRST_BATCH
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
