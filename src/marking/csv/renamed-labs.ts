/** Follows an answer key that the teacher has renamed, since both names would otherwise count as labs. */
import type { HandInIdentity } from '../marking-types.ts'
import type { StoredRow } from './stored-row.ts'
import { LAB_COLUMN } from './writer.ts'

/** Gives the rows their lab's new name, and returns the warnings. The value of `work` depends on the key's text, so it proves a renaming. */
export function followRenamedLabs(rows: readonly StoredRow[], handIns: readonly HandInIdentity[]): string[] {
  const marked = rows.filter((row) => !row.isTeachers && row.get(LAB_COLUMN) !== '')
  const stored = new Set(marked.map((row) => row.get(LAB_COLUMN)))
  const assigned = new Set(handIns.map(({ lab }) => lab))
  const newLabOfWork = new Map(handIns.flatMap(({ work, lab }) => (stored.has(lab) ? [] : [[work, lab] as const])))
  const ofOtherLabs = marked.filter((row) => !assigned.has(row.get(LAB_COLUMN)))
  const newNames = new Map<string, string>()
  for (const row of ofOtherLabs) {
    const name = newLabOfWork.get(row.get('work'))
    if (name !== undefined) newNames.set(row.get(LAB_COLUMN), name)
  }
  for (const row of rows) row.set(LAB_COLUMN, newNames.get(row.get(LAB_COLUMN)) ?? row.get(LAB_COLUMN))

  return [...newNames].map(([old, name]) => `the table had "${old}" for the lab ${name}, and now has that name`)
}
