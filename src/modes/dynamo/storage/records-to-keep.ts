/** Tracks which disk records compaction must keep: the newest one for each key, hint or other entity that still exists. */
import { unreachable } from '../../../protocol/assert.ts'
import type { DynamoRecord } from '../core/node-context.ts'

/** The entity that a record describes. A newer record with the same subject makes older ones obsolete. */
export type RecordSubject =
  | { readonly kind: 'copy' | 'reaped'; readonly key: string }
  | { readonly kind: 'hint'; readonly home: string; readonly key: string }
  | { readonly kind: 'map' | 'made' }

export interface LiveRecord {
  readonly subject: RecordSubject
  /** The stream position of the newest record about this entity (such as a key or a hint). */
  readonly position: number
  readonly bytes: number
}

export class LiveRecordIndex {
  /** The live records in stream order. */
  readonly #records = new Map<string, LiveRecord>()
  #liveBytes = 0
  #totalBytes = 0

  get bytes(): number {
    return this.#liveBytes
  }

  /** Total size in bytes of all records that the node has recovered or written since it started. */
  get totalBytes(): number {
    return this.#totalBytes
  }

  /** Iterates over the live records, including those added during the iteration. */
  oldestFirst(): IterableIterator<LiveRecord> {
    return this.#records.values()
  }

  add(position: number, record: DynamoRecord, bytes: number): void {
    this.#totalBytes += bytes
    const put = (subject: RecordSubject): void => {
      const name = indexKeyOf(subject)
      this.#remove(name)
      this.#records.set(name, { subject, position, bytes })
      this.#liveBytes += bytes
    }
    switch (record.kind) {
      case 'copy':
      case 'reaped':
        put({ kind: record.kind, key: record.key })
        return
      case 'drop':
        this.delete({ kind: 'copy', key: record.key })
        if (record.reaped !== null) put({ kind: 'reaped', key: record.key })
        return
      case 'hint':
        put({ kind: 'hint', home: record.home, key: record.key })
        return
      case 'hint-gone':
        this.delete({ kind: 'hint', home: record.home, key: record.key })
        return
      case 'map':
      case 'made':
        put({ kind: record.kind })
        return
      default:
        unreachable(record)
    }
  }

  delete(subject: RecordSubject): void {
    this.#remove(indexKeyOf(subject))
  }

  #remove(name: string): void {
    const record = this.#records.get(name)
    if (record === undefined) return
    this.#liveBytes -= record.bytes
    this.#records.delete(name)
  }
}

function indexKeyOf(subject: RecordSubject): string {
  if (subject.kind === 'hint') return `hint ${subject.home} ${subject.key}`
  return 'key' in subject ? `${subject.kind} ${subject.key}` : subject.kind
}
