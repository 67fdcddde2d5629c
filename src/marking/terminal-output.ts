/** Formats marking results for the terminal: a few lines per student, and a summary table. */

import { formatReportDuration } from '../report/formats/reporter-phrases.ts'
import { alignColumns } from '../util/aligned-columns.ts'
import { commandHint } from '../util/io/command-hint.ts'
import type { TotalChange } from './csv/marking-review.ts'
import type { Totals } from './csv/totals.ts'
import { isSimulated, type MarkRow, sanitiseLine } from './mark-row.ts'
import type { MarkResult, StudentMarked } from './marking-types.ts'

export function formatStudentResult({
  student,
  lab,
  rows,
  notes = [],
  incidents,
  reproduceCommands: again,
  ms,
}: StudentMarked): readonly string[] {
  const hasFullMarks = rows.every(({ failed }) => failed === null)
  const isCertain = rows.every(({ result }) => result === 'same')
  const reasons = [...new Set(rows.flatMap(({ failed }) => failed ?? []))]
  const details = [...notes, ...incidents, ...reasons, ...(hasFullMarks ? [] : again.map((command) => `again: ${commandHint(command)}`))]
  return [
    `${hasFullMarks ? '✓' : isCertain ? '✗' : '?'} ${student}${lab === undefined ? '' : `  ${lab}`}  ${formatTotal(rows)}  ${formatReportDuration(ms)}${isSimulated(rows) ? '  simulated' : ''}`,
    ...details.map((text) => `    ${text}`),
  ]
}

export function formatMarksTable({ rows, labs = [], students, alreadyMarked: before = 0, ms }: MarkResult): readonly string[] {
  const labCell = (text = ''): string[] => (labs.length > 1 ? [text] : [])
  const cells = rows.map((row) => [row.student, ...labCell(row.lab), row.block, formatPoints(row), row.prediction])
  const count = `${students} ${students === 1 ? 'student' : 'students'}`
  const done = before === 0 ? [] : [`${before} more ${before === 1 ? 'was' : 'were'} marked before: their rows in the table are unchanged`]
  if (rows.length === 0) return done
  return [
    '',
    ...alignColumns([['student', ...labCell('lab'), 'block', 'points', 'prediction'], ...cells]),
    '',
    `${count}, ${formatTotal(rows, ' points')} in ${formatReportDuration(ms)}${isSimulated(rows) ? ', simulated' : ''}`,
    ...done,
  ]
}

export function formatTotalsTable({ labs, students }: Totals): readonly string[] {
  const cells = students.map(({ student, total, points, note }) =>
    [student, total ?? 'none', ...points, note].map((cell) => sanitiseLine(String(cell))),
  )
  return ['', ...alignColumns([['student', 'total', ...labs.map(sanitiseLine), ''], ...cells])]
}

export function formatChangedTotals(changes: readonly TotalChange[]): string[] {
  const rows = changes.map(({ student, before, after }) => [sanitiseLine(student), String(before ?? 'none'), String(after ?? 'none')])
  return rows.length === 0 ? [] : ['', ...alignColumns([['totals that this run has changed', 'before', 'now'], ...rows])]
}

function formatPoints({ points, of, result, runs }: MarkRow): string {
  if (points !== null) return `${points} of ${of}`
  return result === 'differs' ? `differs (${runs})` : 'not marked'
}

/** Formats the total of the points. Blocks that are unmarked, or whose runs disagreed, are counted separately. */
function formatTotal(rows: readonly MarkRow[], unit = ''): string {
  const scored = rows.filter(({ points }) => points !== null)
  const points = scored.reduce((all, row) => all + (row.points ?? 0), 0)
  const of = scored.reduce((all, row) => all + row.of, 0)
  const count = (result: MarkRow['result'], label: string): string[] => {
    const found = rows.filter((row) => row.result === result).length
    return found === 0 ? [] : [`${found} ${found === 1 ? 'block' : 'blocks'} ${label}`]
  }
  const sum = scored.length === 0 ? [] : [`${points} of ${of}${unit}`]
  return [...sum, ...count('differs', 'with different results'), ...count('not marked', 'not marked')].join(', ')
}
