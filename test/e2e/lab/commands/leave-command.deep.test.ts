import { expect, onTestFinished, test } from 'vitest'
import { openLabFor } from '../../../../src/runner/open-lab.ts'
import { freshFolder, must } from '../../../lab/real-lab.ts'
import { eventually } from '../../../wait.ts'

/** The step-by-step behaviour of `leave` is tested in `test/lab/run/leave-tracker.test.ts`. */
test('an aborted leave names the nodes it waits for, and the process exits once its data is handed off', async () => {
  const lab = await openLabFor({ mode: 'dynamo', nodes: 6, seed: 3, baseDir: freshFolder() })
  onTestFinished(() => lab.close())
  await must(lab, 'expect healthy within 20s')
  await must(lab, ...Array.from({ length: 12 }, (_, i) => `put k${i} v timeout=10s`), 'expect incoming(all) = 0 within 20s', 'kill n4')
  const patience = new AbortController()
  const leaving = lab.do('leave n6', { signal: patience.signal })
  const told = (): readonly (string | undefined)[] => lab.run.events.recent().map(({ text }) => text)
  await eventually(() => expect(told()).toContain('leave n6 waits for n4, which is dead'))
  patience.abort()
  expect((await leaving).status).toBe('unknown')
  expect(lab.run.cluster.ids).toContain('n6')
  await must(lab, 'restart n4')
  await eventually(() => expect(lab.run.cluster.ids).not.toContain('n6'))
  await must(lab, 'expect healthy within 20s', 'expect placement')
})
