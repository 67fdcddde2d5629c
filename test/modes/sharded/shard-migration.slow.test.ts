/** Tests moving, splitting and merging shards, in virtual time. */
import { describe, expect, test } from 'vitest'
import { sharded } from '../../../src/modes/sharded/mode.ts'
import { keyPosition, PLACEMENTS } from '../../../src/modes/sharded/shard-map/placement.ts'
import { shardAt } from '../../../src/modes/sharded/shard-map/shard-map.ts'
import { CONTROLLER, ShardScene } from '../../../src/modes/sharded/sim/directed/scenario-cluster.ts'
import { asShardControllerStatus } from '../../../src/modes/sharded/view.ts'
import { nodeIds, PROBE_KEY } from '../../../src/protocol/endpoint-ids.ts'
import type { OperationResult } from '../../../src/protocol/machine.ts'
import { MS, SECOND } from '../../../src/protocol/time.ts'
import { FAULT_FREE_NETWORK } from '../../../src/sim/world/network.ts'

const BY_NAME = { placement: 'range' }

/** Formats each shard of the map as its id, key range and group, such as `p0 a-k g1`. */
function partsIn({ map }: ShardScene): readonly string[] {
  return map.parts.map(({ id, from, to, group }) => `${id} ${from}-${to ?? ''} ${group}`)
}

test("controller commands are retried and applied once, regardless of the clients' rpc setting", () => {
  const scene = new ShardScene(4, { settings: { ...BY_NAME, rpc: 'maybe' } })
  for (const key of ['anna', 'avi']) expect(scene.sendAndWait('c1', 'put', key, key).outcome).toBe('ok')
  scene.world.network.setProfile({ ...FAULT_FREE_NETWORK, loss: 0.3 })
  for (let part = 0; part < 10; part++) expect(scene.sendAndWait('c2', 'move', `p${part}`, 'g2').outcome).toBe('ok')
  expect(['anna', 'avi'].map((key) => scene.sendAndWait('c1', 'get', key, null).value)).toEqual(['anna', 'avi'])
})

test.each(PLACEMENTS)("the start screen's suggested commands move the key on the default cluster, with %s", (placement) => {
  const { topology: { defaultNodeCount: usualNodes } = {}, display: { banner } = {} } = sharded
  const scene = new ShardScene(1, { nodes: nodeIds(usualNodes ?? 0), settings: { placement } })
  const orders = (banner?.tries ?? []).map((line) => line.split(' ')).filter(([word]) => word !== 'where')
  expect(orders.map(([word]) => word)).toEqual(['put', 'move'])
  const [[, written = ''] = []] = orders
  const owner = (): string | undefined => shardAt(scene.map, keyPosition(written, placement))?.group
  const owners = orders.map(([f = '', key = '', value = '']) => {
    expect(scene.sendAndWait('c1', f, key, value).outcome).toBe('ok')
    return owner()
  })
  expect(owners).toEqual(['g1', 'g2'])
})

describe('split and merge', () => {
  test('merge undoes split, and the keys stay readable', () => {
    const scene = new ShardScene(1, { settings: BY_NAME })
    scene.sendAndWait('c1', 'put', 'anna', '1')
    scene.sendAndWait('c1', 'put', 'avi', '2')
    const before = partsIn(scene)
    expect(scene.sendAndWait('c2', 'split', 'p0', 'Ar').outcome).toBe('ok')
    expect(partsIn(scene).slice(0, 3)).toEqual(['p0 -ar g1', 'p26 ar-b g1', 'p1 b-c g1'])
    expect(scene.sendAndWait('c2', 'merge', 'p26', 'p0').outcome).toBe('ok')
    expect(partsIn(scene)).toEqual(before)
    expect(['anna', 'avi'].map((key) => scene.sendAndWait('c1', 'get', key, null).value)).toEqual(['1', '2'])
    scene.sendAndWait('c2', 'move', 'p0', 'g2')
    expect(['anna', 'avi'].map((key) => scene.sendAndWait('c1', 'get', key, null).value)).toEqual(['1', '2'])
  })

  test('an invalid split or merge is refused with the reason, and nothing changes', () => {
    const scene = new ShardScene(2, { settings: BY_NAME })
    scene.sendAndWait('c1', 'put', 'anna', '1')
    const before = partsIn(scene)
    const whyNot = (f: string, key: string, value: string | null): string | undefined => scene.sendAndWait('c2', f, key, value).why
    expect(whyNot('merge', 'p0', 'p2')).toBe('p0 and p2 are not adjacent, so they cannot be merged')
    expect(whyNot('merge', 'p0', 'p0')).toBe('p0 and p0 are not adjacent, so they cannot be merged')
    expect(whyNot('merge', 'p12', 'p13')).toBe(
      'p12 is in g1, and p13 in g2, but only shards of the same group can be merged. First type: move p13 g1',
    )
    expect(whyNot('merge', 'p0', 'p99')).toBe('there is no shard p99. To list the shards, type: shards')
    expect(whyNot('split', 'p0', 'm')).toBe('p0 cannot be split at m, because that position is not inside the shard')
    expect(whyNot('move', 'p0', 'g9')).toBe('there is no group g9; the groups are g1 g2')
    expect(whyNot('drain', 'g9', null)).toBe('there is no group g9; the groups are g1 g2')
    expect(partsIn(scene)).toEqual(before)
    scene.sendAndWait('c2', 'drain', 'g1', null)
    expect(whyNot('drain', 'g2', null)).toBe('g2 is the only group that stores keys, so it cannot be drained')
    expect(whyNot('move', 'p0', 'g1')).toBe('g1 is not in use yet; type "add g1" first')
  })

  test('a controller that crashes mid-split finishes it without a client retry', () => {
    const scene = new ShardScene(3, { settings: BY_NAME })
    for (const key of ['anna', 'avi']) scene.sendAndWait('c1', 'put', key, key)
    const { world } = scene
    scene.send('c2', 'split', 'p0', 'ar')
    scene.until('the group has cut the part', () => scene.isOpen('g1', 'p26'))
    scene.kill(CONTROLLER)
    world.network.cut('c2', 'v0')
    scene.restart(CONTROLLER)
    scene.until('the map has both halves', () => scene.map.parts.length === 27)
    for (const part of ['p0', 'p26']) scene.sendAndWait('c3', 'move', part, 'g2')
    expect(['anna', 'avi'].map((key) => scene.sendAndWait('c1', 'get', key, null).value)).toEqual(['anna', 'avi'])
  })
})

test('a delayed write is not applied again after its shard has moved away and back', () => {
  const scene = new ShardScene(4)
  const { world } = scene
  scene.sendAndWait('c1', 'put', 'city', 'Oslo;')
  const { part, group, other } = scene.locate()
  scene.sendAndWait('c2', 'append', 'city', 'Voss;')
  const members = scene.nodesOf(group)
  // Hold back c2's messages to this group, so that the write is delayed and c2 retries it at the other group.
  for (const id of members) world.network.hold('c2', id)
  const slow = scene.send('c2', 'append', 'city', 'Bergen;')
  world.runUntil(world.now() + 100 * MS)
  scene.sendAndWait('c3', 'move', part, other)
  scene.until('it is answered', () => scene.hasResult(slow))
  scene.sendAndWait('c2', 'append', 'city', 'Odda;')
  scene.sendAndWait('c3', 'move', part, group)
  world.releaseHeld()
  world.runUntil(world.now() + SECOND)
  scene.mustRead('exactly once', 'Oslo;Voss;Bergen;Odda;')
})

test("moved keys are counted even if the old group's drop ack is lost", () => {
  const scene = new ShardScene(1, { settings: BY_NAME })
  for (const key of ['anna', 'avi', 'ben']) scene.sendAndWait('c1', 'put', key, key)
  scene.send('c2', 'move', 'p0', 'g2')
  scene.until('the new group has it', () => scene.isOpen('g2', 'p0'))
  for (const id of scene.nodesOf('g1')) scene.world.network.cut(id, 'v0')
  scene.wait(7_000)
  scene.world.network.heal()
  scene.until('the map says so', () => scene.locate('anna').group === 'g2')
  expect(asShardControllerStatus(scene.statusOf(CONTROLLER))?.moved).toBe(2)
})

test('a client waiting for a migrating shard counts one detour, however often it retries', () => {
  const scene = new ShardScene(1)
  scene.sendAndWait('c1', 'put', 'city', 'Oslo')
  const { part, other } = scene.locate()
  const members = scene.nodesOf(other)
  scene.cut(['v0'], members)
  scene.send('c2', 'move', part, other)
  scene.wait(500)
  const slow = scene.send('c1', 'put', 'city', 'Bergen')
  scene.wait(2_000)
  scene.world.network.heal()
  scene.until('it is answered', () => scene.hasResult(slow))
  expect(scene.resultOf(slow)).toMatchObject({ outcome: 'ok', note: '1 detour' })
})

test('all three controllers report moves in progress, including followers', () => {
  const scene = new ShardScene(1, { settings: { controller: 'raft' } })
  scene.sendAndWait('c1', 'put', 'city', 'Oslo')
  const { part, other } = scene.locate()
  const helpers = scene.world.helpers.map(({ id }) => id)
  scene.cut(helpers, scene.nodesOf(other))
  scene.send('c2', 'move', part, other)
  scene.wait(2_000)
  const told = scene.world.helpers.map((helper) => asShardControllerStatus(helper.inspect({ what: 'status' })))
  expect(told.map((one) => one?.role).toSorted()).toEqual(['controller', 'standby', 'standby'])
  expect(told.map((one) => one?.moving)).toEqual(helpers.map(() => `${part} to ${other}`))
})

describe('directory placement', () => {
  test.each(['one', 'raft'])('known keys stay available without the controller (controller: %s)', (controller) => {
    const scene = new ShardScene(5, { settings: { placement: 'directory', controller } })
    const { world } = scene
    expect(scene.sendAndWait('c1', 'put', 'city', 'Oslo').outcome).toBe('ok')
    expect(scene.sendAndWait('c1', 'get', 'nobody', null)).toMatchObject({ outcome: 'ok', value: null })
    expect(scene.map.parts.map(({ from }) => from)).toEqual(['city'])
    for (const helper of world.helpers) world.crash(helper, false)
    expect(scene.sendAndWait('c1', 'put', 'city', 'Bergen').outcome).toBe('ok')
    expect(scene.sendAndWait('c1', 'put', 'new', '1')).toMatchObject({ outcome: 'fail', code: 'no-place' })
    expect(scene.sendAndWait('c2', 'get', 'city', null)).toMatchObject({ outcome: 'fail', code: 'no-map' })
    for (const helper of world.helpers) world.restart(helper)
    expect(scene.sendAndWait('c2', 'get', 'city', null).value).toBe('Bergen')
    expect(scene.sendAndWait('c1', 'put', 'new', '1').outcome).toBe('ok')
  })

  test('the controller does not answer on behalf of a dead group', () => {
    const scene = new ShardScene(5, { settings: { placement: 'directory' } })
    expect(scene.sendAndWait('c1', 'put', 'city', 'Oslo').outcome).toBe('ok')
    const probe = (): OperationResult => scene.sendAndWait('c1', 'get', PROBE_KEY, null, { via: 'n1', timeoutMs: 1_500 })
    expect(probe().outcome).toBe('ok')
    for (const node of scene.nodesOf('g1')) scene.kill(node)
    expect(probe()).toMatchObject({ outcome: 'fail', code: 'timeout' })
    expect(scene.sendAndWait('c1', 'get', 'nobody', null, { via: 'n1', timeoutMs: 1_500 }).outcome).toBe('fail')
  })

  test('a single key can be moved, but not split or merged', () => {
    const scene = new ShardScene(6, { settings: { placement: 'round-robin' } })
    for (const key of ['a', 'b', 'c']) scene.sendAndWait('c1', 'put', key, key)
    expect(['a', 'b', 'c'].map((key) => scene.locate(key).group)).toEqual(['g1', 'g2', 'g1'])
    scene.sendAndWait('c2', 'move', scene.locate('c').part, 'g2')
    expect(['a', 'b', 'c'].map((key) => scene.locate(key).group)).toEqual(['g1', 'g2', 'g2'])
    expect(scene.sendAndWait('c1', 'get', 'c', null).value).toBe('c')
    expect(scene.sendAndWait('c2', 'split', 'p0', 'k').why).toBe('p0 holds only one key, so it cannot be split')
    expect(scene.sendAndWait('c2', 'merge', 'p0', 'p1').why).toBe(
      'cannot merge shards, because placement=round-robin keeps each key in its own shard. Merging works with placement=range',
    )
  })
})
