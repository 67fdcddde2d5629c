/** What `mark` and the process that runs one stage tell each other, and that process's limits. */

export interface StageJob {
  readonly file: string
  readonly seeds: number
  readonly limits: StageLimits
  readonly parentPid: number
}

export interface StageLimits {
  /** CPU time for loading the file, and for each seed. */
  readonly seedCpuMs: number
  readonly stageCpuMs: number
  readonly memoryMb: number
  /** Real time for one seed. Only this limit depends on the machine's load, so it leads to `not marked`. */
  readonly seedWallMs: number
}

/** One line of JSON on `REPORT_FD`. `seed` announces the seed that starts. */
export type StageReport =
  | { readonly kind: 'ready' | 'passed' }
  | { readonly kind: 'seed'; readonly seed: number }
  | { readonly kind: 'failed'; readonly why: string; readonly seed: number | null }
  | { readonly kind: 'limit'; readonly limit: keyof StageLimits }

/** Not standard output, which the submission may write to. */
export const REPORT_FD = 3

const SEED_CPU_MS = 10_000
const STAGE_CPU_MS_PER_SEED = 2000
const MEMORY_MB = 1024
const SEED_WALL_MS = 300_000

export function limitsFor(seeds: number, patience: number): StageLimits {
  return {
    seedCpuMs: SEED_CPU_MS * patience,
    stageCpuMs: (SEED_CPU_MS + seeds * STAGE_CPU_MS_PER_SEED) * patience,
    memoryMb: MEMORY_MB,
    seedWallMs: SEED_WALL_MS * patience,
  }
}
