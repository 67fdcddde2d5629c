import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { LineSplitter } from '../../../src/util/io/line-splitter.ts'

test('lines and byte offsets do not depend on the chunks, and an overlong line loses only its text', async () => {
  const texts = fc.array(fc.string({ unit: fc.constantFrom('a', 'å', '😀', '\r'), minLength: 1 }))
  await fc.assert(
    fc.property(texts, fc.integer({ min: 1, max: 30 }), (lines, size) => {
      const bytes = Buffer.from(lines.join('\n'))
      const splitter = new LineSplitter({ maxLength: 12 })
      const found = []
      for (let at = 0; at < bytes.length; at += size) found.push(...splitter.feed(bytes.subarray(at, at + size)))
      const last = splitter.rest()
      if (last !== null) found.push(last)
      expect(found.map(({ text }) => text)).toEqual(lines.map((line) => (Buffer.byteLength(line) > 12 ? null : line)))
      expect(found.map(({ offset, next }) => bytes.toString('utf8', offset, next).replace('\n', ''))).toEqual(lines)
    }),
  )
})
