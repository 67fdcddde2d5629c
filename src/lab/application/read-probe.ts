/**
 * Tests whether the copies of an application answer the read at all, whatever it lists. The load sends only writes, and a restart renews
 * the connections of the read. So a copy is probed before anything restarts it.
 */
import { idOf } from '../../checkers/application/listed-writes.ts'
import { READ, UNUSABLE, UNWRITTEN_ID } from '../../models/id-workload.ts'
import type { EndpointId, OperationResult } from '../../protocol/machine.ts'
import type { HttpWorkload } from '../../protocol/mode.ts'
import { announceWait } from '../checks/final-reads.ts'
import { httpServersOf } from '../run/http-servers.ts'
import type { Run } from '../run/run.ts'
import { acknowledgedWrites } from './database-use.ts'
import { describeFailure, POLL_MS, sendRead } from './listing-reader.ts'

/** The failover suite gives the writes the same time. */
const RECOVERY_MS = 20_000
/** How long a copy that has just become ready may fail the read. */
const WARM_UP_MS = 2_000
/** These failures say nothing about the database: a read that does not fit its description, a lost login, and a rate limit. */
const UNRELATED_CODES = [UNUSABLE, 'http-401', 'http-403', 'http-429']

export function liveCopiesOf(run: Run, workload: HttpWorkload): readonly EndpointId[] {
  return httpServersOf(run, workload).flatMap(({ id, state }) => (state === 'live' ? [id] : []))
}

/** Whether the application itself answers the read. A command opens its own connection each time. */
export function isReadOfApplication({ isApplication, read }: HttpWorkload): boolean {
  return isApplication && read !== null && !('command' in read.source)
}

/** Whether the copies can reach the database, so that a failing read is the application's doing. */
export async function isDatabaseAvailable(run: Run): Promise<boolean> {
  const servers = (await run.driver.applicationRecord?.servers()) ?? []
  return servers.some(({ isPrimary, isSilent }) => isPrimary && !isSilent) || (run.faults().length === 0 && run.health.healthy)
}

/** Repeats the read at each copy until it answers, or its time to recover is over. Records each outage, and returns the last failures. */
export async function awaitReadRecovery(
  run: Run,
  workload: HttpWorkload,
  copies: readonly EndpointId[],
  signal = run.ending,
): Promise<ReadonlyMap<EndpointId, OperationResult>> {
  const { reads } = run.application.state
  const [fromNs, faults, faultCount] = [run.clock.nowNs(), run.faults(), run.history.recorder.faults().length]
  const wasAvailable = await isDatabaseAvailable(run)
  const failures = await probeAll(run, workload, copies, RECOVERY_MS, signal)
  const isUndisturbed = wasAvailable && run.history.recorder.faults().length === faultCount && !signal.aborted
  if (!isUndisturbed || !isReadOfApplication(workload) || run.application.state.areWritesUnserved) return failures
  const history = run.history.settle()
  for (const [copy, failure] of failures) {
    if (UNRELATED_CODES.includes(failure.code ?? '')) continue
    const typedReads = history.count('ok', (at) => history.fAt(at) === READ && history.eventAt(at).node === copy)
    const error = failure.code === 'timeout' ? null : describeFailure(copy, failure)
    reads.noteOutage({ copy, error, fromNs, toNs: run.clock.nowNs(), faults }, reads.hasAnswered(copy) || typedReads > 0)
  }
  return failures
}

/** Call it after a restart. A copy that answers now proves that its read had not recovered by itself. */
export async function probeRestartedSuspects(run: Run, workload: HttpWorkload): Promise<void> {
  const suspects = liveCopiesOf(run, workload).filter((copy) => run.application.state.reads.suspects.includes(copy))
  await probeAll(run, workload, suspects, WARM_UP_MS, run.ending)
}

/**
 * Call it before the first fault. A listing that may come from a cache is left alone, since its old answer would later look like a stall
 * or a loss. The restart before the last read shows whether that read works.
 */
export async function probeBeforeFaults(run: Run, workload: HttpWorkload): Promise<void> {
  const mayFillCache = workload.read?.hasId === false && workload.read.needsRestart
  if (isReadOfApplication(workload) && !mayFillCache) await probeAll(run, workload, liveCopiesOf(run, workload), 0, run.ending)
}

async function probeAll(run: Run, workload: HttpWorkload, copies: readonly EndpointId[], limitMs: number, signal: AbortSignal) {
  const endMs = run.clock.nowMs() + limitMs * run.options.patience
  const failures = new Map<EndpointId, OperationResult>()
  // A cache may hold a written id, and a filter may rule out an unwritten one, so a read by id asks for both.
  const keys = workload.read?.hasId === true ? [UNWRITTEN_ID, ...acknowledgedWrites(run).slice(0, 1).map(idOf)] : ['']
  const probe = async (copy: EndpointId, reader: number): Promise<void> => {
    let failure = await firstFailure(run, copy, keys, reader)
    const canRetry = (): boolean => failure !== null && failure.code !== UNUSABLE && run.clock.nowMs() < endMs && !signal.aborted
    if (canRetry()) announceWait(run, `${copy} to answer the read`)
    while (canRetry()) {
      await run.clock.delay(POLL_MS, signal)
      failure = await firstFailure(run, copy, keys, reader)
    }
    if (failure === null) run.application.state.reads.noteAnswer(copy, run.faults())
    else failures.set(copy, failure)
  }
  await Promise.all(copies.map(probe))
  return failures
}

async function firstFailure(run: Run, copy: EndpointId, keys: readonly string[], reader: number): Promise<OperationResult | null> {
  for (const key of keys) {
    const result = await sendRead(run, copy, key, reader, false)
    if (result.outcome !== 'ok') return result
  }
  return null
}
