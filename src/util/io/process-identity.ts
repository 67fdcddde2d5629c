/** Identifies a process by pid and start time, since pids are reused. */
import { readlinkSync } from 'node:fs'
import { createRequire } from 'node:module'
import { hostname } from 'node:os'
import { bootSessionId } from './macos.ts'
import { processStat, procPath, readProc } from './procfs.ts'

export type ProcessState =
  | { readonly alive: false }
  /** A running process. `start` is its start time as text; null if the system does not provide it. */
  | { readonly alive: true; readonly start: string | null }

/** Returns whether a process is alive, and its start time. A zombie counts as dead, since it holds no resources. */
export function processState(pid: number, folder?: string): ProcessState {
  const stat = processStat(pid, folder)
  if (stat === null) return processExists(pid) ? { alive: true, start: null } : { alive: false }
  return stat.state === 'Z' || stat.state === 'X' ? { alive: false } : { alive: true, start: stat.start }
}

/** Probes with signal 0. EPERM means that the process exists and belongs to another user. */
export function processExists(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    return error instanceof Error && 'code' in error && error.code === 'EPERM'
  }
}

/**
 * Returns an id for this boot and container, within which pids are meaningful. A shared folder may hold pids from elsewhere. The id has
 * eight characters, to keep socket paths short.
 */
export function pidNamespaceId(): string {
  // `node:crypto` is loaded here, because node processes import this file, never call this function, and would pay 4 ms at each start.
  const { createHash }: typeof import('node:crypto') = createRequire(process.execPath)('node:crypto')
  cachedNamespaceId ??= createHash('sha256').update(describePidNamespace()).digest('hex').slice(0, 8)
  return cachedNamespaceId
}

let cachedNamespaceId: string | null = null

function describePidNamespace(): string {
  try {
    return `${readProc('sys/kernel/random/boot_id')} ${readlinkSync(procPath('self/ns/pid'))}`
  } catch {
    // Only Linux has pid namespaces. The host name is the last resort, because it can change.
    return bootSessionId() ?? hostname()
  }
}

/** The text with which a process marks a folder as its own: `pid start namespace`. */
export function ownerMark(): string {
  return `${process.pid} ${startTimeOf(process.pid)} ${pidNamespaceId()}`
}

export function startTimeOf(pid: number): string {
  const state = processState(pid)
  return (state.alive ? state.start : null) ?? 'unknown'
}

/**
 * Whether the process that owns a folder still runs. `elsewhere` means that this is unknown, as it ran on another machine, in another
 * container or before a reboot.
 */
export type OwnerState = 'running' | 'gone' | 'elsewhere'

/** Returns whether the process that wrote `mark` (see `ownerMark`) still runs. Also accepts a bare pid, as earlier versions wrote. */
export function ownerStateOf(mark: string): OwnerState {
  const [pid = '', start, namespace] = mark.trim().split(' ')
  const id = Number(pid)
  if (!Number.isSafeInteger(id) || id <= 0) return 'gone'
  if (namespace !== undefined && namespace !== pidNamespaceId()) return 'elsewhere'
  const state = processState(id)
  if (!state.alive) return 'gone'
  // The mark is a bare pid, which only earlier versions wrote. If it equals our own pid (common for pid 1 in containers), its writer is
  // gone.
  if (start === undefined) return id === process.pid ? 'gone' : 'running'
  return state.start === null || start === 'unknown' || state.start === start ? 'running' : 'gone'
}
