import { crc32 } from 'node:zlib'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { portableCrc32 } from '../../src/util/portable-crc32.ts'

it('matches the standard CRC-32 check value', () => {
  expect(portableCrc32(Buffer.from('123456789'))).toBe(0xcbf43926)
  expect(portableCrc32(new Uint8Array())).toBe(0)
})

it("matches Node's crc32 for any initial value", async () => {
  const seeds = fc.integer({ min: 0, max: 0xffffffff })
  await fc.assert(fc.property(fc.uint8Array({ maxLength: 300 }), seeds, (bytes, seed) => portableCrc32(bytes, seed) === crc32(bytes, seed)))
})
