import { expect, test } from 'vitest'
import type { Verdict } from '../../../src/checkers/checker.ts'
import { BypassWatch } from '../../../src/drivers/servers/bypass-watch.ts'
import { withCaveat } from '../../../src/lab/expect/check-runner.ts'
import type { BypassResult } from '../../../src/network/tcp/bypass-check.ts'

const VALID: Verdict = { verdict: 'valid', why: 'all is well', witness: [], operations: 1, open: 0 }

/** Returns the verdict after a run in which the bypass checks gave these results. */
async function after(results: BypassResult[], verdict = VALID): Promise<Verdict> {
  const watch = new BypassWatch(
    async () => results.shift() ?? { kind: 'clean' },
    () => {},
  )
  for (let left = results.length; left > 0; left--) await watch.look()
  return withCaveat(verdict, await watch.look())
}

test('a leak earlier in the run makes a valid verdict unknown, and leaves a violation standing', async () => {
  const leak: BypassResult = { kind: 'leak', reason: 'n1 is connected to n2' }
  expect(await after([leak])).toMatchObject({ verdict: 'unknown', why: expect.stringContaining('n1 is connected to n2') })
  expect((await after([leak], { ...VALID, verdict: 'invalid' })).verdict).toBe('invalid')
  expect(await after([{ kind: 'clean' }])).toEqual(VALID)
})

test('a verdict says so if the lab could not look for leaks', async () => {
  const verdict = await after([{ kind: 'cannot-look', reason: 'no /proc' }])
  expect(verdict).toMatchObject({ verdict: 'valid', why: expect.stringMatching(/^all is well; note: .*no \/proc$/) })
})
