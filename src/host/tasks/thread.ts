/** The thread in which the functions of a job run, one task after the other. Whatever they do wrong ends as the failure of the task. */
import { writeSync } from 'node:fs'
import { register } from 'node:module'
import { pathToFileURL } from 'node:url'
import { format } from 'node:util'
import { parentPort } from 'node:worker_threads'
import { findBuiltIn } from '../../modes/mapreduce/functions.ts'
import type { Outcome } from '../../modes/mapreduce/worker.ts'
import { bundlePath } from '../bundles.ts'
import { doTask, type FileTask } from './do-task.ts'
import { explain, whereThrown } from './locate.ts'
import { shownPath } from './user-files.ts'

let hasHooks = false
/** Rejects once the user's code has failed outside a call of map or reduce, for example in a timer. Every task from then on fails with it. */
let abort: (error: Error) => void = () => undefined
const aborted = new Promise<never>((_, reject) => {
  abort = reject
})
aborted.catch(() => undefined)
process.on('uncaughtException', (error) => abort(new Error(explain(error, whereThrown(error)))))
process.exit = () => {
  throw new Error('process.exit() cannot end a job: return from the function, or throw an error')
}

// A thread's console queues its output until the thread is idle. That would fill the memory, and be lost when the job fails.
for (const level of ['log', 'info', 'debug', 'warn', 'error'] as const)
  console[level] = (...items: unknown[]) => void writeSync(2, `${format(...items)}\n`)

parentPort?.on('message', async (task: FileTask) => {
  // With the port unreferenced, the event loop runs empty if the task awaits a promise that nothing can settle.
  const stuck = (): void => abort(new Error(`${shownPath(task.terms.functions)} waits for a promise that is never resolved`))
  process.once('beforeExit', stuck)
  parentPort?.unref()
  const outcome = await outcomeOf(task)
  process.off('beforeExit', stuck)
  parentPort?.ref()
  parentPort?.postMessage(outcome)
})

async function outcomeOf(task: FileTask): Promise<Outcome> {
  try {
    if (!hasHooks && findBuiltIn(task.terms.functions) === undefined) {
      register(pathToFileURL(bundlePath('import-hooks.js')))
      hasHooks = true
    }
    return { output: await Promise.race([aborted, doTask(task)]), failure: null }
  } catch (error) {
    const { kind, number } = task.order
    const why = error instanceof Error ? error.message : String(error)
    // Only map and reduce tasks are the user's, so only they are named.
    return { output: null, failure: kind === 'map' || kind === 'reduce' ? `${kind} ${number}: ${why}` : why }
  }
}
