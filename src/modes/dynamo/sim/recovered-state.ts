/** The state that a Dynamo node would recover from its records. */
import { unreachable } from '../../../protocol/assert.ts'
import type { EndpointId, Stream } from '../../../protocol/machine.ts'
import type { DynamoRecord } from '../core/node-context.ts'
import { parseRecentWrites } from '../versions/duplicate-write-tracker.ts'
import type { KeyCopy, ValueVersion } from '../versions/version-types.ts'

export class RecoveredState {
  readonly copies = new Map<string, KeyCopy>()
  readonly hints = new Map<string, Map<EndpointId, KeyCopy>>()
  readonly #purged = new Map<string, KeyCopy>()
  /** Every write that some record mentions, together with its dot (version id). */
  readonly #knownWrites = new Set<string>()
  /** Versions that are not in `#knownWrites` yet. They are added on demand, because only a compaction needs that set. */
  #unlisted: (readonly [key: string, versions: readonly ValueVersion[]])[] = []
  #history: unknown = null

  apply(record: DynamoRecord): void {
    switch (record.kind) {
      case 'copy':
        this.copies.set(record.key, record.copy)
        this.#unlisted.push([record.key, record.copy.versions])
        return
      case 'drop':
        this.copies.delete(record.key)
        if (record.reaped !== null) this.#purged.set(record.key, record.reaped)
        return
      case 'reaped':
        this.#purged.set(record.key, record.copy)
        return
      case 'made':
        for (const [key, versions] of parseRecentWrites(record.writes)) this.#unlisted.push([key, versions])
        return
      case 'hint': {
        const ofKey = this.hints.getOrInsertComputed(record.key, () => new Map())
        ofKey.set(record.home, record.copy)
        return
      }
      case 'hint-gone': {
        const ofKey = this.hints.get(record.key)
        ofKey?.delete(record.home)
        if (ofKey?.size === 0) this.hints.delete(record.key)
        return
      }
      case 'map':
        this.#history = record.history
        return
      default:
        unreachable(record)
    }
  }

  clear(stream: Stream): void {
    if (stream === 'bulk') {
      this.hints.clear()
      return
    }
    this.copies.clear()
    this.#purged.clear()
    this.#knownWrites.clear()
    this.#unlisted = []
    this.#history = null
  }

  /** Returns the node's own copy of the key and all its hints. */
  copiesOf(key: string): readonly KeyCopy[] {
    const copy = this.copies.get(key)
    const hints = this.hints.get(key)
    const own = copy === undefined ? [] : [copy]
    return hints === undefined ? own : [...own, ...hints.values()]
  }

  /** Returns the ids of the writes in the node's own copy of the key and in all its hints. */
  writeIdsOf(key: string): readonly string[] {
    const ops: string[] = []
    for (const { versions } of this.copiesOf(key)) for (const { op } of versions) ops.push(op)
    return ops
  }

  /**
   * Describes the first stored entry that `other` has and this state lacks, or returns null. The two states share record objects, so `===`
   * compares them.
   */
  findMissing(other: RecoveredState, stream: Stream): string | null {
    if (stream === 'bulk') {
      for (const [key, ofKey] of other.hints) {
        for (const [replica, copy] of ofKey)
          if (this.hints.get(key)?.get(replica) !== copy) return `the hint of the key "${key}" for ${replica}`
      }
      return null
    }
    for (const [key, copy] of other.copies) if (this.copies.get(key) !== copy) return `the copy of the key "${key}"`
    for (const [key, copy] of other.#purged) if (this.#purged.get(key) !== copy) return `the purged tombstone of the key "${key}"`
    const known = this.#listKnownWrites()
    for (const name of other.#listKnownWrites()) if (!known.has(name)) return `its record of the write ${name}`
    return this.#history === other.#history ? null : 'the map'
  }

  #listKnownWrites(): ReadonlySet<string> {
    for (const [key, versions] of this.#unlisted.splice(0))
      for (const { op, dot } of versions) this.#knownWrites.add(`${op} of the key "${key}", event ${dot.n} of ${dot.actor}`)
    return this.#knownWrites
  }
}
