/**
 * What the command line calls in the rooms below, each loaded when a command first needs it, so that `splitbrain` starts as fast as its
 * smallest part. Tests bring their own.
 */

import type { Readable } from 'node:stream'
import type { Verdict } from '../check/types.ts'
import type { ModeWords } from '../lab/language/context.ts'
import type { MarkRequest, MarkResult, StudentMarked } from '../lab/marking/mark-labs.ts'
import type { RunLabsRequest } from '../lab/suites/run-labs.ts'
import type { Shard } from '../machine/shard.ts'
import type { SuitePage } from '../report/page/index-page.ts'
import type { RunEvent, RunResult } from '../report/result.ts'
import type { SimReport } from '../sim/sim-report.ts'
import type { LabPort } from '../ui/lab-port.ts'

export interface OpenRequest {
  readonly mode: string
  /** Null: the mode's own number. */
  readonly nodes: number | null
  /** Null: a new one. */
  readonly seed: string | null
  /** As typed, `bug` and `preset` among them; the lab refuses a bad value as a usage error. */
  readonly settings: Readonly<Record<string, string>>
  /** Where `.splitbrain` is made; here if left out. */
  readonly baseDir?: string
  /** The run whose cluster goes on, as a person names it. */
  readonly resume?: string
}

/** What a cluster that goes on is, before it does. */
export interface EarlierCluster {
  readonly mode: string
  readonly servers: readonly string[]
}

export type RunRequest = RunLabsRequest

export interface SimRequest {
  readonly mode: string
  /** `A..B`, both included, or one seed. */
  readonly seeds: string
  /** `none` or a known-bad variant. */
  readonly bug: string
  /** Worker threads; null for all cores. */
  readonly jobs: number | null
  /** Print every row of a single seed. */
  readonly trace: boolean
  /** Make a failing seed small. */
  readonly minimise: boolean
  /** Run every known-bad variant. */
  readonly mutants: boolean
  readonly coverage: boolean
  /** Only this part of the seeds, or of the variants. */
  readonly shard?: Shard
}

export interface LabInfo {
  readonly file: string
  readonly title: string
  readonly modes: readonly string[]
  readonly tags: readonly string[]
  readonly nodes: number
  readonly steps: number
}

export interface Rooms {
  modes(): Promise<readonly ModeWords[]>
  openLab(request: OpenRequest): Promise<LabPort>
  /** Of the run that `--resume` names; below `baseDir` runs are kept. A usage error says why it cannot go on. */
  earlierCluster(run: string, baseDir: string): Promise<EarlierCluster>
  /** All files parse before any starts; a bad one is a usage error with file and line. */
  runLabs(request: RunRequest, report: (event: RunEvent) => void, signal: AbortSignal): Promise<RunResult>
  /** Parses only, as `runLabs` would. */
  listLabs(request: Pick<RunRequest, 'paths' | 'stdin' | 'tags' | 'note'>): Promise<readonly LabInfo[]>
  /** The folder of a run that a person names; `latest` is one. A usage error says what there is. */
  findRun(run: string): Promise<string>
  /** Answers its size in bytes. */
  writePage(folder: string, file: string): Promise<number>
  indexPage(run: RunResult, pages: readonly SuitePage[]): Promise<string>
  /** A bad key, or a path that leads nowhere, is a usage error before anything starts; a bad solution is a row of the result. */
  markLabs(
    request: MarkRequest,
    report: (event: StudentMarked) => void,
    signal: AbortSignal,
    begins?: (student: string, of: number) => void,
  ): Promise<MarkResult>
  /** The text of the handout that goes with a key. */
  blankLab(key: string): Promise<string>
  /** The names that `check --model` knows. */
  models(): Promise<readonly string[]>
  /**
   * `history`: a file, a folder or a run, as a person names it; or what another program says. One that cannot be read is rejected with file and line in
   * one sentence.
   */
  checkHistory(history: string | Readable, model: string): Promise<Verdict>
  /** Answers the exit code. */
  simulate(request: SimRequest, print: (line: string) => void, onReport?: (report: SimReport) => void): Promise<number>
  /** Plays a transcript and says where it tells something else than what happens. */
  playTranscript(file: string, print: (line: string) => void): Promise<number>
  bench(names: readonly string[], print: (line: string) => void): Promise<number>
}
