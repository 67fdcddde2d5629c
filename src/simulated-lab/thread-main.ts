/** A worker thread that runs jobs on one simulated computer, which it restarts between them. `thread-pool.ts` is its other end. */
import { parentPort } from 'node:worker_threads'
import { tuneV8ForSeeds } from '../sim/runner/v8-settings.ts'
import { ComputerFailure } from '../simulated-host/computer.ts'
import { messageOf } from '../util/error-message.ts'
import { boot, type SimulatedLab } from './boot.ts'
import type { FromThread, Job, JobEnd, ToThread } from './thread-messages.ts'

const post = (message: FromThread): void => parentPort?.postMessage(message)
let abort = new AbortController()
let booted: SimulatedLab | null = null

async function run(job: Job, signal: AbortSignal): Promise<JobEnd> {
  const { timing, patience } = job
  if (booted === null) booted = boot({ timing, patience, pace: 'fast' })
  else await booted.restart({ timing, patience })
  const { computer, guest, folders, stop, canRestart } = booted
  try {
    const value = await computer.run<unknown>(() => {
      if ('lab' in job) return guest.runLab(job.lab, (event) => post({ type: 'event', event }), signal)
      return 'attacks' in job ? guest.replayAttacks(job.attacks, signal) : guest.runSubmission(job.submission, signal)
    })
    stop()
    return { type: 'done', value, isReusable: canRestart() }
  } catch (error) {
    stop()
    return { type: 'stopped', why: messageOf(error), isCrash: !(error instanceof ComputerFailure) || error.code === 'crash', folders }
  }
}

tuneV8ForSeeds()
parentPort?.on('message', async (message: ToThread) => {
  if (message === 'abort') return abort.abort()
  abort = new AbortController()
  post(await run(message, abort.signal))
})
