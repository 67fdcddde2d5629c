/** Decides whether a load retries a request. Its budget is a token bucket, as in Finagle and gRPC. */
import { isDataError } from '../../protocol/data-errors.ts'
import type { OperationResult } from '../../protocol/machine.ts'
import type { RetryPolicy } from '../types.ts'

/** A calm time saves up at most this many retries, so that it cannot pay for a storm. */
const MAX_TOKENS = 10

export class Retries {
  readonly #policy: RetryPolicy
  #tokens = MAX_TOKENS

  constructor(policy: RetryPolicy) {
    this.#policy = policy
  }

  noteRequest(): void {
    this.#tokens = Math.min(MAX_TOKENS, this.#tokens + (this.#policy.budget ?? 0))
  }

  /** Whether a request that has had this many retries gets another. That one is taken from the budget. */
  grant({ outcome, code = '' }: OperationResult, retries: number): boolean {
    const { count, budget, answerCodes = [] } = this.#policy
    const isAnswer = outcome === 'ok' || (outcome === 'fail' && (isDataError(code) || answerCodes.includes(code)))
    if (isAnswer || retries >= count || this.#tokens < 1) return false
    if (budget !== undefined) this.#tokens--
    return true
  }
}
