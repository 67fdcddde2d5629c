/** The lab's paginated `inspect` queries to Dynamo nodes. Replies are checked, because a node may be faulty or shutting down. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { ClusterInspector } from '../../../protocol/mode.ts'
import type { DigestsPage, KeyPeekSummary, MerkleChildrenPage, MerkleRootsPage, RepairsPage } from './inspect-reply-types.ts'

const MAX_PAGES = 10_000

export type PartitionRoot = MerkleRootsPage['roots'][number]
export type DigestEntry = DigestsPage['entries'][number]
export type RepairReport = RepairsPage['healed'][number]

async function query(
  port: ClusterInspector,
  node: EndpointId,
  about: string,
  args: Readonly<Record<string, string>>,
): Promise<object | null> {
  const reply = await port.inspect(node, { what: 'mode', about, args })
  return typeof reply === 'object' && reply !== null ? reply : null
}

/** Returns all Merkle roots of a node, or null if it does not reply. `mapDigest` is null if its ring changed between pages. */
export async function fetchMerkleRoots(
  port: ClusterInspector,
  node: EndpointId,
): Promise<{ readonly mapDigest: string | null; readonly roots: readonly PartitionRoot[] } | null> {
  const roots: PartitionRoot[] = []
  let mapDigest: string | null = null
  let partition: number | null = 0
  for (let page = 0; page < MAX_PAGES && partition !== null; page++) {
    const reply: object | null = await query(port, node, 'roots', { partition: String(partition) })
    if (reply === null || !('roots' in reply)) return null
    const { mapDigest: now, roots: found, next } = reply as MerkleRootsPage
    mapDigest = page === 0 || now === mapDigest ? now : null
    roots.push(...found)
    partition = next
  }
  return { mapDigest, roots }
}

export async function fetchDigests(port: ClusterInspector, node: EndpointId): Promise<readonly DigestEntry[] | null> {
  const entries: DigestEntry[] = []
  let next: DigestsPage['next'] = { partition: 0, after: '' }
  let args: Readonly<Record<string, string>> = {}
  for (let page = 0; page < MAX_PAGES && next !== null; page++) {
    const reply: object | null = await query(port, node, 'digests', args)
    if (reply === null || !('entries' in reply)) return null
    const found = reply as DigestsPage
    entries.push(...found.entries)
    next = found.next
    if (next !== null) args = { partition: String(next.partition), after: next.after }
  }
  return entries
}

/** Returns a node's own copy of a key, or null if the node does not reply. */
export async function fetchKeySummary(port: ClusterInspector, node: EndpointId, key: string): Promise<KeyPeekSummary | null> {
  const reply = await port.inspect(node, { what: 'peek', key })
  return typeof reply === 'object' && reply !== null && 'value' in reply ? (reply as KeyPeekSummary) : null
}

export async function fetchAllKeys(port: ClusterInspector): Promise<readonly string[]> {
  const copies = await Promise.all(port.nodes().map(({ id }) => fetchDigests(port, id)))
  return [...new Set(copies.flatMap((entries) => (entries ?? []).map(([, key]) => key)))]
}

/** Fetches the children of the given Merkle tree nodes, for as many as fit into one reply. Returns null if the node does not reply. */
export async function fetchMerkleChildren(
  port: ClusterInspector,
  node: EndpointId,
  partition: number,
  paths: readonly string[],
): Promise<MerkleChildrenPage['answers'] | null> {
  const reply = await query(port, node, 'children', { partition: String(partition), paths: paths.join() })
  return reply !== null && 'answers' in reply ? (reply as MerkleChildrenPage).answers : null
}

/** Returns a node's recent repairs of one key or of all keys, newest last, or null if it does not reply. */
export async function fetchRepairs(port: ClusterInspector, node: EndpointId, key: string | null): Promise<readonly RepairReport[] | null> {
  const reply = await query(port, node, 'healed', key === null ? {} : { key })
  return reply !== null && 'healed' in reply ? (reply as RepairsPage).healed : null
}
