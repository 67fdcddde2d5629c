/** Parses the line with which a user's client program answers one request. */

import type { Json } from '../../../util/exact-json.ts'
import { excerpt } from '../../../util/yaml-reader.ts'
import type { Outcome } from '../types.ts'
import { READ_OPERATIONS } from './client-request.ts'
import { parseCoordinationAnswer, REFUSALS } from './coordination-answer.ts'

export interface ExpectedAnswer {
  readonly id: number
  readonly f: string
  /** The steps of a `txn`. */
  readonly data?: Json | undefined
  /** Whether an `ok` for `add` or `append` must have the key's new value. */
  readonly needsNewValue: boolean
  /** Set if the program does not offer `done`, for which a `take` needs its receipt. */
  readonly mayOmitReceipt?: boolean | undefined
}

const MAX_ERROR_LENGTH = 200

/**
 * Returns the outcome, or a phrase that follows "the client program" and says how the line breaks the protocol.
 * `quote` shortens the program's own words.
 */
export function parseAnswer(
  line: string,
  { id, f, data, needsNewValue, mayOmitReceipt }: ExpectedAnswer,
  quote = excerpt,
): Outcome | string {
  const answer = parseObject(line)
  if (answer === null) return `printed ${quote(line)}, which is not a JSON object. Print logs to standard error`
  const { type, error = null } = answer
  if (answer.id !== undefined && answer.id !== id) return `answered request ${id} with another id. Answer each request once`
  if (type !== 'ok' && type !== 'fail' && type !== 'info') return `answered ${quote(line)}, but "type" must be "ok", "fail" or "info"`
  const value = textOf(answer.value)
  if (type !== 'ok') {
    const why = error === null ? `the client program answered ${type}` : typeof error === 'string' ? error : JSON.stringify(error)
    const isConflict = type === 'fail' && f === 'cas' && error === 'conflict'
    if (isConflict)
      return {
        outcome: type,
        code: 'conflict',
        why: 'the key does not have the expected value',
        ...(value !== undefined && { was: value }),
      }
    if (type === 'fail' && isRollback(f, error)) return { outcome: type, code: 'conflict', why: 'it was rolled back because of a conflict' }
    const refusal = type === 'fail' ? REFUSALS.get(error) : undefined
    if (refusal !== undefined) return { outcome: type, code: String(error), why: refusal }
    return { outcome: type, code: 'client', ...(error === null ? { why } : { why: quote(why, MAX_ERROR_LENGTH), errorText: why }) }
  }
  const coordination = parseCoordinationAnswer(f, answer, data, mayOmitReceipt)
  if (coordination !== null) return coordination
  if (typeof answer.value === 'number' && value === undefined && (f === 'get' || (needsNewValue && f === 'add')))
    return `answered "${f}" with a JSON number that may have lost digits. Write the "value" as a string`
  if (f === 'get')
    return value === undefined ? 'answered "get" without a "value" that is a string, or null for a missing key' : { outcome: type, value }
  if (f !== 'add' && f !== 'append') return { outcome: type }
  if (typeof value === 'string') return { outcome: type, value }
  return needsNewValue ? `answered "${f}" without the new "value" of the key, which the checks need` : { outcome: type }
}

/** A database may roll back any write for a conflict. */
function isRollback(f: string, error: unknown): boolean {
  return error === 'conflict' && !READ_OPERATIONS.includes(f)
}

function parseObject(line: string): Readonly<Record<string, unknown>> | null {
  try {
    const parsed: unknown = JSON.parse(line)
    return typeof parsed === 'object' && !Array.isArray(parsed) ? (parsed as Record<string, unknown> | null) : null
  } catch {
    return null
  }
}

/** Accepts a text, null or a safe integer. Any other number may have lost digits in parsing, and gives undefined. */
function textOf(value: unknown): string | null | undefined {
  if (typeof value === 'string' || value === null) return value
  return Number.isSafeInteger(value) ? String(value) : undefined
}
