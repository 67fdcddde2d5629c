/** A worker thread that runs each job on a new simulated computer. `thread-pool.ts` is its other end. */
import { parentPort } from 'node:worker_threads'
import { ComputerFailure } from '../simulated-host/computer.ts'
import { messageOf } from '../util/error-message.ts'
import { boot } from './boot.ts'
import type { FromThread, Job, JobEnd, ToThread } from './thread-messages.ts'

const post = (message: FromThread): void => parentPort?.postMessage(message)
let abort = new AbortController()

async function run(job: Job, signal: AbortSignal): Promise<JobEnd> {
  const { computer, guest, folders, stop } = boot({ timing: job.timing, patience: job.patience, pace: 'fast' })
  try {
    const value = await computer.run<unknown>(() => {
      if ('lab' in job) return guest.runLab(job.lab, (event) => post({ type: 'event', event }), signal)
      return 'attacks' in job ? guest.replayAttacks(job.attacks, signal) : guest.runSubmission(job.submission, signal)
    })
    return { type: 'done', value }
  } catch (error) {
    return { type: 'stopped', why: messageOf(error), isCrash: !(error instanceof ComputerFailure) || error.code === 'crash', folders }
  } finally {
    stop()
  }
}

parentPort?.on('message', async (message: ToThread) => {
  if (message === 'abort') return abort.abort()
  abort = new AbortController()
  post(await run(message, abort.signal))
})
