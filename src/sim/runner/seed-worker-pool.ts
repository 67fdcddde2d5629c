/** Runs a range of seeds on a pool of worker threads. Workers take small batches, so that slow seeds do not leave others idle. */

import { availableParallelism } from 'node:os'
import { Worker } from 'node:worker_threads'
import type { MachineMode } from '../../protocol/machine-mode.ts'
import { handleOf, type ModeHandle } from '../../protocol/mode-handle.ts'
import { bundlePath } from '../../util/io/bundle-paths.ts'
import { tellWorkersOfInspector } from '../../util/io/inspector-state.ts'
import { FIRST_REPEATED_SEEDS } from '../invariants/replay-check.ts'
import type { SimResult } from '../simulate.ts'
import type { SimOverrides } from '../simulation.ts'
import { mergeRemarks, remarksOf, type SeedRemarks } from './seed-remarks.ts'
import { SEED_WORKER_HEAP } from './v8-settings.ts'

export interface SeedRange extends SeedPoolOptions {
  /** First and last seed, both included. */
  readonly from: number
  readonly to: number
}

export interface SeedPoolOptions extends SimOverrides {
  readonly mode: MachineMode
  readonly bug?: string
  /** Number of worker threads. Default: one per core. */
  readonly jobs?: number
  /** Stop after this many failed seeds. To catch a deliberate bug, one is enough. */
  readonly maxInvalid?: number
  /** Stop as soon as a seed violates this rule. */
  readonly wantedRule?: string | undefined
  /** Whether every seed of an object role runs twice. By default the first seeds, the failing ones and a sample do. */
  readonly repeatAll?: boolean | undefined
  /** The first seed of the whole range, if this is a shard of it. */
  readonly firstSeed?: number
  readonly workerFile?: string
  /**
   * Workers that earlier ranges of the same mode and overrides have left. The range takes its workers from here and puts them back, and the
   * caller terminates them. A new worker needs seconds of CPU time until V8 has optimized the simulator.
   */
  readonly idleWorkers?: Worker[]
  /** Ends the workers at once. The seeds that they are running get no result. */
  readonly signal?: AbortSignal
  /** Called as seeds finish, with the number done and the seeds that have failed so far. */
  onProgress?(done: number, invalid: readonly number[], valid: number): void
}

const COUNTS = ['virtualMs', 'steps', 'messages', 'crashes', 'powerCuts', 'opsOk', 'opsFail', 'opsInfo', 'faults'] as const
type Counts = Record<(typeof COUNTS)[number], number>

export interface SimTotals extends Counts {
  /** Mode-specific event counts, by name. */
  readonly marks: Record<string, number>
  /** The number of seeds in which each situation occurred, by name. */
  readonly situations: Record<string, number>
}

export interface SeedRangeSummary {
  readonly done: number
  readonly valid: number
  /** The failed seeds' results, in seed order. */
  readonly invalid: readonly SimResult[]
  /** The seeds in which too few operations succeeded for the run to prove anything. */
  readonly thin: readonly number[]
  /** Seeds that were refused, or whose history a checker could not decide. */
  readonly unknown: readonly number[]
  readonly seconds: number
  readonly totals: SimTotals
  readonly remarks: SeedRemarks
}

export interface SeedJob {
  readonly mode: ModeHandle
  readonly bug: string
  readonly overrides: SimOverrides
  readonly seeds: readonly number[]
  /** Every seed below this one runs twice, if the protocol has an object role. */
  readonly repeatsBelow: number
}

const SEEDS_PER_JOB = 4
const DEFAULT_MAX_INVALID = 10

/** Runs the seeds on worker threads and summarises the results. Rejects if a worker dies, which no seed should be able to cause. */
export async function runSeeds(range: SeedRange): Promise<SeedRangeSummary> {
  const { from, to, firstSeed = from } = range
  const started = performance.now()
  const results = await runSeedList({ ...range, firstSeed }, { length: to - from + 1, at: (index) => from + index })
  return summarizeSeeds(results, (performance.now() - started) / 1000)
}

/** Ascending seeds. A range may be too long for an array. */
interface SeedList {
  readonly length: number
  at(index: number): number | undefined
}

/** Starts the seeds in their order, and returns the results in that order. */
export async function runSeedList(range: SeedPoolOptions & { readonly firstSeed: number }, list: SeedList): Promise<SimResult[]> {
  const { mode, nodes, settings, scenario, bug = 'none', maxInvalid = DEFAULT_MAX_INVALID } = range
  const jobs = Math.min(Math.max(1, range.jobs ?? availableParallelism()), list.length)
  const results: SimResult[] = []
  const invalid: number[] = []
  // A search for the first failure would waste the rest of a batch.
  const seedsPerJob = maxInvalid === 1 ? 1 : SEEDS_PER_JOB
  const repeatsBelow = range.repeatAll === true ? Number.POSITIVE_INFINITY : range.firstSeed + FIRST_REPEATED_SEEDS
  let valid = 0
  let next = 0
  let isFound = false
  const nextJob = (): SeedJob | null => {
    if (isFound || next >= list.length || invalid.length >= maxInvalid) return null
    const seeds: number[] = []
    while (seeds.length < seedsPerJob && next < list.length) seeds.push(list.at(next++) as number)
    return { mode: handleOf(mode), bug, overrides: { nodes, settings, scenario }, seeds, repeatsBelow }
  }
  const onResults = (batch: readonly SimResult[]): void => {
    for (const result of batch) {
      results.push(result)
      if (result.verdict === 'valid') valid++
      if (result.verdict === 'invalid') invalid.push(result.seed)
      if (range.wantedRule !== undefined && result.violation?.invariant === range.wantedRule) isFound = true
    }
    range.onProgress?.(results.length, invalid, valid)
  }
  await Promise.all(Array.from({ length: jobs }, () => runWorker(range, nextJob, onResults)))
  return results.sort((a, b) => a.seed - b.seed)
}

/** Runs `work` with a list for `idleWorkers`, and then ends the workers in it. */
export async function withIdleWorkers<T>(work: (idleWorkers: Worker[]) => Promise<T>): Promise<T> {
  const idleWorkers: Worker[] = []
  try {
    return await work(idleWorkers)
  } finally {
    await Promise.all(idleWorkers.map((worker) => worker.terminate()))
  }
}

/** Gives a worker one job after another, until there is none. The signal ends the worker at once, even within a job. */
export function runWorker<Reply>(
  { workerFile, idleWorkers, signal }: Pick<SeedPoolOptions, 'workerFile' | 'idleWorkers' | 'signal'>,
  nextJob: () => object | null,
  onReply: (reply: Reply) => void,
): Promise<void> {
  if (signal?.aborted === true) return Promise.resolve()
  tellWorkersOfInspector()
  return new Promise((resolve, reject) => {
    const worker = idleWorkers?.pop() ?? new Worker(workerFile ?? bundlePath('sim.js'), { resourceLimits: SEED_WORKER_HEAP })
    worker.ref()
    const finish = (error: Error | null): void => {
      for (const event of ['message', 'error', 'exit']) worker.removeAllListeners(event)
      signal?.removeEventListener('abort', stop)
      if (error === null && idleWorkers !== undefined) {
        // If another worker died, the caller has already left. An idle worker must then not keep the process alive.
        worker.unref()
        idleWorkers.push(worker)
        resolve()
      } else worker.terminate().then(() => (error === null ? resolve() : reject(error)), reject)
    }
    const stop = (): void => finish(null)
    signal?.addEventListener('abort', stop)
    const feed = (): void => {
      const job = nextJob()
      if (job === null) finish(null)
      else worker.postMessage(job)
    }
    worker.on('message', (reply: Reply) => {
      onReply(reply)
      if (signal?.aborted !== true) feed()
    })
    worker.on('error', finish)
    worker.on('exit', (code) => finish(new Error(`a simulator worker ended with code ${code}`)))
    feed()
  })
}

export function summarizeSeeds(ordered: readonly SimResult[], seconds: number): SeedRangeSummary {
  const totals: SimTotals = { ...(Object.fromEntries(COUNTS.map((name) => [name, 0])) as Counts), marks: {}, situations: {} }
  for (const { stats } of ordered) {
    for (const name of COUNTS) totals[name] += stats[name]
    for (const [name, count] of Object.entries(stats.marks)) totals.marks[name] = (totals.marks[name] ?? 0) + count
    for (const name of stats.situations) totals.situations[name] = (totals.situations[name] ?? 0) + 1
  }
  const withVerdict = (verdict: SimResult['verdict']): SimResult[] => ordered.filter((result) => result.verdict === verdict)
  return {
    done: ordered.length,
    valid: withVerdict('valid').length,
    invalid: withVerdict('invalid'),
    thin: withVerdict('thin').map(({ seed }) => seed),
    unknown: withVerdict('unknown').map(({ seed }) => seed),
    seconds,
    totals,
    remarks: ordered.map(remarksOf).reduce(mergeRemarks, {}),
  }
}
