/** Tests the primary-backup and Paxos exercises in the simulator, with the seeds that `mark` uses. */
import { describe, expect, test } from 'vitest'
import { stages as paxosStages } from '../../../exercises/paxos/rules.ts'
import paxosSkeleton from '../../../exercises/paxos/skeleton.ts'
import paxosSolution from '../../../exercises/paxos/solution.ts'
import { stages as primaryBackupStages } from '../../../exercises/primary-backup/rules.ts'
import primaryBackupSkeleton from '../../../exercises/primary-backup/skeleton.ts'
import primaryBackupSolution from '../../../exercises/primary-backup/solution.ts'
import type { Protocol, Stage } from '../../../src/protocol/public/types.ts'
import { firstViolation } from '../../exercises/stage-runner.ts'

interface Exercise {
  readonly name: string
  readonly stages: readonly Stage[]
  readonly skeleton: Protocol
  readonly solution: Protocol
  /** For each typical mistake, the stage (counted from 1) that is meant to catch it. */
  readonly mistakes: Readonly<Record<string, number>>
}

const EXERCISES: readonly Exercise[] = [
  {
    name: 'primary-backup',
    stages: primaryBackupStages,
    skeleton: primaryBackupSkeleton,
    solution: primaryBackupSolution,
    mistakes: {
      'log-repeats': 1,
      'answer-early': 2,
      'append-blindly': 2,
      'copy-before-disk': 3,
      'confirm-before-disk': 3,
      'no-fence': 4,
      'grant-both': 4,
    },
  },
  {
    name: 'paxos',
    stages: paxosStages,
    skeleton: paxosSkeleton,
    solution: paxosSolution,
    mistakes: {
      'answer-early': 1,
      'keep-own-value': 1,
      'break-promise': 2,
      'count-twice': 2,
      'count-old-promises': 2,
      'forget-on-restart': 3,
    },
  },
]

describe.each(EXERCISES)('$name', ({ stages, skeleton, solution, mistakes }) => {
  test.each(stages)('the solution passes every seed of the stage $name', async (stage) => {
    expect(await firstViolation(solution, stage)).toBeNull()
  })

  test.each(stages)('the skeleton fails the stage $name with a hint on what to implement', async (stage) => {
    expect(await firstViolation(skeleton, stage)).toMatchObject({ seed: 1, why: expect.stringContaining('is not written yet') })
  })

  test('every bug of the solution is listed here', () => {
    expect(Object.keys(mistakes)).toEqual(Object.keys(solution.bugs ?? {}))
  })

  test.each(Object.entries(mistakes))('the bug %s violates a safety invariant of stage %i', async (bug, number) => {
    const stage = stages[number - 1] ?? expect.unreachable()
    const { always, history, checks = [] } = stage.rules
    expect([...Object.keys({ ...always, ...history }), ...checks]).toContain((await firstViolation(solution, stage, bug))?.invariant)
  })
})
