import { deepStrictEqual } from 'node:assert'
import { expect, test } from 'vitest'
import { joinChunks, splitIntoChunks } from '../../../src/modes/shared/replication/snapshot-chunks.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import { quickOr } from '../../quick-tier.ts'

test('parts of any length round-trip through chunks of any size', () => {
  const random = seededRandom('chunks')
  for (let round = 0; round < quickOr(50, 300); round++) {
    const longest = random.pick([0, 1, 5, 40, 3_000])
    const parts = Array.from({ length: random.between(0, 12) }, (_, i) => new Uint8Array(random.between(0, longest)).fill(i + 1))
    const chunkBytes = random.pick([1, 2, 3, 4, 7, 64, 1_000])
    const chunks = [...splitIntoChunks(parts, chunkBytes)]
    // `toEqual` compares typed arrays byte by byte in JavaScript, which would take seconds here.
    deepStrictEqual([...joinChunks(chunks)], parts)
    expect(chunks.slice(0, -1).every(({ length }) => length === chunkBytes)).toBe(true)
    expect(chunks.at(-1)?.length).toBeLessThan(chunkBytes)
  }
})

test('parts are consumed lazily as chunks are requested', () => {
  let taken = 0
  const parts = function* (): Generator<Uint8Array> {
    for (; taken < 100; taken++) yield new Uint8Array(10)
  }
  const chunks = splitIntoChunks(parts(), 28)
  chunks.next()
  expect(taken).toBeLessThan(3)
})

test('chunks that end in the middle of a part are refused', () => {
  const chunks = [...splitIntoChunks([new Uint8Array(10)], 6)]
  expect(() => [...joinChunks(chunks.slice(0, -1))]).toThrow(/hold every part whole/)
})
