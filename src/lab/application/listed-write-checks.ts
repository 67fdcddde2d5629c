/** The checks of writes that went over HTTP: `nothing-lost`, `no-duplicates`, `work-completes` and `read-recovers`. */

import { type Evidence, statedEvidence } from '../../checkers/application/evidence.ts'
import { checkNoDuplicates, checkWorkCompletes, checkWritesKept, isLost, listedWrites } from '../../checkers/application/listed-writes.ts'
import type { Verdict } from '../../checkers/checker.ts'
import { withObservation } from '../../checkers/evidence.ts'
import { valid } from '../../checkers/judgement.ts'
import { countsOf } from '../../checkers/operation-helpers.ts'
import { nothingJudged, withLeftOut, withNotes } from '../../checkers/scope.ts'
import { NO_DUPLICATES, NOTHING_LOST, READ_RECOVERS, WORK_COMPLETES } from '../../models/id-workload.ts'
import type { HttpWorkload } from '../../protocol/mode.ts'
import { plural } from '../../util/plural.ts'
import { settle, unknownUntil } from '../checks/final-reads.ts'
import { checkRetryAdvice } from '../checks/mode-checks.ts'
import { nodeDemands } from '../checks/recovery/demands.ts'
import { awaitRecovery, canAwaitRecovery } from '../checks/recovery/recovery-wait.ts'
import type { CheckPolicy } from '../run/check-policy.ts'
import type { TimedVerdict } from '../run/checking/unchecked-operations.ts'
import type { Run } from '../run/run.ts'
import { clearMemory, isFreshlyRestarted, mayAnswerFromMemory, noteStateBeforeRestart } from './application-memory.ts'
import { acknowledgedWrites, leavesNoWork, unusedDatabaseOf } from './database-use.ts'
import { lossCausesOf } from './failover-losses.ts'
import { describeFailure, Reader, type ReadPlan } from './listing-reader.ts'
import { probeRestartedSuspects } from './read-probe.ts'
import { judgeReadRecovery, judgeUnansweredCopies } from './read-recovery.ts'
import { noteStall } from './stalled-work.ts'

const UNCLEAR_LOSS =
  'The lab cannot tell whether replication or the application caused that. Check that the application answers only after the database has, and passes its errors on'

export async function judgeListedWrites(run: Run, workload: HttpWorkload, name: string, policy: CheckPolicy): Promise<TimedVerdict> {
  if (name === READ_RECOVERS && workload.read !== null) return { verdict: await judgeReadRecovery(run, workload), atNs: run.clock.nowNs() }
  const earlier = name === WORK_COMPLETES ? run.application.state.stall : undefined
  const judged = earlier ?? judgeWithoutRead(run, workload, name) ?? (await readAndJudge(run, workload, name, policy))
  const { stall } = run.application.state
  const atNs = run.clock.nowNs()
  // The checkers count the writes. The last read, or the traffic up to now, is evidence too.
  const verdict = judged.verdict === 'valid' ? { ...judged, evidence: withObservation(judged.evidence, atNs) } : judged
  const unused = unusedDatabaseOf(run)
  if (unused !== undefined) return { atNs, verdict: withLeftOut(verdict, [unused]) }
  if (stall === undefined) return { atNs, verdict }
  return { atNs, verdict: name === WORK_COMPLETES ? stall : withNotes(verdict, name === NOTHING_LOST ? [stall.why] : []) }
}

/**
 * A read between two faults could fill a cache, whose old answer would later look like a stall or a loss. So `work-completes` does not
 * read if the traffic shows that no work is left. Under a fault it does, since the read may have a connection of its own that hangs.
 */
function judgeWithoutRead(run: Run, workload: HttpWorkload, name: string): Verdict | undefined {
  const isQuiet = !run.load.running && run.injected.chaos === null && run.faults().length === 0
  if (name !== WORK_COMPLETES || workload.hasWorker === true || !isQuiet || !mayAnswerFromMemory(run, workload) || !leavesNoWork(run))
    return undefined
  const writes = acknowledgedWrites(run)
  return {
    ...valid(`${plural(writes.length, 'acknowledged write')}, each confirmed by the database before its answer; no worker is active`),
    ...countsOf(writes),
  }
}

function judgeWrites(run: Run, { hasWorker = false }: HttpWorkload, name: string, evidence: Evidence): Verdict {
  const writes = listedWrites(run.history.settle())
  if (name === NO_DUPLICATES) return checkNoDuplicates(writes, evidence)
  const causeOf = lossCausesOf(run)
  const causes = writes.filter(isLost).map(({ write }) => causeOf(write))
  const [excused = 0, unclear = 0] = ['replication', 'unclear'].map((wanted) => causes.filter((cause) => cause === wanted).length)
  const judged = writes.filter((listed) => !isLost(listed) || causeOf(listed.write) === 'other')
  const verdict = (name === WORK_COMPLETES ? checkWorkCompletes : checkWritesKept)(judged, evidence, { hasWorker })
  const doubt = `${plural(unclear, 'acknowledged write is', 'acknowledged writes are')} missing after a failover. ${UNCLEAR_LOSS}`
  const notes = excused === 0 ? [] : [`a failover lost ${plural(excused, 'write')}, which app-rpo allows`]
  return withNotes(withLeftOut(verdict, unclear === 0 ? [] : [doubt]), notes)
}

function planReads(run: Run, name: string): ReadPlan {
  const acknowledged = listedWrites(run.history.settle()).filter(({ write }) => write.outcome === 'ok')
  const causeOf = lossCausesOf(run)
  return {
    acknowledged: acknowledged.map(({ id }) => id),
    required: acknowledged.filter(({ write }) => causeOf(write) !== 'replication').map(({ id }) => id),
    // A worker must go on while the old primary is still away. The end of that fault could free it, and hide the stall.
    waits: name === WORK_COMPLETES ? !run.load.running && run.injected.chaos === null : checkRetryAdvice(run) === null,
  }
}

/** Whether a restart could tell a stalled worker from a loss. A worker that has stopped leaves the newest write unfinished. */
function mayHaveStalled(run: Run, { isApplication, hasWorker }: HttpWorkload, plan: ReadPlan, unlisted: readonly string[]): boolean {
  if (!isApplication || hasWorker === false || !plan.waits || unlisted.length === 0 || isFreshlyRestarted(run)) return false
  return hasWorker === true || unlisted.at(-1) === plan.required.at(-1)
}

async function readAndJudge(run: Run, workload: HttpWorkload, name: string, policy: CheckPolicy): Promise<Verdict> {
  if (workload.read === null) return nothingJudged('the workload defines no read request. Add a line such as "read: GET /orders"')
  if (workload.read.hasId && name === NO_DUPLICATES)
    return nothingJudged(
      'cannot find duplicate writes, because the read fetches only one id. Under "read:", give a request that lists all ids',
    )
  const judge = (evidence: Evidence): Verdict => judgeWrites(run, workload, name, evidence)
  const plan = planReads(run, name)
  if (plan.acknowledged.length === 0 && name !== NO_DUPLICATES) return judge(statedEvidence(workload, {}))
  const unsettled = await settle(run)
  if (!workload.isApplication && canAwaitRecovery(run, policy)) await awaitRecovery(run, nodeDemands(run, ['read']), run.clock.nowNs())
  let reader = new Reader(run, workload, plan)
  // The application first finishes its queued work, which a restart could lose or repeat.
  let answers = await reader.awaitFinalAnswers()
  if (await judgeUnansweredCopies(run, workload, answers.round)) answers = await reader.awaitFinalAnswers()
  if (workload.isApplication) await noteStateBeforeRestart(run, answers.round.listed.size > 0 && !('command' in workload.read.source))
  let memory: string | null = null
  const unlisted = reader.unlisted(answers.round)
  const isInDoubt = unlisted.length > 0 || run.application.state.reads.suspects.length > 0
  const needsFreshRead = mayAnswerFromMemory(run, workload) && (name !== WORK_COMPLETES || isInDoubt)
  if (needsFreshRead && answers.isChanging) return nothingJudged('the data was still changing during the last reads')
  if (needsFreshRead || (!answers.isChanging && mayHaveStalled(run, workload, plan, unlisted))) {
    const before = answers.round
    memory = await clearMemory(run, workload)
    run.application.state.unchangedSince = undefined
    reader = new Reader(run, workload, plan)
    answers = await reader.awaitFinalAnswers()
    await probeRestartedSuspects(run, workload)
    if (plan.waits && unsettled === null && memory === null) noteStall(run, workload, { unlisted, before, after: answers.round })
  }
  const { round, isChanging } = answers
  const advice = checkRetryAdvice(run)
  const gaps = [...round.failed].map(([server, result]) => ({ text: describeFailure(server, result), isSilent: result.code === 'timeout' }))
  if (round.listed.size === 0) {
    const why = gaps.map(({ text }) => text).join('; ') || memory || 'no process that can answer the read is running'
    return nothingJudged(`the last read got no usable answer: ${why}${advice === null ? '' : `; ${advice}`}`)
  }
  let verdict = await reader.recordAndJudge(round, judge)
  const early =
    advice ?? (unsettled === null ? (isChanging ? 'the data was still changing during the last reads' : null) : `the lab ${unsettled}`)
  const isMiss = verdict.missed === true || (name !== NO_DUPLICATES && verdict.verdict === 'unknown' && reader.lacksWrites(round))
  if (isMiss && early !== null) verdict = unknownUntil(`a write is missing from a read, but may still arrive: ${early}`, verdict)
  else if (verdict.verdict === 'unknown' && advice !== null) verdict = { ...verdict, why: `${verdict.why}; ${advice}` }
  else if (early !== null && advice === null) verdict = withLeftOut(verdict, [`the last reads may have come too early: ${early}`])
  const texts = (isLeftOut: boolean): string[] =>
    gaps.filter(({ isSilent }) => (isSilent && advice === null) === isLeftOut).map(({ text }) => `the last read failed: ${text}`)
  return withNotes(withLeftOut(verdict, [...texts(true), ...(memory === null ? [] : [memory])]), texts(false))
}
