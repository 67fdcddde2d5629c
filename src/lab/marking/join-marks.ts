/** One table of marks from those of several machines, each of which marked a part of the students. */
import { type Gaps, gapsOf } from '../../machine/shard-gaps.ts'
import { UsageError } from '../usage-error.ts'
import { MarksTable } from './marks-table.ts'

export interface JoinedMarks extends Gaps {
  readonly text: string
  readonly students: number
}

interface TableFile {
  readonly file: string
  readonly text: string
}

/** By student. `there`: what stands where the result goes; it is continued. Throws UsageError for what is no table of marks. */
export function joinMarks(files: readonly TableFile[], there: TableFile | null = null): JoinedMarks {
  const parts = files.map(tableOf)
  const given = parts.map(({ file, table }) => ({ file, shards: table.shards }))
  const gaps = gapsOf('the marks', given)
  const tables = there === null || there.text.trim() === '' ? parts : [tableOf(there), ...parts]
  const [first, ...others] = tables
  if (first === undefined) return { text: '', students: 0, ...gaps }
  if (first === parts[0]) first.table.standardise()
  const counts = tables.map(({ table }) => table.handInCounts)
  const notes = [...gaps.notes]
  for (const { file, table } of others) {
    const differing = first.table.take(table)
    if (differing.length > 0)
      notes.push(
        `${file} has other points for the same work of ${differing.join(', ')}. The earlier points stay. To use the new ones, give them first and name a new file after --csv`,
      )
  }
  // Only a table that has all hand-ins of a student knows their order.
  for (const [student, count] of first.table.handInCounts) {
    if (!counts.some((one) => one.get(student) === count))
      notes.push(`${student} has hand-ins in different tables. They are numbered in the order of the files: check the column handin`)
  }
  // A table that lacks a part says so to the next join too.
  first.table.shards = gaps.missing.length === 0 ? [] : given.flatMap(({ shards }) => shards)
  return { text: first.table.text(), students: first.table.students, missing: gaps.missing, notes }
}

function tableOf({ file, text }: TableFile): { readonly file: string; readonly table: MarksTable } {
  if (text.trim() === '') throw new UsageError(`${file} is empty`)
  return { file, table: new MarksTable(file, text, { separator: ',', excel: false }) }
}
