/** In-memory model of the marks CSV. A later marking run extends the table without losing existing rows or columns. */
import type { MarkRow } from '../mark-row.ts'
import { groupHandIns, type HandIn, mergeHandIns } from './hand-ins.ts'
import { CI_SLICE_COLUMN, parseMarksCsv, REQUIRED_COLUMNS } from './reader.ts'
import {
  type CsvDialect,
  extraColumnsOf,
  formatCsvHeader,
  formatCsvLine,
  MARK_COLUMNS,
  markRowCells,
  OWN_COLUMNS,
  SIMULATED_COLUMN,
  unwrapExcelCell,
} from './writer.ts'

type Cells = readonly string[]

export class MarksTable {
  readonly dialect: CsvDialect
  #columns: readonly string[]
  #existingRows: readonly Cells[]
  readonly #added: { readonly student: string; readonly cells: Cells }[] = []
  #needsRewrite: boolean
  #hasSepLine: boolean

  /** Loads the table from the file's contents (`text`, empty for a new file). Throws UsageError if it is not a marks table. */
  constructor(file: string, text: string, dialect: CsvDialect) {
    const withoutBom = text.replace(/^\ufeff/, '')
    const table = withoutBom.trim() === '' ? null : parseMarksCsv(file, withoutBom)
    const { head = [], rows = [] } = table ?? {}
    this.dialect = table === null ? dialect : { separator: table.separator, excel: text !== withoutBom }
    this.#hasSepLine = table?.hasSepLine === true
    const missing = MARK_COLUMNS.filter((name) => !head.includes(name))
    // Cells beyond the last header column (a teacher's notes) keep their position, and new columns go after them.
    const width = rows.reduce((most, cells) => Math.max(most, cells.findLastIndex((cell) => cell !== '') + 1), head.length)
    this.#columns = [...Array.from({ length: width }, (_, at) => head[at] ?? ''), ...missing]
    const filled = rows.filter((cells) => cells.some((cell) => cell.trim() !== ''))
    this.#existingRows = filled
    const numbers = new Map(
      [...this.#handIns().values()].flat().flatMap(({ number, rows: own }) => own.map((cells) => [cells, number] as const)),
    )
    this.#existingRows = filled.map((cells) => this.#withHandInNumber(cells, numbers.get(cells) ?? 1))
    this.#needsRewrite = missing.length > 0 || !text.endsWith('\n')
  }

  /** Whether the file must be rewritten before rows can be appended, because its columns changed or it lacks a final newline. */
  get needsRewrite(): boolean {
    return this.#needsRewrite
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

  get handInCounts(): ReadonlyMap<string, number> {
    return new Map([...this.#handIns()].map(([student, handIns]) => [student, handIns.length]))
  }

  /** The content hashes (`MarkRow.work`) of fully marked submissions. */
  get marked(): ReadonlySet<string> {
    const works = this.#existingRows.map((cells) => ({ work: this.#cell(cells, 'work'), open: this.#isUnmarked(cells) }))
    const open = new Set(works.flatMap((one) => (one.open ? [one.work] : [])))
    return new Set(works.flatMap(({ work }) => (work === '' || open.has(work) ? [] : [work])))
  }

  /** Number of students. Rows that the teacher added, such as a total, are not counted. */
  get students(): number {
    const marks = this.#existingRows.filter((cells) => this.#cell(cells, 'block') !== '' || this.#cell(cells, 'work') !== '')
    return new Set(marks.map((cells) => this.#cell(cells, 'student'))).size
  }

  /** Warns of marks that are not comparable. A row without `work` and `seed` is the teacher's own, such as a total. */
  get warnings(): readonly string[] {
    const marks = [...this.#existingRows, ...this.#added.map(({ cells }) => cells)].filter(
      (cells) => !this.#isUnmarked(cells) && (this.#cell(cells, 'work') !== '' || this.#cell(cells, 'seed') !== ''),
    )
    const versions = new Set(marks.map((cells) => this.#cell(cells, 'splitbrain_version') || 'not recorded'))
    const computers = new Set(marks.map((cells) => this.#cell(cells, SIMULATED_COLUMN)))
    const mixtures = [
      ...(versions.size > 1 ? [`different versions of Splitbrain (column splitbrain_version: ${[...versions].join(', ')})`] : []),
      ...(computers.size > 1 ? [`real processes and a simulated computer (column ${SIMULATED_COLUMN})`] : []),
    ]
    return mixtures.map(
      (mixture) =>
        `the table mixes marks from ${mixture}, so equal work may have different points. Mark the whole class again, into a new file`,
    )
  }

  /**
   * Merges in another table, and returns the students whose points differ between the two. If both tables have a row for a block, this
   * table's row is kept unless it says "not marked".
   */
  merge(other: MarksTable): readonly string[] {
    this.#columns = [...this.#columns, ...other.#columns.filter((name) => !this.#columns.includes(name))]
    const ours = this.#handIns()
    const theirs = this.#handIns(other.#existingRows.map((cells) => this.#columns.map((name) => cells[other.#columns.indexOf(name)] ?? '')))
    const differing = new Set<string>()
    const mergeRows = (kept: readonly Cells[], offered: readonly Cells[]): readonly Cells[] => {
      const rows = [...kept]
      for (const cells of offered) {
        const at = rows.findIndex((one) => this.#cell(one, 'block') === this.#cell(cells, 'block'))
        const current = rows[at]
        if (current === undefined) rows.push(cells)
        else if (this.#isUnmarked(cells)) continue
        else if (this.#isUnmarked(current))
          rows[at] = cells.map((cell, column) =>
            OWN_COLUMNS.some((name) => name === this.#columns[column]) ? cell : current[column] || cell,
          )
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
   * Adds rows and returns the CSV text to append. A partly marked submission is run again in full, so rows for blocks that already have
   * marks are skipped.
   */
  add(rows: readonly MarkRow[]): string {
    const alreadyMarked = new Set(this.#existingRows.filter((cells) => !this.#isUnmarked(cells)).map((cells) => this.#workKeyOf(cells)))
    const from = this.#added.length
    for (const row of rows) {
      const cells = markRowCells(row, this.#columns, this.dialect.excel)
      if (!alreadyMarked.has(this.#workKeyOf(cells)))
        this.#added.push({ student: row.student, cells: this.#withHandInNumber(cells, this.#handInNumberFor(cells)) })
    }
    const added = this.#added.slice(from)
    return this.#formatRows(added.map(({ cells }) => cells))
  }

  /** Formats existing rows, then added ones in the order of `students`. A newer row for the same block replaces a "not marked" row. */
  text(students: readonly string[] = []): string {
    const place = new Map(students.map((student, at) => [student, at]))
    const added = [...this.#added].sort((a, b) => (place.get(a.student) ?? 0) - (place.get(b.student) ?? 0)).map(({ cells }) => cells)
    const keyOf = (cells: Cells): string => JSON.stringify([this.#cell(cells, 'student'), this.#cell(cells, 'block')])
    const newer = new Set(added.map(keyOf))
    const before = this.#existingRows.filter((cells) => !(this.#isUnmarked(cells) && newer.has(keyOf(cells))))
    return formatCsvHeader(this.dialect, this.#columns, this.#hasSepLine) + this.#formatRows([...before, ...added])
  }

  #handIns(rows: readonly Cells[] = this.#existingRows): ReadonlyMap<string, readonly HandIn<Cells>[]> {
    const students = new Map<string, Cells[]>()
    for (const cells of rows) {
      const student = this.#cell(cells, 'student')
      students.set(student, [...(students.get(student) ?? []), cells])
    }
    const fieldsOf = (cells: Cells) => ({
      work: this.#cell(cells, 'work'),
      block: this.#cell(cells, 'block'),
      handin: this.#cell(cells, 'handin'),
      content: JSON.stringify(REQUIRED_COLUMNS.map((name) => this.#cell(cells, name))),
    })
    return new Map([...students].map(([student, own]) => [student, groupHandIns(own, fieldsOf)]))
  }

  /** Returns the hand-in number for a row: that of the hand-in with the same submission hash, or else the student's next number. */
  #handInNumberFor(cells: Cells): number {
    const student = this.#cell(cells, 'student')
    const own = [...this.#existingRows, ...this.#added.map((one) => one.cells)].filter((one) => this.#cell(one, 'student') === student)
    const same = own.find((one) => this.#cell(one, 'work') === this.#cell(cells, 'work'))
    const numberOf = (one: Cells): number => Number(this.#cell(one, 'handin'))
    return same !== undefined ? numberOf(same) : Math.max(0, ...own.map(numberOf)) + 1
  }

  #withHandInNumber(cells: Cells, handin: number): Cells {
    return this.#columns.map((name, at) => (name === 'handin' ? String(handin) : (cells[at] ?? '')))
  }

  #workKeyOf(cells: Cells): string {
    return JSON.stringify([this.#cell(cells, 'work'), this.#cell(cells, 'block')])
  }

  #isUnmarked(cells: Cells): boolean {
    return this.#cell(cells, 'result') === 'not marked'
  }

  #cell(cells: Cells, column: (typeof OWN_COLUMNS)[number]): string {
    const text = unwrapExcelCell(cells[this.#columns.indexOf(column)] ?? '')
    // Trim every cell except the student's name, which comes from a file name where surrounding spaces are significant.
    return column === 'student' ? text : text.trim()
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
