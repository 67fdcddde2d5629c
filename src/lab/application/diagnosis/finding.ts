/** A finding of the diagnosis, and its wording as a `Diagnosis`: the request that shows it, the log around it, and the cure. */

import { requestLine, withId } from '../../../application/http-requests.ts'
import { idOf } from '../../../checkers/application/listed-writes.ts'
import { formatHistoryTime } from '../../../checkers/explain/value-format.ts'
import type { HistoryOperation } from '../../../history/operation-pairing.ts'
import { formatReportDuration } from '../../../report/formats/reporter-phrases.ts'
import type { Diagnosis } from '../../../report/result.ts'
import { ellipsize } from '../../../util/text-width.ts'
import { type Cause, CURES } from './cures.ts'
import type { Evidence } from './evidence.ts'

export interface Finding {
  readonly cause: Cause
  /** What the lab saw, as one clause. */
  readonly seen: string
  readonly write?: HistoryOperation | undefined
  /** The period whose log is quoted. */
  readonly fromNs: number
  readonly toNs: number
}

const MAX_LOG_LINES = 6
const MAX_LINE_CELLS = 200

export function wordFinding({ cause, seen, write, fromNs, toNs }: Finding, evidence: Evidence): Diagnosis {
  const [symptom, cure] = CURES[cause]
  const request = write === undefined ? {} : { request: quoteRequest(write, evidence) }
  return { symptom, cause, seen, ...request, log: quoteLog(evidence, fromNs, toNs), cure }
}

/** Whether the write had no answer when the lab ended, or its client had stopped waiting. */
export function isUnanswered({ completion, outcome }: HistoryOperation, endNs: number): boolean {
  return completion === null || completion.time > endNs || (outcome !== 'ok' && ['timeout', 'unfinished'].includes(completion.error ?? ''))
}

/** Returns the HTTP status of a write that failed; undefined if it succeeded or got none. */
export function statusOf({ completion }: HistoryOperation): number | undefined {
  return completion?.error?.startsWith('http-') === true ? Number(completion.error.slice('http-'.length)) : undefined
}

/** Returns the start of the text with which a write failed. */
export function answerOf({ completion }: HistoryOperation): string {
  return String(completion?.facts?.answer ?? '')
}

function quoteRequest(write: HistoryOperation, { request, endNs }: Evidence): string {
  const id = idOf(write)
  return `${withId(requestLine(request, id), id)}, sent at ${formatHistoryTime(write.invoke.time)}: ${describeAnswer(write, endNs)}`
}

function describeAnswer(write: HistoryOperation, endNs: number): string {
  const { invoke, completion, outcome } = write
  const took = formatReportDuration((Math.min(completion?.time ?? endNs, endNs) - invoke.time) / 1e6)
  if (isUnanswered(write, endNs)) return `no answer in ${took}`
  if (outcome === 'ok') return `acknowledged after ${took}`
  const status = statusOf(write)
  if (status !== undefined) return `${status} (${answerOf(write)}) after ${took}`
  return completion?.error === 'unreachable' ? 'the application accepted no connection' : `the connection closed after ${took}`
}

/** Quotes each kind of line once, and only errors if there are any. Of too many, the first and the last ones remain. */
function quoteLog({ log }: Evidence, fromNs: number, toNs: number): readonly string[] {
  const within = log.filter(({ time }) => time >= fromNs && time <= toNs)
  const wanted = within.some(({ isError }) => isError) ? within.filter(({ isError }) => isError) : within
  const shapes = new Set<string>()
  const distinct = wanted.filter(({ shape }) => !shapes.has(shape) && shapes.add(shape))
  const half = MAX_LOG_LINES / 2
  return distinct
    .filter((_, at) => at < half || at >= distinct.length - half)
    .map(({ time, copy, text }) => `${formatHistoryTime(time)} ${copy}: ${ellipsize(text.trim(), MAX_LINE_CELLS)}`)
}
