/** Where the marks go: rows are written as they come, to standard output or to a file, which a second marking continues. */
import { appendFileSync, readFileSync, statSync } from 'node:fs'
import { messageOf } from '../host/failure.ts'
import type { CsvShape } from '../lab/marking/csv.ts'
import { MarksTable } from '../lab/marking/marks-table.ts'
import type { MarkRow } from '../lab/marking/types.ts'
import { UsageError } from '../lab/usage-error.ts'
import { type Shard, shardText } from '../machine/shard.ts'
import { exit } from '../report/outcome.ts'
import { BadText, decodeText, withBom } from '../util/text-decoding.ts'
import { type Context, line } from './context.ts'
import { writeOutput } from './outputs.ts'

export class MarksFile {
  readonly #context: Context
  /** Null: standard output. */
  readonly #file: string | null
  readonly #table: MarksTable
  /** A pipe takes everything at once, at the end: whoever reads it stops when it is closed. */
  readonly #inSteps: boolean
  /** What the file holds, if nobody else wrote to it. */
  #written = ''
  #problem: string | null = null
  /** There is something to write: rows, or which part of the class this is. */
  #adds = false

  constructor(context: Context, file: string | null, shape: CsvShape, shard?: Shard) {
    const stats = file === null ? undefined : statSync(file, { throwIfNoEntry: false })
    this.#context = context
    this.#file = file
    this.#inSteps = file === null || stats === undefined || stats.isFile()
    const there = file !== null && stats?.isFile() === true ? tableText(file) : ''
    this.#table = new MarksTable(file ?? '-', there, shape)
    if (shard !== undefined && !this.#table.shards.includes(shardText(shard))) {
      this.#table.shards = [...this.#table.shards, shardText(shard)]
      this.#adds = true
    }
    // Excel saves "Unicode text" as UTF-16: rows in UTF-8 behind it would be unreadable, so such a file is written anew.
    this.#written = this.#table.incomplete || (there !== '' && file !== null && readFileSync(file, 'utf8') !== there) ? '' : there
  }

  /** `MarkRow.work` of those who are marked there. */
  get marked(): ReadonlySet<string> {
    return this.#table.marked
  }

  add(rows: readonly MarkRow[]): void {
    this.#adds = true
    const begun = this.#written !== ''
    const text = this.#table.add(rows)
    // The first rows come with the head, and with what stood there.
    if (this.#inSteps && this.#problem === null) this.#put(begun ? text : this.#table.text(), begun)
  }

  /** In the order of the solutions, unless somebody else changed the file meanwhile. Answers an exit code: marks are not lost because a disk is full. */
  finish(students: readonly string[]): number {
    // Everybody was marked before.
    if (!this.#adds && this.marked.size > 0) return exit.passed
    const text = this.#table.text(students)
    if (this.#file === null) {
      if (this.#written === '') this.#context.stdout.write(text)
      return exit.passed
    }
    if (this.#problem === null && text !== this.#written && (!this.#inSteps || this.#isOurs(this.#file))) this.#put(text, false)
    if (this.#problem === null) return exit.passed
    line(this.#context.stderr, `splitbrain: ${this.#file} cannot be written: ${this.#problem}; the marks follow on standard output`)
    this.#context.stdout.write(text)
    return exit.environment
  }

  #isOurs(file: string): boolean {
    return this.#written === '' || readFileSync(file, 'utf8') === this.#written
  }

  #put(text: string, behind: boolean): void {
    try {
      if (this.#file === null) this.#context.stdout.write(text)
      else if (behind) appendFileSync(this.#file, text)
      else writeOutput(this.#file, text)
      this.#written = behind ? this.#written + text : text
    } catch (cause) {
      this.#problem = messageOf(cause)
    }
  }
}

/** With its byte-order mark, which tells a table made for Excel. Throws UsageError for an encoding in which a name could be misread. */
export function tableText(file: string): string {
  try {
    return withBom(decodeText(readFileSync(file), 'refuse'))
  } catch (error) {
    throw error instanceof BadText ? new UsageError(error.in(file)) : error
  }
}
