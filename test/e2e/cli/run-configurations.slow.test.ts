/** Runs labs in several configurations, and selects among them, through the built command. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { SuiteResult } from '../../../src/report/result.ts'
import { freshFolder, refusal, runBuilt } from '../built-cli-runner.ts'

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
    { configuration: 'raft nodes=1', status: 'passed', figures: { whole: { sent: 1, served: 1 } } },
    { status: 'failed', reproduce: expect.stringContaining("--matrix 'raft nodes=2'") },
  ])
  writeFileSync(join(dir, 'a.md'), labText(PUT))
  expect(suitesIn((await run('--failed --json -')).out)).toMatchObject([{ nodes: 2, status: 'passed', seed: suitesIn(first.out)[1]?.seed }])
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
  ['--nodes 7', 0],
  ['--matrix nodes=7,8', 0],
  ['--nodes 6', 2],
])('a lab that names n7 is validated after %s', async (flags, code) => {
  expect((await project({ 'a.md': labText('> kill n7') }).run(`a.md --check ${flags}`)).code).toBe(code)
})

const STALE_READ = '> partition n1 n2 | n3\n> put seat Ada via=n1 timeout=10s\n> get seat via=n3\nfree'
const FREE = '> put seat free w=3 timeout=10s'
const dynamoLab = (...steps: readonly string[]): string =>
  `---\nmode: dynamo\nnodes: 3\nstrict: true\nmatrix: r=1\n---\n\`\`\`lab\n${steps.join('\n')}\n\`\`\`\n`

test('a stale read after the last check shows in the table and on a later page, and fails no lab', { tags: 'deep' }, async () => {
  const { run, read, dir } = project({ 'a.md': dynamoLab(FREE, '> check linearizable', STALE_READ) })
  expect(await run('a.md')).toMatchObject({ code: 0, out: expect.stringMatching(/passed,? +not linearizable/) })
  await runBuilt(['report', 'latest', '--out', 'page.html'], '', dir)
  expect(read('page.html')).toContain('<td>passed</td><td>not linearizable</td>')
})

test.each([
  ['no check', [FREE, STALE_READ], 'invalid'],
  ['a reset', [FREE, STALE_READ, '> expect not linearizable', '> reset', FREE], 'valid'],
])('the verdict covers the last cluster of a lab with %s', { tags: 'deep' }, async (_, steps, verdict) => {
  const { out } = await project({ 'a.md': dynamoLab(...steps) }).run('a.md --json -')
  expect(suitesIn(out)).toMatchObject([{ status: 'passed', historyVerdicts: expect.arrayContaining([{ name: 'linearizable', verdict }]) }])
})

test('a lab that changes its configuration is refused', async () => {
  const { code, err } = await project({ 'a.md': dynamoLab('> set r=2', FREE) }).run('a.md')
  expect([code, err]).toEqual([2, expect.stringMatching(/a\.md:\d+: .*r=2/)])
})

test.each([
  ['--set r=1', 'no setting r'],
  ['--failed', 'no earlier run'],
  ['--exclude a', 'left by --exclude'],
  ['--test-name-pattern (', 'regular expression'],
  ['--nodes 3 --update', 'cannot be combined'],
  ['--test-name-pattern nodes=1 --update', 'Select the whole lab'],
  ['--nodes 3 --matrix nodes=1', 'set twice'],
])('%s is refused before anything starts', { tags: 'deep' }, async (flags, cause) => {
  const { run, dir } = project({ 'a.md': labText(PUT, 'matrix: nodes=1,2') })
  expect(await run(`a.md ${flags}`)).toMatchObject(refusal(cause))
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
  const rows = suites.map(({ configuration, requests, historyVerdicts }) => [
    configuration,
    requests !== undefined && requests.served < requests.total,
    historyVerdicts?.find(({ name }) => name === 'linearizable')?.verdict,
  ])
  expect(rows).toEqual([
    ['raft', true, 'valid'],
    ['dynamo r=1 w=1', false, 'invalid'],
    ['dynamo r=2 w=2', true, 'valid'],
    ['dynamo r=3 w=3', true, 'valid'],
  ])
  for (const { requests } of suites) expect(requests?.served).toBeGreaterThanOrEqual(100)
  expect(new Set(read('all/junit.xml').match(/classname="[^"]*"/g)).size).toBe(4)
  expect(read('all/index.html')).toContain('<td>not linearizable</td>')
})
