/** Makes the result of a run that has just begun. */
import { packageVersion } from '../package.ts'
import { type CiSlice, formatCiSlice } from '../util/ci-slice.ts'
import type { RunResult } from './result.ts'

interface RunSetup {
  readonly patience: number
  readonly strict?: boolean | undefined
  readonly shard?: CiSlice | undefined
}

export function emptyRun({ patience, strict, shard }: RunSetup): RunResult {
  return {
    version: packageVersion(),
    node: process.version,
    platform: `${process.platform} ${process.arch}`,
    startedAt: new Date().toISOString(),
    patience,
    suites: [],
    ...(strict !== false && { strict: true }),
    ...(shard !== undefined && { shards: [formatCiSlice(shard)] }),
    ms: 0,
  }
}
