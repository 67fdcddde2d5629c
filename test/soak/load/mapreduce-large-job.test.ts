/**
 * Runs a MapReduce job over 100 MB of text while two workers are killed. The result must match a single-process run, and no server may use
 * more than 512 MB, including its task process.
 */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { seededRandom } from '../../../src/protocol/random.ts'
import { answers, freshFolder, runBuilt } from '../../e2e/built-cli-runner.ts'

const TEXT_BYTES = 100_000_000
const MAX_MB = 512
/** The map and reduce functions. They run in a child process of each server, and periodically log that process's peak memory. */
const FUNCTIONS = `
import { appendFileSync } from 'node:fs'
let calls = 0
function notePeak(): void {
  if (calls++ % 10_000 === 0) appendFileSync('peaks.txt', process.resourceUsage().maxRSS / 1024 + ' ')
}
export function* map(line: string): Iterable<[string, number]> {
  notePeak()
  for (const word of line.split(' ')) yield [word, 1]
}
export function reduce(_word: string, counts: Iterable<number>): number {
  notePeak()
  let sum = 0
  for (const count of counts) sum += count
  return sum
}
`
const COMMANDS = `job words.ts files=text.txt out=words.tsv &
expect maps-done >= 4 within 300s
kill n2
expect reduces-done >= 1 within 500s
kill n3
await c0
`

/** Writes a text with a few frequent words and many rare ones, block by block. Returns the count of each word. */
function writeText(path: string): ReadonlyMap<string, number> {
  const random = seededRandom('text')
  const lines = Array.from({ length: 20_000 }, () =>
    Array.from({ length: 10 }, () => `w${Math.floor(40_000 ** random.next()).toString(36)}`).join(' '),
  )
  const block = `${lines.join('\n')}\n`
  const blocks = Math.ceil(TEXT_BYTES / block.length)
  writeFileSync(path, '')
  for (let i = 0; i < blocks; i++) appendFileSync(path, block)
  const counts = new Map<string, number>()
  for (const word of lines.flatMap((line) => line.split(' '))) counts.set(word, (counts.get(word) ?? 0) + blocks)
  return counts
}

/** Returns all resident memory samples of the servers in the latest run, in MB. */
function memoryIn(folder: string): readonly number[] {
  const faces = readFileSync(join(folder, '.splitbrain', 'latest', 'events.jsonl'), 'utf8')
    .split('\n')
    .flatMap((line) => (line.includes('"type":"faces"') ? (JSON.parse(line).faces as { readonly rssMb: number | null }[]) : []))
  return faces.map(({ rssMb }) => rssMb ?? 0)
}

test('a 100 MB job gives the correct result despite two killed workers', async () => {
  const folder = freshFolder()
  writeFileSync(join(folder, 'words.ts'), FUNCTIONS)
  const counts = writeText(join(folder, 'text.txt'))
  const { out } = await runBuilt(['--mode', 'jobs'], COMMANDS, folder)
  expect(answers(out)).toContain('words.tsv')
  const wanted = [...counts].sort(([a], [b]) => (a < b ? -1 : 1)).map(([word, count]) => `${word}\t${count}\n`)
  expect(readFileSync(join(folder, 'words.tsv'), 'utf8') === wanted.join('')).toBe(true)
  const memory = memoryIn(folder)
  expect(memory.length).toBeGreaterThan(10)
  const peaks = readFileSync(join(folder, 'peaks.txt'), 'utf8').trim().split(' ').map(Number)
  console.log(`peak memory: server ${Math.max(...memory)} MB, its task process ${Math.round(Math.max(...peaks))} MB`)
  expect(Math.max(...memory) + Math.max(...peaks)).toBeLessThan(MAX_MB)
})
