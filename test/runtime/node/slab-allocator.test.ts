import { crc32 } from 'node:zlib'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { SlabAllocator } from '../../../src/runtime/node/slab-allocator.ts'
import { createEnvelope, decodeDatagram, payloadOffset, sealEnvelope } from '../../../src/runtime/node/wire/envelope.ts'

test('allocations never overlap and are always zeroed', async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 0, max: 6_000 }), { maxLength: 60 }), (lengths) => {
      const slab = new SlabAllocator()
      const pieces = lengths.map((length, i) => {
        const piece = slab.allocate(length)
        expect(piece.length === length && piece.every((byte) => byte === 0)).toBe(true)
        return piece.fill((i % 255) + 1)
      })
      for (const [i, piece] of pieces.entries()) expect(piece.every((byte) => byte === (i % 255) + 1)).toBe(true)
    }),
  )
})

test('a datagram with any single bit flipped is dropped, including bits that seed its checksum', () => {
  const slab = new SlabAllocator()
  slab.allocate(100)
  const expected = { runId: 7, group: 0, from: 'n1', to: 'n2' }
  const bytes = createEnvelope({ kind: 'messages', ...expected, incarnation: 1, sequence: 9 }, 12, slab)
  bytes.fill(5, payloadOffset('n1', 'n2'))
  sealEnvelope(bytes, crc32)
  expect(decodeDatagram(bytes, expected, crc32).ok).toBe(true)
  for (let bit = 0; bit < bytes.length * 8; bit++) {
    const flipped = bytes.slice()
    flipped[bit >> 3] = (flipped[bit >> 3] ?? 0) ^ (1 << (bit & 7))
    expect(decodeDatagram(flipped, expected, crc32).ok, `bit ${bit}`).toBe(false)
  }
})
