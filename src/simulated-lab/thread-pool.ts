/** Runs simulated labs in worker threads, so that `--jobs` uses several cores, and ctrl-C can end any computation. */
import { Worker } from 'node:worker_threads'
import type { AttackReplayer, ReplayResult } from '../course/marking/attacks/attack-replay.ts'
import type { SubmissionRunner, SubmissionRunResult } from '../course/marking/runs/run-in-one-mode.ts'
import { releaseRunFolder } from '../lab/run/recording/run-folder.ts'
import type { LabTaskOutcome, SimulatedLabRunner } from '../lab/suites/lab-task.ts'
import { DEFAULT_TIMING, timingFrom } from '../protocol/timing-seed.ts'
import type { RunEvent } from '../report/result.ts'
import { bundlePath } from '../util/io/bundle-paths.ts'
import type { FromThread, Job, JobEnd, ToThread } from './thread-messages.ts'

/** How long an interrupted lab gets to close its run folder before its thread is terminated. */
const ABORT_GRACE_MS = 2_000

const idle: Worker[] = []

function startThread(): Worker {
  const worker = new Worker(bundlePath('simulated.js'), { name: 'simulated', execArgv: [] })
  // A thread's error is reported by the job that it runs, and an idle one is replaced.
  worker.on('error', () => {}).on('exit', () => idle.includes(worker) && idle.splice(idle.indexOf(worker), 1))
  return worker
}

/** `isReusable` is false if the job runs a user's code, which may change the built-in objects that the computers of a thread share. */
function runJob(job: Job, isReusable: boolean, onEvent: (event: RunEvent) => void, signal: AbortSignal): Promise<JobEnd> {
  const worker = (isReusable ? idle.pop() : undefined) ?? startThread()
  const send = (message: ToThread): void => worker.postMessage(message)
  return new Promise((resolve) => {
    let grace: NodeJS.Timeout | undefined
    const end = (result: JobEnd): void => {
      clearTimeout(grace)
      signal.removeEventListener('abort', onAbort)
      worker.off('message', onMessage).off('error', onError).unref()
      if (isReusable && result.type === 'done') idle.push(worker)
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
  const isReusable = lab.protocols.every((handle) => typeof handle === 'string')
  const end = await runJob({ lab, timing, patience: lab.options.patience }, isReusable, report, signal)
  return end.type === 'done' ? (end.value as LabTaskOutcome) : end
}

/** Rejects if the computer has had to stop. */
async function runMarkingJob<Result>(job: Job, signal: AbortSignal): Promise<Result> {
  const end = await runJob(job, true, () => {}, signal)
  if (end.type === 'done') return end.value as Result
  for (const folder of end.folders) releaseRunFolder(folder)
  throw new Error(end.why)
}

/** A submission's timing is its seed, so that each seed tries another one. */
export const runSimulatedSubmission: SubmissionRunner = (submission, signal) =>
  runMarkingJob<SubmissionRunResult>({ submission, timing: timingFrom(Number(submission.seed)), patience: submission.patience }, signal)

export const replaySimulatedAttacks: AttackReplayer = (attacks, signal) =>
  runMarkingJob<ReplayResult>({ attacks, timing: DEFAULT_TIMING, patience: 1 }, signal)
