/** Runs the full screen of a simulated lab on a real pseudo-terminal. */
import { expect, onTestFinished, test } from 'vitest'
import { freshFolder } from '../built-cli-runner.ts'
import { openSession } from '../pseudo-terminal.ts'

test('the screen outlives a reset, which ends simulated processes, and leaves without an error', async () => {
  const session = openSession(freshFolder(), ['--timing', '7'])
  onTestFinished(() => session.end())
  await session.sees(/healthy/)
  session.type('reset nodes=3\r')
  await session.sees(/all 3 nodes/)
  session.type('quit\r')
  await session.sees(/left \d+/)
  expect(session.text()).toContain('left 0')
  expect(session.text()).toContain('--timing 7')
  expect(session.text()).not.toContain('splitbrain:')
  expect(session.settings('after')).toBe(session.settings('before'))
})
