/** Writes a run's HTML page to a file, using a worker thread. */

import { mkdirSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { Worker } from 'node:worker_threads'
import { messageOf } from '../../util/error-message.ts'
import { bundlePath } from '../../util/io/bundle-paths.ts'
import { EnvironmentFailure, systemReasonOf } from '../../util/io/environment-errors.ts'
import { UsageError } from '../../util/usage-error.ts'
import { requireRunFolder } from '../run-lookup.ts'
import type { SharingOptions } from '../sharing/shared-view.ts'
import type { PageRequest } from './render-worker.ts'

/**
 * Writes a run's HTML page and returns its size in bytes. Rejects with RunNotFound (no run in the folder), UsageError (a newer
 * format) or EnvironmentFailure (write failed).
 */
export function writePage(folder: string, file: string, sharing: SharingOptions = {}): Promise<number> {
  return new PreparedPage(folder, file, sharing).write()
}

/** A page whose thread can start while the run goes on, and read the history as it grows. */
export class PreparedPage {
  readonly #folder: string
  readonly #file: string
  readonly #sharing: SharingOptions
  #thread: { readonly worker: Worker; readonly bytes: Promise<number> } | null = null

  constructor(folder: string, file: string, sharing: SharingOptions = {}) {
    this.#sharing = sharing
    this.#folder = folder
    this.#file = file
  }

  /** Starts the thread, unless it runs already. It runs until `write` or `close`. */
  prepare(): void {
    this.#thread ??= this.#startThread(true)
  }

  /** Renders the page from the folder as it is now. See `writePage`. */
  async write(): Promise<number> {
    requireRunFolder(this.#folder)
    try {
      mkdirSync(dirname(resolve(this.#file)), { recursive: true })
      this.#thread ??= this.#startThread(false)
      this.#thread.worker.postMessage('render')
      return await this.#thread.bytes
    } catch (cause) {
      // An error of the thread keeps its code, but not its class.
      if (Object(cause).code === 'usage') throw new UsageError(messageOf(cause))
      throw new EnvironmentFailure(`the report ${this.#file} cannot be written: ${systemReasonOf(cause)}`, cause)
    }
  }

  close(): void {
    void this.#thread?.worker.terminate()
  }

  #startThread(followsRun: boolean): { readonly worker: Worker; readonly bytes: Promise<number> } {
    const request: PageRequest = {
      folder: resolve(requireRunFolder(this.#folder)),
      file: resolve(this.#file),
      followsRun,
      withLogs: this.#sharing.withLogs,
      script: process.argv[1] ?? '',
    }
    const worker = new Worker(bundlePath('report.js'), { workerData: request, name: 'report', execArgv: [] })
    const bytes = new Promise<number>((resolve, reject) => {
      worker.once('message', resolve)
      worker.once('error', reject)
      worker.once('exit', (code) => reject(new Error(`the rendering thread exited with ${code}`)))
    })
    // A thread that fails early is reported by `write`, and one that `close` ends has not failed.
    bytes.catch(() => {})
    return { worker, bytes }
  }
}
