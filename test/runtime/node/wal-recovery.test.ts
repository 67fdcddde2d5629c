import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { WalSegment } from '../../../src/runtime/node/host-interface.ts'
import { encodeBatch, encodeDropNotice, encodeSyncMark, type WalBatch } from '../../../src/runtime/node/wal/format.ts'
import { DamagedStream, recoverStream } from '../../../src/runtime/node/wal/recovery.ts'
import { FILL_PAGE_BYTES } from '../../../src/runtime/node/wal/torn-tail.ts'
import { crc32, text, whole } from './support.ts'

const BATCHES = [['one', 'two'], ['three'], ['', 'four', 'five']]

function stream(batches: readonly (readonly string[])[] = BATCHES): { bytes: Uint8Array; ends: number[] } {
  const parts: Uint8Array[] = []
  const ends: number[] = []
  let end = 0
  let crc = 0
  for (const batch of batches) {
    const encoded = encodeBatch(batch.map(text), end, crc, crc32)
    parts.push(encoded.bytes)
    crc = encoded.crc
    end += encoded.bytes.length
    ends.push(end)
  }
  return { bytes: Uint8Array.from(Buffer.concat(parts)), ends }
}

function recover(bytes: Uint8Array, mark: number | null): { records: string[]; length: number; tornBytes: number } | { damaged: number } {
  try {
    const { records, length, tornBytes } = recoverStream('log', whole(bytes, mark === null ? null : encodeSyncMark(mark, crc32)), crc32)
    return { records: records.map((record) => new TextDecoder().decode(record)), length, tornBytes }
  } catch (error) {
    if (error instanceof DamagedStream) return { damaged: error.offset }
    throw error
  }
}

function flipped(bytes: Uint8Array, bit: number): Uint8Array {
  const copy = Uint8Array.from(bytes)
  copy[bit >> 3] = (copy[bit >> 3] ?? 0) ^ (1 << (bit & 7))
  return copy
}

const { bytes, ends } = stream()
const [first = 0, second = 0, third = 0] = ends

describe('WAL recovery after a crash', () => {
  it('recovers every record in order', () => {
    expect(recover(bytes, third)).toEqual({ records: BATCHES.flat(), length: third, tornBytes: 0 })
    expect(recover(new Uint8Array(), null)).toEqual({ records: [], length: 0, tornBytes: 0 })
  })

  it('truncation at any byte above the sync mark loses only the incomplete batch (torn tail)', () => {
    for (let cut = first; cut <= third; cut++) {
      const whole = ends.filter((end) => end <= cut)
      const length = whole.at(-1) ?? 0
      expect(recover(bytes.subarray(0, cut), first)).toEqual({
        records: BATCHES.slice(0, whole.length).flat(),
        length,
        tornBytes: cut - length,
      })
    }
  })

  it('truncation at any byte below the sync mark is reported as corruption', () => {
    for (let cut = 0; cut < third; cut++) {
      const start = [0, ...ends].filter((end) => end <= cut).at(-1)
      expect(recover(bytes.subarray(0, cut), third), `cut at ${cut}`).toEqual({ damaged: start })
    }
  })

  it('truncation without a sync mark is treated as a torn tail', () => {
    for (let cut = 0; cut <= third; cut++) expect(recover(bytes.subarray(0, cut), null)).toHaveProperty('length')
  })

  it('a bit flip below the sync mark fails recovery and names the batch', () => {
    for (let bit = 0; bit < third * 8; bit++) {
      const start = [0, ...ends].filter((end) => end * 8 <= bit).at(-1)
      expect(recover(flipped(bytes, bit), third), `bit ${bit}`).toEqual({ damaged: start })
    }
  })

  it('a bit flip in the last batch above the sync mark discards only that batch', () => {
    for (let bit = second * 8; bit < third * 8; bit++) {
      expect(recover(flipped(bytes, bit), second), `bit ${bit}`).toEqual({
        records: BATCHES.slice(0, 2).flat(),
        length: second,
        tornBytes: third - second,
      })
    }
  })

  it('a bit flip before an intact batch is corruption, even if no sync mark covers it', () => {
    for (const mark of [null, 0, first]) {
      for (let bit = first * 8; bit < second * 8; bit++)
        expect(recover(flipped(bytes, bit), mark), `bit ${bit}`).toEqual({ damaged: first })
    }
  })

  it('truncates garbage after the last batch', () => {
    const garbage = Uint8Array.from({ length: 100 }, (_, i) => (i * 37) & 0xff)
    for (const tail of [garbage, bytes.subarray(0, first)]) {
      const longer = Uint8Array.from(Buffer.concat([bytes, tail]))
      expect(recover(longer, third)).toEqual({ records: BATCHES.flat(), length: third, tornBytes: tail.length })
    }
  })

  it('does not mistake a batch embedded in a record for a real batch', () => {
    const inner = encodeBatch([text('inner')], 0, 0, crc32).bytes
    const outer = encodeBatch([inner], 0, 0, crc32).bytes
    expect(recover(outer.subarray(0, outer.length - 1), 0)).toEqual({ records: [], length: 0, tornBytes: outer.length - 1 })
  })

  it('rejects an intact batch that does not chain to its predecessor', () => {
    const stranger = encodeBatch([text('stranger')], third, 12345, crc32).bytes
    expect(recover(Uint8Array.from(Buffer.concat([bytes, stranger])), third)).toEqual({ damaged: third })
  })

  it('treats an unreadable sync mark as absent', () => {
    const broken = flipped(encodeSyncMark(third, crc32), 3)
    const torn = bytes.subarray(0, third - 1)
    expect(recoverStream('log', whole(torn, broken), crc32).length).toBe(second)
    expect(recoverStream('log', whole(torn, new Uint8Array(5)), crc32).length).toBe(second)
  })

  it('the error names the corrupt stream, the offset and the reason', () => {
    const error = (() => {
      try {
        return recoverStream('bulk', whole(flipped(bytes, (first + 30) * 8), encodeSyncMark(third, crc32)), crc32)
      } catch (thrown) {
        return thrown
      }
    })()
    expect(error).toMatchObject({ code: 'damaged', stream: 'bulk', offset: first })
    expect(String(error)).toContain(`bulk is damaged at byte ${first}: the checksum does not match, below the synced length ${third}`)
  })
})

describe('a WAL file that was filled with zeros in advance', () => {
  function filled(data: Uint8Array): Uint8Array {
    const file = new Uint8Array(2 * FILL_PAGE_BYTES)
    file.set(data)
    return file
  }

  const logs = fc.array(fc.array(fc.string({ unit: fc.constantFrom('\0', 'a', 'S'), maxLength: 20 }), { minLength: 1, maxLength: 3 }), {
    minLength: 1,
    maxLength: 5,
  })
  const RUNS = { numRuns: 200 }

  it('recovers every record, even one that ends in zeros, and reports no torn tail', async () => {
    const property = fc.property(logs, fc.nat(5000), fc.boolean(), (batches, zeros, hasMark) => {
      const log = stream(batches).bytes
      const file = Buffer.concat([log, new Uint8Array(zeros)])
      expect(recover(file, hasMark ? log.length : null)).toEqual({ records: batches.flat(), length: log.length, tornBytes: 0 })
    })
    await fc.assert(property, RUNS)
  })

  it('drops a last batch of which any range is still zero, and counts only its bytes as torn', async () => {
    const property = fc.property(logs, fc.nat(), fc.nat(), (batches, a, b) => {
      const log = stream(batches)
      const start = log.ends.at(-2) ?? 0
      const from = start + (a % (log.bytes.length - start))
      const file = filled(log.bytes).fill(0, from, from + 1 + (b % 200))
      fc.pre(Buffer.compare(file, filled(log.bytes)) !== 0)
      const written = Buffer.from(file.subarray(start, log.bytes.length)).toString('latin1').replace(/\0+$/, '')
      expect(recover(file, start)).toEqual({ records: batches.slice(0, -1).flat(), length: start, tornBytes: written.length })
    })
    await fc.assert(property, RUNS)
  })

  it('reports any zeroed range below the sync mark as corruption', async () => {
    const property = fc.property(logs, fc.nat(), fc.nat(500), (batches, a, count) => {
      const log = stream(batches)
      const from = a % log.bytes.length
      const file = filled(log.bytes).fill(0, from, from + count)
      const changed = log.bytes.findIndex((byte, at) => byte !== file[at])
      fc.pre(changed !== -1)
      expect(recover(file, log.bytes.length)).toEqual({ damaged: log.ends.findLast((end) => end <= changed) ?? 0 })
    })
    await fc.assert(property, RUNS)
  })

  it('counts garbage after the zeros, but not the zeros', () => {
    expect(recover(Buffer.concat([filled(bytes), text('garbage')]), third)).toEqual({
      records: BATCHES.flat(),
      length: third,
      tornBytes: 7,
    })
  })

  it('reports a zeroed batch before an intact one as corruption, even without a sync mark', () => {
    expect(recover(filled(bytes).fill(0, first, second), null)).toEqual({ damaged: first })
  })
})

describe('a segmented WAL', () => {
  /** Three segments with one record per batch. The last segment ends with a drop notice that allows deleting the first two. */
  const parts = segments(['a', 'b'], ['c', 'd'], ['e'])
  const [one, two, three] = parts
  const end = (three?.offset ?? 0) + (three?.bytes.length ?? 0)

  function segments(...groups: readonly (readonly string[])[]): WalSegment[] {
    const found: WalSegment[] = []
    let [offset, crc] = [0, 0]
    const add = (batch: WalBatch): Uint8Array => {
      offset += batch.bytes.length
      crc = batch.crc
      return batch.bytes
    }
    for (const [i, group] of groups.entries()) {
      const begin = offset
      const batches = group.map((record) => add(encodeBatch([text(record)], offset, crc, crc32)))
      if (i === groups.length - 1) batches.push(add(encodeDropNotice(begin, offset, crc, crc32)))
      found.push({ offset: begin, bytes: Uint8Array.from(Buffer.concat(batches)) })
    }
    return found
  }

  function read(found: readonly (WalSegment | undefined)[], mark: number | null): string[] | string {
    const kept = found.filter((segment) => segment !== undefined)
    try {
      const { records } = recoverStream('log', { segments: kept, mark: mark === null ? null : encodeSyncMark(mark, crc32) }, crc32)
      return records.map((record) => new TextDecoder().decode(record))
    } catch (error) {
      if (error instanceof DamagedStream) return error.message
      throw error
    }
  }

  it('reads as one stream, also after the oldest segments are deleted', () => {
    expect(read([one, two, three], end)).toEqual(['a', 'b', 'c', 'd', 'e'])
    expect(read([two, three], end)).toEqual(['c', 'd', 'e'])
    expect(read([three], end)).toEqual(['e'])
  })

  it('a missing middle segment is reported as corruption with its offset', () => {
    const [second, third] = [two?.offset ?? 0, three?.offset ?? 0]
    expect(read([one, three], end)).toBe(
      `log is damaged at byte ${second}: the segment that begins here is missing, below the synced length ${end}`,
    )
    expect(read([one, three], null)).toBe(
      `log is damaged at byte ${second}: the segment that begins here is missing, but an intact batch follows at byte ${third}`,
    )
    expect(read([one, two], end)).toBe(`log is damaged at byte ${third}: the stream ends below the synced length ${end}`)
    expect(read([two], null)).toBe(
      `log is damaged at byte 0: it begins at byte ${second}, but the earlier bytes were never compacted, so they are lost`,
    )
    expect(read([one, one], null)).toBe('log is damaged at byte 0: two segment files overlap at this byte')
  })

  it('a torn segment before the last is corruption: only the last batch can be torn', () => {
    const torn = { offset: two?.offset ?? 0, bytes: (two?.bytes ?? new Uint8Array()).slice(0, -1) }
    expect(read([one, torn, three], two?.offset ?? 0)).toContain('the batch is cut short, but an intact batch follows')
  })

  it('an empty last segment, or one torn in its first batch, loses no earlier record', () => {
    const [a, b] = segments(['a'], ['b'])
    for (const bytes of [new Uint8Array(), (b?.bytes ?? new Uint8Array()).slice(0, 20)]) {
      const stored = { segments: [a, { offset: b?.offset ?? 0, bytes }].filter((part) => part !== undefined), mark: null }
      expect(recoverStream('log', stored, crc32)).toMatchObject({ length: b?.offset, tornBytes: bytes.length })
    }
  })
})
