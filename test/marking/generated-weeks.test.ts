/** Marks generated weeks into one table, with a teacher and a spreadsheet between the runs, and compares the totals with a gradebook. */
import { csvFormat, csvParse } from 'd3-dsv'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { MarksTable } from '../../src/marking/csv/marks-table.ts'
import { formatPlatformTotals, platformGrades } from '../../src/marking/csv/platform-totals.ts'
import { totalsOf } from '../../src/marking/csv/totals.ts'
import { fingerprintsOf } from '../../src/marking/submissions/work-fingerprint.ts'

const DAMAGED = { José_11: 'JosÃ©_11', "O'Neil_12": 'O’Neil_12', 佐々木_13: '???_13' }
const LABS = ['door', 'gate']
const pointsOf = (answer) => [0, 0, 2, null][answer]

/** `folder` has each student's answers by lab. They stand in one text, as on a platform. */
function mark(csv, folder, key = '', renamed = {}) {
  const table = new MarksTable('marks.csv', csv, { separator: ',', excel: false })
  const handIns = Object.entries(folder).flatMap(([student, answers]) => {
    const links = Object.entries(answers).map(([lab, answer]) => `https://example.edu/#lesson=${lab}&do=${answer}`)
    const file = {
      student,
      earlierName: student,
      platform: /_\d+$/.test(student) ? 'moodle' : undefined,
      content: { ok: true, text: links.join('\n') },
    }
    return Object.keys(answers).map((lab) => ({ ...file, link: lab, lab: renamed[lab] ?? lab, ...fingerprintsOf(lab + key, file, [lab]) }))
  })
  const stored = table.continueWith(handIns, [])
  for (const handIn of handIns.filter(({ work }) => !stored.has(work))) {
    const points = pointsOf(folder[handIn.student][handIn.link])
    const rows = [
      {
        ...handIn,
        block: 'attack',
        rowCount: 1,
        points,
        of: 2,
        seed: '1',
        result: points === null ? 'not marked' : 'same',
        runs: `1: ${points}`,
      },
    ]
    table.addColumnsFor(rows)
    table.add(rows)
  }
  const sums = totalsOf(table.marks, [])
  return {
    csv: table.text(),
    sums,
    table,
    totals: Object.fromEntries(sums.students.map(({ student, total }) => [student, total])),
    ...table.review(LABS.map((lab) => renamed[lab] ?? lab)),
  }
}

const step = fc.record({
  kind: fc.constantFrom('hand in', 'hand in', 'correct', 'edit the key', 'spreadsheet'),
  student: fc.constantFrom(...Object.keys(DAMAGED)),
  lab: fc.constantFrom(...LABS),
  answer: fc.nat(3),
})

function play(weeks) {
  const folder = {}
  /** The gradebook: the teacher's points, by student, lab and answer. */
  const decisions = new Map()
  const totalOf = (student) => {
    const points = Object.entries(folder[student] ?? {}).map(
      ([lab, answer]) => decisions.get(`${student} ${lab} ${answer}`) ?? pointsOf(answer),
    )
    return points.length === 0 || points.includes(null) ? null : points.reduce((a, b) => a + b)
  }
  const standing = () =>
    Object.keys(folder)
      .flatMap((student) => LABS.map((lab) => `${student} ${lab} ${folder[student][lab]}`))
      .filter((id) => decisions.has(id))
  let [csv, key] = ['', '']
  for (const week of weeks) {
    const stepsOf = (wanted) => week.filter(({ kind }) => kind === wanted)
    let rows = csvParse(csv)
    for (const { student, lab, answer } of stepsOf('correct')) {
      const [latest] = rows.filter((row) => row.student === student && row.splitbrain_lab === lab).sort((a, b) => b.handin - a.handin)
      if (latest === undefined) continue
      latest.points = answer + 0.5
      decisions.set(`${student} ${lab} ${folder[student][lab]}`, latest.points)
    }
    if (rows.length > 0 && stepsOf('spreadsheet').length > 0) {
      rows = rows.toReversed().map((row) => ({ ...row, student: DAMAGED[row.student] ?? row.student, runs: '01:00' }))
      rows.push({ student: 'Total', points: 99, seed: 9, handin: 9 })
    }
    const [before, stood] = [Object.keys(DAMAGED).map(totalOf), standing()]
    for (const { student, lab, answer } of stepsOf('hand in')) folder[student] = { ...folder[student], [lab]: answer }
    key += '.'.repeat(stepsOf('edit the key').length)

    const result = mark(rows.length === 0 ? '' : csvFormat(rows), folder, key)
    expect(result.totals).toEqual(Object.fromEntries(Object.keys(folder).map((student) => [student, totalOf(student)])))
    const changed = Object.keys(DAMAGED).filter((student, at) => rows.length > 0 && totalOf(student) !== before[at])
    expect(result.changes.map(({ student }) => student).sort()).toEqual(changed)
    const dropped = stood.filter((id) => !standing().includes(id))
    const aboveMaximum = standing().filter((id) => decisions.get(id) > 2)
    expect(
      result.warnings
        .map((text) => text.split(':')[0])
        .filter((name) => name in DAMAGED)
        .sort(),
    ).toEqual([...dropped, ...aboveMaximum].map((id) => id.split(' ')[0]).sort())
    csv = result.csv
  }
}

test('totals, their changes and the dropped decisions are those of a gradebook', async () => {
  await fc.assert(fc.property(fc.array(fc.array(step, { minLength: 2, maxLength: 8 }), { minLength: 3, maxLength: 8 }), play), {
    numRuns: 200,
  })
})

test('a known hand-in restores a number, and without one the two names get a warning', () => {
  const csv = mark('', { '00417': { door: 2 } }).csv.replace('00417', '417')
  expect(mark(csv, { '00417': { door: 2 } }).totals).toEqual({ '00417': 2 })
  expect(mark(csv, { '00417': { door: 1 } }).warnings[0]).toContain('417 and 00417')
})

test('the teacher can join the ids that two assignments gave to one student', () => {
  const first = mark('', { Ada_11: { door: 2 }, Ada_57: { gate: 0 } })
  expect(first.warnings).toHaveLength(1)
  const joined = mark(first.csv.replace('Ada_57', 'Ada_11'), { Ada_11: { door: 2 }, Ada_57: { gate: 0 } })
  expect([joined.totals, joined.warnings]).toEqual([{ Ada_11: 2 }, []])
  expect(mark(joined.csv, { Ada_11: { door: 2 }, Ada_57: { gate: 2 } }).totals).toEqual({ Ada_11: 4 })
})

describe('a table that the teacher has edited', () => {
  const ada = (answer) => ({ Ada: { door: answer } })
  const edited = (csv, edit) => csvFormat(edit([...csvParse(csv)]))
  const corrected = (csv) => edited(csv, ([first, ...others]) => [{ ...first, points: 1.5 }, ...others])
  const [once, twice] = [mark('', ada(2)).csv, mark(mark('', ada(0)).csv, ada(2)).csv]
  const withRow = (row) => edited(once, (rows) => [...rows, { student: 'Ada', splitbrain_lab: 'door', ...row }])

  test.each([
    ['a penalty', withRow({ block: 'late', points: -1 }), 1, 0],
    ['a bonus beyond the possible points', withRow({ block: 'bonus', points: 1 }), 3, 1],
    ['a bonus that has become a date', withRow({ block: 'bonus', points: 46508 }), 46510, 1],
    ['a row for a task that is marked too', withRow({ block: 'attack', points: 1 }), 3, 1],
    ['a correction of a hand-in that was replaced', corrected(twice), 2, 1],
    ['a correction whose end was announced', mark(corrected(mark('', ada(0)).csv), ada(2)).csv, 2, 0],
  ])('with %s', (_, csv, total, warningCount) => {
    const { totals, warnings } = mark(csv, ada(2))
    expect([totals.Ada, warnings.length]).toEqual([total, warningCount])
  })

  test('with a copied row, names it while it counts, and once when new work replaces it', () => {
    const copied = mark(
      edited(once, ([first]) => [first, { ...first, block: 'bonus' }]),
      ada(2),
      'edited',
    )
    const replaced = mark(copied.csv, ada(0))
    const runs = [copied, replaced, mark(replaced.csv, ada(0))]
    expect(runs.map(({ totals, warnings }) => [totals.Ada, warnings.length])).toEqual([
      [4, 1],
      [0, 1],
      [0, 0],
    ])
  })

  test('follows a renamed key, with its corrections and its earlier hand-ins', () => {
    expect(mark(corrected(once), ada(2), '', { door: 'lock' }).sums).toMatchObject({ labs: ['lock'], students: [{ total: 1.5 }] })
    expect(mark(twice, ada(0), '', { door: 'lock' }).totals).toEqual({ Ada: 0 })
  })

  test('warns of a key that was renamed and edited, until the teacher has joined its rows', () => {
    const again = (csv) => mark(csv, ada(2), 'edited', { door: 'lock' })
    const both = again(corrected(once))
    expect([both.totals.Ada, both.warnings.length, again(both.csv).warnings.length]).toEqual([3.5, 1, 1])
    const joined = again(both.csv.replaceAll(',door,', ',lock,'))
    expect([joined.totals.Ada, joined.warnings]).toEqual([2, [expect.stringContaining('1.5')]])
  })
})

test.each([
  ['moodle', { Identifier: 'Participant 11', Grade: '2', 'Last modified (grade)': '-' }],
  ['canvas', { ID: '11', Section: '', Splitbrain: '2' }],
])('%s gets the students who have an id and a total', (platform, row) => {
  const { students } = mark('', { Ada_11: { door: 2 }, Bo_12: { door: 3 }, Cy: { door: 2 } }).sums
  expect([...csvParse(formatPlatformTotals(students, platform))]).toMatchObject([row])
})

describe('the grades for Moodle', () => {
  const gradesOf = ({ table }, labs = LABS) => platformGrades(table.marks, labs, table.namesInFolder, 'moodle')

  test('name each student whom they lack', () => {
    const earlier = mark('', { Di_14: { door: 2 } }).csv
    const { grades, warnings } = gradesOf(mark(earlier, { Ada_11: { door: 2 }, Bo_12: { door: 3 }, Cy: { door: 2 } }))
    expect(grades).toEqual([{ student: 'Ada_11', total: 2 }])
    expect(warnings.flatMap((text) => /\b(?:Bo_12|Cy|Di_14)\b/.exec(text) ?? [])).toEqual(['Di_14', 'Bo_12', 'Cy'])
  })

  test("have this assignment's id for a student whose names the teacher has joined", () => {
    const both = mark(mark('', { Ada_11: { door: 2 } }).csv, { Ada_57: { gate: 2 } }).csv
    const joined = mark(both.replace('Ada_57', 'Ada_11'), { Ada_57: { gate: 2 } })
    expect([joined.totals, gradesOf(joined, ['gate']).grades]).toEqual([{ Ada_11: 4 }, [{ student: 'Ada_57', total: 2 }]])
  })
})
