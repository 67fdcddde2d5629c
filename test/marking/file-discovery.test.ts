import { mkdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { findSubmissions, LABS_AND_LINKS, type SubmissionFile } from '../../src/marking/submissions/file-discovery.ts'
import { seedFromFileName } from '../../src/marking/submissions/submission-preparation.ts'
import { workFingerprint } from '../../src/marking/submissions/work-fingerprint.ts'
import { papers } from './submission-fixtures.ts'

const students = (found: readonly SubmissionFile[]): string[] => found.map(({ student }) => student)

it('a folder expands recursively to its .md files, excluding hidden files and the answer key', () => {
  const folder = papers({
    'bob.md': 'b',
    'ada.md': 'a',
    'group/Eve Øst.MD': 'e',
    'notes.txt': '',
    '.ada.md': '',
    '__MACOSX/x.md': '',
    'key.md': 'k',
  })
  const found = findSubmissions([folder, join(folder, 'ada.md')], [join(folder, 'key.md')])
  expect(students(found)).toEqual(['ada', 'bob', 'Eve Øst', 'notes'])
  expect(found[0]?.content).toEqual({ ok: true, text: 'a' })
})

it('students with no markable file are still listed', () => {
  const folder = papers({ 'bob/lab.md': 'b', 'cem/lab.txt': 'c', '.git/x': '' })
  mkdirSync(join(folder, 'ann'))
  const found = findSubmissions([folder], ['key.md'])
  expect(found.map(({ student, content }) => `${student}: ${content.ok ? content.text : content.why}`)).toEqual([
    'lab: b',
    'ann: it is a folder without a .md file',
    'cem: it is a folder without a .md file',
  ])
  expect(findSubmissions([folder], [], LABS_AND_LINKS).at(-1)?.content).toMatchObject({ ok: false, why: expect.stringContaining('link') })
  expect(students(findSubmissions([papers({ 'ada.md': 'a', 'pictures/one.png': '' })], ['key.md']))).toEqual(['ada'])
})

it("a link without a run counts only if it is all that is in a student's folder", () => {
  const link = 'https://example.org/page.html#lesson=dynamo/cap'
  const folder = papers({ 'ada/link.txt': link, 'bob/task.txt': link, 'bob/run.txt': `${link}&advance=20` })
  const found = findSubmissions([folder], [], LABS_AND_LINKS)
  expect(found.map(({ path }) => path)).toEqual([join(folder, 'ada/link.txt'), join(folder, 'bob/run.txt')])
})

it('no submission is skipped because of its file name', () => {
  const todo = '```lab todo crash\n> kill n1\n```\n'
  const folder = papers({
    'ada.md.txt': 'a',
    'bob.markdown': 'b',
    'cem.txt': todo,
    dan: todo,
    'eve.docx': 'PK',
    'fay.md': 'f',
    'fay.pdf': '%PDF',
    'gil/lab.md': 'g',
    'gil/report.pdf': '%PDF',
    'notes.txt': 'for me',
    'marks.csv': '',
  })
  const found = findSubmissions([folder], ['key.md']).map(
    ({ student, content }) => `${student}: ${content.ok ? content.text.charAt(0) : content.why}`,
  )
  expect(found).toEqual([
    'ada: a',
    'bob: b',
    'cem: `',
    'dan: `',
    'eve: it is not plain text: save the text as eve.md',
    'fay: f',
    'lab: g',
    'notes: f',
  ])
  const twice = papers({ 'ada.md': '', 'ada.markdown': '' })
  expect(students(findSubmissions([twice], ['key.md']))).toEqual(['ada.markdown', 'ada'])
})

it('students inside a group folder are not skipped', () => {
  const todo = '```lab todo\n```\n'
  const files = {
    'mon/ada.md': todo,
    'mon/bob.docx': '',
    'mon/cem.md': todo,
    'mon/dan.jpg': '',
    'tue/eve/lab.md': '',
    'tue/fay/lab.md': '',
  }
  const folder = papers({ ...files, 'tue/gil/lab.png': '', 'tue/eve/notes.md': '', 'tue/eve/screen.png': '' })
  expect(students(findSubmissions([folder], ['key.md']))).toEqual([
    'mon/ada',
    'mon/bob',
    'mon/cem',
    'mon/dan',
    'eve/lab',
    'eve/notes',
    'fay/lab',
    'tue/gil',
  ])
})

it('a file of any type next to other submissions counts as a submission', () => {
  const others = { 'bob.pptx': 'PK\0', 'cem.tar': 'x\0\0', 'dan.py': 'kill n1', 'eve.md~': '', '~$bob.docx': '', 'marks.xlsx': '' }
  const found = findSubmissions([papers({ 'ada.md': '', ...others })], ['key.md'])
  expect(found.map(({ student, content }) => `${student}: ${content.ok ? content.text : content.why}`)).toEqual([
    'ada: ',
    'bob: it is not plain text: save the text as bob.md',
    'cem: it is not plain text: save the text as cem.md',
    'dan: kill n1',
  ])
})

it('students with the same name are distinguished by their folders', () => {
  const folder = papers({ 'x/ada/lab.md': '', 'x/bob/lab.md': '', 'y/ada/lab.md': '', 'y/eve.md': '' })
  expect(students(findSubmissions([folder], ['key.md']))).toEqual(['x/ada/lab', 'bob/lab', 'y/ada/lab', 'y/eve'])
  const alike = papers({ 'ada.md': '', 'ada.MD': '' })
  expect(students(findSubmissions([alike], ['key.md']))).toEqual(['ada', 'ada (2)'])
})

it('a student with several files, or a file named after the exercise, is identified by the folder', () => {
  const folder = papers({
    'Ann Lee_12/lab.md': '',
    'Ann Lee_12/lab (1).md': '',
    'Bo_13/lab.md': '',
    'Carla_14/answer.md': '',
    'dan.md': '',
    'eve.jpg': '',
  })
  expect(students(findSubmissions([folder], ['key.md']))).toEqual([
    'Ann Lee_12/lab (1)',
    'Ann Lee_12/lab',
    'Bo_13/lab',
    'Carla_14/answer',
    'dan',
    'eve',
  ])
})

it('an unreadable file is listed with a reason; a nonexistent path is an error', () => {
  const folder = papers({ 'long.md': 'x'.repeat(300_000), 'ada.md': '' })
  mkdirSync(join(folder, 'bob.md'))
  symlinkSync('/dev/zero', join(folder, 'endless.md'))
  symlinkSync(join(folder, 'nowhere'), join(folder, 'broken.md'))
  const why = new Map(findSubmissions([folder], ['key.md']).map(({ student, content }) => [student, content.ok ? 'ok' : content.why]))
  expect(Object.fromEntries(why)).toEqual({
    ada: 'ok',
    bob: 'it is a folder without a .md file',
    broken: 'it is a broken symbolic link',
    endless: 'it is not a regular file',
    long: 'it has 300000 bytes; the limit is 262144',
  })
  mkdirSync(join(folder, 'empty'))
  expect(findSubmissions([join(folder, 'empty')], ['key.md'])).toMatchObject([{ student: 'empty', content: { ok: false } }])
  expect(() => findSubmissions([join(folder, 'nobody.md')], ['key.md'])).toThrow(/there is no .*nobody\.md/)
  expect(() => findSubmissions([join(folder, 'ada.md')], [join(folder, 'ada.md')])).toThrow(/no solution in/)
})

it('symlink loops affect only the students who submitted them', () => {
  const folder = papers({ 'ada.md': 'a', 'bob/lab.md': 'b', 'circle/lab.md': 'c' })
  symlinkSync(join(folder, 'loop.md'), join(folder, 'loop.md'))
  symlinkSync(folder, join(folder, 'circle', 'back'))
  symlinkSync(join(folder, 'circle', 'again'), join(folder, 'circle', 'again'))
  const found = findSubmissions([folder, join(folder, 'loop.md')], ['key.md'])
  expect(found.map(({ student, content }) => [student, content.ok ? content.text : content.why])).toEqual([
    ['ada', 'a'],
    ['bob/lab', 'b'],
    ['circle/lab', 'c'],
    ['loop', 'it cannot be read: ELOOP'],
  ])
})

it("a name's seed is independent of Unicode normalisation, and different names get different seeds", () => {
  expect(seedFromFileName('ada')).toBe('260250381')
  expect(seedFromFileName('Zo\u00eb')).toBe(seedFromFileName('Zoe\u0308'))
  expect(seedFromFileName('/class/anna/lab.md')).toBe(seedFromFileName('lab'))
  expect(new Set(['ada', 'bob', 'eve', 'Ada'].map(seedFromFileName)).size).toBe(4)
})

it('a file that cannot be marked keeps the fingerprint that stored tables have for it', () => {
  const folder = papers({ 'a/ada.pdf': '', 'bo.md': 'x'.repeat(300_000), 'di/photo.png': '' })
  symlinkSync('nowhere', join(folder, 'cy.md'))
  const found = findSubmissions([folder], ['key.md']).map(({ student, content }) => workFingerprint('key', student, content))
  expect(found).toEqual(['w2e86c0328828', 'w153bb2d964dc', 'w02c96795cec3', 'wb2f96558a87f'])
})
