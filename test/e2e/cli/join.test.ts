import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import type { CliModules } from '../../../src/cli/lazy-modules.ts'
import { main } from '../../../src/cli/main.ts'
import type { MarkRow } from '../../../src/marking/mark-row.ts'
import { withSimulation } from '../../../src/modes/load-simulation.ts'
import { raft } from '../../../src/modes/raft/mode.ts'
import { runLabs } from '../../../src/runner/run-labs.ts'
import { runSimCommand } from '../../../src/sim/cli/sim-command.ts'
import { testContext } from '../../cli/fake-context.ts'
import { outputTo } from '../../sim/command-output.ts'
import { runBuilt } from '../built-cli-runner.ts'

const folder = mkdtempSync(join(tmpdir(), 'splitbrain-join-'))
let count = 0
const fresh = (): string => join(folder, `file-${++count}`)
const read = (file: string): string => readFileSync(file, 'utf8')
function written(text: string): string {
  const file = fresh()
  writeFileSync(file, text)
  return file
}

async function cli(argv: readonly string[], rooms: Partial<CliModules> = {}) {
  const test = testContext({ runLabs, ...rooms })
  const code = await main(argv, test.context)
  return { code, stdout: test.stdout, stderr: test.stderr }
}

/** Writes a marks file in which each of `students` has one point for `work`. */
async function marked(students: readonly string[], flags: readonly string[] = [], file = fresh(), work = 'w'): Promise<string> {
  const same = { block: 'it', points: 1, of: 2, failed: null, prediction: '', seed: '7', result: 'same', runs: '' } as const
  const rows = students.map((student): MarkRow => ({ ...same, student, work: work + student }))
  const markLabs: CliModules['markLabs'] = async (_, report) => {
    for (const row of rows) report({ student: row.student, rows: [row], incidents: [], reproduceCommands: [], ms: 1 })
    return { rows, students: rows.length, code: 0, ms: 1 }
  }
  expect((await cli(['mark', 'a.md', '--key', 'k', '--csv', file, ...flags], { markLabs })).code).toBe(0)
  return file
}

/** Returns the `work` and `handin` columns of each row, as `work:handin`. */
const handIns = (file: string): readonly string[] =>
  read(file)
    .trim()
    .split('\r\n')
    .slice(1)
    .map((line) => line.split(',').slice(9, 11).join(':'))

const RUN = { version: '1', node: 'v20', platform: 'linux', startedAt: '2026', patience: 1, suites: [], ms: 1 }
const run = (shard?: string, more = {}): string => written(JSON.stringify({ ...RUN, ...(shard && { shards: [shard] }), ...more }))

it('a run records its shard, and a missing shard is unknown in every output until it is supplied', async () => {
  const [part, report] = [fresh(), fresh()]
  const lab = `${fresh()}.md`
  writeFileSync(lab, '---\nmode: raft\n---\n```lab\n> status\n```\n')
  expect((await cli(['run', lab, '--shard', '2/2', '--json', part])).code).toBe(0)
  const said = 'part 1/2 of the labs is missing'
  expect(await cli(['join', part, '--report', report])).toMatchObject({ code: 4, stderr: expect.stringContaining(said) })
  expect(JSON.parse(read(join(report, 'result.json')))).toMatchObject({ exitCode: 4, shards: ['2/2'] })
  expect(read(join(report, 'junit.xml'))).toContain(`<failure type="unknown" message="${said}`)
  expect(read(join(report, 'index.html'))).toContain(said)
  expect((await cli(['join', report])).code).toBe(4)
  expect(await cli(['join', report, run('1/2')])).toMatchObject({ code: 0, stderr: '' })
})

it.each([
  [['1/3'], 4, 'parts 2/3, 3/3 of the labs are missing'],
  [['1/2', '1/2'], 4, 'part 1/2 of the labs is given more than once'],
  [['1/2', '2/2', '2/2'], 0, 'part 2/2 of the labs is given more than once'],
  [['1/2', '2/3'], 4, 'come from different splits'],
])('joining shards %j exits with %i', async (shards, code, said) => {
  expect(await cli(['join', ...shards.map((shard) => run(shard))])).toMatchObject({ code, stderr: expect.stringContaining(said) })
})

it('--shard auto takes the slice from the environment, or says why it cannot', async () => {
  const sim = (shard: string, index: string) =>
    runBuilt(['sim', '--seeds', '1', '--shard', shard, '--json', '-'], '', undefined, { JOB_COMPLETION_INDEX: index })
  const [first, outside] = await Promise.all([sim('auto/9', '0'), sim('auto/9', '9')])
  expect(JSON.parse(first.out)).toMatchObject({ shard: '1/9' })
  expect(outside).toMatchObject({ code: 2, err: expect.stringContaining('Kubernetes counts from 0') })
})

it('unsharded results pass, and a more severe exit code takes precedence over unknown', async () => {
  expect(await cli(['join', run(), run()])).toMatchObject({ code: 0, stderr: '' })
  expect((await cli(['join', run('1/2', { unwritten: ['the disk is full'] })])).code).toBe(3)
})

it('a sim shard with no seeds still writes a result, and another mode cannot fill in for a missing shard', async () => {
  let report = {}
  const onReport = (one: object): void => {
    report = one
  }
  await runSimCommand({ mode: await withSimulation(raft), seeds: '5', shard: { part: 1, of: 2 }, ...outputTo([]), onReport })
  const part = (more = {}): string => written(JSON.stringify({ ...report, ...more }))
  expect((await cli(['join', part(), part({ shard: '2/2' })])).code).toBe(0)
  expect(await cli(['join', part(), part({ shard: '2/2', mode: 'dynamo' })])).toMatchObject({
    code: 4,
    stderr: expect.stringContaining('part 2/2 of the seeds 5..5 (raft) is missing'),
  })
})

it('a missing marks shard is reported; a shard with no students or no new students is not missing', async () => {
  const [one, all] = [await marked(['ada'], ['--shard', '1/3']), fresh()]
  const others = [await marked([], ['--shard', '2/3']), await marked([], ['--shard', '3/3'], await marked(['bob']))]
  expect(await cli(['join', one, '--csv', all])).toMatchObject({ code: 4, stderr: expect.stringContaining('2/3, 3/3 of the marks') })
  expect(handIns(all)).toEqual(['wada:1'])
  expect((await cli(['join', all, '--csv', '-'])).code).toBe(4)
  expect(await cli(['join', one, ...others, '--csv', all])).toMatchObject({ code: 0, stderr: '' })
  expect(read(all)).toBe(read(await marked(['ada', 'bob'])))
})

it('an existing table keeps its rows, corrections and columns; an unrelated file is rejected', async () => {
  const text = read(await marked(['ada', 'bob']))
    .replace('ada,it,1', 'ada,it,2')
    .replaceAll('\r\n', ',note\r\n')
  const [all, part, list] = [written(text), await marked(['ada']), written('name,room\n')]
  expect(await cli(['join', part, '--csv', all])).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('different points for the same work of ada'),
  })
  expect(read(all)).toBe(text)
  expect(await cli(['join', part, '--csv', list])).toMatchObject({ code: 2, stderr: expect.stringContaining('not a table of marks') })
  expect(read(list)).toBe('name,room\n')
})

it('mark and join number the submissions, and joining is idempotent', async () => {
  const twice = await marked(['ada'], [], await marked(['ada', 'bob']), 'x')
  expect(handIns(twice)).toEqual(['wada:1', 'wbob:1', 'xada:2'])
  const all = await marked(['ada'], [], fresh(), 'x')
  const argv = ['join', twice, await marked(['ada'], [], fresh(), 'y'), '--csv', all]
  expect((await cli(argv)).stderr).toContain('ada has hand-ins in different tables')
  expect(await cli(argv)).toMatchObject({ code: 0, stderr: '' })
  expect(handIns(all)).toEqual(['wada:1', 'xada:2', 'yada:3', 'wbob:1'])
})

it.each([
  ['student,block,points,of,failed,prediction,seed\r\nada,it,0,2,,,7\r\nada,it,1,2,,,7\r\n', [':1', ':2']],
  [
    'student,block,points,of,failed,prediction,seed,result,runs,work\r\nada,it,0,2,,,7,same,,a\r\nada,it,1,2,,,7,same,,b\r\n',
    ['a:1', 'b:2'],
  ],
])('a stored table without the handin column can be continued and joined repeatedly', async (text, numbers) => {
  expect(handIns(await marked(['ada'], [], written(text)))).toEqual([...numbers, 'wada:3'])
  const argv = ['join', written(text), '--csv', fresh()]
  for (const _ of [1, 2]) expect(await cli(argv)).toMatchObject({ code: 0, stderr: '' })
  expect(handIns(argv[3] ?? '')).toEqual(numbers)
})

it('control characters in a table are shown as escapes on standard output', async () => {
  const table = written(read(await marked(['ada'])).replace('ada', 'a\u202ed\x1b[2Ja'))
  expect((await cli(['join', table, '--csv', '-'])).stdout).toContain('\r\na\\u202ed\\x1b[2Ja,')
})

it('coverage is evaluated across all shards, and is undecided while a shard has no coverage data', async () => {
  const part = (shard: string, seeds: number | null): string => {
    const coverage = seeds === null ? {} : { coverage: [{ name: 'raft/rare', about: 'something rare', seeds }] }
    const counts = { done: 1, valid: 1, invalid: [], thin: [], unknown: [], seconds: 1 }
    return written(
      JSON.stringify({ kind: 'sim', mode: 'raft', bug: 'none', seeds: '1..1', shard, allSeeds: '1..2', ...counts, ...coverage }),
    )
  }
  expect((await cli(['join', part('1/2', 0), part('2/2', 1)])).code).toBe(0)
  expect((await cli(['join', part('1/2', 0), part('2/2', 0)])).code).toBe(1)
  const uncounted = await cli(['join', part('1/2', 0), part('2/2', null)])
  expect(uncounted.code).toBe(4)
  expect(uncounted.stderr).toContain('was made without --coverage')
})
