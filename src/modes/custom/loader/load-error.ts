/** A mode that cannot be loaded. The message says what is wrong and where; the code makes it a usage error, with exit code 2. */
export class ModeLoadError extends Error {
  override readonly name = 'ModeLoadError'
  readonly code = 'usage'
}
