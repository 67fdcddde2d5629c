/** Writes a section of a bug report as Markdown: whole for the report's folder, or within bounds for the report. */

import { codeBlock } from './report-text.ts'

/** With 150 lines, this keeps a report below the 65,536 characters that GitHub takes for an issue. */
export const MAX_LINE_CHARACTERS = 320
const KEPT_END_CHARACTERS = 120

export interface Section {
  readonly heading?: string
  /** Our own words, in one line. */
  readonly about?: string
  /** What others wrote, already masked. It stands in a code block, and without it there is no section. */
  readonly lines: readonly string[]
  readonly language?: string
  /** Set if the last lines matter as much as the first, as those of a proof do. */
  readonly keepsEnd?: boolean
}

/** Returns the lines of the section, of which the last is empty. With `maxLines`, its block has no more lines, and none too wide. */
export function render({ heading, about, lines, language, keepsEnd }: Section, maxLines?: number): string[] {
  if (lines.length === 0) return []
  const shown = maxLines === undefined ? lines : shortened(lines, maxLines, keepsEnd === true).map(clipped)
  const paragraphs = [heading && `## ${heading}`, about, codeBlock(shown.join('\n'), language)]
  return paragraphs.flatMap((text) => (text === undefined ? [] : [...text.split('\n'), '']))
}

function shortened(lines: readonly string[], maxLines: number, keepsEnd: boolean): readonly string[] {
  if (lines.length <= maxLines) return lines
  const leftOut = lines.length - maxLines + 1
  return lines.toSpliced(keepsEnd ? Math.floor(maxLines / 2) : maxLines - 1, leftOut, `… ${leftOut} more lines`)
}

/** Cuts out the middle, since a line of a log often has its ids there, and says at its end what happened. */
function clipped(line: string): string {
  if (line.length <= MAX_LINE_CHARACTERS) return line
  const ends = `${line.slice(0, MAX_LINE_CHARACTERS - KEPT_END_CHARACTERS - 1)}…${line.slice(-KEPT_END_CHARACTERS)}`
  return ends.replace(/\p{Surrogate}/gu, '')
}

/** Joins the parts into as few lines as the width allows. */
export function filledLines(parts: readonly string[], width = MAX_LINE_CHARACTERS, separator = ' '): string[] {
  const lines: string[] = []
  for (const part of parts) {
    const last = lines.at(-1)
    if (last !== undefined && last.length + separator.length + part.length <= width) lines[lines.length - 1] = last + separator + part
    else lines.push(part)
  }
  return lines
}
