import { gzipSync } from 'node:zlib'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { unpacked } from '../../../src/util/io/byte-streams.ts'
import { decodeStream, decodeText, encodingOf, type StreamOptions, TextDecodingError } from '../../../src/util/io/text-decoding.ts'
import { codePoint } from '../../code-point.ts'

const le = (text: string): Buffer => Buffer.from(text, 'utf16le')
const utf32 = (text: string): Buffer => Buffer.from(Uint32Array.from(text, (sign) => sign.codePointAt(0) ?? 0).buffer)
const ENCODINGS: readonly [string, (text: string) => Buffer][] = [
  ['UTF-8', (text) => Buffer.from(text)],
  ['UTF-8 with a mark', (text) => Buffer.from(`\ufeff${text}`)],
  ['UTF-16LE with a mark', (text) => le(`\ufeff${text}`)],
  ['UTF-16BE with a mark', (text) => le(`\ufeff${text}`).swap16()],
]

async function* chunksOf(bytes: Buffer, size: number): AsyncGenerator<Buffer> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size)
}

async function streamed(bytes: Buffer, size = 1 << 16, options: StreamOptions = {}): Promise<string> {
  let text = ''
  for await (const piece of decodeStream(unpacked(chunksOf(bytes, size)), options)) text += piece
  return text
}

describe.each(ENCODINGS)('%s', (_, encode) => {
  it.each(['', 'a', 'Tromsø café\r\n', 'Привет, мир\nкак дела\n', '東京 大阪 京都\n一二三四五六七八九十\n', 'ok 😀😀\n', 'a\ufffdb'])(
    'reads %j',
    async (text) => {
      expect(decodeText(encode(text))).toBe(text)
      expect(await streamed(gzipSync(encode(text)), 1)).toBe(text)
    },
  )

  it('decodes the same text for any chunk boundaries', async () => {
    const start = 'plain text\n'.repeat(400)
    const property = fc.property(
      fc.string({ unit: codePoint.filter((sign) => sign !== '\0') }),
      fc.integer({ min: 1, max: 9 }),
      async (end, size) => {
        expect(await streamed(encode(start + end), size)).toBe(start + end)
      },
    )
    await fc.assert(property, { numRuns: 8 })
  })
})

describe('non-text input', () => {
  it.each<[string, Buffer, string]>([
    ['Latin-1', Buffer.from('a\nb\r\nc\rcaf\xe9 au lait\n', 'latin1'), 'line 4: not UTF-8'],
    ['Latin-1 in the last byte', Buffer.from('a\ncaf\xe9', 'latin1'), 'line 2: not UTF-8'],
    ['Latin-1 far down', Buffer.from(`${'line\r\n'.repeat(2000)}\xf8 \n`, 'latin1'), 'line 2001: not UTF-8'],
    ['an unpaired surrogate', le('\ufeffa\nb\ud800c\n'), 'line 2: not valid UTF-16'],
    ['half a UTF-16 character', le('\ufeffa\nbc').subarray(0, -1), 'line 2: not valid UTF-16'],
    ['UTF-16LE without a mark', le('abc\n'), 'has zero bytes'],
    ['UTF-16BE without a mark', le('abc\n').swap16(), 'has zero bytes'],
    ['UTF-32LE with a mark', utf32('\ufeffabc'), 'has zero bytes'],
    ['UTF-32LE', utf32('abc 😀\n'), 'has zero bytes'],
    ['UTF-32BE', utf32('abc 😀\n').swap32(), 'has zero bytes'],
    ['a zip archive', Buffer.from('PK\x03\x04\x14\0\0\0\b'), 'has zero bytes'],
    ['a picture', Buffer.from('\x89PNG\r\n\x1a\n\0\0\0\rIHDR\0\0\0\x01\0\0\0\x01\x08\x06\0\0\0', 'latin1'), 'has zero bytes'],
    ['Windows-1252', Buffer.from('\x93caf\xe9\x94', 'latin1'), 'line 1: not UTF-8'],
    ['UTF-16 appended to UTF-8', Buffer.concat([Buffer.from('some words\n'.repeat(900)), le('abc\n')]), 'line 901: has zero bytes'],
  ])('%s is refused', async (_, bytes, why) => {
    expect(() => decodeText(bytes)).toThrow(why)
    await expect(streamed(bytes, 64)).rejects.toThrow(why)
  })

  it('gzip is rejected if it is damaged, compressed twice, or decoded without streaming', async () => {
    const packed = gzipSync('some words\n'.repeat(1000))
    await expect(streamed(packed.subarray(0, -9), 7)).rejects.toThrow('damaged or incomplete gzip')
    await expect(streamed(gzipSync(packed))).rejects.toThrow('an archive')
    expect(() => decodeText(packed)).toThrow('an archive')
  })

  it('any bytes either throw TextDecodingError or round-trip unchanged', async () => {
    const property = fc.property(fc.constantFrom([], [0xff, 0xfe], [0xfe, 0xff]), fc.uint8Array({ maxLength: 12 }), (mark, body) => {
      const bytes = Uint8Array.of(...mark, ...body)
      try {
        const text = decodeText(bytes, { ignoreBOM: true })
        const again = { 'utf-8': Buffer.from(text), 'utf-16le': le(text), 'utf-16be': le(text).swap16() }
        expect(again[encodingOf(bytes)]).toEqual(Buffer.from(bytes))
      } catch (error) {
        if (!(error instanceof TextDecodingError)) throw error
      }
    })
    await fc.assert(property, { numRuns: 500 })
  })
})

it('names the line of an invalid byte, wherever a chunk divides the characters and line ends before it', async () => {
  const bytes = Buffer.concat([Buffer.from('東京😀\r\n'.repeat(30)), Buffer.from('caf\xe9 au lait\n', 'latin1')])
  for (let size = 1; size < 60; size++) await expect(streamed(bytes, size)).rejects.toMatchObject({ kind: 'encoding', line: 31 })
})

it('a log is still read with zeros or a truncated character at its end', async () => {
  const text = `some words\n${'\0'.repeat(200)}`
  expect(await streamed(Buffer.from(text))).toBe(text)
  expect(await streamed(Buffer.from('aø').subarray(0, -1), 1, { mayBeTruncated: true })).toBe('a')
})

it.each([false, true])('closes its source when the reader stops early (gzip: %s)', async (packed) => {
  const block = Buffer.from('some words\n'.repeat(1000))
  await new Promise<void>((closed, failed) => {
    async function* endless(): AsyncGenerator<Buffer> {
      try {
        for (;;) yield packed ? gzipSync(block) : block
      } finally {
        closed()
      }
    }
    const pieces = decodeStream(unpacked(endless()))
    pieces
      .next()
      .then(({ value }) => expect(value).toMatch(/^some words/))
      .then(() => pieces.return())
      .catch(failed)
  })
})
