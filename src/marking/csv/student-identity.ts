/** Keeps each student one person in the table, although a spreadsheet, a platform or the teacher may have changed the name. */
import type { HandInIdentity } from '../marking-types.ts'
import { splitPlatformId } from '../submissions/platform-names.ts'
import type { StoredRow } from './stored-row.ts'
import type { Totals } from './totals.ts'
import { isConvertedBySpreadsheets, STUDENT_COLUMN } from './writer.ts'

export interface Identities {
  /** The name that the teacher has given to a student of the folder. */
  readonly aliases: ReadonlyMap<string, string>
  readonly warnings: readonly string[]
}

/** Restores damaged names in the rows. The value of `work` depends on the student's name, so it proves whose a row is. */
export function identifyStudents(rows: readonly StoredRow[], handIns: readonly HandInIdentity[], present: ReadonlySet<string>): Identities {
  const ownerOfWork = ownersOfWork(rows, handIns, present)
  const ownerOfId = new Map(
    handIns.filter(({ platform }) => platform !== undefined).map(({ student }) => [splitPlatformId(student).id, student]),
  )
  const ownerOf = (row: StoredRow): string | undefined => ownerOfWork.get(row.get('work'))
  for (const [owner, own] of Map.groupBy(rows, ownerOf)) {
    const [name = '', ...others] = new Set(own.map(({ student }) => student))
    if (owner === undefined || name === owner || others.length > 0) continue
    if (!present.has(name) && mayBeDamaged(name, owner)) continue
    // With both names in the rows, the teacher's choice outlasts a change of the work.
    for (const row of own) row.set('student', owner)
    for (const row of own) row.set(STUDENT_COLUMN, name)
  }
  const renamed = rows.filter(
    (row) => present.has(row.get('student')) && row.get('student') !== row.student && row.get(STUDENT_COLUMN) !== '',
  )
  const aliases = new Map(renamed.map((row) => [row.get('student'), row.student]))
  const given = new Set(aliases.values())
  const warnings = new Set<string>()
  for (const [name, own] of Map.groupBy(rows, ({ student }) => student)) {
    if (given.has(name) || present.has(name)) continue
    const owners = new Set(own.flatMap((row) => ownerOf(row) ?? []))
    const { id } = splitPlatformId(name)
    // A spreadsheet may round several long numbers to one name.
    const ofAll = owners.size === 1 ? [...owners][0] : (ownerOfId.get(id ?? '') ?? onlyStudentOf(name, own, handIns))
    for (const row of own) {
      const owner = ownerOf(row) ?? ofAll ?? name
      if (owner === name) continue
      row.set(row.get(STUDENT_COLUMN) === '' ? 'student' : STUDENT_COLUMN, owner)
      warnings.add(`the table had "${name}" for ${owner}, and now has that name`)
    }
  }
  return { aliases, warnings: [...warnings] }
}

/** Up to 0.6.0, an archive in which nothing could be marked got rows under its own name. With one student in it, they are that student's. */
function onlyStudentOf(name: string, rows: readonly StoredRow[], handIns: readonly HandInIdentity[]): string | undefined {
  const [only, ...others] = new Set(handIns.filter(({ archive }) => archive === name).map(({ student }) => student))
  return others.length === 0 && rows.every((row) => row.get('result') === 'not marked') ? only : undefined
}

function ownersOfWork(rows: readonly StoredRow[], handIns: readonly HandInIdentity[], present: ReadonlySet<string>): Map<string, string> {
  const owners = new Map(handIns.map(({ work, student }) => [work, student]))
  for (const [work, own] of Map.groupBy(rows, (row) => row.get('work'))) {
    const names = [...new Set(own.map(({ student }) => student))]
    const owner = names.find((name) => present.has(name)) ?? names[0] ?? ''
    if (work !== '' && !owners.has(work) && names.length > 1) owners.set(work, owner)
  }
  return owners
}

function mayBeDamaged(name: string, original: string): boolean {
  const isConverted = isConvertedBySpreadsheets(original) && isConvertedBySpreadsheets(name)
  return isConverted || lettersOf(name) === lettersOf(original)
}

/** Returns what is left of a name after any change of its encoding, case, punctuation or leading zeros. */
function lettersOf(name: string): string {
  return name
    .replace(/[^a-zA-Z\d]/g, '')
    .replace(/^0+/, '')
    .toLowerCase()
}

/** Namesakes with different ids are two people if both have handed in one lab. Moodle gives one person another id in each assignment. */
export function namesakeWarnings({ students }: Totals, present: ReadonlySet<string>): string[] {
  const keyOf = (student: string): string => {
    const { name } = splitPlatformId(student)
    return lettersOf(name) || name
  }
  return [...Map.groupBy(students, ({ student }) => keyOf(student)).values()].flatMap((alike) => {
    const names = alike.map(({ student }) => student)
    const labs = alike.flatMap(({ points }) => points.flatMap((one, lab) => (one === 'missing' ? [] : lab)))
    const areDistinct =
      names.every((name) => present.has(name)) || new Set(names.map((name) => splitPlatformId(name).id)).size === names.length
    const shareLab = labs.some((lab) => labs.filter((other) => other === lab).length === names.length)
    if (names.length === 1 || (shareLab && areDistinct)) return []
    return `${names.join(' and ')} may be one person, but each has a total. If so, give all their rows one of these names, and mark again`
  })
}
