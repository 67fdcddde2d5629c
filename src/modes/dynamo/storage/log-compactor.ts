/** Log compaction: once enough records are obsolete, re-appends the live ones in batches, syncs, and drops the old prefix. */
import { assert } from '../../../protocol/assert.ts'
import type { Stream } from '../../../protocol/machine.ts'
import { reached } from '../../../protocol/situations.ts'
import type { DynamoRecord } from '../core/node-context.ts'
import type { NodeKernel } from '../core/node-kernel.ts'
import { situations } from '../situations.ts'
import type { LiveRecord, RecordSubject } from './records-to-keep.ts'

/** Compact once obsolete records take this many times the space of live ones. Compaction then adds at most a third to disk writes. */
const GARBAGE_RATIO = 3
/**
 * Bytes of live records copied per compaction batch, and the pause after each batch. Together they allow 12 MB/s, which is faster than
 * clients write.
 */
const BATCH_BYTES = 64_000
const PAUSE_US = 5_000

interface Compaction {
  /** The position of the last record that this compaction will drop. */
  readonly upTo: number
  /** Total size of all records up to `upTo`. */
  readonly bytes: number
  readonly liveRecords: IterableIterator<LiveRecord>
}

export class LogCompactor {
  readonly #kernel: NodeKernel
  readonly #currentRecordOf: (key: RecordSubject) => DynamoRecord | null
  readonly #running: Record<Stream, Compaction | null> = { log: null, bulk: null }
  readonly #droppedBytes: Record<Stream, number> = { log: 0, bulk: 0 }

  /** `currentRecordOf` returns the up-to-date record for a key, or null if the data has been deleted. */
  constructor(kernel: NodeKernel, currentRecordOf: (key: RecordSubject) => DynamoRecord | null) {
    this.#kernel = kernel
    this.#currentRecordOf = currentRecordOf
  }

  /** Starts a compaction of each stream that needs one. Call it once per step. */
  compactIfDue(): void {
    for (const stream of ['log', 'bulk'] as const) if (this.#running[stream] === null && this.#isDue(stream)) this.#begin(stream)
  }

  #isDue(stream: Stream): boolean {
    const { bytes, totalBytes } = this.#kernel.liveRecords[stream]
    const garbageBytes = totalBytes - this.#droppedBytes[stream] - bytes
    return garbageBytes >= this.#kernel.options.cleanBytes && garbageBytes >= GARBAGE_RATIO * bytes
  }

  #begin(stream: Stream): void {
    const { liveRecords: needed } = this.#kernel
    const { last } = this.#kernel.positionsOf(stream)
    const compaction: Compaction = { upTo: last, bytes: needed[stream].totalBytes, liveRecords: needed[stream].oldestFirst() }
    this.#running[stream] = compaction
    reached(situations.compactionStarted)
    // At startup, the table of recent writes is rebuilt from the log. Compaction is about to drop those records, so save a snapshot of the
    // table first.
    if (stream === 'log') this.#rewrite({ kind: 'made' })
    this.#rewriteBatch(stream, compaction)
  }

  #rewriteBatch(stream: Stream, compaction: Compaction): void {
    const { copies } = this.#kernel
    // Flush the write buffer first, because its writes are newer than the records that compaction is about to copy.
    copies.flush()
    for (let left = BATCH_BYTES; left > 0;) {
      const next = compaction.liveRecords.next()
      if (next.done === true || next.value.position > compaction.upTo) {
        this.#finish(stream, compaction)
        return
      }
      if (!this.#rewrite(next.value.subject)) this.#kernel.liveRecords[stream].delete(next.value.subject)
      left -= next.value.bytes
    }
    this.#kernel.after('compaction', PAUSE_US, () => this.#rewriteBatch(stream, compaction))
  }

  #rewrite(key: RecordSubject): boolean {
    const record = this.#currentRecordOf(key)
    if (record !== null) this.#kernel.rewrite(record)
    return record !== null
  }

  #finish(stream: Stream, { upTo, bytes }: Compaction): void {
    const kernel = this.#kernel
    const drop = (): void => {
      const oldest = kernel.liveRecords[stream].oldestFirst().next()
      assert(oldest.done === true || oldest.value.position > upTo, `nothing of the ${stream} goes that is needed`)
      this.#droppedBytes[stream] = bytes
      this.#running[stream] = null
      kernel.compact(stream, upTo)
      reached(situations.compactionDone)
      kernel.count('disk-cleanings')
    }
    if (kernel.bug === 'compact-too-early') drop()
    else kernel.whenDurable(kernel.positionsOf(stream).last, drop, stream)
  }
}
