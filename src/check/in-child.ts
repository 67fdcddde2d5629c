/**
 * Judges a history file in a child process. V8 aborts a process whose heap is full, and a worker thread can take the process with it; only a parent
 * can turn that into the verdict `unknown`.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { open } from 'node:fs/promises'
import type { Readable } from 'node:stream'
import { getHeapStatistics } from 'node:v8'
import { BadHistory, unreadable } from '../history/bad-history.ts'
import { bundlePath } from '../host/bundles.ts'
import type { CheckAnswer } from './child.ts'
import type { Verdict } from './types.ts'

/** What V8 prints when it aborts, and the RangeErrors of collections at their limits. */
const OUT_OF_MEMORY =
  /out of memory|allocation failed|invalid (?:table|array|string) (?:size|length)|invalid size error|(?:Map|Set) maximum size/i
const STOP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

/** `history`: a path, or a stream. Rejects with BadHistory. */
export async function checkInChild(history: string | Readable, model: string): Promise<Verdict> {
  if (typeof history !== 'string') {
    const child = start('pipe', 'standard input', model)
    // The child stops reading at a bad line.
    if (child.stdin !== null) history.pipe(child.stdin).on('error', () => {})
    return verdictOf(child, history)
  }
  // Opened here, since a path such as /dev/fd/63 would mean something else in the child.
  const file = await open(history).catch((cause) => Promise.reject(unreadable(history, cause)))
  try {
    return await verdictOf(start(file.fd, history, model))
  } finally {
    await file.close()
  }
}

function start(input: number | 'pipe', name: string, model: string): ChildProcess {
  const heapFlags = process.execArgv.filter((flag) => /^--max[-_]/.test(flag))
  // Nearly all that the reader allocates stays alive, so a young generation that starts small is copied many times over.
  return spawn(process.execPath, ['--min-semi-space-size=16', ...heapFlags, bundlePath('check-file.js'), model, name], {
    stdio: [input, 'ignore', 'pipe', 'ipc'],
  })
}

async function verdictOf(child: ChildProcess, input?: Readable): Promise<Verdict> {
  let answer = null as CheckAnswer | null
  let stderr = ''
  child.on('message', (message) => (answer = message as CheckAnswer))
  child.stderr?.on('data', (chunk) => (stderr += chunk))
  // A child that is searching would not notice that its parent has gone.
  const stop = (signal: NodeJS.Signals): void => {
    child.kill('SIGKILL')
    process.kill(process.pid, signal)
  }
  for (const signal of STOP_SIGNALS) process.once(signal, stop)
  input?.once('error', (error) => child.emit('error', error))
  try {
    const [code, signal] = await once(child, 'close')
    if (answer !== null && 'verdict' in answer) return answer.verdict
    if (answer !== null && 'badHistory' in answer)
      throw new BadHistory(answer.badHistory.line, answer.badHistory.why, answer.badHistory.file)
    if (OUT_OF_MEMORY.test(answer?.error ?? stderr)) return unknown(heapIsFull())
    if (signal === 'SIGKILL')
      return unknown('the check was killed, most likely because the machine ran out of memory. Check fewer operations at a time')
    throw new Error(answer?.error ?? `the check ended without a verdict (${signal ?? `exit code ${code}`}) ${stderr}`.trim())
  } finally {
    for (const signal of STOP_SIGNALS) process.off(signal, stop)
    child.kill('SIGKILL')
  }
}

function heapIsFull(): string {
  const limitMb = Math.round(getHeapStatistics().heap_size_limit / 2 ** 20)
  return (
    `the check ran out of memory at about ${limitMb} MB. Check fewer operations at a time, or allow more: ` +
    `NODE_OPTIONS=--max-old-space-size=${2 ** Math.ceil(Math.log2(limitMb * 1.5))}`
  )
}

function unknown(why: string): Verdict {
  return { verdict: 'unknown', why, witness: [], operations: 0, open: 0 }
}
