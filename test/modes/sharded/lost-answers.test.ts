/** Whole clusters in virtual time, at the moments when a move, a lost answer or a deposed controller could mislead a client. */
import { describe, expect, test } from 'vitest'
import type { EndpointId } from '../../../src/machine/contract.ts'
import { readController } from '../../../src/modes/sharded/view.ts'
import { KEY, ShardScene } from '../../../src/sim/directed/sharded-scene.ts'

function sceneWith(settings: Readonly<Record<string, string>>, seed = 1): ShardScene {
  return new ShardScene(seed, { settings, allInvariants: true })
}

function order(scene: ShardScene, f: string, key: string, value: string | null = null): void {
  expect(scene.ask('c3', f, key, value).outcome).toBe('ok')
}

function setLinks(scene: ShardScene, change: 'cut' | 'join', senders: readonly EndpointId[], receivers: readonly EndpointId[]): void {
  for (const from of senders) for (const to of receivers) scene.world.network[change](from, to)
}

const G1: readonly EndpointId[] = ['n1', 'n2', 'n3']

test('a key that is deleted while its part is away stays deleted when the part returns', () => {
  const scene = sceneWith({})
  scene.ask('c1', 'put', KEY, 'Oslo')
  const { part, group, other } = scene.place()
  order(scene, 'move', part, other)
  expect(scene.ask('c1', 'del', KEY).outcome).toBe('ok')
  order(scene, 'move', part, group)
  expect(scene.ask('c2', 'get', KEY)).toMatchObject({ outcome: 'ok', value: null })
})

// With placement=range, city is in p2, between p1 and p3, and all three are in g1.
test.each([
  ['is merged into the part before it', 'merge', 'p1', 'p2'],
  ['takes in the part behind it', 'merge', 'p2', 'p3'],
  ['is split before the key', 'split', 'p2', 'ch'],
  ['is split behind the key', 'split', 'p2', 'cz'],
])('an append whose answer is lost counts once if its part %s, and moves', (_, f, part, value) => {
  const scene = sceneWith({ placement: 'range' })
  scene.ask('c2', 'append', KEY, 'Oslo;')
  setLinks(scene, 'cut', G1, ['c2'])
  const append = scene.begin('c2', 'append', KEY, 'Bergen;')
  scene.pass(100)
  order(scene, f, part, value)
  order(scene, 'move', scene.place().part, 'g2')
  scene.until('the append is answered', () => scene.answered(append))
  expect(scene.answer(append)).toMatchObject({ outcome: 'ok', value: 'Oslo;Bergen;' })
  expect(scene.ask('c1', 'get', KEY).value).toBe('Oslo;Bergen;')
})

describe('a write whose answer is lost has an unknown outcome, although the next group', () => {
  /** g1 has run the put, and the part is in g2. c2 has heard of neither. */
  function loseAnswer(scene: ShardScene): number {
    scene.ask('c2', 'put', KEY, 'Oslo')
    setLinks(scene, 'cut', [...G1, 'v0'], ['c2'])
    const put = scene.begin('c2', 'put', KEY, 'Bergen', { timeoutMs: 3_000 })
    scene.pass(100)
    order(scene, 'move', 'p2', 'g2')
    return put
  }

  test('only ever says that the part is moving', () => {
    const scene = sceneWith({ placement: 'range' })
    const put = loseAnswer(scene)
    setLinks(scene, 'cut', ['v0'], G1)
    scene.begin('c3', 'move', 'p2', 'g1')
    scene.until('g2 has frozen the part', () => !scene.isOpen('g2', 'p2'))
    setLinks(scene, 'join', ['v0'], ['c2'])
    scene.until('the put is answered', () => scene.answered(put))
    expect(scene.answer(put)).toMatchObject({ outcome: 'info', code: 'timeout' })
    scene.world.healNetwork()
    expect(scene.ask('c1', 'get', KEY).value).toBe('Bergen')
  })

  test('refuses it', () => {
    const scene = sceneWith({ placement: 'range', rpc: 'at-least-once' })
    scene.ask('c2', 'put', KEY, 'Oslo')
    setLinks(scene, 'cut', G1, ['c2'])
    const cas = scene.begin('c2', 'cas', KEY, ['Oslo', 'Bergen'])
    scene.pass(100)
    order(scene, 'move', 'p2', 'g2')
    scene.until('the cas is answered', () => scene.answered(cas))
    expect(scene.answer(cas)).toMatchObject({ outcome: 'info', code: 'conflict' })
    expect(scene.ask('c1', 'get', KEY).value).toBe('Bergen')
  })

  test('never answers', () => {
    const scene = sceneWith({ placement: 'range' })
    const put = loseAnswer(scene)
    scene.cut(['c2'], ['n4', 'n5', 'n6'])
    setLinks(scene, 'join', ['v0'], ['c2'])
    scene.until('the put is answered', () => scene.answered(put))
    expect(scene.answer(put)).toMatchObject({ outcome: 'info', code: 'timeout' })
  })
})

test.each([
  ['that a new key does not exist', 'get', KEY, null],
  ['that the part of a new key does not exist', 'move', 'p1', 'g1'],
])('a deposed controller does not say %s', (_, f, key, value) => {
  const scene = sceneWith({ placement: 'directory', controller: 'raft' })
  const { world } = scene
  scene.ask('c1', 'put', 'first', '1')
  const old = world.helpers.find((helper) => readController(helper.inspect({ what: 'status' }))?.role === 'controller')
  if (old === undefined) throw new Error('no controller decides')
  const peers = world.helpers.flatMap(({ id }) => (id === old.id ? [] : [id]))
  scene.cut([old.id, 'c2'], peers)
  world.sleep(old)
  expect(scene.ask('c1', 'put', KEY, 'Oslo').outcome).toBe('ok')
  const asked = scene.begin('c2', f, key, value)
  scene.pass(400)
  world.wake(old)
  scene.pass(1_000)
  expect(scene.answer(asked)).toBeNull()
  world.healNetwork()
  scene.until('it is answered', () => scene.answered(asked))
  expect(scene.answer(asked)).toMatchObject({ outcome: 'ok', ...(f === 'get' && { value: 'Oslo' }) })
})
