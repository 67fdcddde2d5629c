/** Tests that a violation of an `atEnd` rule shrinks even if its cause comes after the fault phase. */

import { protocol } from 'splitbrain/protocol'
import { expect, test } from 'vitest'
import { loadSimulatedMode, withSimulation } from '../../../src/modes/load-simulation.ts'
import { ChoiceRecorder } from '../../../src/sim/schedule/choice-recorder.ts'
import { scheduleOfSeed } from '../../../src/sim/schedule/seed-schedule.ts'
import { shrinkSeedToSchedule } from '../../../src/sim/shrinking/schedule-shrinker.ts'
import { simulate } from '../../../src/sim/simulate.ts'
import { toMode } from '../../../src/user-protocol/mode.ts'
import { toProgram } from '../../../src/user-protocol/resolved-definition.ts'

function modeDamagedBy(value: unknown) {
  const node = protocol<never>().role(
    { disk: { damaged: false }, memory: {} },
    {
      request(me, op) {
        if (op.value === value) me.disk.damaged = true
        me.ok(op, null)
      },
    },
  )
  const atEnd = { intact: (world) => world.all(node).every(({ disk }) => !disk.damaged) }
  return withSimulation(toMode(toProgram({ checks: [], operations: ['put'], roles: { n: node }, atEnd }, 'test')))
}

test.each([1, 2, 3])('a write of the trailing load of seed %i stays in the shrunk schedule', async (seed) => {
  const recorder = new ChoiceRecorder()
  simulate({ mode: await modeDamagedBy('no value'), seed, observer: recorder })
  const late = recorder.choices.slice(recorder.recoveryAt ?? 0).filter((choice) => choice.does === 'invoke')
  const shrunk = await shrinkSeedToSchedule({ mode: await modeDamagedBy(late[late.length >> 1]?.request.value), seed })
  expect(shrunk?.violation.invariant).toBe('intact')
  expect(shrunk?.steps).toBeLessThanOrEqual(3)
})

test('a seed whose final operations do the damage has a schedule that repeats it', { tags: 'deep' }, async () => {
  const mode = await loadSimulatedMode('test/sim/shrinking/tied-writes.mjs')
  expect(scheduleOfSeed({ mode, seed: 1 })).toMatchObject({ violation: { invariant: 'converged' }, repeats: true })
})
