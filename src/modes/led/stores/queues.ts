/**
 * Queues that give out each job at least once: whoever takes one has it for some time, and if it is not done by then, the next one gets it. A job
 * that was done in time comes once; one whose worker died or was slow comes again.
 */
import { AssertionFailed } from '../../../machine/assert.ts'
import { formatDuration } from '../../../machine/units.ts'
import type { Change, Row, StateMachine, StoreAnswer } from '../state-machine.ts'
import { readReceipt, receiptOf, spanOf } from './operations.ts'
import { type Job, Queue } from './queue.ts'
import { SortedMap } from './sorted-map.ts'

/** Jobs that one look shows. */
const MOST_SHOWN = 20

export class Queues implements StateMachine {
  readonly #queues = new SortedMap<Queue>()
  readonly #bug: string

  constructor(bug: string) {
    this.#bug = bug
  }

  apply(change: Change): StoreAnswer {
    const queue = this.#queues.get(change.key) ?? new Queue()
    switch (change.f) {
      case 'push': {
        this.#queues.set(change.key, queue)
        const { id } = queue.push(String(change.value), change.atMs)
        return { status: 'ok', value: `job ${id}`, facts: { atMs: change.atMs, job: id } }
      }
      case 'take':
        return take(queue, change, this.#bug)
      case 'done':
        return done(queue, change)
      case 'queue':
        return this.read(change.key, change.atMs)
      default:
        throw new AssertionFailed(`queues have no operation ${change.f}`)
    }
  }

  read(key: string, atMs: number): StoreAnswer {
    return look(this.#queues.get(key) ?? new Queue(), atMs)
  }

  /** A row with its name and count for each queue, and after it one for each of its jobs. */
  snapshot(): Iterable<Row> {
    return rowsOf(Array.from(this.#queues.frozen((name, queue) => ({ name, ...queue.frozen() }))))
  }

  restore(rows: Iterable<Row>): void {
    this.#queues.clear()
    let queue = new Queue()
    for (const [first, second, ...rest] of rows) {
      if (typeof first === 'string') {
        queue = new Queue(Number(second))
        this.#queues.set(first, queue)
        continue
      }
      const [freeMs, taken, worker] = rest
      const who = worker === null ? null : String(worker)
      queue.put({ id: Number(first), text: String(second), freeMs: Number(freeMs), taken: Number(taken), worker: who })
    }
  }
}

function* rowsOf(queues: readonly { readonly name: string; readonly count: number; readonly jobs: Iterable<Row> }[]): Generator<Row, void> {
  for (const { name, count, jobs } of queues) {
    yield [name, count]
    yield* jobs
  }
}

function take(queue: Queue, { client, value, atMs }: Change, bug: string): StoreAnswer {
  const free = queue.firstFree(atMs)
  if (free === undefined) return { status: 'ok', value: 'none', facts: { atMs } }
  const job: Job = { ...free, freeMs: atMs + spanOf(value), taken: free.taken + 1, worker: client }
  if (bug === 'lost-job') queue.remove(job.id)
  else queue.put(job)
  const receipt = receiptOf(job)
  const facts = { atMs, job: job.id, receipt, text: job.text, untilMs: job.freeMs }
  return { status: 'ok', value: `receipt ${receipt}: ${job.text}`, facts }
}

function done(queue: Queue, { value, atMs }: Change): StoreAnswer {
  const { id, taken } = readReceipt(value) ?? { id: 0, taken: 0 }
  const job = queue.job(id)
  const facts = { atMs, job: id }
  if (job === undefined) return { status: 'no-job', value: null, why: `job ${id} is done already, or never was there`, facts }
  if (taken > job.taken) return { status: 'old-receipt', value: null, why: `job ${id} was never given out with receipt ${value}`, facts }
  // Late is right as long as nobody else has it.
  if (job.taken !== taken)
    return { status: 'old-receipt', value: null, why: `job ${id} was given out again: receipt ${receiptOf(job)}`, facts }
  queue.remove(id)
  return { status: 'ok', value: null, facts }
}

function look(queue: Queue, atMs: number): StoreAnswer {
  const lines: string[] = []
  let waiting = 0
  for (const job of queue.jobs()) {
    if (job.freeMs <= atMs) waiting++
    else if (lines.length >= MOST_SHOWN) break
    if (lines.length < MOST_SHOWN) lines.push(lineOf(job, atMs))
  }
  const more = queue.length - lines.length
  const head = `${queue.length} ${queue.length === 1 ? 'job' : 'jobs'}, ${waiting} free to take`
  const value = [head, ...lines, ...(more > 0 ? [`and ${more} more`] : [])].join('\n')
  return { status: 'ok', value, facts: { atMs, jobs: queue.length, free: waiting } }
}

function lineOf(job: Job, atMs: number): string {
  if (job.freeMs > atMs) return `${job.id} ${shown(job.text)}: ${job.worker} has it for ${formatDuration(job.freeMs - atMs)} more`
  return `${job.id} ${shown(job.text)}${job.taken === 0 ? '' : `: ${job.worker} did not finish it`}`
}

function shown(text: string): string {
  return text.length > 60 ? `${text.slice(0, 59)}…` : text
}
