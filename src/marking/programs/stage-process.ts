/** Runs one stage of one submission in a child process, and says how it ended. */

import { dirname } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import { processStarter } from '../../cluster/process/execa-spawn.ts'
import { bundlePath } from '../../util/io/bundle-paths.ts'
import { parseJsonObject } from '../../util/io/json-lines.ts'
import {
  REPORT_FD,
  type StageFailure,
  type StageJob,
  type StageLimits,
  type StageOptions,
  type StageReport,
} from './stage-messages-and-limits.ts'

/**
 * How a stage ended. `not marked` means that the machine or the key may be at fault, so the student loses no points. `seed` is null if no seed had
 * started.
 */
export type StageOutcome = { readonly result: 'passed' } | ({ readonly result: 'failed' | 'not marked' } & StageFailure)

const INTERRUPTED = { result: 'not marked', cause: 'aborted', why: 'marking was interrupted', seed: null } as const

const STDERR_TAIL_CHARS = 8192

export async function runStage(
  file: string,
  seeds: number,
  limits: StageLimits,
  signal: AbortSignal,
  options: StageOptions = {},
): Promise<StageOutcome> {
  const start = await processStarter()
  if (signal.aborted) return INTERRUPTED
  const job: StageJob = { ...options, file, seeds, limits, parentPid: process.pid }
  // V8's default heap limit depends on the machine. Set it above the watchdog's memory limit, so that the watchdog, whose error is clearer,
  // triggers first.
  const heap = `--max-old-space-size=${limits.memoryMb * 2}`
  const child = start([process.execPath, heap, bundlePath('stage.js'), JSON.stringify(job)], {
    cwd: dirname(file),
    env: {},
    stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
  })
  const stop = (): void => void child.kill('SIGKILL')
  signal.addEventListener('abort', stop)
  let stderr = ''
  child.stderr?.on('data', (chunk) => {
    stderr = `${stderr}${chunk}`.slice(-STDERR_TAIL_CHARS)
  })
  let last = null as StageReport | null
  let seed = null as number | null
  const reports = (child.stdio as readonly unknown[])[REPORT_FD] as Readable | undefined
  if (child.pid !== undefined && reports !== undefined)
    createInterface(reports).on('line', (line) => {
      if (last?.kind === 'limit') return
      last = (parseJsonObject(line) as StageReport | null) ?? last
      if (last?.kind === 'seed') seed = last.seed
    })
  const ended = await child.result
  signal.removeEventListener('abort', stop)

  if (last?.kind === 'passed') return { result: 'passed' }
  if (last?.kind === 'failed') {
    const { kind, ...failure } = last
    const isUndecided = failure.cause === 'undecided' || failure.cause === 'nothing-judged'
    return { ...failure, result: isUndecided ? 'not marked' : kind }
  }
  if (last?.kind === 'limit')
    return { result: last.limit === 'seedWallMs' ? 'not marked' : 'failed', why: exceeded(last.limit, limits), seed }
  if (signal.aborted) return { ...INTERRUPTED, seed }
  if (last === null) return { result: 'not marked', why: `the process that tests this stage did not start: ${ended.code ?? stderr}`, seed }
  if (/out of memory|Fatal JavaScript invalid size/.test(stderr)) return { result: 'failed', why: exceeded('memoryMb', limits), seed }
  if (ended.signal !== undefined)
    return { result: 'not marked', why: `the process that tests this stage was ended by ${ended.signal}`, seed }
  const thrown = /^\w*Error\b.*/m.exec(stderr)?.[0]
  return {
    result: 'failed',
    why: `its process ended with exit code ${ended.exitCode}: ${thrown ?? 'do not use process.exit or await in your code'}`,
    seed,
  }
}

function exceeded(limit: keyof StageLimits, limits: StageLimits): string {
  return {
    seedCpuMs: `the program used more than ${limits.seedCpuMs / 1000} s of CPU time. Look for an endless loop`,
    stageCpuMs: `the stage used more than ${limits.stageCpuMs / 1000} s of CPU time. Send fewer or smaller messages`,
    memoryMb: `the program used more than ${limits.memoryMb} MB of memory`,
    seedWallMs: `the program made no progress for ${limits.seedWallMs / 1000} s: it waits for something, or the machine is overloaded`,
  }[limit]
}
