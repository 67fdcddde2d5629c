/** Tests what chaos does about a fault that does not end as planned. */

import { expect, test } from 'vitest'
import { ChaosRunner } from '../../../src/lab/nemesis/chaos-runner.ts'
import { RecoveryRecord } from '../../../src/lab/run/recovery-record.ts'
import { commandOn } from '../../../src/language/command-parts.ts'
import { checkTermination } from '../../../src/runner/recovery-liveness-check.ts'

test('a join of unknown outcome is undone and reported', async () => {
  const lines = []
  const execute = async (line) => (lines.push(line) === 1 ? { ok: false, isUnknown: true } : { ok: true })
  const run = { options: { seed: 1 }, processViews: () => [] }
  const runner = new ChaosRunner(run, 1, (self) => self.inject('join n6', commandOn('leave', ['n6'])), execute)
  await runner.stop()
  expect([lines, runner.unconfirmed, runner.injected]).toEqual([['join n6', 'leave n6'], ['join n6'], 0])
})

test.each([
  ['the lab', undefined, true],
  ['chaos', { struck: { wipe: 1 } }, false],
])('termination, if a node that %s wiped never catches up', async (_, chaos, passed) => {
  const run = {
    mode: { health: {} },
    driver: {},
    clock: { nowNs: () => 0 },
    injected: { damaged: new Set() },
    record: { recovery: new RecoveryRecord() },
    health: { observed: { state: 'degraded' }, predicted: { state: 'degraded' } },
    history: { recorder: { faults: () => [{ kind: 'wipe' }] } },
    processViews: () => [{ id: 'n1', state: 'live' }],
    lostForGood: () => true,
  }
  const lab = { run, exercised: { chaos }, typeAs: async () => ({ ok: false, text: '' }) }
  expect(await checkTermination(lab, false)).toMatchObject({ verdict: 'invalid', passed })
})
