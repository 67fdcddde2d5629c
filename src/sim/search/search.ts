/** The search of one thread of `sim --for`: plain seeds, and guided runs if the mode has them. */

import { type Random, seededRandom } from '../../protocol/random.ts'
import { FIRST_REPEATED_SEEDS, isSampledSeed } from '../invariants/replay-check.ts'
import type { Scenario } from '../runner/scenario.ts'
import { mergeRemarks, remarksOf } from '../runner/seed-remarks.ts'
import { type SimResult, simulate } from '../simulate.ts'
import { drawSimTest, type SimulatedMode } from '../simulation.ts'
import { emptyCounts, type Finding, type GuidedSearch, type SearchCounts, simulatorWork, totalWork } from './search-types.ts'

/**
 * The share of the work that plain seeds get. They reach what short runs do not, such as long logs, torn writes and many configurations.
 * Work is only an estimate of time, so their share of the time can differ.
 */
const SEED_SHARE = 0.4
const MAX_SEED = 999_999_999

interface SearchRunOptions {
  readonly repeatAll?: boolean
  /** Receives the result of each plain seed. */
  readonly onSeed?: ((result: SimResult) => void) | undefined
}

export class Search {
  readonly counts: SearchCounts = emptyCounts()
  readonly #mode: SimulatedMode
  readonly #bug: string
  readonly #random: Random
  readonly #guided: GuidedSearch | undefined
  readonly #repeatAll: boolean
  readonly #onSeed: SearchRunOptions['onSeed']

  constructor(mode: SimulatedMode, bug: string, seed: number, { repeatAll = false, onSeed }: SearchRunOptions = {}) {
    this.#onSeed = onSeed
    this.#repeatAll = repeatAll
    this.#mode = mode
    this.#bug = bug
    this.#random = seededRandom(`${seed}/search`)
    this.#guided = mode.simulation.createGuidedSearch?.(mode, bug, seed, this.counts)
  }

  /** Runs the seeds that their share allows, and a few guided runs. So even the shortest search has both. */
  next(): Finding | null {
    const guided = this.#guided
    if (guided === undefined) return this.#runSeed()
    while (this.counts.seedWork <= SEED_SHARE * totalWork(this.counts)) {
      const finding = this.#runSeed()
      if (finding !== null) return finding
    }
    return guided.next()
  }

  #runSeed(): Finding | null {
    const { counts } = this
    const { seed } = drawRandomScenario(this.#mode, this.#random)
    const repeats = this.#repeatAll || counts.seeds < FIRST_REPEATED_SEEDS || isSampledSeed(seed)
    const result = simulate({ mode: this.#mode, seed, bug: this.#bug, rowsOnDemand: true, repeatsOnlyFailure: !repeats })
    this.#onSeed?.(result)
    const { violation, verdict, stats } = result
    counts.remarks = mergeRemarks(counts.remarks, remarksOf(result))
    counts.seeds++
    counts.steps += stats.steps
    counts.seedWork += simulatorWork(stats)
    if (verdict === 'unknown') counts.undecided.push(seed)
    if (this.#guided === undefined) {
      counts.operations += stats.opsOk + stats.opsFail + stats.opsInfo
      counts.succeeded += stats.opsOk
    }
    return violation === undefined ? null : { violation, seed }
  }
}

/** Returns the scenario of a seed that has random faults, and no directed scenario. */
export function drawRandomScenario(mode: SimulatedMode, random: Random): Scenario {
  for (;;) {
    const { scenario } = drawSimTest(mode, random.between(1, MAX_SEED))
    if (scenario.directed === undefined) return scenario
  }
}
