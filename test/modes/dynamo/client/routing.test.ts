import { describe, expect, test } from 'vitest'
import { DynamoCluster } from '../support/dynamo-cluster.ts'
import { HISTORY, homesOf, NODES, type Script, Scripted } from '../support/scripted-nodes.ts'

const [first, second, third] = homesOf('cart')
const SECOND_US = 1_000_000

type Behaviour = 'dead' | 'cut-off' | 'refuses' | 'may-have-stored'

/** Scripts nodes that work, except for those in `faulty`. A node that is `cut-off` also says so when it is probed. */
function nodesWith(faulty: Record<string, Behaviour>): Script {
  return (node, { type }) => {
    const behaviour = faulty[node]
    if (behaviour === 'dead' || node === 'c1') return null
    if (type === 'map') return { type: 'map', history: HISTORY }
    if (type === 'probe') return { type: behaviour === 'cut-off' ? 'not-ready' : 'ready' }
    const tally = { node, of: 3, standIns: [] }
    if (behaviour === undefined) return { type: 'done', ...tally, got: 2, context: { clock: {}, dots: [] }, versions: [] }
    return {
      type: 'unmet',
      ...tally,
      got: 1,
      needed: 2,
      missing: [node === first ? second : first],
      maybe: behaviour === 'may-have-stored',
    }
  }
}

/** Returns a client that has the membership map, and has sent no request since the nodes became faulty. */
function clientOf(faulty: Record<string, Behaviour>, settings = {}): Scripted {
  const client = new Scripted(nodesWith({}), { settings })
  client.call('get', 'cart')
  client.asked.length = 0
  client.script = nodesWith(faulty)
  return client
}

const targetsOf = (client: Scripted) => client.requests.map(({ to }) => to)
const each = (nodes: readonly string[], behaviour: Behaviour) => Object.fromEntries(nodes.map((node) => [node, behaviour]))

describe('a silent node', () => {
  test.each([1_500, 100_000, 300_000])('is left after one deadline of %i µs', (timeoutUs) => {
    const client = clientOf({ [first]: 'dead' })
    expect(client.call('get', 'cart', null, { timeoutUs }).outcome).toBe('info')
    expect(client.call('get', 'cart', null, { timeoutUs })).toMatchObject({ outcome: 'ok', node: second })
  })

  test("gets no user's request until it answers the probes, and then is first again", () => {
    const client = clientOf({ [first]: 'dead' })
    for (let i = 0; i < 30; i++) {
      client.call('get', 'cart')
      client.run(SECOND_US)
    }
    expect(targetsOf(client).filter((node) => node === first)).toHaveLength(1)
    expect(client.probes.length).toBeLessThan(35)
    client.script = nodesWith({})
    client.run(2 * SECOND_US)
    expect(client.call('get', 'cart').node).toBe(first)
    const { length } = client.probes
    client.run(10 * SECOND_US)
    expect(client.probes).toHaveLength(length)
  })

  test('is not trusted again while it loses every fourth probe', () => {
    const client = clientOf({ [first]: 'dead' })
    client.call('get', 'cart')
    let probes = 0
    client.script = (node, request) => (request.type === 'probe' && ++probes % 4 === 0 ? null : nodesWith({})(node, request))
    client.run(20 * SECOND_US)
    expect(client.call('get', 'cart').node).toBe(second)
  })

  test('is asked again after a second with routing=basic, and never probed', () => {
    const client = clientOf({ [first]: 'dead' }, { routing: 'basic' })
    client.call('get', 'cart')
    client.call('get', 'cart')
    client.run(SECOND_US)
    client.call('get', 'cart')
    expect([targetsOf(client), client.probes]).toEqual([[first, second, second, first, second], []])
  })
})

describe('a refusal for lack of a quorum', () => {
  test.each(['get', 'put'])('is tried at another replica, also just before the deadline: %s', (f) => {
    const client = clientOf({ [first]: 'cut-off' })
    const call = () => client.call(f, 'cart', f === 'put' ? 'milk' : null, { timeoutUs: 20_000 })
    expect([call(), call()]).toMatchObject([
      { outcome: 'ok', node: second, attempts: 2 },
      { outcome: 'ok', node: second, attempts: 1 },
    ])
  })

  test.each([50_000, 3 * SECOND_US])('stays certain if the other nodes are dead, with a timeout of %i µs', (timeoutUs) => {
    const client = clientOf({ ...each(NODES, 'dead'), [first]: 'cut-off' })
    expect(client.call('put', 'cart', 'milk', { timeoutUs })).toMatchObject({ outcome: 'fail', code: 'no-quorum' })
    expect(targetsOf(client)).toEqual([first])
  })

  test('is the answer if the other nodes refuse too', () => {
    const client = clientOf(each(NODES, 'refuses'))
    expect(client.call('put', 'cart', 'milk')).toMatchObject({ outcome: 'fail', why: expect.stringContaining(second), attempts: 4 })
  })

  test('becomes unknown if the next replica takes the write and falls silent', () => {
    const client = clientOf({ [first]: 'cut-off' })
    const working = client.script
    client.script = (node, request) => (node !== first && request.type === 'put' ? null : working(node, request))
    expect(client.call('put', 'cart', 'milk').outcome).toBe('info')
  })

  test('is final if the write may have been stored', () => {
    const client = clientOf({ [first]: 'may-have-stored' })
    expect(client.call('put', 'cart', 'milk')).toMatchObject({ outcome: 'info', code: 'no-quorum', attempts: 1 })
  })

  test('is final with via=, and starts no probes', () => {
    const client = clientOf({ [first]: 'cut-off' })
    expect(client.call('get', 'cart', null, { via: first })).toMatchObject({ outcome: 'fail', code: 'no-quorum' })
    expect([targetsOf(client), client.probes]).toEqual([[first], []])
  })

  test('is final for a client that reaches only that node', () => {
    const client = clientOf({ [first]: 'cut-off' })
    client.control({ type: 'reach', nodes: [first] })
    expect(client.call('get', 'cart')).toMatchObject({ outcome: 'fail', code: 'no-quorum' })
    expect(new Set(client.asked.map(({ to }) => to))).toEqual(new Set([first]))
  })

  test('is final with routing=basic', () => {
    expect(clientOf({ [first]: 'cut-off' }, { routing: 'basic' }).call('get', 'cart')).toMatchObject({ outcome: 'fail', attempts: 1 })
  })

  test('is tried at another node by the load balancer, and stays certain if that refuses too', () => {
    const answersWith = (faulty: Record<string, Behaviour>) => {
      const balancer = new Scripted(nodesWith(faulty), { role: 'balancer' })
      for (const id of NODES) balancer.tell('c1', { type: 'put', key: 'cart', id })
      balancer.run(SECOND_US)
      return balancer.asked.filter(({ to }) => to === 'c1').map(({ type, maybe }) => [type, maybe])
    }
    expect(answersWith({ n2: 'cut-off' })).toEqual(NODES.map(() => ['done', undefined]))
    expect(answersWith(each(NODES, 'refuses'))).toEqual(NODES.map(() => ['unmet', false]))
  })
})

describe('a slow node', () => {
  test.each([
    { slow: [first], chosen: second },
    { slow: NODES, chosen: first },
  ])('is avoided only if others are faster: $slow', ({ slow, chosen }) => {
    const client = clientOf({})
    client.delayOf = (node) => (slow.includes(node) ? 60_000 : 1_000)
    client.call('get', 'cart')
    client.run(5 * SECOND_US)
    expect(client.call('get', 'cart').node).toBe(chosen)
  })

  test('is avoided if only one in 25 of its replies is slow', () => {
    const client = clientOf({})
    let replies = 0
    client.delayOf = (node) => (node === first && ++replies % 25 === 0 ? 300_000 : 1_000)
    const nodes = Array.from({ length: 400 }, () => {
      client.run(50_000)
      return client.call('get', 'cart').node
    })
    expect(new Set(nodes.slice(200))).toEqual(new Set([second]))
  })

  test('costs one pair of probes if another node is as slow', () => {
    const client = clientOf({})
    client.delayUs = 60_000
    client.call('get', 'cart')
    client.run(5 * SECOND_US)
    expect(client.probes).toHaveLength(2)
  })

  test('is preferred to a silent one', () => {
    const client = clientOf({ [first]: 'dead' })
    client.control({ type: 'reach', nodes: [first, second, third] })
    client.delayOf = (node) => (node === second ? 60_000 : 1_000)
    client.call('get', 'cart')
    client.run(5 * SECOND_US)
    expect(client.call('get', 'cart').node).toBe(third)
    client.control({ type: 'reach', nodes: [first, second] })
    expect(client.call('get', 'cart')).toMatchObject({ node: second, attempts: 1 })
  })
})

test.each([
  { settings: {}, dead: ['n2', 'n3'], answer: 'not-ready' },
  { settings: {}, dead: ['n2'], answer: 'ready' },
  { settings: { w: '3' }, dead: ['n2'], answer: 'not-ready' },
  { settings: { r: '1', w: '1' }, dead: ['n2', 'n3'], answer: 'ready' },
])('a node of three answers a probe with $answer, if $dead are dead: $settings', ({ settings, dead, answer }) => {
  const cluster = new DynamoCluster({ nodes: 3, settings })
  for (const node of dead) cluster.kill(node)
  expect(cluster.request('n1', { type: 'probe' })?.type).toBe(answer)
})
