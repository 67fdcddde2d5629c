/** The check `read-recovers`: every running copy of the application answers the read again, without a restart. */

import { appIds } from '../../application/app-spec.ts'
import type { Verdict } from '../../checkers/checker.ts'
import { valid } from '../../checkers/judgement.ts'
import { nothingJudged, withNotes } from '../../checkers/scope.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { HttpWorkload } from '../../protocol/mode.ts'
import type { CommandScope } from '../context/command-context.ts'
import { LIFECYCLE_KINDS } from '../run/application/app-supervisor.ts'
import { describeReadOutage, type ReadOutage } from '../run/application/read-record.ts'
import { type CommandOutcome, Refusal } from '../run/command-outcome.ts'
import { httpServersOf } from '../run/http-servers.ts'
import type { Run } from '../run/run.ts'
import { clearMemory, isFreshlyRestarted, mayAnswerFromMemory } from './application-memory.ts'
import { describeFailure, type Round } from './listing-reader.ts'
import { awaitReadRecovery, isDatabaseAvailable, isReadOfApplication, liveCopiesOf, probeRestartedSuspects } from './read-probe.ts'

export async function judgeReadRecovery(run: Run, workload: HttpWorkload): Promise<Verdict> {
  const { reads } = run.application.state
  if (reads.unrecovered !== undefined) return notRecovered(reads.unrecovered)
  // A command runs once, and needs no running copy.
  const copies = isReadOfApplication(workload)
    ? liveCopiesOf(run, workload)
    : httpServersOf(run, workload)
        .slice(0, 1)
        .map(({ id }) => id)
  const failures = await awaitReadRecovery(run, workload, copies)
  if (reads.suspects.length > 0 && mayAnswerFromMemory(run, workload) && (await clearMemory(run, workload)) === null)
    await probeRestartedSuspects(run, workload)
  if (reads.unrecovered !== undefined) return notRecovered(reads.unrecovered)
  const texts = [...failures].map(([copy, failure]) => describeFailure(copy, failure))
  const answering = copies.filter((copy) => !failures.has(copy))
  if (answering.length === 0) return nothingJudged(`the read got no usable answer: ${texts.join('; ') || 'no copy is running'}`)
  const counts = { operations: answering.length, open: 0, evidence: { observations: answering.length, lastNs: run.clock.nowNs() } }
  return withNotes({ ...valid(`${answering.join(' ')} answered the read`), ...counts }, texts)
}

function notRecovered(outage: ReadOutage): Verdict {
  const advice = 'The read must replace a broken connection by itself, without a restart of the application'
  return { verdict: 'invalid', why: `${describeReadOutage(outage)}. ${advice}`, witness: [], operations: 1, open: 0 }
}

/** Judges the copies that have not answered a check's reads, before the check restarts them. Returns whether one of them has answered now. */
export async function judgeUnansweredCopies(run: Run, workload: HttpWorkload, { listed, failed }: Round): Promise<boolean> {
  for (const copy of listed.keys()) run.application.state.reads.noteAnswer(copy, run.faults())
  if (run.injected.lastFault === null || run.load.running || isFreshlyRestarted(run) || !(await canJudge(run, workload))) return false
  const copies = liveCopiesOf(run, workload).filter((copy) => !listed.has(copy))
  const failures = await awaitReadRecovery(run, workload, copies)
  return copies.some((copy) => failed.has(copy) && !failures.has(copy))
}

/** Judges the running copies among `ids`, and then calls `stop`, which kills or restarts them. */
export async function stopAfterJudgingRead(
  { run, signal }: CommandScope,
  workload: HttpWorkload,
  ids: readonly EndpointId[],
  stop: () => Promise<CommandOutcome>,
): Promise<CommandOutcome> {
  const copies = liveCopiesOf(run, workload).filter((copy) => ids.includes(copy))
  if (copies.length === 0 || !(await hasDisturbedConnections(run)) || !(await canJudge(run, workload))) return stop()
  await awaitReadRecovery(run, workload, copies, AbortSignal.any([signal, run.ending]))
  if (signal.aborted) throw new Refusal('the command was cancelled while it waited for the application to answer the read')
  const outcome = await stop()
  await probeRestartedSuspects(run, workload)
  return outcome
}

async function canJudge(run: Run, workload: HttpWorkload): Promise<boolean> {
  const { reads, areWritesUnserved } = run.application.state
  if (!isReadOfApplication(workload) || reads.unrecovered !== undefined || areWritesUnserved || run.injected.chaos !== null) return false
  return isDatabaseAvailable(run)
}

/** Whether the run has had a switchover, or a fault other than the end of a copy. */
async function hasDisturbedConnections(run: Run): Promise<boolean> {
  const copies = appIds(run.settings)
  const faults = run.history.recorder.faults()
  if (faults.some(({ kind, nodes }) => !LIFECYCLE_KINDS.includes(kind) || nodes.some((id) => !copies.includes(id)))) return true
  const servers = (await run.driver.applicationRecord?.servers()) ?? []
  return servers.some(({ wasPrimary }) => wasPrimary)
}
