/** A warning says that a run tested less than it seems to. It costs the verdict, unless the run is not strict. */

/** The kinds of warning. A stored result may have other codes. */
export type WarningCode =
  | 'nothing-judged'
  | 'truncated-history'
  | 'fault-never-struck'
  | 'scheduled-command-failed'
  | 'load-without-success'
  | 'constant-comparison'
  | 'stale-evidence'
  | 'refused-command'
  | 'undecided-short-labs'
  | 'omitted-latency'
  | 'action-never-succeeded'

export interface LabWarning {
  readonly code: WarningCode
  /** What was not tested, and what to do about it. */
  readonly message: string
  /** Absent if the warning is about the command line or a call of the API. */
  readonly file?: string
  /** The line in `file`, 1-based. */
  readonly line?: number
}

/** Says that a command may have done something else than its author meant. Unlike a warning, it never changes a verdict. */
export interface LabNote extends Omit<LabWarning, 'code'> {
  readonly code:
    | 'sleep-number'
    | 'join-bridges-partition'
    | 'not-restarted'
    | 'not-watched'
    | 'added-waits'
    | 'late-command'
    | 'nothing-unsynced'
    | 'unclean-stop'
    | 'unmeasured-wait'
    | 'alarming-log'
    | 'unmasked-file'
    | 'timer-not-outlasted'
    | 'unseen-timeouts'
    | 'recovery-time'
    | 'one-time-action'
    | 'lengthened-timeouts'
}

/** What the pass of a check leaves open. Like a note, it never changes a verdict. */
export interface Caveat {
  /** The name of the check. */
  readonly name: string
  readonly notRuledOut: string
}

/** Returns the warnings of one file in the order of their lines, each once. */
export function warningsOfFile(file: string, warnings: readonly LabWarning[]): readonly LabWarning[] {
  const distinct = new Map(warnings.map((warning) => [`${warning.line} ${warning.code} ${warning.message}`, { ...warning, file }]))
  return [...distinct.values()].sort((a, b) => (a.line ?? 0) - (b.line ?? 0))
}
