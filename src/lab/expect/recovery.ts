/** Evaluates `expect recovered`: the load's clients are served again, steadily and through every copy of the application. */

import { doubtAboutSuccess } from '../../checkers/application/evidence.ts'
import { isServedBy } from '../../checkers/availability.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { plural } from '../../util/plural.ts'
import type { CommandScope } from '../commands/command-context.ts'
import { type CommandOutcome, fail, ok, Refusal, unknown } from '../commands/command-outcome.ts'
import type { Expectation } from '../language/command-ast.ts'
import { hasCrashed } from '../run/app-supervisor.ts'
import { httpServersOf } from '../run/http-servers.ts'
import type { Run } from '../run/run.ts'
import { firstIndexSince } from './history-queries.ts'

const POLL_MS = 50
/** How long no request may fail after the recovery. */
const STEADY_MS = 1_000
/** How many requests in a row must succeed: twice the usual size of a connection pool. */
const STEADY_REQUESTS = 20

/** Follows the completions of a load. A *party* is a client or a server that must be seen to work. */
export class RecoveryWatch {
  readonly #clients: readonly EndpointId[]
  readonly #invokedNs = new Map<string, number>()
  /** For each party, since the last failure: when its first request succeeded, and when its latest successful one began. */
  readonly #served = new Map<EndpointId, { readonly firstNs: number; readonly latestBeginNs: number }>()
  #inARow = 0
  #counts = { ended: 0, failed: 0 }
  #lastFailure: HistoryEvent | null = null

  constructor(clients: readonly EndpointId[]) {
    this.#clients = clients
  }

  get hasFailed(): boolean {
    return this.#lastFailure !== null
  }

  /** Why the last failure may have been a success; null if it is certain. */
  get doubt(): string | null {
    return doubtAboutSuccess(this.#lastFailure)
  }

  add(event: HistoryEvent): void {
    const { client = '', node, type, time, error } = event
    if (!this.#clients.includes(client)) return
    if (type === 'invoke') return void this.#invokedNs.set(client, time)
    this.#counts.ended++
    if (isServedBy({ type, error })) {
      this.#inARow++
      const latestBeginNs = this.#invokedNs.get(client) ?? 0
      for (const party of node === undefined ? [client] : [client, node])
        this.#served.set(party, { firstNs: this.#served.get(party)?.firstNs ?? time, latestBeginNs })
      return
    }
    this.#counts.failed++
    this.#lastFailure = event
    this.#inARow = 0
    this.#served.clear()
  }

  /** Returns when the last party was first served after the last failure; Infinity while one has not been. */
  recoveredNs(servers: readonly EndpointId[]): number {
    return Math.max(...[...this.#clients, ...servers].map((party) => this.#served.get(party)?.firstNs ?? Number.POSITIVE_INFINITY))
  }

  /** Whether each party has also been served a request that began at `sinceNs` or later. */
  isSteady(servers: readonly EndpointId[], sinceNs: number): boolean {
    const isServed = (party: EndpointId): boolean => (this.#served.get(party)?.latestBeginNs ?? -1) >= sinceNs
    return this.#inARow >= STEADY_REQUESTS && [...this.#clients, ...servers].every(isServed)
  }

  describe(servers: readonly EndpointId[]): string {
    const { ended, failed } = this.#counts
    if (this.#lastFailure !== null)
      return `${failed} of ${plural(ended, 'request')} failed. The last failure: ${describeFailure(this.#lastFailure)}`
    const waiting = [servers, this.#clients].map((all) => all.filter((party) => !this.#served.has(party)).join(' '))
    if (waiting[0] !== '') return `${waiting[0]} answered no request`
    return waiting[1] === '' ? 'the requests began to succeed again, but too late' : `${waiting[1]} got no answer`
  }
}

export function describeFailure({ node, error = 'no answer', facts }: HistoryEvent): string {
  const server = node ?? 'the cluster'
  if (error.startsWith('http-')) return `${server} answers ${error.slice('http-'.length)} (${facts?.answer})`
  if (error === 'timeout') return `${server} does not answer in time`
  return error === 'unreachable' ? `${server} accepts no connection` : `${error} at ${server}`
}

/** The time counts from this command. With `not`, the expectation holds if the recovery does not come in that time. */
export async function expectRecovered({ run, session, signal }: CommandScope, { not, time, text }: Expectation): Promise<CommandOutcome> {
  const clients = await run.load.clients()
  if (clients.length === 0) throw new Refusal('the condition "recovered" needs a running load. Type "load start" before the fault')
  const ms = time?.ms ?? 0
  const isUninterrupted = time?.kind === 'for' && !not
  const startNs = run.clock.nowNs()
  const deadlineNs = startNs + ms * (not ? 1 : session.patience) * 1e6
  const steadyNs = (isUninterrupted ? ms : (time?.steadyMs ?? STEADY_MS)) * 1e6
  const watch = new RecoveryWatch(clients)
  let at: number | undefined
  while (!signal.aborted && run.load.running && !run.history.recorder.full) {
    const history = run.history.events()
    const knownNs = run.history.recorder.completeUpToNs
    if (knownNs >= startNs) for (at ??= firstIndexSince(history, startNs); at < history.length; at++) watch.add(history.eventAt(at))
    const servers = serversInService(run)
    const recoveredNs = watch.recoveredNs(servers)
    if ((recoveredNs > deadlineNs && knownNs > deadlineNs) || (isUninterrupted && watch.hasFailed)) {
      const exited = run.processViews().filter(({ id, state }) => state === 'dead' && servers.includes(id))
      if (exited.length === 0 && watch.doubt !== null) return unknown('expected', `${text}, but ${watch.doubt}`)
      const why = [...exited.map(({ id }) => `${id} has exited`), watch.describe(servers)].join('; ')
      return not ? { ...ok(), note: `as expected: ${why}` } : fail('expected', `${text}, but ${why}`)
    }
    if (watch.isSteady(servers, recoveredNs + steadyNs)) {
      const after = `after ${((recoveredNs - startNs) / 1e9).toFixed(1)}s`
      return not ? fail('expected', `${text}, but it recovered ${after}`) : { ...ok(), note: `recovered ${after}` }
    }
    await run.clock.delay(POLL_MS, signal)
  }
  const why = signal.aborted
    ? 'the wait was cancelled'
    : run.load.running
      ? 'the history is full, so no more operations are recorded'
      : 'the load was stopped'
  return unknown('interrupted', `${text}: ${why}`)
}

/** Returns the copies of the application that must answer: all but those that the user has taken out. One that crashed counts. */
function serversInService(run: Run): readonly EndpointId[] {
  const workload = run.mode.data?.http
  if (workload?.isApplication !== true) return []
  return httpServersOf(run, workload).flatMap(({ id, state }) => (state === 'live' || hasCrashed(run, id) ? [id] : []))
}
