/**
 * Gives the jobs of a user's queue the numbers, receipts and times that the lab's commands and its checker use. A job is known by its text.
 * The service reports no times, so they are bounds from the lab's clock: an operation takes effect between its request and its answer.
 */
import { durationMsOf, formatReceipt } from '../../../models/operations.ts'
import type { Operation } from '../../../protocol/machine.ts'
import type { Outcome } from '../types.ts'

/** Many queues look for overdue jobs only now and then, so a job may come back this much later than it is due. */
const REDELIVERY_GRACE_MS = 1_000
/** A service that counts whole milliseconds may end a period this much early. */
const CLOCK_TICK_MS = 1

interface Job {
  readonly id: number
  /** Whether a push of this text took effect, or may have. */
  isPushed: boolean
  taken: number
}

export type Perform = (operation: Operation) => Promise<Outcome>

/** The ledger of one queue. */
export class JobLedger {
  readonly #jobs = new Map<string, Job>()
  /** The service's own receipts, by those of the lab. */
  readonly #receipts = new Map<string, string>()

  async push(operation: Operation, perform: Perform): Promise<Outcome> {
    const job = this.#jobOf(String(operation.value))
    if (job.isPushed) return { outcome: 'fail', code: 'conflict', why: `job ${job.id} already has this text; each job needs a unique text` }
    job.isPushed = true
    const atMs = Math.floor(performance.now())
    const outcome = await perform(operation)
    if (outcome.outcome === 'fail') job.isPushed = false
    return outcome.outcome === 'ok' ? { outcome: 'ok', value: `job ${job.id}`, facts: { atMs, job: job.id } } : outcome
  }

  /** `untilMs` is the earliest time at which the job may come back, and `freeMs` the latest. */
  async take(operation: Operation, perform: Perform): Promise<Outcome> {
    const sentMs = Math.floor(performance.now())
    const outcome = await perform(operation)
    if (outcome.outcome !== 'ok') return outcome
    if (outcome.facts === undefined) return { ...outcome, facts: { atMs: sentMs } }
    const [text, atMs, forMs] = [String(outcome.facts.text), Math.ceil(performance.now()), durationMsOf(operation.value)]
    const job = this.#jobOf(text)
    if (outcome.facts.receipt === undefined) return { outcome: 'ok', value: text, facts: { job: job.id, text, atMs } }
    job.taken++
    const receipt = formatReceipt(job)
    this.#receipts.set(receipt, String(outcome.facts.receipt))
    const times = { atMs, untilMs: sentMs + forMs - CLOCK_TICK_MS, freeMs: atMs + forMs + REDELIVERY_GRACE_MS }
    return { outcome: 'ok', value: `receipt ${receipt}: ${text}`, facts: { job: job.id, receipt, text, ...times } }
  }

  async done(operation: Operation, perform: Perform): Promise<Outcome> {
    const value = this.#receipts.get(String(operation.value))
    if (value === undefined) return { outcome: 'fail', code: 'old-receipt', why: `no job was delivered with receipt ${operation.value}` }
    return perform({ ...operation, value })
  }

  #jobOf(text: string): Job {
    return this.#jobs.getOrInsertComputed(text, () => ({ id: this.#jobs.size + 1, isPushed: false, taken: 0 }))
  }
}
