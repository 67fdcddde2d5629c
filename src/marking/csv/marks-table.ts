/** In-memory model of the marks CSV. A later marking run extends the table without losing existing rows or columns. */

import { type MarkRow, sanitiseLine } from '../mark-row.ts'
import type { HandInIdentity, StudentName } from '../marking-types.ts'
import { doubtsAbout } from './doubtful-marks.ts'
import { tableWithHalfRow } from './half-row.ts'
import { HandInHistory } from './hand-in-history.ts'
import { groupHandIns, type HandIn, mergeHandIns } from './hand-ins.ts'
import { type MarkingReview, reviewTotals, teachersRowWarnings } from './marking-review.ts'
import { mixtureWarnings } from './mixture-warnings.ts'
import { CI_SLICE_COLUMN, parseMarksCsv, REQUIRED_COLUMNS } from './reader.ts'
import { followRenamedLabs } from './renamed-labs.ts'
import { markedCellOf, type StoredRow } from './stored-row.ts'
import { type Identities, identifyStudents, namesakeWarnings } from './student-identity.ts'
import type { StoredMark } from './totals.ts'
import { totalsOf } from './totals.ts'
import {
  type CsvDialect,
  extraColumnsOf,
  formatCsvHeader,
  formatCsvLine,
  LAB_COLUMN,
  LATE_COLUMN,
  MARK_COLUMNS,
  markRowCells,
  OWN_COLUMNS,
  type OwnColumn,
  STUDENT_COLUMN,
  textCell,
  textOfCell,
} from './writer.ts'

type Cells = readonly string[]

const SUM_ROW = /^\s*(?:sum|total|average|mean)?\s*$/i

/** What the table knows of the marking that continues it. */
interface MarkingRun extends Identities {
  readonly handIns: readonly HandInIdentity[]
  /** The names in the folder, without the teacher's aliases. */
  readonly names: readonly StudentName[]
  /** The students who have a file in the folder. */
  readonly present: ReadonlySet<string>
  readonly earlierMarks: readonly StoredMark[]
  readonly history: HandInHistory
}

export class MarksTable {
  readonly dialect: CsvDialect
  #columns: readonly string[]
  #existingRows: Cells[]
  readonly #added: { readonly student: string; readonly cells: Cells }[] = []
  /** By `MarkRow.work`: the name and the fingerprint that the table has for that submission, if they are the earlier ones. */
  readonly #earlier = new Map<string, Pick<MarkRow, 'student' | 'work'>>()
  #needsRewrite: boolean
  #hasSepLine: boolean
  #edits = 0
  /** The students in whose row this file, or a merged one, was cut off. Such a row is left out, so its hand-in is marked again. */
  readonly #cutStudents: string[] = []
  /** A half row that is so short that the teacher may have typed it. It stays, until a new row begins with the same text. */
  #stub: Cells | null = null
  #run: MarkingRun | null = null

  /** Loads the table from the file's contents (`text`, empty for a new file). Throws UsageError if it is not a marks table. */
  constructor(file: string, text: string, dialect: CsvDialect) {
    const withoutBom = text.replace(/^\ufeff/, '')
    const cutTable = tableWithHalfRow(file, withoutBom)
    const table = withoutBom.trim() === '' ? null : (cutTable ?? parseMarksCsv(file, withoutBom))
    const { head = [], rows = [] } = table ?? {}
    this.dialect = table === null ? dialect : { separator: table.separator, excel: text !== withoutBom }
    this.#hasSepLine = table?.hasSepLine === true
    const missing = MARK_COLUMNS.filter((name) => !head.includes(name))
    // Cells beyond the last header column (a teacher's notes) keep their position, and new columns go after them.
    const width = rows.reduce((most, cells) => Math.max(most, cells.findLastIndex((cell) => cell !== '') + 1), head.length)
    this.#columns = [...Array.from({ length: width }, (_, at) => head[at] ?? ''), ...missing]
    this.#existingRows = rows.filter((cells) => cells.some((cell) => cell.trim() !== ''))
    const last = cutTable?.rows.at(-1)
    if (last !== undefined && this.#isTeachers(last)) this.#stub = last
    else if (last !== undefined) {
      this.#cutStudents.push(this.#cell(last, 'student'))
      this.#existingRows.pop()
    }
    this.#numberHandIns()
    this.#needsRewrite = missing.length > 0 || !text.endsWith('\n')
  }

  /** Whether the file must be rewritten before rows can be appended, because its columns or cells changed, or it lacks a final newline. */
  get needsRewrite(): boolean {
    return this.#needsRewrite
  }

  get hadHalfRow(): boolean {
    return this.#cutStudents.length > 0
  }

  /** Grows with each change of a cell. */
  get edits(): number {
    return this.#edits
  }

  /** Which shares of the student submissions this table covers, as given to `--shard`, such as `2/5`. */
  get shards(): readonly string[] {
    return this.#columns.flatMap((name) => CI_SLICE_COLUMN.exec(name)?.[1] ?? [])
  }

  /**
   * Records which shares of the submissions (`--shard`) the table covers, as one empty column each. Call before adding rows. The column of
   * any other shard is removed, unless it has content.
   */
  set shards(shards: readonly string[]) {
    const wanted = new Set(shards.map((shard) => `shard ${shard}`))
    const keepColumn = this.#columns.map(
      (name, at) => !CI_SLICE_COLUMN.test(name) || wanted.has(name) || this.#existingRows.some((cells) => (cells[at] ?? '') !== ''),
    )
    const fresh = [...wanted].filter((name) => !this.#columns.includes(name))
    this.#needsRewrite ||= fresh.length > 0 || keepColumn.includes(false)
    this.#existingRows = this.#existingRows.map((cells) => cells.filter((_, at) => keepColumn[at]))
    this.#columns = [...this.#columns.filter((_, at) => keepColumn[at]), ...fresh]
  }

  /**
   * Drops Excel's `sep=` line and puts the standard columns first, in the order that scripts expect. Call before adding rows to a new file.
   */
  standardise(): void {
    this.#hasSepLine = false
    if (REQUIRED_COLUMNS.every((name, at) => this.#columns[at] === name)) return
    const ours = MARK_COLUMNS.map((name) => this.#columns.indexOf(name))
    const order = [...ours, ...[...this.#columns.keys()].filter((at) => !ours.includes(at))]
    const arranged = (cells: Cells): Cells => order.map((at) => cells[at] ?? '')
    this.#existingRows = this.#existingRows.map(arranged)
    this.#columns = arranged(this.#columns)
  }

  /** By the student's name, followed by the lab's if the rows have one. */
  get handInCounts(): ReadonlyMap<string, number> {
    return new Map([...this.#handIns()].map(([student, handIns]) => [student, handIns.length]))
  }

  /** The content hashes (`MarkRow.work`) of fully marked submissions. */
  get marked(): ReadonlySet<string> {
    const works = this.#existingRows.map((cells) => ({ work: this.#cell(cells, 'work'), open: this.#isUnmarked(cells) }))
    const open = new Set(works.flatMap((one) => (one.open ? [one.work] : [])))
    for (const [work, rows] of Map.groupBy(this.#storedRows(), (row) => row.get('work')))
      if (rows.some((row) => markedCellOf(row).rowCount > rows.length)) open.add(work)
    return new Set(works.flatMap(({ work }) => (work === '' || open.has(work) ? [] : [work])))
  }

  /** Number of students. Rows that the teacher added, such as a total, are not counted. */
  get students(): number {
    const marks = this.#existingRows.filter((cells) => this.#cell(cells, 'block') !== '' || this.#cell(cells, 'work') !== '')
    return new Set(marks.map((cells) => this.#studentOf(cells))).size
  }

  /** Warns of marks that are not comparable, and of a half row that no new row has replaced. */
  get warnings(): readonly string[] {
    const marks = this.#rows().filter((cells) => !this.#isUnmarked(cells) && !this.#isTeachers(cells))
    const mixtures = mixtureWarnings(marks.map((cells) => (column) => this.#cell(cells, column)))
    const lacking = this.#cutStudents.filter((student) => !this.#added.some(({ cells }) => this.#cell(cells, 'student') === student))
    const advice = "which is left out. Mark that student's work again"
    return [...mixtures, ...lacking.map((student) => `a table ended in half a row of ${sanitiseLine(student)}, ${advice}`)]
  }

  /** The students of this run as the folder names them, by their name in the table. */
  get namesInFolder(): ReadonlyMap<string, readonly StudentName[]> {
    return Map.groupBy(this.#run?.names ?? [], (name) => this.#withAlias(name).student)
  }

  /** The rows that count towards a total. A row of the teacher's counts only if it names a lab, since it may be a total itself. */
  get marks(): readonly StoredMark[] {
    return this.#rows()
      .filter((cells) => !this.#isTeachers(cells) || (this.#cell(cells, LAB_COLUMN) !== '' && !SUM_ROW.test(this.#studentOf(cells))))
      .map((cells) => ({
        student: this.#studentOf(cells),
        lab: this.#cell(cells, LAB_COLUMN),
        block: this.#cell(cells, 'block'),
        points: this.#cell(cells, 'points'),
        isLate: this.#cell(cells, LATE_COLUMN) !== '',
        handIn: this.#isTeachers(cells) ? null : { number: Number(this.#cell(cells, 'handin')), work: this.#cell(cells, 'work') },
      }))
  }

  /**
   * Recognises the rows of versions up to 0.5.0, which name no lab and may have an earlier name for the student. They get the missing facts
   * in new columns, and keep all their cells. Returns the `work` of the hand-ins that are fully marked. Call before adding rows.
   */
  continueWith(handIns: readonly HandInIdentity[], names: readonly StudentName[]): ReadonlySet<string> {
    const students = new Map([...names, ...handIns].map(({ earlierName, student }) => [earlierName, student]))
    const byEarlierWork = new Map(handIns.map((handIn) => [handIn.earlierWork, handIn]))
    this.#existingRows = this.#existingRows.map((cells) => {
      if (this.#cell(cells, LAB_COLUMN) !== '') return cells
      const name = this.#cell(cells, 'student')
      const student = this.#cell(cells, STUDENT_COLUMN) || (students.get(name) ?? name)
      const handIn = byEarlierWork.get(this.#cell(cells, 'work'))
      const labelled = handIn?.student === student ? this.#withCell(cells, LAB_COLUMN, handIn.lab) : cells
      return student === name ? labelled : this.#withCell(labelled, STUDENT_COLUMN, student)
    })
    this.#beginRun(handIns, names)
    const rowsByStudent = Map.groupBy(this.#existingRows, (cells) => this.#studentOf(cells))
    for (const { student, earlierName, work, earlierWork } of handIns) {
      const own = rowsByStudent.get(student) ?? []
      const has = (column: OwnColumn, text: string): boolean => own.some((cells) => this.#cell(cells, column) === text)
      if (has('student', earlierName))
        this.#earlier.set(work, { student: earlierName, work: has('work', earlierWork) ? earlierWork : work })
    }
    const { marked } = this
    return new Set(handIns.map(({ work }) => work).filter((work) => marked.has(this.#earlier.get(work)?.work ?? work)))
  }

  #beginRun(given: readonly HandInIdentity[], names: readonly StudentName[]): void {
    const present = new Set([...names, ...given].map(({ student }) => student))
    const ofLabs = followRenamedLabs(this.#storedRows(), given)
    const identities = identifyStudents(this.#storedRows(), given, present)
    // Two names that have become one may each have had a first hand-in.
    if (identities.warnings.length > 0) this.#numberHandIns()
    const handIns = given.map((handIn) => this.#withAlias(handIn, identities))
    const warnings = [...ofLabs, ...identities.warnings]
    const history = new HandInHistory(this.#storedRows())
    this.#run = { ...identities, warnings, handIns, names: given, present, earlierMarks: this.marks, history }
    for (const handIn of handIns) history.resume(handIn)
  }

  /** Removes the rows that nobody has decided and whose file is gone, and returns whether there were any. See `review` for `wholeLabs`. */
  dropUndecided(wholeLabs: readonly string[]): boolean {
    const keyOf = (row: StoredRow): string => JSON.stringify([row.student, row.get(LAB_COLUMN), row.get('handin'), row.get('work')])
    const dropped = new Set(this.#run?.history.dropUndecided(this.#run.handIns, wholeLabs).map(keyOf))
    const stays = this.#storedRows().map((row) => row.isTeachers || !dropped.has(keyOf(row)))
    this.#existingRows = this.#existingRows.filter((_, at) => stays[at])
    return dropped.size > 0
  }

  /** Call after the last row. `wholeLabs` are those for which the run has seen the work of the whole class. */
  review(wholeLabs: readonly string[]): MarkingReview {
    if (this.#run === null) return { changes: [], warnings: [] }
    const { handIns, present, earlierMarks, history } = this.#run
    const { marks } = this
    const totals = totalsOf(marks, [])
    const { changes, warnings } = reviewTotals(totalsOf(earlierMarks, []), totals, history.notes)
    const students = new Set(marks.flatMap(({ student, handIn }) => (handIn === null ? [] : student)))
    const ofTable = [
      ...namesakeWarnings(totals, present),
      ...teachersRowWarnings(this.#storedRows(), students),
      ...doubtsAbout(this.#storedRows([...this.#rows()]), wholeLabs),
    ]
    return { changes, warnings: [...this.#run.warnings, ...ofTable, ...history.warningsOfGone(handIns, wholeLabs), ...warnings] }
  }

  #withAlias<Named extends { readonly student: string }>(named: Named, identities: Identities | null = this.#run): Named {
    return { ...named, student: identities?.aliases.get(named.student) ?? named.student }
  }

  #storedRows(rows = this.#existingRows): StoredRow[] {
    return rows.map((cells, at) => ({
      get: (column) => this.#cell(rows[at] ?? [], column),
      set: (column, text) => void rows.splice(at, 1, this.#withCell(rows[at] ?? [], column, text)),
      student: this.#studentOf(cells),
      isTeachers: this.#isTeachers(cells),
      hasRemark: cells.some((cell, column) => cell.trim() !== '' && !OWN_COLUMNS.some((own) => own === this.#columns[column])),
    }))
  }

  /** The teacher's own rows take no number from a hand-in. */
  #numberHandIns(): void {
    const handIns = [...this.#handIns(this.#existingRows.filter((cells) => !this.#isTeachers(cells))).values()].flat()
    const numbers = new Map(handIns.flatMap(({ number, rows }) => rows.map((cells) => [cells, number] as const)))
    this.#existingRows = this.#existingRows.map((cells) => this.#withHandInNumber(cells, numbers.get(cells) ?? 1))
  }

  /**
   * Merges in another table, and returns the students whose points differ between the two. If both tables have a row for a block, this
   * table's row is kept unless it says "not marked".
   */
  merge(other: MarksTable): readonly string[] {
    this.#cutStudents.push(...other.#cutStudents)
    this.#columns = [...this.#columns, ...other.#columns.filter((name) => !this.#columns.includes(name))]
    const offeredRows = other.#existingRows.map((cells) => this.#columns.map((name) => cells[other.#columns.indexOf(name)] ?? ''))
    // One table may know the lab and the student of a hand-in that the other has from an earlier version.
    const named = [...this.#existingRows, ...offeredRows].filter((cells) => this.#cell(cells, LAB_COLUMN) !== '')
    const byWork = new Map(named.map((cells) => [this.#cell(cells, 'work'), cells]))
    byWork.delete('')
    const withNames = (cells: Cells): Cells => {
      const known = byWork.get(this.#cell(cells, 'work')) ?? []
      return this.#columns.map((name, at) => cells[at] || (name === LAB_COLUMN || name === STUDENT_COLUMN ? (known[at] ?? '') : ''))
    }
    const ours = this.#handIns(this.#existingRows.map(withNames))
    const theirs = this.#handIns(offeredRows.map(withNames))
    const differing = new Set<string>()
    const mergeRows = (kept: readonly Cells[], offered: readonly Cells[]): readonly Cells[] => {
      const rows = [...kept]
      for (const cells of offered) {
        const at = rows.findIndex((one) => this.#cell(one, 'block') === this.#cell(cells, 'block'))
        const current = rows[at]
        if (current === undefined) rows.push(cells)
        else if (this.#isUnmarked(cells)) continue
        else if (this.#isUnmarked(current)) rows[at] = this.#withTeachersCells(cells, current)
        else if (this.#cell(current, 'points') !== this.#cell(cells, 'points')) differing.add(this.#cell(cells, 'student'))
      }
      return rows
    }
    this.#existingRows = [...new Set([...ours.keys(), ...theirs.keys()])]
      .sort((a, b) => a.localeCompare(b, 'en'))
      .flatMap((student) => mergeHandIns(ours.get(student) ?? [], theirs.get(student) ?? [], mergeRows))
      .flatMap(({ number, rows }) => rows.map((cells) => this.#withHandInNumber(cells, number)))
    return [...differing]
  }

  /** Appends the columns that these rows need and the table lacks. Returns whether it did, in which case the header has changed. */
  addColumnsFor(rows: readonly MarkRow[]): boolean {
    const missing = [...new Set(rows.flatMap(extraColumnsOf))].filter((name) => !this.#columns.includes(name))
    this.#columns = [...this.#columns, ...missing]
    return missing.length > 0
  }

  /**
   * Adds the rows of one hand-in, and returns the CSV text to append. A partly marked submission is run again in full, so rows for blocks that already have
   * marks are skipped.
   */
  add(marks: readonly MarkRow[]): string {
    const rows = marks.map((row) => this.#withAlias(row))
    const decisions =
      this.#run === null
        ? new Map()
        : this.#run.history.adopt(rows.map((row) => ({ ...row, work: this.#earlier.get(row.work)?.work ?? row.work })))
    if (decisions === null) return ''
    const alreadyMarked = new Set(this.#existingRows.filter((cells) => !this.#isUnmarked(cells)).map((cells) => this.#workKeyOf(cells)))
    const from = this.#added.length
    const blocks = rows.map(({ block }) => block)
    for (const row of rows) {
      const stored = { ...row, ...this.#earlier.get(row.work) }
      const decided = decisions.get(row.block)?.get('points')
      const marked = markRowCells(stored, this.#columns, this.dialect.excel)
      const plain = decided === undefined ? marked : marked.with(this.#columns.indexOf('points'), decided)
      const cells = stored.student === row.student ? plain : this.#withCell(plain, STUDENT_COLUMN, row.student)
      this.#dropStubOf(cells)
      if (!alreadyMarked.has(this.#workKeyOf(cells)))
        this.#added.push({ student: row.student, cells: this.#withHandInNumber(cells, this.#handInNumberFor(cells, blocks)) })
    }
    const added = this.#added.slice(from)
    return this.#formatRows(added.map(({ cells }) => cells))
  }

  #dropStubOf(row: Cells): void {
    const stub = this.#stub
    if (stub === null || !row.join('\0').startsWith(stub.join('\0'))) return
    const at = this.#existingRows.findLastIndex((cells) => this.#isTeachers(cells) && stub.every((cell, column) => cell === cells[column]))
    this.#existingRows = this.#existingRows.filter((_, other) => other !== at)
    this.#stub = null
    this.#edits++
  }

  hasPoints(work: string, block: string): boolean {
    const matches = (cells: Cells): boolean =>
      this.#cell(cells, 'work') === work && this.#cell(cells, 'block') === block && this.#cell(cells, 'points') !== ''
    return this.#existingRows.some(matches) || this.#added.some(({ cells }) => matches(cells))
  }

  /** Formats existing rows, then added ones in the order of `students`. */
  text(students: readonly string[] = []): string {
    return formatCsvHeader(this.dialect, this.#columns, this.#hasSepLine) + this.#formatRows(this.#rows(students))
  }

  /** A newer row for the same block replaces a "not marked" row, and takes over the teacher's cells. */
  #rows(students: readonly string[] = []): readonly Cells[] {
    const place = new Map(students.map((student, at) => [student, at]))
    const added = [...this.#added].sort((a, b) => (place.get(a.student) ?? 0) - (place.get(b.student) ?? 0)).map(({ cells }) => cells)
    const keyOf = (cells: Cells): string =>
      JSON.stringify([this.#studentOf(cells), this.#cell(cells, LAB_COLUMN), this.#cell(cells, 'block')])
    const newer = new Set(added.map(keyOf))
    const isReplaced = (cells: Cells): boolean => this.#isUnmarked(cells) && newer.has(keyOf(cells))
    const replaced = new Map(this.#existingRows.filter(isReplaced).map((cells) => [keyOf(cells), cells]))
    return [
      ...this.#existingRows.filter((cells) => !isReplaced(cells)),
      ...added.map((cells) => this.#withTeachersCells(cells, replaced.get(keyOf(cells)) ?? [])),
    ]
  }

  #handIns(rows: readonly Cells[] = this.#existingRows): ReadonlyMap<string, readonly HandIn<Cells>[]> {
    const students = Map.groupBy(rows, (cells) => {
      const lab = this.#cell(cells, LAB_COLUMN)
      return lab === '' ? this.#cell(cells, 'student') : `${this.#studentOf(cells)} (${lab})`
    })
    const fieldsOf = (cells: Cells) => ({
      work: this.#cell(cells, 'work'),
      block: this.#cell(cells, 'block'),
      handin: this.#cell(cells, 'handin'),
      content: JSON.stringify(REQUIRED_COLUMNS.map((name) => this.#cell(cells, name))),
    })
    return new Map([...students].map(([student, own]) => [student, groupHandIns(own, fieldsOf)]))
  }

  /**
   * Returns the hand-in number for a row: that of the hand-in with the same submission hash, or else the student's next number in this lab.
   * A row that names no lab is taken to be of this one if it has one of its blocks.
   */
  #handInNumberFor(cells: Cells, blocks: readonly string[]): number {
    const [student, lab] = [this.#studentOf(cells), this.#cell(cells, LAB_COLUMN)]
    const isOfLab = (one: Cells): boolean =>
      this.#cell(one, LAB_COLUMN) === lab || (this.#cell(one, LAB_COLUMN) === '' && blocks.includes(this.#cell(one, 'block')))
    const own = [...this.#existingRows, ...this.#added.map((one) => one.cells)].filter(
      (one) => this.#studentOf(one) === student && isOfLab(one),
    )
    const same = own.find((one) => this.#cell(one, 'work') === this.#cell(cells, 'work'))
    const numberOf = (one: Cells): number => Number(this.#cell(one, 'handin'))
    return same !== undefined ? numberOf(same) : Math.max(0, ...own.map(numberOf)) + 1
  }

  #withHandInNumber(cells: Cells, handin: number): Cells {
    return this.#columns.map((name, at) => (name === 'handin' ? String(handin) : (cells[at] ?? '')))
  }

  /** Adds the column if the table lacks it. */
  #withCell(cells: Cells, column: OwnColumn, text: string): Cells {
    if (this.#cell(cells, column) === text) return cells
    if (!this.#columns.includes(column)) this.#columns = [...this.#columns, column]
    this.#needsRewrite = true
    this.#edits++
    return this.#columns.map((name, at) =>
      name === column ? textCell(text, this.dialect.excel && column !== 'handin') : (cells[at] ?? ''),
    )
  }

  #withTeachersCells(cells: Cells, replaced: Cells): Cells {
    return this.#columns.map((name, at) => (OWN_COLUMNS.some((own) => own === name) ? cells[at] : replaced[at] || cells[at]) ?? '')
  }

  #studentOf(cells: Cells): string {
    return this.#cell(cells, STUDENT_COLUMN) || this.#cell(cells, 'student')
  }

  /** Whether the teacher has added the row, such as a bonus or a total. */
  #isTeachers(cells: Cells): boolean {
    return this.#cell(cells, 'work') === '' && (this.#cell(cells, 'seed') === '' || this.#cell(cells, 'block') === '')
  }

  #workKeyOf(cells: Cells): string {
    return JSON.stringify([this.#cell(cells, 'work'), this.#cell(cells, 'block')])
  }

  /** A row is decided once the teacher has written its points. */
  #isUnmarked(cells: Cells): boolean {
    return this.#cell(cells, 'result') === 'not marked' && this.#cell(cells, 'points') === ''
  }

  #cell(cells: Cells, column: OwnColumn): string {
    const text = textOfCell(cells[this.#columns.indexOf(column)] ?? '')
    // Trim every cell except the student's name, which comes from a file name where surrounding spaces are significant.
    return column === 'student' || column === STUDENT_COLUMN ? text : text.trim()
  }

  #formatRows(rows: readonly Cells[]): string {
    return rows
      .map((cells) =>
        formatCsvLine(
          this.#columns.map((_, at) => cells[at] ?? ''),
          this.dialect.separator,
        ),
      )
      .join('')
  }
}
