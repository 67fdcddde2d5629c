/** Starts and controls the load generator's worker thread. */

import { Worker } from 'node:worker_threads'
import type { ClientAnswer } from '../../../protocol/cluster-view.ts'
import type { EndpointId, InspectQuery } from '../../../protocol/machine.ts'
import type { ModeHandle } from '../../../protocol/mode-handle.ts'
import type { Addresses } from '../../../runtime/process/udp/udp-event-loop.ts'
import { deferred } from '../../../util/deferred.ts'
import { messageOf } from '../../../util/error-message.ts'
import { bundlePath } from '../../../util/io/bundle-paths.ts'
import type { RunClock } from '../../../util/io/run-clock.ts'
import type { LoadChange, LoadGenerator, LoadOptions, LoadPlan, LoadReport } from '../../../workload/types.ts'
import type { AwaitedProcess } from '../../driver.ts'
import type { ClientEndpointOptions } from '../client-endpoint.ts'
import type { FromLoadWorker, LoadWorkerData, ToLoadWorker } from './worker-messages.ts'

export interface LoadThreadOptions extends LoadOptions, Pick<ClientEndpointOptions, 'runId' | 'connect'> {
  readonly mode: ModeHandle
  readonly bug?: string | undefined
  readonly clock: RunClock
}

const LOAD_THREAD = 'the load'

export class LoadThread implements LoadGenerator {
  /** Resolves when all load clients are connected and running; rejects if one cannot connect. */
  readonly started = deferred<void>()
  readonly #options: LoadThreadOptions
  readonly #worker: Worker
  readonly #startedMs: number
  readonly #stopped = deferred<LoadReport>()
  /** The callers of `inspect` that wait. The worker answers them in order. */
  readonly #inspections: ((answers: readonly ClientAnswer[]) => void)[] = []
  #state: 'starting' | 'at-work' | 'over' = 'starting'

  constructor(plan: LoadPlan, options: LoadThreadOptions) {
    const { mode, bug = 'none', settings, nodes, epoch, runId, clock } = options
    const data: LoadWorkerData = { plan, mode, bug, settings, nodes, epoch, runId, sharedClock: clock.shareWith(LOAD_THREAD) }
    this.#options = options
    this.#startedMs = clock.dilatedMs()
    this.#worker = new Worker(bundlePath('load.cjs'), { workerData: data, name: 'load', execArgv: [] })
    this.#worker.on('message', (message: FromLoadWorker) => this.#onMessage(message))
    this.#worker.on('error', (error) => this.#fail(error))
    this.#worker.on('exit', (code) => this.#fail(new Error(`the load worker exited with code ${code}`)))
  }

  get awaited(): AwaitedProcess | null {
    return this.#state === 'over' ? null : { name: LOAD_THREAD, sinceMs: this.#startedMs }
  }

  setReachable(id: EndpointId, nodes: readonly EndpointId[] | null): void {
    this.#post({ type: 'reach', id, nodes })
  }

  set(name: string, value: string): void {
    this.#post({ type: 'set', name, value })
  }

  change(change: LoadChange): void {
    this.#post({ type: 'change', change })
  }

  /** Queries the running clients. There are none once the load has ended. */
  async inspect(query: InspectQuery): Promise<readonly ClientAnswer[]> {
    if (this.#state === 'over') return []
    this.#post({ type: 'inspect', query })
    return new Promise((resolve) => this.#inspections.push(resolve))
  }

  async stop(): Promise<LoadReport> {
    this.#post({ type: 'stop' })
    const report = await this.#stopped.promise
    this.#state = 'over'
    await this.#worker.terminate()
    return report
  }

  #post(message: ToLoadWorker): void {
    this.#worker.postMessage(message)
  }

  #onMessage(message: FromLoadWorker): void {
    switch (message.type) {
      case 'connect':
        void this.#connect(message.id, message.port)
        break
      case 'started':
        this.#state = 'at-work'
        this.started.resolve()
        break
      case 'event':
        this.#options.onEvent?.(message.origin, message.event)
        break
      case 'slow-handler':
        this.#options.clock.userCode?.onSlow(message.id, message.handler)
        break
      case 'inspected':
        this.#inspections.shift()?.(message.answers)
        break
      case 'report':
        this.#options.onReport(message.report)
        break
      case 'stopped':
        this.#stopped.resolve(message.report)
    }
  }

  async #connect(id: EndpointId, port: number): Promise<void> {
    try {
      const onAddresses = (addresses: Addresses): void => this.#post({ type: 'addresses', id, addresses })
      onAddresses(await this.#options.connect(id, port, onAddresses))
    } catch (error) {
      this.#post({ type: 'refused', id, why: messageOf(error) })
    }
  }

  #fail(cause: unknown): void {
    for (const resolve of this.#inspections.splice(0)) resolve([])
    if (this.#state === 'over') return
    const wasRunning = this.#state === 'at-work'
    this.#state = 'over'
    const error = cause instanceof Error ? cause : new Error(String(cause))
    this.started.reject(error)
    this.#stopped.reject(error)
    if (wasRunning) this.#options.onFailure(error)
  }
}
