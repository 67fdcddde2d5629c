/** Marks classes whose tables, totals and links are from version 0.7.0, after what teachers, students and mail programs do to them. */

import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { csvParse } from 'd3-dsv'
import { describe, expect, test, vi } from 'vitest'
import { deepOnly } from '../../depth.ts'
import { freshFolder, refusal, runBuilt } from '../built-cli-runner.ts'

vi.setConfig({ testTimeout: 120_000 })

const FIXTURES = new URL('../../fixtures/marking-weeks/', import.meta.url)
const INES = 'Ines Varga_4101'

/** Returns a copy of one case, with both folders of keys. */
function week(name: string) {
  const root = freshFolder()
  cpSync(new URL(name, FIXTURES), root, { recursive: true })
  for (const keys of ['one-key', 'two-keys']) cpSync(new URL(keys, FIXTURES), join(root, keys), { recursive: true })
  const read = (file: string): string => readFileSync(join(root, file), 'utf8')
  return {
    read,
    has: (file: string): boolean => existsSync(join(root, file)),
    edit: (file: string, change: (text: string) => string): void => writeFileSync(join(root, file), change(read(file))),
    totals: () => Object.fromEntries(csvParse(read('totals.csv')).map(({ student, total }) => [student, total])),
    mark: async (flags: string) => {
      const { code, err } = await runBuilt(`mark class --csv marks.csv --totals totals.csv ${flags}`.split(' '), '', root)
      return { code, err, warnings: err.split('\n').filter((line) => line.startsWith('warning: ')) }
    },
  }
}

const naming = (warnings: readonly string[], ...words: readonly string[]): string[] =>
  warnings.filter((text) => words.every((word) => text.includes(word)))

test('edited totals stay, and the late work is in the table', async () => {
  const { mark, read } = week('edited-totals')
  const edited = read('totals.csv')
  const { code, err } = await mark('--key one-key')
  expect([code, read('totals.csv')]).toEqual([2, edited])
  expect(naming(err.split('\n'), 'totals.csv', INES)).toHaveLength(1)
  expect(read('marks.csv')).toContain('Omar Zed_4108')
})

describe('labs without a key in this run', () => {
  test('are not in the file for a platform', { tags: 'deep' }, async () => {
    const { mark, read } = week('second-week')
    const { warnings } = await mark('--key one-key --totals-for canvas')
    // Both links are from 0.7.0. The first has no repair, which earns nothing in any version.
    const grades = Object.fromEntries(csvParse(read('totals.csv')).map(({ ID, Splitbrain }) => [ID, Splitbrain]))
    expect(grades).toEqual({ 7001: '2', 7007: '3' })
    expect(naming(warnings, 'hatch', 'vault')).toHaveLength(1)
  })

  test('are named in every run whose totals count them', { tags: 'deep' }, async () => {
    const { mark, totals } = week('withdrawn-key')
    for (const _ of [1, 2]) expect(naming((await mark('--key two-keys/vault.md')).warnings, 'hatch')).toHaveLength(1)
    expect(totals()[INES]).toBe('5')
  })
})

test.each([['copied-row', 'one-key', 'safe', '4'], ...deepOnly(['by-mail', 'two-keys', 'hatch', '9'])])(
  "the teacher's row counts in %s, and the excess is named",
  { tags: 'deep' },
  async (name, keys, lab, total) => {
    const { mark, totals } = week(name)
    const { warnings } = await mark(`--key ${keys}`)
    expect([totals()[INES], naming(warnings, INES, lab).length]).toEqual([total, 1])
  },
)

describe("a platform's id", () => {
  test('is refused for the other platform, before any file is written', async () => {
    const { mark, has } = week('groups')
    expect(await mark('--key one-key --totals-for canvas')).toMatchObject(refusal('--totals-for moodle'))
    expect([has('marks.csv'), has('totals.csv')]).toEqual([false, false])
  })

  test('is not used for two names, and comes with the warning about groups', { tags: 'deep' }, async () => {
    const { mark, read } = week('two-names')
    const { warnings } = await mark('--key one-key --totals-for moodle')
    expect(csvParse(read('totals.csv')).map(({ Identifier }) => Identifier)).toEqual(['Participant 4109'])
    expect([naming(warnings, INES, 'Ines Holm_4101').length, naming(warnings, 'group').length]).toEqual([2, 1])
  })
})

describe('a link that a mail program has encoded', { tags: 'deep' }, () => {
  test('is read', async () => {
    const { mark, totals } = week('encoded')
    expect([(await mark('--key two-keys')).code, totals()]).toEqual([0, { ines: '6', kai: '6' }])
  })

  test('gets a warning if the encoding is not known', { tags: 'deep' }, async () => {
    const { mark, edit } = week('encoded')
    edit('class/ines/links.txt', (text) => text.replace(/^.*safelinks.*$/m, (link) => link.replaceAll('%', '-')))
    const { warnings } = await mark('--key two-keys')
    expect([naming(warnings, 'class/ines/links.txt').length, naming(warnings, 'class/kai').length]).toEqual([1, 0])
  })
})

describe('the rows of a replaced PDF', () => {
  const rowsOfHatch = (table: string): number => csvParse(table).filter((row) => row.splitbrain_lab === 'hatch').length

  test('go with it', { tags: 'deep' }, async () => {
    const { mark, read, totals } = week('after-a-pdf')
    const { code, warnings } = await mark('--key two-keys')
    expect([code, totals()[INES], rowsOfHatch(read('marks.csv')), naming(warnings, INES, 'hatch').length]).toEqual([0, '3', 0, 1])
  })

  test.each([
    ['points', (table: string) => table.replace(`${INES},attack,,`, `${INES},attack,1,`)],
    ['a remark', (table: string) => table.replace('none 2', 'none 2,asked her')],
  ])('stay if the teacher has written %s', { tags: 'deep' }, async (_, change) => {
    const { mark, read, edit, totals } = week('after-a-pdf')
    edit('marks.csv', change)
    await mark('--key two-keys')
    expect([totals()[INES], rowsOfHatch(read('marks.csv'))]).toEqual(['', 2])
  })
})

test("the address bar's link gets the advice to ask for another, and not to rename the lesson", { tags: 'deep' }, async () => {
  const { mark, read } = week('address-bar')
  await mark('--key one-key --key clients/retries-once')
  const { failed } = csvParse(read('marks.csv')).find(({ block }) => block === 'lesson') ?? {}
  expect([failed?.includes('"Hand in"'), failed?.includes('--lesson')]).toEqual([true, false])
})

test.each(['dynamo/cap', ...deepOnly('challenges/stale-seat')])(
  "the address bar's link of %s gets that advice in a student's folder too",
  async (lab) => {
    const cwd = freshFolder()
    for (const student of ['ada', 'bob']) {
      mkdirSync(join(cwd, 'class', student), { recursive: true })
      writeFileSync(join(cwd, 'class', student, 'link.txt'), `https://example.org/page.html#lesson=${lab}\n`)
    }
    const rows = csvParse((await runBuilt(['mark', 'class', '--key', lab, '--csv', '-'], '', cwd)).out)
    expect([...new Set(rows.map(({ student }) => student))]).toEqual(['ada', 'bob'])
    for (const row of rows) expect(row).toMatchObject({ points: '', failed: expect.stringMatching(/address bar.*"Hand in"/) })
  },
)

test.skipIf(process.platform !== 'linux').each(['--csv -', '--gradescope results.json'])(
  'with %s, mark names the files that the kernel lacks',
  async (output) => {
    const env = { ...process.env, SPLITBRAIN_PROC: freshFolder() }
    const { err } = await runBuilt(`mark . --key paxos ${output}`.split(' '), '', freshFolder(), env)
    expect(err.match(/(?<=^warning: .*)(?:schedstat|RssAnon)/gm)).toEqual(['schedstat', 'RssAnon'])
  },
)
