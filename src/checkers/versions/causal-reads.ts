/** Orders the reads of a key by when they must have happened. A write that reads first, such as an append, does so before anyone sees it. */
import type { VersionGraph, VersionRead } from './version-graph.ts'

interface ReadChain {
  readonly read: VersionRead
  /** If `read` belongs to a write: the read that showed this write before its own answer did. */
  readonly shownBy: ReadChain | null
}

export interface CausalRead extends ReadChain {
  /** The end of the chain's last read. Every version that `read` shows must have been written by then. */
  readonly deadline: number
  /** A version in `read` whose own write is in the chain, so that it would have to precede itself. */
  readonly circular?: string
}

/** Returns the reads by their deadlines. */
export function causalReadsOf(graph: VersionGraph): CausalRead[] {
  const reads = readsOf(graph)
  const readOfVersion = new Map(reads.map((read) => [read.operation.completion?.lineage?.made, read]))
  const ordered: CausalRead[] = []
  const states = new Map<VersionRead, 'open' | 'done'>()
  const findSource = (read: VersionRead, state: 'open' | undefined): string | undefined =>
    read.seen.find((name) => readOfVersion.has(name) && states.get(readOfVersion.get(name) as VersionRead) === state)
  for (const root of reads) {
    if (states.has(root)) continue
    // This depth-first search keeps its stack in the chain, which may be too long for recursion.
    for (let chain: ReadChain | null = { read: root, shownBy: null }; chain !== null;) {
      const { read, shownBy }: ReadChain = chain
      states.set(read, 'open')
      const source = findSource(read, undefined)
      if (source !== undefined) {
        chain = { read: readOfVersion.get(source) as VersionRead, shownBy: chain }
        continue
      }
      const circular = findSource(read, 'open')
      ordered.push({ read, shownBy, deadline: root.operation.end, ...(circular !== undefined && { circular }) })
      states.set(read, 'done')
      chain = shownBy
    }
  }
  return ordered
}

/** Returns the gets and the acknowledged writes that recorded a read, by their ends. */
function readsOf({ reads, readToWrite, versions }: VersionGraph): VersionRead[] {
  const writes = [...versions.values()].flatMap(({ write, acknowledged }) => (acknowledged ? [write] : []))
  const operations = new Set([...[...reads, ...readToWrite].map(({ operation }) => operation), ...writes])
  return [...operations]
    .flatMap((operation) => {
      const seen = operation.completion?.lineage?.seen
      return seen === undefined ? [] : [{ operation, seen: [...new Set(seen)] }]
    })
    .sort((a, b) => a.operation.end - b.operation.end)
}

export function readsIn(chain: ReadChain | null): VersionRead[] {
  const reads: VersionRead[] = []
  for (let link = chain; link !== null; link = link.shownBy) reads.push(link.read)
  return reads
}
