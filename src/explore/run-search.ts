/** Runs a search in slices, between which it reports progress and checks the limits and the stop signal. */
import { setImmediate } from 'node:timers/promises'
import { getHeapStatistics } from 'node:v8'
import { Script } from 'node:vm'
import { Search, type SearchOptions } from './search.ts'
import { Features } from './space/features.ts'

export interface Limits {
  /** On the clock of `performance.now()`. */
  readonly deadlineMs: number
  /** The resident memory of the whole process. */
  readonly memoryBytes: number
  readonly signal?: AbortSignal
  /** How long one slice may take before its handler counts as an endless loop. */
  readonly watchdogMs?: number
  onProgress?(search: Search): void
}

export interface SearchResult {
  readonly search: Search
  readonly features: Features
  /** Null if the search ran to its end or to a violation. */
  readonly stoppedBy: 'time' | 'memory' | 'signal' | null
}

const SLICE_MS = 50
const WATCHDOG_MS = 5000
/** The watchdog also allows for rehashing the table on a busy machine. */
const WATCHDOG_MS_PER_STATE = 0.002
const MIN_LOOP_CPU_SHARE = 0.2
/** V8 aborts the process at its heap limit, and needs room below it to grow a large Map. */
const MAX_HEAP_SHARE = 0.7

export async function runSearch(options: SearchOptions, limits: Limits): Promise<SearchResult> {
  const features = new Features()
  let search = new Search(options, features)
  // Only a script's timeout can interrupt synchronous code.
  const script = new Script('slice()')
  const context = {
    slice: (): boolean => {
      const endMs = performance.now() + SLICE_MS
      while (search.step()) if (performance.now() >= endMs) return true
      return false
    },
  }
  const { watchdogMs = WATCHDOG_MS } = limits
  let patience = 1
  for (;;) {
    const timeout = Math.ceil(patience * (watchdogMs + search.table.size * WATCHDOG_MS_PER_STATE))
    const cpuBefore = process.cpuUsage()
    let goesOn = false
    try {
      goesOn = script.runInNewContext(context, { timeout })
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error
      const { user, system } = process.cpuUsage(cpuBefore)
      // A slice that used little CPU time was suspended or starved. Its step is half done, so the search begins again.
      if ((user + system) / 1000 < watchdogMs * MIN_LOOP_CPU_SHARE) {
        patience *= 2
        features.isStale = true
      } else search.reportEndlessLoop(Math.round(timeout / 1000))
    }
    if (features.isStale) {
      features.isStale = false
      search = new Search(options, features)
    } else if (!goesOn) return { search, features, stoppedBy: null }
    limits.onProgress?.(search)
    await setImmediate()
    const stoppedBy = limitReached(search, limits)
    if (stoppedBy !== null) return { search, features, stoppedBy }
  }
}

function limitReached({ table }: Search, { signal, deadlineMs, memoryBytes }: Limits): SearchResult['stoppedBy'] {
  if (signal?.aborted) return 'signal'
  if (performance.now() >= deadlineMs) return 'time'
  const heap = getHeapStatistics()
  const isHeapFull = heap.used_heap_size > heap.heap_size_limit * MAX_HEAP_SHARE
  return isHeapFull || process.memoryUsage.rss() + table.growthBytes > memoryBytes ? 'memory' : null
}
