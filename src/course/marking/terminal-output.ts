/** Formats marking results for the terminal: a few lines per student, and a summary table. */
import { formatReportDuration } from '../../report/formats/reporter-phrases.ts'
import { alignColumns } from '../../util/aligned-columns.ts'
import { commandHint } from '../../util/io/command-hint.ts'
import { isSimulated, type MarkRow } from './mark-row.ts'
import type { MarkResult, StudentMarked } from './marking-types.ts'

export function formatStudentResult({
  student,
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
    `${hasFullMarks ? '✓' : isCertain ? '✗' : '?'} ${student}  ${formatTotal(rows)}  ${formatReportDuration(ms)}${isSimulated(rows) ? '  simulated' : ''}`,
    ...details.map((text) => `    ${text}`),
  ]
}

export function formatMarksTable({ rows, students, alreadyMarked: before = 0, ms }: MarkResult): readonly string[] {
  const cells = rows.map((row) => [row.student, row.block, formatPoints(row), row.prediction])
  const count = `${students} ${students === 1 ? 'student' : 'students'}`
  const done = before === 0 ? [] : [`${before} more ${before === 1 ? 'was' : 'were'} marked before: their rows in the table are unchanged`]
  if (students === 0) return done
  return [
    '',
    ...alignColumns([['student', 'block', 'points', 'prediction'], ...cells]),
    '',
    `${count}, ${formatTotal(rows, ' points')} in ${formatReportDuration(ms)}${isSimulated(rows) ? ', simulated' : ''}`,
    ...done,
  ]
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
