/** Helpers that mark the sample solutions of a bundled exercise on real clusters, as a teacher would. */
import { readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { expect } from 'vitest'
import type { Exercise } from '../marking/exercise-fixtures.ts'
import { runBuilt } from './built-cli-runner.ts'

export type Solution = 'right' | 'wrong' | 'empty' | 'trick'

/** Asserts that the right solution gets full points and the others none. `flags` are extra arguments for `mark`. */
export async function markExercise({ key, solutions }: Exercise, of: readonly Solution[], ...flags: readonly string[]): Promise<void> {
  const files = of.map((name) => join(solutions, `${name}.md`))
  const ran = await runBuilt(['mark', ...files, '--key', key, '--csv', 'marks.csv', '--jobs', '2', ...flags])
  expect(ran).toMatchObject({ code: 0, err: '' })
  const [head, ...rows] = readFileSync(join(ran.dir, 'marks.csv'), 'utf8').trimEnd().split('\r\n')
  expect(head).toBe(
    'student,block,points,of,failed,prediction,seed,result,runs,work,handin,splitbrain_version,splitbrain_lab,splitbrain_title,splitbrain_marked',
  )
  const marks = rows.map((row) => row.split(','))
  expect(of.map((name) => marks.filter(([student]) => student === name).length)).toEqual(of.map(() => marks.length / of.length))
  for (const [student = '', block, points, most, ...failed] of marks) {
    if (student === 'right') expect([block, points, failed[0]]).toEqual([block, most, ''])
    else expect([block, points]).toEqual([block, '0'])
    // A failing solution's row gives the file and line of the failure, in the answer key's check or in the student's file.
    if (student === 'wrong' || student === 'empty') expect(failed.join(',')).toMatch(/\.md:\d+: /)
  }
  // A `trick` solution fills in one block. That block must run, and then fail at a line of the answer key.
  if (of.includes('trick')) expect(rows.filter((row) => row.startsWith('trick,')).join('\n')).toContain(`${basename(key)}:`)
  expect(ran.out).toMatch(/^✓ right {2}(\d+) of \1 /m)
}
