/** The row type of the marks table, and helpers that format its text. */

import { escapeControls } from '../util/control-characters.ts'
import { showRawBytes } from '../util/io/raw-paths.ts'

/** The mark for one block of one student: a row of the CSV file. */
export interface MarkRow {
  readonly student: string
  /** The lab's name and title. `markClass` adds them. */
  readonly lab?: string
  readonly title?: string
  /** See `Fingerprinted` and `StudentName`. `markClass` adds these too. */
  readonly solutionHash?: string | undefined
  readonly isLate?: boolean | undefined
  /** The number of rows of this hand-in. */
  readonly rowCount?: number
  /** The name of the `lab todo` block. */
  readonly block: string
  /** Null if the points could not be determined; `result` says why. */
  readonly points: number | null
  readonly of: number
  /** The first failure, with file, line and message. Null for full points. */
  readonly failed: string | null
  /** The student's answer to the question above the block, and whether it was right; empty if there is no question. */
  readonly prediction: string
  /** The first random seed with which the submission ran, or null if it did not run. */
  readonly seed: string | null
  /** `same`: all reliable runs gave these points. `differs`: the runs disagreed. `not marked`: a host problem prevented marking. */
  readonly result: 'same' | 'differs' | 'not marked'
  /** The points under each seed, such as `81: 2, 108: 0`. Empty if nothing ran. */
  readonly runs: string
  /** A hash of the submission and the answer key. A later marking run skips hashes that are already in the table. */
  readonly work: string
  /** The student's hand-in number for this lab, starting at 1. `MarksTable` assigns it, since only the table has the earlier hand-ins. */
  readonly handin?: number
  /** Set if submissions run on a simulated computer. */
  readonly simulated?: true
  /** In the row of a challenge's repair: the number of different repairs that the student tried. */
  readonly tries?: number
  /** In a challenge with a repair: the points if only the first repair that was tried counts. Null if they could not be determined. */
  readonly firstTryPoints?: number | null
  /** The lines of a short run that shows the failure. They may hold raw student text. Not a column of the table. */
  readonly counterexample?: readonly string[]
  /** The command that repeats the failure in the student's own folder, without any path of the marker. Not a column of the table. */
  readonly repeat?: string
  /** True for a stage that a grading platform must not show to students. Not a column of the table. */
  readonly hidden?: boolean
}

export function isSimulated(rows: readonly MarkRow[]): boolean {
  return rows.some(({ simulated }) => simulated)
}

/** A file and a one-based line number. */
export interface SourceLocation {
  readonly file: string
  readonly line: number
}

export function formatSourceLocation({ file, line }: SourceLocation): string {
  return `${file}:${line}`
}

const MAX_CELL_LENGTH = 300

/** Makes untrusted student text safe for a cell or a terminal: one line, bounded length, no control characters. */
export function sanitiseLine(text: string): string {
  const flat = escapeControls(showRawBytes(text).replace(/[\u0000-\u001f\u007f-\u009f\u2028\u2029]+/g, ' ')).trim()
  return flat.length > MAX_CELL_LENGTH ? `${flat.slice(0, MAX_CELL_LENGTH - 1)}…` : flat
}
