import { createHash } from 'node:crypto'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { fingerprint, formatRingPosition, ringPositionOf } from '../../../src/modes/shared/ring-hash.ts'

function expectPrefixesOfMd5(text: string): void {
  const md5 = createHash('md5').update(text).digest('hex')
  expect([formatRingPosition(ringPositionOf(text)), fingerprint(text)]).toEqual([md5.slice(0, 12), md5.slice(0, 16)])
}

describe('ring positions and fingerprints', () => {
  it('are prefixes of the MD5 for every length up to two blocks', () => {
    for (let length = 0; length <= 128; length++) expectPrefixesOfMd5('key/0123456789~\u007f'.repeat(8).slice(0, length))
  })

  it.each(['binary-ascii', 'binary'] as const)('are prefixes of the MD5 for random %s text', async (unit) => {
    await fc.assert(fc.property(fc.string({ unit, maxLength: 70, size: 'max' }), expectPrefixesOfMd5), { numRuns: 200 })
  })

  it('are prefixes of the MD5 for the first character beyond ASCII', () => {
    expectPrefixesOfMd5('k\u0080')
  })
})
