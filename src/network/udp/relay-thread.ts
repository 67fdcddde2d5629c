/** The relay, which is the main thread's handle on the UDP relay: starts the relay's worker thread and forwards requests to it. */

import { Worker } from 'node:worker_threads'
import { type Deferred, deferred } from '../../util/deferred.ts'
import { messageOf } from '../../util/error-message.ts'
import { bundlePath } from '../../util/io/bundle-paths.ts'
import type { SharedClock } from '../../util/io/run-clock.ts'
import { perComputer } from '../../util/per-computer.ts'
import type { TouchCounts, UdpRelay } from '../types.ts'
import { unpackTrace } from './datagram-trace.ts'
import { findLocalRelay, removeLocalRelay } from './local-relays.ts'
import type { RelayMethods, RelayRequest, RelayResponse, RelayWorkerData } from './relay-worker.ts'
import { unpackSpan } from './trace-archive.ts'

/**
 * An error of the relay. Codes: `refused` for an invalid request; a system code (`EMFILE`, `EPERM`, …) if no socket could be opened;
 * `failed` if the thread died (see `cause`); `closed` after `close()`.
 */
export class RelayError extends Error {
  static override readonly name = 'RelayError'
  readonly code: string

  constructor(code: string, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}

export interface UdpRelayOptions {
  readonly seed: string | number
  readonly clock: SharedClock
}

/**
 * How long the worker thread gets to close its sockets before it is terminated. Terminating it while it receives a datagram would abort the
 * whole process (Node.js fails at `FromJust` in `UDPWrap::OnRecv`).
 */
const CLOSE_TIMEOUT_MS = 2_000

const threads = perComputer<{ spare: RelayThread | null }>(() => ({ spare: null }))

/** Starts the thread for the next `startUdpRelay` in advance, because its start takes about 50 ms. It does not keep the process alive. */
export function startSpareRelayThread(): void {
  threads.spare ??= new RelayThread()
}

/** Starts the relay thread without waiting for it. Early requests are answered once it is up, or rejected if it fails to start. */
export function startUdpRelay({ seed, clock }: UdpRelayOptions): UdpRelay {
  const thread = threads.spare ?? new RelayThread()
  threads.spare = null
  thread.begin({ seed: String(seed), clock })
  let touched: TouchCounts = {}
  return {
    open: (id) => thread.call('open', id),
    attach: (id, realPort) => thread.call('attach', id, realPort),
    detach: (id) => thread.call('detach', id),
    async apply(updates) {
      const applied = await thread.call('apply', updates)
      touched = applied.touched
      return applied.atNs
    },
    touched: () => touched,
    release: () => thread.call('release'),
    setTransitTime: (ms) => thread.call('setTransitTime', ms),
    transitReport: () => thread.call('transitReport'),
    dropInFlight: (id) => thread.call('dropInFlight', id),
    report: () => thread.call('report'),
    delays: () => thread.call('delays'),
    trace: async () => unpackTrace(await thread.call('trace')),
    async pastTrace(span) {
      const local = findLocalRelay(clock)
      return unpackSpan(local?.pastTrace(span) ?? (await thread.call('pastTrace', span)), span)
    },
    onFailure: (listener) => thread.onFailure(listener),
    close() {
      removeLocalRelay(clock)
      return thread.close()
    },
  }
}

class RelayThread {
  readonly #worker: Worker
  readonly #exited: Promise<void>
  readonly #pending = new Map<number, Deferred<unknown>>()
  readonly #listeners: ((error: Error) => void)[] = []
  #lastTicket = 0
  #ended: RelayError | null = null

  constructor() {
    const worker = new Worker(bundlePath('relay.cjs'), { name: 'relay', execArgv: [] })
    this.#worker = worker
    this.#exited = new Promise((resolve) => worker.once('exit', () => resolve()))
    worker.on('message', (message: RelayResponse) => this.#onMessage(message))
    worker.on('error', (error) => this.#fail(error))
    worker.on('exit', (code) => this.#fail(new Error(`its thread exited with code ${code}`)))
    worker.unref()
  }

  /** Gives the thread its run. From now on it serves requests, and keeps the process alive. */
  begin(data: RelayWorkerData): void {
    this.#worker.ref()
    this.#worker.postMessage(data)
  }

  call<M extends keyof RelayMethods>(method: M, ...args: Parameters<RelayMethods[M]>): Promise<Awaited<ReturnType<RelayMethods[M]>>> {
    if (this.#ended !== null) return Promise.reject(this.#ended)
    const response = deferred<Awaited<ReturnType<RelayMethods[M]>>>()
    this.#pending.set(++this.#lastTicket, response)
    this.#worker.postMessage({ ticket: this.#lastTicket, method, args } satisfies RelayRequest)
    return response.promise
  }

  /** Registers a listener for the relay thread's failure. It is called even if the thread has already failed. */
  onFailure(listener: (error: Error) => void): void {
    const ended = this.#ended
    if (ended?.code === 'failed') queueMicrotask(() => listener(ended))
    else this.#listeners.push(listener)
  }

  async close(): Promise<void> {
    this.#end(new RelayError('closed', 'the lab has shut down its network'))
    this.#worker.postMessage({ ticket: 0, method: 'close', args: [] } satisfies RelayRequest)
    const timer = setTimeout(() => void this.#worker.terminate(), CLOSE_TIMEOUT_MS)
    await this.#exited
    clearTimeout(timer)
  }

  #onMessage(message: RelayResponse): void {
    const pending = this.#pending.get(message.ticket)
    this.#pending.delete(message.ticket)
    if (message.type === 'refused') pending?.reject(new RelayError(message.code, message.message))
    else pending?.resolve(message.value)
  }

  #fail(cause: unknown): void {
    if (this.#ended !== null) return
    const why = messageOf(cause)
    const failure = new RelayError('failed', `the network of the lab crashed: ${why}`, { cause })
    this.#end(failure)
    for (const listener of this.#listeners) listener(failure)
  }

  #end(why: RelayError): void {
    if (this.#ended !== null) return
    this.#ended = why
    for (const pending of this.#pending.values()) pending.reject(why)
    this.#pending.clear()
  }
}
