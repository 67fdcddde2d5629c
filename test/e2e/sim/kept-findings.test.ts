/** Replays the schedules with which a search once broke a shipped protocol, or one of its checks. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT, runBuilt } from '../built-cli-runner.ts'

test('no kept finding returns', async () => {
  const { code, out, err } = await runBuilt(['run', join(ROOT, 'test/fixtures/findings')])
  expect(code, out + err).toBe(0)
})
