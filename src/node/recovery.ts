/**
 * What a stream's bytes are worth after a crash. Only one batch is ever on its way to the disk, so only the last can be
 * torn, and only above the mark: the synced length, which the host writes before anything that depends on it leaves.
 * Anything else that does not read is damage, and a node that cut its log there could lose what it promised (Alagappan et
 * al., "Protocol-Aware Recovery", FAST '18). So is a segment that is missing, unless the stream itself says that it may be gone.
 */
import type { Stream } from '../machine/contract.ts'
import type { Crc32 } from './envelope.ts'
import { decodeMark, findBatch, readBatch } from './log-format.ts'
import type { RecoveredStream, Segment, SegmentStart, StoredStream } from './types.ts'

/** The node must not serve: a record it may have promised is unreadable. */
export class DamagedStream extends Error {
  static override readonly name = 'DamagedStream'
  readonly code = 'damaged'
  readonly stream: Stream
  /** Where the unreadable batch begins, bytes from the start of the stream. */
  readonly offset: number
  readonly reason: string

  constructor(stream: Stream, offset: number, reason: string) {
    super(`${stream} is damaged at byte ${offset}: ${reason}`)
    this.stream = stream
    this.offset = offset
    this.reason = reason
  }
}

/** Whether these last words of a process are those of a DamagedStream. */
export function isDamage(lastWords: string): boolean {
  return /^\w+ is damaged at byte /.test(lastWords)
}

/** Throws DamagedStream. An unreadable mark counts as none: then the last batch is ambiguous, and is taken for torn. */
export function recoverStream(stream: Stream, stored: StoredStream, crc32: Crc32): RecoveredStream {
  const { segments } = stored
  const mark = stored.mark === null ? null : decodeMark(stored.mark, crc32)
  const { length, unreadable, begin, dropped, ...read } = readSegments(stream, segments, crc32)
  if (mark !== null && length < mark) {
    throw new DamagedStream(
      stream,
      length,
      `${unreadable ?? 'the stream ends'}${unreadable === null ? '' : ','} below the synced length ${mark}`,
    )
  }
  const next = unreadable === null ? null : nextBatch(segments, length, crc32)
  if (next !== null) throw new DamagedStream(stream, length, `${unreadable}, but an intact batch follows at byte ${next}`)
  if (dropped < begin) throw new DamagedStream(stream, 0, `it begins at byte ${begin}, and nothing before was ever dropped`)
  const found = segments.reduce((sum, { bytes }) => sum + bytes.length, 0)
  return { ...read, dropped, length, tornBytes: found - (length - begin) }
}

interface Read extends Omit<RecoveredStream, 'tornBytes'> {
  /** Where the oldest segment begins. */
  readonly begin: number
  /** Why it reads no further than `length`; null at the end. */
  readonly unreadable: string | null
}

/** One batch after another, over all segments, as far as they read. */
function readSegments(stream: Stream, segments: readonly Segment[], crc32: Crc32): Read {
  const begin = segments[0]?.offset ?? 0
  const records: Uint8Array[] = []
  const starts: SegmentStart[] = [{ offset: begin, records: 0 }]
  let [length, lastCrc, dropped] = [begin, 0, 0]
  const read = (unreadable: string | null): Read => ({ begin, records, segments: starts, length, lastCrc, dropped, unreadable })
  for (const segment of segments) {
    if (segment.offset < length) throw new DamagedStream(stream, segment.offset, 'two segments have this place')
    if (segment.offset > length) return read('the segment that begins here is missing')
    const end = segment.offset + segment.bytes.length
    if (segment !== segments[0]) starts.push({ offset: length, records: records.length })
    while (length < end) {
      const batch = readBatch(segment, length, crc32)
      if (!batch.ok) return read(batch.reason)
      // Both batches are whole, so no torn write explains a broken chain. What the oldest one follows may have been dropped.
      if (batch.previousCrc !== lastCrc && (length > begin || begin === 0)) {
        throw new DamagedStream(stream, length, 'the batch does not follow the one before it')
      }
      for (const record of batch.records) records.push(record)
      dropped = Math.max(dropped, batch.dropped)
      length = batch.end
      lastCrc = batch.crc
    }
  }
  return read(null)
}

/** Whether an intact batch begins anywhere behind this offset. */
function nextBatch(segments: readonly Segment[], offset: number, crc32: Crc32): number | null {
  for (const segment of segments) {
    const next = findBatch(segment, offset + 1, crc32)
    if (next !== null) return next
  }
  return null
}
