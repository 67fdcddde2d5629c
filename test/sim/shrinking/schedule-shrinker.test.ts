/** Tests that a shrunk schedule is short, breaks the same rule, and is a run that the protocol's faults allow. */
import { type Definition, protocol } from 'splitbrain/protocol'
import { describe, expect, test } from 'vitest'
import { withSimulation } from '../../../src/modes/load-simulation.ts'
import { type Choice, processOf } from '../../../src/sim/schedule/schedule.ts'
import { ScheduleRun } from '../../../src/sim/schedule/schedule-run.ts'
import { shrinkSchedule, shrinkSeedToSchedule } from '../../../src/sim/shrinking/schedule-shrinker.ts'
import type { SimulatedMode } from '../../../src/sim/simulation.ts'
import { toMode } from '../../../src/user-protocol/mode.ts'
import { toProgram } from '../../../src/user-protocol/resolved-definition.ts'
import { SLOW } from '../../quick-tier.ts'
import { dynamo } from '../simulated-modes.ts'

const NO_TIME_LIMIT = { limitMs: Number.POSITIVE_INFINITY }
const p = protocol<{ type: 'ping' }>()
const NO_FAULTS = { crash: false, pause: false, partition: false, loss: false, duplicate: false, clock: false }
const timer = (node: string): Choice => ({ does: 'timer', node })
const ping = (from: string, to: string, nth = 1): Choice => ({ does: 'deliver', from, to, type: 'ping', nth })

function simulated(definition: Definition): Promise<SimulatedMode> {
  return withSimulation(toMode(toProgram({ checks: [], ...definition }, 'test')))
}

async function shrunkSteps(definition: Definition, choices: readonly Choice[]): Promise<string[] | undefined> {
  const shrunk = await shrinkSchedule({ ...NO_TIME_LIMIT, mode: await simulated(definition), schedule: { seed: 1, choices } })
  return shrunk?.schedule.choices.map((choice) => `${choice.does} ${processOf(choice)}`)
}

describe('a seed full of gossip', async () => {
  const node = p.role(
    { memory: { puts: 0 } },
    {
      start: (me) => me.every('gossip', 5),
      timers: { gossip: (me) => me.send(me.random.pick(me.peers), { type: 'ping' }) },
      ping: () => {},
      request(me, op) {
        if (op.f === 'put') me.memory.puts++
        me.ok(op, null)
      },
    },
  )
  const mode = await simulated({ roles: { n: node }, always: { 'no puts': (w) => w.all(node).every(({ memory }) => memory.puts === 0) } })

  test('shrinks to one request on three nodes, the same each time, and not to the recovery phase', async () => {
    const shrunk = await shrinkSeedToSchedule({ ...NO_TIME_LIMIT, mode, seed: 2 })
    expect(shrunk).toMatchObject({ ended: 'finished', violation: { invariant: 'no puts' } })
    expect(shrunk?.schedule.choices.map(({ does }) => does)).toEqual(['invoke', 'deliver'])
    expect(new ScheduleRun({ mode, seed: 2, changes: shrunk?.schedule.changes ?? {} }).test.scenario.nodes).toHaveLength(3)
    expect(await shrinkSeedToSchedule({ ...NO_TIME_LIMIT, mode, seed: 2 })).toEqual(shrunk)
  })

  test.each([
    ['aborted', { signal: AbortSignal.abort() }],
    ['limit', { limitMs: 0 }],
  ])('still gives a failing schedule when the search ends as %s', async (ended, limits) => {
    const shrunk = await shrinkSeedToSchedule({ ...NO_TIME_LIMIT, mode, seed: 2, ...limits })
    expect(shrunk).toMatchObject({ ended, steps: shrunk?.stepsBefore })
    const run = new ScheduleRun({ mode, seed: 2 })
    run.apply(shrunk?.schedule.choices ?? [])
    expect(run.judge()?.invariant).toBe('no puts')
  })

  test('gives null for a schedule that passes', async () => {
    expect(await shrinkSchedule({ ...NO_TIME_LIMIT, mode, schedule: { seed: 2, choices: [timer('n1')] } })).toBeNull()
  })
})

describe('the fault model', () => {
  test('keeps a timer that would be overdue, unless processes may pause', SLOW, async () => {
    // n1 holds the lock for 10 ms, and n2 takes it after 50 ms. The mistake is that n1 takes it again.
    const node = p.role(
      { memory: { holds: false } },
      {
        start(me) {
          me.memory.holds = me.id === 'n1'
          me.after('toggle', me.id === 'n1' ? 10 : 50)
        },
        timers: {
          toggle(me) {
            me.memory.holds = !me.memory.holds
            if (!me.memory.holds) me.after('toggle', 100)
          },
        },
      },
    )
    const lock: Definition = {
      ...{ roles: { n: node }, nodes: 2, operations: [] },
      always: { exclusive: (w) => w.all(node).filter(({ memory }) => memory.holds).length < 2 },
    }
    const choices = [timer('n1'), timer('n2'), timer('n1')]
    expect(await shrunkSteps({ ...lock, faults: NO_FAULTS }, choices)).toEqual(['timer n1', 'timer n2', 'timer n1'])
    expect(await shrunkSteps(lock, choices)).toEqual(['timer n2'])
  })

  test('keeps a delivery that would be overdue, unless messages may be lost', SLOW, async () => {
    // After 5 s, n2 must have had exactly one ping. The mistake is that n1 sends two.
    const node = p.role(
      { memory: { pings: 0 } },
      {
        start: (me) => (me.id === 'n1' ? me.send(['n2', 'n2'], { type: 'ping' }) : me.after('check', 5000)),
        ping: (me) => void me.memory.pings++,
        timers: { check: (me) => me.assert(me.memory.pings === 1, 'one ping') },
      },
    )
    const pings: Definition = { roles: { n: node }, nodes: 2, operations: [] }
    const choices = [ping('n1', 'n2'), ping('n1', 'n2', 2), timer('n2')]
    expect(await shrunkSteps({ ...pings, faults: NO_FAULTS }, choices)).toEqual(['deliver n2', 'deliver n2', 'timer n2'])
    expect(await shrunkSteps(pings, choices)).toEqual(['timer n2'])
  })

  test('keeps the cause of a violation if the rule of the history also fails on every empty one', async () => {
    const node = p.role({}, { request: (me, op) => me.ok(op, op.key) })
    const mode = await simulated({
      ...{ roles: { n: node }, nodes: 1, operations: { echo: {} }, faults: NO_FAULTS },
      workload: () => ({ f: 'echo', key: 'good' }),
      history: { 'answers well': (h) => h.some(({ outcome }) => outcome === 'ok') && h.every(({ key }) => key !== 'bad') },
    })
    const invoke = (client: string, key: string): Choice => ({
      does: 'invoke',
      client,
      request: { f: 'echo', key, value: null },
      timeoutUs: 1e6,
    })
    const shrunk = await shrinkSchedule({
      ...NO_TIME_LIMIT,
      mode,
      schedule: { seed: 1, choices: [invoke('c1', 'bad'), invoke('c2', 'good')] },
    })
    expect(shrunk?.schedule.choices).toMatchObject([{ request: { key: 'bad' } }])
  })

  test("removes a context of Dynamo's that the run has not returned", () => {
    const { workload } = new ScheduleRun({ mode: dynamo, seed: 1 }).test
    const request = { f: 'put', key: 'k1', value: 'v', options: { context: 'of another run', w: '1' } }
    expect(workload.adapt?.(request).options).toEqual({ w: '1' })
  })
})

describe('a long run that cannot become much shorter', () => {
  const BEATS = 400
  const node = p.role(
    { disk: { beats: 0 }, memory: { beats: 0 } },
    {
      start: (me) => me.every('beat', 100),
      timers: {
        beat(me) {
          me.memory.beats++
          me.assert(++me.disk.beats < BEATS || me.disk.beats - me.memory.beats < BEATS / 2, 'remembers most beats')
        },
      },
      ping: () => {},
    },
  )
  const crash = (id: string): Choice[] => [
    { does: 'kill', node: id },
    { does: 'restart', node: id },
  ]
  const jump: Choice = { does: 'clock', node: 'n1', rate: 1, jumpMs: 5 }
  // One crash of n1 in the second half is needed.
  const faultsAt = (at: number): Choice[] => (at % 40 === 0 ? crash('n1') : at % 40 === 10 ? crash('n2') : at % 40 === 20 ? [jump] : [])
  const choices = Array.from({ length: BEATS }, (_, at) => [...faultsAt(at), timer('n1')]).flat()

  test('has only its needed fault when shrinking is stopped after the work of 20 runs', SLOW, async () => {
    const mode = await simulated({ roles: { n: node }, operations: [] })
    // A step on the engine counts a quarter.
    const shrunk = await shrinkSchedule({ ...NO_TIME_LIMIT, mode, schedule: { seed: 1, choices }, limitWork: (20 * choices.length) / 4 })
    expect([shrunk?.ended, shrunk?.isOutOfWork]).toEqual(['limit', true])
    expect(shrunk?.schedule.choices.filter(({ does }) => does !== 'timer' && does !== 'restart')).toEqual([{ does: 'kill', node: 'n1' }])
  })
})

describe('a failure to converge', () => {
  /** n1 copies its count to n2 at each write, so only a further write repairs a lost copy. With `sticks`, n2 stops at its second gap. */
  function counter(sticks: boolean): Promise<SimulatedMode> {
    const q = protocol<{ type: 'copy'; count: number }>()
    const replica = q.role(
      { memory: { count: 0, gaps: 0 } },
      {
        request(me, op) {
          me.send('n2', { type: 'copy', count: ++me.memory.count })
          me.ok(op)
        },
        copy(me, { count }) {
          if (count > me.memory.count + 1) me.memory.gaps++
          if (!sticks || me.memory.gaps < 2) me.memory.count = Math.max(count, me.memory.count)
        },
      },
    )
    return simulated({
      roles: { n1: replica, n2: replica },
      client: { route: () => 'n1' },
      operations: { bump: {} },
      faults: { ...NO_FAULTS, loss: true },
      atEnd: { equal: (world) => new Set(world.all(replica).map(({ memory }) => memory.count)).size === 1 },
    })
  }
  const bump = (nth: number): Choice[] => [
    { does: 'invoke', client: 'c1', request: { f: 'bump', key: '', value: null }, timeoutUs: 1e6 },
    { does: 'deliver', from: 'c1', to: 'n1', type: 'request', nth },
    { does: 'deliver', from: 'n1', to: 'c1', type: 'reply', nth },
  ]

  test('is not shrunk to a lost message that the next write would repair', SLOW, async () => {
    const [mode, correct] = [await counter(true), await counter(false)]
    const choices: Choice[] = [
      ...bump(1),
      ...bump(2),
      { does: 'deliver', from: 'n1', to: 'n2', type: 'copy', nth: 2 },
      ...bump(3),
      { does: 'recover' },
    ]
    const { schedule } = await shrinkSchedule({ ...NO_TIME_LIMIT, mode, schedule: { seed: 1, choices } })
    const rules = [mode, correct].map((each) => {
      const run = new ScheduleRun({ mode: each, ...schedule })
      run.apply(schedule.choices)
      return run.judge()?.invariant
    })
    expect(rules).toEqual(['equal', undefined])
    expect(schedule.choices.length).toBeLessThan(choices.length)
  })
})
