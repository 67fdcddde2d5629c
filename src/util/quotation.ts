/**
 * Marks the words of another program inside one of our sentences, as in `a1 answers 500 (‹out of memory›)`. They may hold secrets, so a
 * file for sharing leaves them out. The marks are those of CockroachDB's redactable logs.
 */

/** Stands for what is left out. */
export const OMITTED = '‹…›'

const MARKS = /[‹›]/g
/** A quotation also lacks its first or its last mark if a sentence has been cut. */
const QUOTATION = /‹[^›\n]*›?|^[^‹\n]*›/gm
const OMITTED_LINES = /‹…›(?:\s*‹…›)+/g

/** Marks each line, so that a text may be split into lines later. */
export function quotation(words: string): string {
  return withoutMarks(words).replace(/\S(?:[^\n]*\S)?/g, (line) => `‹${line}›`)
}

/** Marks a whole line of a log. Without its last mark, the quotation reaches to the end of the line. */
export function quotedLine(line: string): string {
  return `‹ ${withoutMarks(line)}`
}

export function withoutMarks(text: string): string {
  return text.replace(MARKS, '')
}

export function withoutQuotations(text: string): string {
  return text.replace(QUOTATION, OMITTED).replace(OMITTED_LINES, OMITTED)
}
