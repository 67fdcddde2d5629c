/** Judges a history file in a worker thread, so that clients, probe and screen go on meanwhile. */
import { Worker } from 'node:worker_threads'
import type { Verdict } from '../../check/types.ts'
import type { CheckRequest, CheckWord } from '../../check/worker.ts'
import { bundlePath } from '../../host/bundles.ts'

/** Beyond the time of the check itself: to begin, to read the history, and to end by itself. */
const SLACK_MS = 10_000
/** To start a thread costs about 60 ms of processor time, and most checks cost far less. So one that has answered waits this long for the next. */
const SPARE_MS = 10_000
/** A thread that judged for longer may hold much memory. It ends. */
const QUICK_MS = 200

let spare: { readonly worker: Worker; readonly timer: NodeJS.Timeout } | null = null

/** Not every checker watches the time, and none its memory: a thread that is late is ended, and one that broke has said nothing. Both are `unknown`. `begun`: the thread has started. */
export function checkInThread(request: CheckRequest, begun: () => void = () => {}): Promise<Verdict> {
  const { checker, limits } = request
  const worker = takeSpare() ?? newThread()
  return new Promise((resolve) => {
    let begunMs = performance.now()
    const end = (verdict: Verdict, isReusable: boolean): void => {
      clearTimeout(timer)
      worker.off('message', hear).off('error', broke).off('exit', ended)
      if (isReusable && spare === null) keep(worker)
      else void worker.terminate()
      resolve(verdict)
    }
    const undecided = (why: string): void => end({ verdict: 'unknown', why, witness: [], operations: 0, open: 0 }, false)
    const broke = (error: Error): void => undecided(`${checker} broke: ${error.message}`)
    const ended = (code: number): void => undecided(`${checker} ended with ${code} and no verdict`)
    const hear = (word: CheckWord): void => {
      if (word !== 'begun') {
        end(word, performance.now() - begunMs < QUICK_MS)
        return
      }
      begunMs = performance.now()
      begun()
    }
    const timer = setTimeout(() => undecided(`${checker} did not end within ${limits.timeMs / 1000} s`), limits.timeMs + SLACK_MS)
    timer.unref()
    worker.on('message', hear).on('error', broke).on('exit', ended)
    worker.postMessage(request)
  })
}

function newThread(): Worker {
  const worker = new Worker(bundlePath('check.js'), { name: 'check', execArgv: [] })
  // While nobody waits for its word, it keeps no program alive, and its error ends none.
  worker.unref()
  worker.on('error', () => {})
  worker.on('exit', () => {
    if (spare?.worker === worker) takeSpare()
  })
  return worker
}

function keep(worker: Worker): void {
  spare = { worker, timer: setTimeout(() => void takeSpare()?.terminate(), SPARE_MS).unref() }
}

function takeSpare(): Worker | null {
  if (spare === null) return null
  const { worker, timer } = spare
  clearTimeout(timer)
  spare = null
  return worker
}
