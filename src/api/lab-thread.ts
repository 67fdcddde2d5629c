/**
 * Runs the labs of the TypeScript API in a worker thread. The thread has its own timers and clocks, so a test's fake timers do not reach a
 * lab. It is also the only handle of all labs in the caller's event loop, so an idle lab need not keep the process alive.
 * Simulated labs share a second thread, because their computation would delay the timers of a real lab.
 */
import { SHARE_ENV, Worker } from 'node:worker_threads'
import type { LabEvent } from '../api-types.ts'
import { bundlePath } from '../util/io/bundle-paths.ts'
import { onProcessEnd } from '../util/io/process-end.ts'
import type { Call, FromLabThread, LabThreadMethods, ToLabThread } from './lab-thread-messages.ts'
import type { LabVerdict } from './lab-verdict.ts'
import type { CheckedOpenOptions } from './open-options.ts'

/** How long an exiting process waits for the thread to kill the nodes. After that the orphan watchdog kills them. */
const EXIT_TIMEOUT_MS = 2_000
/**
 * About what the thread keeps for a closed simulated lab, until this thread collects the lab's handle. The handle holds an unused buffer of
 * this size, because V8 would otherwise see no reason to collect it, and a loop over many timings would fill the memory.
 */
const SIMULATED_LAB_BYTES = 4 << 20

type LabKind = 'real' | 'simulated'
type Result<Method extends keyof LabThreadMethods> = Promise<Awaited<ReturnType<LabThreadMethods[Method]>>>

export class LabThread {
  static readonly #shared = new Map<LabKind, LabThread>()

  /**
   * Node's tracking of descriptors misses that a socket has closed one, as happens to the pipes of Maelstrom nodes. It would warn when the
   * number is used again, and close it a second time when the thread ends.
   */
  readonly #worker = new Worker(bundlePath('labs.js'), { name: 'labs', execArgv: [], env: SHARE_ENV, trackUnmanagedFds: false })
  readonly #calls = new Map<number, { resolve(value: never): void; reject(error: Error): void }>()
  readonly #subscriptions = new Map<number, { readonly lab: number; listener(event: LabEvent): void }>()
  /** The labs that are open, each with a function to call when it has closed. */
  readonly #open = new Map<number, { readonly verdict: LabVerdict; onClosed(): void }>()
  readonly #unreferenced = new FinalizationRegistry<number>((lab) => this.#open.has(lab) || this.#notify('forget', lab))
  #lastId = 0
  #failure: Error | null = null

  /** Returns this process's thread for one kind of lab, and starts it if necessary. */
  static shared(kind: LabKind): LabThread {
    const running = LabThread.#shared.get(kind)
    const thread = running === undefined || running.#failure !== null ? new LabThread() : running
    LabThread.#shared.set(kind, thread)
    return thread
  }

  private constructor() {
    this.#worker.on('message', (message: FromLabThread) => this.#onMessage(message))
    this.#worker.on('error', (error: Error) => this.#fail(error))
    this.#worker.on('exit', (code) => this.#fail(new Error(`its worker thread exited with code ${code}`)))
    // The program has nothing left to do, so its unclosed labs are closed in the ordinary way, which completes their run folders.
    process.on('beforeExit', () => {
      for (const lab of this.#open.keys()) this.close(lab).catch(() => {})
    })
    onProcessEnd(() => this.#exitNow())
  }

  /** Opens a lab. The thread keeps it, even after it has closed, for as long as the returned object is referenced. */
  async open({ signal, ...options }: CheckedOpenOptions, verdict: LabVerdict): Promise<{ readonly id: number; readonly folder: string }> {
    const id = ++this.#lastId
    const close = (): void => this.#notify('abort', id)
    await this.call('open', id, options)
    // The signal may outlive many labs, so its listener is removed when this one closes.
    this.#open.set(id, { verdict, onClosed: () => signal?.removeEventListener('abort', close) })
    signal?.addEventListener('abort', close, { once: true })
    if (signal?.aborted === true) close()
    const ballast = options.timing === undefined ? null : new ArrayBuffer(SIMULATED_LAB_BYTES)
    const lab = { id, folder: await this.call('ready', id), ballast }
    this.#unreferenced.register(lab, id)
    return lab
  }

  /** Closes a lab. Its listeners are gone when this resolves, although the thread's own `closed` message comes a moment later. */
  async close(lab: number): Promise<void> {
    try {
      const ending = await this.call('close', lab)
      this.#open.get(lab)?.verdict.onEnd(ending)
    } finally {
      this.#onClosed(lab)
    }
  }

  /** Calls a method of the thread. The process stays alive until it has returned. */
  call<Method extends keyof LabThreadMethods>(method: Method, ...args: Parameters<LabThreadMethods[Method]>): Result<Method> {
    return new Promise((resolve, reject) => {
      if (this.#failure !== null) throw this.#failure
      const id = ++this.#lastId
      this.#worker.postMessage({ id, method, args } satisfies Call)
      this.#calls.set(id, { resolve, reject })
      this.#updateReference()
    })
  }

  /** Subscribes to a lab's events. The caller may be waiting for one, so the process stays alive until it unsubscribes or the lab closes. */
  subscribe(lab: number, name: string, listener: (event: LabEvent) => void): () => void {
    if (!this.#open.has(lab)) return () => {}
    const id = ++this.#lastId
    this.#subscriptions.set(id, { lab, listener })
    this.#notify('subscribe', lab, id, name)
    return () => this.#unsubscribe(id)
  }

  #unsubscribe(id: number): void {
    if (this.#subscriptions.delete(id)) this.#notify('unsubscribe', id)
  }

  /** Makes a call whose result nobody awaits. A failure of the lab reaches the caller through its next operation. */
  #notify<Method extends keyof LabThreadMethods>(method: Method, ...args: Parameters<LabThreadMethods[Method]>): void {
    this.call(method, ...args).catch(() => {})
  }

  #onMessage(message: FromLabThread): void {
    // Node runs all microtasks between two messages, so the caller has by now made the calls with which it reacts to the earlier ones.
    if (message.type === 'ping') this.#worker.postMessage('pong' satisfies ToLabThread)
    else if (message.type === 'event') this.#subscriptions.get(message.subscription)?.listener(message.event)
    else if (message.type === 'warning') this.#open.get(message.lab)?.verdict.onWarning(message.warning)
    else if (message.type === 'closed') {
      this.#open.get(message.lab)?.verdict.onEnd(message.ending)
      this.#onClosed(message.lab)
    } else {
      const call = this.#calls.get(message.id)
      this.#calls.delete(message.id)
      this.#updateReference()
      if (message.type === 'returned') call?.resolve(message.value as never)
      else call?.reject(Object.assign(message.error, message.fields))
    }
  }

  #onClosed(lab: number): void {
    this.#open.get(lab)?.onClosed()
    this.#open.delete(lab)
    for (const [id, subscription] of this.#subscriptions) if (subscription.lab === lab) this.#unsubscribe(id)
  }

  #updateReference(): void {
    if (this.#calls.size + this.#subscriptions.size > 0) this.#worker.ref()
    else this.#worker.unref()
  }

  #fail(cause: Error): void {
    this.#failure ??= Object.assign(new Error(`the lab stopped on an error: ${cause.message}`, { cause }), { code: 'environment' })
    for (const { reject } of this.#calls.values()) reject(this.#failure)
    this.#calls.clear()
    for (const lab of this.#open.keys()) this.#onClosed(lab)
  }

  /** Node runs no exit handlers in a worker thread when the process exits, so this asks the thread to exit, and blocks until it has. */
  #exitNow(): void {
    if (this.#failure !== null || this.#open.size + this.#calls.size === 0) return
    const exited = new Int32Array(new SharedArrayBuffer(4))
    this.#notify('exit', exited)
    Atomics.wait(exited, 0, 0, EXIT_TIMEOUT_MS)
  }
}
