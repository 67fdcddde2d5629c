/** The messages between `splitbrain mark` and the child process that runs one exercise stage, and the child's resource limits. */

export interface StageJob extends StageOptions {
  readonly file: string
  readonly seeds: number
  readonly limits: StageLimits
  readonly parentPid: number
}

export interface StageOptions {
  /** The student's file, and the only files that it may import. */
  readonly imports?: { readonly of: string; readonly allowed: readonly string[] }
  /** Shrinks the failure of this seed for at most `limitMs`, instead of running the stage's seeds. */
  readonly shrink?: { readonly seed: number; readonly limitMs: number }
}

export interface StageLimits {
  /** Limit on CPU time, applied separately to loading the file and to simulating each seed. */
  readonly seedCpuMs: number
  readonly stageCpuMs: number
  readonly memoryMb: number
  /** Wall-clock limit for one seed. It depends on the machine's load, so exceeding it gives `not marked` instead of a failure. */
  readonly seedWallMs: number
}

export interface StageFailure {
  readonly why: string
  readonly seed: number | null
  /**
   * `violation`: the seed broke a rule, so its run can be shrunk. `undecided`: a checker gave up. `nothing-judged`: the stage could not
   * fail. `aborted`: the marker stopped the stage.
   */
  readonly cause?: 'violation' | 'undecided' | 'nothing-judged' | 'aborted'
  readonly steps?: readonly string[]
}

/** A progress or result message from the child process, sent as a JSON line on `REPORT_FD`. Kind `seed` means a seed is starting. */
export type StageReport =
  | { readonly kind: 'ready' | 'passed' }
  | { readonly kind: 'seed'; readonly seed: number }
  | ({ readonly kind: 'failed' } & StageFailure)
  | { readonly kind: 'limit'; readonly limit: keyof StageLimits }

/** The file descriptor for the child's reports. Standard output is unsuitable, because the student's code may write to it. */
export const REPORT_FD = 3

const SEED_CPU_MS = 10_000
const STAGE_CPU_MS_PER_SEED = 2000
const MEMORY_MB = 1024
const SEED_WALL_MS = 300_000

export function limitsFor(seeds: number, patience: number, memoryMb = MEMORY_MB): StageLimits {
  return {
    seedCpuMs: SEED_CPU_MS * patience,
    stageCpuMs: (SEED_CPU_MS + seeds * STAGE_CPU_MS_PER_SEED) * patience,
    memoryMb,
    seedWallMs: SEED_WALL_MS * patience,
  }
}
