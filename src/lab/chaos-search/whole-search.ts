/** The search of `splitbrain chaos`: seeds, and then guided runs if the mode has them. */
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
    if (seeds.end !== 'work-done' || mode.simulation.createGuidedSearch === undefined) return { ...seeds, guided: null }
    const guided = await runGuidedShare({ ...options, idleWorkers, onProgress: (count) => onProgress(plural(count, 'guided run')) })
    return { ...seeds, guided, ...(signal.aborted && { end: 'aborted' }) }
  })
}
