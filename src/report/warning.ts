/** A warning says that a run tested less than it seems to. It costs the verdict, unless the run is not strict. */

/** `npm run docs` makes docs/reference/codes.md from the comments of these codes. A stored result may have other codes. */
export type WarningCode =
  /**
   * No claim, expected answer, check or rule [judged anything](docs/getting-started/verdicts.md#what-counts-as-judged), or the model of
   * `splitbrain check` only prints a report.
   */
  | 'nothing-judged'
  /** A rule or guarantee of your protocol had nothing to judge in any run, or reads an event that the code never emits. */
  | 'rule-never-judged'
  /** An operation that your protocol declares succeeded in no run. */
  | 'operation-never-succeeded'
  /** No fault lasted longer than a timer of your protocol, and the protocol sets no [bound on its faults](docs/guides/simulator.md#long-faults). */
  | 'timer-not-outlasted'
  /** `explore` stopped at its default limit, and you have set no bound. */
  | 'incomplete-search'
  /** A history file ends in the middle of an entry or of its list, and the missing part may have held a violation. */
  | 'truncated-history'
  /**
   * A fault [had no effect](docs/getting-started/verdicts.md#what-a-lab-exercised), happened less often than it was scheduled, or missed
   * a request only because an earlier `expect` waited.
   */
  | 'fault-never-struck'
  /** A command under `after` or `every` never succeeded or kept failing at its end, or one attempt of a fault with `times=` failed. */
  | 'scheduled-command-failed'
  /** No request of a load succeeded. */
  | 'load-without-success'
  /**
   * A comparison could not fail in this run, because it names something that does not exist, or limits a counter that had nothing to
   * count.
   */
  | 'constant-comparison'
  /** A claim, rule or check passed, but [says nothing about the last change](docs/getting-started/verdicts.md#stale-evidence). */
  | 'stale-evidence'
  /** A program ran a command with `do` of [the API](docs/guides/api.md), and it was refused. */
  | 'refused-command'
  /** Some short labs of `chaos` had no verdict, or none of an action reached its step. */
  | 'undecided-short-labs'
  /** An action of a service file failed each time that chaos ran it, or failed on a new cluster without any fault. */
  | 'action-never-succeeded'

export type NoteCode =
  /** `sleep 2` pauses the node n2, whereas `wait 2s` waits for two seconds. */
  | 'sleep-number'
  /** `restart apps as=deployment` left the application running, because its `read` has `restart: false`. */
  | 'not-restarted'
  /** The lab failed, and the listed claims had delayed it: they held at once, but were watched until a change had its effect. */
  | 'added-waits'
  /** A command with `at` runs late, because the waits before it take longer. */
  | 'late-command'
  /** A fault did not strike, which its comment [`# may have no effect`](docs/guides/labs.md#faults-that-may-have-no-effect) allows. */
  | 'fault-without-effect'
  /** A power cut of a real server found no unsynced data. */
  | 'nothing-unsynced'
  /** After the signal of a graceful stop, a server exited with an error, or needed SIGKILL. */
  | 'unclean-stop'
  /** A handler of your protocol was slow, and the operating system does not report whether it was waiting for a processor. */
  | 'unmeasured-wait'
  /** A server's log has lines that look fatal. */
  | 'alarming-log'
  /** A `.env` file cannot be read, so [its values are not masked](docs/guides/secrets.md), and may appear on the terminal. */
  | 'unmasked-file'
  /** The faults of `chaos` may have been shorter than a timeout that it cannot see, such as one that your protocol computes from a clock. */
  | 'unseen-timeouts'
  /** A round of `chaos` did not recover within [the recovery time](docs/guides/checks.md#the-recovery-time). */
  | 'recovery-time'
  /** An action did not succeed again even without faults, so `chaos` left it out of the check `actions-recover`. */
  | 'one-time-action'
  /** The lab has lengthened some timeouts to suit the delays between your [zones](docs/guides/zones.md). */
  | 'lengthened-timeouts'

export interface LabWarning {
  /** The kind of warning. */
  readonly code: WarningCode
  /** What happened, and what to do about it. */
  readonly message: string
  /** The lab file. Absent if the message is about the command line or a call of the API. */
  readonly file?: string
  /** The line in `file`, 1-based. */
  readonly line?: number
}

/** Says that a command may have done something else than its author meant. Unlike a warning, it never changes a verdict. */
export interface LabNote extends Omit<LabWarning, 'code'> {
  /** The kind of note. */
  readonly code: NoteCode
}

/** What the pass of a check leaves open. Like a note, it never changes a verdict. */
export interface Caveat {
  /** The name of the check. */
  readonly name: string
  /** What its pass leaves open. */
  readonly notRuledOut: string
}

/** Returns the warnings of one file in the order of their lines, each once. */
export function warningsOfFile(file: string, warnings: readonly LabWarning[]): readonly LabWarning[] {
  const distinct = new Map(warnings.map((warning) => [`${warning.line} ${warning.code} ${warning.message}`, { ...warning, file }]))
  return [...distinct.values()].sort((a, b) => (a.line ?? 0) - (b.line ?? 0))
}
