/** Tests that when result files cannot or must not be written, no verdict is lost and no user's text is overwritten. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { exitOfRun } from '../../../src/report/exit-codes.ts'
import { formatVerdictTable } from '../../../src/report/formats/terminal.ts'
import { block, labText, run } from '../../runner/run-labs-fixture.ts'

const LAB = labText(block('Ask', ['> put city Oslo timeout=10s', 'nope']), 'checks: none')

test('--update does not overwrite a file that was edited during the run, and reports it', async () => {
  const saved = `${LAB}A sentence more.\n`
  const ran = await run({ 'a.md': LAB }, { update: true }, undefined, (event) => {
    if (event.type === 'case-end') writeFileSync(event.result.file, saved)
  })
  expect(readFileSync(join(ran.folder, 'a.md'), 'utf8')).toBe(saved)
  expect(ran.run.unwritten).toEqual([
    expect.stringMatching(/a\.md was changed while the lab ran, so it was not updated; run --update again$/),
  ])
  expect(exitOfRun(ran.run)).toBe(3)
})

test('a result that cannot be written is reported after all verdicts, and the exit code is 3', async () => {
  const lab = LAB.replace('\nnope', '')
  const ran = await run({ 'a.md': lab, 'b.md': lab }, {}, undefined, (event) => {
    if (event.type === 'case-end' && event.result.file.endsWith('b.md'))
      mkdirSync(join(dirname(event.result.file), '.splitbrain', 'latest', 'result.json'))
  })
  expect(ran.run.suites.map(({ cases }) => cases.map(({ status }) => status))).toEqual([['passed'], ['passed']])
  expect(formatVerdictTable(ran.run).slice(-2)).toEqual([
    expect.stringMatching(/^! .*result\.json cannot be written: EISDIR \(illegal operation on a directory\)$/),
    expect.stringMatching(/^2 of 2 passed/),
  ])
  expect(exitOfRun(ran.run)).toBe(3)
})
