/** Tests the guided runs by themselves, without the plain seeds of a search. */
import { type Definition, protocol } from 'splitbrain/protocol'
import { describe, expect, test } from 'vitest'
import { loadSimulatedMode, withSimulation } from '../../../src/modes/load-simulation.ts'
import type { Choice } from '../../../src/sim/schedule/schedule.ts'
import { ScheduleRun } from '../../../src/sim/schedule/schedule-run.ts'
import { confirm } from '../../../src/sim/search/confirmation.ts'
import type { SimulatedMode } from '../../../src/sim/simulation.ts'
import { toMode } from '../../../src/user-protocol/mode.ts'
import { toProgram } from '../../../src/user-protocol/resolved-definition.ts'
import { search } from './search-runs.ts'

test('a seed determines the runs', async () => {
  const mode = await loadSimulatedMode('examples/chain.ts')
  expect(search(mode, 100).counts).toEqual(search(mode, 100).counts)
  expect(search(mode, 100, 'none', 2).counts).not.toEqual(search(mode, 100).counts)
})

describe('a protocol of one node', () => {
  const p = protocol<never>()
  const counter = p.role({ disk: { count: 0 } }, { request: (me, op) => me.ok(op, ++me.disk.count) })
  const modeOf = (rest: object) =>
    withSimulation(toMode(toProgram({ roles: { n: counter }, nodes: 1, operations: ['put'], checks: [], ...rest } as Definition, 'test')))

  test('a rule that fails only before the recovery phase is refused and counted', async () => {
    const history: Definition['history'] = { whole: (entries) => entries.some(({ client }) => client === 'c90') }
    const { finding, counts } = search(await modeOf({ history }), 300)
    expect(finding).toBeNull()
    expect(counts.refused).toBeGreaterThan(2)
    expect(counts.skipped).toBeGreaterThan(0)
  })

  test('neither a random number nor a unique value repeats within a run', async () => {
    const n = p.role(
      { disk: { seen: [] as unknown[] } },
      {
        request(me, op) {
          me.disk.seen.push(me.random.next(), op.value)
          me.assert(new Set(me.disk.seen).size === me.disk.seen.length, 'all differ')
          me.ok(op)
        },
      },
    )
    expect(search(await modeOf({ roles: { n } }), 300)).toMatchObject({ finding: null, counts: { refused: 0 } })
  })
})

describe('rules of liveness', () => {
  const modeOf = (definition: object) => withSimulation(toMode(toProgram(definition as Definition, 'test')))

  test('an operation that may wait raises no suspect', async () => {
    const n = protocol<never>().role({}, { request: (me, op) => void (op.f === 'look' && me.ok(op)) })
    const operations = { take: {}, look: { readOnly: true } }
    const mode = await modeOf({ roles: { n }, nodes: 1, operations, recovers: { mayWait: ['take'] } })
    const { finding, counts } = search(mode, 300)
    expect(counts.recoveries).toBeGreaterThan(5)
    expect([finding, counts.refused]).toEqual([null, 0])
  })

  test('damage that the final operations of one epoch overwrite is found in another', async () => {
    type Values = Record<string, { version: number; value: string | null }>
    // Two writes with one version are never reconciled.
    const n = protocol<{ type: 'all'; values: Values }>().role(
      { disk: { values: {} as Values } },
      {
        start: (me) => me.every('gossip', 200),
        timers: { gossip: (me) => me.send(me.peers, { type: 'all', values: me.disk.values }) },
        request(me, op) {
          me.disk.values[op.key] = { version: (me.disk.values[op.key]?.version ?? 0) + 1, value: op.value }
          me.send(me.peers, { type: 'all', values: me.disk.values })
          me.ok(op)
        },
        all({ disk }, { values }) {
          for (const [key, copy] of Object.entries(values)) if (copy.version > (disk.values[key]?.version ?? 0)) disk.values[key] = copy
        },
      },
    )
    const atEnd: Definition['atEnd'] = {
      converges: (world) => ['x', 'y', 'z'].every((key) => new Set(world.all(n).map(({ disk }) => disk.values[key]?.value)).size === 1),
    }
    // Whether a replay keeps the damage is chance. Sixteen searches needed 450 to 7,700 runs.
    const { finding, counts } = search(await modeOf({ roles: { n }, nodes: 3, operations: ['put'], checks: [], atEnd }), 20_000, 'none', 1)
    expect(counts.refused).toBeGreaterThan(0)
    expect(finding?.violation.invariant).toBe('converges')
  })
})

test('the power fails between a message to a peer and the write of a later handler', async () => {
  const n = protocol<{ type: 'publish' } | { type: 'store'; id: string }>().role(
    { disk: { ids: [] as string[] }, memory: { hasRestarted: false } },
    {
      start(me) {
        me.memory.hasRestarted = me.incarnation > 1
      },
      request(me, op) {
        me.send(me.peers, { type: 'publish' })
        me.ok(op)
      },
      publish: (me) => me.send(me.nodes, { type: 'store', id: me.id }),
      store: (me, { id }) => void me.disk.ids.push(id),
    },
  )
  const always: Definition['always'] = {
    'an author has its own write': (world) => {
      const stored = world.all(n).flatMap(({ disk }) => disk.ids)
      return world.all(n).every(({ id, disk, memory }) => !memory.hasRestarted || !stored.includes(id) || disk.ids.includes(id))
    },
  }
  const definition = { roles: { n }, nodes: 2, operations: ['put'], checks: [], always } as Definition
  const { finding } = search(await withSimulation(toMode(toProgram(definition, 'test'))), 1000)
  expect(finding?.schedule?.choices.map(({ does }) => does)).toContain('power-cut')
})

describe('the fault model', () => {
  const NO_FAULTS = { crash: false, pause: false, partition: false, loss: false, duplicate: false, clock: false, wipe: false }
  const p = protocol<{ type: 'ping'; n: number }>()
  /** Notes the faults that it can observe. Pings go out for 300 ms, and the last timer fires long after them. */
  const node = p.role(
    { memory: { faults: [] as string[], sent: 0, dueMs: 0, got: [] as string[] } },
    {
      start(me) {
        if (me.incarnation > 1) me.memory.faults.push(me.lostDisk ? 'wipe' : 'crash')
        me.memory.dueMs = me.now + 100
        me.after('tick', 100)
        me.after('count', 5000)
      },
      timers: {
        tick(me) {
          if (me.now > me.memory.dueMs + 20) me.memory.faults.push('pause')
          me.send(me.peers, { type: 'ping', n: ++me.memory.sent })
          me.memory.dueMs = me.now + 100
          if (me.memory.sent < 3) me.after('tick', 100)
        },
        count: (me) => void (me.memory.got.length < 3 * me.peers.length && me.memory.faults.push('loss')),
      },
      ping: (me, { n }, from) =>
        void (me.memory.got.includes(`${from} ${n}`) ? me.memory.faults.push('duplicate') : me.memory.got.push(`${from} ${n}`)),
    },
  )
  const modeWith = (faults: Definition['faults'], wanted?: string): Promise<SimulatedMode> => {
    const always: Definition['always'] = {
      'no fault': (w) =>
        w
          .all(node)
          .flatMap(({ memory }) => memory.faults)
          .find((fault) => fault === (wanted ?? fault)) ?? true,
    }
    return withSimulation(toMode(toProgram({ roles: { n: node }, nodes: 3, operations: [], faults, always } as Definition, 'test')))
  }

  test('a protocol that allows no fault meets none', async () => {
    expect(search(await modeWith(NO_FAULTS), 1000)).toMatchObject({ finding: null, counts: { refused: 0, diverged: 0 } })
  })

  test.each(['crash', 'pause', 'loss', 'duplicate', 'wipe'])('a protocol that allows %s meets it', async (fault) => {
    expect(search(await modeWith({ ...NO_FAULTS, [fault]: true }, fault), 1000).finding?.violation.why).toBe(fault)
  })

  const tick = (node: string) => ({ does: 'timer', node }) as const
  const ping = { does: 'deliver', from: 'n1', to: 'n2', type: 'ping', nth: 1 } as const
  const wipe = (node: string) => (['kill', 'wipe', 'restart'] as const).map((does) => ({ does, node }))
  const drift = { does: 'clock', node: 'n1', rate: 1.25, jumpMs: 0 } as const
  const allTicks = Array.from({ length: 4 }, () => ['n1', 'n2', 'n3'].map(tick)).flat()
  const refusalOf = async (faults: Definition['faults'], choices: readonly Choice[]) => {
    const run = new ScheduleRun({ mode: await modeWith({ ...NO_FAULTS, ...faults }, 'none'), seed: 1 })
    return confirm(run, choices, () => ({ does: 'recover' })).refusal
  }

  test.each<[string, Choice[], string]>([
    ['crash', [{ does: 'kill', node: 'n1' }], 'does not allow this kill'],
    ['wipe', wipe('n1'), 'does not allow this kill'],
    ['duplicate', [tick('n1'), ping, ping], 'does not allow this deliver'],
    ['clock', [drift], 'does not allow this clock'],
    ['pause', [tick('n1'), tick('n1')], 'overdue'],
    ['loss', allTicks, 'overdue'],
  ])('the simulator confirms a run with %s only if the protocol allows it', async (fault, choices, why) => {
    expect(await refusalOf({}, choices)).toContain(why)
    expect(await refusalOf({ [fault]: true }, choices)).toBeNull()
  })

  test('the simulator confirms a delay of five seconds only with long faults', async () => {
    expect(await refusalOf({ pause: true, loss: true, long: false }, [...allTicks, ping])).toContain('does not allow this deliver')
    expect(await refusalOf({ pause: true, loss: true }, [...allTicks, ping])).toBeNull()
  })

  test.each<[string, Choice[], string]>([
    ['a second lost disk', [...wipe('n1'), ...wipe('n2')], 'does not allow this wipe'],
    ['an endless drift', [drift, ...allTicks], 'drifts for too long'],
    ['a lie', [{ does: 'lie', node: 'n1', how: 'any' }], 'does not allow this lie'],
    ['a message that was never sent', [ping], 'has sent no ping'],
  ])('the simulator refuses %s', async (_, choices, why) => {
    expect(await refusalOf({ crash: true, wipe: true, pause: true, loss: true, clock: true }, choices)).toContain(why)
  })
})
