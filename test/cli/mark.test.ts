import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { csvParse } from 'd3-dsv'
import { expect, it } from 'vitest'
import type { CliModules } from '../../src/cli/lazy-modules.ts'
import { main } from '../../src/cli/main.ts'
import { hostWarnings } from '../../src/marking/host-warnings.ts'
import type { MarkRow } from '../../src/marking/mark-row.ts'
import type { MarkResult, StudentMarked } from '../../src/marking/marking-types.ts'
import { packageVersion } from '../../src/package.ts'
import { testContext } from './fake-context.ts'

const row: MarkRow = {
  student: 'ada',
  block: 'crash',
  points: 2,
  of: 3,
  failed: 'key.md:9: no',
  prediction: 'right: two',
  seed: '7',
  result: 'same',
  runs: '7: 2',
  work: 'w1',
}
const rows = [row, { ...row, student: 'bob', points: 3, failed: null, work: 'w2' }]
const HEAD = 'student,block,points,of,failed,prediction,seed,result,runs,work,handin,splitbrain_version\r\n'
const ADA = `ada,crash,2,3,key.md:9: no,right: two,7,same,7: 2,w1,1,${packageVersion()}\r\n`
const BOB = `bob,crash,3,3,,right: two,7,same,7: 2,w2,1,${packageVersion()}\r\n`
const CSV = HEAD + ADA + BOB
const told: readonly StudentMarked[] = [
  { student: 'ada', rows: rows.slice(0, 1), incidents: ['n1 died'], reproduceCommands: ['splitbrain run x/lab.md --seed 7'], ms: 1200 },
  { student: 'bob', rows: rows.slice(1), incidents: [], reproduceCommands: ['splitbrain run y/lab.md --seed 7'], ms: 800 },
]

async function cli(argv: readonly string[], result: Partial<MarkResult> = {}, meanwhile = (): void => {}) {
  const asked: unknown[] = []
  const rooms: Partial<CliModules> = {
    markLabs: async (request, report) => {
      asked.push(request)
      meanwhile()
      for (const student of told) report(student)
      return { rows, students: 2, code: 0, ms: 2000, ...result }
    },
  }
  const test = testContext(rooms)
  const code = await main(['mark', ...argv], test.context)
  // The warnings about the machine depend on where the tests run, and have tests of their own.
  const stderr = hostWarnings().reduce((text, warning) => text.replace(`warning: ${warning}\n`, ''), test.stderr)
  return { code, stdout: test.stdout, stderr, asked }
}

const PEOPLE = `✗ ada  2 of 3  1.2s
    n1 died
    key.md:9: no
    again: splitbrain run x/lab.md --seed 7
✓ bob  3 of 3  800ms

student  block  points  prediction
ada      crash  2 of 3  right: two
bob      crash  3 of 3  right: two

2 students, 5 of 6 points in 2.0s
`

it('marks go to a file and the summary to stdout; with --csv - they go to stdout and stderr', async () => {
  const file = join(mkdtempSync(join(tmpdir(), 'splitbrain-mark-')), 'new', 'marks.csv')
  expect(await cli(['a.md', 'b', '--key', 'key.md', '--csv', file])).toMatchObject({ code: 0, stdout: PEOPLE, stderr: '' })
  expect(readFileSync(file, 'utf8')).toBe(CSV)
  expect(await cli(['a.md', '--key', 'key.md', '--csv', '-'])).toMatchObject({ code: 0, stdout: CSV, stderr: PEOPLE })
})

it('a marks table saved as UTF-16 is continued and rewritten as UTF-8', async () => {
  const file = join(mkdtempSync(join(tmpdir(), 'splitbrain-mark-')), 'marks.txt')
  const before = `${HEAD}zoë,crash,3,3,,,7,same,7: 3,w0,1,${packageVersion()}\r\n`
  writeFileSync(file, `\ufeff${before}`, 'utf16le')
  expect((await cli(['a.md', '--key', 'key.md', '--csv', file])).code).toBe(0)
  const students = readFileSync(file, 'utf8')
    .split('\r\n')
    .map((line) => line.split(',')[0])
  expect(students).toEqual(['\ufeffstudent', 'zoë', 'ada', 'bob', ''])
})

it('the rerun command for a student includes --folder', async () => {
  const { stderr } = await cli(['a.md', '--key', 'key.md', '--csv', '-', '--folder', '/my runs'])
  expect(stderr).toContain("    again: splitbrain run x/lab.md --seed 7 --folder '/my runs'\n")
})

it('flags are forwarded to the marker', async () => {
  const { asked } = await cli('a.md b --key key.md --csv - --seed-from name --jobs 3 --patience 2'.split(' '))
  const request = { solutions: ['a.md', 'b'], key: 'key.md', csv: null, seedFromName: true, jobs: 3, patience: 2 }
  expect(asked).toEqual([{ ...request, continueTable: expect.any(Function), isDecided: expect.any(Function) }])
  const csv = join(mkdtempSync(join(tmpdir(), 'splitbrain-mark-')), 'marks.csv')
  expect((await cli(['a.md', '--key', 'key.md', '--csv', csv])).asked).toMatchObject([{ csv, seedFromName: false, patience: 1 }])
})

it('every key is forwarded, and any other flag that does not count gets a warning', async () => {
  const { asked, stderr } = await cli('a.md --key a --key b --key c --csv - --jobs 1 --jobs 2'.split(' '))
  expect(asked).toMatchObject([{ key: 'a', otherKeys: ['b', 'c'], jobs: 2 }])
  expect(stderr.match(/(?<=^warning: )--\S+/gm)).toEqual(['--jobs'])
  expect((await cli('--blank paxos --key b'.split(' '))).stderr.match(/(?<=^warning: )--\S+/gm)).toEqual(['--key'])
})

it('totals replace earlier totals and no other file, and are not written after ctrl-C', async () => {
  const file = join(mkdtempSync(join(tmpdir(), 'splitbrain-mark-')), 'totals.csv')
  const argv = ['a.md', '--key', 'k', '--csv', '-', '--totals', file]
  await cli(argv, { code: 130 })
  expect(existsSync(file)).toBe(false)
  expect([(await cli(argv)).code, (await cli([...argv, '--excel'])).code, (await cli(argv)).code]).toEqual([0, 0, 0])
  expect(csvParse(readFileSync(file, 'utf8')).map(({ total }) => total)).toEqual(['2', '3'])
  writeFileSync(file, readFileSync(file, 'utf8').replace('note', 'note,grade'))
  expect(await cli(argv)).toMatchObject({ code: 2, asked: [], stderr: expect.stringContaining('would overwrite') })
})

it("mark exits with the marker's code, and prints the marks to stdout if the file cannot be written", async () => {
  expect(await cli(['a.md', '--key', 'k', '--csv', '-'], { code: 130 })).toMatchObject({ code: 130, stdout: CSV })
  const file = join(mkdtempSync(join(tmpdir(), 'splitbrain-mark-')), 'marks.csv')
  const { code, stdout, stderr } = await cli(['a.md', '--key', 'k', '--csv', file], {}, () => mkdirSync(file))
  expect([code, stdout]).toEqual([3, PEOPLE + CSV])
  expect(stderr).toMatch(/^splitbrain: .* cannot be written: .*; the marks follow on standard output\n$/)
})

it('a table that another program has written meanwhile stays, and the marks go to stdout', async () => {
  const file = join(mkdtempSync(join(tmpdir(), 'splitbrain-mark-')), 'marks.csv')
  const { code, stdout } = await cli(['a.md', '--key', 'k', '--csv', file], {}, () => writeFileSync(file, HEAD))
  expect([code, stdout, readFileSync(file, 'utf8')]).toEqual([3, PEOPLE + CSV, HEAD])
})

it('an unwritable marks file is detected before marking starts', async () => {
  const { code, asked, stderr } = await cli(['a.md', '--key', 'k', '--csv', tmpdir()])
  expect([code, asked, stderr]).toEqual([3, [], `splitbrain: ${tmpdir()} cannot be written: it is a folder\n`])
})

it('--blank prints only the handout', async () => {
  const file = join(mkdtempSync(join(tmpdir(), 'splitbrain-mark-')), 'key.md')
  const key = (solution: string): string =>
    `---\ntitle: A key\nmode: raft\n---\n\`\`\`lab todo write\n${solution}\`\`\`\n\`\`\`lab check write\n> get city\nOslo\n\`\`\`\n`
  writeFileSync(file, key('> put city Oslo\n'))
  const { stdout, ...rest } = await cli(['--blank', file])
  expect(rest).toEqual({ code: 0, stderr: '', asked: [] })
  expect(stdout).toContain('lab todo write')
  expect(stdout).not.toContain('put city Oslo')
})

it.each([
  ['key.md', /^warning: --memory has no effect/],
  ['paxos', /^(?!.*warning)/s],
])('--memory warns only if the key is a lab (%s)', async (key, stderr) => {
  expect(await cli(['a.md', '--key', key, '--csv', '-', '--memory', '256'])).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(stderr),
  })
})

it('--memory does not warn on a platform, whose script always passes it', async () => {
  const results = join(mkdtempSync(join(tmpdir(), 'splitbrain-mark-')), 'results.json')
  expect(await cli(['a.md', '--key', 'key.md', '--gradescope', results, '--memory', '512'])).toMatchObject({ code: 0, stderr: '' })
})

it.each([
  [[], 'name the files or folders to mark'],
  [['a.md', '--csv', '-'], '--key is required'],
  [['a.md', '--key', 'k'], '--csv FILE is required'],
  [['a.md', '--key', 'k', '--key', 'paxos', '--csv', '-'], 'paxos'],
  [['a.md', '--key', 'k', '--key', 'l', '--gradescope', join(tmpdir(), 'unwritten.json')], '--csv'],
  [['a.md', '--key', 'k', '--csv', '-', '--totals', '-'], '--totals'],
  [['a.md', '--key', 'k', '--csv', '-', '--totals', 'unwritten.csv', '--shard', '1/2'], '--totals'],
  [['a.md', '--blank', 'k'], '--blank only prints a handout'],
  [['--blank', 'paxos'], 'splitbrain new --exercise paxos handout'],
  [['--blank', 'gossip-glomers'], 'splitbrain new --exercise gossip-glomers handout'],
  [['a.md', '--key', 'k', '--csv', '-', '--seed-from', 'file'], "option '--seed-from <what>' argument 'file' is invalid"],
])('%j is rejected', async (argv, why) => {
  const { code, stderr, stdout, asked } = await cli(argv)
  expect([code, stdout, asked]).toEqual([2, '', []])
  expect(stderr).toContain(why)
})

it.each([
  ['an earlier version', 'cem,crash,3,3,,,7,same,7: 3,w3,1,0.2.0', true],
  ['no recorded version', 'cem,crash,3,3,,,7,,,,,', true],
  ['this version, saved for Excel', `cem,crash,3,3,,,7,same,7: 3,w3,1,"=""${packageVersion()}"""`, false],
  ['an earlier version without a mark', 'cem,crash,,,,,7,not marked,,w3,1,0.2.0', false],
  ['the teacher', 'ada,bonus,1,1,,,,,,,,', false],
])('mark and join warn only of mixed versions: a row of %s', async (_, earlier, warns) => {
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-mark-'))
  const [file, other] = [join(folder, 'marks.csv'), join(folder, 'other.csv')]
  writeFileSync(file, `${HEAD}${earlier}\r\n`)
  writeFileSync(other, CSV)
  const joined = testContext({})
  expect(await main(['join', file, other, '--csv', '-'], joined.context)).toBe(0)
  expect(joined.stderr.includes('splitbrain_version')).toBe(warns)
  const { code, stderr } = await cli(['a.md', '--key', 'key.md', '--csv', file])
  expect([code, stderr.includes('splitbrain_version')]).toEqual([0, warns])
})
