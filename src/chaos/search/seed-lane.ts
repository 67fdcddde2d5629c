/** The lanes that each run random seeds of one kind, for a fixed amount of work. */
import { setImmediate as nextTask } from 'node:timers/promises'
import { assert } from '../../protocol/assert.ts'
import { usesProtocolApi } from '../../protocol/machine-mode.ts'
import { handleOf } from '../../protocol/mode-handle.ts'
import { seededRandom } from '../../protocol/random.ts'
import { FIRST_REPEATED_SEEDS } from '../../sim/invariants/replay-check.ts'
import { isRareWriteSeed, isReadBackSeed, isStaleSeed, isTimedSeed, RARE_WRITES_ABOVE } from '../../sim/runner/scenario.ts'
import type { SeedJob } from '../../sim/runner/seed-worker-pool.ts'
import type { SimResult } from '../../sim/simulate.ts'
import { drawSimTest } from '../../sim/simulation.ts'
import type { CiSlice } from '../../util/ci-slice.ts'
import type { SearchSubject } from './kept-settings.ts'
import type { Ask, Lane } from './lanes.ts'

interface Budget {
  /** Counted in steps and messages. */
  readonly work: number
  /** Seeds are planned in batches, whose size follows from the work of the earlier ones. This is the size of the first. */
  readonly firstBatch: number
}

/** About 80 seeds of Raft, or 30 s of processor time. */
const CORE_MODE: Budget = { work: 500_000, firstBatch: 8 }
/** The budgets for a protocol of the public API. Its steps take about twice as long, since the simulator guards its state. */
const PLAIN: Budget = { work: 250_000, firstBatch: 8 }
const CALM: Budget = { work: 200_000, firstBatch: 8 }
const TIMED: Budget = { work: 100_000, firstBatch: 8 }
const READ_BACKS: Budget = { work: 300_000, firstBatch: 8 }
const RARE_WRITES: Budget = { work: 120_000, firstBatch: 4 }
/** The cost of starting and checking a run, in the unit of the budgets. */
const WORK_PER_SEED = 200
/** A few seeds tell little about the work of the next ones. */
const MAX_BATCH_GROWTH = 3
/** A smaller rest of the work is not worth another batch, at whose end threads may be idle. */
const MIN_REST_SHARE = 0.1
/** A lane ends when it has passed over this many seeds. Each costs under a millisecond. */
const MAX_UNFIT_SEEDS = 5_000
export const MAX_FIRST_SEED = 1_000_000_000

export interface LaneSubject extends SearchSubject {
  readonly seed: number
  /** Each part takes other seeds, and does the whole work. So the parts together cover all that an unsplit search does. */
  readonly shard?: CiSlice | undefined
  readonly signal: AbortSignal
}

export function seedLanes(subject: LaneSubject): SeedLane[] {
  // Neighbouring seeds of `chaos` must not search the same range.
  const firstSeed = seededRandom(`${subject.seed}/search`).between(1, MAX_FIRST_SEED)
  const lane = (budget: Budget, isOfKind: (seed: number) => boolean, from = firstSeed): SeedLane =>
    new SeedLane(subject, budget, from, fittingSeeds(subject, from, isOfKind))
  if (!usesProtocolApi(subject.mode)) return [lane(CORE_MODE, () => true)]
  const { hasReadBackSeeds = false, hasRareWriteSeeds = false } = subject.mode.simulation
  const readsBack = (seed: number): boolean => hasReadBackSeeds && isReadBackSeed(seed)
  const lanes = [
    lane(PLAIN, (seed) => !isStaleSeed(seed) && !isTimedSeed(seed) && !readsBack(seed)),
    lane(CALM, isStaleSeed),
    lane(TIMED, isTimedSeed),
  ]
  if (hasReadBackSeeds) lanes.push(lane(READ_BACKS, isReadBackSeed))
  if (hasRareWriteSeeds) lanes.push(lane(RARE_WRITES, isRareWriteSeed, RARE_WRITES_ABOVE + firstSeed))
  return lanes
}

export class SeedLane implements Lane {
  readonly keepsThread = false
  /** Why the lane has no further seeds, or null if it may have some. */
  end: 'violation' | 'all-refused' | 'work-done' | 'no-fit-seeds' | null = null
  readonly #job: Omit<SeedJob, 'seeds'>
  readonly #budget: Budget
  readonly #signal: AbortSignal
  readonly #source: AsyncIterator<number>
  readonly #planned: number[] = []
  #begun = 0
  #isPlanning = false
  #hasRunOut = false
  /** The results that wait for that of an earlier seed, by their index in `#planned`. */
  readonly #early = new Map<number, SimResult>()
  readonly #finished: { readonly result: SimResult; readonly position: number }[] = []
  #work = 0

  constructor(
    { mode, bug = 'none', nodes, settings, signal }: LaneSubject,
    budget: Budget,
    firstSeed: number,
    source: AsyncIterator<number>,
  ) {
    this.#job = { mode: handleOf(mode), bug, overrides: { nodes, settings }, repeatsBelow: firstSeed + FIRST_REPEATED_SEEDS }
    this.#budget = budget
    this.#signal = signal
    this.#source = source
  }

  get position(): number {
    return this.#work / this.#budget.work
  }

  get endsSearch(): boolean {
    return this.end === 'violation' || this.end === 'all-refused'
  }

  get isDone(): boolean {
    return this.end !== null
  }

  get hasJob(): boolean {
    return !this.isDone && !this.#isPlanning && (this.#begun < this.#planned.length || this.#isBatchFinished)
  }

  /** A job runs one seed, or plans the next batch. */
  async runJob(ask: Ask): Promise<void> {
    if (this.#isBatchFinished) return this.#planBatch()
    const at = this.#begun++
    const reply = await ask<SimResult[]>({ ...this.#job, seeds: this.#planned.slice(at, at + 1) } satisfies SeedJob)
    if (reply === null) return
    const [result] = reply
    assert(result !== undefined, 'a seed has a result')
    this.#early.set(at, result)
    this.#finishInOrder()
  }

  resultsBefore(end: number): SimResult[] {
    return this.#finished.filter(({ position }) => position < end).map(({ result }) => result)
  }

  get #isBatchFinished(): boolean {
    return this.#finished.length === this.#planned.length
  }

  #finishInOrder(): void {
    while (!this.isDone) {
      const at = this.#finished.length
      const result = this.#early.get(at)
      if (result === undefined) return
      this.#early.delete(at)
      this.#work += result.stats.steps + result.stats.messages + WORK_PER_SEED
      this.#finished.push({ result, position: this.position })
      if (result.verdict === 'invalid') this.end = 'violation'
      else if (this.#isBatchFinished) this.end = this.#endAfterBatch()
    }
  }

  #endAfterBatch(): SeedLane['end'] {
    if (this.#hasRunOut) return 'no-fit-seeds'
    if (this.#finished.every(({ result }) => result.refusal !== undefined)) return 'all-refused'
    const { work } = this.#budget
    return work - this.#work < MIN_REST_SHARE * work ? 'work-done' : null
  }

  async #planBatch(): Promise<void> {
    this.#isPlanning = true
    const wanted = this.#planned.length + this.#nextBatchSize()
    while (this.#planned.length < wanted && !this.#hasRunOut) {
      const next = await this.#source.next()
      if (this.#signal.aborted) return
      if (next.done === true) this.#hasRunOut = true
      else this.#planned.push(next.value)
    }
    if (this.#isBatchFinished) this.end = 'no-fit-seeds'
    this.#isPlanning = false
  }

  #nextBatchSize(): number {
    const count = this.#finished.length
    if (count === 0) return this.#budget.firstBatch
    return Math.min(Math.ceil(((this.#budget.work - this.#work) / this.#work) * count), MAX_BATCH_GROWTH * count)
  }
}

/** A seed that plays a scripted scenario is unfit, since the scenario was written for a known bug. */
async function* fittingSeeds(subject: LaneSubject, firstSeed: number, isOfKind: (seed: number) => boolean): AsyncGenerator<number> {
  const { mode, shard = { part: 1, of: 1 }, accepts, signal } = subject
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
