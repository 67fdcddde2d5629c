import { expect, test } from 'vitest'
import { loadSimulatedMode } from '../../../src/modes/load-simulation.ts'
import { ScheduleRun } from '../../../src/sim/schedule/schedule-run.ts'
import { scheduleOfSeed } from '../../../src/sim/schedule/seed-schedule.ts'
import { deepOnly } from '../../depth.ts'

test.each(['raft', 'sharded'])(
  'the recovery phase of %s reuses no value that a schedule has written',
  { timeout: 400_000 },
  async (name) => {
    const mode = await loadSimulatedMode(name)
    for (const seed of [1, ...deepOnly(2, 3, 4, 5, 6)]) {
      const { schedule } = scheduleOfSeed({ mode, seed })
      const run = new ScheduleRun({ mode, ...schedule })
      run.apply([...schedule.choices.slice(0, Math.min(3000, schedule.choices.length / 4)), { does: 'recover' }])
      const sent = run.run.history.filter(({ type, f }) => type === 'invoke' && ['put', 'append', 'push', 'txn'].includes(f))
      const appendsOf = (steps) => steps.filter(([f]) => f === 'append')
      const writes = sent.flatMap(({ f, key, value }) => (f === 'txn' ? appendsOf(value) : [[f, key, value]])).map(String)
      expect(writes.filter((write, at) => writes.indexOf(write) !== at)).toEqual([])
      expect(run.judge()).toBeNull()
    }
  },
)
