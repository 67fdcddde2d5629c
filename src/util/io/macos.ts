/**
 * What the lab does differently on macOS, which has no /proc. The formats follow Apple's ps(1) and its source, `ps/print.c` of adv_cmds.
 * test/README.md#macos lists the differences.
 */
import { execFile, execFileSync } from 'node:child_process'
import { NeedsLinux } from './environment-errors.ts'

export const IS_MACOS = process.platform === 'darwin'

/** Whether the event loop reports that the last writer of a named pipe has closed it. kqueue does not. */
export const REPORTS_END_OF_FIFO = !IS_MACOS

/** Throws NeedsLinux on other systems, whose only loopback address is 127.0.0.1. */
export function requireLinuxForServers(): void {
  if (process.platform === 'linux') return
  throw new NeedsLinux('real servers need Linux, where all of 127.0.0.0/8 is local. Use a Linux container or virtual machine')
}

/** `ps` prints start times in the locale and time zone of its environment, so both are fixed. */
const TOOL_OPTIONS = { encoding: 'utf8', env: { LC_ALL: 'C', TZ: 'UTC0' }, timeout: 5_000 } as const

/** Returns the empty string if the tool fails, as `ps` does for an unknown pid. */
function outputOf(tool: string, args: readonly string[]): string {
  try {
    return execFileSync(tool, args, { ...TOOL_OPTIONS, stdio: ['ignore', 'pipe', 'ignore'] })
  } catch {
    return ''
  }
}

/** Returns the id that macOS draws at each boot, or null. Unlike the host name, it does not change with the network. */
export function bootSessionId(): string | null {
  if (!IS_MACOS) return null
  return outputOf('/usr/sbin/sysctl', ['-n', 'kern.bootsessionuuid']).trim() || null
}

export interface PsRow {
  readonly parent: number
  /** The state letter. As on Linux, `T` is stopped and `Z` is a zombie. */
  readonly state: string
  readonly rssKb: number
  /** Processor time, user and system, in ticks of 10 ms. */
  readonly cpuTicks: number
  /** The start time in seconds since 1970, as text. */
  readonly start: string
}

/** Processes by pid. */
export type PsTable = ReadonlyMap<number, PsRow>

const PS = '/bin/ps'
/** Each column has its own `-o`, because the text after `=` is the column's header. */
const PS_COLUMNS = ['pid', 'ppid', 'state', 'rss', 'time', 'lstart'].flatMap((name) => ['-o', `${name}=`])
const PS_LINE = /^ *(\d+) +(\d+) +(\S)\S* +(\d+) +(\d+):(\d\d\.\d\d) +(\S.*)$/gm
const TICKS_PER_SECOND = 100

/** Parses lines such as `501 1 Ss+ 2048 123:45.67 Mon Jan  5 09:03:07 2026`. The CPU time is in minutes and seconds. */
export function parsePs(output: string): PsTable {
  const table = new Map<number, PsRow>()
  for (const [, pid, parent, state = '', rssKb, minutes, seconds, started] of output.matchAll(PS_LINE)) {
    table.set(Number(pid), {
      parent: Number(parent),
      state,
      rssKb: Number(rssKb),
      cpuTicks: Math.round((Number(minutes) * 60 + Number(seconds)) * TICKS_PER_SECOND),
      start: String(Date.parse(`${started} UTC`) / 1000),
    })
  }
  return table
}

let current: PsTable | null = null

/** Lists all processes now; null on other systems. The calls of one synchronous stretch of code share one run of `ps`. */
export function currentPsTable(): PsTable | null {
  if (!IS_MACOS || current !== null) return current
  current = parsePs(outputOf(PS, ['-A', ...PS_COLUMNS]))
  queueMicrotask(() => {
    current = null
  })
  return current
}

export function psRowOf(pid: number): PsRow | null {
  return current?.get(pid) ?? parsePs(outputOf(PS, ['-p', String(pid), ...PS_COLUMNS])).get(pid) ?? null
}

/** The least time between two runs of `ps` for samples, which bounds their cost. */
const SAMPLE_GAP_MS = 250
let sampled: PsTable = new Map()
let nextSampleMs = 0

/**
 * Returns the latest list of all processes, which is empty at first; null on other systems. The next list is read in the background, so
 * that periodic measurements do not delay messages.
 */
export function sampledPsTable(): PsTable | null {
  if (!IS_MACOS) return null
  if (performance.now() >= nextSampleMs) {
    nextSampleMs = Number.POSITIVE_INFINITY
    execFile(PS, ['-A', ...PS_COLUMNS], TOOL_OPTIONS, (_error, output) => {
      sampled = parsePs(output)
      nextSampleMs = performance.now() + SAMPLE_GAP_MS
    })
  }
  return sampled
}
