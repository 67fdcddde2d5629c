/** Identifies a process by pid and start time, since pids are reused. */
import { createHash } from 'node:crypto'
import { readlinkSync } from 'node:fs'
import { hostname } from 'node:os'
import { processStat, procPath, readProc } from './procfs.ts'

export type ProcessState =
  | { readonly alive: false }
  /** `start` is in clock ticks since boot, as text; null if the system does not provide it. */
  | { readonly alive: true; readonly start: string | null }

/** A zombie counts as dead, since it holds no resources. */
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

/** Identifies the boot and container in which pids are valid, as folders can be shared. Eight characters keep socket paths short. */
export function pidNamespaceId(): string {
  cachedNamespaceId ??= createHash('sha256').update(describePidNamespace()).digest('hex').slice(0, 8)
  return cachedNamespaceId
}

let cachedNamespaceId: string | null = null

function describePidNamespace(): string {
  try {
    return `${readProc('sys/kernel/random/boot_id')} ${readlinkSync(procPath('self/ns/pid'))}`
  } catch {
    // The boot id and pid namespace are available on Linux only.
    return hostname()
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

/** `elsewhere`: the owner ran on another machine, in another container or before a reboot, so its state is unknown. */
export type OwnerState = 'running' | 'gone' | 'elsewhere'

/** Also accepts a mark that is only a pid, as earlier versions wrote it. */
export function ownerStateOf(mark: string): OwnerState {
  const [pid = '', start, namespace] = mark.trim().split(' ')
  const id = Number(pid)
  if (!Number.isSafeInteger(id) || id <= 0) return 'gone'
  if (namespace !== undefined && namespace !== pidNamespaceId()) return 'elsewhere'
  const state = processState(id)
  if (!state.alive) return 'gone'
  // This process writes full marks, so a bare mark with its pid came from an earlier process. That is common for pid 1 in containers.
  if (start === undefined) return id === process.pid ? 'gone' : 'running'
  return state.start === null || start === 'unknown' || state.start === start ? 'running' : 'gone'
}
