/** Keeps the durable part of a process's state in the write-ahead log: a snapshot, followed by one record of changes per handler call. */
import { decode, encode } from '../protocol/codec.ts'
import type { Output } from '../protocol/machine.ts'
import { fnv1a } from '../util/fnv1a.ts'
import { applyChange, type Change } from './change-tracker.ts'
import { parseData, stringifyData } from './data-text.ts'

/**
 * A new snapshot is written once the changes since the last one reach both this size and the last snapshot's size. That amortises the cost
 * of snapshots.
 */
const MIN_CHARACTERS_BETWEEN_SNAPSHOTS = 64 * 1024

/**
 * Logs a process's durable state with `stringifyData`: an object for a snapshot, an array for a set of changes. Text is used because the
 * binary codec would rename a key called `__proto__`.
 */
export class DurableState {
  readonly #root: object
  /** The records from the newest durable snapshot on, which is what a recovery needs. */
  #records: string[] = []
  #position = 0
  #synced = 0
  /** The log positions of snapshots that are not durable yet. */
  #pendingSnapshots: number[] = []
  #charactersUntilSnapshot = 0
  #changesSinceSnapshot = 0
  readonly #initial: string

  constructor(root: object) {
    this.#root = root
    this.#initial = stringifyData(root)
  }

  /**
   * Rebuilds the state from the log's last snapshot and the changes after it. Compaction is lazy, so older records may remain; they are
   * skipped.
   */
  recover(log: readonly Uint8Array[]): void {
    const records = log.map((bytes) => decode(bytes) as string)
    this.#records = records.slice(Math.max(records.findLastIndex(isSnapshot), 0))
    this.#position = log.length
    this.#synced = log.length
    const [snapshot, ...changes] = this.#records
    this.#changesSinceSnapshot = changes.length
    if (snapshot === undefined) return
    Object.assign(this.#root, this.recoverable())
    this.#charactersUntilSnapshot = changes.reduce((left, text) => left - text.length, intervalAfter(snapshot))
  }

  /** The log position that must be synced before an outgoing message may leave, or null if everything is on disk. */
  get unsynced(): number | null {
    return this.#position > this.#synced ? this.#position : null
  }

  /** Identifies the log's last record, also after a recovery. A position cannot, since compaction shifts positions at the next start. */
  get tip(): string {
    return `${this.#changesSinceSnapshot}:${fnv1a(0, this.#records.at(-1) ?? '')}`
  }

  /** Stores the changes of one handler as one record, so that a crash keeps all of them or none. */
  store(changes: readonly Change[], output: Output): void {
    if (changes.length === 0) return
    let text = stringifyData(changes)
    this.#position++
    this.#changesSinceSnapshot++
    this.#charactersUntilSnapshot -= text.length
    if (this.#charactersUntilSnapshot < 0) {
      text = stringifyData(this.#root)
      this.#charactersUntilSnapshot = intervalAfter(text)
      this.#changesSinceSnapshot = 0
      this.#pendingSnapshots.push(this.#position)
    }
    this.#records.push(text)
    output.store.push({ stream: 'log', bytes: encode(text) })
  }

  synced(upTo: number, output: Output): void {
    this.#synced = upTo
    const snapshot = this.#pendingSnapshots.findLast((position) => position <= upTo)
    if (snapshot === undefined) return
    this.#pendingSnapshots = this.#pendingSnapshots.filter((position) => position > upTo)
    this.#records = this.#records.slice(snapshot - this.#position - 1)
    if (snapshot > 1) output.compact.push({ stream: 'log', upTo: snapshot - 1 })
  }

  /** Returns a copy of the state as last synced to disk, which is certain to survive a crash. Unsynced changes may survive too. */
  recoverable(): object {
    const [snapshot = this.#initial, ...rest] = this.#records.slice(0, this.#records.length - (this.#position - this.#synced))
    const root = parseData<object>(snapshot)
    for (const text of rest) for (const change of parseData<Change[]>(text)) applyChange(root, change)
    return root
  }
}

function isSnapshot(record: string): boolean {
  return record.startsWith('{')
}

function intervalAfter(snapshot: string): number {
  return Math.max(snapshot.length, MIN_CHARACTERS_BETWEEN_SNAPSHOTS)
}
