/** Names the mistakes of an application that did not pass a lab, from what the lab saw. It changes no verdict. */
import type { ApplicationExit } from '../../../drivers/driver.ts'
import type { HistoryOperation } from '../../../history/operation-pairing.ts'
import { NO_DUPLICATES, NOTHING_LOST, WORK_COMPLETES } from '../../../models/id-workload.ts'
import { suiteLabel, unexplainedIncidents } from '../../../report/exit-codes.ts'
import { verdictOf } from '../../../report/failover-table.ts'
import { withoutLog } from '../../../report/formats/reporter-phrases.ts'
import type { SuiteResult } from '../../../report/result.ts'
import { plural } from '../../../util/plural.ts'
import { describeReadOutage } from '../../run/application/read-record.ts'
import type { Cause } from './cures.ts'
import type { Evidence } from './evidence.ts'
import { type Finding, wordFinding } from './finding.ts'
import { describeSilence, endsUnserved, explainMissingRecovery, onsetOf, silentServers } from './missing-recovery.ts'

/** How much of the log before and after a single event is quoted. */
const AROUND_NS = 1e9

const UNHANDLED_EVENT = /Unhandled 'error' event|Emitted 'error' event|ERR_UNHANDLED_ERROR/
const CANNOT_CONNECT = /ECONNREFUSED|connection refused|max\w* ?retr|retry (?:time|attempts) exhausted|database system is starting up/i

/** The value of `cure` in a lab that leaves it to the diagnosis. */
const AUTO = 'auto'

/** Adds `diagnoses` to a result, and resolves `cure: auto`. */
export function withDiagnoses(suite: SuiteResult, evidence: Evidence | undefined): SuiteResult {
  const isWanted = evidence !== undefined && ['failed', 'unknown'].includes(suiteLabel(suite))
  const diagnoses = isWanted ? findingsOf(suite, evidence).map((finding) => wordFinding(finding, evidence)) : []
  return { ...suite, ...(suite.cure === AUTO && { cure: diagnoses[0]?.cure ?? '' }), ...(diagnoses.length > 0 && { diagnoses }) }
}

function findingsOf(suite: SuiteResult, evidence: Evidence): readonly Finding[] {
  const { unusedDatabase, endNs } = evidence
  if (unusedDatabase !== undefined) return [{ cause: 'unused-database', seen: unusedDatabase, fromNs: 0, toNs: endNs }]
  const isViolated = (check: string): boolean => verdictOf(suite, check) === 'invalid'
  // A process that has crashed explains the failed writes and the unfinished jobs, and a client without a connection explains the latter.
  const isUnserved = suite.recovered === 'no' || (suiteLabel(suite) === 'failed' && endsUnserved(evidence))
  const service =
    explainCrash(suite, evidence) ??
    (isUnserved ? explainMissingRecovery(evidence) : isViolated(WORK_COMPLETES) ? explainStall(evidence) : null)
  const lost = isViolated(NOTHING_LOST) ? explainLoss(evidence) : null
  const doubled = isViolated(NO_DUPLICATES) ? explainDuplicates(evidence) : null
  return [service, explainDeadRead(evidence), lost, doubled].filter((finding) => finding !== null)
}

function explainCrash(suite: SuiteResult, { crashNs, crash, writes, log }: Evidence): Finding | null {
  const death = unexplainedIncidents(suite).find(({ kind }) => kind === 'death')
  if (crashNs === undefined || death === undefined) return null
  const period = { fromNs: crashNs - AROUND_NS, toNs: crashNs + AROUND_NS }
  const lines = log.filter(({ time }) => time >= period.fromNs && time <= period.toNs).map(({ text }) => text)
  const seen = withoutLog(death.text)
  const write = writes.find(({ outcome, completion }) => outcome !== 'ok' && (completion?.time ?? 0) >= period.fromNs)
  const cause = death.lastFault === undefined || crash === undefined ? 'unexplained' : causeOfCrash(crash, lines)
  return { cause, seen: death.lastFault === undefined ? `before any fault, ${seen}` : seen, write, ...period }
}

function causeOfCrash({ code, error, lastLines }: ApplicationExit, log: readonly string[]): Cause {
  const output = [error ?? '', ...lastLines, ...log].join('\n')
  if (UNHANDLED_EVENT.test(output)) return 'unhandled-event'
  // The output may also have errors that the application has handled. So it counts only if no uncaught error is known.
  if (CANNOT_CONNECT.test(error ?? output)) return 'cannot-connect'
  return code === 0 ? 'clean-exit' : 'uncaught-error'
}

function explainStall(evidence: Evidence): Finding {
  const { stalled, lost, writes, endNs } = evidence
  const write = stalled ?? lost[0]
  const newest = writes.findLast(({ outcome }) => outcome === 'ok')
  const silent = silentServers(evidence)
  const finding = (cause: Cause, seen: string): Finding => ({ cause, seen, write, fromNs: onsetOf(write, evidence), toNs: endNs })
  if (stalled === undefined && lost.at(-1)?.begin !== newest?.begin)
    return finding('job-dropped', `${plural(lost.length, 'job was', 'jobs were')} never finished, although later ones were`)
  const seen = stalled === undefined ? 'the worker finishes no more jobs' : 'jobs were finished only after a restart of the application'
  return silent.length > 0 ? finding('worker-on-silent-server', `${seen}, and ${describeSilence(silent)}`) : finding('worker-stopped', seen)
}

function explainDeadRead({ unrecoveredRead: outage }: Evidence): Finding | null {
  if (outage === undefined) return null
  const cause = outage.error === null ? 'read-hangs' : 'read-fails'
  // The application logs the end of the read's connection at the fault, which may be long before the lab reads.
  return { cause, seen: describeReadOutage(outage), fromNs: 0, toNs: outage.toNs }
}

function explainLoss({ lost, unreplicated, lastFault }: Evidence): Finding {
  const seen = `${plural(lost.length, 'acknowledged write is', 'acknowledged writes are')} not in the last read`
  if (lost.length > 0 && unreplicated.length === lost.length)
    return { cause: 'not-replicated', seen: `${seen}, all from the last moments of the old primary`, ...around(lost[0]) }
  return { cause: lastFault === null ? 'not-stored' : 'early-answer', seen, ...around(lost[0]) }
}

function explainDuplicates({ doubled, lastFault, hasWorker }: Evidence): Finding {
  const seen = `${plural(doubled.length, 'write was', 'writes were')} sent once, and stored more than once`
  return { cause: lastFault === null ? 'unexplained' : hasWorker ? 'job-repeated' : 'retried', seen, ...around(doubled[0]) }
}

function around(write: HistoryOperation | undefined): Pick<Finding, 'write' | 'fromNs' | 'toNs'> {
  const beginNs = write?.invoke.time ?? 0
  return { write, fromNs: beginNs - AROUND_NS, toNs: (write?.completion?.time ?? beginNs) + AROUND_NS }
}
