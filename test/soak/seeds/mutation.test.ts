/** Tests `npm run test:mutation` on one line of the write-ahead log. */
import { mkdtempSync, readdirSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'

const SOURCE = 'src/runtime/node/wal/writer.ts'
const source = readFileSync(SOURCE, 'utf8')
const place = `writer.ts:${source.split('\n').findIndex((line) => line.includes('this.#appended++')) + 1}`

function mutate(...args: readonly string[]) {
  const scratch = mkdtempSync(join(tmpdir(), 'mutation-'))
  return { scratch, run: execa(process.execPath, ['test/mutation/run.mjs', 'wal', ...args], { reject: false, env: { TMPDIR: scratch } }) }
}

test('a mutant is caught by a test of its code, and no file is changed or left', async () => {
  const { scratch, run } = mutate('--at', place, '--tests', 'wal-model')
  const { stdout, exitCode } = await run
  expect(stdout).toContain(`${place} caught by test/runtime/node/wal-model.test.ts`)
  expect(stdout).toContain('1 of 1 mutants caught')
  expect(exitCode).toBe(0)
  expect(readFileSync(SOURCE, 'utf8')).toBe(source)
  expect(readdirSync(scratch)).toEqual([])
})

test('the same mutant is listed with its change if no test notices it', async () => {
  const { stdout } = await mutate('--at', place, '--tests', 'slab-allocator').run
  expect(stdout).toContain(`${place} unreached\n  - this.#appended++\n  + this.#appended--`)
  expect(stdout).toContain('0 of 1 mutants caught')
})

test('ctrl-C prints the results so far, and deletes the copy', async () => {
  const { scratch, run } = mutate('--at', 'writer.ts', '--tests', 'wal-model')
  run.stdout.on('data', (chunk) => String(chunk).includes('caught by') && run.kill('SIGINT'))
  const { stdout, exitCode } = await run
  expect(stdout).toMatch(/\d+ of \d+ mutants caught/)
  expect(exitCode).toBe(130)
  expect(readdirSync(scratch)).toEqual([])
})

test('a place without a mutant is an error', async () => {
  const { stderr, exitCode } = await mutate('--at', 'writer.ts:1').run
  expect(stderr).toContain('wal has no mutant at writer.ts:1')
  expect(exitCode).toBe(2)
})
