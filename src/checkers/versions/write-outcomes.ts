/** Classifies the writes of a key as kept, lost or resurrected, from its version graph and its final read. */
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { type FailedWrites, type Phantoms, phantomsOf } from './phantoms.ts'
import {
  findAncestors,
  mayHaveMade,
  successorsOf,
  type VersionGraph,
  type VersionRead,
  type WrittenVersion,
  withAncestors,
} from './version-graph.ts'

/** A version that the final read returns although another returned version supersedes it. */
export interface SupersededSibling {
  readonly version: WrittenVersion
  readonly deleted: boolean
}

export interface WriteOutcomes {
  readonly graph: VersionGraph
  /** The key's final read (the one invoked last); null if the key was never read. */
  readonly last: VersionRead | null
  /** Acknowledged writes, including deletes. */
  readonly acknowledged: readonly WrittenVersion[]
  /** Writes that were acknowledged before the final read, but are neither returned by it nor superseded. */
  readonly lost: readonly WrittenVersion[]
  /** Acknowledged deletes whose tombstone is missing while the deleted value has reappeared. */
  readonly undone: readonly WrittenVersion[]
  readonly leftovers: readonly SupersededSibling[]
  readonly phantoms: Phantoms
  /** Whether some acknowledged write was not followed by a read. */
  readonly unread: boolean
  /** A write that may explain the missing versions, because the history does not record what it overwrote. Null if there is none. */
  readonly vague: HistoryOperation | null
}

/**
 * Classifies a key's writes. A put is lost unless the final read returns it or a descendant, or a delete superseded it. Tombstones are
 * garbage-collected, so a delete counts as lost only if the deleted value reappears.
 */
export function classifyWrites(graph: VersionGraph, failedWrites: FailedWrites): WriteOutcomes {
  const last = graph.reads.at(-1) ?? null
  const acknowledged = [...graph.versions.values()].filter((version) => version.acknowledged)
  const phantoms = phantomsOf(graph, failedWrites)
  const base = { graph, last, acknowledged, phantoms }
  if (last === null) return { ...base, lost: [], undone: [], leftovers: [], unread: acknowledged.length > 0, vague: null }
  const { begin, end } = last.operation
  const ackedBeforeRead = acknowledged.filter(({ write }) => write.end < begin)
  const covered = withAncestors(graph, last.seen)
  const deletes = [...graph.versions.values()].filter((version) => version.deletes && version.write.begin < end)
  const accountedFor = withAncestors(graph, [...last.seen, ...deletes.map(({ name }) => name)])
  const descendants = descendantsOf(graph, last.seen)
  const isReverted = ({ name }: WrittenVersion): boolean => !covered.has(name) && descendants.has(name)
  const undone = ackedBeforeRead.filter((version) => version.deletes && isReverted(version))
  // A delete of unknown outcome explains that a put is absent, but not that the value before it is back.
  const isLost = (put: WrittenVersion): boolean => !accountedFor.has(put.name) || (undone.length === 0 && isReverted(put))
  const missing = ackedBeforeRead.filter((version) => !version.deletes && isLost(version))
  const vague = missing.length + undone.length === 0 ? null : findPossibleSuperseder(graph, last, accountedFor)
  return {
    ...base,
    lost: vague === null ? missing : [],
    undone: vague === null ? undone : [],
    leftovers: supersededSiblingsOf(graph, last.seen, covered),
    unread: ackedBeforeRead.length < acknowledged.length,
    vague,
  }
}

function findPossibleSuperseder(graph: VersionGraph, last: VersionRead, accountedFor: ReadonlySet<string>): HistoryOperation | null {
  const deleted = graph.nameless.find(({ f, begin }) => f === 'del' && begin < last.operation.end)
  if (deleted !== undefined) return deleted
  const unknown = [...accountedFor].find((name) => !graph.versions.has(name) && mayHaveMade(graph, name))
  return unknown === undefined ? null : (graph.nameless[0] ?? null)
}

function descendantsOf(graph: VersionGraph, names: readonly string[]): Set<string> {
  const by = successorsOf(graph)
  const found = new Set(names.flatMap((name) => by.get(name) ?? []))
  for (const name of found) for (const newer of by.get(name) ?? []) found.add(newer)
  return found
}

function supersededSiblingsOf(graph: VersionGraph, seen: readonly string[], covered: ReadonlySet<string>): SupersededSibling[] {
  const over = seen.length < 2 ? new Set<string>() : findAncestors(graph, seen, seen)
  if (over.size === 0) return []
  const deleted = new Set([...covered].flatMap((name) => deletedBy(graph.versions.get(name))))
  return [...over].flatMap((name) => {
    const version = graph.versions.get(name)
    return version === undefined || version.deletes ? [] : [{ version, deleted: deleted.has(name) }]
  })
}

function deletedBy(version: WrittenVersion | undefined): readonly string[] {
  return version?.deletes === true ? version.over : []
}
