/** What marking works with and what it answers. */
import { escapeControls } from '../../machine/control-characters.ts'

/** A block of one student: a line of the CSV file. */
export interface MarkRow {
  readonly student: string
  /** The name of the `lab todo` block. */
  readonly block: string
  /** Null where nobody can say: see `result`. */
  readonly points: number | null
  /** The most points there are for it. */
  readonly of: number
  /** Why not all points: the first failing line, with file, line and text. Null for all points. */
  readonly failed: string | null
  /** What the student ticked above the block, and whether it was right; empty where the key asks nothing. */
  readonly prediction: string
  /** Under which the lab ran first; null if it did not. */
  readonly seed: string | null
  /** `same`: certain, every run that counts gave these points. `differs`: they gave different ones. `not marked`: the machine was in the way. */
  readonly result: 'same' | 'differs' | 'not marked'
  /** The points under each seed: `81: 2, 108: 0`; empty where nothing ran. */
  readonly runs: string
  /** Tells this work, held against this key, from any other: a second marking leaves out what it finds done. */
  readonly work: string
  /** Which hand-in of this student, from 1. Only the table knows the earlier ones, so it gives the number. */
  readonly handin?: number
}

/** A line of a file that a person wrote, from 1. */
export interface Place {
  readonly file: string
  readonly line: number
}

export function placeText({ file, line }: Place): string {
  return `${file}:${line}`
}

const LONGEST = 300

/** One line of bounded length without control characters, for a cell or a terminal: it may hold what a student wrote. */
export function oneLine(text: string): string {
  const flat = escapeControls(text.replace(/[\u0000-\u001f\u007f-\u009f\u2028\u2029]+/g, ' ')).trim()
  return flat.length > LONGEST ? `${flat.slice(0, LONGEST - 1)}…` : flat
}
