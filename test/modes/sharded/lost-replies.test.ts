/** Tests in virtual time that a shard move, a lost reply or a deposed controller never gives a client a wrong result. */
import { describe, expect, test } from 'vitest'
import { KEY, ShardScene } from '../../../src/modes/sharded/sim/directed/scenario-cluster.ts'
import { asShardControllerStatus } from '../../../src/modes/sharded/view.ts'
import type { EndpointId } from '../../../src/protocol/machine.ts'
import { SLOW } from '../../quick-tier.ts'

function sceneWith(settings: Readonly<Record<string, string>>, seed = 1): ShardScene {
  return new ShardScene(seed, { settings, allInvariants: true })
}

function order(scene: ShardScene, f: string, key: string, value: string | null = null): void {
  expect(scene.sendAndWait('c3', f, key, value).outcome).toBe('ok')
}

function setLinks(scene: ShardScene, change: 'cut' | 'join', senders: readonly EndpointId[], receivers: readonly EndpointId[]): void {
  for (const from of senders) for (const to of receivers) scene.world.network[change](from, to)
}

const G1: readonly EndpointId[] = ['n1', 'n2', 'n3']

test('a key deleted after its shard moved stays deleted when the shard moves back', () => {
  const scene = sceneWith({})
  scene.sendAndWait('c1', 'put', KEY, 'Oslo')
  const { part, group, other } = scene.locate()
  order(scene, 'move', part, other)
  expect(scene.sendAndWait('c1', 'del', KEY).outcome).toBe('ok')
  order(scene, 'move', part, group)
  expect(scene.sendAndWait('c2', 'get', KEY)).toMatchObject({ outcome: 'ok', value: null })
})

// With `placement=range`, the key `city` is in shard p2, between p1 and p3. All three shards are in group g1.
test.each([
  ['is merged into the part before it', 'merge', 'p1', 'p2'],
  ['takes in the part behind it', 'merge', 'p2', 'p3'],
  ['is split before the key', 'split', 'p2', 'ch'],
  ['is split behind the key', 'split', 'p2', 'cz'],
])('an append whose reply is lost is applied once if its shard %s, and moves', (_, f, part, value) => {
  const scene = sceneWith({ placement: 'range' })
  scene.sendAndWait('c2', 'append', KEY, 'Oslo;')
  setLinks(scene, 'cut', G1, ['c2'])
  const append = scene.send('c2', 'append', KEY, 'Bergen;')
  scene.wait(100)
  order(scene, f, part, value)
  order(scene, 'move', scene.locate().part, 'g2')
  scene.until('the append is answered', () => scene.hasResult(append))
  expect(scene.resultOf(append)).toMatchObject({ outcome: 'ok', value: 'Oslo;Bergen;' })
  expect(scene.sendAndWait('c1', 'get', KEY).value).toBe('Oslo;Bergen;')
})

describe('a write whose reply is lost has an unknown outcome, even if the next group', () => {
  /** Has g1 apply a put from c2, then moves the shard to g2. c2 is cut off, so it learns of neither. Returns the put's id. */
  function loseAnswer(scene: ShardScene): number {
    scene.sendAndWait('c2', 'put', KEY, 'Oslo')
    setLinks(scene, 'cut', [...G1, 'v0'], ['c2'])
    const put = scene.send('c2', 'put', KEY, 'Bergen', { timeoutMs: 3_000 })
    scene.wait(100)
    order(scene, 'move', 'p2', 'g2')
    return put
  }

  test('only reports that the shard is moving', SLOW, () => {
    const scene = sceneWith({ placement: 'range' })
    const put = loseAnswer(scene)
    setLinks(scene, 'cut', ['v0'], G1)
    scene.send('c3', 'move', 'p2', 'g1')
    scene.until('g2 has frozen the part', () => !scene.isOpen('g2', 'p2'))
    setLinks(scene, 'join', ['v0'], ['c2'])
    scene.until('the put is answered', () => scene.hasResult(put))
    expect(scene.resultOf(put)).toMatchObject({ outcome: 'info', code: 'timeout' })
    scene.world.healNetwork()
    expect(scene.sendAndWait('c1', 'get', KEY).value).toBe('Bergen')
  })

  test('refuses it', () => {
    const scene = sceneWith({ placement: 'range', rpc: 'at-least-once' })
    scene.sendAndWait('c2', 'put', KEY, 'Oslo')
    setLinks(scene, 'cut', G1, ['c2'])
    const cas = scene.send('c2', 'cas', KEY, ['Oslo', 'Bergen'])
    scene.wait(100)
    order(scene, 'move', 'p2', 'g2')
    scene.until('the cas is answered', () => scene.hasResult(cas))
    expect(scene.resultOf(cas)).toMatchObject({ outcome: 'info', code: 'conflict' })
    expect(scene.sendAndWait('c1', 'get', KEY).value).toBe('Bergen')
  })

  test('never answers', () => {
    const scene = sceneWith({ placement: 'range' })
    const put = loseAnswer(scene)
    scene.cut(['c2'], ['n4', 'n5', 'n6'])
    setLinks(scene, 'join', ['v0'], ['c2'])
    scene.until('the put is answered', () => scene.hasResult(put))
    expect(scene.resultOf(put)).toMatchObject({ outcome: 'info', code: 'timeout' })
  })
})

test.each([
  ['that a new key does not exist', 'get', KEY, null],
  ['that the part of a new key does not exist', 'move', 'p1', 'g1'],
])('a deposed controller does not say %s', (_, f, key, value) => {
  const scene = sceneWith({ placement: 'directory', controller: 'raft' })
  const { world } = scene
  scene.sendAndWait('c1', 'put', 'first', '1')
  const old = world.helpers.find((helper) => asShardControllerStatus(helper.inspect({ what: 'status' }))?.role === 'controller')
  if (old === undefined) throw new Error('no controller decides')
  const peers = world.helpers.flatMap(({ id }) => (id === old.id ? [] : [id]))
  scene.cut([old.id, 'c2'], peers)
  world.pause(old)
  expect(scene.sendAndWait('c1', 'put', KEY, 'Oslo').outcome).toBe('ok')
  const asked = scene.send('c2', f, key, value)
  scene.wait(400)
  world.resume(old)
  scene.wait(1_000)
  expect(scene.resultOf(asked)).toBeNull()
  world.healNetwork()
  scene.until('it is answered', () => scene.hasResult(asked))
  expect(scene.resultOf(asked)).toMatchObject({ outcome: 'ok', ...(f === 'get' && { value: 'Oslo' }) })
})
