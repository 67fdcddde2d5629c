/** Tests that a rule reads the clocks that handlers see: in the simulator, in the fast engine and in `explore`. */
import { type Definition, protocol } from 'splitbrain/protocol'
import { expect, test } from 'vitest'
import { scheduleOfTrace } from '../../src/explore/output/trace-to-schedule.ts'
import { MS } from '../../src/protocol/time.ts'
import { startEngine } from '../../src/protocol-sim/engine/start-engine.ts'
import type { Choice } from '../../src/sim/schedule/schedule.ts'
import { ScheduleRun } from '../../src/sim/schedule/schedule-run.ts'
import { simulate } from '../../src/sim/simulate.ts'
import { toProgram } from '../../src/user-protocol/resolved-definition.ts'
import { runExplore } from '../explore/run-explore.ts'
import { simulated } from './protocols.ts'

const p = protocol()
const RULE = 'the lease runs'

/** The node never renews its lease, and its timer changes no state. So only time can break the rule. */
function expiringLease(): Definition {
  const node = p.role(
    { memory: { until: 0 } },
    {
      start(me) {
        me.memory.until = me.now + 250
        me.every('tick', 100)
      },
      timers: { tick() {} },
    },
  )
  const runs = ({ memory, now }): boolean => memory.until === 0 || now < memory.until
  return { operations: [], roles: { n1: node }, always: { [RULE]: (world) => world.all(node).every(runs) } }
}

test('the clocks of a rule are those of the handler, under drift and jumps', async () => {
  const node = p.role(
    { memory: { now: 0, wall: 0, isNew: false } },
    {
      start: (me) => me.every('tick', 100),
      timers: { tick: (me) => void Object.assign(me.memory, { now: me.now, wall: me.wall, isNew: true }) },
    },
  )
  const offsetsMs = new Set<number>()
  const isSame = ({ memory, now, wall }): boolean => {
    offsetsMs.add(wall - Math.floor(now))
    return !memory.isNew || (memory.now === now && memory.wall === wall)
  }
  const mode = await simulated({ operations: [], roles: { n1: node }, always: { same: (world) => world.all(node).every(isSame) } })
  for (let seed = 1; seed <= 12; seed++) expect(simulate({ mode, seed }).violation).toBeUndefined()
  expect(offsetsMs.size).toBeGreaterThan(1)
})

test.each([
  [1, 3],
  [0.8, 3],
])('at the rate %d, the simulator and the fast engine find the lease expired after %d ticks', async (rate, ticks) => {
  const definition = expiringLease()
  const { engine, run } = startEngine(toProgram(definition, 'mine'), { mode: await simulated(definition), seed: 1 })
  const tick = { does: 'timer', node: 'n1' } as const
  const violated = [{ does: 'clock', node: 'n1', rate, jumpMs: 0 } as const, ...Array(ticks).fill(tick)].map((choice) => {
    engine.apply(choice)
    run.apply([choice])
    expect(engine.cluster.violated).toBe(run.violation?.invariant ?? null)
    return engine.cluster.violated
  })
  expect(violated).toEqual([...Array(ticks).fill(null), RULE])
  expect(run.nowUs / MS).toBeCloseTo(300 / rate, -1)
})

test('the witness has the clock that the rule has read', async () => {
  const run = new ScheduleRun({ mode: await simulated(expiringLease()), seed: 1 })
  run.apply(Array<Choice>(3).fill({ does: 'timer', node: 'n1' }))
  const { now, 'memory.until': until } = Object.fromEntries(run.test.witnessOf(RULE).fields.map(({ path, value }) => [path, value]))
  expect(now - until).toBeCloseTo(50)
})

test.each([true, false])('explore finds the expiry with faults.clock %s, and the simulator repeats it', async (clock) => {
  const definition = { ...expiringLease(), faults: { clock } }
  const { failure } = await runExplore(definition, { timers: 3 })
  expect(failure).not.toBeNull()
  const mode = await simulated(definition)
  const { choices, ...start } = scheduleOfTrace(mode, toProgram(definition, 'test'), 'none', failure)
  const run = new ScheduleRun({ mode, ...start })
  run.apply(choices)
  expect(run.judge()?.invariant).toBe(RULE)
})
