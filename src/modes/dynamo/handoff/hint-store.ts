/**
 * Stores hints for hinted handoff (Dynamo §4.6), in a disk stream (`bulk`) separate from the node's own copies. Hints survive restarts, are
 * visible to reads, and are deleted only after their recipients acknowledge them.
 */
import type { EndpointId } from '../../../protocol/machine.ts'
import { reached } from '../../../protocol/situations.ts'
import type { NodeComponent } from '../core/node-component.ts'
import type { DynamoRecord, HintedKey, HintStorage, NodeContext } from '../core/node-context.ts'
import { situations } from '../situations.ts'
import type { RecordSubject } from '../storage/records-to-keep.ts'
import type { KeyCopy } from '../versions/version-types.ts'

/** Maximum number of stored hints. A fallback node refuses further ones, to protect itself from overload. */
const MAX_HINTS = 200_000

export interface Hint {
  readonly home: EndpointId
  readonly key: string
  readonly copy: KeyCopy
  /** When the hint was first stored, on the wall clock of the node that stored it. */
  readonly sinceMs: number
  /** The position of the hint's record in the hints' disk stream (`bulk`), or 0 if the hint was recovered at startup. */
  readonly position: number
}

export class HintStore implements HintStorage, NodeComponent {
  readonly #ctx: NodeContext
  readonly #onBegin: () => void
  readonly #byReplica = new Map<EndpointId, Map<string, Hint>>()
  /** Number of hints delivered to each replica since its queue was last empty. */
  readonly #delivered = new Map<EndpointId, number>()
  #size = 0
  #clearedPosition = 0

  constructor(ctx: NodeContext, onBegin: () => void) {
    this.#ctx = ctx
    this.#onBegin = onBegin
  }

  recover(record: DynamoRecord): void {
    if (this.#ctx.bug === 'forget-hints') return
    if (record.kind === 'hint') {
      const { home, key, copy, sinceMs } = record
      this.#put({ home, key, copy, sinceMs, position: 0 })
    }
    if (record.kind === 'hint-gone') this.#delete(record.home, record.key)
  }

  currentRecordOf(subject: RecordSubject): DynamoRecord | null | undefined {
    if (subject.kind !== 'hint') return undefined
    const hint = this.#byReplica.get(subject.home)?.get(subject.key)
    if (hint === undefined) return null
    const { home, key, copy, sinceMs } = hint
    return { kind: 'hint', home, key, copy, sinceMs }
  }

  begin(): void {
    // Restore the order by age, because compaction rewrites old hints after newer ones.
    for (const [replica, hints] of this.#byReplica)
      this.#byReplica.set(replica, new Map([...hints].sort(([, a], [, b]) => a.sinceMs - b.sinceMs)))
    if (this.#size > 0) reached(situations.hintRecovered)
    this.#onBegin()
  }

  accepts(replica: EndpointId): boolean {
    return this.#acceptsHintsFor(replica) && this.#size < MAX_HINTS
  }

  add(replica: EndpointId, key: string, copy: KeyCopy): { readonly kept: boolean; readonly position: number } {
    if (!this.#acceptsHintsFor(replica)) {
      reached(situations.hintRefused)
      this.#ctx.count('hints-refused')
      return { kept: false, position: 0 }
    }
    return this.adopt(replica, key, copy, this.#ctx.wallMs)
  }

  /** Takes over a hint from another node. The hint age limit (`hint-window`) is ignored, as the write was already acknowledged. */
  adopt(replica: EndpointId, key: string, copy: KeyCopy, sinceMs: number): { readonly kept: boolean; readonly position: number } {
    const { versioning } = this.#ctx
    const existing = this.#byReplica.get(replica)?.get(key)
    if (existing === undefined && this.#size >= MAX_HINTS) {
      this.#ctx.drop('too-many-hints')
      return { kept: false, position: 0 }
    }
    const merged = existing === undefined ? copy : versioning.merge(existing.copy, copy)
    if (existing !== undefined && versioning.digest(merged) === versioning.digest(existing.copy))
      return { kept: true, position: existing.position }
    const since = Math.min(sinceMs, existing?.sinceMs ?? sinceMs)
    const position = this.#ctx.store({ kind: 'hint', home: replica, key, copy: merged, sinceMs: since })
    this.#put({ home: replica, key, copy: merged, sinceMs: since, position })
    if (existing === undefined) {
      reached(situations.hintStored)
      this.#ctx.count('hints-kept')
      if (this.count(replica) === 1) this.#ctx.emit('hints-kept', { home: replica, key })
    }
    return { kept: true, position }
  }

  mergedCopyOf(key: string): KeyCopy | null {
    if (this.#ctx.bug === 'hide-hints') return null
    let found: KeyCopy | null = null
    for (const hints of this.#byReplica.values()) {
      const hint = hints.get(key)
      if (hint !== undefined) found = found === null ? hint.copy : this.#ctx.versioning.merge(found, hint.copy)
    }
    return found
  }

  copiesFor(replica: EndpointId): readonly (readonly [string, KeyCopy])[] {
    return [...(this.#byReplica.get(replica)?.values() ?? [])].map(({ key, copy }) => [key, copy])
  }

  list(max: number): readonly HintedKey[] {
    const found: HintedKey[] = []
    for (const [replica, hints] of this.#byReplica)
      for (const key of hints.keys()) {
        if (found.length >= max) return found
        found.push({ key, replica })
      }
    return found
  }

  count(replica?: EndpointId): number {
    return replica === undefined ? this.#size : (this.#byReplica.get(replica)?.size ?? 0)
  }

  get replicas(): readonly EndpointId[] {
    return [...this.#byReplica.keys()]
  }

  oldest(replica: EndpointId, max: number, excluded: ReadonlySet<Hint>): readonly Hint[] {
    const found: Hint[] = []
    for (const hint of this.#byReplica.get(replica)?.values() ?? []) {
      if (found.length >= max) break
      if (!excluded.has(hint)) found.push(hint)
    }
    return found
  }

  /** Deletes a delivered hint, unless a newer write was merged into it during the delivery. */
  markDelivered(hint: Hint): void {
    if (this.#byReplica.get(hint.home)?.get(hint.key) !== hint) {
      reached(situations.hintChangedInHandoff)
      return
    }
    this.#delete(hint.home, hint.key)
    this.#ctx.store({ kind: 'hint-gone', home: hint.home, key: hint.key })
    this.#ctx.count('hints-delivered')
    const delivered = (this.#delivered.get(hint.home) ?? 0) + 1
    this.#delivered.set(hint.home, delivered)
    if (this.count(hint.home) > 0) return
    this.#delivered.delete(hint.home)
    this.#ctx.emit('hints-delivered', { home: hint.home, count: delivered })
  }

  clear(): number {
    for (const { home, key } of [...this.#byReplica.values()].flatMap((hints) => [...hints.values()])) {
      this.#delete(home, key)
      this.#clearedPosition = this.#ctx.store({ kind: 'hint-gone', home, key })
    }
    this.#delivered.clear()
    return this.#clearedPosition
  }

  #acceptsHintsFor(replica: EndpointId): boolean {
    return this.#ctx.options.hintedHandoff && !this.#hasWindowExpired(replica)
  }

  /**
   * Whether the replica's oldest pending hint is older than `hint-window`. A restart, or a brief return of the replica, does not reset that
   * age.
   */
  #hasWindowExpired(replica: EndpointId): boolean {
    const [oldest] = this.#byReplica.get(replica)?.values() ?? []
    return oldest !== undefined && this.#ctx.wallMs - oldest.sinceMs > this.#ctx.options.hintWindowUs / 1000
  }

  #put(hint: Hint): void {
    const hints = this.#byReplica.getOrInsertComputed(hint.home, () => new Map())
    if (!hints.has(hint.key)) this.#size++
    hints.set(hint.key, hint)
  }

  #delete(replica: EndpointId, key: string): void {
    const hints = this.#byReplica.get(replica)
    if (hints?.delete(key) !== true) return
    this.#size--
    if (hints.size === 0) this.#byReplica.delete(replica)
  }
}
