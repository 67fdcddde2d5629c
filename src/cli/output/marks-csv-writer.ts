/** Writes students' marks as they arrive, to standard output or a CSV file. An existing file is continued, not replaced. */

import { statSync } from 'node:fs'
import { tableWithHalfRow } from '../../marking/csv/half-row.ts'
import type { MarkingReview } from '../../marking/csv/marking-review.ts'
import { MarksTable } from '../../marking/csv/marks-table.ts'
import { formatForAllPlatforms, formatPlatformTotals, platformGrades } from '../../marking/csv/platform-totals.ts'
import { SEP_LINE } from '../../marking/csv/reader.ts'
import { formatTotalsCsv, type Totals, totalsOf } from '../../marking/csv/totals.ts'
import type { CsvDialect } from '../../marking/csv/writer.ts'
import type { MarkRow } from '../../marking/mark-row.ts'
import type { HandInIdentity, StudentName } from '../../marking/marking-types.ts'
import type { Platform } from '../../marking/submissions/platform-names.ts'
import { attempt } from '../../util/attempt.ts'
import { type CiSlice, formatCiSlice } from '../../util/ci-slice.ts'
import { exit } from '../../util/exit-code-table.ts'
import { readBounded } from '../../util/io/bounded-read.ts'
import { systemReasonOf } from '../../util/io/environment-errors.ts'
import { isStoredFile } from '../../util/io/output-guard.ts'
import { decodeText, TextDecodingError } from '../../util/io/text-decoding.ts'
import { UsageError } from '../../util/usage-error.ts'
import { type CliContext, printLine } from '../context.ts'
import { writeOutput } from './output-files.ts'

export class MarksFile {
  readonly #context: CliContext
  /** The CSV file's path; null means standard output. */
  readonly #file: string | null
  readonly #table: MarksTable
  /**
   * Whether rows are written as they arrive. False for a named pipe, which gets a single write at the end because its reader stops when the
   * pipe is first closed.
   */
  #isIncremental: boolean
  /** The table as far as it has been written; empty if the next write must replace all of it. */
  #written = ''
  /** What the file holds unless another program has changed it; null for a stream, and for a file that does not exist. */
  #expected: string | null
  #writeError: string | null = null
  #hasChanges = false
  readonly #addedWorks = new Set<string>()

  constructor(context: CliContext, file: string | null, dialect: CsvDialect, shard?: CiSlice) {
    const stats = file === null ? undefined : statSync(file, { throwIfNoEntry: false })
    this.#context = context
    this.#file = file
    this.#isIncremental = file === null || stats === undefined || stats.isFile()
    this.#expected = storedTextOf(file)
    const existing = file !== null && stats?.isFile() === true ? readTableText(file) : ''
    this.#table = new MarksTable(file ?? '-', existing, dialect)
    this.#hasChanges = this.#table.hadHalfRow
    if (shard !== undefined && !this.#table.shards.includes(formatCiSlice(shard))) {
      this.#table.shards = [...this.#table.shards, formatCiSlice(shard)]
      this.#hasChanges = true
    }
    // Excel saves "Unicode text" as UTF-16. Appending UTF-8 rows would corrupt such a file, so it is rewritten.
    this.#written = this.#table.needsRewrite || this.#expected !== existing ? '' : existing
  }

  /** Returns the `work` of the hand-ins that the file already has marks for. Call before adding rows. */
  continueWith(handIns: readonly HandInIdentity[], names: readonly StudentName[]): ReadonlySet<string> {
    // A later lab or platform may add a column, and a header on standard output cannot be changed.
    if (this.#file === null && new Set(handIns.map(({ lab, isLate }) => `${lab} ${isLate === undefined}`)).size > 1)
      this.#isIncremental = false
    const before = this.#table.text()
    const marked = this.#table.continueWith(handIns, names)
    if (this.#table.text() !== before) {
      this.#written = ''
      this.#hasChanges = true
    }
    return marked
  }

  totals(labs: readonly string[]): Totals {
    return totalsOf(this.#table.marks, labs)
  }

  /** Returns the text of the file of totals, in the form that `platform` imports if there is one. */
  formatTotals(labs: readonly string[], platform: Platform | undefined): { readonly text: string; readonly warnings: readonly string[] } {
    if (platform === undefined) return { text: formatTotalsCsv(this.totals(labs), this.#table.dialect), warnings: [] }
    const { grades, warnings } = platformGrades(this.#table.marks, labs, this.#table.namesInFolder, platform)
    return { text: formatPlatformTotals(grades, platform), warnings }
  }

  /** Returns the totals of the whole table in each form, as versions up to 0.7.0 wrote them. */
  formatAllTotals(): readonly string[] {
    const totals = this.totals([])
    return [formatTotalsCsv(totals, this.#table.dialect), ...formatForAllPlatforms(totals.students)]
  }

  hasPointsFor({ work, block }: MarkRow): boolean {
    return this.#table.hasPoints(work, block)
  }

  get warnings(): readonly string[] {
    return this.#table.warnings
  }

  /** Call before `finish`. */
  dropUndecided(wholeLabs: readonly string[]): void {
    if (this.#table.dropUndecided(wholeLabs)) this.#hasChanges = true
  }

  review(wholeLabs: readonly string[]): MarkingReview {
    return this.#table.review(wholeLabs)
  }

  add(rows: readonly MarkRow[]): void {
    this.#hasChanges = true
    for (const { work } of rows) this.#addedWorks.add(work)
    const hasNewHeader = this.#table.addColumnsFor(rows)
    const { edits } = this.#table
    const text = this.#table.add(rows)
    const canAppend = this.#written !== '' && !hasNewHeader && this.#table.edits === edits
    // Append the new rows. If the header has not been written yet, or has changed, write the whole table instead.
    if (this.#isIncremental && this.#writeError === null) this.#write(canAppend ? text : this.#table.text(), canAppend)
  }

  /**
   * Rewrites the file with its rows in submission order, unless another program has changed it. If the file cannot be written, prints the
   * marks to standard output. Returns an exit code.
   */
  finish(students: readonly string[]): number {
    if (!this.#hasChanges && this.#table.marked.size > 0) return exit.passed
    const text = this.#table.text(students)
    if (this.#file === null) {
      if (this.#written === '') this.#context.stdout.write(text)
      return exit.passed
    }
    if (this.#writeError === null && !this.#isComplete(text)) this.#write(text, false)
    if (this.#writeError === null) return exit.passed
    printLine(this.#context.stderr, `splitbrain: ${this.#file} cannot be written: ${this.#writeError}; the marks follow on standard output`)
    this.#context.stdout.write(text)
    return exit.environment
  }

  /** A table that someone has edited keeps its order. It is complete unless an older copy was saved over the rows of this run. */
  #isComplete(text: string): boolean {
    const current = storedTextOf(this.#file)
    if (current === null || this.#written === '') return false
    if (current === this.#expected) return text === this.#written
    return [...this.#addedWorks].every((work) => current.includes(work) || !this.#written.includes(work))
  }

  #write(text: string, append: boolean): void {
    try {
      if (this.#file === null) this.#context.stdout.write(text)
      else this.#store(this.#file, text, append)
      this.#written = append ? this.#written + text : text
      this.#expected = this.#written
    } catch (cause) {
      this.#writeError = systemReasonOf(cause)
    }
  }

  /** Rows are also added to a table that someone has edited meanwhile, if it has the same columns. Such a table is never replaced. */
  #store(file: string, text: string, append: boolean): void {
    const current = storedTextOf(file)
    const takesRows = append && current?.endsWith('\n') === true && headerOf(current) === headerOf(this.#written)
    const base = takesRows ? current : this.#expected
    const content = append ? Buffer.concat([takesRows ? readBounded(file) : Buffer.from(this.#written), Buffer.from(text)]) : text
    const confirm = (): void => {
      if (![base, null].includes(storedTextOf(file))) throw new Error('another program has changed it')
    }
    writeOutput(file, content, { confirm })
  }
}

function storedTextOf(file: string | null): string | null {
  return file !== null && isStoredFile(file) ? readBounded(file).toString() : null
}

function headerOf(table: string): string | undefined {
  return table.replace(SEP_LINE, '').split(/\r?\n/, 1)[0]
}

/** Reads a CSV file and keeps its byte-order mark, which identifies a table made for Excel. Throws UsageError for an ambiguous encoding. */
export function readTableText(file: string): string {
  const bytes = readTableBytes(file)
  try {
    return decodeText(bytes, { ignoreBOM: true })
  } catch (error) {
    // A half row may end inside a character, which a streaming decoder holds back.
    const text = attempt(() => new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes, { stream: true }))
    if (text !== undefined && tableWithHalfRow(file, `${text.replace(/^\ufeff/, '')}?`) !== null) return text
    throw error instanceof TextDecodingError ? new UsageError(error.in(file)) : error
  }
}

function readTableBytes(file: string): Buffer {
  try {
    return readBounded(file)
  } catch (error) {
    throw error instanceof TextDecodingError ? new UsageError(error.in(file)) : error
  }
}

/** Returns the CSV separator that spreadsheets expect in the user's locale: a semicolon where the decimal mark is a comma. */
export function localeCsvSeparator(env: Readonly<Record<string, string | undefined>>): ',' | ';' {
  const locale = [env.LC_ALL, env.LC_NUMERIC, env.LANG].find((name) => name !== undefined && name !== '') ?? ''
  const language = locale.replace(/[.@].*$/, '').replace('_', '-')
  try {
    return new Intl.NumberFormat(language).format(1.5).includes(',') ? ';' : ','
  } catch {
    // `Intl` rejects locale names such as C and POSIX.
    return ','
  }
}
