import { Readable } from 'node:stream'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { readLines } from '../../src/cli/input-lines.ts'

async function collect(chunks: readonly Uint8Array[]): Promise<readonly string[]> {
  const lines: string[] = []
  for await (const line of readLines(Readable.from(chunks))) lines.push(line)
  return lines
}

describe('bytes to lines', () => {
  it('yields the same lines for any chunk boundaries, even inside a multi-byte character', async () => {
    const line = fc.string({ unit: 'grapheme' }).map((text) => text.replace(/[\r\n]/g, ''))
    await fc.assert(
      fc.property(fc.array(line, { maxLength: 5 }), fc.array(fc.nat(), { maxLength: 5 }), async (lines, cuts) => {
        const all = new TextEncoder().encode(lines.map((one) => `${one}\r\n`).join(''))
        const at = [0, ...cuts.map((cut) => cut % (all.length + 1)).sort((a, b) => a - b), all.length]
        const chunks = at.slice(1).map((end, index) => all.slice(at[index] ?? 0, end))
        expect(await collect(chunks)).toEqual(lines)
      }),
      { numRuns: 50 },
    )
  })

  it('handles LF, CR and CRLF line endings, and UTF-16 from Windows pipes', async () => {
    expect(await collect([Buffer.from('a\rb\r'), Buffer.from('\nc\r\n\r\nd\r')])).toEqual(['a', 'b', 'c', '', 'd'])
    const wide = Buffer.from('\ufeffput å 1\r\nget å\r\n', 'utf16le')
    expect(await collect([wide.subarray(0, 9), wide.subarray(9)])).toEqual(['put å 1', 'get å'])
    await expect(collect([Buffer.from('put å 1\n', 'utf16le')])).rejects.toThrow('UTF-16 without a byte-order mark')
  })

  it('rejects characters that are not UTF-8, and names their line', async () => {
    await expect(collect([Buffer.from('get a\nput \xe5 1\n', 'latin1')])).rejects.toThrow(/^standard input:2: not UTF-8/)
  })

  it('keeps an unterminated last line and rejects an overlong line', async () => {
    expect(await collect([Buffer.from('a\nb')])).toEqual(['a', 'b'])
    await expect(collect(Array.from({ length: 20 }, () => Buffer.alloc(100_000, 'x')))).rejects.toThrow('a line of more than')
  })
})
