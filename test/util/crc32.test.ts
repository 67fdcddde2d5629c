import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import fc from 'fast-check'
import { expect, it } from 'vitest'
import { crc32 } from '../../src/util/io/native-crc32.ts'
import { portableCrc32 } from '../../src/util/portable-crc32.ts'

it('matches the standard CRC-32 check value', () => {
  expect(portableCrc32(Buffer.from('123456789'))).toBe(0xcbf43926)
  expect(portableCrc32(new Uint8Array())).toBe(0)
})

it("matches Node's crc32 for any initial value", () => {
  const seeds = fc.integer({ min: 0, max: 0xffffffff })
  fc.assert(fc.property(fc.uint8Array({ maxLength: 300 }), seeds, (bytes, seed) => portableCrc32(bytes, seed) === crc32(bytes, seed)))
})

it('no source imports crc32 from node:zlib by name, which would fail to load where Node lacks it', () => {
  const sources = readdirSync('src', { recursive: true, encoding: 'utf8' }).filter((name) => /\.tsx?$/.test(name))
  expect(sources.length).toBeGreaterThan(100)
  expect(sources.filter((name) => /import \{[^}]*\bcrc32\b[^}]*\} from 'node:zlib'/.test(readFileSync(join('src', name), 'utf8')))).toEqual(
    [],
  )
})
