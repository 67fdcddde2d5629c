/**
 * What Linux tells of its processes, in the files of /proc. Other systems have no such folder and some containers hide it, so every answer may
 * be null, and whoever asks must do without.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

/** `SPLITBRAIN_PROC` names another folder: one that is not there makes this a system that tells nothing, for tests. */
const FOLDER = process.env.SPLITBRAIN_PROC ?? '/proc'

export function procPath(name: string): string {
  return join(FOLDER, name)
}

/** The whole file, or null. */
export function readProc(name: string, folder = FOLDER): string | null {
  try {
    return readFileSync(join(folder, name), 'utf8')
  } catch {
    return null
  }
}

/** The memory of this process. On Linux Node reads it from /proc, and throws without that: then the most that the process ever had stands for it. */
export function residentBytes(): number {
  try {
    return process.memoryUsage.rss()
  } catch {
    return process.resourceUsage().maxRSS * 1024
  }
}

export interface ProcessStat {
  /** One letter: `R` runs, `S` and `D` wait, `T` is stopped, `Z` has ended. */
  readonly state: string
  /** Clock ticks since boot, as text. */
  readonly start: string
  /** Processor time, user and system, in ticks. */
  readonly cpuTicks: number
}

/** Null when the process is gone, or where the system does not tell. */
export function processStat(pid: number, folder = FOLDER): ProcessStat | null {
  const stat = readProc(`${pid}/stat`, folder)
  if (stat === null) return null
  // The name in parentheses may hold anything, spaces too: fields are counted from behind it (proc(5): 3 state, 14 and 15 times, 22 start).
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  const [state, start] = [fields[0], fields[19]]
  return state === undefined || start === undefined ? null : { state, start, cpuTicks: Number(fields[11]) + Number(fields[12]) }
}
