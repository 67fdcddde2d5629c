/** A node's real disk: writes and fsyncs both write-ahead log streams according to the sync mode, and injects disk faults. */

import type { Stream } from '../../../protocol/machine.ts'
import { STREAMS } from '../../../protocol/machine.ts'
import { messageOf } from '../../../util/error-message.ts'
import { syncFolder } from '../../../util/io/fsync-folder.ts'
import { type CancelTimer, RunClock } from '../../../util/io/run-clock.ts'
import { percentile } from '../../../util/percentile.ts'
import type { DiskWrite, SegmentDrop, StoredStream } from '../../node/host-interface.ts'
import type { DiskFault, SyncMode } from '../ipc-messages.ts'
import { lockDataFolder } from './data-folder-lock.ts'
import { StreamFile } from './wal-stream-files.ts'

/** A disk error, after which the node must halt. A failed fsync is never retried, since the kernel may have dropped the dirty pages. */
export class DiskFailure extends Error {
  static override readonly name = 'DiskFailure'
  readonly code = 'disk'
}

export interface NodeDiskOptions {
  readonly dataDir: string
  readonly sync: SyncMode
  readonly fault: DiskFault
  /** The clock of the sync intervals and the injected delay. Default: the host's. */
  readonly clock?: RunClock
  /** Called when all records up to this position are durable, as far as the sync mode guarantees. */
  onStored(stream: Stream, upTo: number): void
  /** Called at most once; nothing is stored afterwards. */
  onFailure(failure: DiskFailure): void
}

/** In the sync mode `batch`, the minimum interval between fsyncs of one log stream. Writes that arrive meanwhile share the next fsync. */
const BATCH_MS = 10
/** Interval of the background fsync in the sync mode `never`. */
const LAZY_SYNC_MS = 5_000
const LATENCY_SAMPLES = 256

interface StreamState {
  readonly file: StreamFile
  /** The encoded synced length (sync mark) to write to its file after the next background fsync; null if that file is up to date. */
  pendingMark: Uint8Array | null
  /** Whether a background fsync is running. On a slow disk, it may still be running when the next one is due. */
  isLazySyncRunning: boolean
  syncStartedMs: number
  /** The stream length that the last fsync covered. */
  syncedLength: number
}

/**
 * A request to delete old segments. It waits until both log streams are fsynced up to `lengths`, because the data that replaces those
 * segments may be in either stream.
 */
interface PendingDrop extends SegmentDrop {
  readonly lengths: Readonly<Record<Stream, number>>
}

export class NodeDisk {
  readonly #options: NodeDiskOptions
  readonly #streams: Readonly<Record<Stream, StreamState>>
  readonly #samplesUs: number[] = []
  readonly #clock: RunClock
  readonly #stopLazySync: CancelTimer | null
  #fault: DiskFault
  /** Aborted when the fault changes, so that the delayed fsyncs recompute their delay. */
  #faultChange = new AbortController()
  #syncs = 0
  /** The last result of `syncP99Us`, which holds until the next fsync. */
  #p99 = { syncs: 0, us: 0 }
  #delayedSyncs = 0
  #runningSyncs = 0
  readonly #delays = new Set<{ readonly endMs: number }>()
  #failed = false
  /** The fsync of the data folder itself that is in progress, if any. A new file can vanish in a crash until its folder is fsynced. */
  #folderSync: Promise<void> | null = null
  #drops: PendingDrop[] = []
  #dropping = false

  constructor(options: NodeDiskOptions) {
    this.#options = options
    this.#fault = options.fault
    this.#clock = options.clock ?? new RunClock()
    lockDataFolder(options.dataDir)
    this.#streams = { log: openStreamState(options, 'log'), bulk: openStreamState(options, 'bulk') }
    if (this.#streams.log.file.created || this.#streams.bulk.file.created) this.#syncFolder('log')
    this.#stopLazySync = options.sync === 'never' ? this.#clock.every(LAZY_SYNC_MS, () => this.#syncLazily()) : null
  }

  read(): Readonly<Record<Stream, StoredStream>> {
    return { log: this.#streams.log.file.read(), bulk: this.#streams.bulk.file.read() }
  }

  /** Truncates and fsyncs both log streams, and records their synced lengths. Call after recovery, before the node's first step. */
  finishRecovery(keep: Readonly<Record<Stream, number>>, marks: Readonly<Record<Stream, Uint8Array>>): void {
    for (const stream of STREAMS) {
      this.#streams[stream].file.finishRecovery(keep[stream], marks[stream])
      this.#streams[stream].syncedLength = keep[stream]
    }
  }

  /** Replaces the injected fault. Fsyncs that are already delayed use the new delay. */
  setFault(fault: DiskFault): void {
    this.#fault = fault
    this.#faultChange.abort()
    this.#faultChange = new AbortController()
  }

  /**
   * Starts writing a batch to the log. The node core never has two writes to the same stream in flight. `mayBlock` allows a cheap sync to
   * run on this thread.
   */
  startWrite(write: DiskWrite, mayBlock = false): void {
    if (this.#failed) return
    this.#store(write, mayBlock).catch((error: unknown) => this.#fail(write.stream, error))
  }

  drop(drop: SegmentDrop): void {
    this.#drops.push({ ...drop, lengths: { log: this.#streams.log.file.length, bulk: this.#streams.bulk.file.length } })
    this.#dropNext()
  }

  /** Whether a real fsync is in progress. An injected delay does not count. */
  get isSyncing(): boolean {
    return this.#runningSyncs > 0 && !this.#failed
  }

  /** The lab time at which the next delayed fsync starts; Infinity if none is delayed. */
  get nextSyncMs(): number {
    return Math.min(...[...this.#delays].map(({ endMs }) => endMs))
  }

  get syncs(): number {
    return this.#syncs
  }

  get bytes(): number {
    return this.#streams.log.file.bytes + this.#streams.bulk.file.bytes
  }

  get delayedSyncs(): number {
    return this.#delayedSyncs
  }

  /** The 99th percentile of recent fsync latencies, including injected delay; 0 before the first fsync. */
  syncP99Us(): number {
    if (this.#p99.syncs !== this.#syncs) {
      const sorted = this.#samplesUs.toSorted((a, b) => a - b)
      this.#p99 = { syncs: this.#syncs, us: percentile(sorted, 0.99) ?? 0 }
    }
    return this.#p99.us
  }

  /** Stops background fsyncs. Writes in flight finish but are not reported. */
  stop(): void {
    this.#failed = true
    this.#stopLazySync?.()
  }

  async #store(write: DiskWrite, mayBlock: boolean): Promise<void> {
    const { stream, upTo, mark } = write
    const lane = this.#streams[stream]
    if (this.#fault.full) throw injectedError('ENOSPC', 'no space left on device, write')
    if (lane.file.append(write)) this.#syncFolder(stream)
    if (this.#options.sync === 'never') {
      lane.pendingMark = mark
      this.#options.onStored(stream, upTo)
      return
    }
    const remainingMs = this.#options.sync === 'batch' ? lane.syncStartedMs + BATCH_MS - this.#clock.nowMs() : 0
    if (remainingMs > 0) await this.#delay(remainingMs)
    await this.#sync(lane, mark, mayBlock)
    if (!this.#failed) this.#options.onStored(stream, upTo)
  }

  /**
   * Fsyncs the stream, writes the synced length to the mark file, and only then reports success. The recorded length therefore covers all
   * acknowledged data.
   */
  async #sync(lane: StreamState, mark: Uint8Array, mayBlock = false): Promise<void> {
    const startMs = this.#clock.nowMs()
    const { length } = lane.file
    lane.syncStartedMs = startMs
    await this.#injectDelay(startMs)
    if (this.#fault.fail) throw injectedError('EIO', 'i/o error, fdatasync')
    this.#runningSyncs++
    await lane.file.sync(mayBlock)
    if (this.#folderSync !== null) await this.#folderSync
    this.#runningSyncs--
    if (this.#failed) return
    lane.file.writeMark(mark)
    lane.syncedLength = length
    this.#samplesUs[this.#syncs % LATENCY_SAMPLES] = Math.round((this.#clock.nowMs() - startMs) * 1000)
    this.#syncs++
    this.#dropNext()
  }

  #syncFolder(stream: Stream): void {
    const folder = syncFolder(this.#options.dataDir)
    this.#folderSync = folder
    folder.then(
      () => {
        if (this.#folderSync === folder) this.#folderSync = null
      },
      (error: unknown) => this.#fail(stream, error),
    )
  }

  /** Runs the pending segment deletions in order. Each waits until the data that replaces its segments is fsynced. */
  #dropNext(): void {
    const [next] = this.#drops
    if (next === undefined || this.#dropping || this.#failed) return
    if (STREAMS.some((stream) => this.#streams[stream].syncedLength < next.lengths[stream])) return
    this.#dropping = true
    this.#delete(next)
      .then(() => {
        this.#drops = this.#drops.slice(1)
        this.#dropping = false
        this.#dropNext()
      })
      .catch((error: unknown) => this.#fail(next.stream, error))
  }

  /** Deletes old segments, each durably before the next; otherwise a power cut could undo some deletions and leave a gap. */
  async #delete({ stream, before }: SegmentDrop): Promise<void> {
    const { file } = this.#streams[stream]
    while (!this.#failed && file.startOffset < before) {
      if (this.#fault.fail) throw injectedError('EIO', 'i/o error, fsync')
      await syncFolder(this.#options.dataDir)
      await file.dropOldest()
    }
  }

  /** Waits until the injected fsync delay has passed. The delay may change during the wait. */
  async #injectDelay(startMs: number): Promise<void> {
    if (this.#fault.slowMs > 0) this.#delayedSyncs++
    for (;;) {
      const remainingMs = startMs + this.#fault.slowMs - this.#clock.nowMs()
      if (remainingMs <= 0) return
      await this.#delay(remainingMs, this.#faultChange.signal)
    }
  }

  async #delay(ms: number, signal?: AbortSignal): Promise<void> {
    const delay = { endMs: this.#clock.nowMs() + ms }
    this.#delays.add(delay)
    await this.#clock.delay(ms, signal)
    this.#delays.delete(delay)
  }

  #syncLazily(): void {
    for (const stream of STREAMS) {
      const lane = this.#streams[stream]
      const mark = lane.pendingMark
      if (mark === null || lane.isLazySyncRunning) continue
      lane.pendingMark = null
      lane.isLazySyncRunning = true
      this.#sync(lane, mark)
        .catch((error: unknown) => this.#fail(stream, error))
        .finally(() => {
          lane.isLazySyncRunning = false
        })
    }
  }

  #fail(stream: Stream, error: unknown): void {
    if (this.#failed) return
    this.stop()
    const why = messageOf(error)
    this.#options.onFailure(new DiskFailure(`the disk failed (${stream}): ${why}`, { cause: error }))
  }
}

function openStreamState({ dataDir, sync }: NodeDiskOptions, stream: Stream): StreamState {
  return {
    file: new StreamFile(dataDir, stream, stream === 'log' && sync !== 'never'),
    pendingMark: null,
    isLazySyncRunning: false,
    syncStartedMs: Number.NEGATIVE_INFINITY,
    syncedLength: 0,
  }
}

function injectedError(code: string, what: string): Error {
  return new Error(`${code}: ${what} (injected)`)
}
