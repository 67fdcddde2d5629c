/** Which file of which student each lab of an assignment gets, in the layouts that teachers and platforms make. */
import { join, relative } from 'node:path'
import { expect, it } from 'vitest'
import { loadAssignmentKeys } from '../../src/marking/assignment-keys.ts'
import { findSubmissions, LABS_AND_LINKS } from '../../src/marking/submissions/file-discovery.ts'
import { sortClassWork } from '../../src/marking/submissions/lab-matching.ts'
import { fence, keyText, papers } from './submission-fixtures.ts'

const lab = (title: string): string => keyText(fence('lab todo it', '> put a 1') + fence('lab check it', '> get a', '1'), `title: ${title}`)
const [A, B, OTHER] = [lab('One'), lab(`"Two: it's"`), lab('Three')]
const LINK = '<a href="https://example.org/#lesson=c&amp;advance=20&amp;until=40">mine</a>'
const KEYS = { 'keys/a.md': A, 'keys/b.md': B, 'keys/c.md': keyText(fence('lab', '> put a 1')) }

/** `students` has each student's labs, such as `ab`. */
async function sort(files: Record<string, string>, given = ['in'], keyPath = 'keys') {
  const root = papers({ ...KEYS, ...Object.fromEntries(Object.entries(files).map(([name, text]) => [`in/${name}`, text])) })
  const keys = await loadAssignmentKeys([join(root, keyPath)])
  const paths = given.map((path) => join(root, path))
  const { chosen, warnings } = sortClassWork(findSubmissions(paths, [], LABS_AND_LINKS), [], paths, keys, ({ name }) => [name])
  const students: Record<string, string> = {}
  for (const [name, own] of chosen) for (const { student } of own) students[student] = `${students[student] ?? ''}${name}`
  const used = [...chosen.values()].flat().map(({ path }) => relative(join(root, 'in'), path))
  return { students, used, warnings }
}

it.each([
  ['a flat folder', { 'ada.md': A, 'ada.txt': LINK, 'bob.md': A }, { ada: 'ac', bob: 'a' }],
  ['downloads of a class in one folder', { 'a.md': A, 'a (1).md': A }, { a: 'a', 'a (1)': 'a' }],
  ['a folder for each student', { 'ada/session.md': A, 'ada/session (1).md': B, 'bob/mine.md': B }, { ada: 'ab', bob: 'b' }],
  ['file names that say nothing', { 'ada/x.md': A, 'ada/y.md': B, 'bob/old/z.md': A }, { ada: 'ab', bob: 'a' }],
  ['a second hand-in under a new name', { 'ada/x.md': A, 'ada/y.md': B, 'cy/u.md': A, 'cy/v.md': A }, { ada: 'ab', cy: 'a' }],
  ['a folder for each lab', { '1/ada.md': A, '1/bob.md': A, '2/ada.md': B, '2/bob.md': B }, { ada: 'ab', bob: 'ab' }],
  ['tutorials', { 'mon/ada.md': A, 'mon/bob.md': A, 'tue/eve.md': A }, { ada: 'a', bob: 'a', eve: 'a' }],
  ['a tutorial with an unnamed file', { 'mon/ada.md': A, 'mon/session.md': A }, { ada: 'a', session: 'a' }],
  ['the only folder, with two unnamed files for one lab', { 'ada/a.md': A, 'ada/session.md': A }, { ada: 'a' }],
  ['a folder of late work', { 'ada.md': A, 'late/bob.md': A }, { ada: 'a', bob: 'a' }],
  ['namesakes', { 'mon/ada/a.md': A, 'mon/bob/a.md': A, 'tue/ada/a.md': A }, { 'mon/ada': 'a', bob: 'a', 'tue/ada': 'a' }],
  [
    "Moodle's folders",
    {
      'Ada Øst_12_assignsubmission_file/x.md': A,
      'Ada Øst_12_assignsubmission_file/more/y.md': B,
      'Ada Øst_12_assignsubmission_onlinetext/onlinetext.html': LINK,
      'Ada Øst_13_assignsubmission_file_/x.md': A,
    },
    { 'Ada Øst_12': 'abc', 'Ada Øst_13': 'a' },
  ],
  [
    'Moodle without folders',
    {
      'Bo_7_assignsubmission_file_a.md': A,
      'Bo_7_assignsubmission_onlinetext_onlinetext.html': LINK,
      'Cy_8_assignsubmission_file_a.md': B,
    },
    { Bo_7: 'ac', Cy_8: 'b' },
  ],
  [
    'Canvas',
    {
      'østada_12_901_a-1.md': A,
      'østada_12_902_b_2_3_x.md': B,
      'leebo_LATE_13_903_a.md': A,
      'cy_14_text.html': LINK,
      'di_LATE_15_link.html': LINK,
    },
    { østada_12: 'ab', leebo_13: 'a', cy_14: 'c', di_15: 'c' },
  ],
  ['anonymous marking in Canvas', { 'anon_x7Kp2_901_a.md': A, 'LATE_anon_Qr5tz_902_a.md': A }, { anon_x7Kp2: 'a', anon_Qr5tz: 'a' }],
  ['names that only look like those of Canvas', { 'hw_2_1_ada.md': A, 'hw_2_1_bob.md': A }, { hw_2_1_ada: 'a', hw_2_1_bob: 'a' }],
])('finds the students in %s', async (_, files, students) => {
  expect((await sort(files)).students).toEqual(students)
})

it('gives a student the same name in the class, alone, and with one key', async () => {
  const files = { 'ada/a.md': A, 'ada/b.md': B, 'bob/a.md': A }
  expect((await sort(files, ['in/ada'])).students).toEqual({ ada: 'ab' })
  expect((await sort(files, ['in/ada/b.md', 'in/bob/a.md'])).students).toEqual({ ada: 'b', bob: 'a' })
  expect(await sort(files, ['in'], 'keys/a.md')).toMatchObject({ students: { ada: 'a', bob: 'a' }, used: ['ada/a.md', 'bob/a.md'] })
})

it('takes the latest copy that has work, and warns of each file that no lab takes', async () => {
  const blank = A.replace('> put a 1\n', '')
  const files = { 'a.md': A, 'a (9).md': A, 'a (10).md': A, 'a (11).md': blank, 'b.md': B, 'other.md': OTHER, 'report.pdf': '' }
  const { used, warnings } = await sort(Object.fromEntries(Object.entries(files).map(([name, text]) => [`ada/${name}`, text])))
  expect(used).toEqual(['ada/a (10).md', 'ada/b.md'])
  const warned = warnings.map((warning) => /ada\/(.*?\.\w+)/.exec(warning)?.[1])
  expect(warned).toEqual(['a (11).md', 'a (9).md', 'a.md', 'other.md', 'report.pdf'])
})

it('warns of a folder that it splits into students, and of a file that counts for only one of its labs', async () => {
  expect((await sort({ 'mon/ada.md': A, 'mon/bob.md': A })).warnings).toEqual([expect.stringContaining('in/mon')])
  const { used, warnings } = await sort({ 'ada_1_1_x.md': `${A}\n${LINK}`, 'ada_1_2_y.txt': LINK, 'bob_2_3_x.md': A })
  expect([used.includes('ada_1_1_x.md'), warnings]).toEqual([true, [expect.stringMatching(/ada_1_1_x.*ada_1_2_y/)]])
})

it('gives each lab the file of a student who has nothing that fits', async () => {
  expect((await sort({ 'ada/a.md': A, 'bob/work.docx': '' })).students).toEqual({ ada: 'a', bob: 'abc' })
})

it.each([
  ['name', { 'x/a.md': A, 'y/a.md': B }],
  ['title', { 'a.md': A, 'b.md': A }],
])('refuses two keys with the same %s', async (word, files) => {
  await expect(loadAssignmentKeys([papers(files)])).rejects.toThrow(word)
})
