/** Tests that the Raft exercise's reference solution earns every point, and that each typical mistake fails the stage meant to catch it. */
import { expect, test } from 'vitest'
import { stages } from '../../../exercises/raft/rules.ts'
import solution from '../../../exercises/raft/solution.ts'
import { firstViolation } from '../../exercises/stage-runner.ts'

const [election, replication, persistence] = stages
const STAGE_OF_BUG = {
  'votes-twice': election,
  'no-term-check-on-replies': election,
  'no-up-to-date-check': replication,
  'no-consistency-check': replication,
  'truncate-on-stale-append': replication,
  'commit-old-term': replication,
  'read-without-log': replication,
  'apply-twice': replication,
  'vote-not-persisted': persistence,
}

test.each(stages)('the solution passes all seeds of $name', async (stage) => {
  expect(await firstViolation(solution, stage)).toBeNull()
})

test('every bug of the solution is assigned to a stage', () => {
  expect(Object.keys(solution.bugs ?? {})).toEqual(Object.keys(STAGE_OF_BUG))
})

test.each(Object.entries(STAGE_OF_BUG))('%s is caught', async (bug, stage) => {
  expect(await firstViolation(solution, stage, bug)).not.toBeNull()
})
