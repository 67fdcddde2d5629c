/**
 * Relates the work in the folder to the hand-ins in the table. The hand-in with the highest number counts, so the work in the folder gets
 * that number. A teacher's decision stands until the student's solution or its result changes.
 */
import type { MarkRow } from '../mark-row.ts'
import type { HandInIdentity } from '../marking-types.ts'
import { copiedRowCount, isDecided, markedCellOf, type StoredRow, updateMarkedCell } from './stored-row.ts'
import { numberOf } from './totals.ts'
import { LAB_COLUMN, LATE_COLUMN } from './writer.ts'

type HandIn = readonly StoredRow[]

/** What the teacher must be told about a student's total. */
export interface TotalNote {
  readonly student: string
  readonly text: string
}

export class HandInHistory {
  readonly notes: TotalNote[] = []
  readonly #rows: Map<string, readonly StoredRow[]>

  constructor(rows: readonly StoredRow[]) {
    const marked = rows.filter(({ isTeachers }) => !isTeachers)
    this.#rows = new Map(Map.groupBy(marked, (row) => keyOf(row.student, row.get(LAB_COLUMN))))
  }

  /** Lets a hand-in count if the table has it. */
  resume(handIn: HandInIdentity): void {
    const all = this.#handInsOf(handIn.student, handIn.lab)
    const known = all.find(([row]) => row?.get('work') === handIn.work || row?.get('work') === handIn.earlierWork)
    if (known !== undefined) this.#count(known, all, handIn)
  }

  /**
   * Takes the marks of a file that is new to the table. Returns null if they are those of a stored hand-in, which then stands for the file.
   * Otherwise returns the decisions that pass on to the new rows, by block.
   */
  adopt(marks: readonly MarkRow[]): ReadonlyMap<string, StoredRow> | null {
    const [first] = marks
    const all = first === undefined ? [] : this.#handInsOf(first.student, first.lab ?? '')
    if (first === undefined || all.some(([row]) => row?.get('work') === first.work)) return new Map()
    const [latest = []] = all
    const markOf = (row: StoredRow): MarkRow | undefined => marks.find(({ block }) => block === row.get('block'))
    const hasSameResult = (row: StoredRow): boolean => {
      const mark = markOf(row)
      // A run that gives no points has no result that could overrule the teacher.
      const isLeftToTeacher = mark?.points === null && isDecided(row)
      return mark?.of === numberOf(row.get('of')) && (isLeftToTeacher || mark.points === markedCellOf(row).points)
    }
    const blocks = marks.map(({ block }) => block)
    const isSameAs = (handIn: HandIn): boolean => {
      const copies = copiesIn(handIn, blocks)
      const marked = handIn.filter((row) => !copies.includes(row))
      return copies.length === copiedRowCount(handIn) && marked.length === marks.length && marked.every(hasSameResult)
    }
    const ofSolution = all.filter((handIn) => handIn.some((row) => solutionOf(row) !== undefined && solutionOf(row) === first.solutionHash))
    // Earlier versions did not record the solution, so only its result can tell.
    const isGuess = ofSolution.length === 0 && latest.some((row) => solutionOf(row) === undefined && isDecided(row)) && isSameAs(latest)
    const earlier = isGuess ? latest : (ofSolution[0] ?? [])
    if (isGuess) this.#note(latest.filter(isDecided), 'still count: the file or the answer key has changed, but the result has not')
    if (isSameAs(earlier)) {
      for (const row of earlier) row.set('work', first.work)
      this.#count(earlier, all, first)
      return null
    }
    const kept = earlier.filter((row) => isDecided(row) && hasSameResult(row))
    recordReplacement([...latest, ...kept])
    this.#note(
      teachersPointsIn(latest, blocks).filter((row) => !kept.includes(row)),
      'no longer count, since the work or its result has changed',
    )
    return new Map(kept.map((row) => [row.get('block'), row]))
  }

  /**
   * Forgets the hand-ins of these labs that are gone and have neither points nor a remark, and returns their rows. A student without any
   * file keeps them, since the teacher may be marking a folder of other students.
   */
  dropUndecided(handIns: readonly HandInIdentity[], labs: readonly string[]): StoredRow[] {
    const present = new Set(handIns.map(({ student }) => student))
    const isBlank = (row: StoredRow): boolean => row.get('points') === '' && !row.hasRemark
    return this.#goneWork(handIns, labs).flatMap(({ student, lab }) => {
      const all = this.#handInsOf(student, lab)
      const dropped = all.filter((handIn) => handIn.every(isBlank))
      if (!present.has(student) || dropped.length === 0) return []
      this.#rows.set(keyOf(student, lab), all.filter((handIn) => !dropped.includes(handIn)).flat())
      this.notes.push({ student, text: `the rows of ${lab} without points were removed, since no file is taken for it any more` })
      return dropped.flat()
    })
  }

  /** Names the hand-ins of these labs that are gone. A teacher may mark one late file alone, so they still count. */
  warningsOfGone(handIns: readonly HandInIdentity[], labs: readonly string[]): string[] {
    const gone = this.#goneWork(handIns, labs).map(({ student, lab }) => `${student} (${lab})`)
    return gone.length === 0 ? [] : [`no file is taken for this work any more, but it counts until you delete its rows: ${gone.join(', ')}`]
  }

  #goneWork(handIns: readonly HandInIdentity[], labs: readonly string[]): { readonly student: string; readonly lab: string }[] {
    const present = new Set(handIns.map(({ student, lab }) => keyOf(student, lab)))
    return [...this.#rows].flatMap(([key, [row]]) => {
      const isGone = row !== undefined && !present.has(key) && labs.includes(row.get(LAB_COLUMN))
      return isGone ? { student: row.student, lab: row.get(LAB_COLUMN) } : []
    })
  }

  /** Returns the latest first. */
  #handInsOf(student: string, lab: string): HandIn[] {
    const byNumber = Map.groupBy(this.#rows.get(keyOf(student, lab)) ?? [], (row) => Number(row.get('handin')))
    return [...byNumber].sort(([a], [b]) => b - a).map(([, rows]) => rows)
  }

  #count(handIn: HandIn, [latest = []]: readonly HandIn[], { solutionHash, isLate }: Pick<MarkRow, 'solutionHash' | 'isLate'>): void {
    const number = Number(latest[0]?.get('handin')) + Number(handIn !== latest)
    if (handIn !== latest) {
      const blocks = handIn.map((row) => row.get('block'))
      this.#note(teachersPointsIn(latest, blocks), 'no longer count, since the folder has an earlier hand-in again')
      recordReplacement(latest)
    }
    for (const row of handIn) {
      row.set('handin', String(number))
      row.set(LATE_COLUMN, isLate === true ? 'yes' : '')
      const rowCount = markedCellOf(row).rowCount || handIn.length
      if (solutionHash !== undefined) updateMarkedCell(row, { solutionHash, rowCount, replacedPoints: null })
    }
  }

  #note(rows: readonly StoredRow[], what: string): void {
    for (const row of rows)
      this.notes.push({
        student: row.student,
        text: `your points for ${row.get(LAB_COLUMN)}, ${row.get('block')} (${row.get('points')}) ${what}`,
      })
  }
}

/** Returns the rows that the teacher has copied and renamed. `blocks` are those that marking gives a row. */
function copiesIn(handIn: HandIn, blocks: readonly string[]): StoredRow[] {
  return copiedRowCount(handIn) === 0 ? [] : handIn.filter((row) => !blocks.includes(row.get('block')))
}

function teachersPointsIn(handIn: HandIn, blocks: readonly string[]): StoredRow[] {
  return [...new Set([...handIn.filter(isDecided), ...copiesIn(handIn, blocks)])]
}

/** Records the teacher's points in rows that stop counting, so that a later correction of such a row gets a warning. */
function recordReplacement(rows: readonly StoredRow[]): void {
  for (const row of rows.filter(isDecided)) updateMarkedCell(row, { replacedPoints: numberOf(row.get('points')) })
}

function solutionOf(row: StoredRow): string | undefined {
  return markedCellOf(row).solutionHash
}

function keyOf(student: string, lab: string): string {
  return JSON.stringify([student, lab])
}
