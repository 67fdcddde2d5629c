/** The store client used by the prompt, lab files and the API. Runs one operation at a time and records its start and end times. */

import type { OperationRequest } from '../history/event-types.ts'
import type { EndpointId, MachineEvent, OperationResult } from '../protocol/machine.ts'
import type { Settings } from '../protocol/mode.ts'
import { messageOf } from '../util/error-message.ts'
import type { RunClock } from '../util/io/run-clock.ts'
import { type ClientConnection, type ConnectionOptions, operationOf } from './client-connection.ts'
import type { Client, ClientEventListener, TimedResult } from './types.ts'

export interface ClientOptions {
  readonly id: EndpointId
  readonly settings: Settings
  readonly nodes: readonly EndpointId[]
  readonly clock: RunClock
  connect(options: ConnectionOptions): Promise<ClientConnection>
  readonly incarnation?: ConnectionOptions['incarnation']
  /** Records the history. An operation is recorded when it starts to run, not when it is queued. */
  readonly recorder?: OperationRecorder
  /** Called with each line printed by the client code of a user-written protocol. */
  onPrint?(id: EndpointId, event: MachineEvent): void
  readonly onEvent?: ClientEventListener | undefined
}

export interface OperationRecorder {
  begin(client: EndpointId, request: OperationRequest): { end(result: OperationResult, endNs?: number): void }
}

/** Maximum number of queued operations. More are rejected, since they mean that the caller submits faster than the store responds. */
const MAX_WAITING = 10_000

interface QueuedOperation {
  readonly request: OperationRequest
  readonly recorded: boolean
  readonly until: AbortSignal | undefined
  resolve(outcome: TimedResult): void
}

export async function openClient(options: ClientOptions): Promise<Client> {
  const { id, settings, nodes, incarnation } = options
  const queue = new OperationQueue(options)
  const endpoint = await options.connect({
    id,
    nodes,
    settings,
    incarnation,
    onPrint: (event) => options.onPrint?.(id, event),
    onEvent: (event) => options.onEvent?.({ id, incarnation: incarnation ?? 1, atMs: options.clock.nowNs() / 1e6 }, event),
    onResult: (result) => queue.finish(result),
    onFailure: (error) => queue.stop(`the client crashed: ${messageOf(error)}. Type "reset" to start again with a new client`),
  })
  queue.start(endpoint)
  return {
    id,
    invoke: (request, { recorded = true, until } = {}) => queue.invoke(request, recorded, until),
    setReachable: (reachable) => endpoint.setReachable(reachable),
    inspect: (query) => endpoint.inspect?.(query) ?? null,
    giveUp: () => endpoint.giveUp(),
    set: (name, value) => endpoint.set(name, value),
    close: async () => {
      queue.stop('the client was closed')
      await endpoint.close()
    },
  }
}

class OperationQueue {
  readonly #options: ClientOptions
  readonly #waiting: QueuedOperation[] = []
  #endpoint: ClientConnection | null = null
  #current: { readonly id: number; readonly startNs: number; end(result: OperationResult): void } | null = null
  #nextId = 1
  #stopReason: string | null = null

  constructor(options: ClientOptions) {
    this.#options = options
  }

  start(endpoint: ClientConnection): void {
    this.#endpoint = endpoint
  }

  invoke(request: OperationRequest, recorded: boolean, until?: AbortSignal): Promise<TimedResult> {
    const { clock } = this.#options
    const refuse = (code: string, why: string): Promise<TimedResult> => Promise.resolve(rejectedResult(code, why, clock.nowNs()))
    if (this.#stopReason !== null) return refuse('stopped', this.#stopReason)
    if (this.#waiting.length >= MAX_WAITING) return refuse('overloaded', `${MAX_WAITING} operations of this client are already waiting`)
    return new Promise((resolve) => {
      this.#waiting.push({ request, recorded, until, resolve })
      this.#startNext()
    })
  }

  finish(result: OperationResult): void {
    const current = this.#current
    // Ignore a late result of an operation that was abandoned when the client stopped.
    if (current === null || current.id !== result.id) return
    this.#current = null
    current.end(result)
    this.#startNext()
  }

  /** Stops the client. The in-flight operation ends with an unknown outcome (`info`), as it may still take effect; queued ones fail. */
  stop(why: string): void {
    if (this.#stopReason !== null) return
    this.#stopReason = why
    const { id } = this.#current ?? {}
    if (id !== undefined) this.finish({ id, outcome: 'info', code: 'stopped', why, attempts: 1 })
    const nowNs = this.#options.clock.nowNs()
    for (const { resolve } of this.#waiting.splice(0)) resolve(rejectedResult('stopped', why, nowNs))
  }

  #startNext(): void {
    if (this.#current !== null || this.#stopReason !== null || this.#endpoint === null) return
    const next = this.#waiting.shift()
    if (next === undefined) return
    const { id: client, clock, recorder } = this.#options
    const id = this.#nextId++
    const startNs = clock.nowNs()
    const giveUp = (): void => this.#endpoint?.giveUp()
    next.until?.addEventListener('abort', giveUp, { once: true })
    const record = next.recorded ? recorder?.begin(client, next.request) : undefined
    this.#current = {
      id,
      startNs,
      end: (result) => {
        const endNs = clock.nowNs()
        next.until?.removeEventListener('abort', giveUp)
        record?.end(result, endNs)
        next.resolve({ ...result, startNs, endNs })
      },
    }
    this.#endpoint.invoke(operationOf(id, next.request))
    // The operation may have been aborted while it was queued.
    if (next.until?.aborted === true) giveUp()
  }
}

function rejectedResult(code: string, why: string, nowNs: number): TimedResult {
  return { id: 0, outcome: 'fail', code, why, attempts: 0, startNs: nowNs, endNs: nowNs }
}
