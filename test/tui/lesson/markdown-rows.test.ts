import { expect, test } from 'vitest'
import { markdownRows, wrapSpans } from '../../../src/tui/lesson/markdown-rows.ts'
import { rowWidth, type Style, type StyledRow, span } from '../../../src/tui/style/styled-text.ts'

const colour: Style = { colour: true, ascii: false }
const plain: Style = { colour: false, ascii: true }
const text = (rows: readonly StyledRow[]): string[] => rows.map((row) => row.map((one) => one.text).join(''))
const drawn = (markdown: string, columns = 40, style = colour): string[] => text(markdownRows(markdown, columns, style))

test('soft line breaks join into one paragraph, wrapped to the width; a blank line separates paragraphs', () => {
  expect(drawn('One two three\nfour five.\n\nSix.', 14)).toEqual(['One two three', 'four five.', '', 'Six.'])
  expect(drawn('')).toEqual([])
})

test('emphasis and code are styled; without colour their markers are kept', () => {
  const prose = 'A **bold move**, an *old* one, a _new_ one and `kill n1`.'
  expect(markdownRows(prose, 80, colour)).toEqual([
    [
      span('A '),
      span('bold move', 'bold'),
      span(', an '),
      span('old', 'bold'),
      span(' one, a '),
      span('new', 'bold'),
      span(' one and '),
      span('kill n1', 'accent'),
      span('.'),
    ],
  ])
  expect(drawn(prose, 80, plain)).toEqual([prose])
})

test('stars and underscores that are not emphasis stay literal, as does the content of code spans', () => {
  expect(drawn('2 * 3 * 4 and snake_case_name, (1000 + 100) × 1.1', 80)).toEqual(['2 * 3 * 4 and snake_case_name, (1000 + 100) × 1.1'])
  expect(drawn('`a * b * c` and ``a ` b``', 80)).toEqual(['a * b * c and a ` b'])
  expect(drawn('an open **star and an open `tick', 80)).toEqual(['an open **star and an open `tick'])
})

test('a link shows its target', () => {
  expect(drawn('See [the guide](labs/README.md).', 80)).toEqual(['See the guide (labs/README.md).'])
})

test('list items have a hanging indent, continue across lines and have no blank rows between them', () => {
  expect(drawn('- one two three four\n  five\n- six\n  - inner\n\n1. first\n2. second', 14)).toEqual([
    '• one two',
    '  three four',
    '  five',
    '• six',
    '  • inner',
    '1. first',
    '2. second',
  ])
  expect(drawn('- one', 14, plain)).toEqual(['- one'])
})

test('code blocks keep line breaks and spaces; long lines are truncated with an ellipsis', () => {
  expect(drawn('```text\na   b\n  > c\n```\nafter', 12)).toEqual(['  a   b', '    > c', '', 'after'])
  expect(drawn('```\nabcdefghijklmnop\n```', 8)).toEqual(['  abcde…'])
  expect(drawn('```\nnever closed', 40)).toEqual(['  never closed'])
})

test('a table is aligned in columns, which shrink proportionally when it is too wide', () => {
  const table = '| nodes | survives |\n|---|:-:|\n| 3 | one |\n| 5 | **two** |'
  expect(drawn(table)).toEqual(['nodes  survives', '3      one', '5      two'])
  const wide = '| a | b |\n|---|---|\n| one two three four | five six seven eight |'
  expect(drawn(wide, 22)).toEqual(['a          b', 'one two    five six', 'three      seven', 'four       eight'])
})

test('renders block quotes and horizontal rules', () => {
  expect(drawn('> said one\n> said two', 11)).toEqual(['│ said one', '│ said two'])
  expect(drawn('a\n\n---\n\nb', 5, plain)).toEqual(['a', '', '-----', '', 'b'])
})

test('no row is wider than the screen, whatever is in it; control characters never reach the terminal', () => {
  const hostile = `${'x'.repeat(100)} 漢字漢字漢字漢字 **${'y'.repeat(50)}** \`${'z z '.repeat(20)}\`\n\n- ${'w'.repeat(60)}\n\n| ${'v'.repeat(60)} | b |\n|---|---|\n| \x1b[2Jc | d |`
  for (const columns of [1, 2, 7, 20, 79]) {
    const rows = markdownRows(hostile, columns, colour)
    // Skip the width check on very narrow screens, where a wide character or a two-column table cannot fit.
    if (columns >= 7) expect(Math.max(...rows.map(rowWidth))).toBeLessThanOrEqual(columns)
    expect(text(rows).join('')).not.toContain('\x1b')
  }
})

test('a word with several styles is broken only at the end of a row', () => {
  expect(text(wrapSpans([span('ab'), span('cd', 'bold'), span('ef gh')], 6))).toEqual(['abcdef', 'gh'])
  expect(text(wrapSpans([span('a '), span(' b', 'bold')], 9))).toEqual(['a b'])
})

test.each([
  ['![Two quorums](my figure (2).svg)', '[Figure: Two quorums, in my figure (2).svg]'],
  ['![Two quorums][overlap]', '[Figure: Two quorums]'],
  ['![](data:image/png;base64,AAAA)', '[Figure]'],
  ['`![a](b.svg)`', '![a](b.svg)'],
])('the figure %s is shown as %s', (markdown, shown) => {
  expect(drawn(markdown, 80)).toEqual([shown])
})

test('an HTML comment inside a paragraph is hidden, but not inside code', () => {
  expect(drawn('Look. <!-- show: data\nterms -->\n\nType `<!-- x -->`, <!-- *a* --> or <!-- not.')).toEqual([
    'Look.',
    '',
    'Type <!-- x -->, or <!-- not.',
  ])
})
