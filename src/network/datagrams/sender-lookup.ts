/**
 * Identifies the member or client behind a datagram that came neither to a pair address nor from a member's address, by looking in /proc.
 * It blocks while it looks: that keeps the datagrams in order, and the sender may be about to close its socket.
 */
import type { EndpointId } from '../../protocol/machine.ts'
import { findSocketHolder, type ProcessOf, type SocketHolder, stillHolds } from '../tcp/socket-owners.ts'
import { formatAddress, isWildcard, readUdpTableSync, type SocketAddress } from '../tcp/socket-table.ts'
import { RecentMap } from './recent-map.ts'

const MAX_REMEMBERED = 4_096
/** How long a sender stays unknown without a new look, so that its datagrams cannot keep the lab reading /proc. */
const UNKNOWN_FOR_MS = 1_000

export class SenderLookup {
  readonly #processes: Iterable<ProcessOf>
  readonly #holders = new RecentMap<SocketHolder>(MAX_REMEMBERED)
  readonly #unknownUntilMs = new RecentMap<number>(MAX_REMEMBERED)

  constructor(processes: Iterable<ProcessOf>) {
    this.#processes = processes
  }

  /** Returns null if the sender is no such program, cannot be read, or has closed its socket already. */
  find(source: SocketAddress): EndpointId | null {
    const key = formatAddress(source)
    const known = this.#holders.get(key)
    // The port of a closed socket may now be another member's.
    if (known !== undefined && stillHolds(known)) return known.id
    this.#holders.delete(key)
    if (performance.now() < (this.#unknownUntilMs.get(key) ?? 0)) return null
    const holder = this.#look(source)
    if (holder === null) this.#unknownUntilMs.set(key, performance.now() + UNKNOWN_FOR_MS)
    else this.#holders.set(key, holder)
    return holder?.id ?? null
  }

  #look({ host, port }: SocketAddress): SocketHolder | null {
    const [row, rival] = readUdpTableSync().filter(({ local }) => local.port === port && (local.host === host || isWildcard(local.host)))
    // Sockets that share a port cannot be told apart.
    return row === undefined || rival !== undefined ? null : findSocketHolder(this.#processes, row.inode)
  }
}
