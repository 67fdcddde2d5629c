/** Runs one search on each worker thread, until one finds a violation or the time is over. */

import { setMaxListeners } from 'node:events'
import { availableParallelism } from 'node:os'
import { handleOf } from '../../protocol/mode-handle.ts'
import type { CiSlice } from '../../util/ci-slice.ts'
import { seedAfter } from '../../util/seed-range.ts'
import { mergeRemarks } from '../runner/seed-remarks.ts'
import { runWorker, type SeedJob, type SeedRange } from '../runner/seed-worker-pool.ts'
import type { SimResult } from '../simulate.ts'
import type { SimOverrides } from '../simulation.ts'
import { emptyCounts, type Finding, type SearchCounts } from './search-types.ts'

/** Asks a worker to go on with the search of this seed. It answers after the first run that ends later than `forMs`. */
export interface SearchJob extends Omit<SeedJob, 'seeds' | 'repeatsBelow'> {
  readonly repeatAll: boolean
  readonly searchSeed: number
  readonly forMs: number
  /** The worker also answers after the first run that brings the search's total work to this amount. */
  readonly untilWork?: number
}

export interface SearchReply {
  /** The counts since the search began. */
  readonly counts: SearchCounts
  readonly finding: Finding | null
  /** The plain seeds of this job. */
  readonly seeds: readonly SimResult[]
}

export interface SearchOptions extends Pick<SeedRange, 'mode' | 'bug' | 'jobs' | 'repeatAll' | 'workerFile' | keyof SimOverrides> {
  /** The seed of the first search. The other workers and shards take the following ones. */
  readonly seed: number
  readonly limitMs: number
  readonly shard?: CiSlice | undefined
  readonly signal?: AbortSignal | undefined
  onProgress?(counts: SearchCounts, seconds: number): void
}

export interface SearchSummary {
  readonly counts: SearchCounts
  readonly seconds: number
  readonly jobs: number
  /** The first finding, and the seed of the search that made it. */
  readonly found: (Finding & { readonly searchSeed: number }) | null
}

const SLICE_MS = 250

export async function runSearch(options: SearchOptions): Promise<SearchSummary> {
  const { mode, bug = 'none', nodes, settings, seed, limitMs, signal, repeatAll = false, jobs = availableParallelism() } = options
  const { part, of } = options.shard ?? { part: 1, of: 1 }
  const startMs = performance.now()
  const elapsedMs = (): number => performance.now() - startMs
  const counts = new Map<number, SearchCounts>()
  const stop = new AbortController()
  setMaxListeners(jobs, stop.signal)
  let found: SearchSummary['found'] = null
  const search = (searchSeed: number): Promise<void> => {
    // The first job is sent even if the time is over, so that a search never passes without a run.
    const nextJob = (): SearchJob | null =>
      counts.has(searchSeed) && elapsedMs() >= limitMs
        ? null
        : {
            mode: handleOf(mode),
            bug,
            overrides: { nodes, settings },
            searchSeed,
            repeatAll,
            forMs: Math.min(SLICE_MS, limitMs - elapsedMs()),
          }
    return runWorker({ ...options, signal: stop.signal }, nextJob, ({ counts: own, finding }: SearchReply) => {
      counts.set(searchSeed, own)
      if (finding === null) return options.onProgress?.(sumOfCounts(counts.values()), elapsedMs() / 1000)
      found ??= { ...finding, searchSeed }
      stop.abort()
    })
  }
  if (signal?.aborted === true) stop.abort()
  signal?.addEventListener('abort', () => stop.abort(), { once: true })
  await Promise.all(Array.from({ length: jobs }, (_, worker) => search(seedAfter(seed, worker * of + part - 1)))).finally(() =>
    stop.abort(),
  )
  return { counts: sumOfCounts(counts.values()), seconds: elapsedMs() / 1000, jobs, found }
}

export function sumOfCounts(parts: Iterable<SearchCounts>): SearchCounts {
  const sum = emptyCounts()
  for (const { undecided, remarks, mistake, ...numbers } of parts) {
    for (const name of Object.keys(numbers) as (keyof typeof numbers)[]) sum[name] += numbers[name]
    sum.undecided = sum.undecided.concat(undecided)
    sum.remarks = mergeRemarks(sum.remarks, remarks)
    if (mistake !== undefined) sum.mistake ??= mistake
  }
  return sum
}
