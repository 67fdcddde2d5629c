/** The message of anything that was thrown. */
export function messageOf(error: unknown): string {
  const first = firstErrorOf(error)
  return first instanceof Error ? first.message : String(first)
}

/** Returns the error that was thrown first. A disposal that fails after another error wraps both in a SuppressedError, which says neither. */
export function firstErrorOf(error: unknown): unknown {
  // The oldest supported browsers lack the class.
  return error instanceof Error && 'suppressed' in error ? firstErrorOf(error.suppressed) : error
}
