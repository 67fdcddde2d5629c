/**
 * The workload of a program that the lab reaches over HTTP: each `write` stores a new id, and a `read` lists the stored ids. Both are
 * recorded as a mode's own operations. The value of a write's completion is its id, and that of a read's the ids, with repetitions.
 */

export const WRITE = 'write'
/** With an id as its key, a read asks for that id alone. */
export const READ = 'read'

export const NOTHING_LOST = 'nothing-lost'
export const NO_DUPLICATES = 'no-duplicates'
export const WORK_COMPLETES = 'work-completes'
export const READ_RECOVERS = 'read-recovers'

/** The error code of a read whose answer does not fit its description, so that repeating it cannot help. */
export const UNUSABLE = 'unusable'

/** The facts of a read of all ids. */
export type ListingFacts = {
  readonly format?: 'json' | 'text'
  readonly source?: 'command'
  readonly pages?: number
  /** Grows with each record, whoever wrote it. */
  readonly size?: number
  /** Where the lab found the ids, if the user has not stated it. */
  readonly inferred?: string
  /** An id stands on several `pages`, in several `lists`, or only outside the records (`stray`). */
  readonly ambiguity?: 'pages' | 'lists' | 'stray'
  /** The start of an answer without ids. */
  readonly answer?: string
}

/** All ids have this many digits, so that none is a prefix of another, and each fits a column of 32-bit integers. */
export const ID_DIGITS = 9
/** No write gets this id. A read that finds it would find any id. */
export const UNWRITTEN_ID = '999999999'

/** Returns a run's first id. Runs differ in it, since an application may keep ids of an earlier run in files of its own. */
export function firstIdOf(runId: number): number {
  return 100_000_001 + (runId % 8000) * 100_000
}
