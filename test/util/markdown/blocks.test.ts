import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { type MarkdownBlock, readBlocks } from '../../../src/util/markdown/block-parser.ts'
import { SLOW } from '../../quick-tier.ts'

const read = (text: string): readonly MarkdownBlock[] => readBlocks(text.split('\n'))

function fencesIn(blocks: readonly MarkdownBlock[]): readonly Extract<MarkdownBlock, { kind: 'fence' }>[] {
  return blocks.flatMap((block) => {
    if (block.kind === 'fence') return [block]
    if (block.kind === 'quote') return fencesIn(block.blocks)
    return block.kind === 'list' ? block.items.flatMap((item) => fencesIn(item.blocks)) : []
  })
}

describe('Markdown blocks', () => {
  it('carry their line ranges and source text', () => {
    expect(read('# A *b* #\n\none\ntwo\n\n> three\n\n3. four\n4. five\n\n|a|b|\n|-|-|\n|1|`x \\| y`|\n\n---\n')).toEqual([
      { line: 1, end: 2, kind: 'heading', level: 1, text: 'A *b*' },
      { line: 3, end: 5, kind: 'paragraph', text: 'one\ntwo' },
      { line: 6, end: 7, kind: 'quote', blocks: [{ line: 6, end: 7, kind: 'paragraph', text: 'three' }] },
      {
        line: 8,
        end: 11,
        kind: 'list',
        ordered: true,
        items: [
          { marker: '3.', blocks: [{ line: 8, end: 9, kind: 'paragraph', text: 'four' }] },
          { marker: '4.', blocks: [{ line: 9, end: 10, kind: 'paragraph', text: 'five' }] },
        ],
      },
      {
        line: 11,
        end: 14,
        kind: 'table',
        rows: [
          ['a', 'b'],
          ['1', '`x | y`'],
        ],
      },
      { line: 15, end: 16, kind: 'rule' },
    ])
  })

  it.each([
    ['tildes', '~~~lab\n```\na\n~~~', [{ line: 1, info: 'lab', body: ['```', 'a'], closed: true }]],
    [
      'a longer fence holds a shorter one',
      '````md\n```lab\na\n```\n````',
      [{ line: 1, info: 'md', body: ['```lab', 'a', '```'], closed: true }],
    ],
    [
      'its indentation is no part of its lines',
      '  ```lab\n  a\n    b\n c\n  ```',
      [{ line: 1, info: 'lab', body: ['a', '  b', 'c'], closed: true }],
    ],
    ['in a list', '1. do\n\n   ```lab\n   a\n\n   ```\n2. more', [{ line: 3, info: 'lab', body: ['a', ''], closed: true }]],
    ['in a quote', '> ```lab\n> > a\n> ```', [{ line: 1, info: 'lab', body: ['> a'], closed: true }]],
    ['in a quote in a list', '- x\n  > ```lab\n  > a\n  > ```', [{ line: 2, info: 'lab', body: ['a'], closed: true }]],
    ['a list ends it', '- ```lab\n  a\nb', [{ line: 1, info: 'lab', body: ['a'], closed: false }]],
    ['never closed', '```lab\na', [{ line: 1, info: 'lab', body: ['a'], closed: false }]],
    ['only indented', 'x\n\n    ```lab\n    a\n    ```', []],
    ['in a comment', '<!--\n```lab\na\n```\n-->\n```lab\nb\n```', [{ line: 6, info: 'lab', body: ['b'], closed: true }]],
    ['in <pre>', '<pre>\n```lab\na\n```\n</pre>', []],
    ['right below a tag', '<details>\n```lab\na\n\nb\n```\n</details>', [{ line: 2, info: 'lab', body: ['a', '', 'b'], closed: true }]],
  ])('a fence: %s', (_, text, expected) => {
    expect(fencesIn(read(text)).map(({ line, info, body, closed }) => ({ line, info, body, closed }))).toEqual(expected)
  })

  it('for any text, blocks are in order and each code line is a suffix of its source line', async () => {
    const pieces = [
      '# a',
      '- ',
      '1. ',
      '> ',
      '```',
      '````',
      '~~~',
      '```lab',
      '  ',
      '    ',
      '\t',
      'a',
      '|',
      '|-|-|',
      '<!--',
      '-->',
      '<b>',
      '---',
      '===',
    ]
    const text = fc
      .array(fc.oneof(fc.constantFrom(...pieces, '\n', '\n'), fc.string({ maxLength: 3 })), { maxLength: 40 })
      .map((all) => all.join(''))
    await fc.assert(
      fc.property(text, (source) => {
        const lines = source.split('\n')
        const blocks = readBlocks(lines)
        for (const [at, block] of blocks.entries()) {
          expect(block.end).toBeGreaterThan(block.line)
          expect(block.line).toBeGreaterThanOrEqual(blocks[at - 1]?.end ?? 1)
        }
        for (const { line, body } of fencesIn(blocks)) {
          for (const [at, one] of body.entries()) expect((lines[line + at] ?? '').endsWith(one.trimStart())).toBe(true)
        }
      }),
      { numRuns: 500 },
    )
  })

  it('20,000 characters of repeated markup parse without hanging or throwing', SLOW, () => {
    for (const piece of ['> ', '- ', '```\n', '- a\n', ' - a\n', '> ```\n', '<!--\n', 'a|b\n', 'a\n---\n', '~~~\n```\n', '['])
      expect(readBlocks(piece.repeat(20_000 / piece.length).split('\n'))).toBeInstanceOf(Array)
  })
})
