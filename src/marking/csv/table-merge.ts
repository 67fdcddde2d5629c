/** Merges the marks tables of several machines, each of which marked one share (`--shard`) of the student submissions. */

import { findSliceGaps, type SliceGaps } from '../../util/missing-ci-slices.ts'
import { UsageError } from '../../util/usage-error.ts'
import { MarksTable } from './marks-table.ts'

export interface JoinedMarks extends SliceGaps {
  readonly text: string
  readonly students: number
}

interface TableFile {
  readonly file: string
  readonly text: string
}

/** Joins the tables and the current output (`existing`), sorted by student. Throws UsageError if a file is not a marks table. */
export function joinMarks(files: readonly TableFile[], existing: TableFile | null = null): JoinedMarks {
  const sliceTables = files.map(parseTable)
  const slicesByFile = sliceTables.map(({ file, table }) => ({ file, shards: table.shards }))
  const gaps = findSliceGaps('the marks', slicesByFile)
  const tables = existing === null || existing.text.trim() === '' ? sliceTables : [parseTable(existing), ...sliceTables]
  const [first, ...others] = tables
  if (first === undefined) return { text: '', students: 0, ...gaps }
  if (first === sliceTables[0]) first.table.standardise()
  const counts = tables.map(({ table }) => table.handInCounts)
  const notes = [...gaps.notes]
  for (const { file, table } of others) {
    const differing = first.table.merge(table)
    if (differing.length > 0)
      notes.push(
        `${file} has different points for the same work of ${differing.join(', ')}. The earlier points are kept. To use the new points, list their table first and name a new file after --csv`,
      )
  }
  // Warn if no single table holds all of a student's hand-ins, because their order is then uncertain.
  for (const [student, count] of first.table.handInCounts) {
    if (!counts.some((one) => one.get(student) === count))
      notes.push(
        `${student} has hand-ins in different tables. They are numbered in the order of the files, so check the numbers in the column "handin"`,
      )
  }
  notes.push(...first.table.warnings)
  // If some shards are missing, record in the merged table which ones it includes, so that a later join also detects the gap.
  first.table.shards = gaps.missing.length === 0 ? [] : slicesByFile.flatMap(({ shards }) => shards)
  return { text: first.table.text(), students: first.table.students, missing: gaps.missing, notes }
}

function parseTable({ file, text }: TableFile): { readonly file: string; readonly table: MarksTable } {
  if (text.trim() === '') throw new UsageError(`${file} is empty`)
  return { file, table: new MarksTable(file, text, { separator: ',', excel: false }) }
}
