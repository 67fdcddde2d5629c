/** An invalid network fault. The message is one line for the user, and the plan is unchanged. */
export class PlanError extends Error {
  static override readonly name = 'PlanError'
  /** One of `unknown-endpoint empty-side both-sides named-twice left-out too-few bad-rule probe`. */
  readonly code: string

  constructor(code: string, message: string) {
    super(message)
    this.code = code
  }
}
