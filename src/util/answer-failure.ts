/** An unsuccessful answer as data, and its wording for labs, reports and screens. */

/** The parts of the first line of an answer that is not `ok`. */
export interface AnswerFailure {
  /** The first word of the answer. */
  readonly status: 'fail' | 'unknown' | 'refused'
  /** The error's code, such as `no-leader`. */
  readonly code?: string | undefined
  /** The rest of the line. */
  readonly reason: string
  /** Set if `reason` is a check's name and verdict. */
  readonly isVerdict?: true
}

/** The form that labs match: `fail no-leader: no majority`. */
export function failureAsPrinted({ status, code, reason }: AnswerFailure): string {
  return `${status}${code === undefined ? '' : ` ${code}`}: ${reason}`
}

export function failureForReport(failure: AnswerFailure): string {
  return withoutCode(failure) ?? failureAsPrinted(failure)
}

/** Status and code must not read as one phrase, so the code is in brackets. A verdict states its own result and needs neither. */
export function failureForScreen(failure: AnswerFailure): string {
  const { status, code, reason, isVerdict } = failure
  if (isVerdict) return reason
  if (code === undefined) return failureAsPrinted(failure)
  return withoutCode(failure) ?? `${status} (${code}): ${reason}`
}

/** Users misread `fail expected:` as "a failure was expected", and `fail failed:` repeats itself. Returns null for other codes. */
function withoutCode({ status, code, reason }: AnswerFailure): string | null {
  if (code === 'expected') return `${status}: expected ${reason}`
  return status === 'fail' && code === 'failed' ? `fail: ${reason}` : null
}
