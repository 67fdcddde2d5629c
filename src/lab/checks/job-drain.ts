/**
 * The drain of a job queue that does not list its jobs. In a length, a push of unknown outcome can make up for a lost job. So the lab takes
 * and finishes every job, and the checker then knows each one that never came out.
 */
import type { EventColumns } from '../../history/event-columns.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import { finalReadClients } from '../../history/final-read-clients.ts'
import { pairOperations } from '../../history/operation-pairing.ts'
import { IDS_FACT, LENGTH_FACT } from '../../models/job-queue.ts'
import { durationMsOf, parseReceipt } from '../../models/operations.ts'
import type { EndpointId, OperationResult } from '../../protocol/machine.ts'
import { formatDuration } from '../../util/units.ts'
import type { Run } from '../run/run.ts'
import { usedQueues } from './final-read-keys.ts'

const REQUEST_TIMEOUT_MS = 5_000
/** The drain's own lease. It is short, so that a job comes back in time if the answer to its `take` is lost. */
const LEASE_MS = 2_000
/** A lease that ends later than this is not waited for. Its job is finished with the worker's receipt. */
const MAX_LEASE_WAIT_MS = 30_000
/** How long the drain goes on after the last lease has ended and the last job was finished. */
const IDLE_LIMIT_MS = 10_000
/** Leaves time to judge the history within the timeout of a final check. */
const TOTAL_LIMIT_MS = 120_000
const PAUSE_MS = 500

/** Returns the queues whose last answer to `queue` counted some jobs, but did not list them. */
export function unlistedQueues(history: EventColumns): readonly string[] {
  const lastAnswers = new Map<string, HistoryEvent>()
  for (let at = 0; at < history.length; at++)
    if (history.fAt(at) === 'queue' && history.typeAt(at) === 'ok') lastAnswers.set(history.keyAt(at) ?? '', history.eventAt(at))
  return usedQueues(history).filter((key) => hasUnlistedJobs(lastAnswers.get(key)?.facts))
}

function hasUnlistedJobs(facts: OperationResult['facts']): boolean {
  return Number(facts?.[LENGTH_FACT]) > 0 && facts?.[IDS_FACT] === undefined
}

/**
 * Returns a clause for each queue whose drain failed. A queue that only keeps hiding a job is none of them: its empty takes and its length
 * are in the history, and the checker decides whether a lease explains them.
 */
export function drainJobs(run: Run, queues: readonly string[]): Promise<readonly string[]> {
  return new JobDrain(run, queues).drain()
}

class JobDrain {
  readonly #run: Run
  readonly #startNs: number
  readonly #pending: Set<string>
  /** The last failure of each queue, unless a job of it was finished afterwards. */
  readonly #failures = new Map<string, string>()
  /** A queue that invents jobs must not hold up the check. No history has more jobs than events. */
  #jobsLeft: number
  #idleFromNs: number

  constructor(run: Run, queues: readonly string[]) {
    this.#run = run
    this.#startNs = run.clock.nowNs()
    this.#pending = new Set(queues)
    this.#jobsLeft = run.history.settle().length
    this.#idleFromNs = this.#startNs
  }

  async drain(): Promise<readonly string[]> {
    await this.#endLeases()
    while (this.#pending.size > 0 && this.#mayGoOn()) {
      const queues = [...this.#pending]
      // A take may wait for a commit, so clients without a queue of their own share one.
      const shares = Array.from({ length: Math.ceil(finalReadClients.length / queues.length) }, () => queues).flat()
      await this.#distribute(shares, (client, key) => this.#finishFreeJobs(client, key))
      await this.#distribute(queues, (client, key) => this.#readLength(client, key))
      if (this.#pending.size > 0) await this.#run.clock.delay(PAUSE_MS, this.#run.ending)
    }
    return [...this.#failures].flatMap(([key, why]) => (this.#pending.has(key) ? [`the queue ${key} was not emptied: ${why}`] : []))
  }

  /** Makes the drain outlast the short leases, including those of takes without an answer, and finishes the jobs of the long ones. */
  async #endLeases(): Promise<void> {
    const longLeases = new Map<string, { readonly key: string; readonly receipt: string }>()
    for (const { f, key, outcome, invoke, completion } of pairOperations([...this.#run.history.settle()])) {
      if (key === null || !this.#pending.has(key) || outcome === 'fail') continue
      if (f === 'done' && outcome === 'ok') longLeases.delete(`${parseReceipt(invoke.value)?.id} ${key}`)
      const { job, receipt } = completion?.facts ?? {}
      if (f !== 'take' || (outcome === 'ok' && receipt === undefined)) continue
      const endNs = (completion ?? invoke).time + durationMsOf(String(invoke.value)) * 1e6
      if (endNs <= this.#startNs + this.#ns(MAX_LEASE_WAIT_MS)) this.#idleFromNs = Math.max(this.#idleFromNs, endNs)
      else if (receipt !== undefined) longLeases.set(`${job} ${key}`, { key, receipt: String(receipt) })
    }
    await this.#distribute([...longLeases.values()], async (client, { key, receipt }) => {
      if ((await this.#request(client, 'done', key, receipt)).outcome === 'ok') this.#noteProgress(key)
    })
  }

  /** Ends at the first empty take, or at the first failure. */
  async #finishFreeJobs(client: EndpointId, key: string): Promise<void> {
    const lease = formatDuration(LEASE_MS * this.#run.options.patience)
    while (this.#mayGoOn()) {
      const taken = await this.#request(client, 'take', key, lease)
      if (taken.outcome !== 'ok') return this.#noteFailure(key, 'take', taken)
      const receipt = taken.facts?.receipt
      if (receipt === undefined) return
      const finished = await this.#request(client, 'done', key, String(receipt))
      if (finished.outcome !== 'ok') return this.#noteFailure(key, 'done', finished)
      this.#noteProgress(key)
    }
  }

  async #readLength(client: EndpointId, key: string): Promise<void> {
    const { outcome, facts } = await this.#request(client, 'queue', key, null)
    if (outcome === 'ok' && !hasUnlistedJobs(facts)) this.#pending.delete(key)
  }

  #noteProgress(key: string): void {
    this.#failures.delete(key)
    this.#jobsLeft--
    this.#idleFromNs = Math.max(this.#idleFromNs, this.#run.clock.nowNs())
  }

  #noteFailure(key: string, f: string, { why, code }: OperationResult): void {
    this.#failures.set(key, `"${f}" failed (${why ?? code ?? 'no answer'})`)
  }

  /** Gives each item to the next free client. */
  async #distribute<T>(items: readonly T[], work: (client: EndpointId, item: T) => Promise<void>): Promise<void> {
    let next = 0
    const serve = async (client: EndpointId): Promise<void> => {
      while (next < items.length && this.#mayGoOn()) await work(client, items[next++] as T)
    }
    await Promise.all(finalReadClients.map(serve))
  }

  #request(client: EndpointId, f: string, key: string, value: string | null): Promise<OperationResult> {
    return this.#run.operate(client, { f, key, value, timeoutMs: REQUEST_TIMEOUT_MS * this.#run.options.patience })
  }

  #mayGoOn(): boolean {
    const endNs = Math.min(this.#idleFromNs + this.#ns(IDLE_LIMIT_MS), this.#startNs + this.#ns(TOTAL_LIMIT_MS))
    return !this.#run.ending.aborted && this.#jobsLeft > 0 && this.#run.clock.nowNs() < endNs
  }

  #ns(ms: number): number {
    return ms * this.#run.options.patience * 1e6
  }
}
