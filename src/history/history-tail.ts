/**
 * The format of a run's `history-tail.jsonl`. The history is written a few times a second, so a killed lab or a full disk leaves it without
 * its end. This file says what that end may have changed. Each line is written before the requests that it describes are sent.
 */
import type { HistoryEvent } from './event-types.ts'

export const HISTORY_TAIL_FILE = 'history-tail.jsonl'

/** The numbered keys to which a load writes values. A load that does more has a line `anything` too. */
export interface LoadReach {
  readonly firstKey: number
  readonly keys: number
  /** Set if it also writes keys that cannot be listed in advance. */
  readonly hasOnceKeys?: true
}

/** Writes that may be missing from the history. */
export type UnwrittenWrites =
  { readonly kind: 'request'; readonly invoke: HistoryEvent } | ({ readonly kind: 'load' } & LoadReach) | { readonly kind: 'anything' }

/** The first line. Every write is in the first `bytes` bytes of the history, or a later line describes it. */
export interface TailStart {
  readonly kind: 'start'
  readonly bytes: number
}
