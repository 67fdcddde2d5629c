/** Interns the keys, written values and read lists of a history as small integers. */
import { CANONICAL_MARKER, canonicalText } from '../../history/formats/syntax/edn-values.ts'
import { IntColumn, NONE } from '../int-column.ts'

/**
 * A version is a key with one value: a register's content, or a list's last element. Each key has an initial version, whose value is null.
 * Lists are the nodes of a prefix tree, so that a read costs one integer however long its list is, and equal lists have equal ids.
 */
export class VersionTable {
  /** By key. */
  readonly keys: unknown[] = []
  readonly initialVersion = new IntColumn()
  readonly #emptyList = new IntColumn()
  readonly #versionIds: Map<unknown, number>[] = []
  /** By version. */
  readonly values: unknown[] = []
  readonly keyOf = new IntColumn()
  /** By version: the step that wrote it, or NONE. */
  readonly writeStep = new IntColumn()
  /** By list: its last element's version, the list without that element, and the first list seen that is one element longer. */
  readonly lastVersion = new IntColumn()
  readonly prefix = new IntColumn()
  readonly firstExtension = new IntColumn()
  readonly #otherExtensions = new Map<string, number>()
  readonly #keyIds = new Map<unknown, number>()

  internKey(key: unknown): number {
    const identity = identityOf(key)
    const known = this.#keyIds.get(identity)
    if (known !== undefined) return known
    const id = this.keys.push(key) - 1
    this.#keyIds.set(identity, id)
    this.#versionIds.push(new Map())
    this.initialVersion.push(this.#addVersion(id, null))
    this.#emptyList.push(this.#addList(NONE, this.initialVersion.get(id)))
    return id
  }

  internVersion(key: number, value: unknown): number {
    const identity = identityOf(value)
    const known = this.#versionIds[key]?.get(identity)
    if (known !== undefined) return known
    const version = this.#addVersion(key, value)
    this.#versionIds[key]?.set(identity, version)
    return version
  }

  internList(key: number, elements: readonly unknown[]): number {
    let list = this.#emptyList.get(key)
    for (const element of elements) {
      // In a correct history a list has only one extension, so most elements need no lookup in a map.
      const first = this.firstExtension.get(list)
      list = first !== NONE && this.values[this.lastVersion.get(first)] === element ? first : this.#extend(list, key, element)
    }
    return list
  }

  /** Returns the versions of a list's elements, in order. */
  elementsOf(list: number): number[] {
    const versions: number[] = []
    for (let rest = list; this.prefix.get(rest) !== NONE; rest = this.prefix.get(rest)) versions.push(this.lastVersion.get(rest))
    return versions.reverse()
  }

  isInitial(version: number): boolean {
    return this.initialVersion.get(this.keyOf.get(version)) === version
  }

  #extend(list: number, key: number, element: unknown): number {
    const version = this.internVersion(key, element)
    const first = this.firstExtension.get(list)
    if (first !== NONE && this.lastVersion.get(first) === version) return first
    if (first === NONE) {
      const extension = this.#addList(list, version)
      this.firstExtension.set(list, extension)
      return extension
    }
    const id = `${list} ${version}`
    return this.#otherExtensions.getOrInsertComputed(id, () => this.#addList(list, version))
  }

  #addVersion(key: number, value: unknown): number {
    this.values.push(value)
    this.writeStep.push(NONE)
    return this.keyOf.push(key)
  }

  #addList(prefix: number, version: number): number {
    this.prefix.push(prefix)
    this.firstExtension.push(NONE)
    return this.lastVersion.push(version)
  }
}

/** Returns a map key that is equal for equal values. `1` and `"1"` are different values. */
function identityOf(value: unknown): unknown {
  if (typeof value === 'number' || (typeof value === 'string' && !value.startsWith(CANONICAL_MARKER))) return value
  return CANONICAL_MARKER + canonicalText(value)
}
