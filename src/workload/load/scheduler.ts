/** Gives each request of a load to an idle client when it is due, and records the results. */
import type { HistoryEvent, OperationRequest } from '../../history/event-types.ts'
import { completionEvent, invokeEvent } from '../../history/operation-events.ts'
import { compareIds } from '../../protocol/endpoint-ids.ts'
import { type EndpointId, OPEN_SESSION, type OperationResult } from '../../protocol/machine.ts'
import type { RunClock } from '../../util/io/run-clock.ts'
import type { GeneratedOperation, LoadChange, LoadPlan, LoadReport, OperationSource } from '../types.ts'
import { DueRequests, PUNCTUAL_NS } from './due-requests.ts'
import { EndpointPool, type PooledClient } from './endpoint-pool.ts'
import { OnceKeys } from './once-keys.ts'
import { Retries } from './retries.ts'

export interface LoadSchedulerOptions {
  readonly plan: LoadPlan
  readonly epoch: number
  readonly clock: RunClock
  /** Returns the source of the endpoint at this position in `plan.clients`. */
  sourceOf(position: number): OperationSource
  /** Starts an operation. Its result comes back through `finish`. */
  send(client: EndpointId, id: number, request: OperationRequest): void
}

/** The endpoints of one zone, or all of a load without zones. Each group has an equal share of the rate, which no other can send for it. */
interface Group {
  readonly zone: string | undefined
  readonly due: DueRequests
  readonly endpoints: Endpoint[]
  turn: number
}

interface Endpoint {
  readonly group: Group
  readonly pool: EndpointPool
  readonly source: OperationSource
  /** How many idle clients should have a session, and how many clients are opening one. */
  wantedSpares: number
  opening: number
}

interface Attempt {
  readonly id: number
  readonly endpoint: Endpoint
  readonly client: PooledClient
  readonly request: OperationRequest
  readonly retries: number
}

/** Each session that opens starts this many more, so that a store which does not answer gets only the first few. */
const SESSIONS_PER_STEP = 8

export class LoadScheduler {
  readonly #options: LoadSchedulerOptions
  readonly #groups: readonly Group[]
  readonly #endpoints: readonly Endpoint[]
  readonly #onceKeys: OnceKeys | null
  /** The attempts under way, by client. Those of `#openings` are in neither the history nor the counts. */
  readonly #attempts = new Map<EndpointId, Attempt>()
  readonly #openings = new Map<EndpointId, Attempt>()
  readonly #counts = { ok: 0, fail: 0, conflicts: 0, info: 0, retries: 0 }
  #retries: Retries | null
  #events: HistoryEvent[] = []
  #late: LoadReport['late'][number][] = []
  /** The time of the last `issueDue`. */
  #checkedNs = 0
  #nextId = 1
  #rate: number
  #rateSinceNs = 0
  /** The number of clients that the user has chosen, if any. */
  #fixedClients: number | null
  #running = false

  constructor(options: LoadSchedulerOptions) {
    const { plan, epoch, sourceOf } = options
    this.#options = options
    this.#rate = plan.rate
    this.#fixedClients = plan.isOpen === true ? null : (plan.maxClients ?? plan.clients.length)
    this.#onceKeys = plan.hasOnceKeys === true ? new OnceKeys(epoch) : null
    this.#retries = plan.retries === undefined ? null : new Retries(plan.retries)
    const groups = new Map<string | undefined, Group>()
    this.#endpoints = plan.clients.map((id, position) => {
      const group = groups.getOrInsertComputed(plan.zones?.[id], (zone) => ({ zone, due: new DueRequests(zone), endpoints: [], turn: 0 }))
      const endpoint = { group, pool: new EndpointPool(id), source: sourceOf(position), wantedSpares: 0, opening: 0 }
      group.endpoints.push(endpoint)
      return endpoint
    })
    this.#groups = [...groups.values()]
    this.#sizePools()
  }

  /** Whether a request is under way. */
  get isBusy(): boolean {
    return this.#attempts.size > 0
  }

  get isOpeningSessions(): boolean {
    return this.#openings.size > 0
  }

  /** Lets spare clients open their sessions, so that no request has to wait for one. */
  openSessions(): void {
    for (const endpoint of this.#endpoints) this.#openSessions(endpoint, SESSIONS_PER_STEP)
  }

  start(): void {
    const size = this.#groups.length
    this.#rateSinceNs = this.#options.clock.nowNs()
    // The groups take turns, so that the requests of the whole load are due at even intervals.
    for (const [at, { due }] of this.#groups.entries()) due.start(this.#rateSinceNs, this.#rate / size, (size - 1 - at) / size)
    this.#running = true
    this.issueDue()
  }

  change({ rate, clients }: LoadChange): void {
    this.#fixedClients = clients ?? this.#fixedClients
    if (rate !== undefined) {
      this.#rate = rate
      this.#rateSinceNs = this.#options.clock.nowNs()
      for (const { due } of this.#groups) due.setRate(this.#rateSinceNs, rate / this.#groups.length)
    }
    this.#sizePools()
    this.openSessions()
  }

  /** Sends the requests that are due. Call it every few milliseconds. */
  issueDue(): void {
    if (!this.#running) return
    this.#checkedNs = this.#options.clock.nowNs()
    for (const group of this.#groups) for (let hasSent = true; hasSent;) hasSent = this.#offerToEachEndpoint(group)
  }

  finish(client: EndpointId, result: OperationResult): void {
    const opening = this.#openings.get(client)
    const attempt = this.#attempts.get(client)
    if (opening?.id === result.id) this.#finishOpening(opening, result)
    if (attempt?.id === result.id) this.#finishAttempt(attempt, result)
  }

  /** No request is due after this call. Those under way are still retried. */
  drain(): void {
    if (this.#running) for (const { due } of this.#groups) due.skipOverdue(this.#checkedNs, 0)
    this.#running = false
    for (const endpoint of this.#endpoints) endpoint.wantedSpares = 0
  }

  endRetries(): void {
    this.#retries = null
  }

  /** Starts one more operation on an idle client, if there is one, even after `drain`. */
  issue(operation: GeneratedOperation): void {
    for (const endpoint of this.#groups.flatMap(({ endpoints }) => endpoints)) {
      const client = endpoint.pool.take(Number.POSITIVE_INFINITY)
      if (client === null) continue
      this.#begin(endpoint, client, operation, 0)
      return
    }
  }

  /** Ends all in-flight operations with an unknown outcome (`info`), since they may still take effect. */
  abandon(why: string): void {
    this.drain()
    this.endRetries()
    for (const attempt of [...this.#attempts.values()].sort((a, b) => compareIds(a.client.id, b.client.id)))
      this.#finishAttempt(attempt, { id: attempt.id, outcome: 'info', code: 'stopped', why, attempts: 1 })
  }

  report(): LoadReport {
    // Events are appended as soon as they are timestamped, so no later report can hold an event older than this time.
    const upToNs = this.#options.clock.nowNs()
    const [events, late] = [this.#events, this.#late]
    this.#events = []
    this.#late = []
    return {
      events,
      ...this.#counts,
      late,
      unsent: this.#groups.flatMap(({ due }) => due.takeUnsent()),
      queued: this.#running ? this.#groups.flatMap(({ due }) => due.queued(this.#checkedNs) ?? []) : [],
      dueUntilNs: this.#running ? upToNs : this.#checkedNs,
      rate: this.#rate,
      rateSinceNs: this.#rateSinceNs,
      upToNs,
    }
  }

  #sizePools(): void {
    const { clients, maxClients = clients.length, opensSessions, deadlineMs } = this.#options.plan
    const total = this.#fixedClients ?? (this.#rate === 0 ? clients.length : maxClients)
    // By Little's law, no more clients are needed as long as every request is served.
    const needed = Math.ceil((this.#rate * deadlineMs) / 1000 / clients.length)
    for (const [position, endpoint] of this.#endpoints.entries()) {
      const limit = Math.ceil((total - position) / clients.length)
      endpoint.pool.limit = limit
      endpoint.wantedSpares = opensSessions === true ? Math.min(needed, Math.floor(limit / 2)) : 0
    }
  }

  /** Returns whether some endpoint took a request. */
  #offerToEachEndpoint(group: Group): boolean {
    const { endpoints, due } = group
    let hasSent = false
    for (let offers = endpoints.length; offers > 0 && due.isDue(this.#checkedNs); offers--) {
      const endpoint = endpoints[group.turn++ % endpoints.length] as Endpoint
      if (this.#beginNext(endpoint, this.#checkedNs)) hasSent = true
    }
    return hasSent
  }

  /** Returns false if the endpoint has no idle client, or nothing to send. */
  #beginNext(endpoint: Endpoint, nowNs: number): boolean {
    const { pool, source, group } = endpoint
    const client = pool.take(nowNs)
    if (client === null) return false
    const operation = source.next(client.id)
    if (operation === null) {
      pool.release(client)
      group.due.noteIdle(this.#checkedNs)
      return false
    }
    this.#retries?.noteRequest()
    this.#begin(endpoint, client, this.#onceKeys?.redirect(operation, group.zone, nowNs) ?? operation, 0)
    return true
  }

  #begin(endpoint: Endpoint, client: PooledClient, operation: GeneratedOperation, retries: number): void {
    const { plan, clock, send } = this.#options
    const request: OperationRequest = { timeoutMs: plan.timeoutMs, ...operation }
    const id = this.#nextId++
    const startNs = clock.nowNs()
    const dueNs = retries === 0 && this.#running ? endpoint.group.due.issue(startNs) : startNs
    if (startNs - dueNs > PUNCTUAL_NS) this.#late.push({ dueNs, startNs })
    const event = invokeEvent(client.id, request, startNs)
    this.#events.push(retries === 0 ? event : { ...event, retry: true })
    this.#attempts.set(client.id, { id, endpoint, client, request, retries })
    send(client.id, id, request)
  }

  #finishAttempt({ endpoint, client, request, retries }: Attempt, result: OperationResult): void {
    const { pool, source } = endpoint
    const endNs = this.#options.clock.nowNs()
    this.#attempts.delete(client.id)
    source.recordResult(client.id, request, result)
    this.#counts[result.outcome]++
    if (result.outcome === 'fail' && result.code === 'conflict') this.#counts.conflicts++
    this.#events.push(completionEvent(client.id, request, result, endNs))
    // A client abandons its session after an unknown outcome.
    if (result.outcome === 'info') client.hasSession = false
    if (this.#retries?.grant(result, retries) === true) {
      this.#counts.retries++
      this.#begin(endpoint, client, source.retryOf?.(client.id, request) ?? request, retries + 1)
      return
    }
    pool.release(client)
    if (result.outcome === 'fail' && result.was === undefined) pool.backOff(endNs)
    else if (this.#running && this.#rate === 0) this.#beginNext(endpoint, endNs)
    if (result.outcome === 'ok') this.#openSessions(endpoint, 1)
  }

  #openSessions(endpoint: Endpoint, most: number): void {
    const { plan, send } = this.#options
    const { pool } = endpoint
    for (let left = Math.min(most, endpoint.wantedSpares - pool.spares - endpoint.opening); left > 0; left--) {
      const client = pool.takeWithoutSession()
      if (client === null) return
      const request = { f: OPEN_SESSION, key: '', value: null, timeoutMs: plan.timeoutMs }
      const id = this.#nextId++
      endpoint.opening++
      this.#openings.set(client.id, { id, endpoint, client, request, retries: 0 })
      send(client.id, id, request)
    }
  }

  #finishOpening({ endpoint, client }: Attempt, { outcome }: OperationResult): void {
    this.#openings.delete(client.id)
    endpoint.opening--
    client.hasSession = outcome === 'ok'
    endpoint.pool.release(client)
    if (client.hasSession) this.#openSessions(endpoint, SESSIONS_PER_STEP)
  }
}
