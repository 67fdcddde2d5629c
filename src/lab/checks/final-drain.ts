/** Collects the evidence that only a lab's end permits, because it consumes what the user's clients would get: jobs, and events of watches. */

import type { CheckSpec } from '../../checkers/checker.ts'
import { withLeftOut } from '../../checkers/scope.ts'
import type { CheckPolicy } from '../run/check-policy.ts'
import type { TimedVerdict } from '../run/checking/unchecked-operations.ts'
import type { Run } from '../run/run.ts'
import { announceWait } from './final-reads.ts'
import { drainJobs, unlistedQueues } from './job-drain.ts'
import { drainWatches, laggingWatches } from './watch-drain.ts'

/** `judge` makes the check's final reads, and judges the history. It is called again after a drain. */
export async function judgeWithFinalDrain(
  run: Run,
  { name, drains }: CheckSpec,
  policy: CheckPolicy,
  judge: () => Promise<TimedVerdict>,
): Promise<TimedVerdict> {
  const first = await judge()
  const isWanted = policy === 'final' || (policy === 'closing' && first.verdict.verdict === 'unknown')
  // A violation that the lab has already shown stands. A drain could excuse it, by delivering a job that a `take` had overlooked.
  const isDecided = first.verdict.verdict === 'invalid' && run.record.checked.get(name)?.verdict.verdict === 'invalid'
  const isBusy = run.load.running || run.injected.chaos !== null
  if (drains === undefined || !isWanted || isDecided || isBusy) return first
  const gaps = await (drains === 'queues' ? drainUnlistedQueues(run) : drainLaggingWatches(run))
  if (gaps === null) return first
  const last = await judge()
  // A fault excuses a failed drain, which then only explains a verdict that is `unknown` anyway.
  const isExcused = run.faults().length > 0 && last.verdict.verdict === 'valid'
  return isExcused ? last : { ...last, verdict: withLeftOut(last.verdict, gaps) }
}

/** Returns what the drain has left, or null if none was needed. */
async function drainUnlistedQueues(run: Run): Promise<readonly string[] | null> {
  const queues = unlistedQueues(run.history.settle())
  if (queues.length === 0 || !['take', 'done'].every((f) => run.mode.operations.includes(f))) return null
  announceWait(run, 'the remaining jobs, which it takes and finishes')
  return drainJobs(run, queues)
}

async function drainLaggingWatches(run: Run): Promise<readonly string[] | null> {
  const watches = laggingWatches(run.history.settle())
  return watches.length === 0 ? null : drainWatches(run, watches)
}
