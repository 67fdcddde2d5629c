/** The interface of a history checker, and its verdict. */
import type { FaultEvent, HistoryEvent } from '../history/event-types.ts'
import type { StoreName } from '../models/operations.ts'

export type CheckedStore = StoreName | (string & {})

/** Facts about the run that are not in its history. */
export interface CheckContext {
  /** The time of the check, on the history's clock. Pending operations may still complete. */
  readonly atNs: number
  readonly settings: Readonly<Record<string, string>>
  /** `sinceMs` is the run time of the last change to the link rules. `samplesMs` holds the node-to-node delays measured since. */
  readonly delays: { readonly sinceMs: number; readonly samplesMs: readonly number[] }
}

/** A checker's result. `unknown` is never a pass: the check ran out of time or memory, or the history had too little evidence. */
export interface Verdict {
  readonly verdict: 'valid' | 'invalid' | 'unknown'
  /** One sentence: the violation, the reason for `unknown`, or what was checked. */
  readonly why: string
  /** The smallest set of events found that shows the violation, in time order. Empty unless invalid. */
  readonly witness: readonly HistoryEvent[]
  /** Set if the only violation is a read that missed an acknowledged write, which an unreachable replica may still hold. */
  readonly missed?: true
  /** Number of operations checked. `open` counts the indeterminate ones among them. */
  readonly operations: number
  readonly open: number
  /** The key that decided the verdict, for checkers that work per key. */
  readonly key?: string
  /** Assumptions made in interpreting an ambiguous history, one sentence each. */
  readonly notes?: readonly string[]
  /** A table of measurements for display. All rows have the same number of cells. */
  readonly rows?: readonly (readonly string[])[]
}

export interface CheckLimits {
  /** The check returns `unknown` after this time. */
  readonly timeMs: number
  /** The check returns `unknown` when the search holds more configurations than this. */
  readonly configurations: number
}

/**
 * Which parts of a model's events hold comparable values.
 * - `register`: written and read values, and both arguments of a cas.
 * - `siblings`: the same, but any read may return a list of concurrent values.
 * - `set`: added elements, and the elements of a read.
 * - `queue`: enqueued and dequeued elements.
 * - `fixed`: none, because the model prescribes the type, such as numbers.
 */
export type ValueLayout = 'register' | 'siblings' | 'set' | 'queue' | 'fixed'

export interface Checker {
  readonly name: string
  readonly help: string
  /** The store that this checker applies to. The checker is skipped if a history uses only other stores. */
  readonly of?: CheckedStore
  /** What the lab reads before the check: all written keys, those unread since a write, all queues, or all of a mode's objects. */
  readonly wantsReads?: 'every-key' | 'unread-keys' | 'every-queue' | 'every-thing'
  /** The location of comparable values in a history file. Defaults to `fixed`. */
  readonly values?: ValueLayout
  /** Set if `check` needs its `context` argument. */
  readonly wantsScene?: true
  /** Checks a history. `faults` holds the injected faults, for checkers that report each phase between faults. */
  check(history: readonly HistoryEvent[], limits: CheckLimits, faults?: readonly FaultEvent[], context?: CheckContext): Verdict
}
