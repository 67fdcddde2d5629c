/** How many cells a text takes, and how to cut it to fit. Cells are counted per code point, as most terminals do. */

import { eastAsianWidth } from 'get-east-asian-width'
import { escapeControls } from '../../machine/control-characters.ts'

/** What stands on the letter before it. Vowel signs that stand beside it (Mc) have a cell of their own. */
const ZERO = /[\p{Mn}\p{Me}\u200b-\u200f]/u

function cellWidth(char: string): number {
  if (char <= '\u02ff') return 1
  // Lines, blocks and braille: pictures are made of them, and none is wide or combines.
  if ((char >= '\u2500' && char <= '\u25fc') || (char >= '\u2800' && char <= '\u28ff')) return 1
  return ZERO.test(char) ? 0 : eastAsianWidth(char.codePointAt(0) ?? 0)
}

export function textWidth(text: string): number {
  if (/^[ -~]*$/.test(text)) return text.length
  let width = 0
  for (const char of text) width += cellWidth(char)
  return width
}

/** The longest head of `text` that fits in `cells`. */
export function cutToWidth(text: string, cells: number): string {
  let width = 0
  let end = 0
  for (const char of text) {
    width += cellWidth(char)
    if (width > cells) return text.slice(0, end)
    end += char.length
  }
  return text
}

/** All of `text` in pieces of at most `cells`, each as long as fits. */
export function chopToWidth(text: string, cells: number): readonly string[] {
  const pieces: string[] = []
  let width = 0
  let from = 0
  let at = 0
  for (const char of text) {
    const more = cellWidth(char)
    if (width + more > cells && at > from) {
      pieces.push(text.slice(from, at))
      from = at
      width = 0
    }
    width += more
    at += char.length
  }
  return [...pieces, text.slice(from)]
}

/** As `cutToWidth`, but a cut is shown by an ellipsis in the last cell. */
export function ellipsize(text: string, cells: number): string {
  if (cells <= 0) return ''
  return textWidth(text) <= cells ? text : `${cutToWidth(text, cells - 1)}…`
}

/** Words broken into rows of at most `cells`; a word that is longer stands alone and may be too wide. */
export function wrapWords(text: string, cells: number): readonly string[] {
  const rows: string[] = []
  for (const word of text.split(' ')) {
    const last = rows.at(-1)
    if (last !== undefined && textWidth(last) + 1 + textWidth(word) <= cells) rows[rows.length - 1] = `${last} ${word}`
    else rows.push(word)
  }
  return rows
}

/**
 * A line as rows of at most `cells`, broken between words, what goes on standing below the second column. Blanks inside a row stay, so that
 * the columns of a table keep their places. A word that is longer than a row is left for the terminal to break.
 */
export function wrapLine(text: string, cells: number): readonly string[] {
  if (textWidth(text) <= cells) return [text]
  const column = textWidth(/^\s*\S+(?: \S+)*\s{2,}/.exec(text)?.[0] ?? '')
  const before = /^\s*/.exec(text)?.[0].length ?? 0
  // A line that begins far in stands below a second column already.
  const indent = ' '.repeat(column > 0 && column <= cells / 2 ? column : before > 4 ? before : before + 2)
  const rows: string[] = []
  let row = ''
  // Without blanks at the end: looking for a word behind each of many would take for ever.
  for (const [word] of text.trimEnd().matchAll(/\s*\S+/g)) {
    if (row.trim() !== '' && textWidth(row) + textWidth(word) > cells) {
      rows.push(row)
      row = indent + word.trimStart()
    } else row += word
  }
  return [...rows, row]
}

/** For a terminal: control characters as escapes, a tab as a space. Line feeds stay. */
export function printable(text: string): string {
  return escapeControls(text).replaceAll('\t', ' ')
}
