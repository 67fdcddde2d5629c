/** Decides which versions a read should reflect but does not, in a store that may purge its tombstones. */
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { findAncestors, pathBetween, searchAncestors, type VersionGraph, type VersionRead, withAncestors } from './version-graph.ts'

export class MissedVersions {
  readonly #graph: VersionGraph
  /**
   * For each version, the history position of the first delete that may have superseded it. From then on reads may show neither, since
   * tombstones get purged.
   */
  readonly #deletedFrom: ReadonlyMap<string, number>

  constructor(graph: VersionGraph) {
    this.#graph = graph
    this.#deletedFrom = deletedFrom(graph)
  }

  /** Returns those of `names` that the read neither returns nor supersedes. Null if a version of unknown ancestry may supersede them. */
  among(names: readonly string[], { operation, seen }: VersionRead): string[] | null {
    const shown = new Set(seen)
    const absent = names.filter((name) => !shown.has(name))
    if (absent.length === 0) return []
    const newer = searchAncestors(this.#graph, seen, absent)
    const missed = absent.filter((name) => !newer.found.has(name) && !this.#mayBePurged(name, operation, seen))
    return newer.vague && missed.length > 0 ? null : missed
  }

  /** Returns the writes that show the miss: the missed one, the chain from a missed delete to the value that is back, and those read. */
  witnessOf(name: string, { seen }: VersionRead): HistoryOperation[] {
    const graph = this.#graph
    const version = graph.versions.get(name)
    const [back] = version?.deletes === true ? findAncestors(graph, [name], seen) : []
    const path = back === undefined ? [] : pathBetween(graph, [name], back)
    return [version, ...path, ...seen.map((shown) => graph.versions.get(shown))].flatMap((one) => one?.write ?? [])
  }

  /**
   * Whether a version may be missing from a read because it was deleted and the tombstone was purged. If the missing version is itself a
   * delete, the read must not return anything that it deleted.
   */
  #mayBePurged(name: string, read: HistoryOperation, seen: readonly string[]): boolean {
    if (this.#graph.versions.get(name)?.deletes === true) return findAncestors(this.#graph, [name], seen).size === 0
    return (this.#deletedFrom.get(name) ?? Number.POSITIVE_INFINITY) < read.end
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
  for (const { f, begin } of graph.nameless) {
    if (f !== 'del') continue
    for (const name of withAncestors(graph, graph.versions.keys())) from.set(name, Math.min(begin, from.get(name) ?? begin))
  }
  return from
}
