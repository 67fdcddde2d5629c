import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { updateAnswers } from '../../src/language/answers/answer-update.ts'
import { readLabs } from '../../src/runner/lab-loader.ts'
import { editTextFile, readTextFile } from '../../src/runner/text-file.ts'

const folder = mkdtempSync(join(tmpdir(), 'read-text-'))
const written = (name: string, bytes: Uint8Array): string => {
  const path = join(folder, name)
  writeFileSync(path, bytes)
  return path
}
const lab = (answer: string): string =>
  `---\ntitle: Größe\nmode: raft\n---\nGrüße aus Malmö.\n\n\`\`\`lab\n> put a 1\n> get a\n${answer}\n\`\`\`\nEnde, ohne Zeilenende`

const encodings: readonly [string, (text: string) => Buffer][] = [
  ['UTF-8', (text) => Buffer.from(text)],
  ['UTF-8 with a byte-order mark', (text) => Buffer.from(`\ufeff${text}`)],
  ['UTF-8 from Windows', (text) => Buffer.from(text.replaceAll('\n', '\r\n'))],
  ['line ends of an old Mac', (text) => Buffer.from(text.replaceAll('\n', '\r'))],
  ['mixed line ends', (text) => Buffer.from(text.replace('\n', '\r\n').replace('ö.\n', 'ö.\r\n'))],
  ['UTF-16', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['UTF-16, the other way round', (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
]

describe('a lab is rewritten in its own encoding', () => {
  it.each(encodings)('%s: only the answer changes', (name, encode) => {
    const path = written(`${name}.md`, encode(lab('2')))
    const [source] = readLabs({ paths: [path], stdin: null, tags: [] })
    expect(source?.lab.title).toBe('Größe')
    const line = lab('2').split('\n').indexOf('> get a') + 1
    editTextFile(path, readTextFile(path), (text) => updateAnswers(text, [{ line, isExpected: false, patterns: ['1'] }]))
    expect(readFileSync(path)).toEqual(encode(lab('1')))
  })

  it('a file is left unchanged if it was changed since it was read', () => {
    const path = written('changed.md', Buffer.from(lab('2')))
    expect(() => editTextFile(path, 'another text', () => '')).toThrow('was changed while the lab ran')
    expect(readFileSync(path, 'utf8')).toBe(lab('2'))
  })

  it('an updated answer in a list or block quote keeps its line prefix', () => {
    const text = '- do\n  ```lab\n  > get a\n  old\n  ```\n\n> ```lab\n> > get a\n> ```\n'
    const updated = updateAnswers(text, [
      { line: 3, isExpected: false, patterns: ['new', 'newer'] },
      { line: 8, isExpected: false, patterns: ['fail x: y'] },
    ])
    expect(updated).toBe('- do\n  ```lab\n  > get a\n  new\n  newer\n  ```\n\n> ```lab\n> > get a\n> fail x: y\n> ```\n')
  })
})

it('in a folder, a document that is not UTF-8 is skipped, but such a lab is refused with its line', () => {
  mkdirSync(join(folder, 'narrow'))
  written('narrow/good.md', Buffer.from(lab('1')))
  written('narrow/notes.md', Buffer.from('# Größe\n', 'latin1'))
  const read = () => readLabs({ paths: [join(folder, 'narrow')], stdin: null, tags: [] })
  expect(read()).toHaveLength(1)
  written('narrow/keys.md', Buffer.from(lab('1'), 'latin1'))
  expect(read).toThrow('keys.md:2: not UTF-8')
})

it('in a folder, a binary file is skipped, but a lab in UTF-32 is refused', () => {
  mkdirSync(join(folder, 'mixed'))
  written('mixed/good.md', Buffer.from(lab('1')))
  const binary = written('mixed/fork.md', Buffer.from([0, 5, 22, 7, 0, 2, 0, 0, 1]))
  const read = (path: string) => readLabs({ paths: [path], stdin: null, tags: [] })
  expect(read(join(folder, 'mixed'))).toHaveLength(1)
  expect(() => read(binary)).toThrow('fork.md:1: has zero bytes')
  written('mixed/wide.md', Buffer.from(Uint32Array.from(lab('1'), (sign) => sign.charCodeAt(0)).buffer))
  expect(() => read(join(folder, 'mixed'))).toThrow('wide.md:1: has zero bytes')
})
