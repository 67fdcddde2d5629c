/** The outcomes of requests whose answers do not serve. */
import { UNUSABLE } from '../../../models/id-workload.ts'
import type { Outcome } from '../types.ts'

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

/** The password is kept out of the history, since an error page may show it. */
export function excerptOf(body: string, password: string): string {
  const text = body
    .slice(0, SCANNED_CHARACTERS)
    .replaceAll(password, '***')
    .replace(/<[^<>]*>/g, ' ')
    .replace(/[\s\p{C}]+/gu, ' ')
    .trim()
  return text.length > EXCERPT_CHARACTERS ? `${text.slice(0, EXCERPT_CHARACTERS)}…` : text || 'no text'
}
