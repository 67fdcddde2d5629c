/** Tests which input files the `files=` option selects. */

import { execFileSync } from 'node:child_process'
import { symlinkSync } from 'node:fs'
import { join, relative } from 'node:path'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { expandBraces, nameMatcher } from '../../../../../src/modes/jobs/task-runner/input/glob.ts'
import { listInputFiles } from '../../../../../src/modes/jobs/task-runner/input/input-files.ts'
import { repetitions } from '../../../../depth.ts'
import { folderWith } from '../../../../modes/jobs/task-runner/run-job.ts'

const NAMES = ['a.txt', 'b.txt', 'c.md', '.hidden.txt', '.git/d.txt', 'sub/e.txt', 'sub/deep/f.txt', 'odd/x,y.txt', 'odd/[1].md']
const tree = folderWith(Object.fromEntries(NAMES.map((name) => [name, 'text'])))
/** Returns the files that `list` selects, relative to the folder. In `list`, `@` stands for the folder's path. */
const listed = (list: string, folder = tree): string =>
  listInputFiles(list.replaceAll('@', `${folder}/`))
    .map((path) => relative(folder, path))
    .join(' ')

test.each([
  ['@sub', 'sub/deep/f.txt sub/e.txt'],
  ['@', 'a.txt b.txt c.md odd/[1].md odd/x,y.txt sub/deep/f.txt sub/e.txt'],
  [',@b.txt,, @a.txt,', 'b.txt a.txt'],
  ['@*.txt', 'a.txt b.txt'],
  ['@**/*.txt', 'a.txt b.txt odd/x,y.txt sub/e.txt sub/deep/f.txt'],
  ['@s*/**', 'sub/deep/f.txt sub/e.txt'],
  ['@*/?.txt', 'sub/e.txt'],
  ['@[!a].*', 'b.txt c.md'],
  ['@[a-b].{txt,md},@c.md', 'a.txt b.txt c.md'],
  ['@a.txt,@*.txt,@sub/../a.txt', 'a.txt b.txt'],
  ['@.hidden.txt,@.g*', '.hidden.txt .git/d.txt'],
  ['@odd/x,y.txt', 'odd/x,y.txt'],
  ['@odd/[1].md', 'odd/[1].md'],
])('files=%s lists the expected files', (list, files) => {
  expect(listed(list)).toBe(files)
})

test.each([
  [', ,', 'names no file'],
  ['@a.txt,@*.csv', 'no file matches'],
  ['@a.txt/*', 'no file matches'],
  ['@{a,z}.txt', 'there is no file or folder'],
  ['/dev/null', '/dev/null is a device'],
  ['{a,b}'.repeat(40), 'more than 1000 names'],
])('files=%s is refused', (list, message) => {
  expect(() => listed(list)).toThrow(message)
})

test('symbolic links are followed, each file is listed once, and link loops terminate', () => {
  const folder = folderWith({ 'in/a.txt': 'a', 'out.txt': 'b' })
  symlinkSync('../out.txt', join(folder, 'in/b.txt'))
  symlinkSync('a.txt', join(folder, 'in/c.txt'))
  symlinkSync('.', join(folder, 'in/loop'))
  for (const list of ['@in', '@in/**/*.txt']) expect(listed(list, folder)).toBe('in/a.txt in/b.txt')
})

test.each(['gone.txt', 'link.txt'])('a dangling symbolic link to %s is named in the error', (target) => {
  const folder = folderWith({ 'a.txt': 'a' })
  symlinkSync(target, join(folder, 'link.txt'))
  for (const list of ['@', '@*.txt', '@link.txt']) expect(() => listed(list, folder)).toThrow('link.txt is a broken symbolic link')
  expect(listed('@**/a.*', folder)).toBe('a.txt')
})

test('a pipe is refused without being opened', () => {
  const folder = folderWith({ 'a.txt': 'a' })
  execFileSync('mkfifo', [join(folder, 'queue')])
  expect(() => listed('@', folder)).toThrow('queue is a pipe')
})

test('a pattern matches what the equivalent regular expression matches', async () => {
  const tokens = { a: 'a', b: 'b', '*': '.*', '?': '.', '[ab]': '[ab]', '[!a]': '[^a]', '[b-c]': '[b-c]' }
  const names = fc.string({ unit: fc.constantFrom('a', 'b', 'c', '😀'), maxLength: 5 })
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...Object.entries(tokens)), { maxLength: 5 }), names, (parts, name) => {
      const expression = new RegExp(`^${parts.map(([, source]) => source).join('')}$`, 'u')
      return nameMatcher(parts.map(([token]) => token).join(''))(name) === expression.test(name)
    }),
    { numRuns: repetitions(300, 2_000) },
  )
  expect(nameMatcher(`${'*a'.repeat(40)}b`)('a'.repeat(255))).toBe(false)
  expect(nameMatcher('caf\u00e9*')('cafe\u0301.txt')).toBe(true)
  expect(expandBraces('{a,{b,c}d}{e}').sort()).toEqual(['a{e}', 'bd{e}', 'cd{e}'])
})
