/** The types with which the client runs an operation as a coroutine. */
import type { OperationResult } from '../../../../protocol/machine.ts'

/** A coroutine that waits by yielding its next wake-up time, in microseconds. Any input of the client resumes it earlier. */
export type Steps<Result> = Generator<number, Result, void>

export type Result = Omit<OperationResult, 'id' | 'attempts'>

export function failure(code: string, why: string): Result {
  return { outcome: 'fail', code, why }
}

/** An error after which the transaction cannot commit. It is thrown only while it is certain that none of its writes can take effect. */
export class TransactionError extends Error {
  readonly code: string
  /** For a timeout: what the servers last said that the request waits for. */
  readonly waitsFor: string

  constructor(code: string, why: string, waitsFor = '') {
    super(why)
    this.waitsFor = waitsFor
    this.code = code
  }
}

/** The timeout of a commit that the client had aborted before its deadline, so that the outcome is definite. */
export class EarlyAbort extends TransactionError {
  /** Since the operation began. */
  readonly afterMs: number

  constructor(why: string, waitsFor: string, afterMs: number) {
    super('timeout', why, waitsFor)
    this.afterMs = afterMs
  }
}

/** Runs the steps, and returns a TransactionError instead of throwing it. */
export function* catching<T>(steps: Steps<T>): Steps<T | TransactionError> {
  try {
    return yield* steps
  } catch (error) {
    if (error instanceof TransactionError) return error
    throw error
  }
}
