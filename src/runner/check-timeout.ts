/** Limits the time of the final checks. */
import { recoveryMs } from '../lab/checks/recovery/recovery-wait.ts'
import type { Run } from '../lab/run/run.ts'
import type { CheckResult } from '../report/result.ts'
import type { RunClock } from '../util/io/run-clock.ts'

/** The timeout of each check, and of all `always` rules together. A check that reaches a verdict needs far less. */
export const CHECK_TIMEOUT_MS = 180_000

export async function resultsInTime(
  run: Run,
  name: string,
  signal: AbortSignal,
  work: () => Promise<readonly CheckResult[]>,
): Promise<readonly CheckResult[]> {
  if (signal.aborted) return []
  const timeoutMs = CHECK_TIMEOUT_MS * run.options.patience + recoveryMs(run)
  return (await withTimeout(run.clock, timeoutMs, signal, work())) ?? [timedOutResult(name, timeoutMs)]
}

export async function withTimeout<T>(clock: RunClock, ms: number, signal: AbortSignal, work: Promise<T>): Promise<T | null> {
  const done = new AbortController()
  try {
    return await Promise.race([work, clock.delay(ms, AbortSignal.any([signal, done.signal])).then(() => null)])
  } finally {
    done.abort()
  }
}

function timedOutResult(name: string, ms: number): CheckResult {
  return { name, verdict: 'unknown', why: `no verdict within ${ms / 1000} s`, witness: [], operations: 0, open: 0, passed: false }
}
