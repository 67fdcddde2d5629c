/** Writes a run's HTML page to a file, using a worker thread. */
import { dirname, resolve } from 'node:path'
import { Worker } from 'node:worker_threads'
import { bundlePath } from '../../util/io/bundle-paths.ts'
import { EnvironmentFailure, systemReasonOf } from '../../util/io/environment-errors.ts'
import { makeFolder } from '../../util/io/make-folder.ts'
import { requireRunFolder } from '../run-lookup.ts'
import type { PageRequest } from './render-worker.ts'

/**
 * Writes a run's HTML page and returns its size in bytes. Rejects with RunNotFound (no run in the folder) or EnvironmentFailure (write
 * failed).
 */
export async function writePage(folder: string, file: string): Promise<number> {
  const request: PageRequest = { folder: resolve(requireRunFolder(folder)), file: resolve(file) }
  try {
    makeFolder(dirname(request.file))
    return await renderInWorker(request)
  } catch (cause) {
    throw new EnvironmentFailure(`the report ${file} cannot be written: ${systemReasonOf(cause)}`, cause)
  }
}

function renderInWorker(request: PageRequest): Promise<number> {
  const worker = new Worker(bundlePath('report.js'), { workerData: request, name: 'report', execArgv: [] })
  return new Promise((resolve, reject) => {
    worker.once('message', (bytes: number) => resolve(bytes))
    worker.once('error', reject)
    worker.once('exit', (code) => reject(new Error(`the thread that draws it ended with ${code}`)))
  })
}
