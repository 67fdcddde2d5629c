import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { readLabs } from '../../src/runner/lab-loader.ts'
import { freshFolder } from '../lab/real-lab.ts'
import { block, labText } from './run-labs-fixture.ts'

test('a lab saved as UTF-16 loads the same as in UTF-8', () => {
  const path = join(freshFolder(), 'mine.md')
  const text = '\uFEFF---\ntitle: Tromsø\nmode: raft\n---\n```lab\n> status\n```\n'
  const bytes = Buffer.from(text, 'utf16le')
  const titles = [Buffer.from(text), bytes, Buffer.from(bytes).swap16()].map((saved) => {
    writeFileSync(path, saved)
    return readLabs({ paths: [path], stdin: null, tags: [] })[0]?.lab.title
  })
  expect(titles).toEqual(['Tromsø', 'Tromsø', 'Tromsø'])
})

test("a folder expands to the user's labs, excluding copies in run folders and node_modules", () => {
  const folder = freshFolder()
  for (const name of ['mine.md', 'theme/other.md', '.splitbrain/runs/one/lab.md', 'node_modules/splitbrain/labs/smoke.md']) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), labText(block('A step', ['> status'])))
  }
  const filesIn = (path: string): string[] => readLabs({ paths: [path], stdin: null, tags: [] }).map(({ file }) => file)
  expect(filesIn(folder)).toEqual([join(folder, 'mine.md'), join(folder, 'theme/other.md')])
  const kept = join(folder, '.splitbrain')
  expect(filesIn(kept), 'but whoever names such a folder means it').toEqual([join(kept, 'runs/one/lab.md')])
})

test('an empty path, as from an unset variable, is refused instead of selecting all bundled labs', () => {
  expect(() => readLabs({ paths: [''], stdin: null, tags: [] })).toThrow('a path is empty; name a lab file or folder')
})
