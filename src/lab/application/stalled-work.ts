/** Recognises a stalled worker: acknowledged writes that the read lists only once the application has been restarted. */
import { listedWrites, stalledUntilRestart } from '../../checkers/application/listed-writes.ts'
import { nothingJudged } from '../../checkers/scope.ts'
import { NOTHING_LOST, READ, READ_RECOVERS, WORK_COMPLETES } from '../../models/id-workload.ts'
import type { HttpWorkload } from '../../protocol/mode.ts'
import type { Run } from '../run/run.ts'
import type { Round } from './listing-reader.ts'

/**
 * Yields the checks, and then those for which the reads of `nothing-lost` have come upon a finding: `work-completes` for a stall or a
 * possible one, and `read-recovers` for a read that has not recovered.
 */
export function* withStallCheck(run: Run, names: readonly string[]): Generator<string> {
  yield* names
  if (!names.includes(NOTHING_LOST)) return
  const { stall, reads } = run.application.state
  if (!names.includes(WORK_COMPLETES) && stall !== undefined) yield WORK_COMPLETES
  if (!names.includes(READ_RECOVERS) && reads.unrecovered !== undefined) yield READ_RECOVERS
}

interface ReadsAroundRestart {
  /** The ids that were missing before the restart. */
  readonly unlisted: readonly string[]
  readonly before: Round
  readonly after: Round
}

export function noteStall(run: Run, { read, hasWorker }: HttpWorkload, { unlisted, before, after }: ReadsAroundRestart): void {
  if (hasWorker === false) return
  const [earlier, later] = [idsOf(before), idsOf(after)]
  const resumed = new Set(unlisted.filter((id) => later.has(id)))
  // A list that has also dropped ids may be one page, in another order.
  if (resumed.size === 0 || [...earlier].some((id) => !later.has(id)) || run.application.state.stall?.verdict === 'invalid') return
  const history = run.history.settle()
  const writes = listedWrites(history)
  const stalled = writes.filter(({ id }) => resumed.has(id))
  // A cache that was filled at the start, or by an earlier read, would give the same answers.
  const newestListedNs = writes.findLast(({ id }) => earlier.has(id))?.write.invoke.time
  const stalledNs = stalled[0]?.write.completion?.time ?? 0
  const couldFillCache = (at: number): boolean =>
    history.fAt(at) === READ && history.timeAt(at) > (newestListedNs ?? 0) && history.timeAt(at) < stalledNs
  const mayBeCached =
    hasWorker !== true && read?.needsRestart === true && (newestListedNs === undefined || history.count('invoke', couldFillCache) > 0)
  run.application.state.stall = mayBeCached
    ? nothingJudged(MAY_BE_CACHED)
    : stalledUntilRestart(stalled, writes, (read?.catchUpMs ?? 0) * run.options.patience)
}

const MAY_BE_CACHED =
  'the read listed some writes only after a restart of the application, so it has a cache, or a worker has stalled. If a write adds a job, add "worker: true" to the application, and otherwise "worker: false"'

function idsOf({ listed }: Round): ReadonlySet<string> {
  return new Set([...listed.values()].flat())
}
