/**
 * Interleaves the parts of a search, which are called lanes. A lane is a fixed sequence of runs, and has a budget of counted work. The
 * position of a run is the share of that budget which is used when it ends. The search is all runs in the order of their positions, up to
 * the first that ends it. Threads may finish runs in another order, but what lies beyond that run is discarded, so they change no result.
 */
import { setMaxListeners } from 'node:events'
import type { Worker } from 'node:worker_threads'
import { runWorker } from '../../sim/runner/seed-worker-pool.ts'
import { LinkedAbortSignal } from '../../util/io/linked-abort-signal.ts'

/** Gives a job to a worker thread, and resolves to its reply. Resolves to null if the search has ended meanwhile. */
export type Ask = <Reply>(job: object) => Promise<Reply | null>

export interface Lane {
  /** The position of the last run that has no unfinished one before it. */
  readonly position: number
  /** Whether that run ends the search, as a violation does. The lane then has no further runs. */
  readonly endsSearch: boolean
  /** Whether a thread can begin a job now. */
  readonly hasJob: boolean
  readonly isDone: boolean
  /** Whether the lane keeps state in its worker thread, so that all its jobs must go there. */
  readonly keepsThread: boolean
  runJob(ask: Ask): Promise<void>
}

export interface LaneOptions {
  readonly jobs: number
  readonly signal: AbortSignal
  onProgress(): void
}

/** Returns the lane whose run ends the search, if there is one. Of two runs with the same position, that of the earlier lane counts. */
export function endingLane<L extends Lane>(lanes: readonly L[]): L | undefined {
  return lanes.filter(({ endsSearch }) => endsSearch).toSorted(byPosition)[0]
}

/** Returns the lanes that still lack runs of the search. */
export function openLanes(lanes: readonly Lane[]): Lane[] {
  const end = endingLane(lanes)?.position ?? Number.POSITIVE_INFINITY
  return lanes.filter(({ isDone, position }) => !isDone && position < end)
}

/** Runs jobs until no lane is open, or the signal aborts. */
export async function runLanes(lanes: readonly Lane[], options: LaneOptions): Promise<void> {
  const stop = new AbortController()
  using linked = new LinkedAbortSignal(options.signal, stop.signal)
  const { signal } = linked
  setMaxListeners(options.jobs, signal)
  const threads = Array.from({ length: options.jobs }, () => new Thread(signal))
  const homes = new Map(lanes.filter(({ keepsThread }) => keepsThread).map((lane, at) => [lane, threads[at % threads.length]]))
  const running = new Map<Thread, Promise<void>>()
  try {
    while (!signal.aborted && openLanes(lanes).length > 0) {
      for (const thread of threads.filter((one) => !running.has(one))) {
        const ready = openLanes(lanes).filter((lane) => lane.hasJob && (homes.get(lane) ?? thread) === thread)
        const job = ready.toSorted(byPosition)[0]?.runJob(thread.ask)
        if (job === undefined) continue
        running.set(
          thread,
          job.then(() => void running.delete(thread)),
        )
      }
      await Promise.race(running.values())
      options.onProgress()
    }
  } finally {
    stop.abort()
    await Promise.allSettled(running.values())
    await Promise.all(threads.map((thread) => thread.end()))
  }
}

function byPosition(a: Lane, b: Lane): number {
  return a.position - b.position
}

/** A worker thread, which starts at its first job. */
class Thread {
  readonly #signal: AbortSignal
  readonly #idleWorkers: Worker[] = []

  constructor(signal: AbortSignal) {
    this.#signal = signal
  }

  readonly ask: Ask = async <Reply>(job: object) => {
    const jobs = [job]
    const replies: Reply[] = []
    await runWorker<Reply>(
      { signal: this.#signal, idleWorkers: this.#idleWorkers },
      () => jobs.pop() ?? null,
      (reply) => replies.push(reply),
    )
    return replies[0] ?? null
  }

  async end(): Promise<void> {
    await this.#idleWorkers.pop()?.terminate()
  }
}
