/** Tests the log's guards that no sound run reaches: batches that lie under a right checksum, and the bound on held messages. */

import { crc32 } from 'node:zlib'
import { expect, test } from 'vitest'
import { DurabilityBarrier } from '../../../src/runtime/node/durability-barrier.ts'
import { encodeBatch, readBatch } from '../../../src/runtime/node/wal/format.ts'

test('a batch with a right checksum is read only if its header counts exactly its records', () => {
  for (const sizes of [[1], [0, 0, 0], [5, 0], [3, 9, 2]])
    for (let count = 0; count <= 4; count++) {
      const records = sizes.map((size) => new Uint8Array(size))
      const { bytes } = encodeBatch(records, 0, 0, crc32)
      const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
      view.setUint32(24, count, true)
      view.setUint32(4, crc32(bytes.subarray(8)), true)
      expect(readBatch({ offset: 0, bytes }, 0, crc32).ok, `${sizes} as ${count} records`).toBe(count === sizes.length)
    }
})

test('up to 64 MiB of messages wait for a sync, and a release makes room for as much', () => {
  const barrier = new DurabilityBarrier()
  const bytes = new Uint8Array(1024 * 1024)
  const holdAll = (upTo: number): number =>
    Array.from({ length: 70 }, (_, i) => barrier.hold({ to: 'n2', type: 'ack', bytes, upTo: upTo + i })).filter(Boolean).length
  expect(holdAll(1)).toBe(64)
  expect(barrier.release(3)).toHaveLength(3)
  expect(holdAll(100)).toBe(3)
})
