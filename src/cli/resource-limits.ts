/** Refuses to start under a limit of the shell (`ulimit`) that is too low. Only Linux tells a process its limits. */
import { EnvironmentFailure } from '../util/io/environment-errors.ts'
import { readProc } from '../util/io/procfs.ts'

/**
 * The least that a lab of three nodes and its checks need, measured with Node 26. With fewer files, some step of the lab fails at random.
 * With less address space, V8 aborts the process when a thread starts, which no handler can catch.
 */
const MINIMUMS = [
  { row: 'Max open files', flag: '-n', what: 'open files', unit: 1, least: 64, advised: '1024' },
  { row: 'Max address space', flag: '-v', what: 'kB of virtual memory', unit: 1024, least: 3_600_000, advised: 'unlimited' },
] as const

/** Throws EnvironmentFailure. */
export function checkResourceLimits(): void {
  const table = readProc('self/limits') ?? ''
  for (const { row, flag, what, unit, least, advised } of MINIMUMS) {
    const limit = Number(new RegExp(`^${row} +(\\d+)`, 'm').exec(table)?.[1] ?? Number.POSITIVE_INFINITY) / unit
    if (limit < least)
      throw new EnvironmentFailure(
        `this shell allows only ${limit} ${what}, and at least ${least} are needed. Use a shell with a higher limit: ulimit ${flag} ${advised}`,
      )
  }
}
