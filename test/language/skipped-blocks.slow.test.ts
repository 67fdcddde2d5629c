import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { todoFences } from '../../src/course/exercise-block-finder.ts'
import { parseLab } from '../../src/language/lab-file/lab-file-parser.ts'
import { findSkippedBlocks } from '../../src/language/lab-file/malformed-block-finder.ts'
import { raft } from './mode-syntax-fixtures.ts'

/** The header has six lines, so the text appended to it begins at line 7. */
const HEAD = '---\nmode: raft\n---\n```lab\n> put a 1\n```\n'
const BLOCK = '```lab\n> get b\n```\n'

/** Parses `HEAD` plus `rest`, and returns the commands that would run or the parse problems. */
function outcome(rest: string): { readonly runs: readonly string[]; readonly problems: readonly string[] } {
  const result = parseLab(HEAD + rest, 'a.md', { modes: [raft] })
  if (!result.ok) return { runs: [], problems: result.problems.map(({ line, message }) => `${line}: ${message}`) }
  const steps = result.lab.runs.flatMap(({ parts }) => parts.flatMap((part) => (part.kind === 'lab' ? part.steps : [])))
  return { runs: steps.map(({ command }) => command.text), problems: [] }
}

/** Nests `text` in Markdown containers (list items, block quotes), one per marker. */
function inside(markers: readonly string[], text: string): string {
  const first = markers.join('')
  const later = first.replace(/[^>]/g, ' ')
  return text.replace(/^.+$/gm, (line, at) => (at === 0 ? first : later) + line)
}

describe('deep nesting', () => {
  it.each(['- ', '> ', '1. ', '> - ', '* + '])('blocks after any number of %j still run', (marker) => {
    for (const count of [19, 20, 40, 41, 5000]) expect(outcome(`${marker.repeat(count)}x\n\n${BLOCK}`).runs).toEqual(['put a 1', 'get b'])
  })

  it('blocks after a list nested by indentation still run', () => {
    const stairs = Array.from({ length: 60 }, (_, depth) => `${'  '.repeat(depth)}- x\n`).join('')
    expect(outcome(stairs + BLOCK).runs).toEqual(['put a 1', 'get b'])
  })

  it.each([
    ['- ', 19],
    ['> ', 39],
  ])('a block inside %j runs up to depth %i, and is rejected when nested deeper', (marker, limit) => {
    expect(outcome(inside(Array(limit).fill(marker), BLOCK)).runs).toEqual(['put a 1', 'get b'])
    expect(outcome(inside(Array(limit + 1).fill(marker), BLOCK)).problems).toEqual([
      expect.stringMatching(/^7: .*too many lists and quotes/),
    ])
  })

  it('a todo block after deep nesting is found', () => {
    expect(todoFences(`${'- '.repeat(3000)}x\n\n\`\`\`lab todo crash\n> kill leader\n\`\`\``).map(({ name }) => name)).toEqual(['crash'])
  })
})

it.each([
  [`<pre>\n${BLOCK}`, '8: this block does not run, because it is inside the HTML tag <pre> of line 7'],
  [`<script> is a tag.\n\n${BLOCK}`, '9: this block does not run, because it is inside the HTML tag <script> of line 7'],
  [`<?php\n${BLOCK}`, '8: this block does not run, because it is inside the HTML tag <? of line 7'],
  [`<!note\n${BLOCK}`, '8: this block does not run, because it is inside the HTML tag <! of line 7'],
  [`<!-- one\n${BLOCK}<!-- two -->`, '7: this comment is not closed with --> before the next one begins'],
  [`<!-- one -->${BLOCK}`, '7: this comment ends inside a block'],
  [`~~~text\n${BLOCK}`, '8: this block begins inside the block of line 7'],
  [`\`\`\`\`\n${BLOCK}`, '8: this block begins inside the block of line 7'],
  [`~~~text\n${BLOCK}~~~sh\nls\n~~~`, '8: this block begins inside the block of line 7'],
  [inside(['- '], `\`\`\`text\n${BLOCK}`), '8: this block begins inside the block of line 7'],
  [`1. Read.\n\n${BLOCK.replace(/^(?=.)/gm, '        ')}`, '9: this block is indented too far'],
  [`Read.\n${BLOCK.replace(/^(?=.)/gm, '    ')}---`, '8: this block is indented too far'],
  [`<details>${BLOCK}`, '7: this is read as text'],
  [`\u200b${BLOCK}`, '7: this is read as text'],
  ['``lab\n> get b\n``', '7: this is read as text'],
  ["'''lab\n> get b\n'''", '7: this is read as text'],
  ['```lab```\n> get b\n', '7: this is read as text'],
  ['```lab > get b```', '7: this is read as text'],
  ...['labs', 'lba', 'lab:', '{.lab}', 'lab\u200b', 'ｌａｂ'].map((name) => [
    BLOCK.replace('lab', name),
    '7: this block must be named lab, not',
  ]),
])('%j is refused with its line', (rest, problem) => {
  expect(outcome(rest).problems).toEqual([expect.stringContaining(problem)])
})

it.each([
  'Write a ` ```lab ` block.\n> A quote.',
  '~~lab~~\n> A quote.',
  '```lab-output\n> get b\n```',
  '```tab\n> get b\n```',
  `<!--\n${BLOCK}-->`,
  `~~~md\n${BLOCK}~~~`,
  '<script> without its end, and no block behind it',
])('%j is treated as prose', (rest) => {
  expect(outcome(rest).runs).toEqual(['put a 1'])
  expect(findSkippedBlocks(HEAD + rest)).toEqual([])
})

it('in any surrounding Markdown a block runs, the lab is rejected, or a note gives its line', async () => {
  const markers = fc.array(fc.constantFrom('- ', '> ', '1. ', '+ '), { maxLength: 45, size: 'max' })
  // The list omits closing `-->` and closing long fences: a block enclosed in a comment or fence is disabled on purpose.
  const slips = [
    'x',
    '',
    '---',
    'a | b\n-|-',
    '<!--',
    '<pre>',
    '</pre>',
    '<style>',
    '<?',
    '<!x',
    '<![CDATA[',
    '<div>',
    '~~~x',
    '````x',
    '```x',
  ]
  const around = fc.tuple(fc.oneof(fc.constant([]), markers), fc.constantFrom(...slips)).map(([all, text]) => inside(all, text))
  const margin = fc.oneof(fc.constant([]), markers, fc.constantFrom(['  '], ['    '], ['      ']))
  const seen = { run: 0, refused: 0, noted: 0 }
  await fc.assert(
    fc.property(fc.array(around, { maxLength: 3 }), margin, fc.array(around, { maxLength: 2 }), (above, own, below) => {
      const rest = [...above, inside(own, BLOCK), ...below].join('\n')
      const { runs, problems } = outcome(rest)
      const line = (HEAD + rest).split('\n').findLastIndex((text) => text.endsWith('```lab')) + 1
      if (problems.length > 0) seen.refused++
      else if (runs.includes('get b')) seen.run++
      else {
        expect(findSkippedBlocks(HEAD + rest).map((lost) => lost.line)).toContain(line)
        seen.noted++
      }
    }),
    { numRuns: 700 },
  )
  expect(Math.min(...Object.values(seen))).toBeGreaterThan(10)
})

it('long lines and many problems are scanned without a timeout', () => {
  for (const piece of ['`', "''lab ", ' ', '> ', '~', '    ```lab\n', '<!--\n```lab\n', '\n'])
    expect(findSkippedBlocks(`${HEAD}x\n${piece.repeat(200_000 / piece.length)}!`)).toBeInstanceOf(Array)
})
