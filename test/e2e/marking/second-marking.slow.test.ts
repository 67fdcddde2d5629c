/** Continues tables of 0.6.0 that have a teacher's points, after the student has added a link for another lab. */

import { cpSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { deepOnly } from '../../depth.ts'
import { freshFolder } from '../built-cli-runner.ts'
import { cli } from '../course/autograder.ts'

function copyOfFixtures() {
  const root = freshFolder()
  cpSync(new URL('../../fixtures/second-marking', import.meta.url), root, { recursive: true })
  return root
}

test.each(['correction', ...deepOnly('decided')])("the teacher's points stand in %s, with totals for Moodle", async (week) => {
  const { stdout, exitCode } = await cli(
    copyOfFixtures(),
    `mark ${week}/class --key keys --csv ${week}/marks.csv --totals - --totals-for moodle`,
  )
  expect(stdout.split(/\r?\n/)).toContain('Participant 1,Ada Lee,6,-')
  expect(exitCode).toBe(0)
})

test('an archive without any work has rows for its students', { tags: 'deep' }, async () => {
  const root = copyOfFixtures()
  writeFileSync(join(root, 'decided/class/Ada Lee_1_assignsubmission_onlinetext/onlinetext.html'), 'Sorry')
  const { stdout, exitCode } = await cli(root, 'mark decided/class --key keys --csv -')
  expect(stdout).toMatch(/^Ada Lee_1,attack,,2,/m)
  expect(exitCode).toBe(3)
})

test('a deleted row is marked again', { tags: 'deep' }, async () => {
  const root = copyOfFixtures()
  const totals = async () => (await cli(root, 'mark correction/class --key keys/gate.md --csv new.csv --totals -')).stdout
  expect(await totals()).toMatch(/^Ada Lee_1,3,/m)
  const table = join(root, 'new.csv')
  writeFileSync(table, readFileSync(table, 'utf8').replace(/^Ada Lee_1,attack,.*\r?\n/m, ''))
  expect(await totals()).toMatch(/^Ada Lee_1,3,/m)
})

test('a link whose key was renamed gets a warning', { tags: 'deep' }, async () => {
  const root = copyOfFixtures()
  renameSync(join(root, 'keys/gate.md'), join(root, 'keys/second.md'))
  const { stderr } = await cli(root, 'mark correction/class --key keys --csv -')
  expect(stderr).toMatch(/^warning: .*\bgate\b/m)
})
