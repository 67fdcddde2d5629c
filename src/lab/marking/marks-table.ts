/** The table of marks as it stands in a file, which a second marking continues: nothing that is there is lost. */
import { COLUMNS, type CsvShape, cellsOf, headOf, lineOf, plainCell } from './csv.ts'
import { type HandIn, handInsOf, mergeHandIns } from './hand-ins.ts'
import { REQUIRED, readCsv, SHARD_COLUMN } from './read-csv.ts'
import type { MarkRow } from './types.ts'

type Cells = readonly string[]

export class MarksTable {
  readonly shape: CsvShape
  /** A teacher may have added some. */
  #columns: readonly string[]
  #before: readonly Cells[]
  readonly #added: { readonly student: string; readonly cells: Cells }[] = []
  #incomplete: boolean
  #hasSepLine: boolean

  /** `text`: what stands in the file, empty for a new one. Throws UsageError for what is no table of marks. */
  constructor(file: string, text: string, shape: CsvShape) {
    const bare = text.replace(/^\ufeff/, '')
    const table = bare.trim() === '' ? null : readCsv(file, bare)
    const { head = [], rows = [] } = table ?? {}
    this.shape = table === null ? shape : { separator: table.separator, excel: text !== bare }
    this.#hasSepLine = table?.hasSepLine === true
    const missing = COLUMNS.filter((name) => !head.includes(name))
    // A teacher's note behind the last name of the head keeps its place: new columns come after it.
    const width = rows.reduce((most, cells) => Math.max(most, cells.findLastIndex((cell) => cell !== '') + 1), head.length)
    this.#columns = [...Array.from({ length: width }, (_, at) => head[at] ?? ''), ...missing]
    const filled = rows.filter((cells) => cells.some((cell) => cell.trim() !== ''))
    this.#before = filled
    const numbers = new Map(
      [...this.#handIns().values()].flat().flatMap(({ number, rows: own }) => own.map((cells) => [cells, number] as const)),
    )
    this.#before = filled.map((cells) => this.#numbered(cells, numbers.get(cells) ?? 1))
    this.#incomplete = missing.length > 0 || !text.endsWith('\n')
  }

  /** The file has to be written anew before rows can be added: it lacks columns, or an end of line. */
  get incomplete(): boolean {
    return this.#incomplete
  }

  /** The parts of a class that were marked into it, as in `2/5`. */
  get shards(): readonly string[] {
    return this.#columns.flatMap((name) => SHARD_COLUMN.exec(name)?.[1] ?? [])
  }

  /** Before rows are added. A column in which somebody wrote stays. */
  set shards(shards: readonly string[]) {
    const wanted = new Set(shards.map((shard) => `shard ${shard}`))
    const stays = this.#columns.map(
      (name, at) => !SHARD_COLUMN.test(name) || wanted.has(name) || this.#before.some((cells) => (cells[at] ?? '') !== ''),
    )
    const fresh = [...wanted].filter((name) => !this.#columns.includes(name))
    this.#incomplete ||= fresh.length > 0 || stays.includes(false)
    this.#before = this.#before.map((cells) => cells.filter((_, at) => stays[at]))
    this.#columns = [...this.#columns.filter((_, at) => stays[at]), ...fresh]
  }

  /** For a new file, before rows are added: no `sep=` line, and our columns first and in their order, which programs go by. */
  standardise(): void {
    this.#hasSepLine = false
    if (REQUIRED.every((name, at) => this.#columns[at] === name)) return
    const ours = COLUMNS.map((name) => this.#columns.indexOf(name))
    const order = [...ours, ...[...this.#columns.keys()].filter((at) => !ours.includes(at))]
    const arranged = (cells: Cells): Cells => order.map((at) => cells[at] ?? '')
    this.#before = this.#before.map(arranged)
    this.#columns = arranged(this.#columns)
  }

  /** By student. */
  get handInCounts(): ReadonlyMap<string, number> {
    return new Map([...this.#handIns()].map(([student, handIns]) => [student, handIns.length]))
  }

  /** `MarkRow.work` of those who need not be marked again. */
  get marked(): ReadonlySet<string> {
    const works = this.#before.map((cells) => ({ work: this.#cell(cells, 'work'), open: this.#isOpen(cells) }))
    const open = new Set(works.flatMap((one) => (one.open ? [one.work] : [])))
    return new Set(works.flatMap(({ work }) => (work === '' || open.has(work) ? [] : [work])))
  }

  /** A row that a teacher added, such as a total, stays in the table but is no student. */
  get students(): number {
    const marks = this.#before.filter((cells) => this.#cell(cells, 'block') !== '' || this.#cell(cells, 'work') !== '')
    return new Set(marks.map((cells) => this.#cell(cells, 'student'))).size
  }

  /**
   * What stands in another table too, by student. Both may have begun as copies of one table, and a block of one work has one row: ours, unless it is
   * "not marked". Answers the students for whom the other table has other points in such a row.
   */
  take(other: MarksTable): readonly string[] {
    this.#columns = [...this.#columns, ...other.#columns.filter((name) => !this.#columns.includes(name))]
    const ours = this.#handIns()
    const theirs = this.#handIns(other.#before.map((cells) => this.#columns.map((name) => cells[other.#columns.indexOf(name)] ?? '')))
    const differing = new Set<string>()
    const mergeRows = (kept: readonly Cells[], offered: readonly Cells[]): readonly Cells[] => {
      const rows = [...kept]
      for (const cells of offered) {
        const at = rows.findIndex((one) => this.#cell(one, 'block') === this.#cell(cells, 'block'))
        const known = rows[at]
        if (known === undefined) rows.push(cells)
        else if (this.#isOpen(cells)) continue
        else if (this.#isOpen(known))
          rows[at] = cells.map((cell, column) => (COLUMNS.some((name) => name === this.#columns[column]) ? cell : known[column] || cell))
        else if (this.#cell(known, 'points') !== this.#cell(cells, 'points')) differing.add(this.#cell(cells, 'student'))
      }
      return rows
    }
    this.#before = [...new Set([...ours.keys(), ...theirs.keys()])]
      .sort((a, b) => a.localeCompare(b, 'en'))
      .flatMap((student) => mergeHandIns(ours.get(student) ?? [], theirs.get(student) ?? [], mergeRows))
      .flatMap(({ number, rows }) => rows.map((cells) => this.#numbered(cells, number)))
    return [...differing]
  }

  /**
   * Answers what is to be written at the end of the file. Where one block of a student was "not marked", all of them ran again: those that were
   * certain keep their rows, or their points would count twice.
   */
  add(rows: readonly MarkRow[]): string {
    const certain = new Set(this.#before.filter((cells) => !this.#isOpen(cells)).map((cells) => this.#workKeyOf(cells)))
    const from = this.#added.length
    for (const row of rows) {
      const cells = cellsOf(row, this.#columns, this.shape.excel)
      if (!certain.has(this.#workKeyOf(cells)))
        this.#added.push({ student: row.student, cells: this.#numbered(cells, this.#numberFor(cells)) })
    }
    const added = this.#added.slice(from)
    return this.#lines(added.map(({ cells }) => cells))
  }

  /**
   * All of it: first what was there, then what was added, by `students` in their order. A row that said "not marked" goes when there is a newer one of
   * the same student and block.
   */
  text(students: readonly string[] = []): string {
    const place = new Map(students.map((student, at) => [student, at]))
    const added = [...this.#added].sort((a, b) => (place.get(a.student) ?? 0) - (place.get(b.student) ?? 0)).map(({ cells }) => cells)
    const keyOf = (cells: Cells): string => JSON.stringify([this.#cell(cells, 'student'), this.#cell(cells, 'block')])
    const newer = new Set(added.map(keyOf))
    const before = this.#before.filter((cells) => !(this.#isOpen(cells) && newer.has(keyOf(cells))))
    return headOf(this.shape, this.#columns, this.#hasSepLine) + this.#lines([...before, ...added])
  }

  #handIns(rows: readonly Cells[] = this.#before): ReadonlyMap<string, readonly HandIn<Cells>[]> {
    const students = new Map<string, Cells[]>()
    for (const cells of rows) {
      const student = this.#cell(cells, 'student')
      students.set(student, [...(students.get(student) ?? []), cells])
    }
    const factsOf = (cells: Cells) => ({
      work: this.#cell(cells, 'work'),
      block: this.#cell(cells, 'block'),
      handin: this.#cell(cells, 'handin'),
      content: JSON.stringify(REQUIRED.map((name) => this.#cell(cells, name))),
    })
    return new Map([...students].map(([student, own]) => [student, handInsOf(own, factsOf)]))
  }

  /** That of the same work, or the next one of this student. */
  #numberFor(cells: Cells): number {
    const student = this.#cell(cells, 'student')
    const own = [...this.#before, ...this.#added.map((one) => one.cells)].filter((one) => this.#cell(one, 'student') === student)
    const same = own.find((one) => this.#cell(one, 'work') === this.#cell(cells, 'work'))
    const numberOf = (one: Cells): number => Number(this.#cell(one, 'handin'))
    return same !== undefined ? numberOf(same) : Math.max(0, ...own.map(numberOf)) + 1
  }

  #numbered(cells: Cells, handin: number): Cells {
    return this.#columns.map((name, at) => (name === 'handin' ? String(handin) : (cells[at] ?? '')))
  }

  /** A block of one work. */
  #workKeyOf(cells: Cells): string {
    return JSON.stringify([this.#cell(cells, 'work'), this.#cell(cells, 'block')])
  }

  #isOpen(cells: Cells): boolean {
    return this.#cell(cells, 'result') === 'not marked'
  }

  #cell(cells: Cells, column: (typeof COLUMNS)[number]): string {
    const text = plainCell(cells[this.#columns.indexOf(column)] ?? '')
    // A student is named after a file, where blanks count.
    return column === 'student' ? text : text.trim()
  }

  #lines(rows: readonly Cells[]): string {
    return rows
      .map((cells) =>
        lineOf(
          this.#columns.map((_, at) => cells[at] ?? ''),
          this.shape.separator,
        ),
      )
      .join('')
  }
}
