import { describe, expect, test } from 'vitest'
import { historyDigestOf } from '../../../../src/modes/dynamo/ring/membership-history.ts'
import type { RingChange } from '../../../../src/modes/dynamo/ring/ring-types.ts'
import type { EndpointId, Message } from '../../../../src/protocol/machine.ts'
import { SLOW } from '../../../quick-tier.ts'
import { DynamoCluster } from '../support/dynamo-cluster.ts'
import { HISTORY, NODES, type Script, Scripted } from '../support/scripted-nodes.ts'

/** Drives a load balancer and exposes its replies to clients, in the order they were sent. */
class Front extends Scripted {
  constructor(script: Script) {
    super(script, { role: 'balancer' })
  }

  request(id: string, body: Message & Record<string, unknown> = { type: 'get', key: 'cart' }): void {
    this.tell('c1', { ...body, id })
  }

  get passed(): readonly EndpointId[] {
    return this.asked.filter(({ to, type }) => to !== 'c1' && type !== 'probe').map(({ to }) => to)
  }

  get answers(): readonly Record<string, unknown>[] {
    return this.asked.filter(({ to }) => to === 'c1')
  }
}

/** Each node answers with its own id; the client never answers. */
const alive: Script = (node, { type }) => (node === 'c1' ? null : { type: type === 'probe' ? 'ready' : 'done', node })

describe('the load balancer', () => {
  test('forwards requests round-robin, and routes each reply to its requester', () => {
    const front = new Front(alive)
    for (let i = 0; i < 10; i++) front.request(`q${i}`)
    front.run(10_000)
    expect(NODES.map((node) => front.passed.filter((one) => one === node).length)).toEqual([2, 2, 2, 2, 2])
    expect(front.answers.map(({ re, node }) => [re, node])).toEqual(front.passed.map((node, i) => [`q${i}`, node]))
  })

  test('forwards a request unchanged, except for the request id and the incarnation', () => {
    const front = new Front(alive)
    const body = { type: 'put', key: 'k', value: 'v', op: 'c1.1', context: { clock: { n1: 1 }, dots: [] }, w: 2, map: null }
    front.request('q', body)
    const { id, to: _to, atUs: _atUs, ...passed } = front.asked[0] ?? { id: null, to: '', atUs: 0 }
    expect(passed).toEqual({ ...body, life: 0 })
    expect(id).not.toBe('q')
  })

  test('skips an unresponsive node, and uses it again once it answers the probes', () => {
    const front = new Front((node, request) => (node === 'n2' ? null : alive(node, request)))
    for (let i = 0; i < 5; i++) front.request(`q${i}`)
    front.run(600_000)
    expect(front.answers).toHaveLength(5)
    const before = front.passed.length
    for (let i = 0; i < 10; i++) front.request(`r${i}`)
    expect(front.passed.slice(before)).not.toContain('n2')
    front.script = alive
    front.run(2_000_000)
    for (let i = 0; i < 5; i++) front.request(`s${i}`)
    expect(front.passed.slice(-5)).toContain('n2')
  })

  test.each([
    { lost: 0, first: 1 },
    { lost: 3, first: 4 },
  ])('a new ring map adds joined nodes and drops departed ones, even if $lost map replies are lost', ({ lost, first }) => {
    const cluster = new DynamoCluster()
    cluster.start('n6', cluster.ids)
    expect(cluster.request('n6', { type: 'join', seed: 'n1' })?.type).toBe('changed')
    for (const node of ['n3', 'n4', 'n5']) expect(cluster.request('n1', { type: 'leave', node }, { forMs: 30_000 })?.type).toBe('changed')
    const mapReply = cluster.request('n1', { type: 'map' }) as unknown as { readonly type: string; readonly history: readonly RingChange[] }
    let asked = 0
    const front = new Front((node, { type }) => {
      if (node === 'c1') return null
      if (type === 'map') return ++asked > lost ? { ...mapReply } : null
      return { type: 'done', node, map: historyDigestOf(mapReply.history) }
    })
    for (let i = 0; i < first; i++) {
      front.request(`first${i}`)
      front.run(2_000_000)
    }
    const before = front.passed.length
    for (let i = 0; i < 6; i++) front.request(`q${i}`)
    expect(front.passed.slice(before).toSorted()).toEqual(['n1', 'n1', 'n2', 'n2', 'n6', 'n6'])
  })

  test('a stale map that arrives after a newer one is ignored', () => {
    const changed: readonly RingChange[] = [...HISTORY, { kind: 'leave', node: 'n5', at: 1, by: 'n5' }]
    const front = new Front(() => null)
    for (const [i, history] of [HISTORY, changed].entries()) {
      front.script = (node, { type }) => (node === 'c1' || type === 'map' ? null : { type: 'done', node, map: historyDigestOf(history) })
      front.request(`q${i}`)
      front.run(10_000)
    }
    const [older, newer] = front.maps
    front.tell(newer?.to ?? '', { type: 'map', re: newer?.id, history: changed })
    front.tell(older?.to ?? '', { type: 'map', re: older?.id, history: HISTORY })
    front.script = alive
    const before = front.passed.length
    for (let i = 0; i < 8; i++) front.request(`r${i}`)
    expect(front.passed.slice(before)).not.toContain('n5')
  })

  test('a timeout set at runtime applies to the next request', () => {
    const front = new Front(() => null)
    front.feed([{ kind: 'control', control: { type: 'set', name: 'detector-timeout', value: '5s' } }])
    front.feed([{ kind: 'control', control: { type: 'set', name: 'forward-timeout', value: 'soon' } }])
    front.request('q')
    front.run(5_000_000)
    expect(front.passed).toHaveLength(1)
    front.run(200_000)
    expect(front.passed).toHaveLength(2)
  })

  test('refuses when no node answers, and marks a forwarded write as indeterminate', () => {
    const front = new Front(() => null)
    front.request('q', { type: 'put', key: 'k', value: 'v', op: 'c1.1' })
    front.request('r')
    front.run(5_000_000)
    expect(new Set(front.passed)).toEqual(new Set(NODES))
    expect(front.answers).toMatchObject([
      { re: 'q', type: 'refused', code: 'not-here', maybe: true },
      { re: 'r', type: 'refused', code: 'not-here', maybe: false },
    ])
    expect(front.status).toMatchObject({ underWay: 0, refused: 2, silent: NODES })
  })

  test('refuses requests beyond its capacity, and frees the capacity as requests time out', SLOW, () => {
    const front = new Front(() => null)
    for (let i = 0; i < 2_050; i++) front.request(`q${i}`)
    expect(front.answers.map(({ code }) => code)).toEqual(['overloaded', 'overloaded'])
    front.run(5_000_000)
    expect(front.status).toMatchObject({ underWay: 0 })
  })

  test('drops malformed messages, and refuses requests that are not data operations', () => {
    const front = new Front(alive)
    for (const message of [null, 'x', [], {}, { type: 'get' }, { type: 7, id: 'q' }, { type: 'done', re: 'nobody' }])
      front.tell('c1', message)
    expect(front.asked).toEqual([])
    front.request('q', { type: 'merkle' })
    expect(front.answers).toMatchObject([{ re: 'q', type: 'refused', code: 'malformed', maybe: false }])
  })

  test('drops a reply addressed to its previous incarnation', () => {
    const front = new Front(() => null)
    front.request('q')
    const asked = front.asked[0]
    front.feed([{ kind: 'start', log: [], bulk: [], lostDisk: false, incarnation: 2 }])
    front.tell(asked?.to ?? '', { type: 'done', re: asked?.id })
    expect(front.answers).toEqual([])
  })
})
