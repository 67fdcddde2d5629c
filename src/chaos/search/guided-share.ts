/** Gives the searches of `splitbrain sim --for` a fixed amount of work, so that their result is the same on every machine. */
import { availableParallelism } from 'node:os'
import { handleOf } from '../../protocol/mode-handle.ts'
import { seededRandom } from '../../protocol/random.ts'
import { runWorker } from '../../sim/runner/seed-worker-pool.ts'
import { emptyCounts, type Finding, type SearchCounts, totalWork } from '../../sim/search/search-types.ts'
import { type SearchJob, type SearchReply, SLICE_MS, sumOfCounts } from '../../sim/search/search-workers.ts'
import { MAX_FIRST_SEED, type SeedSearchOptions } from './seed-search.ts'

/** The number of searches does not follow the number of threads, or the result would. */
const SEARCHES = 2
/** The work of each search, in the unit of `simulatorWork`. It takes about 6 s of processor time. */
const SEARCH_WORK = 3_000_000

export interface GuidedShare {
  /** With a finding, only the counts of its search. */
  readonly counts: SearchCounts
  readonly found: (Finding & { readonly searchSeed: number }) | null
}

type GuidedShareOptions = Omit<SeedSearchOptions, 'accepts' | 'onProgress'> & { onProgress(runs: number): void }

/** Of several findings, returns the one that took the least work. */
export async function runGuidedShare(options: GuidedShareOptions): Promise<GuidedShare> {
  const { mode, bug = 'none', nodes, settings, seed, shard, jobs = availableParallelism() } = options
  const firstSeed = seededRandom(`${seed}/guided search`).between(1, MAX_FIRST_SEED) + SEARCHES * ((shard?.part ?? 1) - 1)
  const searches = Array.from({ length: SEARCHES }, (_, at) => ({
    searchSeed: firstSeed + at,
    reply: { counts: emptyCounts(), finding: null } as SearchReply,
  }))
  const allCounts = (): SearchCounts => sumOfCounts(searches.map(({ reply }) => reply.counts))
  const firstFinder = () =>
    searches.filter(({ reply }) => reply.finding !== null).sort((a, b) => totalWork(a.reply.counts) - totalWork(b.reply.counts))[0]
  const waiting = searches.values()
  const work = async (): Promise<void> => {
    for (const search of waiting) {
      const nextJob = (): SearchJob | null => {
        const done = totalWork(search.reply.counts)
        const finder = firstFinder()
        if (done >= SEARCH_WORK || finder === search || (finder !== undefined && done > totalWork(finder.reply.counts))) return null
        const { searchSeed } = search
        return {
          mode: handleOf(mode),
          bug,
          overrides: { nodes, settings },
          searchSeed,
          repeatAll: false,
          forMs: SLICE_MS,
          untilWork: SEARCH_WORK,
        }
      }
      await runWorker(options, nextJob, (reply: SearchReply) => {
        search.reply = reply
        options.onProgress(allCounts().runs)
      })
    }
  }
  await Promise.all(Array.from({ length: Math.min(jobs, SEARCHES) }, work))
  const finder = firstFinder()
  if (finder?.reply.finding == null) return { counts: allCounts(), found: null }
  return { counts: finder.reply.counts, found: { ...finder.reply.finding, searchSeed: finder.searchSeed } }
}
