/** Names and finds the sockets of running labs. Names include the pid namespace, so that containers can share one socket folder. */
import { closeSync, existsSync, openSync, readdirSync, statSync, unlinkSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { pidNamespaceId, processExists } from '../../util/io/process-identity.ts'
import { procPath } from '../../util/io/procfs.ts'

/** A socket path is limited to 104 bytes on macOS and 108 on Linux, including the terminating NUL. */
const MAX_PATH_BYTES = 103
/** Sockets of other pid namespaces (for example from before a reboot) are removed at this age. */
const STALE_SOCKET_MS = 30 * 24 * 3_600_000

export interface SocketAddress {
  readonly path: string
  /** Closes the directory descriptor through which an overlong socket path is reached. Call it once the socket is connected or closed. */
  release(): void
}

/** Returns an address for a socket path. A path that is too long is reached through /proc/self/fd; this throws if /proc is missing. */
export function socketAddressOf(path: string): SocketAddress {
  if (Buffer.byteLength(path) <= MAX_PATH_BYTES) return { path, release: () => {} }
  if (!existsSync(procPath('self/fd')))
    throw new Error(`the path ${path} is too long for a socket (${MAX_PATH_BYTES} bytes); set XDG_STATE_HOME to a shorter path`)
  const folder = openSync(dirname(path), 'r')
  let open = true
  return {
    path: procPath(`self/fd/${folder}/${basename(path)}`),
    release: () => {
      if (open) closeSync(folder)
      open = false
    },
  }
}

export interface LabSocket {
  readonly path: string
  readonly pid: number
  /** The lab's number among the labs of its process, starting at 1. */
  readonly number: number
  readonly madeMs: number
}

export function socketsFolder(stateFolder: string): string {
  return join(stateFolder, 'labs')
}

export function socketName(pid: number, number: number): string {
  return `${pid}-${number}-${pidNamespaceId()}.sock`
}

const SOCKET_NAME = /^(\d{1,10})-(\d{1,6})-([0-9a-f]{8})\.sock$/

/** Extracts the pid and lab number from a socket path; null for another pid namespace or a non-lab file. */
export function parseSocketName(path: string): { readonly pid: number; readonly number: number } | null {
  const found = SOCKET_NAME.exec(basename(path))
  if (found === null || found[3] !== pidNamespaceId()) return null
  return { pid: Number(found[1]), number: Number(found[2]) }
}

/** Lists the sockets of running labs, newest first, and removes those that killed labs left behind. */
export function liveSockets(folder: string): readonly LabSocket[] {
  return listFolder(folder)
    .flatMap((name): LabSocket[] => {
      const parsed = parseSocketName(name)
      const path = join(folder, name)
      if (parsed === null) {
        if (SOCKET_NAME.test(name) && (createdAtMs(path) ?? Date.now()) < Date.now() - STALE_SOCKET_MS) unlink(path)
        return []
      }
      if (!processExists(parsed.pid)) {
        removeSocket(path)
        return []
      }
      const madeMs = createdAtMs(path)
      return madeMs === null ? [] : [{ path, ...parsed, madeMs }]
    })
    .sort((a, b) => b.madeMs - a.madeMs || b.number - a.number)
}

/** Removes the socket if it exists. The path may come from the user, so only lab sockets of this pid namespace are removed. */
export function removeSocket(path: string): void {
  if (parseSocketName(path) !== null) unlink(path)
}

function unlink(path: string): void {
  try {
    unlinkSync(path)
  } catch {
    // The socket is already gone, or belongs to another user.
  }
}

function listFolder(folder: string): readonly string[] {
  try {
    return readdirSync(folder)
  } catch {
    return []
  }
}

function createdAtMs(path: string): number | null {
  try {
    return statSync(path).mtimeMs
  } catch {
    return null
  }
}
