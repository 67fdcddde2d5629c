/** Chooses where a page of a lesson ends if more text follows. */
import { fitRow, type StyledRow, span } from '../style/styled-text.ts'
import { isWrapped } from './markdown-rows.ts'

export interface Page {
  readonly rows: readonly StyledRow[]
  /** Whether the last row stops within a sentence. It then ends in an ellipsis, and the next page must repeat it. */
  readonly isCut: boolean
}

/** Ends the page after a paragraph or a sentence, unless that would leave over half of it empty. */
export function breakPage(rows: readonly StyledRow[], columns: number): Page {
  const length = rows.findLastIndex(endsSentence) + 1
  if (2 * length >= rows.length) return { rows: rows.slice(0, length), isCut: false }
  return { rows: rows.with(-1, fitRow([...(rows.at(-1) ?? []), span(' …', 'accent')], columns)), isCut: true }
}

function endsSentence(row: StyledRow): boolean {
  return !isWrapped(row) || /[.?!]["')]?$/.test(row.map(({ text }) => text).join(''))
}
