import type { RunOptions } from '../lab/run/run-options.ts'
import type { LabRun } from '../language/lab-file/lab-file-types.ts'
import type { ModeHandle } from '../protocol/mode-handle.ts'
import type { CaseResult, RunEvent, SuiteResult } from '../report/result.ts'
import { BlockState } from './block-state.ts'
import { IncidentCollector } from './incident-collector.ts'
import type { LabSource } from './lab-loader.ts'
import type { SuiteOutcome } from './single-lab-runner.ts'
import { buildSuiteResult } from './suite-result.ts'

export interface LabTaskOptions {
  readonly seed: string | null
  readonly patience: number
  /** See `RunOptions.realTime`. A lab can also ask for that in its front matter. */
  readonly realTime?: boolean | undefined
  /** Whether to rewrite the expected answers in the lab files, instead of comparing against them. */
  readonly update: boolean
  /** Whether a warning leaves the run without a verdict. Default: what each lab's front matter says. */
  readonly strict?: boolean | undefined
  readonly baseDir?: string | undefined
  /** Protects the run folders from pruning. The caller must release every folder of each lab, including those left by `reset`. */
  readonly holdFolders?: boolean | undefined
  /** The folder at which the paths of every lab begin. Default: that of its file. */
  readonly labDir?: string | undefined
  /** Whether to report each command and each answer. */
  readonly verbose?: boolean | undefined
}

export interface LabInMode {
  readonly source: LabSource
  readonly labRun: LabRun
}

export interface LabTask extends LabInMode {
  readonly round: number
}

/** Its `source` has handles in `protocols` in place of modes. */
export interface PortableLabTask extends LabTask {
  readonly protocols: readonly ModeHandle[]
  readonly options: LabTaskOptions
}

export type LabTaskOutcome = Pick<SuiteOutcome, 'result' | 'unkept' | 'answers'>

export interface StoppedComputer {
  readonly why: string
  /** Whether the lab's own code failed, as opposed to reaching a limit of the simulation. */
  readonly isCrash: boolean
  readonly folders: readonly string[]
}

export type SimulatedLabRunner = (
  task: PortableLabTask,
  timing: number,
  report: (event: RunEvent) => void,
  signal: AbortSignal,
) => Promise<LabTaskOutcome | StoppedComputer>

/** Returns the result of a lab that did not run to its end. `ended` are the blocks that did; the others are skipped for this reason. */
export function unfinishedResult(
  { source, labRun, round }: LabTask,
  run: RunOptions,
  { timing, why, ended = [] }: { readonly timing: number; readonly why: string; readonly ended?: readonly CaseResult[] },
): SuiteResult {
  const blocks = labRun.parts.flatMap((part) => (part.kind === 'lab' ? [new BlockState(source.file, part, 'compare')] : []))
  for (const block of blocks) block.skip(why)
  const result = buildSuiteResult({
    ...{ source, labRun, run, round, blocks, simulation: { timing }, witness: new IncidentCollector(labRun, () => 0) },
    ...{ checks: [], warnings: [], verdicts: [], healthTimeline: [], operations: { ok: 0, fail: 0, info: 0 } },
    ...{ exercised: undefined, cut: 'none', folder: null, ms: 0 },
  })
  return { ...result, cases: result.cases.map((skipped) => ended.find(({ line }) => line === skipped.line) ?? skipped) }
}
