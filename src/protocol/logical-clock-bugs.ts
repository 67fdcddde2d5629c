/** The names of the deliberate Lamport clock bugs that can be switched on in every mode. `none` is the correct clock. */
export type ClockBug = 'none' | 'merge-without-tick' | 'tick-without-merge'

const CLOCK_BUG_NAMES: readonly ClockBug[] = ['merge-without-tick', 'tick-without-merge']

/** Returns the Lamport clock bug with this name, or `none` if the name is that of some other bug. */
export function clockBugOf(bug: string): ClockBug {
  return CLOCK_BUG_NAMES.find((name) => name === bug) ?? 'none'
}
