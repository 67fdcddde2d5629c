/** The end of a lab drains a queue that answers only with its length. `job-drain.slow.test.ts` has the cases that wait. */
import { expect, test } from 'vitest'
import { runQueueLab, withLostAnswer } from './toy-queue-lab.ts'

test.runIf(process.platform === 'linux')('finds a lost job for which a push without an answer makes up in the length', async () => {
  const { code, check } = await runQueueLab('dropped-job', '> push mail important', ...withLostAnswer('push mail other'))
  expect(code).toBe(1)
  expect(check?.witness.filter(({ type, f }) => type === 'invoke' && f === 'push').map(({ value }) => value)).toEqual(['important'])
})
