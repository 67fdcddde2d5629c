import { expect, it } from 'vitest'
import { parseLink, withFinishedNote, withWord } from '../../src/browser-lab/run/link.ts'
import { warningsOfEqualWords, wordsOf } from '../../src/marking/hand-in-words.ts'

const run = (lesson: string): string => `lesson=${lesson}&advance=740&until=760&build=0.8.0-1&hash=0123456789abcdef`
const link = (word?: string, lesson = 'mine'): string => `https://example.org/#${withWord(run(lesson), word)}`

it('reads the same run from a link with a word', () => {
  expect(parseLink(withFinishedNote(withWord(run('mine'), 'a&until=0')))).toEqual(parseLink(run('mine')))
})

it("lists the students with one word, but not for earlier links, other labs or the teacher's link", () => {
  const files = {
    ada: [link('one'), link('teacher')],
    bob: [withFinishedNote(link('one')), link('teacher')],
    cyd: [link('two'), withFinishedNote(link('two')), link('one', 'other')],
    dan: [link()],
    eve: [link()],
  }
  const submissions = Object.entries(files).map(([student, links]) => ({
    student,
    words: wordsOf({ ok: true, text: links.join('\n') }, ['mine'], link('teacher')),
  }))
  expect(warningsOfEqualWords('mine', submissions).map((text) => text.split(': ').at(-1))).toEqual(['ada, bob'])
})
