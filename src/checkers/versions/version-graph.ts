/** The graph of which write superseded which. It is built from what the clients recorded, so it can check the store's vector clocks. */
import { BadHistory } from '../../history/bad-history-error.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import type { HistoryOperation } from '../../history/operation-pairing.ts'

/** A write, identified by its client-assigned name. Retries and replicas of it are the same version. */
export interface WrittenVersion {
  readonly name: string
  readonly write: HistoryOperation
  readonly acknowledged: boolean
  readonly deletes: boolean
  /** The versions that this one directly supersedes. */
  readonly over: readonly string[]
}

export interface VersionRead {
  readonly operation: HistoryOperation
  /** The distinct versions returned, including tombstones. */
  readonly seen: readonly string[]
}

export interface VersionGraph {
  readonly key: string
  /** Acknowledged and indeterminate writes, by name. */
  readonly versions: ReadonlyMap<string, WrittenVersion>
  /** Successful reads, in invocation order. */
  readonly reads: readonly VersionRead[]
  /**
   * The reads that successful appends and resolves made internally before writing. The client implements both as a read followed by a
   * write. A resolve that finds no siblings only reads.
   */
  readonly readToWrite: readonly VersionRead[]
  /** Writes for which the history does not say what they superseded, such as those still pending when it ends. */
  readonly nameless: readonly HistoryOperation[]
}

export function hasLineage(history: readonly HistoryEvent[]): boolean {
  return history.some(({ lineage }) => lineage !== undefined)
}

/** Only a mode that can resolve siblings records the versions of its values. */
export const SIBLING_OPERATIONS: readonly string[] = ['resolve']

const READS: ReadonlySet<string> = new Set(['get', 'read'])
/** Operations that a client implements as a read, followed by a write that supersedes the versions it read. */
const READ_FIRST: ReadonlySet<string> = new Set(['append', 'resolve'])
const NON_WRITES: ReadonlySet<string> = new Set([...READS, 'join', 'leave', 'remove'])

/** Builds one graph per key. Throws BadHistory if two writes have the same name. */
export function versionGraphs(operations: readonly HistoryOperation[]): Map<string, VersionGraph> {
  const graphs = new Map<
    string,
    { key: string; versions: Map<string, WrittenVersion>; reads: VersionRead[]; readToWrite: VersionRead[]; nameless: HistoryOperation[] }
  >()
  for (const operation of operations) {
    const key = operation.key ?? ''
    const graph = graphs.getOrInsertComputed(key, () => ({ key, versions: new Map(), reads: [], readToWrite: [], nameless: [] }))
    const { f, outcome, completion } = operation
    const lineage = completion?.lineage
    if (READS.has(f)) {
      if (outcome === 'ok' && lineage?.seen !== undefined) graph.reads.push({ operation, seen: [...new Set(lineage.seen)] })
    } else if (!NON_WRITES.has(f) && outcome !== 'fail') {
      if (lineage === undefined) graph.nameless.push(operation)
      else if (lineage.made !== undefined) {
        addVersion(graph.versions, lineage.made, operation, lineage.over ?? [])
        if (READ_FIRST.has(f) && outcome === 'ok') graph.readToWrite.push({ operation, seen: [...new Set(lineage.over)] })
      } else if (outcome === 'ok' && lineage.seen !== undefined) graph.readToWrite.push({ operation, seen: [...new Set(lineage.seen)] })
    }
  }
  return graphs
}

function addVersion(versions: Map<string, WrittenVersion>, name: string, write: HistoryOperation, over: readonly string[]): void {
  const other = versions.get(name)
  if (other !== undefined)
    throw new BadHistory(
      write.begin + 1,
      `each write needs its own version, but ${name} is also the version of the write on line ${other.write.begin + 1}`,
    )
  const deletes =
    write.f === 'del' || (write.invoke.value === null && (write.f === 'put' || (write.f === 'resolve' && foundNothing(write))))
  versions.set(name, { name, write, acknowledged: write.outcome === 'ok', deletes, over: over.filter((older) => older !== name) })
}

/** Whether a `resolve` (merge of concurrent versions) returned no value, because every version was a delete marker (tombstone). */
function foundNothing({ outcome, completion }: HistoryOperation): boolean {
  return outcome === 'ok' && completion?.value === null
}

/**
 * Whether version `name` may come from a write whose version the history does not record. Only the client is compared (`l7` in `l7.3` or
 * `l7.2.3`), whatever its incarnation.
 */
export function mayHaveMade(graph: VersionGraph, name: string): boolean {
  return possibleMakersOf(graph, name).length > 0
}

export function possibleMakersOf({ nameless }: VersionGraph, name: string): HistoryOperation[] {
  const client = name.slice(0, Math.max(0, name.indexOf('.')))
  return nameless.filter(({ invoke }) => invoke.client === undefined || invoke.client === client)
}

/** Returns, for each version, those that directly supersede it. */
export function successorsOf({ versions }: VersionGraph): Map<string, string[]> {
  const successors = new Map<string, string[]>()
  for (const { name, over } of versions.values()) for (const older of over) successors.getOrInsert(older, []).push(name)
  return successors
}

export function withAncestors(graph: VersionGraph, from: Iterable<string>): Set<string> {
  const reached = new Set(from)
  for (const name of reached) for (const older of graph.versions.get(name)?.over ?? []) reached.add(older)
  return reached
}

/** Returns the versions in `wanted` that are strict ancestors of a version in `from`. */
export function findAncestors(graph: VersionGraph, from: Iterable<string>, wanted: readonly string[]): Set<string> {
  return searchAncestors(graph, from, wanted).found
}

/**
 * Like `findAncestors`, but searches no further back than the oldest version in `wanted`. `vague` is true if the search met a write whose
 * ancestors are not recorded, so that `found` may be incomplete.
 */
export function searchAncestors(
  graph: VersionGraph,
  from: Iterable<string>,
  wanted: readonly string[],
): { readonly found: Set<string>; readonly vague: boolean } {
  const remaining = new Set(wanted)
  const found = new Set<string>()
  let oldest = Number.POSITIVE_INFINITY
  for (const name of remaining) oldest = Math.min(oldest, graph.versions.get(name)?.write.begin ?? -1)
  let vague = false
  const visited = new Set(from)
  for (const name of visited) {
    const version = graph.versions.get(name)
    if (version === undefined) vague ||= mayHaveMade(graph, name)
    // A write that completed before the oldest wanted version was invoked cannot supersede it.
    if (version === undefined || version.write.end < oldest) continue
    for (const older of version.over) {
      if (remaining.delete(older)) found.add(older)
      visited.add(older)
    }
    if (remaining.size === 0) break
  }
  return { found, vague }
}

/** Returns a path from a version in `from` to its ancestor `to`, including both ends. Empty if there is none. */
export function pathBetween(graph: VersionGraph, from: Iterable<string>, to: string): WrittenVersion[] {
  const cameFrom = new Map<string, string | null>()
  for (const name of from) if (name !== to) cameFrom.set(name, null)
  for (const name of cameFrom.keys()) {
    const over = graph.versions.get(name)?.over ?? []
    if (over.includes(to)) return pathTo(graph, cameFrom, name, to)
    for (const older of over) if (!cameFrom.has(older)) cameFrom.set(older, name)
  }
  return []
}

function pathTo(graph: VersionGraph, cameFrom: ReadonlyMap<string, string | null>, last: string, to: string): WrittenVersion[] {
  const names = [to]
  for (let at: string | null | undefined = last; at != null; at = cameFrom.get(at)) names.push(at)
  return names.reverse().flatMap((name) => graph.versions.get(name) ?? [])
}

/** Returns a version's value: null for a delete, undefined if it was not recorded. */
export function valueOfVersion({ write, deletes }: WrittenVersion): string | null | undefined {
  if (deletes) return null
  const value = write.f === 'put' || (write.f === 'resolve' && write.invoke.value !== null) ? write.invoke.value : returnedValue(write)
  return typeof value === 'string' ? value : undefined
}

function returnedValue({ outcome, completion }: HistoryOperation): unknown {
  return outcome === 'ok' ? completion?.value : undefined
}
