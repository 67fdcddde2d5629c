/** What the command `run` offers to code that writes its labs while it runs, as chaos does. */
import type { RunResult } from '../report/result.ts'

export interface LabPlayer extends SuiteOutput {
  readonly signal: AbortSignal
  /** The result of a run without labs. */
  readonly empty: RunResult
  play(paths: readonly string[]): Promise<RunResult>
  /** Runs a lab without any output. */
  playUnseen(paths: readonly string[], testName: string): Promise<UnseenRun>
}

export interface UnseenRun {
  readonly result: RunResult
  /** Prints the lab, and gives it its page and bug report. `replays` tells that report how often the failure came back. */
  show(replays?: string): void
}

export interface SuiteOutput {
  print(lines: readonly string[]): void
  showProgress(text: string | null): void
}
