/** Runs labs in several configurations, and selects among them, through the built command. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { SuiteResult } from '../../../src/report/result.ts'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'

const labText = (steps: string, front = ''): string =>
  `---\nmode: raft\nnodes: 1\npreset: fast\n${front}\n---\n\`\`\`lab\n${steps}\n\`\`\`\n`
const PUT = '> put a 1 timeout=10s'
/** Passes only with one node. */
const ONE_NODE = `> reset\nok 1 fresh*\n${PUT}`
const suitesIn = (json: string): readonly SuiteResult[] => JSON.parse(json).suites

function project(files: Readonly<Record<string, string>>) {
  const dir = freshFolder()
  for (const [name, text] of Object.entries(files)) writeFileSync(join(dir, name), text)
  return {
    dir,
    run: (line: string) => runBuilt(['run', '--patience', '5', ...line.split(' ')], '', dir),
    read: (name: string) => readFileSync(join(dir, name), 'utf8'),
  }
}

test('a configuration survives a reset, and --failed repeats only the one that failed', async () => {
  const { run, dir } = project({ 'a.md': labText(ONE_NODE) })
  const first = await run('a.md --matrix nodes=1,2 --jobs 2 --reporter verbose --json -')
  expect(first.code).toBe(1)
  expect(first.err).toContain(`a [raft nodes=1] | ${PUT}\n`)
  expect(suitesIn(first.out)).toMatchObject([
    { configuration: 'raft nodes=1', status: 'passed', requests: { total: 1, served: 1 } },
    { status: 'failed', reproduce: expect.stringContaining("--matrix 'raft nodes=2'") },
  ])
  writeFileSync(join(dir, 'a.md'), labText(PUT))
  expect(suitesIn((await run('--failed --json -')).out)).toMatchObject([{ nodes: 2, status: 'passed' }])
  expect(await run('--failed')).toMatchObject({ code: 2, err: expect.stringContaining('nothing to run') })
})

test('labs are selected by name, and an excluded file is not parsed', async () => {
  const { run } = project({ 'a.md': labText(PUT, 'matrix: nodes=1,2'), 'b.md': labText(PUT), 'bad.md': labText('> nonsense') })
  expect(await run('. --list --exclude **/ba*.md --testNamePattern nodes=2')).toMatchObject({
    code: 0,
    out: 'a.md  a.md  [raft nodes=2]\n',
  })
})

test.each([
  '--set r=1',
  '--failed',
  '--exclude a',
  '--test-name-pattern (',
  '--nodes 3 --update',
  '--test-name-pattern nodes=1 --update',
  '--nodes 3 --matrix nodes=1',
])('%s is refused before anything starts', { tags: 'deep' }, async (flags) => {
  const { run, dir } = project({ 'a.md': labText(PUT, 'matrix: nodes=1,2') })
  expect((await run(`a.md ${flags}`)).code).toBe(2)
  expect(existsSync(join(dir, '.splitbrain'))).toBe(false)
})

test('--update writes answers that fit every configuration', { tags: 'deep' }, async () => {
  const { run } = project({ 'a.md': labText(ONE_NODE, 'seed: 1\nmatrix: nodes=1,2') })
  expect((await run('a.md --update')).code).toBe(0)
  expect((await run('a.md')).code).toBe(0)
})

test('--failed includes what --bail left out', { tags: 'deep' }, async () => {
  const { run } = project({ 'a.md': labText(ONE_NODE, 'matrix: nodes=1,2,3') })
  expect((await run('a.md --bail')).code).toBe(1)
  expect((await run('--failed --list')).out).toContain('[raft nodes=2, raft nodes=3]')
})

test('the bundled experiment shows the trade-off after --shard and join', { tags: 'deep', timeout: 400_000 }, async () => {
  const { run, read, dir } = project({})
  for (const part of [1, 2]) expect((await run(`dynamo/trade-off --shard ${part}/2 --report ${part}`)).code).toBe(0)
  expect(suitesIn(read('1/result.json'))).toHaveLength(2)
  expect((await runBuilt(['join', '2', '1', '--report', 'all'], '', dir)).code).toBe(0)
  const suites = suitesIn(read('all/result.json'))
  expect(suites.map(({ configuration, requests, verdicts }) => [configuration, requests?.served, verdicts[0]?.verdict])).toEqual([
    ['raft', 6, 'valid'],
    ['dynamo r=1 w=1', 8, 'invalid'],
    ['dynamo r=2 w=2', 6, 'valid'],
    ['dynamo r=3 w=3', 4, 'valid'],
  ])
  expect(new Set(read('all/junit.xml').match(/classname="[^"]*"/g)).size).toBe(4)
  expect(read('all/index.html')).toContain('<td>100% of 8</td>')
})
