/** Invalid input from the user or a lab file. It is printed as one line without a stack trace, and gives exit code 2. */
export class UsageError extends Error {
  static override readonly name = 'UsageError'
  readonly code = 'usage'
  /** A shorter message, shown next to the line that the user entered. */
  readonly beside: string
  /** The line that was probably meant, which the prompt suggests next. */
  readonly correction: string | undefined

  constructor(message: string, beside = message, correction?: string) {
    super(message)
    this.beside = beside
    this.correction = correction
  }
}
