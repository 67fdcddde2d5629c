/** The error thrown for an invalid network fault. Its message is one line for the user; the active faults stay unchanged. */
export class PlanError extends Error {
  static override readonly name = 'PlanError'
  /** The kind of mistake: `unknown-endpoint`, `empty-side`, `both-sides`, `named-twice`, `left-out`, `too-few`, `bad-rule` or `probe`. */
  readonly code: string

  constructor(code: string, message: string) {
    super(message)
    this.code = code
  }
}
