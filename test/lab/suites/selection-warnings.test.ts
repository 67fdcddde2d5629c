/** The loader warns of whatever looks like a lab, or a part of one, and does not run. */
import { writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { expect, test } from 'vitest'
import { labsFolder } from '../../../src/lab/suites/bundled-labs.ts'
import { type LabSelection, readLabs } from '../../../src/lab/suites/lab-loader.ts'
import type { LabWarning } from '../../../src/report/warning.ts'
import { freshFolder } from '../real-lab.ts'

const BLOCK = '```lab\n> put a 1\n```\n'
const LAB = `---\nmode: raft\ntags: [smoke]\n---\n${BLOCK}`

function warningsOf(files: Readonly<Record<string, string>>, selection: Partial<LabSelection> = {}): readonly unknown[] {
  const folder = freshFolder()
  for (const [name, text] of Object.entries({ 'ok.md': LAB, ...files })) writeFileSync(join(folder, name), text)
  const warnings: LabWarning[] = []
  const labs = readLabs({ paths: [folder], stdin: null, tags: [], ...selection, warn: (warning) => warnings.push(warning) })
  return [...warnings, ...labs.flatMap((lab) => lab.warnings)].map(({ code, file, line }) =>
    file === undefined ? [code] : [code, basename(file), line],
  )
}

test.each([
  ['a misspelt mode', 'a.md', `---\nmdoe: raft\n---\n${BLOCK}`, 4],
  ['no front matter', 'a.md', `mode: raft\n\n${BLOCK}`, 3],
  ['front matter that is never closed', 'a.md', `---\ntitle: A\n${BLOCK}`, 3],
  ['no mode and a misspelt fence', 'a.md', '# A\n```labs\n> put a 1\n```\n', 2],
  ['a misspelt mode and an unnamed fence', 'a.md', '---\nmod: raft\n---\n```\n> put a 1\n```\n', 2],
  ['another extension', 'a.txt', LAB, 1],
  ['no extension', 'a', LAB, 1],
])('a lab with %s is skipped with a warning', (_, name, text, line) => {
  expect(warningsOf({ [name]: text })).toEqual([['skipped-file', name, line]])
})

test('documents, backups and other files get no warning', () => {
  const files = {
    'README.md': `# Labs\n<!-- never closed`,
    'guide.md': `\`\`\`\`md\n${LAB}\`\`\`\`\n`,
    'post.md': '---\nmodel: small\n---\nText\n',
    'ok.md~': LAB,
    'ok.md.orig': LAB,
    'UPPER.MD': LAB,
    'config.yaml': '---\nmode: raft\n',
    'data.bin': '\0\0\0',
  }
  expect(warningsOf(files)).toEqual([])
})

test('a strict lab without a mode is an error', () => {
  expect(() => warningsOf({ 'a.md': `---\nmdoe: raft\nstrict: true\n---\n${BLOCK}` })).toThrow(expect.objectContaining({ code: 'usage' }))
})

test.each([
  '```\n> kill leader\n```',
  '```splitbrain\n> get a\n4\n```',
  '```sh\n> get a\n3\n```',
  '~~~\n> gett a\n> restart $old\n~~~',
  '    ```lab\n    > get a\n    ```',
])('the commands in %j get a warning', (fence) => {
  expect(warningsOf({ 'a.md': `${LAB}\nText\n\n${fence}\n` })).toEqual([[expect.stringMatching(/^skipped-/), 'a.md', 11]])
})

test.each([
  '```sh\n> npm test\n> kill -9 1234\n> kill 1234\n> sleep 5\n> # a comment\n```',
  '```sh\n$ splitbrain\n> kill leader\n```',
  '```text\n> kill leader\n```',
  '```\nkill leader\n```',
  'Text\n\n> kill leader',
  `\`\`\`\`\n${BLOCK}\`\`\`\``,
  '<!--\n```\n> kill leader\n```\n-->',
])('the example %j gets no warning', (prose) => {
  expect(warningsOf({ 'a.md': `${LAB}\n${prose}\n` })).toEqual([])
})

test('an unknown tag gets a warning, although another tag selects a lab', () => {
  expect(warningsOf({}, { tags: ['smoke', 'failovr', 'failovr'] })).toEqual([['unknown-tag']])
  expect(warningsOf({}, { tags: ['smoke'] })).toEqual([])
})

test('a bundled lab gets a warning only if it was named like a file', () => {
  expect(warningsOf({}, { paths: ['smoke.md'] })).toHaveLength(1)
  expect(warningsOf({}, { paths: ['smoke', join(labsFolder(), 'smoke.md')] })).toEqual([])
})

test('a selection that fails still tells of its skipped files', () => {
  const notes: string[] = []
  expect(() => warningsOf({ 'ok.md': BLOCK }, { note: (text) => notes.push(text) })).toThrow(expect.objectContaining({ code: 'usage' }))
  expect(notes).toEqual([expect.stringContaining('ok.md:1: ')])
})

test('a command after the closing fence gets a warning', () => {
  expect(warningsOf({ 'a.md': `${LAB}> kill leader\n` })).toEqual([['skipped-file', 'a.md', 8]])
})

test.each(['```console\n❯ kill leader\n```', '```check one\nexpect failed = 1\n```', '    > kill leader', '---\nmode: dynamo\n---'])(
  'the stray lines %j get a warning',
  (lines) => {
    expect(warningsOf({ 'a.md': `${LAB}\n${lines}\n` })).toEqual([['skipped-file', 'a.md', expect.any(Number)]])
  },
)

test.each(['SMOKE', 'smoke slow'])('a lab with the tag "%s" is not left out of -t smoke silently', (tag) => {
  expect(warningsOf({ 'a.md': LAB.replace('smoke', tag) }, { tags: ['smoke'] })).toEqual([['unknown-tag', 'a.md', undefined]])
})
