import type { FaultEvent, HistoryEvent } from '../history/types.ts'
import type { StoreName } from '../modes/led/stores/operations.ts'

/** One that modes share, or the name of one that only one mode has. */
export type AskedStore = StoreName | (string & {})

/** What a check may know of the run beside its history. */
export interface Scene {
  /** When it judges, on the clock of the history: what is under way may still be answered. */
  readonly atNs: number
  /** Those of the mode, in force at the end. */
  readonly settings: Readonly<Record<string, string>>
  /** Since the rules of the links stood as they do, milliseconds since the run began; and how long datagrams between nodes were under way since. */
  readonly delays: { readonly sinceMs: number; readonly samplesMs: readonly number[] }
}

/** `unknown` is never a pass: the check ran out of time or memory, or the history was too thin to say. */
export interface Verdict {
  readonly verdict: 'valid' | 'invalid' | 'unknown'
  /** One sentence: why it cannot be, or why it cannot be said. For valid: what was checked. */
  readonly why: string
  /** The smallest set of history lines found that shows the violation, in time order; empty unless invalid. */
  readonly witness: readonly HistoryEvent[]
  /** Invalid only because a read missed what was acknowledged: where copies are apart, one that it did not reach may still have it. */
  readonly missed?: true
  /** How many operations were judged, and how many of them have an unknown outcome. */
  readonly operations: number
  readonly open: number
  /** The key that decided, for checks that judge each key alone. */
  readonly key?: string
  /** How the history was read where it could be read otherwise, a sentence each. */
  readonly notes?: readonly string[]
  /** What was measured, as a table for people: the same number of cells in every row. */
  readonly rows?: readonly (readonly string[])[]
}

export interface CheckLimits {
  /** Stop and answer `unknown` after this long. Milliseconds. */
  readonly timeMs: number
  /** Stop and answer `unknown` when the search holds more configurations than this. */
  readonly configurations: number
}

/**
 * Where the histories of a model have their values.
 * - `register`: what is written and read, and both halves of a cas.
 * - `siblings`: the same, but any read may answer a list of concurrent values.
 * - `set`: what is added, and the elements of a read.
 * - `queue`: what goes in and comes out.
 * - `fixed`: the model prescribes the form, such as numbers, and compares no other values.
 */
export type ValueShape = 'register' | 'siblings' | 'set' | 'queue' | 'fixed'

export interface Checker {
  readonly name: string
  /** One line for help. */
  readonly help: string
  /** The store of the lab that it judges. Where others were asked and not this one, it is left out. */
  readonly of?: AskedStore
  /** What should be read once more before it judges: every key that was written, or those that nobody has read since; every queue, or every thing in a store that only one mode has. */
  readonly wantsReads?: 'every-key' | 'unread-keys' | 'every-queue' | 'every-thing'
  /** Where a history file has values that it compares; `fixed` if left out. */
  readonly values?: ValueShape
  /** It judges by what the network did, too: `scene` is there. */
  readonly wantsScene?: true
  /** `faults`: what was done to the cluster, for checks that tell times by it. */
  check(history: readonly HistoryEvent[], limits: CheckLimits, faults?: readonly FaultEvent[], scene?: Scene): Verdict
}
