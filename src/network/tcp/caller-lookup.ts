/** Identifies the member or client program behind a connection that came neither to a pair address nor from a member's address, by looking in /proc. */
import type { EndpointId } from '../../protocol/machine.ts'
import { type ProcessOf, readSocketOwners, socketInodes } from './socket-owners.ts'
import { connectionKey, readSocketTable, type SocketAddress } from './socket-table.ts'

/** Stands for a caller or sender that could not be identified. */
export const UNKNOWN: EndpointId = '?'

export function isBetweenEndpoints({ from, to }: { readonly from: EndpointId; readonly to: EndpointId }): boolean {
  return from !== UNKNOWN && to !== UNKNOWN
}

/**
 * The kernel hands out its table in pieces, and may skip a row if other sockets close meanwhile. So a connection that is missing from it
 * is looked for this many times.
 */
const MAX_TABLE_READS = 3

interface Question {
  readonly key: string
  readonly answer: (caller: EndpointId | null) => void
  reads: number
}

export class CallerLookup {
  /** The clients that run inside the lab's own process. The lab itself calls no front, so such a socket is theirs. */
  readonly inProcessCallers = new Set<EndpointId>()
  readonly #pids: ReadonlyMap<EndpointId, number>
  readonly #clients: Iterable<ProcessOf>
  #waiting: Question[] = []
  #isReading = false

  constructor(pids: ReadonlyMap<EndpointId, number>, clients: Iterable<ProcessOf>) {
    this.#pids = pids
    this.#clients = clients
  }

  /** Resolves to null if the caller is neither, cannot be read, or has closed its socket already: a closed socket has no owner. */
  find(caller: SocketAddress, called: SocketAddress): Promise<EndpointId | null> {
    return new Promise((answer) => {
      this.#waiting.push({ key: connectionKey(caller, called), answer, reads: 0 })
      if (!this.#isReading) void this.#answerAll()
    })
  }

  /** Reading the table takes milliseconds, so one read serves all connections that were waiting when it began. */
  async #answerAll(): Promise<void> {
    this.#isReading = true
    while (this.#waiting.length > 0) {
      const questions = this.#waiting
      this.#waiting = []
      // The caller's own timeout runs while its connection waits for the answer.
      const rows = await readSocketTable('tcp', { isUrgent: true }).catch(() => [])
      const inodes = new Map(rows.map(({ local, remote, inode }) => [connectionKey(local, remote), inode]))
      const byInode = new Map([...this.#readOwnSockets(), ...readSocketOwners(this.#pids).byInode])
      // There may be dozens of client programs, so their descriptors are read only if needed.
      let clientInodes: ReadonlyMap<number, EndpointId> | undefined
      const clientOf = (inode: number): EndpointId | undefined => {
        clientInodes ??= readSocketOwners(this.#clients).byInode
        return clientInodes.get(inode)
      }
      for (const question of questions) {
        const inode = inodes.get(question.key)
        if (inode === undefined && ++question.reads < MAX_TABLE_READS) this.#waiting.push(question)
        else question.answer(inode === undefined ? null : (byInode.get(inode) ?? clientOf(inode) ?? null))
      }
    }
    this.#isReading = false
  }

  #readOwnSockets(): [number, EndpointId][] {
    const [caller, other] = this.inProcessCallers
    if (caller === undefined || other !== undefined) return []
    try {
      return socketInodes('self').map((inode) => [inode, caller])
    } catch {
      // Without /proc the caller stays unknown, which the relay reports.
      return []
    }
  }
}
