/** Marks the reference solution of each shipped exercise, and one of its mistakes, through the generated autograder. */
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { grade, removeControlGroupsAfterAll, scores, unpack } from '../../e2e/course/autograder.ts'
import { papers } from '../../marking/submission-fixtures.ts'

removeControlGroupsAfterAll()

test.concurrent.each([
  { name: 'primary-backup', points: ['one-server: 2/2', 'backup: 3/3', 'crashes: 2/2', 'failover: 3/3'], mistake: 'log-repeats' },
  { name: 'paxos', points: ['one-proposer: 3/3', 'rivals: 4/4', 'crashes: 3/3'], mistake: 'answer-early' },
  { name: 'raft', points: ['election: 3/3', 'replication: 4/4', 'persistence: 3/3'], mistake: 'votes-twice' },
])('$name: full marks for the solution, and none for the first stage with $mistake', async ({ name, points, mistake }) => {
  const root = papers({})
  await unpack(root, name)
  const solution = readFileSync(`exercises/${name}/solution.ts`, 'utf8')
  expect(scores((await grade(root, { 'skeleton.ts': solution })).tests)).toEqual(points)
  const { tests } = await grade(root, { 'skeleton.ts': solution.replaceAll(`me.bug('${mistake}')`, 'true') })
  expect(tests[0]).toMatchObject({ score: 0, output: expect.stringMatching(/ broke .*--stage 1 --seeds \d+.*A short run that fails/s) })
})
