/** Schedules the load clients' operations, at a fixed rate or as fast as they are answered, and records the results. */
import type { HistoryEvent, OperationRequest } from '../../history/event-types.ts'
import { completionEvent, invokeEvent } from '../../history/operation-events.ts'
import type { EndpointId, OperationResult } from '../../protocol/machine.ts'
import type { RunClock } from '../../util/io/run-clock.ts'
import { LatencyHistogram } from '../latency-histogram.ts'
import { type GeneratedOperation, type LoadPlan, type LoadReport, type OperationSource, SPARE_INTERVAL_MS } from '../types.ts'
import { addUnsent, type Backlog, MAX_OVERDUE_NS, PUNCTUAL_NS, type UnsentRequests } from './backlog.ts'
import { OperationGenerator, type OperationGeneratorOptions } from './operation-generator.ts'

/** Receives a load client's operations. Results come back through `LoadScheduler.finish`. */
export interface OperationSink {
  invoke(id: number, request: OperationRequest): void
}

export interface LoadSchedulerOptions {
  readonly plan: LoadPlan
  readonly epoch: number
  readonly clock: RunClock
  readonly draw?: OperationGeneratorOptions['draw']
}

interface LoadClient {
  readonly id: EndpointId
  readonly sink: OperationSink
  readonly generator: OperationSource
  /**
   * The earliest time at which this client may send again after a failure. Without this backoff, a client with no rate limit would
   * busy-loop against a store that rejects at once.
   */
  backoffUntilNs: number
  current: { readonly id: number; readonly choice: GeneratedOperation; readonly request: OperationRequest; readonly startNs: number } | null
}

const BACKOFF_NS = 10_000_000
const NS_PER_SECOND = 1_000_000_000

export class LoadScheduler {
  readonly #options: LoadSchedulerOptions
  readonly #clients = new Map<EndpointId, LoadClient>()
  readonly #regular: LoadClient[] = []
  readonly #spare: LoadClient[] = []
  readonly #latencies = new LatencyHistogram()
  #events: HistoryEvent[] = []
  #late: Backlog['late'][number][] = []
  #unsent: UnsentRequests[] = []
  /** The time of the last `issueDue`, and of the last one in which a client had nothing to send. No request was due before the latter. */
  #checkedNs = 0
  #idleNs = 0
  #counts = { ok: 0, fail: 0, conflicts: 0, info: 0 }
  #nextId = 1
  #nextClient = 0
  #rate: number
  /** When the current rate began. `#issued` counts from then. */
  #startNs = 0
  #issued = 0
  #running = false
  #firstBeginNs: number | null = null
  #lastBeginNs = 0
  /** The mean time between two successes, up to the latest one. */
  #successIntervalNs = Number.POSITIVE_INFINITY

  constructor(options: LoadSchedulerOptions) {
    this.#options = options
    this.#rate = options.plan.rate
  }

  /** Adds a client. Without a `source`, it issues the lab's key-value operations. */
  add(id: EndpointId, sink: OperationSink, source?: OperationSource): void {
    const { plan, epoch, draw } = this.#options
    const generator =
      source ??
      new OperationGenerator({
        client: id,
        keys: plan.keys,
        firstKey: plan.firstKey,
        mix: plan.mix,
        spread: plan.spread,
        seed: plan.seed,
        epoch,
        draw,
      })
    const loadClient: LoadClient = { id, sink, generator, backoffUntilNs: 0, current: null }
    const group = plan.spareClients?.includes(id) === true ? this.#spare : this.#regular
    group.push(loadClient)
    this.#clients.set(id, loadClient)
  }

  start(): void {
    this.#startNs = this.#options.clock.nowNs()
    this.#running = true
    this.issueDue()
  }

  /**
   * Changes the rate from now on. Of the operations that are overdue at the old rate, at most one is kept, so that a spike ends at once.
   * Progress towards the next operation is kept too, or frequent changes would starve a slow load.
   */
  setRate(rate: number): void {
    const nowNs = this.#options.clock.nowNs()
    const owed = this.#rate === 0 ? 0 : Math.min(1, this.#dueBy(nowNs) - this.#issued)
    this.#skipBacklog(nowNs, owed)
    this.#rate = rate
    this.#startNs = nowNs
    this.#issued = -owed
  }

  /** Starts the operations that are due. Call it every few milliseconds, to keep the rate and to end backoffs. */
  issueDue(): void {
    if (!this.#running) return
    const nowNs = this.#options.clock.nowNs()
    this.#checkedNs = nowNs
    for (let free = this.#regular.length; free > 0 && this.#isDue(nowNs); free--) {
      const loadClient = this.#regular[this.#nextClient++ % this.#regular.length]
      if (loadClient !== undefined && loadClient.current === null && loadClient.backoffUntilNs <= nowNs) this.#begin(loadClient)
    }
    const spare = this.#isSpareDue(nowNs) ? this.#spare.find(isIdle) : undefined
    if (spare !== undefined) this.#begin(spare)
  }

  finish(client: EndpointId, result: OperationResult): void {
    const loadClient = this.#clients.get(client)
    const current = loadClient?.current
    if (loadClient === undefined || current === null || current === undefined || current.id !== result.id) return
    const endNs = this.#options.clock.nowNs()
    loadClient.current = null
    loadClient.generator.recordResult(current.choice, result)
    this.#counts[result.outcome]++
    if (result.outcome === 'fail' && result.code === 'conflict') this.#counts.conflicts++
    if (result.outcome === 'ok') {
      this.#latencies.record(endNs - current.startNs)
      this.#successIntervalNs = (endNs - (this.#firstBeginNs ?? endNs)) / this.#counts.ok
    }
    this.#events.push(completionEvent(client, current.request, result, endNs))
    if (result.outcome === 'fail' && result.was === undefined) loadClient.backoffUntilNs = endNs + BACKOFF_NS
    else if (this.#running && this.#rate === 0 && this.#regular.includes(loadClient)) this.#begin(loadClient)
  }

  drain(): void {
    if (this.#running) this.#skipBacklog(this.#checkedNs, 0)
    this.#running = false
  }

  /** Starts one more operation on an idle client, if there is one, even after `drain`. */
  issue(operation: GeneratedOperation): void {
    const idle = this.#regular.find(isIdle)
    if (idle !== undefined) this.#begin(idle, operation)
  }

  get isBusy(): boolean {
    return ![...this.#clients.values()].every(isIdle)
  }

  /** Ends all in-flight operations with an unknown outcome (`info`), since they may still take effect. */
  abandon(why: string): void {
    this.drain()
    for (const { id, current } of this.#clients.values()) {
      if (current !== null) this.finish(id, { id: current.id, outcome: 'info', code: 'stopped', why, attempts: 1 })
    }
  }

  /** Returns the events since the last report, and the counts and latencies since the start. */
  report(): LoadReport {
    // Events are appended as soon as they are timestamped, so no later report can hold an event older than this time.
    const upToNs = this.#options.clock.nowNs()
    const events = this.#events
    const backlog = { late: this.#late, unsent: this.#unsent, queued: this.#queued() }
    this.#events = []
    this.#late = []
    this.#unsent = []
    return { events, ...this.#counts, latency: this.#latencies.summary(), backlog, rate: this.#rate, rateSinceNs: this.#startNs, upToNs }
  }

  /**
   * Whether the target rate allows another operation now. To avoid bursts after a stall, at most one second's operations (at least one) are
   * made up for.
   */
  #isDue(nowNs: number): boolean {
    if (this.#rate === 0) return true
    const due = this.#dueBy(nowNs)
    this.#skipTo(due - Math.max(1, this.#rate * (MAX_OVERDUE_NS / NS_PER_SECOND)))
    return this.#issued + 1 <= due
  }

  /** Gives up the overdue operations, except the last `kept`. */
  #skipBacklog(nowNs: number, kept: number): void {
    const overdue = this.#dueBy(nowNs - PUNCTUAL_NS) - this.#issued
    if (this.#rate > 0) this.#skipTo(this.#issued + Math.floor(overdue - Math.max(0, kept)))
  }

  #skipTo(issued: number): void {
    if (issued <= this.#issued) return
    const skipped = this.#requestsUpTo(issued)
    if (skipped !== null) addUnsent(this.#unsent, skipped)
    this.#issued = issued
  }

  #queued(): UnsentRequests | null {
    if (!this.#running || this.#rate === 0) return null
    const overdue = this.#dueBy(this.#checkedNs - PUNCTUAL_NS) - this.#issued
    return this.#requestsUpTo(this.#issued + Math.floor(overdue))
  }

  /** Returns the requests that would have to be sent for `#issued` to reach this number. */
  #requestsUpTo(issued: number): UnsentRequests | null {
    const [fromNs, toNs] = [Math.max(this.#idleNs, this.#dueNsOf(this.#issued)), this.#dueNsOf(issued)]
    return toNs > fromNs ? { fromNs, toNs, count: ((toNs - fromNs) * this.#rate) / NS_PER_SECOND } : null
  }

  #dueNsOf(issued: number): number {
    return this.#startNs + (issued * NS_PER_SECOND) / this.#rate
  }

  /** Spare clients send at no more than half the rate at which operations have succeeded, so that a slow server can clear its backlog. */
  #isSpareDue(nowNs: number): boolean {
    const intervalNs = Math.max(SPARE_INTERVAL_MS * 1e6, 2 * this.#successIntervalNs)
    return nowNs - this.#lastBeginNs >= intervalNs && !this.#regular.some(isIdle) && this.#isDue(nowNs)
  }

  #dueBy(nowNs: number): number {
    return ((nowNs - this.#startNs) * this.#rate) / NS_PER_SECOND
  }

  #begin(loadClient: LoadClient, choice = loadClient.generator.next()): void {
    const { plan, clock } = this.#options
    if (choice === null) {
      this.#idleNs = this.#checkedNs
      return
    }
    const request: OperationRequest = { timeoutMs: plan.timeoutMs, ...choice }
    const id = this.#nextId++
    const startNs = clock.nowNs()
    loadClient.current = { id, choice, request, startNs }
    this.#issued++
    const dueNs = this.#running && this.#rate > 0 ? Math.max(this.#idleNs, this.#dueNsOf(this.#issued)) : startNs
    if (startNs - dueNs > PUNCTUAL_NS) this.#late.push({ dueNs, startNs })
    this.#firstBeginNs ??= startNs
    this.#lastBeginNs = startNs
    this.#events.push(invokeEvent(loadClient.id, request, startNs))
    loadClient.sink.invoke(id, request)
  }
}

function isIdle({ current }: LoadClient): boolean {
  return current === null
}
