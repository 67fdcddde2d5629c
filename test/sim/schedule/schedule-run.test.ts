/** Tests that a recorded seed repeats as a schedule, and that a schedule does only what its choices say. */
import { expect, test } from 'vitest'
import { loadSimulatedMode } from '../../../src/modes/load-simulation.ts'
import { DescribedRun } from '../../../src/sim/schedule/described-run.ts'
import { nameOf } from '../../../src/sim/schedule/schedule.ts'
import { ScheduleRun } from '../../../src/sim/schedule/schedule-run.ts'
import { scheduleOfSeed } from '../../../src/sim/schedule/seed-schedule.ts'

const raft = await loadSimulatedMode('raft')
const THREE_NODES = { seed: 4, changes: { nodes: ['n1', 'n2', 'n3'], spares: [] } }

test('the schedule of a failing seed violates the same rule for the same reason, and not without the bug', () => {
  const { schedule, violation } = scheduleOfSeed({ mode: raft, seed: 4, bug: 'local-reads' })
  const replay = (bug) => {
    const run = new ScheduleRun({ mode: raft, bug, ...schedule })
    run.apply(schedule.choices)
    return run.judge()
  }
  expect(violation).not.toBeNull()
  expect(replay('local-reads')).toMatchObject({ invariant: violation.invariant, why: violation.why })
  expect(replay('none')).toBeNull()
})

test('a timer and the deliveries that it causes elect a leader, and no other node acts', () => {
  const described = new DescribedRun({ mode: raft, ...THREE_NODES })
  const { run } = described
  expect(run.messages.pending()).toEqual([])
  for (let timers = 0; timers < 3 && run.world.leader() === null; timers++) {
    described.step({ does: 'timer', node: 'n1' })
    const next = () => run.messages.pending().find(({ to }) => to !== 'n3')
    for (let message = next(); message !== undefined; message = next()) described.step({ does: 'deliver', ...nameOf(message) })
  }
  expect(run.world.leader()).not.toBeNull()
  expect(new Set(described.steps.map(({ process }) => process))).toEqual(new Set(['n1', 'n2']))
  expect(described.steps.flatMap(({ changes }) => changes)).toContainEqual(expect.objectContaining({ path: 'role', after: 'leader' }))
})

test('a choice that cannot be made is refused with its reason', () => {
  const described = new DescribedRun({ mode: raft, ...THREE_NODES })
  expect(described.step({ does: 'deliver', from: 'n1', to: 'n2', type: 'vote', nth: 1 })).toBe('n1 has sent no vote to n2')
  expect(described.step({ does: 'restart', node: 'n2' })).toBe('n2 is up')
  expect(described.step({ does: 'timer', node: 'n9' })).toBe('there is no process n9')
  expect(described.steps).toEqual([])
})
