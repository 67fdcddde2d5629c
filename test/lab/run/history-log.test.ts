/**
 * Tests write errors of the history file. Checkers depend on it, so the lab must fail with a reason, never with a stack trace or a valid
 * verdict.
 */

import { expect, test } from 'vitest'
import { HistoryLog } from '../../../src/lab/run/recording/history-log.ts'
import { eventually } from '../../wait.ts'

test.skipIf(process.platform !== 'linux')('a full disk is reported once, and both checking and closing the log throw', async () => {
  const told: string[] = []
  const log = new HistoryLog('/dev/full', {
    nowNs: () => performance.now() * 1e6,
    onFull: () => {},
    onUnwritable: ({ message }) => told.push(message),
  })
  const write = (): void => log.recorder.fault({ kind: 'kill', nodes: ['n1'], text: 'kill n1' })
  write()
  await eventually(() => expect(told).toHaveLength(1))
  expect(told[0]).toBe('/dev/full cannot be written: ENOSPC: no space left on device, write')
  write()
  expect(() => log.settle()).toThrow('/dev/full cannot be written: ENOSPC')
  expect(() => log.close()).toThrow('/dev/full cannot be written: ENOSPC')
  expect(told).toHaveLength(1)
})
