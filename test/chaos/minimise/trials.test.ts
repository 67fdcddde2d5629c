/** A shrunk lab must pass on a corrected system, although a warning costs the verdict by default. */
import { expect, test } from 'vitest'
import { tryBest } from '../../../src/chaos/minimise/trials.ts'

const PASSED = { cases: [], checks: [], incidents: [], cut: 'none', strict: true }

test.each([
  [[{ code: 'fault-never-struck', message: '' }], true],
  [[], undefined],
])('with the warnings %j in the run without the bug, the lab allows warnings: %s', async (warnings, allowsWarnings) => {
  const plain = { conditions: { isSimulated: false, timing: 1 }, result: PASSED, violation: { cause: null } }
  const replay = async (_script, conditions) => (conditions.withoutBug ? { result: { ...PASSED, warnings }, violation: null } : plain)
  const search = { isSimulated: false, recording: { mode: { settings: [] } }, replayer: { replay }, soughtAfter: () => [] }
  const tried = await tryBest(search, [{ script: { settings: { bug: 'local-reads' } }, replays: [plain] }], new AbortController().signal)
  expect([tried.exitCodeWithoutBug, tried.failing.script.allowsWarnings]).toEqual([0, allowsWarnings])
})
