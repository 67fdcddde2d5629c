/**
 * One solution under several seeds, until its points are certain. Who handed in the same commands shares a trial. Runs first stand beside those
 * of others; one that the machine spoiled, or may have, is repeated alone.
 */
import type { Attempt } from './attempt.ts'

/** Unless the teacher names a number. */
export const USUAL_SEEDS = 3
/** As many agree where nothing speaks against them. */
const ENOUGH = 2
/** Under one seed. Who loses the same points each time has lost them. */
const MOST_TRIES = 3

/** A run as points, by block. */
export type Points = ReadonlyMap<string, number>

export interface Tried {
  readonly attempt: Attempt
  readonly points: Points
}

/** `alone`: beside no other student's. */
interface Try extends Tried {
  readonly alone: boolean
}

/** `doubtful`: the machine had a part in it. */
export interface Sample extends Tried {
  readonly doubtful: boolean
}

export interface TrialOptions {
  readonly seeds: readonly string[]
  /** Every seed counts: the teacher wants so many, or the solution names a server, and any of them may lead. */
  readonly all: boolean
  /** The most there is for each block. */
  readonly most: Points
  run(seed: string): Promise<Tried>
}

export class Trial {
  readonly #options: TrialOptions
  readonly #tried = new Map<string, Try[]>()

  constructor(options: TrialOptions) {
    this.#options = options
  }

  /** Under one seed after the other, as long as there is a reason to. */
  async begin(signal: AbortSignal): Promise<void> {
    for (const seed of this.#options.seeds) {
      if (signal.aborted || this.#isEnough()) return
      await this.#run(seed, false)
    }
  }

  /** What needs a machine of its own; empty: the points are certain, or will not become it. */
  get open(): readonly string[] {
    const samples = this.samples
    const sound = samples.filter(({ doubtful }) => !doubtful)
    return samples
      .filter(({ attempt, doubtful }) => doubtful && (attempt.spoiled === null || sound.length < this.needed))
      .map(({ attempt }) => attempt.seed)
      .filter((seed) => this.#triesOf(seed).length < MOST_TRIES)
  }

  /** Nothing was spoiled, but it lost points while every run had to wait. One run that need not wait can settle that, alone or not. */
  get onlyWaited(): boolean {
    const last = this.#lastTries
    return last.every(({ attempt }) => attempt.spoiled === null) && this.#lostWhileStarved(last)
  }

  /** One more run, beside few others. */
  async confirm(signal: AbortSignal): Promise<void> {
    const [seed] = this.open
    if (seed !== undefined && !signal.aborted) await this.#run(seed, false)
  }

  async repeat(signal: AbortSignal): Promise<void> {
    for (let [seed] = this.open; seed !== undefined && !signal.aborted; [seed] = this.open) await this.#run(seed, true)
  }

  /** So many runs must be sound. */
  get needed(): number {
    const { all, seeds } = this.#options
    return all ? seeds.length : Math.min(ENOUGH, seeds.length)
  }

  /** One for each seed. */
  get samples(): readonly Sample[] {
    const last = this.#lastTries
    const unsure = this.#lostWhileStarved(last)
    return last.map((one) => ({ ...one, doubtful: unsure || this.#isDoubtful(one, last) }))
  }

  /** The last run under each seed that the machine did not spoil, if there is one. */
  get #lastTries(): readonly Try[] {
    return [...this.#tried.values()].flatMap((tries) => tries.findLast(({ attempt }) => attempt.spoiled === null) ?? tries.slice(-1))
  }

  /** Where the program had to wait most of the time in every run, the same delay may have cost each the same points: one run has to lose them alone too, or without waiting. */
  #lostWhileStarved(all: readonly Try[]): boolean {
    const sound = all.filter(({ attempt }) => attempt.spoiled === null)
    const hasLost = ({ points }: Tried): boolean => [...this.#options.most].some(([block, most]) => (points.get(block) ?? 0) < most)
    return sound.some(hasLost) && sound.every(({ alone, attempt }) => attempt.starved && !alone)
  }

  /** On a busy machine a run that earns less than another one says little, unless it does so again and again. */
  #isDoubtful({ attempt, points }: Tried, all: readonly Tried[]): boolean {
    if (attempt.spoiled !== null) return true
    const others = all.filter((one) => one.attempt.spoiled === null)
    const earnsLess = others.some((one) => [...points].some(([block, mine]) => mine < (one.points.get(block) ?? 0)))
    return attempt.busy && earnsLess && !this.#isConfirmed(attempt.seed)
  }

  #isConfirmed(seed: string): boolean {
    const tries = this.#triesOf(seed)
    const [first] = tries
    return tries.length >= MOST_TRIES && tries.every(({ attempt, points }) => attempt.spoiled === null && samePoints(points, first?.points))
  }

  /** Two that agree, where the machine had nothing else to do: it makes right solutions fail, and wrong ones pass. */
  #isEnough(): boolean {
    const { samples } = this
    const [first] = samples
    if (this.#options.all || first === undefined || samples.length < ENOUGH) return false
    return samples.every(({ attempt, doubtful, points }) => !doubtful && !attempt.busy && samePoints(points, first.points))
  }

  #triesOf(seed: string): readonly Try[] {
    return this.#tried.get(seed) ?? []
  }

  async #run(seed: string, alone: boolean): Promise<void> {
    const tried = { ...(await this.#options.run(seed)), alone }
    this.#tried.set(seed, [...this.#triesOf(seed), tried])
  }
}

function samePoints(one: Points, other: Points | undefined): boolean {
  return [...one].every(([block, points]) => points === other?.get(block))
}
