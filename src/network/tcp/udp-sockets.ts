/** Finds the members that listen for datagrams. The relay carries only TCP, so a datagram to a front address reaches nobody. */
import type { EndpointId } from '../../protocol/machine.ts'
import type { RunAddresses } from './run-addresses.ts'
import { readSocketOwners, type SocketOwners } from './socket-owners.ts'
import { formatAddress, readSocketTable, type SocketRow } from './socket-table.ts'

type Addresses = Pick<RunAddresses, 'memberAt'>

/**
 * Returns a phrase for each UDP socket at which a member can receive another's datagrams. One with a fixed peer outside the members
 * cannot: a resolver has one, and PostgreSQL before 15 has one that is connected to itself.
 */
export function findUdpReceivers(udp: readonly SocketRow[], byInode: SocketOwners['byInode'], addresses: Addresses): string[] {
  const ownerOf = ({ inode, local }: SocketRow): EndpointId | undefined => byInode.get(inode) ?? addresses.memberAt(local.host)
  const owners = new Map(udp.map((row) => [formatAddress(row.local), ownerOf(row)]))
  return udp.flatMap((row) => {
    const [owner, peer] = [ownerOf(row), owners.get(formatAddress(row.remote)) ?? addresses.memberAt(row.remote.host)]
    const isOpenToMembers = row.remote.port === 0 || (peer !== undefined && peer !== owner)
    return owner !== undefined && isOpenToMembers ? [`${owner} has a UDP socket at ${formatAddress(row.local)}`] : []
  })
}

/** Returns why the members may be unable to work together, or null. `pids` holds the main process of each running member. */
export async function findLostDatagrams(addresses: Addresses, pids: ReadonlyMap<EndpointId, number>): Promise<string | null> {
  const udp = await readSocketTable('udp').catch(() => [])
  const [receiver] = findUdpReceivers(udp, readSocketOwners(pids).byInode, addresses).sort()
  return receiver === undefined ? null : `${receiver}, but the lab carries only TCP between nodes: datagrams to {front} addresses are lost`
}
