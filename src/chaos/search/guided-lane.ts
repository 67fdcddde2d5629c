/** The lanes that each run a search of `splitbrain sim --for`, for a fixed amount of work. */
import { handleOf } from '../../protocol/mode-handle.ts'
import { seededRandom } from '../../protocol/random.ts'
import { emptyCounts, type Finding, type SearchCounts, totalWork } from '../../sim/search/search-types.ts'
import type { SearchJob, SearchReply } from '../../sim/search/search-workers.ts'
import type { SimResult } from '../../sim/simulate.ts'
import type { Ask, Lane } from './lanes.ts'
import { type LaneSubject, MAX_FIRST_SEED } from './seed-lane.ts'

/**
 * The number of searches does not follow the number of threads, or the result would. Their work has the unit of `simulatorWork`, of which a
 * million takes 2 to 3 s of processor time. A larger cluster has more states, and so gets more.
 */
const SEARCHES = [
  { budget: 3_000_000, prefersLarger: false },
  { budget: 3_000_000, prefersLarger: false },
  { budget: 7_000_000, prefersLarger: true },
]
const JOB_WORK = 100_000

export interface GuidedFinding extends Finding {
  readonly searchSeed: number
  /** The size of the cluster, if the search has fixed it. */
  readonly nodes: number | undefined
}

export function guidedLanes(subject: LaneSubject): GuidedLane[] {
  const { mode, seed, shard, nodes } = subject
  const { createGuidedSearch, largerSize = nodes } = mode.simulation
  if (createGuidedSearch === undefined) return []
  const firstSeed = seededRandom(`${seed}/guided search`).between(1, MAX_FIRST_SEED) + SEARCHES.length * ((shard?.part ?? 1) - 1)
  return SEARCHES.map(
    ({ budget, prefersLarger }, at) => new GuidedLane({ ...subject, nodes: prefersLarger ? largerSize : nodes }, firstSeed + at, budget),
  )
}

export class GuidedLane implements Lane {
  readonly keepsThread = true
  found: GuidedFinding | null = null
  readonly #job: SearchJob
  readonly #budget: number
  readonly #replies: SearchReply[] = []
  #isRunning = false

  constructor({ mode, bug = 'none', nodes, settings }: LaneSubject, searchSeed: number, budget: number) {
    this.#budget = budget
    const overrides = { nodes, settings }
    this.#job = { mode: handleOf(mode), bug, overrides, searchSeed, repeatAll: false, forMs: Number.POSITIVE_INFINITY }
  }

  get position(): number {
    return this.#work / this.#budget
  }

  get endsSearch(): boolean {
    return this.found !== null
  }

  get isDone(): boolean {
    return this.endsSearch || this.#work >= this.#budget
  }

  get hasJob(): boolean {
    return !this.isDone && !this.#isRunning
  }

  async runJob(ask: Ask): Promise<void> {
    this.#isRunning = true
    const reply = await ask<SearchReply>({ ...this.#job, untilWork: this.#work + JOB_WORK } satisfies SearchJob)
    this.#isRunning = false
    if (reply === null) return
    this.#replies.push(reply)
    const { searchSeed, overrides } = this.#job
    if (reply.finding !== null) this.found = { ...reply.finding, searchSeed, nodes: overrides.nodes }
  }

  countsBefore(position: number): SearchCounts {
    return this.#repliesBefore(position).at(-1)?.counts ?? emptyCounts()
  }

  resultsBefore(position: number): SimResult[] {
    return this.#repliesBefore(position).flatMap(({ seeds }) => seeds)
  }

  #repliesBefore(position: number): SearchReply[] {
    return this.#replies.filter(({ counts }) => totalWork(counts) / this.#budget < position)
  }

  get #work(): number {
    return totalWork(this.countsBefore(Number.POSITIVE_INFINITY))
  }
}
