/** A single job queue, ordered by the time at which each job becomes available. */
import type { EndpointId } from '../protocol/machine.ts'
import { SortedMap } from '../util/sorted-map.ts'
import type { SnapshotRow } from './state-machine.ts'

/** The fact in which the answer to `queue` has the number of jobs. */
export const LENGTH_FACT = 'jobs'
/** The fact in which that answer has the jobs' ids, separated by spaces. It is missing if they are too many for one message. */
export const IDS_FACT = 'ids'

export interface QueuedJob {
  readonly id: number
  readonly text: string
  /** When the job may next be taken, on the replicated log's clock: the time of its push, or the end of its last visibility timeout. */
  readonly freeMs: number
  readonly taken: number
  /** The client that took the job last. */
  readonly worker: EndpointId | null
}

/** Zero-pads a number so that string order equals numeric order. Ids and times stay below 2^53. */
const sortable = (count: number): string => String(count).padStart(16, '0')
const orderKeyOf = ({ freeMs, id }: QueuedJob): string => sortable(freeMs) + sortable(id)

export class JobQueue {
  readonly #jobs = new SortedMap<QueuedJob>()
  readonly #byFreeTime = new SortedMap<QueuedJob>()
  /** Number of jobs ever pushed. New job ids come from this counter, so none is reused. */
  #count: number

  constructor(count = 0) {
    this.#count = count
  }

  get length(): number {
    return this.#jobs.size
  }

  job(id: number): QueuedJob | undefined {
    return this.#jobs.get(sortable(id))
  }

  push(text: string, freeMs: number): QueuedJob {
    this.#count++
    const job = { id: this.#count, text, freeMs, taken: 0, worker: null }
    this.put(job)
    return job
  }

  /** Returns the job that has been available for longest. */
  firstAvailable(atMs: number): QueuedJob | undefined {
    const first = this.#byFreeTime.firstFrom('')?.value
    return first !== undefined && first.freeMs <= atMs ? first : undefined
  }

  /** Inserts the job, or replaces the one with the same id. */
  put(job: QueuedJob): void {
    this.remove(job.id)
    this.#jobs.set(sortable(job.id), job)
    this.#byFreeTime.set(orderKeyOf(job), job)
  }

  remove(id: number): void {
    const job = this.job(id)
    if (job === undefined) return
    this.#jobs.delete(sortable(id))
    this.#byFreeTime.delete(orderKeyOf(job))
  }

  /** Returns a point-in-time view of the jobs, in the order in which they become available. */
  snapshot(): { readonly count: number; readonly jobs: Iterable<SnapshotRow> } {
    return {
      count: this.#count,
      jobs: this.#byFreeTime.snapshot((_, { id, text, freeMs, taken, worker }) => [id, text, freeMs, taken, worker]),
    }
  }

  /** Iterates over the jobs, available ones first. */
  jobs(): Iterable<QueuedJob> {
    return this.#byFreeTime.values()
  }
}
