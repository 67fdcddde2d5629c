import { join } from 'node:path'
import { expect, test } from 'vitest'
import { mistakeInStages, readExercise } from '../../src/marking/programs/exercise-loader.ts'
import { findSubmissions, programSubmissions } from '../../src/marking/submissions/file-discovery.ts'
import { papers } from './submission-fixtures.ts'

const stage = { name: 'a', points: 1, seeds: 1, rules: {} }

test.each([
  [undefined, 'the file must export "stages"'],
  [[], 'the file must export "stages"'],
  [[null], 'stage 1 needs a name'],
  [[stage, stage], 'stage 2 needs a name that no other stage has'],
  [[{ ...stage, points: 0.5 }], 'stage "a" needs the field "points"'],
  [[{ ...stage, seeds: 0 }], 'stage "a" needs the field "seeds"'],
  [[{ ...stage, rules: null }], 'stage "a" needs the field "rules"'],
])('the stages %j are rejected', (stages, message) => {
  expect(mistakeInStages(stages)).toContain(message)
})

test('a submission may import the source files of the key, but not its solution', async () => {
  const rules = `export const stages = ${JSON.stringify([stage])}`
  const exercise = await readExercise(papers({ 'rules.ts': rules, 'wire.ts': '', 'solution.ts': '', 'skeleton.ts': '', 'README.md': '' }))
  expect([...exercise.provided.keys()]).toEqual(['rules.ts', 'wire.ts'])
  expect(exercise.stages).toEqual([{ ...stage, hidden: false, origin: ['rules.ts', 0] }])
})

test('each student gets one submission, even with a full handout, a PDF or no runnable file', () => {
  const code = "const quote = '“'"
  const folder = papers({
    'ada/skeleton.ts': code,
    'ada/rules.ts': '',
    'ada/splitbrain-protocol.d.ts': '',
    'ada/notes.pdf': '',
    'bob/skeleton.ts': '',
    'cy/raft.pdf': '',
    'di/README.md': '',
  })
  const found = findSubmissions([folder], [join(folder, 'none')], programSubmissions(['rules.ts']))
  expect(found.map(({ student, content }) => [student, content.ok ? content.text : content.why])).toEqual([
    ['ada/skeleton', code],
    ['bob/skeleton', ''],
    ['cy/raft', 'it is not plain text: save the text as raft.ts'],
    ['di', 'it is a folder without a .ts file'],
  ])
})
