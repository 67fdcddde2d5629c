/** Tests what labs that run at the same time must not do to each other. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { baseOfRun, isRunOpen, makeRunFolder } from '../../../../src/lab/run/recording/run-folder.ts'
import { block, labText, run } from '../../../lab/suites/run-labs-fixture.ts'

const FAILING = labText(block('Fails', ['> put k v', '> get k', 'another value']))

test('a run that starts between the end of a failed lab and the writing of its result does not prune its folder', async () => {
  const startAnotherRun = ({ folder }) => {
    for (let number = 10; number < 35; number++) {
      const older = join(dirname(folder), `20200101-0000${number}.000-7-1.1`)
      mkdirSync(older)
      writeFileSync(join(older, 'result.json'), '{"status":"failed"}')
    }
    makeRunFolder(baseOfRun(folder), 1, new Date())
  }
  const ran = await run({ 'a.md': FAILING }, { onUnmasked: startAnotherRun })
  const { folder } = ran.suite()
  expect(ran.run.unwritten).toBeUndefined()
  expect(existsSync(join(folder, 'result.json'))).toBe(true)
  expect(isRunOpen(folder)).toBe(false)
})
