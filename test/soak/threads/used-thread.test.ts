import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { labsFolder } from '../../../src/runner/bundled-labs.ts'
import { loadLabs } from '../../../src/runner/lab-loader.ts'
import { compareWithFreshThreads, SIMULATED_MODES } from '../../e2e/simulated/used-thread.ts'

test('every bundled lab runs in a used thread as in a fresh one, in shuffled order', { timeout: 120 * 60_000 }, async () => {
  const labs = await loadLabs({ paths: [labsFolder()], stdin: null, tags: [], update: false })
  const files = labs.filter(({ lab }) => lab.runs.some(({ mode }) => SIMULATED_MODES.includes(mode))).map(({ file }) => file)
  const [shuffled] = await fc.sample(fc.shuffledSubarray(files, { minLength: files.length }), 1)
  const modes = await compareWithFreshThreads(shuffled)
  expect(modes).toEqual(expect.arrayContaining(SIMULATED_MODES))
})
