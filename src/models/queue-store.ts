/** The job queue state machine. Delivery is at least once: a taken job reappears unless completed within its visibility timeout. */
import { AssertionFailed } from '../protocol/assert.ts'
import { plural } from '../util/plural.ts'
import { SortedMap } from '../util/sorted-map.ts'
import { formatDuration } from '../util/units.ts'
import { IDS_FACT, JobQueue, type QueuedJob } from './job-queue.ts'
import { durationMsOf, formatReceipt, parseReceipt } from './operations.ts'
import type { SnapshotRow, StateMachine, StoreCommand, StoreResponse } from './state-machine.ts'

const MAX_LISTED_JOBS = 20
const MAX_REPORTED_IDS = 2_000

export class QueueStore implements StateMachine {
  readonly #queues = new SortedMap<JobQueue>()
  readonly #bug: string

  constructor(bug: string) {
    this.#bug = bug
  }

  apply(command: StoreCommand): StoreResponse {
    const queue = this.#queues.get(command.key) ?? new JobQueue()
    switch (command.f) {
      case 'push': {
        this.#queues.set(command.key, queue)
        const { id } = queue.push(String(command.value), command.atMs)
        return { status: 'ok', value: `job ${id}`, facts: { atMs: command.atMs, job: id } }
      }
      case 'take':
        return takeJob(queue, command, this.#bug)
      case 'done':
        return completeJob(queue, command)
      case 'queue':
        return this.read(command.key, command.atMs)
      default:
        throw new AssertionFailed(`queues have no operation ${command.f}`)
    }
  }

  read(key: string, atMs: number): StoreResponse {
    return describeQueue(this.#queues.get(key) ?? new JobQueue(), atMs)
  }

  /** Returns the snapshot rows: for each queue, one with its name and job counter, followed by one per job. */
  snapshot(): Iterable<SnapshotRow> {
    return rowsOf(Array.from(this.#queues.snapshot((name, queue) => ({ name, ...queue.snapshot() }))))
  }

  restore(rows: Iterable<SnapshotRow>): void {
    this.#queues.clear()
    let queue = new JobQueue()
    for (const [first, second, ...rest] of rows) {
      if (typeof first === 'string') {
        queue = new JobQueue(Number(second))
        this.#queues.set(first, queue)
        continue
      }
      const [freeMs, taken, worker] = rest
      const workerId = worker === null ? null : String(worker)
      queue.put({ id: Number(first), text: String(second), freeMs: Number(freeMs), taken: Number(taken), worker: workerId })
    }
  }
}

function* rowsOf(
  queues: readonly { readonly name: string; readonly count: number; readonly jobs: Iterable<SnapshotRow> }[],
): Generator<SnapshotRow, void> {
  for (const { name, count, jobs } of queues) {
    yield [name, count]
    yield* jobs
  }
}

function takeJob(queue: JobQueue, { client, value, atMs }: StoreCommand, bug: string): StoreResponse {
  const free = queue.firstAvailable(atMs)
  if (free === undefined) return { status: 'ok', value: 'none', facts: { atMs } }
  const job: QueuedJob = { ...free, freeMs: atMs + durationMsOf(value), taken: free.taken + 1, worker: client }
  if (bug === 'lost-job') queue.remove(job.id)
  else queue.put(job)
  const receipt = formatReceipt(job)
  const facts = { atMs, job: job.id, receipt, text: job.text, untilMs: job.freeMs }
  return { status: 'ok', value: `receipt ${receipt}: ${job.text}`, facts }
}

function completeJob(queue: JobQueue, { value, atMs }: StoreCommand): StoreResponse {
  const { id, taken } = parseReceipt(value) ?? { id: 0, taken: 0 }
  const job = queue.job(id)
  const facts = { atMs, job: id }
  if (job === undefined) return { status: 'no-job', value: null, why: `job ${id} is already done, or does not exist`, facts }
  if (taken > job.taken) return { status: 'old-receipt', value: null, why: `job ${id} was never delivered with receipt ${value}`, facts }
  // Accept a completion even after the visibility timeout, unless the job has since been delivered again.
  if (job.taken !== taken)
    return {
      status: 'old-receipt',
      value: null,
      why: `job ${id} was delivered again, so only its new receipt is valid: ${formatReceipt(job)}`,
      facts,
    }
  queue.remove(id)
  return { status: 'ok', value: null, facts }
}

function describeQueue(queue: JobQueue, atMs: number): StoreResponse {
  const lines: string[] = []
  let waiting = 0
  for (const job of queue.jobs()) {
    if (job.freeMs <= atMs) waiting++
    else if (lines.length >= MAX_LISTED_JOBS) break
    if (lines.length < MAX_LISTED_JOBS) lines.push(describeJob(job, atMs))
  }
  const more = queue.length - lines.length
  const head = `${plural(queue.length, 'job')}, ${waiting} free to take`
  const value = [head, ...lines, ...(more > 0 ? [`and ${more} more`] : [])].join('\n')
  const ids = queue.length > MAX_REPORTED_IDS ? [] : Array.from(queue.jobs(), ({ id }) => id)
  return { status: 'ok', value, facts: { atMs, jobs: queue.length, free: waiting, ...(ids.length > 0 && { [IDS_FACT]: ids.join(' ') }) } }
}

function describeJob(job: QueuedJob, atMs: number): string {
  if (job.freeMs > atMs) return `${job.id} ${truncate(job.text)}: ${job.worker} has it for ${formatDuration(job.freeMs - atMs)} more`
  return `${job.id} ${truncate(job.text)}${job.taken === 0 ? '' : `: ${job.worker} did not finish it`}`
}

function truncate(text: string): string {
  return text.length > 60 ? `${text.slice(0, 59)}…` : text
}
