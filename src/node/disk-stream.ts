/** One stream on its way to the disk: one write in flight, and everything that comes meanwhile joins the next (natural group commit). */
import { assert } from '../machine/assert.ts'
import type { Stream } from '../machine/contract.ts'
import type { Crc32 } from './envelope.ts'
import { Fifo } from './fifo.ts'
import { type Batch, encodeBatch, encodeDropNotice, encodeMark } from './log-format.ts'
import { SEGMENT_BYTES, Segments } from './segments.ts'
import { Slab } from './slab.ts'
import type { DiskWrite, RecoveredStream } from './types.ts'

/** A batch closes once it holds this much, so that one write never stalls the loop. */
const MAX_BATCH_BYTES = 1024 * 1024
/** A machine that stores faster than its disk for this long has lost its own bounds. */
const MAX_QUEUED_BYTES = 256 * 1024 * 1024

export class DiskStream {
  readonly #stream: Stream
  readonly #crc32: Crc32
  readonly #segments: Segments
  readonly #queued = new Fifo<Uint8Array>()
  readonly #slab = new Slab()
  #queuedBytes = 0
  #length: number
  #lastCrc: number
  #appended: number
  #durable: number
  #inFlight: DiskWrite | null = null
  /** What is before this offset is needed no more. */
  #unneeded: number
  /** The newest offset that a drop notice in the stream names, and whether that notice is durable. */
  #noticed: number
  #noticeDurable = true

  constructor(stream: Stream, recovered: RecoveredStream, crc32: Crc32, segmentBytes = SEGMENT_BYTES) {
    this.#stream = stream
    this.#crc32 = crc32
    this.#segments = new Segments(recovered.segments, segmentBytes)
    this.#length = recovered.length
    this.#lastCrc = recovered.lastCrc
    this.#appended = recovered.records.length
    this.#durable = recovered.records.length
    this.#unneeded = recovered.dropped
    this.#noticed = recovered.dropped
  }

  /** The position of the last record the machine stored, durable or not. */
  get appended(): number {
    return this.#appended
  }

  /** The position of the last durable record. */
  get durable(): number {
    return this.#durable
  }

  append(record: Uint8Array): void {
    this.#queued.push(record)
    this.#queuedBytes += record.length
    this.#appended++
    assert(this.#queuedBytes <= MAX_QUEUED_BYTES, () => `records wait for the ${this.#stream} disk within their bound`)
  }

  /** Nothing up to and including this record is needed any more. */
  compact(upTo: number): void {
    assert(upTo <= this.#appended, 'only what was stored is needed no more')
    this.#unneeded = Math.max(this.#unneeded, this.#segments.holding(upTo))
  }

  /** The next batch, unless one is in flight or nothing waits. */
  next(): DiskWrite | null {
    if (this.#inFlight !== null) return null
    // First, for it is short, and rare: once a segment at most.
    if (this.#unneeded > this.#noticed) return this.#notice()
    if (this.#queued.length === 0) return null
    const records: Uint8Array[] = []
    let size = 0
    for (let first = this.#queued.peek(); first !== undefined; first = this.#queued.peek()) {
      if (records.length > 0 && size + first.length > MAX_BATCH_BYTES) break
      records.push(first)
      size += first.length
      this.#queued.shift()
    }
    this.#queuedBytes -= size
    return this.#write(encodeBatch(records, this.#length, this.#lastCrc, this.#crc32, this.#slab), records.length)
  }

  /** The write in flight is durable. */
  stored(upTo: number): void {
    assert(this.#inFlight?.upTo === upTo, () => `the host reports the ${this.#stream} write that is in flight`)
    this.#inFlight = null
    this.#durable = upTo
    this.#noticeDurable = true
  }

  /**
   * The offset before which whole segments may be deleted now; null when there are none, or when that was said. Not before the stream itself
   * says so, or a later start would take what is gone for lost.
   */
  drop(): number | null {
    if (!this.#noticeDurable || this.#segments.first >= this.#noticed) return null
    this.#segments.drop(this.#noticed)
    return this.#noticed
  }

  #notice(): DiskWrite {
    this.#noticed = this.#unneeded
    this.#noticeDurable = false
    return this.#write(encodeDropNotice(this.#noticed, this.#length, this.#lastCrc, this.#crc32, this.#slab), 0)
  }

  #write({ bytes, crc }: Batch, records: number): DiskWrite {
    const offset = this.#length
    const upTo = this.#appended - this.#queued.length
    const segment = this.#segments.taking(offset, upTo - records)
    this.#length += bytes.length
    this.#lastCrc = crc
    this.#inFlight = { stream: this.#stream, segment, offset, bytes, upTo, mark: encodeMark(this.#length, this.#crc32, this.#slab) }
    return this.#inFlight
  }
}
