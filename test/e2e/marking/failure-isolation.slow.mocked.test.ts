/** Tests that a failure in one student's submission, or a disk error, does not affect other students' marks. */
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { markLabs } from '../../../src/marking/mark-labs.ts'
import type { StudentMarked } from '../../../src/marking/marking-types.ts'
import { EnvironmentFailure } from '../../../src/util/io/environment-errors.ts'
import { freshFolder } from '../../lab/real-lab.ts'
import { fence, keyText, papers } from '../../marking/submission-fixtures.ts'

vi.mock(import('../../../src/lab/results/result-files.ts'), async (original) => ({
  ...(await original()),
  endSession: async (run) => {
    await run.close()
    throw new EnvironmentFailure('ENOSPC: no space left on device')
  },
  writeSuiteResult: () => {
    throw new EnvironmentFailure('ENOSPC: no space left on device')
  },
}))
vi.mock(import('../../../src/marking/submissions/block-extraction.ts'), async (original) => {
  const real = await original()
  return {
    ...real,
    extractBlocks: (key, file, text) => {
      if (file.endsWith('bob.md')) throw new Error('a slip of ours')
      return real.extractBlocks(key, file, text)
    },
  }
})

const KEY = keyText(fence('lab todo it', '> put a 1') + fence('lab check it', '> get a', '1'), 'checks: none')

test('a full disk when the lab closes costs no points, and the exit code reports an environment failure', async () => {
  const folder = papers({ 'key.md': KEY, 'ada.md': fence('lab todo it', '> put a 1') })
  const request = { solutions: [folder], key: join(folder, 'key.md'), seedFromName: false, jobs: 1, patience: 1, csv: null }
  const { rows, code } = await markLabs({ ...request, baseDir: freshFolder() }, () => {}, new AbortController().signal)
  expect(rows).toMatchObject([{ student: 'ada', points: 1, failed: null }])
  expect(code).toBe(3)
})

test('a full disk loses the run folder but no points; an internal error affects only that student', async () => {
  const folder = papers({ 'key.md': KEY, 'ada.md': fence('lab todo it', '> put a 1'), 'bob.md': '', 'eve.md': '# nothing' })
  const told: StudentMarked[] = []
  const { rows, code } = await markLabs(
    {
      solutions: [folder],
      key: join(folder, 'key.md'),
      seedFromName: false,
      jobs: 2,
      patience: 1,
      csv: null,
      baseDir: freshFolder(),
    },
    (one) => told.push(one),
    new AbortController().signal,
  )
  const failed = (text: string | null): string | null => text?.replaceAll(`${folder}/`, '') ?? null
  expect(rows.map((row) => [row.student, row.points, failed(row.failed)])).toEqual([
    ['ada', 1, null],
    ['bob', null, 'bob.md: it could not be marked: a slip of ours'],
    ['eve', 0, 'eve.md has no block "lab todo it"'],
  ])
  const ada = told.find(({ student }) => student === 'ada')
  expect([code, ada?.incidents, ada?.reproduceCommands]).toEqual([3, ['the run could not be saved: ENOSPC: no space left on device'], []])
})
