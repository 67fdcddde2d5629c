import { describe, expect, test } from 'vitest'
import type { DynamoReply } from '../../../../src/modes/dynamo/rpc/client-messages.ts'
import type { CausalContext } from '../../../../src/modes/dynamo/versions/version-types.ts'
import {
  type Asked,
  type Fields,
  founders,
  HISTORY,
  homesOf,
  NODES,
  RING,
  ringOf,
  type Script,
  Scripted,
} from '../support/scripted-nodes.ts'

const MAP: DynamoReply = { type: 'map', history: HISTORY }
const TALLY = { got: 2, of: 3, standIns: [] } as const

function events(...names: readonly string[]): CausalContext {
  return { clock: Object.fromEntries(names.map((name) => name.split(':')).map(([actor = '', n]) => [actor, Number(n)])), dots: [] }
}

function stored(context: CausalContext, node = 'n1'): DynamoReply {
  return { type: 'done', ...TALLY, node, context, versions: null }
}

function found(versions: readonly (readonly [op: string, value: string | null])[], context: CausalContext, node = 'n1'): DynamoReply {
  return { type: 'done', ...TALLY, node, context, versions: versions.map(([op, value]) => ({ op, value })) }
}

/** Wraps `script` so that membership map requests get `MAP` and all other requests go to the script. */
function nodes(script: Script): Script {
  return (node, request) => (request.type === 'map' ? MAP : script(node, request))
}

/** Strips a request's id, time and destination, so that equivalent requests compare equal. */
function said({ id: _id, atUs: _atUs, to: _to, ...rest }: Asked): unknown {
  return rest
}

describe('request routing', () => {
  test("fetches the ring map first, then asks the key's first replica", () => {
    const client = new Scripted(nodes((node) => found([], events(), node)))
    expect(client.call('get', 'cart')).toMatchObject({ outcome: 'ok', value: null, node: homesOf('cart')[0], note: '2 of 3', attempts: 1 })
    expect(client.asked.map(({ type }) => type)).toEqual(['map', 'get'])
    expect(client.requests[0]).toMatchObject({ to: homesOf('cart')[0], map: RING.digest })
  })

  test('§6.4: polls the ring map every ten seconds', () => {
    const client = new Scripted(nodes((node) => found([], events(), node)))
    client.call('get', 'cart')
    client.run(35_000_000)
    expect(client.maps).toHaveLength(4)
    expect(client.maps.map(({ atUs }) => Math.round(atUs / 10_000_000))).toEqual([0, 1, 2, 3])
  })

  test('a client told to give up reports its pending write with its id for the checker, since it may still be applied', () => {
    const client = new Scripted(nodes((_node, request) => (request.type === 'put' ? null : found([], events()))))
    client.invoke('put', 'cart', 'eggs')
    client.run(200_000)
    expect(client.results).toEqual([])
    client.control({ type: 'give-up' })
    expect(client.results).toMatchObject([{ outcome: 'info', lineage: { made: 'c1.1' } }])
    client.control({ type: 'give-up' })
    expect(client.results).toHaveLength(1)
  })

  test('a client with high latency to all nodes starts without a ring map, and uses it once it arrives', () => {
    const client = new Scripted(nodes((node) => ({ ...found([], events(), node), map: RING.digest })))
    client.delayUs = 400_000
    client.call('get', 'cart')
    client.run(3_000_000)
    expect(client.status).toMatchObject({ map: RING.digest })
    client.call('get', 'cart')
    expect(client.requests.at(-1)).toMatchObject({ to: homesOf('cart')[0], map: RING.digest })
  })

  test('an idle client sends nothing', () => {
    const client = new Scripted(nodes(() => null))
    client.run(60_000_000)
    expect(client.asked).toEqual([])
  })

  test('a reply with a different map digest makes the client fetch the map at once and route by it', () => {
    const before = founders(['n1', 'n2', 'n3'])
    const now = [...before, { kind: 'join', node: 'n4', at: 1, by: 'n1' } as const, { kind: 'join', node: 'n5', at: 2, by: 'n1' } as const]
    const [old, ring] = [ringOf(before), ringOf(now)]
    let history = before
    const client = new Scripted((node, request) =>
      request.type === 'map' ? { type: 'map', history } : { ...found([], events(), node), map: ringOf(history).digest },
    )
    const moved =
      Array.from({ length: 200 }, (_, i) => `key ${i}`).find((key) => ring.preferenceListOf(ring.partitionOf(key))[0] === 'n5') ?? ''
    client.call('get', moved)
    expect(client.requests.at(-1)).toMatchObject({ to: old.preferenceListOf(old.partitionOf(moved))[0], map: old.digest })
    expect(client.maps).toHaveLength(1)
    history = now
    client.call('get', moved)
    client.run(2_000)
    client.call('get', moved)
    expect(client.maps).toHaveLength(2)
    expect(client.requests.at(-1)).toMatchObject({ to: 'n5', map: ring.digest })
  })

  test('a node with a persistently stale map is not asked for it repeatedly', () => {
    const client = new Scripted((node, request) => (request.type === 'map' ? MAP : { ...found([], events(), node), map: 'another' }))
    for (let i = 0; i < 10; i++) client.call('get', 'cart')
    expect(client.maps.length).toBeLessThanOrEqual(3)
  })

  test('without a ring map the client asks any node, since nodes forward', () => {
    const client = new Scripted((node, { type }) => (type === 'map' ? null : found([], events(), node)))
    expect(client.call('get', 'cart').outcome).toBe('ok')
    expect(client.requests[0]?.map).toBeNull()
  })

  test('coordination=server: only the load balancer is contacted, and no map is fetched', () => {
    const client = new Scripted(() => stored(events('n1:1')), { settings: { coordination: 'server' } })
    expect(client.call('put', 'cart', 'milk').outcome).toBe('ok')
    client.run(30_000_000)
    expect(client.asked.map(({ to }) => to)).toEqual(['b0'])
  })

  test('a timeout set at runtime applies to the next request; an unparsable value is ignored', () => {
    const client = new Scripted(nodes(() => null))
    client.control({ type: 'set', name: 'detector-timeout', value: '1s' })
    client.control({ type: 'set', name: 'forward-timeout', value: 'soon' })
    client.invoke('get', 'cart')
    client.runUntil(() => client.requests.length > 0)
    client.run(1_000_000)
    expect(client.requests).toHaveLength(1)
    client.run(500_000)
    expect(client.requests.length).toBeGreaterThan(1)
  })

  test('via pins the node, even if it is not a replica and does not reply', () => {
    const key = 'cart'
    const stranger = homesOf(key)[4] ?? ''
    const client = new Scripted(nodes((node) => (node === stranger ? null : found([], events(), node))))
    expect(client.call('get', key, null, { via: stranger }).outcome).toBe('info')
    expect(client.asked.length).toBeGreaterThan(2)
    expect(new Set(client.asked.map(({ to }) => to))).toEqual(new Set([stranger]))
  })

  test('in a partition only reachable nodes are contacted, including for requests already in flight', () => {
    const [first, second, third] = homesOf('cart')
    const client = new Scripted(nodes((node) => (node === first ? null : found([], events(), node))))
    client.control({ type: 'reach', nodes: [first, second, third].filter((node) => node !== undefined) })
    const id = client.invoke('get', 'cart')
    client.runUntil(() => client.requests.length > 0)
    client.control({ type: 'reach', nodes: [third ?? ''] })
    const began = client.nowUs
    expect(client.await(id)).toMatchObject({ outcome: 'ok', node: third })
    expect(client.nowUs - began).toBeLessThanOrEqual(2_000)
    expect(client.requests.map(({ to }) => to)).toEqual([first, third])
    client.control({ type: 'reach', nodes: null })
    client.run(2_000_000)
    expect(client.call('get', 'cart').node).toBe(second)
  })

  test('with no reachable node the operation fails definitely, since nothing was sent', () => {
    const client = new Scripted(nodes(() => stored(events('n1:1'))))
    client.control({ type: 'reach', nodes: [] })
    expect(client.call('put', 'cart', 'milk')).toMatchObject({
      outcome: 'fail',
      code: 'timeout',
      why: 'this client cannot reach any node',
      attempts: 0,
    })
    expect(client.asked).toEqual([])
  })
})

describe('retries', () => {
  test('after a timeout the request is retried on the next node with the same operation id and context', () => {
    const [first, second] = homesOf('cart')
    const client = new Scripted(nodes((node) => (node === first ? null : stored(events('n1:1'), node))))
    expect(client.call('put', 'cart', 'milk')).toMatchObject({ outcome: 'ok', node: second, attempts: 2 })
    const [one, two] = client.requests
    expect([one?.to, two?.to]).toEqual([first, second])
    expect(one && said(one)).toEqual(two && said(two))
    expect(one).toMatchObject({ op: 'c1.1' })
  })

  test('a late reply is accepted after the retry went to the next node', () => {
    const client = new Scripted(nodes((node) => (node === homesOf('cart')[0] ? stored(events('n1:1'), node) : null)))
    const id = client.invoke('put', 'cart', 'milk')
    client.run(400)
    client.delayUs = 900_000
    expect(client.await(id)).toMatchObject({ outcome: 'ok', node: homesOf('cart')[0] })
    expect(client.requests.length).toBeGreaterThan(1)
  })

  test('an unanswered put is indeterminate', () => {
    const client = new Scripted(nodes(() => null))
    const result = client.call('put', 'cart', 'milk')
    expect(result).toMatchObject({ outcome: 'info', code: 'timeout', lineage: { made: 'c1.1', over: [] } })
    expect(result.attempts).toBe(client.requests.length)
    expect(client.nowUs).toBeGreaterThanOrEqual(3_000_000)
  })

  test("a put refused by all nodes fails definitely, with the last refusal's reason", () => {
    const client = new Scripted(nodes(() => ({ type: 'refused', code: 'overloaded', why: 'too much to do', maybe: false })))
    const result = client.call('put', 'cart', 'milk')
    expect(result).toMatchObject({ outcome: 'fail', code: 'overloaded', why: 'too much to do' })
    expect(result.lineage).toBeUndefined()
    expect(result.attempts).toBeGreaterThan(NODES.length)
    expect(result.attempts).toBeLessThan(120)
  })

  test('a refusal by a node that forwarded the put to an unresponsive node is indeterminate', () => {
    const client = new Scripted(nodes(() => ({ type: 'refused', code: 'not-here', why: 'nobody answers', maybe: true })))
    expect(client.call('put', 'cart', 'milk')).toMatchObject({ outcome: 'info', code: 'not-here', lineage: { made: 'c1.1' } })
  })

  test('one timeout followed by refusals is indeterminate', () => {
    const client = new Scripted(
      nodes((node) => (node === homesOf('cart')[0] ? null : { type: 'refused', code: 'siblings', why: 'over 100', maybe: false })),
    )
    expect(client.call('put', 'cart', 'milk')).toMatchObject({ outcome: 'info', code: 'siblings' })
  })

  test('a refusal that every node would repeat is not retried', () => {
    const client = new Scripted(nodes(() => ({ type: 'refused', code: 'siblings', why: '101 siblings, 100 are allowed', maybe: false })))
    expect(client.call('put', 'cart', 'milk')).toMatchObject({ outcome: 'fail', code: 'siblings', attempts: 1 })
  })
})

describe('quorums', () => {
  const unmet = (maybe: boolean): DynamoReply => ({
    type: 'unmet',
    node: 'n1',
    got: 1,
    of: 3,
    standIns: [],
    needed: 2,
    missing: ['n2', 'n3'],
    maybe,
  })

  test('a put that missed its quorum is indeterminate, and names the missing replicas', () => {
    const client = new Scripted(nodes(() => unmet(true)))
    const result = client.call('put', 'cart', 'milk')
    expect(result).toMatchObject({ outcome: 'info', code: 'no-quorum', lineage: { made: 'c1.1' } })
    expect(result.why).toBe('1 of 2 answered in time, missing n2 n3; it may still happen')
  })

  test('a put refused before anything was written fails definitely', () => {
    const client = new Scripted(nodes(() => unmet(false)))
    expect(client.call('put', 'cart', 'milk')).toMatchObject({
      outcome: 'fail',
      code: 'no-quorum',
      why: '1 of 2 answered in time, missing n2 n3',
    })
  })

  test('a get that missed its quorum fails definitely, since it changes nothing', () => {
    const client = new Scripted(nodes(() => unmet(false)))
    expect(client.call('get', 'cart')).toMatchObject({ outcome: 'fail', code: 'no-quorum' })
  })

  test('per-request options are sent with the request', () => {
    const client = new Scripted(nodes((_, { type }) => (type === 'put' ? stored(events('n1:1')) : found([], events()))))
    client.call('put', 'cart', 'milk', { options: { w: '3', quorum: 'strict' } })
    client.call('get', 'cart', null, { options: { r: '1' } })
    const [put, get] = client.requests
    expect(put).toMatchObject({ w: 3, quorum: 'strict' })
    expect(get?.r).toBe(1)
    expect(get && 'quorum' in get).toBe(false)
  })

  test("the result's note says which fallback node replaced which replica", () => {
    const client = new Scripted(nodes(() => ({ ...stored(events('n1:1')), standIns: [['n4', 'n2']] }) as DynamoReply))
    expect(client.call('put', 'cart', 'milk').note).toBe('2 of 3, n4 for n2')
  })
})

describe('contexts', () => {
  /** A fake single replica of all keys. It creates a new event for each write and records the contexts it receives. */
  const keeper = (): { script: Script; contexts: unknown[] } => {
    const contexts: unknown[] = []
    let n = 0
    return {
      contexts,
      script: nodes((_, request) => {
        if (request.type === 'get') return found([[`c7.${n}`, `v${n}`]], events(`n1:${n}`))
        contexts.push(request.context)
        n++
        return stored(events(`n1:${n}`))
      }),
    }
  }

  test('the first put has no context, and the next carries the context of the first', () => {
    const { script, contexts } = keeper()
    const client = new Scripted(script)
    expect(client.call('put', 'cart', 'milk').lineage).toEqual({ made: 'c1.1', over: [] })
    expect(client.call('put', 'cart', 'eggs').lineage).toEqual({ made: 'c1.2', over: ['c1.1'] })
    expect(client.call('put', 'other', 'x').lineage).toEqual({ made: 'c1.3', over: [] })
    expect(contexts).toEqual([null, events('n1:1'), null])
  })

  test("a get adds the versions it read to the session's context", () => {
    const { script, contexts } = keeper()
    const client = new Scripted(script)
    client.call('put', 'cart', 'milk', { options: { blind: 'on' } })
    expect(client.call('get', 'cart').lineage).toEqual({ seen: ['c7.1'] })
    expect(client.call('put', 'cart', 'eggs').lineage).toEqual({ made: 'c1.2', over: ['c7.1'] })
    expect(contexts).toEqual([null, events('n1:1')])
  })

  test("a blind put ignores the session's context, and the next put replaces both versions", () => {
    const { script, contexts } = keeper()
    const client = new Scripted(script)
    client.call('put', 'cart', 'milk')
    expect(client.call('put', 'cart', 'eggs', { options: { blind: 'on' } }).lineage).toEqual({ made: 'c1.2', over: [] })
    client.call('put', 'cart', 'bread')
    expect(contexts).toEqual([null, null, events('n1:2')])
  })

  test("an indeterminate write does not update the session's context", () => {
    const client = new Scripted(nodes((_, { type }) => (type === 'get' ? found([], events()) : null)))
    expect(client.call('put', 'cart', 'milk')).toMatchObject({ outcome: 'info' })
    const sentBefore = client.requests.length
    expect(client.call('put', 'cart', 'eggs')).toMatchObject({ outcome: 'info', lineage: { over: [] } })
    expect(client.requests[sentBefore]).toMatchObject({ type: 'put', context: null })
  })

  test('a context can be passed to another client, whose put then replaces those versions', () => {
    const { script, contexts } = keeper()
    const [one, two] = [new Scripted(script), new Scripted(script)]
    const { context = '' } = one.call('put', 'cart', 'milk')
    expect(context).not.toMatch(/[\s"#]/)
    expect(two.call('put', 'cart', 'eggs', { options: { context } }).lineage).toEqual({ made: 'c1.1', over: ['c1.1'] })
    expect(contexts.at(-1)).toEqual(events('n1:1'))
  })

  test("a malformed context or another key's context is refused, and nothing is sent", () => {
    const client = new Scripted(nodes(() => stored(events('n1:1'))))
    const { context = '' } = client.call('put', 'cart', 'milk')
    const sent = client.asked.length
    for (const bad of ['', 'x', '~', `${context}x`, context.replace('n1:1', 'n1:2'), 'n1:1+~~0123456789abcdef']) {
      expect(client.call('put', 'cart', 'eggs', { options: { context: bad } })).toMatchObject({ outcome: 'fail', code: 'bad-context' })
    }
    expect(client.call('put', 'other', 'eggs', { options: { context } })).toMatchObject({ outcome: 'fail', code: 'bad-context' })
    expect(client.asked).toHaveLength(sent)
  })

  test('a delete without a context reads first; a blind delete does not', () => {
    const { script, contexts } = keeper()
    const client = new Scripted(script)
    client.call('put', 'cart', 'milk', { options: { blind: 'on' } })
    const other = new Scripted(script)
    expect(other.call('del', 'cart')).toMatchObject({ outcome: 'ok', lineage: { made: 'c1.1', over: ['c7.1'], seen: ['c7.1'] } })
    expect(other.requests.map(({ type }) => type)).toEqual(['get', 'put'])
    other.call('del', 'other', null, { options: { blind: 'on' } })
    expect(other.requests.at(-1)).toMatchObject({ type: 'put', value: null, context: null })
    expect(contexts).toEqual([null, events('n1:1'), null])
  })

  test("a version missing from a read stays in the session's context, unless the reply's context covers it", () => {
    let answer = found([['c7.1', 'stale']], events('n2:1'))
    const client = new Scripted(nodes((_, { type }) => (type === 'get' ? answer : stored(events('n1:1')))))
    client.call('put', 'cart', 'mine')
    client.call('get', 'cart')
    expect(client.call('put', 'cart', 'x').lineage?.over).toEqual(['c1.1', 'c7.1'])
    expect(client.requests.at(-1)?.context).toEqual(events('n1:1', 'n2:1'))
    answer = found([['c7.2', 'newer']], events('n1:5', 'n2:5'))
    client.call('get', 'cart')
    expect(client.call('put', 'cart', 'y').lineage?.over).toEqual(['c7.2'])
  })

  test("a client's second incarnation does not reuse operation ids of the first", () => {
    const client = new Scripted(
      nodes(() => stored(events('n1:1'))),
      { incarnation: 2 },
    )
    expect(client.call('put', 'cart', 'milk').lineage?.made).toBe('c1.2.1')
  })
})

describe('siblings', () => {
  const three: readonly (readonly [string, string | null])[] = [
    ['c2.1', 'milk,eggs'],
    ['c3.1', 'bread,eggs'],
    ['c4.1', null],
  ]
  const siblings: Script = nodes((_, { type }) => (type === 'get' ? found(three, events('n1:2', 'n4:1')) : stored(events('n1:3', 'n4:1'))))

  test('a get returns all siblings sorted, and counts tombstones as seen', () => {
    const result = new Scripted(siblings).call('get', 'cart')
    expect(result).toMatchObject({
      value: 'bread,eggs | milk,eggs',
      siblings: ['bread,eggs', 'milk,eggs'],
      note: '2 of 3, and a delete, 2 concurrent values (siblings): put cart VALUE replaces them all',
      lineage: { seen: ['c2.1', 'c3.1', 'c4.1'] },
    })
  })

  test('resolve writes the union, with the context it read: adds are kept, deletes come back', () => {
    const client = new Scripted(siblings)
    const result = client.call('resolve', 'cart')
    expect(result).toMatchObject({
      outcome: 'ok',
      value: 'bread,eggs,milk',
      lineage: { made: 'c1.1', over: ['c2.1', 'c3.1', 'c4.1'], seen: ['c2.1', 'c3.1', 'c4.1'] },
    })
    expect(client.requests.at(-1)).toMatchObject({ type: 'put', value: 'bread,eggs,milk', context: events('n1:2', 'n4:1') })
  })

  test('resolve takes a value instead of the union', () => {
    expect(new Scripted(siblings).call('resolve', 'cart', 'nothing,at,all')).toMatchObject({ value: 'nothing,at,all' })
  })

  test('resolve writes nothing if there is only one version', () => {
    const client = new Scripted(nodes(() => found([['c2.1', 'milk']], events('n1:1'))))
    expect(client.call('resolve', 'cart')).toMatchObject({ outcome: 'ok', value: 'milk', lineage: { seen: ['c2.1'] } })
    expect(client.requests.map(({ type }) => type)).toEqual(['get'])
  })

  test('append reads, merges the siblings and writes the union plus its own value', () => {
    const client = new Scripted(siblings)
    expect(client.call('append', 'cart', ',tea')).toMatchObject({ outcome: 'ok', value: 'bread,eggs,milk,tea', attempts: 2 })
    const alone = new Scripted(nodes((_, { type }) => (type === 'get' ? found([['c2.1', 'b,a']], events('n1:1')) : stored(events('n1:2')))))
    expect(alone.call('append', 'cart', ',c')).toMatchObject({ value: 'b,a,c' })
  })

  test('an append whose read failed fails definitely and writes nothing', () => {
    const client = new Scripted(nodes(() => null))
    expect(client.call('append', 'cart', 'x')).toMatchObject({ outcome: 'fail', code: 'timeout' })
    expect(client.requests.every(({ type }) => type === 'get')).toBe(true)
  })

  test('versions with the same value are shown as one value', () => {
    const twice: Script = nodes(() =>
      found(
        [
          ['c2.1', 'milk'],
          ['c3.1', 'milk'],
        ],
        events('n1:2'),
      ),
    )
    const result = new Scripted(twice).call('get', 'cart')
    expect(result.value).toBe('milk')
    expect(result.siblings).toBeUndefined()
  })
})

describe('invalid operations', () => {
  const client = (): Scripted => new Scripted(nodes(() => stored(events('n1:1'))))

  test.each([
    ['cas', ['a', 'b'] as const, {}, 'unsupported', 'cas: '],
    ['add', '1', {}, 'unsupported', 'add: '],
    ['mul', '2', {}, 'unsupported', 'mul: '],
    ['promote', null, {}, 'unsupported', 'dynamo has no operation promote'],
    ['constructor', null, {}, 'unsupported', 'dynamo has no operation constructor'],
    ['put', 'v'.repeat(65_537), {}, 'too-large', 'a key is at most 256 bytes'],
    ['put', null, {}, 'malformed', 'invalid value for put'],
    ['append', null, {}, 'malformed', 'invalid value for append'],
    ['put', 'v', { w: '4' }, 'malformed', 'w=4: expected 1 to 3, because the number of replicas is n=3'],
    ['put', 'v', { w: '0' }, 'malformed', 'w=0'],
    ['put', 'v', { r: '1' }, 'malformed', 'put takes no option r'],
    ['get', null, { r: 'x' }, 'malformed', 'r=x'],
    ['get', null, { quorum: 'loose' }, 'malformed', 'quorum=loose'],
    ['put', 'v', { blind: 'on', context: 'x' }, 'malformed', 'the options blind and context='],
    ['join', null, {}, 'malformed', 'cart is not a node'],
  ] as const)('%s is refused in one line, and nothing is sent (case %#)', (f, value, options, code, why) => {
    const alone = client()
    const result = alone.call(f, 'cart', value, { options })
    expect(result).toMatchObject({ outcome: 'fail', code, attempts: 0 })
    expect(result.why?.startsWith(why)).toBe(true)
    expect(result.why).not.toContain('\n')
    expect(alone.asked).toEqual([])
  })

  test('a union that is too large is refused before it is written', () => {
    const half = 'v'.repeat(40_000)
    const alone = new Scripted(
      nodes(() =>
        found(
          [
            ['c2.1', `${half}a`],
            ['c2.2', `${half}b`],
          ],
          events('n1:2'),
        ),
      ),
    )
    expect(alone.call('resolve', 'cart')).toMatchObject({ outcome: 'fail', code: 'too-large' })
  })

  test('operations beyond the pending limit are refused as overloaded', () => {
    const silent = new Scripted(nodes(() => null))
    for (let i = 0; i < 1_030; i++) silent.invoke('get', 'cart')
    expect(silent.results.map(({ code }) => code)).toEqual(['overloaded', 'overloaded', 'overloaded', 'overloaded', 'overloaded'])
  })
})

describe('membership', () => {
  test('a join is sent to the joining node, a leave to the leaving node or the via node', () => {
    const client = new Scripted((node, request) => (request.type === 'map' ? MAP : { type: 'changed', node }))
    expect(client.call('join', 'n6', 'n2')).toMatchObject({ outcome: 'ok', node: 'n6' })
    client.call('leave', 'n2')
    client.call('leave', 'n2', null, { via: 'n4' })
    expect(client.asked.map(({ to, type, seed, node }) => [to, type, seed ?? node])).toEqual([
      ['n6', 'join', 'n2'],
      ['n2', 'leave', 'n2'],
      ['n4', 'leave', 'n2'],
    ])
  })

  test('a leave succeeds if a retry after a timeout finds the node already gone', () => {
    const gone = { type: 'refused', code: 'no-member', why: 'n2 is not in the ring', maybe: false }
    const client = new Scripted(() => (client.requests.length === 1 ? null : gone))
    expect(client.call('leave', 'n2', null, { via: 'n4' })).toMatchObject({ outcome: 'ok', attempts: 2 })
    const other = new Scripted(() => gone)
    expect(other.call('leave', 'n2', null, { via: 'n4' })).toMatchObject({ outcome: 'fail', why: 'n2 is not in the ring' })
  })

  test('an invalid membership change is refused with the reason', () => {
    const client = new Scripted(() => ({ type: 'refused', code: 'no-change', why: 'n2 is a member already', maybe: false }))
    expect(client.call('join', 'n2')).toMatchObject({ outcome: 'fail', code: 'no-change', why: 'n2 is a member already' })
  })
})

describe('malformed input', () => {
  const JUNK: readonly Fields[] = [
    { type: 'done' },
    { type: 'done', node: 'n1', got: 2, of: 3, standIns: [], context: { clock: { constructor: 1 }, dots: [] }, versions: null },
    { type: 'done', node: 'n1', got: -1, of: 3, standIns: [], context: { clock: {}, dots: [] }, versions: null },
    { type: 'done', node: 'n1', got: 1, of: 3, standIns: ['n4'], context: { clock: {}, dots: [] }, versions: [] },
    { type: 'unmet', node: 'n1', got: 1, of: 3 },
    { type: 'refused', code: 'because', why: 'x', maybe: false },
    { type: 'map', history: 7 },
    { type: '__proto__' },
  ]

  test('a malformed reply is treated as no reply: another node is tried', () => {
    for (const junk of JUNK) {
      const first = homesOf('cart')[0]
      const client = new Scripted(nodes((node) => (node === first ? junk : stored(events('n1:1'), node))))
      expect(client.call('put', 'cart', 'milk')).toMatchObject({ outcome: 'ok', attempts: 2 })
    }
  })

  test('a put that gets only malformed replies is indeterminate', () => {
    const client = new Scripted(nodes(() => ({ type: 'done' })))
    expect(client.call('put', 'cart', 'milk').outcome).toBe('info')
  })

  test('messages that match no request are dropped', () => {
    const client = new Scripted(nodes(() => stored(events('n1:1'))))
    for (const message of [null, 7, 'text', [], {}, { type: 1 }, { type: 'done', re: 'c1.1.x.1' }, { type: 'put', re: 7 }]) {
      expect(client.tell('n1', message)).toMatchObject({ send: [], results: [] })
    }
    expect(client.call('put', 'cart', 'milk').outcome).toBe('ok')
  })

  test('__proto__ and constructor are ordinary keys', () => {
    const client = new Scripted(nodes((_, { type }) => (type === 'get' ? found([], events()) : stored(events('n1:1')))))
    expect(client.call('put', '__proto__', 'x').lineage).toEqual({ made: 'c1.1', over: [] })
    expect(client.call('put', 'constructor', 'x').lineage).toEqual({ made: 'c1.2', over: [] })
    expect(client.call('put', '__proto__', 'y').lineage).toEqual({ made: 'c1.3', over: ['c1.1'] })
  })
})
