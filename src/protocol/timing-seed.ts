/** The seed of a simulated computer's delays. It is separate from a lab's seed, which most labs fix. */
export const DEFAULT_TIMING = 1
export const MAX_TIMING = 999_999_999_999

export function isTiming(value: unknown): value is number {
  return Number.isSafeInteger(value) && Number(value) >= 0 && Number(value) <= MAX_TIMING
}

/** Maps a whole number, such as a seed or the timing of a later round, to a timing that `--timing` accepts. */
export function timingFrom(value: number): number {
  return value % (MAX_TIMING + 1)
}
