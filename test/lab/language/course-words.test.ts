/** The words of a course are explained in every mode, each with a lesson that is there. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { COURSE_WORDS } from '../../../src/lab/language/course-words.ts'
import { helpFor } from '../../../src/lab/language/help.ts'
import { learnAbout } from '../../../src/lab/play/learn.ts'
import { labsFolder } from '../../../src/lab/suites/shipped-labs.ts'
import { dynamo, raft } from './words.ts'

const lines = (topic: string, mode = raft): readonly string[] => {
  const help = helpFor(topic, { mode, modes: [raft, dynamo], checkers: [{ name: 'linearizable', help: 'one order fits' }] })
  return help.ok ? help.lines : [help.message]
}

test.each(COURSE_WORDS)('$word', ({ word, example, lesson }) => {
  expect(existsSync(join(labsFolder(), `${lesson}.md`)), lesson).toBe(true)
  for (const mode of [raft, dynamo]) {
    const help = lines(word, mode)
    expect(help).toContain(`  a lesson that shows it: play ${lesson}`)
    // Help on a command has its examples in a list.
    expect(help).toContain(help.includes('for example') ? `  ${example}` : `  for example: ${example}`)
    expect(lines('words', mode).some((line) => line.includes(word))).toBe(true)
  }
})

test('blanks, plurals and capitals are as people write them', () => {
  expect(lines('Stale reads')).toEqual(lines('stale-read'))
  expect(lines('linearizable').at(-1)).toBe('check linearizable looks for this: one order fits')
})

test('learn takes them too', () => {
  const learnt = (theme: string): string => JSON.stringify(learnAbout({ XDG_STATE_HOME: '/no/such/folder' }, theme))
  expect(learnt('elections')).toContain('election/first-leader')
  expect(learnt('siblings')).toContain('play dynamo/siblings')
  expect(JSON.stringify(learnAbout({}, 'split brain', 'shell'))).toMatch(/splitbrain\S* play primary\/two-primaries/)
  expect(learnt('cooking')).toContain('there is no week or theme cooking')
})
