/** Finds out from /proc which member holds a socket. A member is a process with all its descendants. */

import { readdirSync, readlinkSync } from 'node:fs'
import type { EndpointId } from '../../protocol/machine.ts'
import { systemReasonOf } from '../../util/io/environment-errors.ts'
import { processExists } from '../../util/io/process-identity.ts'
import { procPath, readProc, withDescendants } from '../../util/io/procfs.ts'

/** Bounds the cost of reading a program that forks without end. */
const MAX_MEMBER_PROCESSES = 4_096

/** A member with a process whose descriptors cannot be read, usually because it runs as another user. */
export interface UnreadableMember {
  readonly id: EndpointId
  /** The user of that process; null if that is hidden too. */
  readonly uid: number | null
  readonly reason: string
}

/** A member or client, and the main process of one of its programs. */
export type ProcessOf = readonly [id: EndpointId, pid: number]

export interface SocketOwners {
  readonly byInode: ReadonlyMap<number, EndpointId>
  readonly unreadable: readonly UnreadableMember[]
}

/** `pids` holds the main process of each running member. */
export function readSocketOwners(pids: Iterable<ProcessOf>): SocketOwners {
  const byInode = new Map<number, EndpointId>()
  const unreadable: UnreadableMember[] = []
  for (const [id, root] of pids) {
    const tree = withDescendants([root], MAX_MEMBER_PROCESSES)
    if (tree.length > MAX_MEMBER_PROCESSES) unreadable.push({ id, uid: null, reason: `it has over ${MAX_MEMBER_PROCESSES} processes` })
    // Some kernels are built without the lists of children. A descendant's sockets would then be overlooked.
    if (readProc(`${root}/task/${root}/children`) === null && readProc(`${root}/status`) !== null) {
      unreadable.push({ id, uid: null, reason: '/proc does not list its child processes' })
    }
    for (const pid of tree) {
      try {
        for (const inode of socketInodes(pid)) byInode.set(inode, id)
      } catch (error) {
        // The descriptors of a process that has exited, but is not yet reaped, belong to root.
        const status = readProc(`${pid}/status`) ?? ''
        if (/^State:\s+[ZX]/m.test(status) || (status === '' && !processExists(pid))) continue
        const uid = /^Uid:\s+\d+\s+(\d+)/m.exec(status)?.[1]
        unreadable.push({ id, uid: uid === undefined ? null : Number(uid), reason: systemReasonOf(error) })
      }
    }
  }
  return { byInode, unreadable }
}

/** A member or client, and the descriptor by which one of its processes holds a socket. */
export interface SocketHolder extends SocketDescriptor {
  readonly id: EndpointId
}

interface SocketDescriptor {
  /** The link in /proc. */
  readonly path: string
  readonly inode: number
}

/** Returns null if none of the programs holds the socket, as far as their descriptors can be read. */
export function findSocketHolder(pids: Iterable<ProcessOf>, inode: number): SocketHolder | null {
  for (const [id, root] of pids) {
    for (const pid of withDescendants([root], MAX_MEMBER_PROCESSES)) {
      try {
        const descriptor = socketDescriptors(pid).find((each) => each.inode === inode)
        if (descriptor !== undefined) return { id, ...descriptor }
      } catch {
        // The process has exited, or belongs to another user.
      }
    }
  }
  return null
}

export function stillHolds({ path, inode }: SocketHolder): boolean {
  try {
    return readlinkSync(path) === `socket:[${inode}]`
  } catch {
    return false
  }
}

/** Returns the inodes of a process's sockets. Throws the system's error if its descriptors cannot be read. */
export function socketInodes(pid: number | 'self'): number[] {
  return socketDescriptors(pid).map(({ inode }) => inode)
}

function socketDescriptors(pid: number | 'self'): SocketDescriptor[] {
  const folder = procPath(`${pid}/fd`)
  return readdirSync(folder).flatMap((descriptor) => {
    const path = `${folder}/${descriptor}`
    try {
      const inode = /^socket:\[(\d+)\]$/.exec(readlinkSync(path))?.[1]
      return inode === undefined ? [] : [{ path, inode: Number(inode) }]
    } catch (error) {
      // The descriptor was closed after the folder was listed.
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return []
      throw error
    }
  })
}
