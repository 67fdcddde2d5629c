/** The outcomes of requests whose answers do not serve. */

import { UNUSABLE } from '../../../models/id-workload.ts'
import type { Secrets } from '../../../secrets/secrets.ts'
import { quotation } from '../../../util/quotation.ts'
import type { Outcome } from '../types.ts'
import { type HttpAnswer, redirectOf } from './exchange.ts'

const EXCERPT_CHARACTERS = 120
/** Bounds the work for an excerpt of a large answer. */
const SCANNED_CHARACTERS = 64 * 1024

/** An answer that the description of the read does not fit. Its message is worded to follow the name of whoever answered. */
export class UnusableAnswer extends Error {}

/** Turns UnusableAnswer into an outcome, and throws any other error again. */
export function unusableOutcome(who: string, error: unknown): Outcome {
  if (!(error instanceof UnusableAnswer)) throw error
  return { outcome: 'fail', code: UNUSABLE, why: `${who} ${error.message}` }
}

/**
 * An error page does not prove that a write had no effect: the application may have lost only the database's reply.
 * `unclear` is the line to suggest if the answer may also mean success.
 */
export function failureOf(answer: HttpAnswer, secrets: Secrets, unclear?: string): Outcome {
  const detail = describeAnswer(answer, secrets) + (redirectOf(answer) === null ? '' : ', which the lab does not follow')
  const why = unclear === undefined ? detail : `${detail}; its outcome is unknown: under "write:", add a line such as ${unclear}`
  return { outcome: 'info', code: `http-${answer.status}`, why, facts: { answer: detail, ...(unclear !== undefined && { unclear }) } }
}

export function describeAnswer(answer: HttpAnswer, secrets: Secrets): string {
  if (redirectOf(answer) !== null) return `a redirect to ${excerptOf(String(answer.headers.location), secrets)}`
  return answer.defect ?? excerptOf(answer.body, secrets)
}

/** Secrets are kept out of the history, since an error page may show them. */
export function excerptOf(body: string, secrets: Secrets): string {
  const text = secrets
    .mask(body.slice(0, SCANNED_CHARACTERS), '***')
    .replace(/<[^<>]*>/g, ' ')
    .replace(/[\s\p{C}]+/gu, ' ')
    .trim()
  return quotation(text.length > EXCERPT_CHARACTERS ? `${text.slice(0, EXCERPT_CHARACTERS)}…` : text) || 'no text'
}
