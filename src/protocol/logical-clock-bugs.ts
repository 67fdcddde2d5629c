/** The known-bad variants of the Lamport clock, which every mode has. `none` is the correct clock. */
export type ClockBug = 'none' | 'merge-without-tick' | 'tick-without-merge'

const CLOCK_BUG_NAMES: readonly ClockBug[] = ['merge-without-tick', 'tick-without-merge']

/** Returns `none` for a variant that does not concern the clock. */
export function clockBugOf(bug: string): ClockBug {
  return CLOCK_BUG_NAMES.find((name) => name === bug) ?? 'none'
}
