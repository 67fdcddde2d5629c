/** Adds up the table of marks: for each student, the latest hand-in of each lab. */
import { type CsvDialect, formatCsvHeader, formatCsvLine, LAB_COLUMN, textCell } from './writer.ts'

/** The cells of a row that its total needs. */
export interface StoredMark {
  readonly student: string
  /** Empty in a row of version 0.5.0 or earlier. */
  readonly lab: string
  readonly block: string
  readonly points: string
  readonly isLate?: boolean
  /** Null for a row that the teacher has added. It counts beside any hand-in. */
  readonly handIn: { readonly number: number; readonly work: string } | null
}

export interface StudentTotal {
  readonly student: string
  /** Null if some points are not decided. A lab that is missing counts as 0. */
  readonly total: number | null
  /** In the order of `Totals.labs`. */
  readonly points: readonly (number | 'missing' | 'undecided')[]
  /** What the teacher must do before there is a total, and which work was late. */
  readonly note: string
}

export interface Totals {
  readonly labs: readonly string[]
  readonly students: readonly StudentTotal[]
}

/** The heading for the rows that name no lab. */
const UNNAMED = 'unnamed lab'

/** `assigned` are labs that get a column even if nobody has handed them in. */
export function totalsOf(marks: readonly StoredMark[], assigned: readonly string[]): Totals {
  const students = [...Map.groupBy(marks, ({ student }) => student)].map(([student, own]) => ({
    student,
    byLab: pointsByLab(own),
    late: lateLabsOf(own),
  }))
  const labs = [...new Set([...assigned, ...students.flatMap(({ byLab }) => [...byLab.keys()])])]
  return {
    labs: labs.map((lab) => lab || UNNAMED),
    students: students.map(({ student, byLab, late }): StudentTotal => {
      const open = [...byLab].flatMap(([lab, points]) => (points === null ? [lab] : []))
      return {
        student,
        total: sumOf([...byLab.values()]),
        points: labs.map((lab) => (byLab.has(lab) ? (byLab.get(lab) ?? 'undecided') : 'missing')),
        note: [
          ...open.map((lab) => (lab === '' ? `fill in ${LAB_COLUMN} in the earlier rows` : `decide the points of ${lab}`)),
          ...late.map((lab) => `${lab} was late`),
        ].join('; '),
      }
    }),
  }
}

function pointsByLab(own: readonly StoredMark[]): ReadonlyMap<string, number | null> {
  const named = own.filter(({ lab }) => lab !== '')
  const byLab = new Map([...Map.groupBy(named, ({ lab }) => lab)].map(([lab, rows]) => [lab, latestPointsOf(rows)]))
  const unnamed = own.filter(({ lab }) => lab === '')
  if (named.length > 0 && unnamed.every(({ points }) => !numberOf(points))) return byLab
  // Rows without a lab may be an earlier hand-in, or another lab. They count only if they can be nothing but one other lab.
  const isOneHandIn = new Set(unnamed.map(({ handIn }) => JSON.stringify(handIn))).size === 1
  const isOtherLab = unnamed.every(({ block }) => !named.some((row) => row.block === block))
  return byLab.set('', isOneHandIn && isOtherLab ? latestPointsOf(unnamed) : null)
}

/** Returns those rows of one student and lab that count: the rows of the latest hand-in, and those without a hand-in. */
export function countedRows<Row>(rows: readonly Row[], handInOf: (row: Row) => number | undefined): Row[] {
  const latest = Math.max(0, ...rows.map((row) => handInOf(row) ?? 0))
  return rows.filter((row) => (handInOf(row) ?? latest) === latest)
}

function countedOf(rows: readonly StoredMark[]): StoredMark[] {
  return countedRows(rows, ({ handIn }) => handIn?.number)
}

function latestPointsOf(rows: readonly StoredMark[]): number | null {
  return sumOf(countedOf(rows).map(({ points }) => numberOf(points)))
}

function lateLabsOf(own: readonly StoredMark[]): string[] {
  return [...Map.groupBy(own, ({ lab }) => lab)].flatMap(([lab, rows]) => (countedOf(rows).some(({ isLate }) => isLate) ? lab : []))
}

/** A teacher may have written half a point or a penalty, also with a decimal comma. */
export function numberOf(points: string): number | null {
  return /^[+-]?\d*[.,]?\d+$/.test(points) ? Number(points.replace(',', '.')) : null
}

function sumOf(points: readonly (number | null)[]): number | null {
  if (points.includes(null)) return null
  return Number(points.reduce<number>((sum, one) => sum + (one ?? 0), 0).toFixed(6))
}

/** Names the labs of the table that this run has no key for. A file for a platform leaves them out, and other totals count them. */
export function otherLabWarnings({ labs }: Totals, assigned: readonly string[], platform: string | undefined): string[] {
  const others = labs.filter((lab) => !assigned.includes(lab)).join(', ')
  if (others === '') return []
  const renaming = `If you have renamed a key, or added a bonus, give its rows the key's name in ${LAB_COLUMN}`
  return platform === undefined
    ? [
        `the totals also count ${others}, which this run has no key for. Keep one table for each assignment, and delete the rows of a withdrawn lab. ${renaming}`,
      ]
    : [`the file for ${platform} leaves out ${others}, which this run has no key for. ${renaming}`]
}

export function formatTotalsCsv({ labs, students }: Totals, dialect: CsvDialect): string {
  const text = (value: string): string => textCell(value, dialect.excel)
  // Spreadsheets use semicolons where the decimal mark is a comma.
  const number = (value: number | string | null): string => String(value ?? '').replace('.', dialect.separator === ';' ? ',' : '.')
  const rows = students.map(({ student, total, points, note }) => [text(student), number(total), ...points.map(number), text(note)])
  const head = formatCsvHeader(dialect, ['student', 'total', ...labs.map(text), 'note'])
  return head + rows.map((cells) => formatCsvLine(cells, dialect.separator)).join('')
}
