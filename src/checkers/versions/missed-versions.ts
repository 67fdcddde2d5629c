/** Decides which versions a read should reflect but does not, in a store that may purge its tombstones. */
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { findAncestors, mayHaveMade, pathBetween, searchAncestors, type VersionGraph, type VersionRead } from './version-graph.ts'

export class MissedVersions {
  readonly #graph: VersionGraph
  /** For each version, the history position of the first delete that superseded it. From then on reads may show neither, since tombstones get purged. */
  readonly #deletedFrom: ReadonlyMap<string, number>
  /** From this position on, a delete whose ancestry is not recorded may have superseded any version. */
  readonly #unrecordedDeleteFrom: number

  constructor(graph: VersionGraph) {
    this.#graph = graph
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
    return isDeleted && !this.#goesBack(name, seen)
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
