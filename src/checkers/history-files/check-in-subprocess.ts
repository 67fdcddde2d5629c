/** Checks a history in a subprocess, so that running out of memory yields `unknown`. A worker thread could abort the whole process. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { open } from 'node:fs/promises'
import type { Readable } from 'node:stream'
import { getHeapStatistics } from 'node:v8'
import { BadHistory, unreadableHistoryError } from '../../history/bad-history-error.ts'
import { bundlePath } from '../../util/io/bundle-paths.ts'
import type { FileVerdict } from './file-verdict.ts'
import type { ModelOptions } from './model-options.ts'
import type { CheckSubprocessResult } from './subprocess-main.ts'

/** Matches V8's out-of-memory messages and the RangeErrors of collections at their size limits. */
const OUT_OF_MEMORY =
  /out of memory|allocation failed|invalid (?:table|array|string) (?:size|length)|invalid size error|(?:Map|Set) maximum size/i
const STOP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

/** Checks `history`, a path or a stream, in a child process. Rejects with BadHistory if the history cannot be read. */
export async function checkInSubprocess(history: string | Readable, model: string, options: ModelOptions = {}): Promise<FileVerdict> {
  if (typeof history !== 'string') {
    const child = spawnChecker('pipe', 'standard input', model, options)
    // Ignore EPIPE: the child stops reading at the first malformed line.
    if (child.stdin !== null) history.pipe(child.stdin).on('error', () => {})
    return verdictOf(child, history)
  }
  // Open the file in the parent, because a path such as /dev/fd/63 means something else in the child.
  await using file = await open(history).catch((cause) => Promise.reject(unreadableHistoryError(history, cause)))
  return await verdictOf(spawnChecker(file.fd, history, model, options))
}

function spawnChecker(input: number | 'pipe', name: string, model: string, options: ModelOptions): ChildProcess {
  const heapFlags = process.execArgv.filter((flag) => /^--max[-_]/.test(flag))
  // Enlarge V8's young generation: nearly all of the parser's allocations survive, and would be copied many times.
  return spawn(
    process.execPath,
    ['--min-semi-space-size=16', ...heapFlags, bundlePath('check-file.js'), model, name, String(process.pid), JSON.stringify(options)],
    {
      stdio: [input, 'ignore', 'pipe', 'ipc'],
    },
  )
}

async function verdictOf(child: ChildProcess, input?: Readable): Promise<FileVerdict> {
  let result = null as CheckSubprocessResult | null
  let stderr = ''
  child.on('message', (message) => (result = message as CheckSubprocessResult))
  child.stderr?.on('data', (chunk) => (stderr += chunk))
  // On a signal, kill the child so that it exits before this process. If this process gets SIGKILL, the child exits by itself.
  const stop = (signal: NodeJS.Signals): void => {
    child.kill('SIGKILL')
    process.kill(process.pid, signal)
  }
  for (const signal of STOP_SIGNALS) process.once(signal, stop)
  input?.once('error', (error) => child.emit('error', error))
  try {
    const [code, signal] = await once(child, 'close')
    if (result !== null && 'verdict' in result) return result.verdict
    if (result !== null && 'badHistory' in result)
      throw new BadHistory(result.badHistory.line, result.badHistory.why, result.badHistory.file)
    if (OUT_OF_MEMORY.test(result?.error ?? stderr)) return unknownVerdict(outOfMemoryMessage())
    if (signal === 'SIGKILL')
      return unknownVerdict('the check was killed, most likely because the machine ran out of memory. Check fewer operations at a time')
    throw new Error(result?.error ?? `the check ended without a verdict (${signal ?? `exit code ${code}`}) ${stderr}`.trim())
  } finally {
    for (const signal of STOP_SIGNALS) process.off(signal, stop)
    child.kill('SIGKILL')
  }
}

function outOfMemoryMessage(): string {
  const limitMb = Math.round(getHeapStatistics().heap_size_limit / 2 ** 20)
  return (
    `the check ran out of memory at about ${limitMb} MB. Check fewer operations at a time, or allow more: ` +
    `NODE_OPTIONS=--max-old-space-size=${2 ** Math.ceil(Math.log2(limitMb * 1.5))}`
  )
}

function unknownVerdict(why: string): FileVerdict {
  return { verdict: 'unknown', why, witness: [], operations: 0, open: 0 }
}
