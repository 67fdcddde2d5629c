/** A closed-loop load: each client sends its next request as soon as it has a reply. All benchmarked stores use this loop. */
import { performance } from 'node:perf_hooks'

export interface ClosedLoopResult {
  readonly answered: number
  readonly seconds: number
  readonly p50Ms: number
  readonly notOk: number
}

/** Calls each of `clients` back to back for `ms`, then awaits the last calls. A call does one operation and returns true on success. */
export async function runClosedLoop(clients: readonly (() => Promise<boolean>)[], ms: number): Promise<ClosedLoopResult> {
  const latencies: number[] = []
  let notOk = 0
  let running = true
  const startMs = performance.now()
  const loops = clients.map(async (next) => {
    while (running) {
      const begunMs = performance.now()
      const ok = await next()
      if (running && ok) latencies.push(performance.now() - begunMs)
      else if (running) notOk++
    }
  })
  const ended = new Promise<number>((resolve) => {
    setTimeout(() => {
      running = false
      resolve((performance.now() - startMs) / 1000)
    }, ms)
  })
  const [seconds] = await Promise.all([ended, ...loops])
  const sorted = Float64Array.from(latencies).sort()
  return { answered: sorted.length, seconds, p50Ms: sorted[sorted.length >> 1] ?? Number.NaN, notOk }
}
