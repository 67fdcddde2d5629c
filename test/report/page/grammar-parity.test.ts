/** Tests that the report page and the lab find the same blocks in a lesson. */
import { readFileSync } from 'node:fs'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { readMarkdown } from '../../../src/language/lab-file/lab-file-splitter.ts'
import { renderMarkdown } from '../../../src/report/page/markdown-renderer.ts'
import { labsFolder } from '../../../src/runner/bundled-labs.ts'
import { findMarkdownFiles } from '../../../src/runner/markdown-files.ts'

interface Found {
  readonly info: string
  readonly line: number
  readonly body: readonly string[]
}

const means = ({ info }: Found): boolean => ['lab', 'predict'].includes(info.split(/\s+/)[0] ?? '')

function byLanguage(text: string): readonly Found[] {
  return readMarkdown(text).flatMap((piece) => {
    if (piece.kind !== 'fence' || !means(piece)) return []
    const { info, line, body } = piece
    return [{ info, line, body }]
  })
}

function byPage(text: string): readonly Found[] {
  const found: Found[] = []
  renderMarkdown(text, (fence) => {
    if (means(fence)) found.push(fence)
    return null
  })
  return found
}

function agree(text: string): void {
  expect(byPage(text)).toEqual(byLanguage(text))
}

it('the page and lab parsers agree on every shipped lab', () => {
  const files = findMarkdownFiles(labsFolder())
  const texts = files.map((file) => readFileSync(file, 'utf8'))
  expect(texts.filter((text) => byLanguage(text).length > 0).length).toBeGreaterThan(20)
  for (const text of texts) agree(text)
})

it.each([
  ['a block inside a list', '- one\n  ```lab\n  > put a 1\n\n  > get a\n  ```\n- two'],
  ['a block deep inside a list is code', '- one\n  - two\n    ```lab\n    > put a 1\n    ```\n'],
  ['a quoted block is code', '> ```lab\n> > put a 1\n> ```\n'],
  ['never closed', '---\nmode: raft\n---\ntext\n~~~lab dynamo\n> put a 1'],
])('%s', (_, text) => agree(text))

it('the page and lab parsers agree on any text without unclosed front matter', async () => {
  const line = fc.constantFrom(
    ...['', 'text', '# heading', '---', '```', '````', '~~~', '```lab', '   ```lab', '    ```lab', '````lab todo a', '~~~predict', '```ts'],
    ...[
      '- item',
      '  - inner',
      '1. first',
      '  more',
      '> quote',
      '> ```lab',
      '- ```lab',
      '> put a 1',
      'ok',
      '| a | b |',
      '|---|---|',
      '```lab `x`',
    ],
  )
  await fc.assert(
    fc.property(fc.array(line, { maxLength: 14 }), (lines) => agree(['text', ...lines].join('\n'))),
    { numRuns: 1_000 },
  )
})
