/** A simulated disk. A kill preserves the page cache; a power cut preserves the synced data and a random prefix of the rest. */
import { assert } from '../../protocol/assert.ts'
import type { Stream } from '../../protocol/machine.ts'
import { STREAMS } from '../../protocol/machine.ts'
import type { Random } from '../../protocol/random.ts'
import type { DiskWrite, SegmentDrop, StoredStream } from '../../runtime/node/host-interface.ts'
import { countRecords } from '../../runtime/node/wal/format.ts'
import { FILL_PAGE_BYTES } from '../../runtime/node/wal/torn-tail.ts'

interface FileState {
  /** All bytes ever written to this log stream, including deleted segments. `starts` lists the segments that still exist. */
  bytes: Uint8Array
  length: number
  synced: number
  /** Start offsets of the existing segments, oldest first. */
  starts: number[]
  /** The offset of the segment deleted last, which a power cut can still bring back. Null once the folder has been synced. */
  deleted: number | null
  /** Segments that start before this offset are due for deletion. */
  dropBefore: number
  /** The previous content of the file that records the synced length. A power cut may restore it, since that file is never fsynced. */
  olderMark: Uint8Array | null
  mark: Uint8Array | null
  inFlight: DiskWrite | null
  /** The offset of the byte that the last power cut corrupted; Infinity if there is none, or recovery has removed it. */
  corruptAt: number
  /** Whether the latest batch, had it been written whole, would end in a zero byte. */
  lastBatchEndsInZero: boolean
}

function emptyFile(): FileState {
  const fresh = { length: 0, synced: 0, starts: [0], deleted: null, dropBefore: 0, olderMark: null, mark: null, inFlight: null }
  return { ...fresh, bytes: new Uint8Array(4096), lastBatchEndsInZero: false, corruptAt: Number.POSITIVE_INFINITY }
}

function writeBytes(file: FileState, write: DiskWrite, bytes: Uint8Array): void {
  const end = write.offset + bytes.length
  if (end > file.bytes.length) {
    const grown = new Uint8Array(Math.max(end, file.bytes.length * 2))
    grown.set(file.bytes.subarray(0, file.length))
    file.bytes = grown
  }
  file.bytes.set(bytes, write.offset)
  file.length = Math.max(file.length, end)
  file.lastBatchEndsInZero = write.bytes.at(-1) === 0
  if (!file.starts.includes(write.segment)) file.starts.push(write.segment)
}

function truncate(file: FileState, length: number): void {
  file.length = length
  file.bytes.fill(0, length)
  file.starts = file.starts.filter((start, i) => i === 0 || start < length)
}

/** For each stream, how many of the bytes that were not synced are intact after a crash. */
export type SurvivingBytes = Readonly<Partial<Record<Stream, number>>>

export class SimDisk {
  readonly #random: Random
  /** The random generator that decides whether a power cut undoes a segment deletion that was not yet synced. */
  readonly #dropRandom: Random
  readonly #files: Record<Stream, FileState> = { log: emptyFile(), bulk: emptyFile() }

  constructor(random: Random, dropRandom: Random) {
    this.#random = random
    this.#dropRandom = dropRandom
  }

  length(stream: Stream): number {
    return this.#files[stream].length
  }

  synced(stream: Stream): number {
    return this.#files[stream].synced
  }

  /** The number of records in the synced part of the segments that exist. */
  syncedRecords(stream: Stream): number {
    const { bytes, starts, synced } = this.#files[stream]
    return countRecords(bytes.subarray(starts[0], synced))
  }

  isWriting(stream: Stream): boolean {
    return this.#files[stream].inFlight !== null
  }

  /** After a crash, returns what survived it. */
  surviving(): SurvivingBytes {
    const counts = Object.entries(this.#files).map(([stream, file]) => [stream, Math.min(file.length, file.corruptAt) - file.synced])
    return Object.fromEntries(counts.filter(([, count]) => count !== 0))
  }

  /** Ends the writes in flight as a crash with this outcome does. A `kill` after it has nothing left to decide. */
  cutWrites(survives: SurvivingBytes): void {
    for (const stream of STREAMS) {
      const file = this.#files[stream]
      if (file.inFlight !== null) writeBytes(file, file.inFlight, file.inFlight.bytes.subarray(0, survives[stream] ?? 0))
      file.inFlight = null
    }
  }

  /** Starts a write. None of it is durable yet. */
  begin(write: DiskWrite): void {
    const file = this.#files[write.stream]
    assert(file.inFlight === null, 'one write of a stream in flight')
    assert(write.offset === file.length, 'a write appends at the end of what is written')
    assert(write.segment === file.starts.at(-1) || write.segment === write.offset, 'a write goes to the last segment or begins one')
    file.inFlight = write
  }

  /** Completes the pending write: stores its bytes, syncs them, and records the new synced length. */
  complete(stream: Stream): DiskWrite {
    const file = this.#files[stream]
    const write = file.inFlight
    assert(write !== null, 'a disk completion has a pending write')
    writeBytes(file, write, write.bytes)
    file.synced = file.length
    file.olderMark = file.mark
    file.mark = write.mark
    file.inFlight = null
    return write
  }

  drop({ stream, before }: SegmentDrop): void {
    const file = this.#files[stream]
    assert(file.starts.includes(before) && before <= file.synced, 'the retained log starts at a segment boundary')
    file.dropBefore = before
  }

  /**
   * Does one step of deleting old segments: syncs the folder if a segment was just deleted, or else deletes the oldest one. Returns whether
   * more segments are due for deletion.
   */
  dropStep(stream: Stream): boolean {
    const file = this.#files[stream]
    if (file.deleted !== null) file.deleted = null
    else if ((file.starts[0] ?? 0) < file.dropBefore) file.deleted = file.starts.shift() ?? null
    return (file.starts[0] ?? 0) < file.dropBefore
  }

  /** Simulates SIGKILL: written bytes survive, and the write in flight reaches the page cache fully, partly or not at all. */
  kill(): void {
    for (const stream of STREAMS) {
      const file = this.#files[stream]
      const write = file.inFlight
      file.inFlight = null
      file.dropBefore = 0
      if (write === null) continue
      const roll = this.#random.next()
      const keptLength = roll < 0.5 ? write.bytes.length : roll < 0.75 ? 0 : this.#random.between(0, write.bytes.length)
      writeBytes(file, write, write.bytes.subarray(0, keptLength))
    }
  }

  /** Simulates a power cut: a random, possibly torn or corrupt prefix of the unsynced data survives. Returns the bytes lost. */
  powerCut(): number {
    this.kill()
    let lost = 0
    for (const stream of STREAMS) {
      const file = this.#files[stream]
      const roll = this.#random.next()
      const keptLength = roll < 0.4 ? file.synced : roll < 0.6 ? file.length : this.#random.between(file.synced, file.length)
      lost += file.length - keptLength
      truncate(file, keptLength)
      if (keptLength > file.synced && this.#random.chance(0.3)) {
        const at = this.#random.between(file.synced, keptLength - 1)
        file.bytes[at] = (file.bytes[at] ?? 0) ^ this.#random.between(1, 255)
        file.corruptAt = at
      }
      if (this.#random.chance(0.1)) file.mark = file.olderMark
      if (file.deleted !== null && this.#dropRandom.chance(0.5)) file.starts.unshift(file.deleted)
      file.deleted = null
    }
    return lost
  }

  wipe(): void {
    for (const stream of STREAMS) this.#files[stream] = emptyFile()
  }

  read(): Record<Stream, StoredStream> {
    const view = (stream: Stream): StoredStream => {
      const { starts, bytes, length, mark } = this.#files[stream]
      const segments = starts.map((offset, i) => ({ offset, bytes: bytes.slice(offset, starts[i + 1] ?? length) }))
      return { segments, mark }
    }
    return { log: view('log'), bulk: view('bulk') }
  }

  /**
   * Like `read`, but the log's last segment ends in zeros, as a real node's often does. An unsynced tail that is cut at a zero, or lacks a
   * final zero, gets none: they would hide part of the tear, and the fault would no longer be the one that the seed chose.
   */
  readZeroFilled(): Record<Stream, StoredStream> {
    const { log, bulk } = this.read()
    const { length, synced, lastBatchEndsInZero } = this.#files.log
    const last = log.segments.at(-1)
    if (last === undefined || (length > synced && (lastBatchEndsInZero || last.bytes.at(-1) === 0))) return { log, bulk }
    const bytes = new Uint8Array(Math.ceil(last.bytes.length / FILL_PAGE_BYTES) * FILL_PAGE_BYTES)
    bytes.set(last.bytes)
    return { log: { segments: [...log.segments.slice(0, -1), { offset: last.offset, bytes }], mark: log.mark }, bulk }
  }

  /** Truncates a torn last write, then syncs the rest and records its length, so that the node may rely on recovered records at once. */
  finishRecovery(keep: Readonly<Record<Stream, number>>, marks: Readonly<Record<Stream, Uint8Array>>): void {
    for (const stream of STREAMS) {
      const file = this.#files[stream]
      assert(keep[stream] <= file.length, 'recovery keeps no more than there is')
      assert(keep[stream] >= file.synced, 'recovery keeps everything that was synced')
      truncate(file, keep[stream])
      file.corruptAt = Number.POSITIVE_INFINITY
      file.synced = file.length
      file.deleted = null
      file.olderMark = file.mark
      file.mark = marks[stream]
    }
  }
}
