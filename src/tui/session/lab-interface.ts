/** The subset of the Lab interface that is used by the TUI and by commands piped to stdin. Tests supply a fake. */
import type { Scene } from '../../events/scene/scene.ts'
import type { NodeDetails } from '../../lab/node-details-types.ts'
import type { VerdictCoverage } from '../../lab/run/checking/unchecked-operations.ts'
import type { Answer, LabEvent } from '../../language/answer-types.ts'
import type { LabWarning } from '../../report/warning.ts'

/** Completion candidates, each a replacement for `line.slice(from, cursor)`. */
export interface Completion {
  readonly from: number
  readonly candidates: readonly string[]
}

export interface LabSetup {
  readonly mode: string
  /** For a user-written protocol, its path, as it must be passed to `--mode`. */
  readonly modeArgument?: string
  readonly nodes: number
  readonly seed: string
  /** Only the settings that were given explicitly. */
  readonly settings: readonly { readonly name: string; readonly value: string }[]
}

export interface LabPort {
  /**
   * Runs one command and resolves when it ends, even if the line ends in `&`: the caller decides whether to wait. Rejects only on a usage
   * error (see `isUsageError`) or if the lab itself fails. After `signal` aborts, the result is unspecified.
   */
  do(line: string, options?: { readonly signal?: AbortSignal; readonly blocksInput?: boolean }): Promise<Answer>
  /** Subscribes to the lab's events. An event with `failed: true` reports that a condition set with the `always` command was violated. */
  on(name: 'event', listener: (event: LabEvent) => void): unknown
  /** The current cluster state for display. Immutable: every change produces a new object. */
  readonly scene: Scene
  /** The present lab time. The scene's own time advances only with events. */
  nowNs?(): number
  /** Reads what a process stores. Absent in the page, where only recorded inputs may reach the cluster. */
  nodeDetails?(id: string): Promise<NodeDetails>
  complete(line: string, cursor: number): Completion
  /** Returns the syntax error in the completed words before the cursor, or null if they could still form a valid command. */
  wrongSoFar?(line: string, cursor: number): string | null
  /** Returns the word for a built-in command, which differs from its name if the mode has a command of that name. */
  builtInName?(name: string): string
  close(): Promise<void>
  /** The folder in which this run is recorded; null if it is not recorded. */
  readonly folder?: string | null
  /** Resolves when the lab is open; no command starts earlier. Absent if the lab is already open. */
  readonly opened?: Promise<unknown>
  /** How to attach the dashboard from another terminal. Null or absent until that is known. */
  readonly dashboard?: LabDashboard | null
  /** The lab's mode, size, seed and settings; null until the lab is open. */
  readonly setup?: LabSetup | null
  /** The latest verdict of each checker for this cluster. */
  readonly judged?: readonly VerdictCoverage[]
  /** The warnings are complete once the lab has closed. */
  readonly session?: { readonly warnings: readonly LabWarning[] }
  /** The command line that repeats this session. Absent if reopening the same cluster is enough. */
  readonly again?: string
}

export interface LabDashboard {
  readonly command: string | null
  readonly words: string
}

/** Whether the error is a syntax or argument error. These are reported with exit code 2 and without a stack trace. */
export function isUsageError(error: unknown): error is Error & { readonly beside?: string; readonly correction?: string | undefined } {
  return error instanceof Error && 'code' in error && error.code === 'usage'
}
