/** Follows the requests of a load for `expect recovered`, and finds the one that shows why it has not recovered. */

import { requestLine, withId } from '../../application/http-requests.ts'
import { doubtAboutSuccess } from '../../checkers/application/evidence.ts'
import { isServedBy } from '../../checkers/availability.ts'
import { formatHistoryTime } from '../../checkers/explain/value-format.ts'
import type { EventColumns } from '../../history/event-columns.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import { endpointOf } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { HttpRequestTemplate } from '../../protocol/mode.ts'
import { formatReportDuration } from '../../report/formats/reporter-phrases.ts'
import { SLOW_NS } from '../../report/outage.ts'
import type { UnservedRequest } from '../../report/result.ts'
import { plural } from '../../util/plural.ts'
import { quotation } from '../../util/quotation.ts'

/** How many requests in a row must succeed: twice the usual size of a connection pool. */
const STEADY_REQUESTS = 20

type WriteRequest = Pick<HttpRequestTemplate, 'method' | 'path'>

export interface Explanation {
  readonly reason: string
  readonly request?: UnservedRequest
}

/** A *party* is an endpoint of the load or a server that must be seen to work. A further client is one while its request may be stuck. */
export class RecoveryWatch {
  readonly #clients: readonly EndpointId[]
  readonly #write: WriteRequest | undefined
  /** The invocation of each client's request that has not ended. */
  readonly #open = new Map<EndpointId, HistoryEvent>()
  /** For each party, since the last failure: when its first request succeeded, and when its latest successful one began. */
  readonly #served = new Map<EndpointId, { readonly firstNs: number; readonly latestBeginNs: number }>()
  /** The further clients that were waiting at the start or at the last failure. */
  #waiting = new Set<EndpointId>()
  #inARow = 0
  #counts = { ended: 0, failed: 0 }
  /** The longest time that a request took to get an answer of any kind. */
  #slowestNs = 0
  #lastFailure: { readonly invoke: HistoryEvent; readonly completion: HistoryEvent } | null = null

  /** `write` is given if the load's requests go over HTTP. */
  constructor(clients: readonly EndpointId[], write?: WriteRequest) {
    this.#clients = clients
    this.#write = write
  }

  get hasFailed(): boolean {
    return this.#lastFailure !== null
  }

  /** Why the last failure may have been a success; null if it is certain. */
  get doubt(): string | null {
    return doubtAboutSuccess(this.#lastFailure?.completion ?? null)
  }

  /** Adds the requests that were under way just before the event at index `end`. */
  addOpenRequests(history: EventColumns, end: number): void {
    const latest = new Map<string | undefined, number>()
    for (let at = 0; at < end; at++) latest.set(history.clientAt(at), at)
    for (const at of latest.values()) if (history.typeAt(at) === 'invoke') this.add(history.eventAt(at))
    this.#waiting = new Set(this.#open.keys())
  }

  add(event: HistoryEvent): void {
    const { client = '', node, type, time, error } = event
    if (!this.#clients.includes(endpointOf(client))) return
    if (type === 'invoke') return void this.#open.set(client, event)
    const invoke = this.#open.get(client) ?? event
    this.#open.delete(client)
    this.#counts.ended++
    if (error !== 'timeout') this.#slowestNs = Math.max(this.#slowestNs, time - invoke.time)
    if (isServedBy(event)) {
      this.#inARow++
      for (const party of node === undefined ? [client, endpointOf(client)] : [client, endpointOf(client), node])
        this.#served.set(party, { firstNs: this.#served.get(party)?.firstNs ?? time, latestBeginNs: invoke.time })
      return
    }
    this.#counts.failed++
    this.#lastFailure = { invoke, completion: event }
    this.#inARow = 0
    this.#served.clear()
    this.#waiting = new Set(this.#open.keys())
  }

  /** Whether a request that began at `beginNs` or earlier has not ended. */
  hasOpenRequest(beginNs: number): boolean {
    return [...this.#open.values()].some(({ time }) => time <= beginNs)
  }

  /** Counts a request that waits far longer than any before it as an outage, from which its client must recover. */
  noteOverdueRequests(nowNs: number): void {
    for (const [client, { time }] of this.#open) {
      if (time > nowNs - this.#slowestNs - SLOW_NS) continue
      this.#served.delete(client)
      this.#waiting.add(client)
    }
  }

  /** Returns when the last party was first served after the last failure; Infinity while one has not been. */
  recoveredNs(servers: readonly EndpointId[]): number {
    return Math.max(
      ...[...this.#clients, ...this.#waiting, ...servers].map((party) => this.#served.get(party)?.firstNs ?? Number.POSITIVE_INFINITY),
    )
  }

  /** Whether each party has also been served a request that began at `sinceNs` or later. */
  isSteady(servers: readonly EndpointId[], sinceNs: number): boolean {
    const isServed = (party: EndpointId): boolean => (this.#served.get(party)?.latestBeginNs ?? -1) >= sinceNs
    const isStuck = this.#open.values().some(({ time }) => time < sinceNs)
    return this.#inARow >= STEADY_REQUESTS && !isStuck && [...this.#clients, ...servers].every(isServed)
  }

  /** Says why the load has not recovered by `nowNs`. */
  explain(servers: readonly EndpointId[], nowNs: number): Explanation {
    const failure = this.explainFailure()
    const [silentServers, silentClients] = [servers, this.#clients].map((all) => all.filter((party) => !this.#served.has(party)).join(' '))
    const silence = silentServers === '' ? `${silentClients} got no answer` : `${silentServers} answered no request`
    const [oldest, ...others] = this.#waitingRequests(nowNs)
    if (oldest === undefined) {
      if (failure !== null) return failure
      return { reason: silentServers === '' && silentClients === '' ? 'the requests began to succeed again, but too late' : silence }
    }
    const request: UnservedRequest = { state: 'waiting', ...this.#identify(oldest), endNs: nowNs }
    const waited = formatReportDuration((nowNs - oldest.time) / 1e6)
    const more = others.length === 0 ? '' : `; ${plural(others.length, 'more request waits', 'more requests wait')} too`
    const waiting = `${nameOf(request)} has waited for its answer since +${formatHistoryTime(oldest.time)}, for ${waited}${more}`
    if (failure === null) return { reason: `${silence}: ${waiting}`, request }
    // A failure matters only if the other clients have not been served since.
    const isFailing = this.#inARow === 0 && others.length + 1 < Math.max(this.#clients.length, this.#open.size)
    return { reason: isFailing ? `${waiting}; ${failure.reason}` : waiting, request }
  }

  /** Returns the open requests of unserved clients, oldest first. While requests fail, one that is not overdue may just be the next. */
  #waitingRequests(nowNs: number): readonly HistoryEvent[] {
    const latestNs = this.hasFailed ? nowNs - this.#slowestNs - SLOW_NS : nowNs
    const waiting = [...this.#open].flatMap(([client, invoke]) => (this.#served.has(client) || invoke.time > latestNs ? [] : [invoke]))
    return waiting.sort((a, b) => a.time - b.time)
  }

  /** Names the last request that failed; null if none has. */
  explainFailure(): Explanation | null {
    if (this.#lastFailure === null) return null
    const { invoke, completion } = this.#lastFailure
    const { node, error, errorText, facts, time } = completion
    const request: UnservedRequest = {
      state: 'failed',
      ...this.#identify(invoke),
      endNs: time,
      ...(node !== undefined && { node }),
      ...(error !== undefined && { error }),
      ...(errorText !== undefined && { errorText }),
      ...(facts?.answer !== undefined && { answer: String(facts.answer) }),
    }
    const { ended, failed } = this.#counts
    const waited = error === 'timeout' ? `; ${nameOf(request)} had waited since +${formatHistoryTime(invoke.time)}` : ''
    return { reason: `${failed} of ${plural(ended, 'request')} failed. The last failure: ${describeFailure(request)}${waited}`, request }
  }

  #identify({ client = '', f, key, value, time }: HistoryEvent): Pick<UnservedRequest, 'client' | 'request' | 'id' | 'beginNs'> {
    if (this.#write === undefined) return { client, request: `${f} ${key ?? ''}`.trim(), beginNs: time }
    const id = String(value)
    return { client, request: requestLine(this.#write, id), id, beginNs: time }
  }
}

function nameOf({ request, id }: UnservedRequest): string {
  return withId(request, id)
}

function describeFailure({ node, error = 'no answer', errorText, answer }: UnservedRequest): string {
  const server = node ?? 'the cluster'
  if (error.startsWith('http-')) return `${server} answers ${error.slice('http-'.length)} (${answer})`
  if (error === 'timeout') return `${server} does not answer in time`
  if (error === 'unreachable') return `${server} accepts no connection`
  return errorText === undefined ? `${error} at ${server}` : `${error} at ${server} (${quotation(errorText)})`
}
