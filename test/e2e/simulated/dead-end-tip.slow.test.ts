import { expect, onTestFinished, test } from 'vitest'
import { freshFolder } from '../built-cli-runner.ts'
import { openSession } from '../pseudo-terminal.ts'

test('the screen suggests reset once a majority has lost its disks, and not before', async () => {
  const session = openSession(freshFolder(), ['--timing', '7'])
  onTestFinished(() => session.end())
  await session.sees(/healthy/)
  session.type('wipe n1 n2\r')
  await session.sees(/"recover"/)
  expect(session.text()).not.toContain('"reset"')
  session.type('wipe n3\r')
  await session.sees(/"reset"/)
})
