import { applyOp, type Definition, type Faults, protocol } from 'splitbrain/protocol'
import { describe, expect, test } from 'vitest'
import { longestOutageUs } from '../../src/sim/nemesis/outage-length.ts'
import { mergeScopes } from '../../src/sim/runner/seed-scope.ts'
import { ScheduleRun } from '../../src/sim/schedule/schedule-run.ts'
import { Search } from '../../src/sim/search/search.ts'
import { shrinkSeedToSchedule } from '../../src/sim/shrinking/schedule-shrinker.ts'
import { type SimResult, simulate } from '../../src/sim/simulate.ts'
import { simulated, singleServer } from './protocols.ts'

/** Runs the seeds from 1, up to the first that fails. */
async function seeds(definition: Definition, count: number) {
  const mode = await simulated(definition)
  const results: SimResult[] = []
  while (results.length < count && results.at(-1)?.violation === undefined)
    results.push(simulate({ mode, seed: results.length + 1, rowsOnDemand: true }))
  const broken = results.flatMap(({ violation }) => violation?.invariant ?? [])
  return { mode, results, broken, scope: mergeScopes(results.map(({ scope = {} }) => scope)) }
}

/** n2 takes over after some time without a heartbeat, and nothing stops n1. `detector` is how n2 measures that time. */
function failover(timeoutMs: number, faults: Faults = {}, detector = 'timer'): Definition {
  const p = protocol<{ type: 'beat' }>()
  const beatMs = Math.min(500, timeoutMs / 40)
  const primary = p.role({}, { start: (me) => me.every('beat', beatMs), timers: { beat: (me) => me.send('n2', { type: 'beat' }) } })
  const backup = p.role(
    { memory: { isPrimary: false, heardAt: 0, ticks: 0 } },
    {
      start(me) {
        if (detector === 'clock') me.memory.heardAt = me.now
        if (detector === 'clock' || detector === 'ticks') me.every('poll', 500)
        else me.after(detector === 'timer' ? 'silence' : 'suspect', detector === 'timer' ? timeoutMs : 3000)
      },
      beat(me) {
        if (detector === 'clock') me.memory.heardAt = me.now
        else if (detector === 'ticks') me.memory.ticks = 0
        else if (detector === 'timer') me.after('silence', timeoutMs)
        else {
          me.cancel('silence')
          me.after('suspect', 3000)
        }
      },
      timers: {
        suspect: (me) => me.after('silence', timeoutMs),
        silence: (me) => void Object.assign(me.memory, { isPrimary: true }),
        poll(me) {
          me.memory.isPrimary ||= (detector === 'clock' ? me.now - me.memory.heardAt : 500 * ++me.memory.ticks) > timeoutMs
        },
      },
    },
  )
  return p.define({
    roles: { n1: primary, n2: backup },
    operations: [],
    faults,
    always: { 'one primary': (world) => world.all(backup).every(({ memory }) => !memory.isPrimary) },
  })
}

/** A store that answers only once n2 has confirmed a session, which n1 asks for with a back-off that doubles. */
function withBackOff(firstMs: number, isPolled: boolean): Definition {
  const p = protocol<{ type: 'ping' } | { type: 'pong' }>()
  const front = p.role(
    { disk: { values: {} }, memory: { isOpen: false, delayMs: firstMs, ticks: 0, heardAt: 0 } },
    {
      start: (me) => me.after('ping', 1),
      timers: {
        ping(me) {
          const { memory } = me
          if (isPolled && ++memory.ticks * 500 < memory.delayMs) return me.after('ping', 500)
          memory.isOpen &&= me.now - memory.heardAt < 3 * firstMs
          memory.ticks = 0
          memory.delayMs *= 2
          me.send('n2', { type: 'ping' })
          me.after('ping', isPolled ? 500 : memory.delayMs)
        },
      },
      pong(me) {
        Object.assign(me.memory, { isOpen: true, delayMs: firstMs, heardAt: me.now })
        me.after('ping', isPolled ? 500 : firstMs)
      },
      request: (me, op) => (me.memory.isOpen ? me.reply(op, applyOp(me.disk.values, op)) : me.fail(op, 'closed')),
    },
  )
  const peer = p.role({}, { ping: (me) => me.send('n1', { type: 'pong' }) })
  return p.define({ roles: { n1: front, n2: peer }, faults: { clock: false } })
}

describe('long faults', () => {
  test.each([
    ['timer', 15_000, 12],
    ['timer', 120_000, 24],
    ['two timers', 60_000, 100],
    ['clock', 30_000, 30],
    ['ticks', 30_000, 100],
  ])('outlast a timeout by %s of %i ms', async (detector, timeoutMs, count) => {
    expect(new Set((await seeds(failover(timeoutMs, {}, detector), count)).broken)).toEqual(new Set(['one primary']))
  })

  test('only delay messages if none may be lost', async () => {
    const faults = { loss: false, crash: false, pause: false }
    expect((await seeds(failover(15_000, faults), 12)).broken).toContain('one primary')
  })

  test('outlast a longer timer too, unless the protocol sets a bound', async () => {
    expect((await seeds(failover(200_000), 24)).broken).toContain('one primary')
    const { broken, scope } = await seeds(failover(200_000, { longestMs: 125_000 }), 24)
    expect([broken, scope.longestFaultMs]).toEqual([[], 125_000])
    expect(scope.timersNotOutlasted).toEqual([{ name: 'silence', ms: 200_000, node: 'n2' }])
  })

  test.each([
    [15_000, 10_000],
    [3000, 1000],
  ])('never reach a timeout of %i ms if bounded to %i ms, even one after another', async (timeoutMs, longestMs) => {
    const { broken, scope } = await seeds(failover(timeoutMs, { longestMs }), 60)
    expect(broken).toEqual([])
    expect(scope.longestFaultMs).toBeLessThanOrEqual(longestMs)
    expect(scope.longestFaultMs).toBeGreaterThan(0.8 * longestMs)
  })

  test('can be turned off, and do not occur in code that cannot tell the time', async () => {
    for (const definition of [failover(15_000, { long: false }), singleServer()]) {
      const { broken, scope } = await seeds(definition, 12)
      expect(broken).toEqual([])
      expect(scope.longestFaultMs).toBeLessThan(11_000)
    }
  })

  test('let a client see an answer that a long timeout causes', async () => {
    const p = protocol<{ type: 'copy'; id: string } | { type: 'have'; id: string }>()
    const primary = p.role(
      { memory: { waiting: null as string | null } },
      {
        request(me, op) {
          if (me.memory.waiting !== null) return me.fail(op, 'busy')
          me.memory.waiting = op.id
          me.every('copy', 300)
          me.after('giveUp', 20_000)
        },
        have(me, { id }) {
          if (id !== me.memory.waiting) return
          me.ok(id, 'copied')
          me.memory.waiting = null
          me.cancel('copy')
          me.cancel('giveUp')
        },
        timers: {
          copy: (me) => me.send('n2', { type: 'copy', id: me.memory.waiting ?? '' }),
          giveUp(me) {
            me.ok(me.memory.waiting ?? '', 'alone')
            me.memory.waiting = null
          },
        },
      },
    )
    const backup = p.role({}, { copy: (me, { id }) => me.send('n1', { type: 'have', id }) })
    const history = { copied: (ops) => ops.every(({ result }) => result !== 'alone') }
    const { broken } = await seeds(p.define({ roles: { n1: primary, n2: backup }, operations: { store: {} }, history }), 200)
    expect(new Set(broken)).toEqual(new Set(['copied']))
  })

  test('are measured from the first action to its undoing', () => {
    const at = (atUs, action) => ({ atUs, fault: 0, action })
    const link = { from: 'n1', to: 'n2' }
    expect(longestOutageUs([at(5, { does: 'kill', node: 'n1' }), at(9, { does: 'restart', node: 'n1' })], 100)).toBe(4)
    expect(longestOutageUs([at(5, { does: 'cut', ...link }), at(7, { does: 'release' }), at(20, { does: 'heal' })], 100)).toBe(15)
    expect(longestOutageUs([at(5, { does: 'sleep', node: 'n1' }), at(20, { does: 'heal' })], 100)).toBe(95)
  })
})

describe('recovery', () => {
  test.each([
    [500, false],
    [40_000, false],
    [500, true],
  ])('waits for a back-off that doubles from %i ms (polled: %s)', async (firstMs, isPolled) => {
    const { broken, results } = await seeds(withBackOff(firstMs, isPolled), 20)
    expect(broken).toEqual([])
    expect(results.some(({ scenario }) => scenario.includes('long fault'))).toBe(true)
  })

  /** A server that is ready some time after its start, by its clock or by a count of ticks or periods. */
  async function startsSlowly(isReady: (me) => boolean, timers: Record<string, number>, changes: Partial<Definition> = {}) {
    const p = protocol()
    const handlers = Object.keys(timers).map((name) => [
      name,
      (me) => void Object.assign(me.memory, { [name]: (me.memory[name] ?? 0) + 1 }),
    ])
    const server = p.role(
      { memory: {} },
      {
        start: (me) => Object.entries(timers).forEach(([name, ms]) => void me.every(name, ms)),
        timers: Object.fromEntries(handlers),
        request: (me, op) => (isReady(me) ? me.ok(op) : undefined),
      },
    )
    const run = new ScheduleRun({ mode: await simulated(p.define({ roles: { n1: server }, operations: ['put'], ...changes })), seed: 1 })
    run.apply([{ does: 'recover' }])
    return run.judge()
  }

  test('waits for a polled clock, for many periods of a timer beside a heartbeat, and for withinMs', async () => {
    expect(await startsSlowly((me) => me.now > 120_000, {})).toBeNull()
    expect(await startsSlowly((me) => me.memory.sync >= 5, { sync: 60_000, beat: 10 })).toBeNull()
    const counted = (me) => me.memory.tick > 600
    expect(await startsSlowly(counted, { tick: 100 })).not.toBeNull()
    expect(await startsSlowly(counted, { tick: 100 }, { recovers: { withinMs: 90_000 } })).toBeNull()
  })

  test('says if a limit on steps ended its wait', async () => {
    expect((await startsSlowly((me) => me.now > 200_000, { beat: 2 }))?.why).toMatch(/steps.*recovers\.withinMs/)
  })

  test('keeps its 30 s for a schedule under the earlier rules', async () => {
    const mode = await simulated(withBackOff(40_000, false))
    const brokenRule = (livenessRules: 1 | 2) => {
      const run = new ScheduleRun({ mode, seed: 1, changes: { livenessRules } })
      run.apply([{ does: 'timer', node: 'n1' }, { does: 'recover' }])
      return run.judge()?.invariant
    }
    expect([brokenRule(1), brokenRule(2)]).toEqual(['recovers', undefined])
  })
})

describe('the fault model', () => {
  async function searchFinds(definition: Definition) {
    const search = new Search(await simulated(definition), 'none', 1)
    for (let batch = 0; batch < 12; batch++) if (search.next() !== null) return true
    expect(search.counts).toMatchObject({ diverged: 0, refused: 0 })
    expect(search.counts.runs).toBeGreaterThan(100)
    return false
  }

  test('bounds the guided search', async () => {
    expect(await searchFinds(failover(100_000))).toBe(true)
    expect(await searchFinds(failover(200_000, { longestMs: 125_000 }))).toBe(false)
    expect(await searchFinds(failover(15_000, { longestMs: 10_000 }))).toBe(false)
  })

  // The rule needs a timer at 40 s, which one step would reach if n1 could be paused or cut off for that long.
  test.each([{}, { pause: false }])('bounds the shrinker, with %j', async (faults) => {
    const p = protocol<{ type: 'beat' }>()
    const sender = p.role({}, { start: (me) => me.every('beat', 5000), timers: { beat: (me) => me.send('n2', { type: 'beat' }) } })
    const receiver = p.role(
      {},
      { start: (me) => me.after('end', 40_000), beat: () => undefined, timers: { end: (me) => me.assert(false, 'no end') } },
    )
    const limited = { ...faults, crash: false, longestMs: 20_000 }
    const { mode, results } = await seeds(p.define({ roles: { n1: sender, n2: receiver }, operations: [], faults: limited }), 12)
    const failed = results.find(({ violation }) => violation !== undefined)
    const shrunk = await shrinkSeedToSchedule({ mode, seed: failed?.seed ?? 0 })
    expect(shrunk?.violation.invariant).toBe('assertion')
    const needed = 'pause' in faults ? { does: 'deliver', to: 'n2' } : { does: 'timer', node: 'n1' }
    expect(shrunk?.schedule.choices).toContainEqual(expect.objectContaining(needed))
  })
})
