/** Decides which versions a read should reflect but does not, in a store that may purge its tombstones. */
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import {
  findAncestors,
  mayHaveMade,
  pathBetween,
  searchAncestors,
  successorsOf,
  type VersionGraph,
  type VersionRead,
  type WrittenVersion,
} from './version-graph.ts'

/**
 * How a read must reflect a purged delete that explains a missing version. In a session it must reflect the `whole` delete. A quorum may
 * show a `part` of what an unacknowledged delete superseded, since only some replicas need have got that delete.
 */
type PurgedDelete = 'whole' | 'part'

export class MissedVersions {
  readonly #graph: VersionGraph
  readonly #purgedDelete: PurgedDelete
  #successors: ReadonlyMap<string, readonly string[]> | undefined
  /** For each version, the history position of the first delete that superseded it. From then on reads may show neither, since tombstones get purged. */
  readonly #deletedFrom: ReadonlyMap<string, number>
  /** From this position on, a delete whose ancestry is not recorded may have superseded any version. */
  readonly #unrecordedDeleteFrom: number

  constructor(graph: VersionGraph, purgedDelete: PurgedDelete = 'part') {
    this.#graph = graph
    this.#purgedDelete = purgedDelete
    this.#deletedFrom = deletedFrom(graph)
    const deleted = [...this.#deletedFrom].flatMap(([name, begin]) =>
      !graph.versions.has(name) && mayHaveMade(graph, name) ? [begin] : [],
    )
    const nameless = graph.nameless.flatMap(({ f, begin }) => (f === 'del' ? [begin] : []))
    this.#unrecordedDeleteFrom = [...deleted, ...nameless].reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY)
  }

  /** Returns those of `names` that the read neither returns nor supersedes. Null if writes of unknown ancestry may have superseded them. */
  among(names: readonly string[], { operation, seen }: VersionRead): string[] | null {
    const shown = new Set(seen)
    const absent = names.filter((name) => !shown.has(name))
    if (absent.length === 0) return []
    const newer = searchAncestors(this.#graph, seen, absent)
    const missed = absent.filter((name) => !newer.found.has(name) && !this.#mayBePurged(name, operation, seen))
    if (missed.length === 0) return []
    if (newer.vague) return null
    const certain = missed.filter((name) => this.#unrecordedDeleteFrom > operation.end || this.#goesBack(name, seen))
    return certain.length > 0 ? certain : null
  }

  /** Returns those of `names` that the read lacks because a delete may have been purged. */
  purgedAmong(names: readonly string[], { operation, seen }: VersionRead): string[] {
    const purged = names.filter((name) => !seen.includes(name) && this.#mayBePurged(name, operation, seen))
    const superseded = purged.length === 0 ? new Set() : findAncestors(this.#graph, seen, purged)
    return purged.filter((name) => !superseded.has(name))
  }

  /** Whether the read shows this version, and certainly no delete of it. */
  showsUndeleted(name: string, { seen }: VersionRead): boolean {
    if (!seen.includes(name)) return false
    const deletes = this.#firstDeletesOf(name).map((version) => version.name)
    const { found, vague } = searchAncestors(this.#graph, seen, deletes)
    return found.size === 0 && !vague && !deletes.some((other) => seen.includes(other))
  }

  /** Returns the writes that show the miss: the missed one, the chain from it to an older value that is back, and those read. */
  witnessOf(name: string, { seen }: VersionRead): HistoryOperation[] {
    const graph = this.#graph
    const version = graph.versions.get(name)
    const [back] = findAncestors(graph, [name], seen)
    const path = back === undefined ? [] : pathBetween(graph, [name], back)
    return [version, ...path, ...seen.map((shown) => graph.versions.get(shown))].flatMap((one) => one?.write ?? [])
  }

  /**
   * Whether a version may be missing from a read because it was deleted and the tombstone was purged. That is no excuse for returning
   * something that the missing version had superseded.
   */
  #mayBePurged(name: string, read: HistoryOperation, seen: readonly string[]): boolean {
    const isDeleted = this.#graph.versions.get(name)?.deletes === true || (this.#deletedFrom.get(name) ?? read.end) < read.end
    if (!isDeleted || this.#goesBack(name, seen)) return false
    if (this.#purgedDelete === 'part' || seen.length === 0) return true
    return this.#firstDeletesOf(name).some((purged) => purged.write.begin < read.end && !this.#goesBack(purged.name, seen))
  }

  /** Returns the version itself if it is a delete, and else the first delete in each line of its successors. */
  #firstDeletesOf(name: string): WrittenVersion[] {
    this.#successors ??= successorsOf(this.#graph)
    const deletes: WrittenVersion[] = []
    const reached = new Set([name])
    for (const next of reached) {
      const version = this.#graph.versions.get(next)
      if (version?.deletes === true) deletes.push(version)
      else for (const successor of this.#successors.get(next) ?? []) reached.add(successor)
    }
    return deletes
  }

  #goesBack(name: string, seen: readonly string[]): boolean {
    return findAncestors(this.#graph, [name], seen).size > 0
  }
}

function deletedFrom(graph: VersionGraph): Map<string, number> {
  const from = new Map<string, number>()
  const deletes = [...graph.versions.values()].filter(({ deletes }) => deletes).sort((a, b) => a.write.begin - b.write.begin)
  for (const { write, over } of deletes) {
    const fresh = over.filter((name) => !from.has(name))
    for (const name of fresh) {
      if (from.has(name)) continue
      from.set(name, write.begin)
      for (const older of graph.versions.get(name)?.over ?? []) fresh.push(older)
    }
  }
  return from
}
