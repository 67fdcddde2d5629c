/**
 * Finds out why the writes did not succeed again. The connections at the relay decide where they can, since many applications hide their
 * errors. The patterns match the messages of the servers and of common clients.
 */
import type { ServerUse } from '../../../drivers/driver.ts'
import type { HistoryOperation } from '../../../history/operation-pairing.ts'
import { plural } from '../../../util/plural.ts'
import type { Cause } from './cures.ts'
import type { Evidence } from './evidence.ts'
import { answerOf, type Finding, isUnanswered, statusOf } from './finding.ts'

/** What happened in this time before the lab's end still goes on. A write that has waited this long hangs. */
const RECENT_NS = 5e9
/** This many successes in a row separate two periods of trouble. */
const STEADY_WRITES = 20

const READ_ONLY =
  /\bREADONLY\b|read.?only (?:transaction|replica|slave)|ReadOnly\w*(?:Error|Transaction)|\b25006\b|read-write mode during recovery/
const POOL_TIMEOUT =
  /timeout exceeded when trying to connect|QueuePool limit|could(?: not|n't) (?:obtain|get) a connection|acquir\w+ (?:a )?(?:connection|timeout)|AcquireTimeout|ResourceRequest timed out|pool.{0,20}(?:full|exhausted|timed? ?out)|from the connection pool|no connection available|too many (?:clients|connections)|max number of clients/i
const BROKEN_CONNECTION =
  /not queryable|connection (?:is |was |has been |already )*(?:closed|terminated|ended|destroyed)|client (?:is|was) closed|bad connection|transaction is aborted|invalid transaction|broken pipe|EPIPE|no connection to the server/i
const UNCAUGHT = /uncaught|unhandled ?(?:exception|rejection)/i
const LOST_SESSION = /\bNOSCRIPT\b|\bNOAUTH\b|prepared statement .{0,60}does not exist/

/** The writes and the log of the last seconds. */
interface Trouble {
  readonly waiting: readonly HistoryOperation[]
  readonly failed: readonly HistoryOperation[]
  readonly hasSuccess: boolean
  /** Whether a recent answer or log line matches. */
  mentions(pattern: RegExp): boolean
}

type Explanation = Pick<Finding, 'cause' | 'seen' | 'write'>

export function explainMissingRecovery(evidence: Evidence): Finding {
  const trouble = troubleOf(evidence)
  const explanation = explainRejection(trouble, evidence) ?? explainAfterFault(trouble, evidence) ?? unexplained(trouble)
  const { write = trouble.waiting[0] ?? trouble.failed.at(-1) } = explanation
  const period = { fromNs: onsetOf(write, evidence), toNs: evidence.endNs }
  const isInterrupted =
    explanation.cause === 'no-reconnect' &&
    evidence.log.some(({ time, text }) => time >= period.fromNs && time <= period.toNs && UNCAUGHT.test(text))
  return { ...explanation, ...(isInterrupted && { cause: 'uncaught-in-client' }), write, ...period }
}

/** Whether a write hangs at the end of the lab, or none has ever been acknowledged. */
export function endsUnserved(evidence: Evidence): boolean {
  const { waiting, failed } = troubleOf(evidence)
  return waiting.length > 0 || (failed.length > 0 && !evidence.writes.some(({ outcome }) => outcome === 'ok'))
}

/** Returns the servers that have fallen silent, and to which the application still has a connection. */
export function silentServers({ servers }: Evidence): readonly ServerUse[] {
  return servers.filter(({ isSilent, open }) => isSilent && open > 0)
}

export function describeSilence(servers: readonly ServerUse[]): string {
  const open = servers.reduce((sum, server) => sum + server.open, 0)
  return `the application keeps ${plural(open, 'connection')} to the silent ${servers.map(({ id }) => id).join(' and ')}`
}

/** Returns when the last write before the trouble began. The fault lies after it, also if the application was idle meanwhile. */
export function onsetOf(write: HistoryOperation | undefined, { writes, endNs }: Evidence): number {
  const earlier = writes.filter(({ invoke }) => invoke.time < (write?.invoke.time ?? endNs))
  const isGood = (one: HistoryOperation): boolean => one.outcome === 'ok'
  const last = earlier.findLast((_, at) => earlier.slice(Math.max(0, at + 1 - STEADY_WRITES), at + 1).every(isGood))
  return last?.invoke.time ?? 0
}

/** Errors that take long, such as a timeout of ten seconds, come seldom. The recent time then reaches back to the last one. */
function recentSince(writes: readonly HistoryOperation[], endNs: number): number {
  const last = writes.findLast((write) => !isUnanswered(write, endNs))
  const isSlowError = last?.outcome !== 'ok' && (last?.completion?.time ?? 0) - (last?.invoke.time ?? 0) > RECENT_NS
  return Math.min(endNs - RECENT_NS, isSlowError ? (last?.invoke.time ?? endNs) : endNs)
}

function troubleOf({ writes, log, endNs }: Evidence): Trouble {
  const begun = writes.filter(({ invoke }) => invoke.time <= endNs)
  const sinceNs = recentSince(begun, endNs)
  const recent = begun.filter(({ completion }) => (completion?.time ?? endNs) >= sinceNs)
  const answered = recent.filter((write) => !isUnanswered(write, endNs))
  const failed = answered.filter(({ outcome }) => outcome !== 'ok')
  const texts = [...failed.map(answerOf), ...log.filter(({ time }) => time >= sinceNs && time <= endNs).map(({ text }) => text)]
  return {
    waiting: recent.filter(
      (write) => isUnanswered(write, endNs) && (write.invoke.time <= sinceNs || write.completion?.error === 'timeout'),
    ),
    failed,
    hasSuccess: failed.length < answered.length,
    mentions: (pattern) => texts.some((text) => pattern.test(text)),
  }
}

/** Explains the answers that have nothing to do with the database. */
function explainRejection({ failed }: Trouble, { lastFault, writes }: Evidence): Explanation | null {
  const write = lastFault === null ? failed[0] : failed.at(-1)
  const status = write && statusOf(write)
  if (status === undefined) return null
  const rejection = (cause: Cause, seen: string): Explanation => ({ cause, seen, write })
  if (status === 429) return rejection('rate-limited', 'the application limits the rate of requests')
  if (status === 401 || status === 403) return rejection('needs-login', 'the application does not accept the client')
  if (lastFault !== null) return null
  if (status >= 400 && status < 500) return rejection('wrong-request', 'the application rejects the write')
  if (status < 500) return null
  if (write !== writes[0]) return rejection('unexplained', 'a write fails without any fault, after others have succeeded')
  return rejection(status === 503 ? 'still-starting' : 'fails-without-fault', 'the first write fails, before any fault')
}

function explainAfterFault(trouble: Trouble, evidence: Evidence): Explanation | null {
  const { waiting, failed, mentions } = trouble
  if (evidence.lastFault === null || waiting.length + failed.length === 0) return null
  const what = describeTrouble(trouble)
  if (evidence.isDeploying)
    return { cause: 'failed-start', seen: `${what}, and none has succeeded since the application was started again` }
  const matching = (cause: Cause, pattern: RegExp, seen: string): Explanation | null => {
    const write = failed.findLast((one) => pattern.test(answerOf(one)))
    return mentions(pattern) ? { cause, seen, write } : null
  }
  const broken = matching('broken-connection', BROKEN_CONNECTION, `${what} on a broken connection, although the primary accepts new ones`)
  const silent = silentServers(evidence)
  if (silent.length > 0) {
    const cause = waiting.length > 0 || mentions(POOL_TIMEOUT) ? 'silent-server' : 'timeout-keeps-connection'
    return { cause, seen: `${what}, and ${describeSilence(silent)}` }
  }
  return (
    matching('read-only', READ_ONLY, 'read-only errors go on, although there is a new primary') ??
    matching('lost-session', LOST_SESSION, `${what}, since the server lacks what an earlier connection had sent`) ??
    explainOldPrimary(what, evidence) ??
    matching('exhausted-pool', POOL_TIMEOUT, `${what}, since the pool has no free connection`) ??
    // A client without a pool gives similar errors once it has stopped connecting.
    (evidence.isPooled && waiting.length === 0 ? broken : null) ??
    (waiting.length > 0 ? explainWaiting(what, trouble, evidence) : explainUnconnected(what, evidence)) ??
    broken
  )
}

function explainOldPrimary(what: string, { servers, endNs }: Evidence): Explanation | null {
  const old = servers.find(({ wasPrimary, open, answeredNs }) => wasPrimary && open > 0 && answeredNs >= endNs - RECENT_NS)
  return old === undefined ? null : { cause: 'read-only', seen: `${what}, and requests still go to ${old.id}, which is read-only now` }
}

function explainWaiting(what: string, { hasSuccess }: Trouble, evidence: Evidence): Explanation | null {
  const { isPooled, servesRead } = evidence
  const unconnected = explainUnconnected(what, evidence)
  // A pool connects on demand, so it may well have no connection while all clients wait.
  if (hasSuccess || (servesRead && (isPooled || unconnected === null)))
    return { cause: 'forgotten-request', seen: `${what}, although the application answers newer requests` }
  const primary = evidence.servers.find(({ isPrimary }) => isPrimary)
  if (primary === undefined || primary.isSilent) return null
  // The primary may keep a request waiting for a lock, which the lab cannot see.
  if (primary.open > 0 && primary.sentNs > primary.answeredNs) return null
  if (isPooled && primary.connectedNs < evidence.endNs - RECENT_NS)
    return { cause: 'exhausted-pool', seen: `${what}, but no request waits at the primary, and the pool opens no new connection` }
  return (
    unconnected ?? { cause: 'stuck-client', seen: `${what}, although the application has connected to the primary, and got its answer` }
  )
}

function explainUnconnected(what: string, { servers, endNs }: Evidence): Explanation | null {
  const primary = servers.find(({ isPrimary }) => isPrimary)
  if (primary === undefined || primary.isSilent || primary.open > 0 || primary.connectedNs >= endNs - RECENT_NS) return null
  return { cause: 'no-reconnect', seen: `${what}; the application has no connection to the primary ${primary.id}, and opens none` }
}

function describeTrouble({ waiting, hasSuccess }: Trouble): string {
  if (waiting.length > 0) return `${plural(waiting.length, 'write hangs', 'writes hang')}`
  return hasSuccess ? 'some writes keep failing' : 'all writes keep failing'
}

function unexplained(trouble: Trouble): Explanation {
  const isTrouble = trouble.waiting.length + trouble.failed.length > 0
  return { cause: 'unexplained', seen: isTrouble ? describeTrouble(trouble) : 'the writes did not succeed steadily in time' }
}
