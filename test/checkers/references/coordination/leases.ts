/** What the leases of locks and of jobs have in common. */
import type { HistoryEvent } from '../../../../src/history/event-types.ts'

export const DURATIONS = ['3ms', '5ms', '8ms', '12ms']

/** Reported times count from another moment than the history's, so a checker must not compare the two. */
export const CLOCK_OFFSETS_MS = [0, 5_000]

/** A service that counts whole milliseconds may end a lease this much early. */
export const TICK_MS = 1

export const durationOf = ({ value }: HistoryEvent): number => Number.parseInt(String(value), 10)
