/** Memory and CPU usage of processes. The memory of other processes comes from /proc, and is NaN on systems other than Linux. */
import { processStat, readProc } from '../../util/io/procfs.ts'

/** The unit of CPU times in /proc (USER_HZ), which is the same on every platform that Node supports. */
const TICKS_PER_SECOND = 100

/** Returns a process's resident set size (`Rss`) or proportional set size (`Pss`), which splits shared pages among their users. */
export function memoryMb(pid: number, field: 'Rss' | 'Pss'): number {
  const rollup = readProc(`${pid}/smaps_rollup`) ?? ''
  return Number(new RegExp(`^${field}:\\s+(\\d+) kB`, 'm').exec(rollup)?.[1]) / 1000
}

export function ownCpuMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}

export function cpuSeconds(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => sum + (processStat(pid)?.cpuTicks ?? Number.NaN), 0) / TICKS_PER_SECOND
}
