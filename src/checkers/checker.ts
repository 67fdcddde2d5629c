/** The interface of a history checker, and its verdict. */
import type { FaultEvent, HistoryEvent } from '../history/event-types.ts'
import type { StoreName } from '../models/operations.ts'
import type { Responsible } from '../protocol/responsible-setting.ts'
import type { Evidence } from './evidence.ts'

export type CheckedStore = StoreName | (string & {})

/** Facts about the run that are not in its history. */
export interface CheckContext {
  /** The time of the check, on the history's clock. Pending operations may still complete. */
  readonly atNs: number
  readonly settings: Readonly<Record<string, string>>
  /** Node-to-node message delays (`samplesMs`), measured since the network faults last changed (`sinceMs`, from the start of the run). */
  readonly delays: { readonly sinceMs: number; readonly samplesMs: readonly number[] }
}

/** A checker's result. `unknown` is never a pass: the check ran out of time or memory, or the history had too little evidence. */
export type Verdict = VerdictDetails & Outcome

/** There is no `valid` without evidence. Only the stored results of earlier versions lack it. */
export type Outcome =
  | {
      /** The check's [verdict](docs/getting-started/verdicts.md). */
      readonly verdict: 'valid'
      /** What the check has judged. Each `valid` has it. */
      readonly evidence: Evidence
    }
  | { readonly verdict: 'invalid' | 'unknown'; readonly evidence?: Evidence }

export interface VerdictDetails {
  /** One sentence: the violation, the reason for `unknown`, or what was checked. */
  readonly why: string
  /**
   * A code that tells the violations of one check apart, such as `stale`, an anomaly of Elle, or the name of a rule. An `unknown` has
   * `vacuous` if nothing happened that could have broken the rule.
   */
  readonly kind?: string
  /** The smallest set of events found that shows the violation, in time order. Empty unless invalid. */
  readonly witness: readonly HistoryEvent[]
  /**
   * Set if the only finding is a read or drain that missed an acknowledged write. The write may not be lost: an unreachable replica may hold it.
   */
  readonly missed?: true
  /** The element of a set that the witness's last read lacks. */
  readonly lostValue?: string | number
  /** The setting or deliberate bug that explains the violation. The lab adds it, not the checker. */
  readonly responsible?: Responsible
  /** The number of operations checked, without the reads that got no answer. */
  readonly operations: number
  /** How many of these operations have an unknown outcome. */
  readonly open: number
  /** What is in the check's scope but was not judged, one clause each. A verdict with any is never `valid`. */
  readonly leftOut?: readonly string[]
  /** What a `valid` has not ruled out, because checking it is too costly or the history hides it. A checker ends `why` with this clause. */
  readonly notRuledOut?: string
  /** Set by the lab if all the evidence of a `valid` is older than the last change: one clause that says so. */
  readonly notJudged?: string
  /** The key that decided the verdict, for checkers that work per key. */
  readonly key?: string
  /** Assumptions made in interpreting an ambiguous history, one sentence each. */
  readonly notes?: readonly string[]
  /** A table of measurements for display. All rows have the same number of cells. */
  readonly rows?: readonly (readonly string[])[]
  /** The dependency cycle among transactions that decided the verdict, if one did. */
  readonly cycle?: DependencyCycle
  /** Set by the checks of a lab's transactions: Elle's names of the forbidden anomalies that were found, worst first. */
  readonly anomalies?: readonly string[]
}

/**
 * Why one transaction must precede another. The second one overwrote the first one's write (`ww`), read that write (`wr`), overwrote what
 * the first one read (`rw`), followed it in the same client (`process`), or began after it had ended (`realtime`).
 */
export type DependencyKind = 'ww' | 'wr' | 'rw' | 'process' | 'realtime'

/** Transactions of which each must precede the next, and the last the first, so that no serial order exists. */
export interface DependencyCycle {
  /** Elle's name for the anomaly, such as `G-single-item`. */
  readonly anomaly: string
  /** The everyday name, such as `read skew`. */
  readonly everydayName: string
  /** `name` is the label that the explanations use, such as `T12`. Each of `steps` is text such as `append 3 1` or `r 3 [1,2]`. */
  readonly transactions: readonly { readonly name: string; readonly process: number; readonly steps: readonly string[] }[]
  /** Edge i leads from transaction i to the next one, and the last edge back to the first. `from` and `to` are transaction names. */
  readonly edges: readonly {
    readonly from: string
    readonly to: string
    readonly kind: DependencyKind
    readonly key?: string
    readonly explanation: string
  }[]
}

export interface CheckLimits {
  /** Time limit of the check. When it is exceeded, the verdict is `unknown`. */
  readonly timeMs: number
  /** Maximum number of search states held in memory. When it is exceeded, the verdict is `unknown`. */
  readonly configurations: number
  /** The moves that one search of `execution/search.ts` may try, in place of its default. Tests set it, to see a search give up. */
  readonly moves?: number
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
  /** The kind of store (such as key-value, lock or queue) that this checker judges. It is skipped if the history uses only other kinds. */
  readonly of?: CheckedStore
  /** The operations that this checker judges, if they are fewer than those of its store. See `operationsJudgedBy`. */
  readonly operations?: readonly string[]
  /** Help and completion offer the check only in a mode that has one of these operations. Default: in every mode with its store. */
  readonly needs?: readonly string[]
  /**
   * What the lab must read just before this check: every written key (once or twice), only keys not read since their last write, every queue,
   * every message in a queue, or every object of the mode's own store.
   */
  readonly wantsReads?: 'every-key' | 'every-key-twice' | 'unread-keys' | 'every-queue' | 'every-message' | 'every-thing'
  /** What the lab collects before this check only at its end, because that takes it from the user's clients. */
  readonly drains?: 'queues' | 'watches'
  /** Which parts of a history file's events hold values that the checker compares. Defaults to `fixed` (none). */
  readonly values?: ValueLayout
  /** Set if `check` needs its `context` argument. */
  readonly wantsScene?: true
  /** Checks a history. `faults` holds the injected faults, for checkers that report each phase between faults. */
  check(history: readonly HistoryEvent[], limits: CheckLimits, faults?: readonly FaultEvent[], context?: CheckContext): Verdict
}

/** What the lab must know to offer a check and prepare for it. The check itself runs in a worker thread. */
export type CheckSpec = Omit<Checker, 'check'>
