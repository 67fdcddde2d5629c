/** Runs simulated labs in worker threads, so that `--jobs` uses several cores, and ctrl-C can end any computation. */
import { Worker } from 'node:worker_threads'
import { releaseRunFolder } from '../lab/run/recording/run-folder.ts'
import type { AttackReplayer, ReplayResult } from '../marking/attacks/attack-replay.ts'
import type { SubmissionRunner, SubmissionRunResult } from '../marking/runs/run-in-one-mode.ts'
import { DEFAULT_TIMING, timingFrom } from '../protocol/timing-seed.ts'
import type { RunEvent } from '../report/result.ts'
import type { LabTaskOutcome, SimulatedLabRunner } from '../runner/lab-task.ts'
import { SEED_WORKER_HEAP } from '../sim/runner/v8-settings.ts'
import { bundlePath } from '../util/io/bundle-paths.ts'
import type { FromThread, Job, JobEnd, ToThread } from './thread-messages.ts'

/** How long an interrupted lab gets to close its run folder before its thread is terminated. */
const ABORT_GRACE_MS = 2_000

/** The value of `userCode` for a job that runs only Splitbrain's own code. */
const NO_USER_CODE = ''

/** The threads that wait for a job, each with the user's code that it has run. */
const idle = new Map<Worker, string>()

function startThread(): Worker {
  const worker = new Worker(bundlePath('simulated.js'), { name: 'simulated', execArgv: [], resourceLimits: SEED_WORKER_HEAP })
  // A thread's error is reported by the job that it runs, and an idle one is replaced.
  worker.on('error', () => {}).on('exit', () => idle.delete(worker))
  return worker
}

/** The loader cannot see every trace that a user's code leaves in a thread, so only the same code follows it there. */
function takeThread(userCode: string): Worker {
  const [fitting] = [...idle].findLast(([, code]) => code === userCode) ?? []
  if (fitting !== undefined) {
    idle.delete(fitting)
    return fitting
  }
  // Otherwise each protocol file of a run would leave a thread behind.
  const [unfit] = [...idle].find(([, code]) => code !== NO_USER_CODE) ?? []
  if (unfit !== undefined) {
    idle.delete(unfit)
    void unfit.terminate()
  }
  return startThread()
}

function runJob(job: Job, userCode: string, onEvent: (event: RunEvent) => void, signal: AbortSignal): Promise<JobEnd> {
  const worker = takeThread(userCode)
  const send = (message: ToThread): void => worker.postMessage(message)
  return new Promise((resolve) => {
    let grace: NodeJS.Timeout | undefined
    const end = (result: JobEnd): void => {
      clearTimeout(grace)
      signal.removeEventListener('abort', onAbort)
      worker.off('message', onMessage).off('error', onError).unref()
      if (result.type === 'done' && result.isReusable) idle.set(worker, userCode)
      else void worker.terminate()
      resolve(result)
    }
    const onMessage = (message: FromThread): void => (message.type === 'event' ? onEvent(message.event) : end(message))
    const onError = ({ message: why }: Error): void => end({ type: 'stopped', why, isCrash: true, folders: [] })
    const onAbort = (): void => {
      send('abort')
      grace = setTimeout(() => end({ type: 'stopped', why: 'it was interrupted', isCrash: false, folders: [] }), ABORT_GRACE_MS)
    }
    worker.on('message', onMessage).on('error', onError).ref()
    send(job)
    if (signal.aborted) onAbort()
    else signal.addEventListener('abort', onAbort, { once: true })
  })
}

export const runSimulatedLab: SimulatedLabRunner = async (lab, timing, report, signal) => {
  const files = lab.protocols.filter((handle) => typeof handle !== 'string')
  const userCode = files.length === 0 ? NO_USER_CODE : JSON.stringify(files)
  const end = await runJob({ lab, timing, patience: lab.options.patience }, userCode, report, signal)
  return end.type === 'done' ? (end.value as LabTaskOutcome) : end
}

/** Rejects if the computer has had to stop. */
async function runMarkingJob<Result>(job: Job, signal: AbortSignal): Promise<Result> {
  const end = await runJob(job, NO_USER_CODE, () => {}, signal)
  if (end.type === 'done') return end.value as Result
  for (const folder of end.folders) releaseRunFolder(folder)
  throw new Error(end.why)
}

/** A submission's timing is its seed, so that each seed tries another one. */
export const runSimulatedSubmission: SubmissionRunner = (submission, signal) =>
  runMarkingJob<SubmissionRunResult>({ submission, timing: timingFrom(Number(submission.seed)), patience: submission.patience }, signal)

export const replaySimulatedAttacks: AttackReplayer = (attacks, signal) =>
  runMarkingJob<ReplayResult>({ attacks, timing: DEFAULT_TIMING, patience: 1 }, signal)
