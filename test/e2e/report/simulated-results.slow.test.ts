/** Every result of a simulated computer says so, and no result of real processes does. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { csvParse } from 'd3-dsv'
import { beforeAll, describe, expect, test } from 'vitest'
import { githubAnnotations, githubStepSummary } from '../../../src/report/formats/github-actions.ts'
import { toJunit } from '../../../src/report/formats/junit.ts'
import { indexPage } from '../../../src/report/page/index-page.ts'
import type { RunResult, SuiteResult } from '../../../src/report/result.ts'
import { tablesOf } from '../../../src/report/run-tables.ts'
import { fence, keyText, papers } from '../../marking/submission-fixtures.ts'
import { failedBlock, run, suite } from '../../report/result-fixtures.ts'
import { runBuilt } from '../built-cli-runner.ts'

const simulated = { timing: 42, hash: 'abc123' }
const read = (...path: string[]): string => readFileSync(join(...path), 'utf8')
const indexOf = (result: RunResult): string =>
  indexPage(
    result,
    result.suites.map((one) => ({ suite: one, file: null })),
  )

function propertiesOf(xml: string): Record<string, string> {
  return Object.fromEntries([...xml.matchAll(/<property name="(.*?)" value="(.*?)"/g)].map(([, name, value]) => [name, value]))
}

function dataOf(page: string): { simulated?: unknown; reproduce: string } {
  return JSON.parse(/<script type="application\/json" id="run">(.*?)<\/script>/s.exec(page)?.[1] ?? '')
}

describe('the formats', () => {
  test.each<[string, (result: RunResult) => string]>([
    ['JUnit', toJunit],
    ['an annotation', (result) => githubAnnotations(result).join('\n')],
    ['the step summary', githubStepSummary],
    ['the index page', indexOf],
  ])('%s marks only a simulated lab', (_, format) => {
    expect(format(run(suite({ cases: [failedBlock], simulated })))).toMatch(/simulated.*42/)
    expect(format(run(suite({ cases: [failedBlock] })))).not.toMatch(/simulated/i)
  })

  test('JUnit has no hash for a lab that did not run to its end', () => {
    const properties = propertiesOf(toJunit(run(suite({ simulated: { timing: 0 } }))))
    expect(properties).toMatchObject({ simulated: 'true', 'simulated.timing': '0' })
    expect(Object.keys(properties)).not.toContain('simulated.hash')
  })

  test('the list of labs keeps its columns, and tells real labs from simulated ones in a new one', () => {
    const [real] = tablesOf(run(suite(), suite()), 'document')
    const [mixed] = tablesOf(run(suite(), suite({ simulated })), 'document')
    expect(mixed?.head).toEqual([...(real?.head ?? []), 'computer'])
    expect(mixed?.rows.map((row) => row.at(-1))).toEqual(['real', expect.stringContaining('42')])
  })

  test.each<[string, Partial<SuiteResult>[]]>([
    ['comparison', [{ configuration: 'raft a=1' }, { configuration: 'raft a=2' }]],
    ['verdict', [{ mode: 'raft' }, { mode: 'dynamo' }]],
  ])('the title of a %s table says whether none, some or all of its runs were simulated', (kind, variants) => {
    const titles = [0, 1, 2].map((count) => {
      const suites = variants.map((variant, at) => suite({ ...variant, title: 'T', ...(at < count && { simulated }) }))
      return tablesOf({ suites }, 'document').find((table) => table.kind === kind)?.title
    })
    expect(titles).toEqual(['T', 'T (partly simulated)', 'T (simulated)'])
  })
})

describe('run --simulated --report', () => {
  let dir = ''
  let result: SuiteResult
  beforeAll(async () => {
    dir = papers({ 'a.md': keyText(fence('lab', '> put x 1', '> wait 300ms', '> metrics')) })
    const { code, out } = await runBuilt(['run', 'a.md', '--timing', '42', '--report', 'out'], '', dir)
    expect(code, out).toBe(0)
    result = JSON.parse(read(dir, 'out/result.json')).suites[0]
  })

  test('JUnit and the page have the timing and the hash of the result', () => {
    const { hash = 'missing' } = result.simulated ?? {}
    expect(propertiesOf(read(dir, 'out/junit.xml'))).toMatchObject({ 'simulated.timing': '42', 'simulated.hash': hash })
    const page = read(dir, 'out', result.page ?? '')
    expect(dataOf(page).simulated).toEqual({ timing: 42, hash })
    expect(page).toMatch(/<header.*simulated.*<\/header>/s)
    expect(/<section id="facts".*?<\/section>/s.exec(page)?.[0]).toContain(hash)
    expect(/<section id="load".*?<\/section>/s.exec(page)?.[0]).toContain('virtual')
  })

  test('the metrics have neither memory nor processor time', () => {
    const metrics = result.cases[0]?.commands.at(-1)?.actual
    expect(metrics).toContain('log-bytes')
    expect(metrics).toContain('virtual')
    expect(metrics).not.toMatch(/rss-bytes|cpu-us/)
  })

  test.each(['0s', 'end'])('the replay is marked at %s, and shows no memory', async (at) => {
    const { out } = await runBuilt(['replay', '--once', '--at', at], '', dir)
    expect(out.split('\n')[0]).toContain('simulated')
    expect(out).not.toMatch(/\d MB/)
  })

  test('the page of a run without a result is marked, and its command is simulated too', async () => {
    rmSync(join(dir, '.splitbrain/latest/result.json'))
    await runBuilt(['report', '--out', 'killed.html'], '', dir)
    expect(dataOf(read(dir, 'killed.html'))).toMatchObject({ simulated: { timing: 42 }, reproduce: expect.stringMatching(/--timing 42$/) })
  })
})

describe.each([
  ['a simulated answer key', 'simulated: true', []],
  ['mark --simulated', '', ['--simulated']],
])('%s', (_, frontMatter, flags) => {
  const check = fence('lab check write', '> get x', '1')
  const answer = (value: number): string => fence('lab todo write', `> put x ${value}`)
  const classFolder = (): string => papers({ 'key.md': keyText(answer(1) + check, frontMatter), 'in/ada.md': answer(2) })

  test('adds its column behind those of an existing table, whose rows stay', { tags: 'deep' }, async () => {
    const dir = classFolder()
    const head = 'student,block,points,of,failed,prediction,seed,result,runs,work,handin,splitbrain_version,note'
    const earlier = 'bob,write,1,1,,,5,same,5: 1,w1,1,0.3.0,good'
    writeFileSync(join(dir, 'marks.csv'), `${head}\r\n${earlier}\r\n`)
    const { code, out, err } = await runBuilt(['mark', 'in', '--key', 'key.md', '--csv', 'marks.csv', ...flags], '', dir)
    // The third warning is for Bob's row, which names no lab and so counts beside this run's key.
    expect(err.match(/splitbrain_\w+/g)).toEqual(['splitbrain_version', 'splitbrain_simulated', 'splitbrain_lab'])
    expect([code, out]).toEqual([0, expect.stringContaining('simulated')])
    const table = read(dir, 'marks.csv')
    expect(table.split('\r\n').slice(0, 2)).toEqual([
      `${head},splitbrain_simulated,splitbrain_lab,splitbrain_title,splitbrain_marked`,
      `${earlier},,,,`,
    ])
    expect(csvParse(table)[1]).toMatchObject({ student: 'ada', points: '0', note: '', splitbrain_simulated: 'yes' })
  })

  test("is named in Gradescope's result, whose command has the timing of the marked run", async () => {
    const dir = classFolder()
    await runBuilt(['mark', 'in', '--key', 'key.md', '--gradescope', 'results.json', ...flags], '', dir)
    const { output, extra_data, tests } = JSON.parse(read(dir, 'results.json'))
    expect([output, extra_data.simulated]).toEqual([expect.stringContaining('simulated'), true])
    expect(tests[0].output).toMatch(/--seed (\d+) --simulated --timing \1\b/)
  })
})

test('mark --simulated refuses a key for nodes, which are real programs', async () => {
  const dir = papers({ 'key.yaml': 'challenges: [1]\n', 'in/ada.md': '' })
  const { code, err } = await runBuilt(['mark', 'in', '--key', 'key.yaml', '--csv', '-', '--simulated'], '', dir)
  expect([code, err]).toEqual([2, expect.stringContaining('--simulated')])
})
