/** Tests what labs that run at the same time must not do to each other. */
import { existsSync, mkdirSync, readdirSync, realpathSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { baseOfRun, makeRunFolder } from '../../../src/lab/run/recording/run-folder.ts'
import { isRunOpen } from '../../../src/report/run-lookup.ts'
import { block, labText, run } from '../../runner/run-labs-fixture.ts'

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

test('inOrder reports the labs up to the first failure of the list, and leaves no result of the later ones', async () => {
  const endless = labText(block('Waits', ['> wait 10m']), 'limit: 20m')
  const files = { 'a.md': labText(block('Passes', ['> wait 300ms'])), 'b.md': FAILING, 'c.md': FAILING, 'd.md': endless }
  const unmasked = []
  const request = { jobs: 4, inOrder: true, stopsAtViolation: true, onUnmasked: (result) => unmasked.push(result) }
  const { run: result, events, folder, suite } = await run(files, request)
  for (const suites of [result.suites, unmasked]) expect(suites.map(({ file }) => basename(file))).toEqual(['a.md', 'b.md'])
  expect(events.map(({ type }) => type)).toEqual(['suite-start', 'case-end', 'suite-end', 'suite-start', 'case-end', 'suite-end'])
  const runs = join(folder, '.splitbrain/runs')
  const withResult = readdirSync(runs).filter((name) => existsSync(join(runs, name, 'result.json')))
  expect(withResult.sort()).toEqual(result.suites.map((one) => basename(one.folder)).sort())
  expect(realpathSync(join(folder, '.splitbrain/latest'))).toBe(realpathSync(suite('b.md').folder))
})
