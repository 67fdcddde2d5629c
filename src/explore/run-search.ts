/** Runs a search in short time slices. Between slices it reports progress and checks the time limit, memory limit and stop signal. */

import { setImmediate } from 'node:timers/promises'
import { getHeapStatistics } from 'node:v8'
import { Script } from 'node:vm'
import { setRunningEnvironment } from '../user-protocol/sources.ts'
import { Search, type SearchOptions } from './search.ts'
import { Features } from './space/optional-state-parts.ts'

export interface Limits {
  /** When the search must stop, as a `performance.now()` time. */
  readonly deadlineMs: number
  /** Limit on the resident memory of the whole process. */
  readonly memoryBytes: number
  readonly signal?: AbortSignal
  /** How long one time slice of the search may take before the protocol's code is given up. */
  readonly watchdogMs?: number
  onProgress?(search: Search): void
}

export interface SearchResult {
  readonly search: Search
  readonly features: Features
  /** What interrupted the search; null if it finished or found a violation. */
  readonly stoppedBy: 'time' | 'memory' | 'signal' | null
}

const SLICE_MS = 50
/** Its share MIN_LOOP_CPU_SHARE exceeds the CPU limit of a user's call, whose guard names the line and tells if the loop is endless. */
const WATCHDOG_MS = 15_000
/** Extra time per stored state before an endless loop is reported, since rehashing the state table is slow on a busy machine. */
const WATCHDOG_MS_PER_STATE = 0.002
const MIN_LOOP_CPU_SHARE = 0.4
/** The search stops at this share of V8's heap limit. V8 aborts at the limit, and growing a large Map needs spare room. */
const MAX_HEAP_SHARE = 0.7

export async function runSearch(options: SearchOptions, limits: Limits): Promise<SearchResult> {
  const features = new Features()
  let search = new Search(options, features)
  // Run each slice as a `vm` script, because only a script's timeout can interrupt an endless synchronous loop.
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
      // A timeout skips `finally` blocks, so the interrupted handler would go on supplying time and random numbers.
      setRunningEnvironment(null)
      const { user, system } = process.cpuUsage(cpuBefore)
      // If the slice timed out but used little CPU, the process was suspended or starved, and not in an endless loop. Restart the search,
      // because the timeout left a step half done.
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
