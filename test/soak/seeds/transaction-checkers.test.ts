/** Tests the transaction checkers on many generated histories, on large ones, and through the command line. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { TRANSACTION_KINDS } from '../../../src/checkers/transactions/consistency-models.ts'
import { lazyModules } from '../../../src/cli/lazy-modules.ts'
import { main } from '../../../src/cli/main.ts'
import { compareWithExhaustiveSearch } from '../../checkers/transactions/exhaustive-search.ts'
import { check, type Step, sequential, type Transaction, toEvents } from '../../checkers/transactions/histories.ts'
import { testContext } from '../../cli/fake-context.ts'

test.each(TRANSACTION_KINDS)('%s agrees with an exhaustive search on 2,000 generated histories', (kind) => {
  const seen = [...compareWithExhaustiveSearch(kind, 'long', 2000).keys()]
  expect(seen).toEqual(
    expect.arrayContaining(['valid', 'G1a', 'internal', 'lost-update', 'G-single-item', 'G2-item', 'G-single-item-realtime']),
  )
})

const SIZE = 30_000
const oneAfterAnother = (stepsOf: (i: number) => Step[]): Transaction[] =>
  Array.from({ length: SIZE }, (_, i) => ({ process: i % 10, outcome: 'ok', begin: 2 * i, end: 2 * i + 1, steps: stepsOf(i) }))

test('a store that loses every append is judged without an edge for each pair of reader and writer', () => {
  const history = oneAfterAnother((i) => [i % 2 === 0 ? ['append', 'x', i] : ['r', 'x', []]])
  expect(check('list-append', history, 'serializable').verdict.verdict).toBe('valid')
  expect(check('list-append', history, 'strict-serializable').verdict.cycle?.edges).toHaveLength(2)
})

test('a cycle through every transaction is found without overflowing the stack', () => {
  const history = oneAfterAnother((i) => [
    ['w', `k${i}`, 1],
    ['r', `k${(i + 1) % SIZE}`, 1],
  ])
  expect(check('rw-register', history, 'read-committed').verdict.cycle?.edges).toHaveLength(SIZE)
})

test('the example in the documentation prints what the page shows, and writes a report', async () => {
  const [, page = ''] = readFileSync('docs/guides/checks.md', 'utf8').split('\n## Checking transactions\n')
  const block = (language: string): string => new RegExp(`^\`\`\`${language}[^\n]*\n(.*?)^\`\`\``, 'ms').exec(page)?.[1] ?? ''
  const [typed = '', ...shown] = block('console').split('\n')
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const report = join(folder, 'cycle.html')
  const { context } = testContext(lazyModules, { stdin: block('edn') })
  const said: string[] = []
  const output = { write: (text: string) => said.push(text) }
  const code = await main(['check', '-', ...typed.split(' ').slice(4), '--report', report], { ...context, stdout: output, stderr: output })
  expect(said.join('')).toContain(shown.join('\n'))
  expect(code).toBe(1)
  expect(readFileSync(report, 'utf8')).toContain('write skew')
})

test('the API checks a run folder with the same options', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'history.jsonl'), JSON.stringify(toEvents(sequential('w x 1', 'w x 2', 'r x 1'))))
  const { checkHistory } = await import('../../../src/api.ts')
  const options = { model: 'rw-register', consistency: ['serializable'] }
  expect((await checkHistory(folder, options)).verdict).toBe('valid')
  expect((await checkHistory(folder, { ...options, assume: ['linearizable-keys'] })).verdict).toBe('invalid')
})
