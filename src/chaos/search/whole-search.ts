/** The search of `splitbrain chaos`: seeds, and then guided runs and seeds with read-backs, if the mode has them. */
import { withIdleWorkers } from '../../sim/runner/seed-worker-pool.ts'
import { plural } from '../../util/plural.ts'
import { type GuidedShare, runGuidedShare } from './guided-share.ts'
import { type SeedSearchOptions, type SeedSearchResult, searchSeeds } from './seed-search.ts'

export interface SearchOutcome extends SeedSearchResult {
  readonly guided: GuidedShare | null
}

export function searchSeedsAndGuided(
  options: Omit<SeedSearchOptions, 'onProgress'> & { onProgress(text: string): void },
): Promise<SearchOutcome> {
  const { mode, signal, onProgress } = options
  return withIdleWorkers(async (idleWorkers) => {
    const seeds = await searchSeeds({ ...options, idleWorkers, onProgress: (count) => onProgress(plural(count, 'seed')) })
    if (seeds.end !== 'work-done') return { ...seeds, guided: null }
    const guided =
      mode.simulation.createGuidedSearch === undefined
        ? null
        : await runGuidedShare({ ...options, idleWorkers, onProgress: (count) => onProgress(plural(count, 'guided run')) })
    if (signal.aborted) return { ...seeds, guided, end: 'aborted' }
    if (guided?.found != null || mode.simulation.hasReadBackSeeds !== true) return { ...seeds, guided }
    // These runs come last because they are long: a bug that a shorter run shows too is easier to shrink from that one.
    const showSeeds = (count: number): void => onProgress(plural(seeds.results.length + count, 'seed'))
    const { results, end } = await searchSeeds({ ...options, idleWorkers, onProgress: showSeeds }, 'read-backs')
    return { results: [...seeds.results, ...results], end, guided }
  })
}
