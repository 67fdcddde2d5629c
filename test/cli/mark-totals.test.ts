/** `mark` replaces its own totals, also after a spreadsheet has saved them, and keeps those that someone has edited. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import type { CliModules } from '../../src/cli/lazy-modules.ts'
import { main } from '../../src/cli/main.ts'
import type { MarkRow } from '../../src/marking/mark-row.ts'
import { testContext } from './fake-context.ts'

type Points = Readonly<Record<string, number>>
type Change = (text: string) => string | Buffer

const FIRST = { José_1: 2.5, '007': 3 }
const WITH_LATE_WORK = { ...FIRST, zed_9: 1 }

function markerOf(points: Points): CliModules['markLabs'] {
  return async (request, report) => {
    const handIns = Object.keys(points).map((student) => ({
      ...{ student, earlierName: student, lab: 'door', work: `w${student}`, earlierWork: '' },
      platform: student.includes('_') ? ('canvas' as const) : undefined,
    }))
    const stored = request.continueTable?.(handIns, [])
    const rows = handIns
      .filter(({ work }) => !stored?.has(work))
      .map(
        (handIn): MarkRow => ({
          ...{ ...handIn, block: 'attack', points: points[handIn.student] ?? 0, of: 3 },
          ...{ failed: null, prediction: '', seed: '1', result: 'same', runs: '' },
        }),
      )
    for (const row of rows) report({ student: row.student, rows: [row], incidents: [], reproduceCommands: [], ms: 1 })
    return { rows, labs: ['door'], students: rows.length, code: 0, ms: 1 }
  }
}

/** Returns a folder after its first marking. */
async function marked(...flags: readonly string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-totals-'))
  const [marks, totals] = [join(folder, 'marks.csv'), join(folder, 'totals.csv')]
  const env = { XDG_STATE_HOME: join(folder, 'state') }
  const args = ['mark', 'a.md', '--key', 'k', '--csv', marks, '--totals', totals, ...flags]
  async function mark(points: Points): Promise<number> {
    const test = testContext({ markLabs: markerOf(points) }, { env })
    const code = await main(args, test.context)
    if (code === 2) expect(test.stderr).toContain('totals.csv is not replaced')
    return code
  }
  const edit = (file: string, change: Change): void => writeFileSync(file, change(readFileSync(file, 'utf8')))
  expect(await mark(FIRST)).toBe(0)
  return {
    mark,
    totals: (): string => readFileSync(totals, 'utf8'),
    marks: (): string => readFileSync(marks, 'utf8'),
    editTotals: (change: Change): void => edit(totals, change),
    correctTable: (): void => edit(marks, (text) => text.replace('attack,2.5', 'attack,1.5')),
    deleteRecord: (): void => rmSync(env.XDG_STATE_HOME, { recursive: true }),
    deleteTotals: (): void => rmSync(totals),
  }
}

it.each<[string, Change]>([
  ['no change', (text) => text],
  ['semicolons and decimal commas', (text) => text.replaceAll(',', ';').replaceAll('.', ',')],
  ['tabs and a byte-order mark', (text) => `\ufeff${text.replaceAll(',', '\t')}`],
  ['UTF-16', (text) => Buffer.from(`\ufeff${text.replaceAll(',', '\t')}`, 'utf16le')],
  ['quotes and a sep= line', (text) => `sep=,\r\n${text.replace(/[^,\r\n]+/g, '"$&"')}`],
  ['a final separator and CR', (text) => text.replaceAll('\r\n', ',\r')],
  ['other line ends and an empty row', (text) => `${text.replaceAll('\r\n', '\n')},,,\n`],
  ['sorted rows', (text) => text.replace(/(José.*\r\n)(.*\r\n)/, '$2$1')],
  ['formatted numbers', (text) => text.replace('007,3,3', '7,3.00,"3"')],
])('totals with %s follow a correction of the table', async (_, change) => {
  const week = await marked()
  week.editTotals(change)
  week.correctTable()
  expect([await week.mark(FIRST), week.totals()]).toEqual([0, expect.stringContaining('José_1,1.5,')])
})

it.each<[string, Change]>([
  ['an encoding that cannot be told', (text) => Buffer.from(text, 'latin1')],
  ['another total', (text) => text.replace('2.5', '3')],
  ['a note', (text) => text.replace('3,3,', '3,3,seen')],
  ['a cell beyond the last column', (text) => text.replace('3,3,', '3,3,,seen')],
  ['a further row', (text) => `${text}mean,2.75\r\n`],
  ['a deleted row', (text) => text.replace(/007.*\r\n/, '')],
])('totals with %s stay until they are deleted, and the marks are stored', async (_, change) => {
  const week = await marked()
  week.editTotals(change)
  const edited = week.totals()
  expect([await week.mark(WITH_LATE_WORK), await week.mark(WITH_LATE_WORK), week.totals()]).toEqual([2, 2, edited])
  expect(week.marks()).toContain('zed_9')
  week.deleteTotals()
  expect([await week.mark(WITH_LATE_WORK), week.totals()]).toEqual([0, expect.stringContaining('zed_9,1,')])
})

describe.each([[[]], [['--totals-for', 'canvas']]])('totals without a record, as earlier versions wrote them with %j', (flags) => {
  it('are replaced if they agree with the table', async () => {
    const week = await marked(...flags)
    week.deleteRecord()
    expect([await week.mark(WITH_LATE_WORK), week.totals()]).toEqual([0, expect.stringContaining('zed')])
  })

  it('stay if they do not, since either file may have been edited', async () => {
    const week = await marked(...flags)
    const written = week.totals()
    week.deleteRecord()
    week.correctTable()
    expect([await week.mark(FIRST), week.totals()]).toEqual([2, written])
  })
})
