/** The state that all references for siblings share: the versions that were written so far, and the views that a read can have of them. */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import { subsetsOf } from './subsets.ts'

export interface Version {
  readonly name: string
  readonly over: readonly string[]
  /** Null for a tombstone, and undefined if the client computed the value and got no answer. */
  readonly value: unknown
  readonly client: string | undefined
  /** The position of the write's request. */
  readonly begin: number
}

export type Graph = readonly Version[]

export const seenBy = ({ completion }: HistoryOperation): readonly string[] => completion?.lineage?.seen ?? []
const namedBy = (operation: HistoryOperation): string[] => [...seenBy(operation), ...(operation.completion?.lineage?.over ?? [])]
export const madeBy = ({ completion }: HistoryOperation): string | undefined => completion?.lineage?.made

/** A `resolve` that finds no siblings only reads. */
export const isRead = (operation: HistoryOperation): boolean => operation.outcome === 'ok' && madeBy(operation) === undefined
export const isWrite = (operation: HistoryOperation): boolean => operation.f !== 'get' && operation.outcome !== 'fail' && !isRead(operation)

/** An `append` and a `resolve` read before they write, and so does a `put` that fetches its context. */
export function hasRead(operation: HistoryOperation): boolean {
  const { f, outcome } = operation
  return outcome === 'ok' && (f === 'get' || f === 'append' || f === 'resolve' || seenBy(operation).length > 0)
}

/** Returns the names with all that they supersede, directly or not. */
export function ancestryOf(graph: Graph, names: readonly string[]): Set<string> {
  const ancestry = new Set(names)
  for (const name of ancestry) for (const older of graph.find((version) => version.name === name)?.over ?? []) ancestry.add(older)
  return ancestry
}

export function versionOf(write: HistoryOperation): Version {
  const { f, outcome, invoke, completion, begin } = write
  const isComputed = f === 'append' || (f === 'resolve' && invoke.value === null)
  const computed = outcome === 'ok' ? completion?.value : undefined
  const value = isComputed ? computed : invoke.value
  return { name: madeBy(write) ?? `?${begin}`, over: completion?.lineage?.over ?? [], value, client: invoke.client, begin }
}

/** The versions whose writes recorded them. */
export function recordedGraph(operations: readonly HistoryOperation[]): Graph {
  return operations.filter((operation) => madeBy(operation) !== undefined).map(versionOf)
}

/**
 * Returns the effect of a write. One that recorded no version may have made any of its client's that no other write claims, and may have
 * superseded any versions. Only those that some read is `missing` can make a difference, which keeps the search small.
 */
export function writeEffect(
  operations: readonly HistoryOperation[],
  missing: readonly string[],
): (graph: Graph, write: HistoryOperation) => Graph[] {
  const recorded = recordedGraph(operations)
  const mentioned = new Set([...operations.flatMap(seenBy), ...recorded.flatMap(({ over }) => over)])
  const unclaimed = [...mentioned].filter((name) => !has(recorded, name))
  return (graph, write) => {
    const version = versionOf(write)
    const add = (added: Version): Graph => [...graph, added].sort((a, b) => a.begin - b.begin)
    // A context can name an earlier write of unknown outcome only if that took effect.
    const named = operations.filter(
      (other) => other.outcome === 'info' && other.begin < write.begin && version.over.includes(madeBy(other) ?? ''),
    )
    if (!named.every((other) => has(graph, versionOf(other).name))) return []
    if (madeBy(write) !== undefined) return [add(version)]
    const names = unclaimed.filter((name) => name.startsWith(`${version.client}.`) && !has(graph, name))
    // A version that no read shows matters only as a purged tombstone.
    if (version.value === null) names.push(version.name)
    return names.flatMap((name) => {
      // A version that a client already knew cannot supersede a later one.
      const knownAt = Math.min(...operations.filter((other) => namedBy(other).includes(name)).map(({ end }) => end))
      const earlier = graph.filter(({ begin }) => begin < knownAt)
      const older = missing.filter((other) => has(earlier, other) && !ancestryOf(graph, [other]).has(name))
      return subsetsOf(older).map((over) => add({ ...version, name, over }))
    })
  }
}

/** Whether the read returned versions that exist, with their values. A write that reads does not record those values. */
export function showsWrittenVersions(graph: Graph, read: HistoryOperation): boolean {
  const versions = graph.filter(({ name }) => seenBy(read).includes(name))
  if (versions.length < seenBy(read).length) return false
  if (!isRead(read)) return true
  const values = [read.completion?.value ?? []].flat()
  const unknownValues = versions.filter(({ value }) => value === undefined).length
  return (
    versions.every(({ value }) => value === null || value === undefined || values.includes(value)) &&
    values.filter((shown) => !versions.some(({ value }) => value === shown)).length <= unknownValues
  )
}

/** The tombstones that the read does not show, and which its replicas may have purged. */
export function absentTombstones(graph: Graph, read: HistoryOperation): string[] {
  const shown = ancestryOf(graph, seenBy(read))
  return graph.filter(({ name, value }) => value === null && !shown.has(name)).map(({ name }) => name)
}

/** Whether replicas that have got these versions, and have purged these tombstones, can answer as the read did. */
export function reflects(graph: Graph, read: HistoryOperation, names: readonly string[], purged: readonly string[]): boolean {
  const view = ancestryOf(graph, [...seenBy(read), ...purged])
  const deleted = ancestryOf(
    graph,
    purged.filter((name) => names.includes(name)),
  )
  return names.every((name) => view.has(name)) && !seenBy(read).some((name) => deleted.has(name))
}

/** Whether the read shows a version that one of these has superseded, and neither that one nor a successor. */
export function goesBack(graph: Graph, read: HistoryOperation, names: readonly string[]): boolean {
  const shown = ancestryOf(graph, seenBy(read))
  const superseded = ancestryOf(
    graph,
    names.filter((name) => !shown.has(name)),
  )
  return seenBy(read).some((name) => superseded.has(name))
}

function has(graph: Graph, name: string): boolean {
  return graph.some((version) => version.name === name)
}
