/** Runs a submission under several seeds until its points are reliable. A run that host load may have affected is repeated alone. */
import type { MarkingAttempt } from './run-with-one-seed.ts'

export const DEFAULT_SEED_COUNT = 3
/** A mark is final once this many runs, undisturbed by host load, give the same points. */
const MIN_AGREEING_RUNS = 2
/** Maximum number of attempts per seed. If all of them lose the same points, the submission is blamed instead of load on the host. */
const MAX_TRIES_PER_SEED = 3

export type PointsByBlock = ReadonlyMap<string, number>

/** What the sampler needs to know of an attempt, be it a lab or a Maelstrom challenge. */
export type AttemptConditions = Pick<MarkingAttempt, 'seed' | 'spoiled' | 'busy' | 'starved'>

export interface ScoredAttempt<A = MarkingAttempt> {
  readonly attempt: A
  readonly points: PointsByBlock
}

/** One scored attempt at a seed. `alone` is true if no other submission was running at the time. */
interface RecordedTry<A> extends ScoredAttempt<A> {
  readonly alone: boolean
}

/** The attempt that counts for a seed. `doubtful` is true if host load may have affected its points. */
export interface SeedSample<A = MarkingAttempt> extends ScoredAttempt<A> {
  readonly doubtful: boolean
}

export interface SeedSamplerOptions<A = MarkingAttempt> {
  readonly seeds: readonly string[]
  /**
   * Whether every seed must run, even if the first ones agree. True if the teacher set `--seeds`, or if the submission names a node, so
   * that its result depends on which node is leader.
   */
  readonly requireAllSeeds: boolean
  readonly maxPoints: PointsByBlock
  run(seed: string): Promise<ScoredAttempt<A>>
}

export class SeedSampler<A extends AttemptConditions = MarkingAttempt> {
  readonly #options: SeedSamplerOptions<A>
  readonly #triesBySeed = new Map<string, RecordedTry<A>[]>()

  constructor(options: SeedSamplerOptions<A>) {
    this.#options = options
  }

  async runSeeds(signal: AbortSignal): Promise<void> {
    for (const seed of this.#options.seeds) {
      if (signal.aborted || this.#hasEnoughRuns()) return
      await this.#run(seed, false)
    }
  }

  /** The seeds to run again: host load may have affected their points, and they have attempts left. */
  get seedsToRerun(): readonly string[] {
    const samples = this.samples
    const reliable = samples.filter(({ doubtful }) => !doubtful)
    return samples
      .filter(({ attempt, doubtful }) => doubtful && (attempt.spoiled === null || reliable.length < this.minReliableRuns))
      .map(({ attempt }) => attempt.seed)
      .filter((seed) => this.#triesOf(seed).length < MAX_TRIES_PER_SEED)
  }

  /**
   * Whether the submission lost points, and CPU starvation in every run is the only reason to doubt that. One run with enough CPU will
   * decide the mark.
   */
  get wasOnlyStarved(): boolean {
    const last = this.#lastTries
    return last.every(({ attempt }) => attempt.spoiled === null) && this.#lostWhileStarved(last)
  }

  async rerunOnce(signal: AbortSignal): Promise<void> {
    const [seed] = this.seedsToRerun
    if (seed !== undefined && !signal.aborted) await this.#run(seed, false)
  }

  async rerunAlone(signal: AbortSignal): Promise<void> {
    for (let [seed] = this.seedsToRerun; seed !== undefined && !signal.aborted; [seed] = this.seedsToRerun) await this.#run(seed, true)
  }

  get minReliableRuns(): number {
    const { requireAllSeeds: all, seeds } = this.#options
    return all ? seeds.length : Math.min(MIN_AGREEING_RUNS, seeds.length)
  }

  get samples(): readonly SeedSample<A>[] {
    const last = this.#lastTries
    const unsure = this.#lostWhileStarved(last)
    return last.map((one) => ({ ...one, doubtful: unsure || this.#isDoubtful(one, last) }))
  }

  /** For each seed, the last attempt that no host problem invalidated, or else simply its last attempt. */
  get #lastTries(): readonly RecordedTry<A>[] {
    return [...this.#triesBySeed.values()].flatMap((tries) => tries.findLast(({ attempt }) => attempt.spoiled === null) ?? tries.slice(-1))
  }

  /**
   * Whether the submission lost points and every run was starved of CPU. The loss must then be confirmed by a run that is not starved, or
   * that runs alone.
   */
  #lostWhileStarved(all: readonly RecordedTry<A>[]): boolean {
    const reliable = all.filter(({ attempt }) => attempt.spoiled === null)
    const hasLost = ({ points }: ScoredAttempt<A>): boolean =>
      [...this.#options.maxPoints].some(([block, max]) => (points.get(block) ?? 0) < max)
    return reliable.some(hasLost) && reliable.every(({ alone, attempt }) => attempt.starved && !alone)
  }

  /**
   * Whether host load may have affected the attempt's points: either a host problem invalidated it, or it scored below another run on a
   * busy host and repeats have not confirmed that score.
   */
  #isDoubtful({ attempt, points }: ScoredAttempt<A>, all: readonly ScoredAttempt<A>[]): boolean {
    if (attempt.spoiled !== null) return true
    const others = all.filter((one) => one.attempt.spoiled === null)
    const earnsLess = others.some((one) => [...points].some(([block, mine]) => mine < (one.points.get(block) ?? 0)))
    return attempt.busy && earnsLess && !this.#isConfirmed(attempt.seed)
  }

  #isConfirmed(seed: string): boolean {
    const tries = this.#triesOf(seed)
    const [first] = tries
    return (
      tries.length >= MAX_TRIES_PER_SEED &&
      tries.every(({ attempt, points }) => attempt.spoiled === null && samePoints(points, first?.points))
    )
  }

  /**
   * Whether there are enough runs for a final mark. They must agree and have run on an idle host, because load can fail correct solutions
   * and pass wrong ones.
   */
  #hasEnoughRuns(): boolean {
    const { samples } = this
    const [first] = samples
    if (this.#options.requireAllSeeds || first === undefined || samples.length < MIN_AGREEING_RUNS) return false
    return samples.every(({ attempt, doubtful, points }) => !doubtful && !attempt.busy && samePoints(points, first.points))
  }

  #triesOf(seed: string): readonly RecordedTry<A>[] {
    return this.#triesBySeed.get(seed) ?? []
  }

  async #run(seed: string, alone: boolean): Promise<void> {
    const tried = { ...(await this.#options.run(seed)), alone }
    this.#triesBySeed.set(seed, [...this.#triesOf(seed), tried])
  }
}

function samePoints(one: PointsByBlock, other: PointsByBlock | undefined): boolean {
  return [...one].every(([block, points]) => points === other?.get(block))
}
