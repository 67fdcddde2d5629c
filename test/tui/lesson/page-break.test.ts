import { expect, test } from 'vitest'
import { hangingIndent, markdownRows } from '../../../src/tui/lesson/markdown-rows.ts'
import { breakPage } from '../../../src/tui/lesson/page-break.ts'

const COLUMNS = 16

test.each([
  ['after a paragraph', 'One\n\nTwo\n\nthis goes on and on and on', 5, ['One', '', 'Two', ''], false],
  ['after a sentence', 'It is a short one, is it? Another goes on and on', 3, ['It is a short', 'one, is it?'], false],
  ['after an item of a list', '- one\n- two\n- three', 2, ['• one', '• two'], false],
  ['with an ellipsis in a long sentence', 'this goes on and on and on and on and on', 2, ['this goes on', 'and on and on…'], true],
])('a page ends %s', (_, markdown, height, texts, isCut) => {
  const rows = hangingIndent('  ', markdownRows(markdown, COLUMNS - 2, { colour: true, ascii: false }))
  const page = breakPage(rows.slice(0, height), COLUMNS)
  const shown = page.rows.map((row) => row.map(({ text }) => text).join(''))
  expect([shown.map((text) => text.trim()), page.isCut]).toEqual([texts, isCut])
})
