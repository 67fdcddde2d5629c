/** Tests that map receives the right lines for every encoding, line ending and split position in the file. */
import { mkdirSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { rangesOf, splitInput } from '../../../../src/modes/jobs/task-runner/input/input-splits.ts'
import { readRangeLines } from '../../../../src/modes/jobs/task-runner/input/line-reader.ts'
import { quickOr } from '../../../quick-tier.ts'
import { foldersIn, folderWith, runJob, termsIn } from './run-job.ts'

const utf16 = (text: string): Buffer => Buffer.from(`\ufeff${text}`, 'utf16le')
const ENCODERS: readonly ((text: string) => Buffer)[] = [
  (text) => Buffer.from(text),
  (text) => Buffer.from(`\ufeff${text}`),
  utf16,
  (text) => utf16(text).swap16(),
  (text) => gzipSync(utf16(text)),
]

async function linesOf(bytes: string | Uint8Array, taskBytes = 1 << 20): Promise<string[]> {
  const folder = folderWith({ 'text.txt': bytes })
  const [terms, folders] = [termsIn(folder), foldersIn(folder)]
  mkdirSync(folders.shared, { recursive: true })
  const maps = await splitInput(terms, folders, 'draft', taskBytes)
  const all: string[] = []
  for (let map = 1; map <= maps; map++)
    for (const range of rangesOf(folders, terms.request, map)) for await (const lines of readRangeLines(range)) all.push(...lines)
  return all
}

test('each line is read exactly once and intact, wherever the file is split', async () => {
  // In UTF-16, the three characters after the emoji contain the bytes of LF and CR, alone or across a character boundary.
  const texts = fc.string({
    unit: fc.constantFrom('a', 'ü', '😀', '\u0a0a', '\u0100', '\u0d15', '\n', '\r', '\r\n'),
    minLength: 1,
    maxLength: 12,
  })
  await fc.assert(
    fc.property(texts, fc.constantFrom(...ENCODERS), fc.integer({ min: 1, max: 9 }), async (text, encode, taskBytes) => {
      expect(await linesOf(encode(text), taskBytes)).toEqual(text.replace(/(?:\r\n|\r|\n)$/, '').split(/\r\n|\r|\n/))
    }),
    { numRuns: quickOr(20, 150) },
  )
})

test('a CRLF that spans two reads is one line ending', async () => {
  const long = 'a'.repeat(65_535)
  for (const taskBytes of [2, 1 << 20]) expect(await linesOf(`${long}\r\nb\r\n`, taskBytes)).toEqual([long, 'b'])
})

test('all members of a gzip file are read, each without its byte-order mark', async () => {
  expect(await linesOf(Buffer.concat([gzipSync('\ufeffoak\n'), gzipSync('\ufeffelm\n')]), 5)).toEqual(['oak', 'elm'])
})

const many = Buffer.from('oak\r\n'.repeat(3_000))

test.each<[string, Buffer, string]>([
  ['Latin-1', Buffer.from('oak\ncaf\xe9\n', 'latin1'), 'text.txt:2: not UTF-8'],
  ['an invalid byte in a later task', Buffer.concat([many, Buffer.from([0xe9, 10])]), 'text.txt:3001: not UTF-8'],
  ['a zero in a later task', Buffer.concat([many, Buffer.from('oak\n', 'utf16le')]), 'text.txt:3001: has zero bytes'],
  ['zeros at the end', Buffer.concat([many, Buffer.alloc(9)]), 'text.txt:3001: has a zero byte'],
  ['truncated UTF-16', utf16('oak\nelm').subarray(0, -1), 'text.txt:2: not valid UTF-16'],
  ['truncated gzip', gzipSync(many).subarray(0, -9), 'text.txt: is a damaged or incomplete gzip file'],
  ['a zip archive', Buffer.from('PK\x03\x04\x14\0\0\0oak'), 'text.txt:1: has zero bytes'],
  ['binary data', Buffer.from([0, 1, 2, 3, 0, 0, 4]), 'text.txt:1: has zero bytes'],
])('%s is refused with the name of the file', async (_, bytes, message) => {
  await expect(linesOf(bytes, 4_000)).rejects.toThrow(message)
})

test('a file that shrinks during the job is an error', async () => {
  const path = join(folderWith({ 'text.txt': many }), 'text.txt')
  truncateSync(path, 0)
  await expect(readRangeLines([path, 0, many.length, 'utf-8']).next()).rejects.toThrow('became shorter')
})

test('a map failure reports the line number within the file, not within the task', async () => {
  // A wrong result is located with V8's debugger, which takes seconds to start in a worker with many modules. An exception needs none.
  const fail = quickOr(
    () => JSON.parse('{'),
    () => 'wrong',
  )
  const own = { map: (line: string) => (line === 'elm' ? fail() : []), reduce: () => 0 }
  await expect(runJob(folderWith({ 'text.txt': utf16(`${many}elm`) }), { own, taskBytes: 4_000 })).rejects.toThrow('text.txt:3001)')
})
