/** The worker thread that runs a job's functions, one task at a time. Any error in user code becomes a task failure. */
import { writeSync } from 'node:fs'
import { registerHooks } from 'node:module'
import { format } from 'node:util'
import { parentPort } from 'node:worker_threads'
import { messageOf } from '../../../util/error-message.ts'
import { displayPath } from '../../../util/io/user-script-files.ts'
import { findBuiltInJob } from '../mapreduce/map-reduce-functions.ts'
import type { TaskOutcome } from '../mapreduce/worker/worker.ts'
import { findThrowSite, formatUserError } from './error-location.ts'
import type { FileTask } from './intermediate-file-paths.ts'
import { executeTask } from './task-execution.ts'

let hasHooks = false
/** Fails the current task and all later ones. Called when user code throws outside a call of map or reduce, for example in a timer. */
let abort: (error: Error) => void = () => undefined
const aborted = new Promise<never>((_, reject) => {
  abort = reject
})
aborted.catch(() => undefined)
process.on('uncaughtException', (error) => abort(new Error(formatUserError(error, findThrowSite(error)))))
process.exit = () => {
  throw new Error('process.exit() cannot end a job: return from the function, or throw an error')
}

// Make console output synchronous. By default a worker thread buffers it until the thread is idle, which fills memory and loses the output
// on failure.
for (const level of ['log', 'info', 'debug', 'warn', 'error'] as const)
  console[level] = (...items: unknown[]) => void writeSync(2, `${format(...items)}\n`)

parentPort?.on('message', async (task: FileTask) => {
  // Detect user code that awaits a promise that can never settle. The port is unreferenced during the task, so the event loop then runs
  // empty and Node emits `beforeExit`.
  const onStuck = (): void => abort(new Error(`${displayPath(task.terms.functions)} waits for a promise that is never resolved`))
  process.once('beforeExit', onStuck)
  parentPort?.unref()
  const outcome = await runTask(task)
  process.off('beforeExit', onStuck)
  parentPort?.ref()
  parentPort?.postMessage(outcome)
})

async function runTask(task: FileTask): Promise<TaskOutcome> {
  try {
    if (!hasHooks && findBuiltInJob(task.terms.functions) === undefined) {
      const { load, resolve } = await import('./import-hooks.ts')
      registerHooks({ load, resolve })
      hasHooks = true
    }
    return { output: await Promise.race([aborted, executeTask(task)]), failure: null }
  } catch (error) {
    const { kind, number } = task.order
    const why = messageOf(error)
    // Only map and reduce tasks run user code, so only their errors name the task.
    return { output: null, failure: kind === 'map' || kind === 'reduce' ? `${kind} ${number}: ${why}` : why }
  }
}
