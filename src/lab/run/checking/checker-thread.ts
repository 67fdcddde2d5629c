/** Runs a checker on a history file in a worker thread, so that the clients, the probe and the TUI keep running. */
import { Worker } from 'node:worker_threads'
import type { Verdict } from '../../../checkers/checker.ts'
import type { CheckRequest, CheckWorkerMessage } from '../../../checkers/checker-worker.ts'
import { bundlePath } from '../../../util/io/bundle-paths.ts'
import { perComputer } from '../../../util/per-computer.ts'

/** Limits on a checker's search (time, and configurations explored) when a user or a lab file is waiting for the verdict. */
export const CHECK_LIMITS = { timeMs: 30_000, configurations: 2_000_000 } as const

/** Time allowed beyond the checker's own limit, for the worker to start, read the history and finish. */
const SLACK_MS = 10_000
/** Starting a worker costs about 60 ms of CPU, far more than most checks, so an idle one is kept this long for reuse. */
const IDLE_WORKER_MS = 10_000
/** A worker whose check took longer than this may hold a lot of memory, so it is terminated instead of reused. */
const MAX_REUSABLE_CHECK_MS = 200

const workers = perComputer<{ idle: { readonly worker: Worker; readonly timer: NodeJS.Timeout } | null }>(() => ({ idle: null }))

/**
 * Runs a check in a worker thread. The verdict is `unknown` if the worker fails or times out, which can happen because some checkers have
 * no time limit and none has a memory limit.
 */
export function checkInThread(request: CheckRequest, onStart: () => void = () => {}): Promise<Verdict> {
  const { checker, limits } = request
  const worker = takeIdleWorker() ?? newThread()
  return new Promise((resolve) => {
    let startedMs = performance.now()
    const end = (verdict: Verdict, isReusable: boolean): void => {
      clearTimeout(timer)
      worker.off('message', onMessage).off('error', onError).off('exit', onExit)
      if (isReusable && workers.idle === null) keepIdle(worker)
      else void worker.terminate()
      resolve(verdict)
    }
    const undecided = (why: string): void => end({ verdict: 'unknown', why, witness: [], operations: 0, open: 0 }, false)
    const onError = (error: Error): void => undecided(`the check "${checker}" crashed: ${error.message}`)
    const onExit = (code: number): void => undecided(`the check "${checker}" exited with code ${code} before it gave a verdict`)
    const onMessage = (message: CheckWorkerMessage): void => {
      if (message !== 'begun') {
        end(message, performance.now() - startedMs < MAX_REUSABLE_CHECK_MS)
        return
      }
      startedMs = performance.now()
      onStart()
    }
    const timer = setTimeout(
      () => undecided(`the check "${checker}" did not end within ${limits.timeMs / 1000} s`),
      limits.timeMs + SLACK_MS,
    )
    timer.unref()
    worker.on('message', onMessage).on('error', onError).on('exit', onExit)
    worker.postMessage(request)
  })
}

function newThread(): Worker {
  const worker = new Worker(bundlePath('check.cjs'), { name: 'check', execArgv: [] })
  // An idle worker must not keep the process alive, or crash it with an error.
  worker.unref()
  worker.on('error', () => {})
  worker.on('exit', () => {
    if (workers.idle?.worker === worker) takeIdleWorker()
  })
  return worker
}

function keepIdle(worker: Worker): void {
  workers.idle = { worker, timer: setTimeout(endIdleChecker, IDLE_WORKER_MS).unref() }
}

export function endIdleChecker(): void {
  void takeIdleWorker()?.terminate()
}

function takeIdleWorker(): Worker | null {
  if (workers.idle === null) return null
  const { worker, timer } = workers.idle
  clearTimeout(timer)
  workers.idle = null
  return worker
}
