/** Tests in virtual time that a controller that lost its disk rebuilds the shard map from the groups' state. */
import { describe, expect, test } from 'vitest'
import { commands } from '../../../src/modes/sharded/commands.ts'
import { sharded } from '../../../src/modes/sharded/mode.ts'
import { PLACEMENTS } from '../../../src/modes/sharded/shard-map/placement.ts'
import { CONTROLLER, KEY, ShardScene } from '../../../src/modes/sharded/sim/directed/scenario-cluster.ts'
import { asShardControllerStatus } from '../../../src/modes/sharded/view.ts'
import { nodeIds } from '../../../src/protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../src/protocol/machine.ts'
import type { ClusterInspector } from '../../../src/protocol/mode.ts'
import { messagesIn } from '../../../src/sim/world/datagram-decoder.ts'

const KEYS = ['anna', 'ben', 'city', 'dora', '7']

function waitsFor(scene: ShardScene): readonly string[] | undefined {
  return asShardControllerStatus(scene.statusOf(CONTROLLER))?.waitsFor
}

/** Crashes the controller when it first sends the command `f`. `arrives` says whether the group still receives that command. */
function dieAt(scene: ShardScene, f: string, arrives: boolean): void {
  const { world } = scene
  let isOver = false
  const end = scene.drop<{ f?: string }>((message, from) => {
    if (from !== CONTROLLER || message.f !== f) return false
    if (!isOver) world.at(world.now(), () => scene.kill(CONTROLLER))
    isOver = true
    return !arrives
  })
  scene.until(`the controller sends ${f}`, () => isOver && scene.process(CONTROLLER).state === 'down')
  scene.wait(1_000)
  end()
}

function openIn(scene: ShardScene, part: string): readonly string[] {
  return ['g1', 'g2'].filter((group) => scene.isOpen(group, part))
}

/** Asserts that exactly one group serves the shard, that a new client reads `value`, and that the shard can be moved again. */
function mustBeWhole(scene: ShardScene, part: string, value: string): void {
  scene.until('there is a map', () => scene.map.version > 0)
  expect(scene.sendAndWait('c4', 'get', KEY)).toMatchObject({ outcome: 'ok', value })
  const { group, other } = scene.locate()
  expect(openIn(scene, part)).toEqual([group])
  expect(scene.sendAndWait('c3', 'append', KEY, '!').outcome).toBe('ok')
  expect(scene.sendAndWait('c5', 'move', part, other).outcome).toBe('ok')
  expect(scene.sendAndWait('c4', 'get', KEY).value).toBe(`${value}!`)
  expect(openIn(scene, part)).toEqual([other])
}

describe.each(PLACEMENTS)('with placement=%s', (placement) => {
  test('old and new clients find moved keys after map recovery, and the map version is higher than before', () => {
    const scene = new ShardScene(1, { settings: { placement } })
    for (const key of KEYS) expect(scene.sendAndWait('c1', 'put', key, `of ${key}`).outcome).toBe('ok')
    const { part, other } = scene.locate()
    expect(scene.sendAndWait('c2', 'move', part, other).outcome).toBe('ok')
    const before = scene.map
    scene.wipe(CONTROLLER)
    expect(scene.sendAndWait('c1', 'put', 'anna', 'of anna').outcome).toBe('ok')
    scene.restart(CONTROLLER)
    expect(KEYS.map((key) => scene.sendAndWait('c4', 'get', key).value)).toEqual(KEYS.map((key) => `of ${key}`))
    expect(scene.map.parts).toEqual(before.parts)
    expect(scene.map.groups).toEqual(before.groups)
    expect(scene.map.version).toBeGreaterThan(before.version)
    expect(scene.sendAndWait('c4', 'put', 'new', '1').outcome).toBe('ok')
    expect(scene.sendAndWait('c1', 'get', 'new').value).toBe('1')
  })

  test.each([
    ['part-freeze', false],
    ['part-freeze', true],
    ['part-take', true],
    ['part-give', false],
    ['part-give', true],
    ['part-drop', false],
    ['part-drop', true],
  ])('a move interrupted at %s is resolved (command delivered: %s)', (step, arrives) => {
    const scene = new ShardScene(2, { settings: { placement } })
    // This value is transferred in three chunks. Only the last is short enough for `dieAt` to recognise, so the controller crashes there.
    const long = 'x'.repeat(25_000)
    expect(scene.sendAndWait('c1', 'put', KEY, long).outcome).toBe('ok')
    const { part, other } = scene.locate()
    scene.send('c2', 'move', part, other, { timeoutMs: 1_000 })
    dieAt(scene, step, arrives)
    scene.wipe(CONTROLLER)
    scene.restart(CONTROLLER)
    mustBeWhole(scene, part, long)
  })
})

test('a dead group blocks map recovery: admin commands are told why, and clients with a cached map continue', async () => {
  const scene = new ShardScene(3, { nodes: nodeIds(9) })
  scene.sendAndWait('c1', 'put', KEY, 'Oslo')
  const { part, group, other } = scene.locate()
  scene.sendAndWait('c1', 'move', part, other)
  scene.sendAndWait('c1', 'get', KEY)
  for (const node of scene.nodesOf(group)) scene.kill(node)
  scene.wipe(CONTROLLER)
  scene.restart(CONTROLLER)
  scene.wait(12_000)
  expect([scene.map.version, waitsFor(scene)]).toEqual([0, [group]])
  const isWhole = (): boolean | undefined => sharded.health.hasRecoveredFromDiskLoss?.(scene.statusOf(CONTROLLER))
  expect(isWhole()).toBe(false)
  expect(scene.sendAndWait('c1', 'append', KEY, ';Voss').outcome).toBe('ok')
  expect(scene.sendAndWait('c4', 'get', KEY, null, { timeoutMs: 1_000 })).toMatchObject({ outcome: 'fail', code: 'no-map' })
  const { outcome, code, why } = scene.sendAndWait('c2', 'move', part, group, { timeoutMs: 1_000 })
  expect([outcome, code, why]).toEqual([
    'info',
    'no-map',
    `the controller lost its map, and waits for an answer of ${group}: it asks each group what it has; it may still happen`,
  ])
  const port = { settings: {}, inspect: async () => scene.statusOf(CONTROLLER) } as unknown as ClusterInspector
  for (const name of ['shards', 'where']) {
    const answer = await commands.find((one) => one.name === name)?.run(port, { K: KEY })
    expect(answer).toMatchObject({ ok: false, code: 'no-map', why: expect.stringContaining(`an answer of ${group}:`) })
  }
  for (const node of scene.nodesOf(group)) scene.restart(node)
  mustBeWhole(scene, part, 'Oslo;Voss')
  expect(waitsFor(scene)).toEqual([])
  expect(isWhole()).toBe(true)
})

test.each([
  ['part-claim', false],
  ['part-claim', true],
  ['part-thaw', false],
  ['part-drop', false],
  ['part-drop', true],
])('recovery survives a second crash and disk loss at %s (the new group had the whole shard: %s)', (step, hadAll) => {
  for (const arrives of [false, true]) {
    const scene = new ShardScene(4)
    const long = 'x'.repeat(25_000)
    scene.sendAndWait('c1', 'put', KEY, long)
    const { part, other } = scene.locate()
    scene.send('c2', 'move', part, other, { timeoutMs: 1_000 })
    dieAt(scene, 'part-give', hadAll)
    scene.wipe(CONTROLLER)
    scene.restart(CONTROLLER)
    dieAt(scene, step, arrives)
    if (arrives) scene.wipe(CONTROLLER)
    scene.restart(CONTROLLER)
    mustBeWhole(scene, part, long)
    const { version } = scene.map
    scene.wipe(CONTROLLER)
    scene.restart(CONTROLLER)
    scene.until('there is a map again', () => scene.map.version > 0)
    expect(scene.map.version).toBeGreaterThan(version)
  }
})

test('an initial map that one group never received is completed', () => {
  const scene = new ShardScene(5)
  const members = scene.nodesOf('g2')
  scene.cut(['v0'], members)
  scene.until('one group has its parts', () => scene.isOpen('g1', 'p0'))
  scene.wipe(CONTROLLER)
  scene.world.network.heal()
  scene.restart(CONTROLLER)
  for (const key of KEYS) expect(scene.sendAndWait('c1', 'put', key, key).outcome).toBe('ok')
  expect(scene.map.parts).toHaveLength(64)
})

describe('shard split and merge', () => {
  test.each([false, true])('an interrupted split leaves the whole shard or both halves (command delivered: %s)', (arrives) => {
    const scene = new ShardScene(6, { settings: { placement: 'range' } })
    for (const key of ['anna', 'avi']) scene.sendAndWait('c1', 'put', key, key)
    const slow = scene.send('c2', 'split', 'p0', 'ar')
    dieAt(scene, 'part-split', arrives)
    scene.wipe(CONTROLLER)
    scene.restart(CONTROLLER)
    scene.until('the client has its answer', () => scene.hasResult(slow))
    // If the split was applied, the record of that was lost with the map. The outcome must then be unknown, not a refusal.
    expect(scene.resultOf(slow)).toMatchObject(arrives ? { outcome: 'info', code: 'map-lost' } : { outcome: 'ok' })
    expect(scene.map.parts).toHaveLength(27)
    for (const part of ['p0', 'p26']) expect(scene.sendAndWait('c3', 'move', part, 'g2').outcome).toBe('ok')
    expect(['anna', 'avi'].map((key) => scene.sendAndWait('c4', 'get', key).value)).toEqual(['anna', 'avi'])
  })

  test('merged shards stay merged after map recovery', () => {
    const scene = new ShardScene(7, { settings: { placement: 'slots' } })
    for (const key of KEYS) scene.sendAndWait('c1', 'put', key, key)
    expect(scene.sendAndWait('c2', 'merge', 'p0', 'p1').outcome).toBe('ok')
    const { parts } = scene.map
    scene.wipe(CONTROLLER)
    scene.restart(CONTROLLER)
    expect(KEYS.map((key) => scene.sendAndWait('c4', 'get', key).value)).toEqual(KEYS)
    expect(scene.map.parts).toEqual(parts)
  })
})

test('a delayed command from before the recovery changes nothing', () => {
  const scene = new ShardScene(8)
  const { world } = scene
  scene.sendAndWait('c1', 'put', KEY, 'Oslo')
  const { part, group, other } = scene.locate()
  const late: (readonly [EndpointId, EndpointId, Uint8Array])[] = []
  const pass = world.transmit.bind(world)
  world.transmit = (from, to, bytes) => {
    const isDrop = from === 'v0' && [...messagesIn(bytes)].some((message) => (message as { f?: string }).f === 'part-drop')
    if (isDrop) late.push([from, to, bytes])
    else pass(from, to, bytes)
  }
  scene.send('c2', 'move', part, other, { timeoutMs: 500 })
  scene.until('it is on its way', () => late.length > 0)
  scene.wipe(CONTROLLER)
  world.transmit = pass
  scene.restart(CONTROLLER)
  scene.until('there is a map', () => scene.map.version > 0)
  expect(scene.sendAndWait('c3', 'move', part, group).outcome).toBe('ok')
  for (const [from, to, bytes] of late) pass(from, to, bytes)
  scene.wait(1_000)
  mustBeWhole(scene, part, 'Oslo')
})

test('a table keeps its rows', () => {
  const scene = new ShardScene(9, { settings: { 'cut-users': 'account' } })
  const insert = (row: string) => scene.sendAndWait('c1', 'insert', 'users', row)
  const first = insert('103 Lorcan Jessk "Los Angeles" USA Premium 1984-11-21')
  expect(first.outcome, first.why).toBe('ok')
  const before = scene.sendAndWait('c2', 'table', 'users')
  for (const { id, group } of scene.map.parts.slice(0, 3)) scene.sendAndWait('c3', 'move', id, group === 'g1' ? 'g2' : 'g1')
  scene.wipe(CONTROLLER)
  scene.restart(CONTROLLER)
  expect(scene.sendAndWait('c4', 'table', 'users').value).toEqual(before.value)
})

describe('three controllers', () => {
  test.each([1, 2, 3, 4, 5])('re-bootstrap after all lose their disks, and rebuild the map from the groups (seed %i)', (seed) => {
    const scene = new ShardScene(seed, { settings: { controller: 'raft', placement: seed % 2 === 0 ? 'directory' : 'slots' } })
    const { world } = scene
    scene.sendAndWait('c1', 'put', KEY, 'Oslo')
    const { part, other } = scene.locate()
    expect(scene.sendAndWait('c2', 'move', part, other).outcome).toBe('ok')
    for (const helper of world.helpers) {
      world.crash(helper, false)
      world.wipe(helper)
    }
    for (const helper of world.helpers) {
      world.restart(helper)
      scene.wait(seed * 100)
    }
    mustBeWhole(scene, part, 'Oslo')
    const { version } = scene.map
    // Decisions made after the recovery are durable: the controllers still have them after all of them restart.
    for (const helper of world.helpers) world.crash(helper, true)
    for (const helper of world.helpers) world.restart(helper)
    scene.until('they know the map', () => scene.map.version > 0)
    expect(scene.sendAndWait('c3', 'move', part, scene.locate().other).outcome).toBe('ok')
    expect(scene.map.version).toBe(version + 1)
  })

  test('make progress if two restart right after a re-bootstrap, before any decision', () => {
    for (const seed of [1, 2, 3, 4, 5, 6]) {
      const scene = new ShardScene(seed, { settings: { controller: 'raft' } })
      const { world } = scene
      scene.sendAndWait('c1', 'put', KEY, 'Oslo')
      const { part } = scene.locate()
      for (const helper of world.helpers) {
        world.crash(helper, false)
        world.wipe(helper)
      }
      for (const helper of world.helpers) world.restart(helper)
      scene.wait(150 + seed * 50)
      for (const helper of world.helpers.slice(0, 2)) {
        world.crash(helper, true)
        world.restart(helper)
      }
      mustBeWhole(scene, part, 'Oslo')
    }
  })

  test('a leader partitioned during map recovery leaves the groups to its successor', () => {
    const scene = new ShardScene(7, { settings: { controller: 'raft' } })
    const { world } = scene
    const ids = world.helpers.map(({ id }) => id)
    scene.sendAndWait('c1', 'put', KEY, 'Oslo')
    const { part, group } = scene.locate()
    // Cut one group off from the controllers, so that they cannot finish rebuilding the map.
    const silent = scene.nodesOf(group)
    scene.cut(ids, silent)
    for (const helper of world.helpers) {
      world.crash(helper, false)
      world.wipe(helper)
      world.restart(helper)
    }
    const asking = (): readonly EndpointId[] =>
      world.helpers.flatMap((one) => ((asShardControllerStatus(one.inspect({ what: 'status' }))?.waitsFor.length ?? 0) > 0 ? [one.id] : []))
    scene.until('one of them asks', () => asking().length > 0)
    const [old = ''] = asking()
    scene.cut(
      [old],
      ids.filter((id) => id !== old),
    )
    scene.until('another one asks, too', () => asking().some((id) => id !== old))
    for (const node of silent)
      for (const id of ids)
        for (const [a, b] of [
          [id, node],
          [node, id],
        ] as const)
          world.network.join(a, b)
    scene.wait(3_000)
    world.network.heal()
    scene.wait(3_000)
    mustBeWhole(scene, part, 'Oslo')
  })

  test('do not re-bootstrap if only one or two lost their disks, since the third may have newer state', () => {
    const scene = new ShardScene(6, { settings: { controller: 'raft' } })
    const { world } = scene
    scene.sendAndWait('c1', 'put', KEY, 'Oslo')
    const [first, second, third] = world.helpers
    const before = scene.map.version
    const { part } = scene.locate()
    for (const helper of [second, third]) {
      if (helper === undefined) continue
      world.crash(helper, false)
      world.wipe(helper)
      world.restart(helper)
    }
    scene.wait(5_000)
    expect(world.helpers.map((one) => asShardControllerStatus(one.inspect({ what: 'status' }))?.role)).not.toContain('controller')
    // Once the last controller loses its disk too, the controllers do start afresh.
    if (first !== undefined) {
      world.crash(first, false)
      world.wipe(first)
      world.restart(first)
    }
    mustBeWhole(scene, part, 'Oslo')
    expect(scene.map.version).toBeGreaterThan(before)
  })
})
