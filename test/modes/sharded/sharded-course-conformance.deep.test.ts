/**
 * Runs the sharded-store tests of two courses in virtual time. Titles cite MIT 6.5840 (lab 5) tests by name and DSLabs (lab 4) tests by
 * description. Omitted because the features do not exist here: earlier shard maps (`historical queries`, `initial query returns no config`)
 * and controller locks or leases (`AcquireLock…`, `Lease…`; Raft elects the controller). Searches over event orders are left to `splitbrain
 * sim`.
 */

import { describe, expect, test } from 'vitest'
import { CONTROLLER, ShardScene } from '../../../src/modes/sharded/sim/directed/scenario-cluster.ts'
import { SECOND } from '../../../src/protocol/time.ts'
import type { SimEndpoint } from '../../../src/sim/world/endpoint.ts'
import { FAULT_FREE_NETWORK } from '../../../src/sim/world/network.ts'

/** One key per shard: with `placement=mod`, a numeric key is used as its own hash. */
const KEYS = Array.from({ length: 12 }, (_, i) => String(i))
const LOSSY = { ...FAULT_FREE_NETWORK, loss: 0.1, duplicate: 0.05, jitterUs: 5_000 }
const ONE_GROUP = { placement: 'mod', groups: '1' }
const TWO_GROUPS = { placement: 'mod', groups: '2' }

function filled(seed: number, settings: Readonly<Record<string, string>>, network = FAULT_FREE_NETWORK): ShardScene {
  const scene = new ShardScene(seed, { settings, network })
  for (const key of KEYS) ok(scene, 'put', key, `v${key}`)
  return scene
}

function ok(scene: ShardScene, f: string, key: string, value: string | null = null): void {
  expect(scene.sendAndWait('c1', f, key, value), `${f} ${key}`).toMatchObject({ outcome: 'ok' })
}

function mustHaveAll(scene: ShardScene, keys = KEYS, client = 'c1'): void {
  expect(keys.map((key) => scene.sendAndWait(client, 'get', key, null).value)).toEqual(keys.map((key) => `v${key}`))
}

function keysOf(scene: ShardScene, group: string): readonly string[] {
  return KEYS.filter((key) => scene.locate(key).group === group)
}

function crash(scene: ShardScene, ids: readonly string[]): void {
  for (const id of ids) scene.kill(id)
}

function restart(scene: ShardScene, ids: readonly string[]): void {
  for (const id of ids) scene.restart(id)
}

describe('the shard map', () => {
  test('InitQuery; initial config correct', () => {
    const { map } = filled(1, ONE_GROUP)
    expect([map.version, map.groups, new Set(map.parts.map(({ group }) => group))]).toEqual([1, ['g1'], new Set(['g1'])])
  })

  test('commands return OK; basic join/leave; move command', () => {
    const scene = filled(2, ONE_GROUP)
    ok(scene, 'grow', 'g2')
    expect([keysOf(scene, 'g1').length, keysOf(scene, 'g2').length]).toEqual([6, 6])
    const { part } = scene.locate('0')
    ok(scene, 'move', part, 'g2')
    expect(keysOf(scene, 'g2')).toHaveLength(7)
    ok(scene, 'drain', 'g1')
    expect(keysOf(scene, 'g2')).toEqual(KEYS)
    mustHaveAll(scene)
  })

  test('application deterministic', () => {
    const [one, other] = [3, 4].map((seed) => {
      const scene = filled(seed, ONE_GROUP)
      for (const [f, key, value] of [
        ['grow', 'g2', null],
        ['move', 'p4', 'g2'],
        ['drain', 'g1', null],
        ['grow', 'g1', null],
      ] as const)
        ok(scene, f, key, value)
      return scene.map
    })
    expect(one).toEqual(other)
    expect(one?.version).toBeGreaterThan(10)
  })
})

describe('serving shard groups', () => {
  test('StaticOneShardGroup; single group, basic', () => {
    const scene = filled(11, ONE_GROUP)
    scene.world.network.cut('c1', scene.untilLeader('g1'))
    mustHaveAll(scene)
  })

  test('JoinBasic, DeleteBasic; shards move when group joins', () => {
    const scene = filled(12, ONE_GROUP)
    ok(scene, 'grow', 'g2')
    const moved = keysOf(scene, 'g2')
    expect(moved).toHaveLength(6)
    const old = scene.untilLeader('g1')
    for (const key of moved) {
      expect(scene.sendAndWait('c2', 'get', key, null, { via: old })).toMatchObject({ outcome: 'fail', code: 'moved' })
      expect(scene.process(old).inspect({ what: 'peek', key })).toMatchObject({ value: null })
    }
    mustHaveAll(scene)
  })

  test('JoinLeaveBasic, JoinLeave; multi-group join/leave', () => {
    const scene = filled(13, ONE_GROUP)
    ok(scene, 'grow', 'g2')
    ok(scene, 'drain', 'g1')
    crash(scene, scene.nodesOf('g1'))
    mustHaveAll(scene)
  })

  test('Shutdown', () => {
    const scene = filled(14, TWO_GROUPS)
    crash(scene, scene.nodes)
    restart(scene, scene.nodes)
    mustHaveAll(scene)
  })

  test('ProgressShutdown, ProgressJoin', () => {
    const scene = filled(15, ONE_GROUP)
    const { world } = scene
    crash(scene, scene.nodesOf('g2'))
    const join = scene.send('c2', 'grow', 'g2', null)
    scene.until('a part waits for the dead group', () => scene.sendAndWait('c3', 'get', '1', null).outcome !== 'ok')
    const before = world.now()
    const still = KEYS.filter((key) => key !== '1')
    mustHaveAll(scene, still)
    expect(world.now() - before).toBeLessThan(SECOND)
    restart(scene, scene.nodesOf('g2'))
    scene.until('the order is answered', () => scene.hasResult(join))
    mustHaveAll(scene)
  })

  test('progress with majorities in each group; repeated partitioning of each group', () => {
    const scene = filled(16, TWO_GROUPS)
    for (const turn of [0, 1, 2]) {
      const alone = ['g1', 'g2'].flatMap((group) => scene.nodesOf(group)[turn] ?? [])
      for (const id of alone) scene.isolate(id)
      mustHaveAll(scene)
      scene.heal()
    }
  })
})

describe.each([
  ['Reliable', FAULT_FREE_NETWORK],
  ['Unreliable', LOSSY],
])('%s', (_name, network) => {
  test('ManyJoinLeave, OneConcurrentClerk, ManyConcurrentClerk; repeated shard movement', () => {
    const scene = filled(21, ONE_GROUP, network)
    const clerks = ['c2', 'c3', 'c4']
    const orders: readonly (readonly [f: string, group: string])[] = [
      ['grow', 'g2'],
      ['drain', 'g1'],
      ['grow', 'g1'],
      ['drain', 'g2'],
    ]
    for (const [i, [f, group]] of orders.entries()) {
      const appends = clerks.map((client) => scene.send(client, 'append', '7', `;${client}.${i}`))
      scene.until(`${f} ${group} is done`, () => scene.sendAndWait('c1', f, group, null).outcome === 'ok')
      scene.until('the writes are answered', () => appends.every((id) => scene.hasResult(id)))
    }
    const [first, ...added] = String(scene.sendAndWait('c5', 'get', '7', null).value).split(';')
    expect([first, ...added.sort()]).toEqual(['v7', ...clerks.flatMap((client) => orders.map((_, i) => `${client}.${i}`))])
    mustHaveAll(
      scene,
      KEYS.filter((key) => key !== '7'),
    )
  })
})

describe('controllers', () => {
  test('RecoverCtrler, PartitionRecovery', () => {
    const scene = filled(31, ONE_GROUP)
    for (const [f, group] of [
      ['grow', 'g2'],
      ['drain', 'g1'],
    ] as const) {
      const { version } = scene.map
      scene.send('c2', f, group, null)
      scene.until('some parts have moved', () => scene.map.version > version + 2)
      scene.restart(CONTROLLER)
    }
    scene.until('all parts are in g2', () => scene.map.parts.every(({ group }) => group === 'g2'))
    mustHaveAll(scene)
  })

  test('PartitionControllerJoin', () => {
    const scene = filled(32, { ...ONE_GROUP, controller: 'raft' })
    const { world } = scene
    crash(scene, scene.nodesOf('g2'))
    scene.send('c2', 'grow', 'g2', null)
    world.runUntil(world.now() + SECOND)
    const old = world.helpers.find((helper) => (helper.inspect({ what: 'status' }) as { role: string }).role === 'controller')
    if (old === undefined) throw new Error('no controller leads')
    world.pause(old)
    restart(scene, scene.nodesOf('g2'))
    const next = world.helpers.filter((helper) => helper !== old)
    const mapOf = (helper: SimEndpoint): string => JSON.stringify((helper.inspect({ what: 'status' }) as { map: unknown }).map)
    scene.until('another one has moved the parts', () => next.some((helper) => mapOf(helper).split('"g2"').length === 8))
    ok(scene, 'put', '1', 'v1')
    world.resume(old)
    world.runUntil(world.now() + 2 * SECOND)
    mustHaveAll(scene)
  })
})
