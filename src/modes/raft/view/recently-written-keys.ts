/** Collects the keys written by the newest log entries of all nodes. */
import { storeOf } from '../../../models/operations.ts'
import type { ClusterInspector } from '../../../protocol/mode.ts'
import type { RaftLogPage } from './node-queries.ts'

/** Entries scanned per node: about a quarter of a second of writes on a busy cluster. */
const SCANNED_ENTRIES = 2_000

export async function recentlyWrittenKeys(port: ClusterInspector): Promise<readonly string[]> {
  const found = await Promise.all(port.nodes().map(({ id }) => keysOn(port, id)))
  return [...new Set(found.flat())]
}

async function keysOn(port: ClusterInspector, node: string): Promise<string[]> {
  const end = (await port.inspect(node, { what: 'log', limit: 1 })) as RaftLogPage | null
  const keys: string[] = []
  for (let from = Math.max(1, (end?.last ?? 0) - SCANNED_ENTRIES + 1); end !== null && from <= end.last;) {
    const page = (await port.inspect(node, { what: 'log', from })) as RaftLogPage | null
    const last = page?.entries.at(-1)
    if (page === null || last === undefined) break
    for (const { kind, key } of page.entries) if (key !== null && storeOf(kind) === 'keys') keys.push(key)
    from = last.index + 1
  }
  return keys
}
