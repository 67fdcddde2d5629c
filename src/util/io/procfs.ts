/** Reads process information from Linux's /proc, or from `ps` on macOS. Some containers have neither, so callers must handle null. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { currentPsTable, IS_MACOS, type PsTable, psRowOf, sampledPsTable } from './macos.ts'

/** Where /proc is read from. Tests set `SPLITBRAIN_PROC` to a missing folder, to simulate a system without /proc. */
export const PROC_FOLDER = process.env.SPLITBRAIN_PROC ?? '/proc'

export function procPath(name: string): string {
  return join(PROC_FOLDER, name)
}

export function readProc(name: string, folder = PROC_FOLDER): string | null {
  try {
    return readFileSync(join(folder, name), 'utf8')
  } catch {
    return null
  }
}

/** Returns this process's resident set size. On Linux without /proc, Node cannot read that, so the peak size is returned instead. */
export function residentBytes(): number {
  try {
    return process.memoryUsage.rss()
  } catch {
    return process.resourceUsage().maxRSS * 1024
  }
}

export interface ProcessStat {
  /** The state letter: `R` running, `S` and `D` waiting, `T` stopped, `Z` zombie. */
  readonly state: string
  /** The start time as text, in the system's own unit. */
  readonly start: string
  /** Processor time, user and system, in ticks. */
  readonly cpuTicks: number
}

/** Reads a process's state, start time and CPU time. Returns null if the process is gone or unknown. With `folder`, only that is read. */
export function processStat(pid: number, folder?: string): ProcessStat | null {
  if (IS_MACOS && folder === undefined) return psRowOf(pid)
  const stat = readProc(`${pid}/stat`, folder)
  if (stat === null) return null
  // The command name in parentheses may contain spaces, so split only the text after it. In proc(5), field 3 is the state, 14 and 15 are
  // CPU times, and 22 is the start time.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  const [state, start] = [fields[0], fields[19]]
  return state === undefined || start === undefined ? null : { state, start, cpuTicks: Number(fields[11]) + Number(fields[12]) }
}

export function threadStat(pid: number, thread: number): ProcessStat | null {
  return processStat(thread, procPath(`${pid}/task`))
}

/** Returns the numeric entries of a folder in /proc, which are process or thread ids; none if it cannot be read. */
export function listProcIds(folder: string): number[] {
  try {
    return readdirSync(procPath(folder)).map(Number).filter(Number.isInteger)
  } catch {
    return []
  }
}

/** Returns these processes and their descendants, parents first. The search ends once it has found more than `limit`. */
export function withDescendants(roots: readonly number[], limit = Number.POSITIVE_INFINITY, table = currentPsTable()): number[] {
  const pids = new Set(roots)
  for (const pid of pids) {
    if (pids.size > limit) break
    for (const child of childrenOf(pid, table)) pids.add(child)
  }
  return [...pids]
}

function childrenOf(pid: number, table: PsTable | null): number[] {
  if (table !== null) return [...table.keys()].filter((child) => table.get(child)?.parent === pid)
  // Linux lists a child under the thread that forked it.
  const lists = listProcIds(`${pid}/task`).map((thread) => readProc(`${pid}/task/${thread}/children`))
  return lists.flatMap((list) => list?.match(/\d+/g) ?? []).map(Number)
}

/** Returns a process's resident memory, or only its anonymous part. `ps` reports only the whole. */
export function residentKb(pid: number, field: 'VmRSS' | 'RssAnon', table: PsTable | null): number {
  if (table !== null) return table.get(pid)?.rssKb ?? 0
  return Number(new RegExp(`^${field}:\\s*(\\d+)`, 'm').exec(readProc(`${pid}/status`) ?? '')?.[1] ?? 0)
}

export interface ProcessUsage {
  readonly rssBytes: number
  readonly cpuUs: number
}

/** Returns null if the system accounts no memory to this process. */
export function ownUsage(): ProcessUsage | null {
  const rssBytes = residentBytes()
  const { user, system } = process.cpuUsage()
  return rssBytes === 0 ? null : { rssBytes, cpuUs: user + system }
}

/** Linux reports processor time in ticks of 10 ms (USER_HZ). */
export const CPU_TICK_MS = 10

export function usedCpuMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}

/** Returns the CPU time of one process, or null if it is unknown. It does not block on macOS, where it may be a quarter of a second old. */
export function cpuMsOf(pid: number): number | null {
  const table = sampledPsTable()
  const stat = table === null ? processStat(pid) : table.get(pid)
  return stat == null ? null : stat.cpuTicks * CPU_TICK_MS
}

/** Bounds the cost of reading a program that forks without end. */
const MAX_TREE_PROCESSES = 16

/** Sums the usage of a process and its descendants, such as a wrapper script and its program. Returns null if the process is unknown. */
export function processTreeUsage(root: number): ProcessUsage | null {
  const table = sampledPsTable()
  let rssKb = 0
  let ticks = 0
  for (const pid of withDescendants([root], MAX_TREE_PROCESSES, table).slice(0, MAX_TREE_PROCESSES)) {
    const stat = table === null ? processStat(pid) : (table.get(pid) ?? null)
    if (stat === null && pid === root) return null
    ticks += stat?.cpuTicks ?? 0
    rssKb += residentKb(pid, 'VmRSS', table)
  }
  return { rssBytes: rssKb * 1024, cpuUs: ticks * CPU_TICK_MS * 1000 }
}
