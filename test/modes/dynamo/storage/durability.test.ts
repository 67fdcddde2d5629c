import { describe, expect, it } from 'vitest'
import { DynamoNode } from '../../../../src/modes/dynamo/node.ts'
import { encode } from '../../../../src/protocol/codec.ts'
import type { Input, Machine } from '../../../../src/protocol/machine.ts'
import type { NodeMachineOptions } from '../../../../src/protocol/mode.ts'
import { toWatchedKey } from '../../../../src/runtime/process/key-value-preview.ts'
import { SLOW } from '../../../quick-tier.ts'
import { contextOf, DynamoCluster, values } from '../support/dynamo-cluster.ts'

const KEYS = Array.from({ length: 60 }, (_, i) => `k${i}`)
const QUIET = { 'anti-entropy': 'off', gossip: '60s' }

describe('every replica crashes at once after writes are acknowledged', () => {
  /** Writes all keys, crashes and restarts all nodes, and returns how many acknowledged puts were lost. */
  function lost(durability: string, fault: 'kill' | 'powercut', syncMs = 1): number {
    const cluster = new DynamoCluster({ nodes: 3, settings: { ...QUIET, durability, 'flush-every': '10s' }, syncMs })
    for (const key of KEYS) expect(cluster.put('n1', key, `of ${key}`)?.type).toBe('done')
    cluster[fault]('n1', 'n2', 'n3')
    cluster.restart('n1', 'n2', 'n3')
    return cluster.getAll('n1', KEYS, { r: 3 }).filter((reply) => values(reply).length === 0).length
  }

  it('durability=buffered: kill -9 loses all buffered writes', () => {
    expect(lost('buffered', 'kill')).toBe(KEYS.length)
  })

  it('durability=one: kill -9 loses nothing, and a power cut only the last few unsynced writes', () => {
    expect(lost('one', 'kill')).toBe(0)
    // With slow disks a put can be acknowledged before the durable replica has synced it, so the last few may be lost.
    expect(lost('one', 'powercut', 5)).toBeLessThanOrEqual(3)
  })

  it('durability=all: neither kill -9 nor a power cut loses a write', () => {
    expect(lost('all', 'kill')).toBe(0)
    expect(lost('all', 'powercut', 5)).toBe(0)
  })

  it('durability=one: a put does not wait for the sync, unlike with durability=all', () => {
    const took = (durability: string): number => {
      const cluster = new DynamoCluster({ nodes: 3, settings: { ...QUIET, durability }, syncMs: 100 })
      return cluster.put('n1', 'k', 'v')?.tookUs ?? 0
    }
    expect(took('one')).toBeLessThan(10_000)
    expect(took('buffered')).toBeLessThan(10_000)
    expect(took('all')).toBeGreaterThan(100_000)
  })
})

describe('the write buffer', () => {
  it('serves reads of unflushed writes, and is flushed after flush-every', () => {
    const cluster = new DynamoCluster({ nodes: 3, settings: { ...QUIET, durability: 'buffered', 'flush-every': '100ms' } })
    cluster.put('n1', 'k', 'v', { w: 3 })
    expect(cluster.status('n1').unsynced).toBe(1)
    expect(values(cluster.get('n1', 'k'))).toEqual(['v'])
    cluster.wait(200)
    expect(cluster.status('n1').unsynced).toBe(0)
    cluster.kill('n1', 'n2', 'n3')
    cluster.restart('n1', 'n2', 'n3')
    expect(values(cluster.get('n1', 'k'))).toEqual(['v'])
  })

  it('holds at most 1,000 objects', SLOW, () => {
    const cluster = new DynamoCluster({ nodes: 3, settings: { ...QUIET, durability: 'buffered', 'flush-every': '60s' } })
    let most = 0
    for (let i = 0; i < 1_100; i++) {
      cluster.send('n1', { type: 'put', key: `b${i}`, value: 'v', op: `c0.${i + 1}`, context: null, map: null })
      if (i % 50 === 0) cluster.wait(5)
      most = Math.max(most, cluster.status('n1').unsynced)
    }
    cluster.wait(50)
    expect(most).toBeGreaterThan(900)
    expect(most).toBeLessThan(1_000)
    expect(cluster.status('n1').unsynced).toBe(100)
  })

  it('a durable write also syncs the buffered writes before it', () => {
    const cluster = new DynamoCluster({ nodes: 3, settings: { ...QUIET, durability: 'one', 'flush-every': '60s' } })
    for (let i = 0; i < 20; i++) cluster.put('n1', `k${i}`, 'v', { w: 3 })
    // Each replica was the durable one for some of these writes, and that sync also covered all its earlier writes.
    cluster.powercut('n1', 'n2', 'n3')
    cluster.restart('n1', 'n2', 'n3')
    const known = (id: string): string[] =>
      Array.from({ length: 20 }, (_, i) => `k${i}`).filter((key) => cluster.peek(id, key).value !== null)
    for (const id of ['n2', 'n3']) {
      const kept = known(id)
      expect(kept.length).toBeGreaterThan(10)
      expect(kept).toEqual(Array.from({ length: kept.length }, (_, i) => `k${i}`))
    }
  })
})

describe('a restart', () => {
  it('recovers the same keys, hints and ring', () => {
    const cluster = new DynamoCluster({ settings: QUIET })
    cluster.kill('n5')
    cluster.putAll('n1', KEYS, (key) => `of ${key}`, { w: 3 })
    cluster.wait(100)
    const before = ['n1', 'n2', 'n3', 'n4'].map((id) => {
      const { keys, hints, mapDigest } = cluster.status(id)
      return { keys, hints, mapDigest, digests: cluster.digests(id) }
    })
    expect(before.some(({ hints }) => (hints.n5 ?? 0) > 0)).toBe(true)
    cluster.kill('n1', 'n2', 'n3', 'n4')
    cluster.restart('n1', 'n2', 'n3', 'n4')
    const after = ['n1', 'n2', 'n3', 'n4'].map((id) => {
      const { keys, hints, mapDigest } = cluster.status(id)
      return { keys, hints, mapDigest, digests: cluster.digests(id) }
    })
    expect(after).toEqual(before)
  })

  it("a duplicate put is not acknowledged before the original's record is synced", () => {
    const cluster = new DynamoCluster({ nodes: 3, settings: QUIET, syncMs: 50 })
    const put = { type: 'put', key: 'k', value: 'v', op: 'c0.1', context: null, map: null, w: 3 }
    cluster.send('n1', put)
    cluster.wait(10)
    // Repeat the put while the first one is still being synced.
    const again = cluster.send('n1', put, 'c1')
    cluster.wait(20)
    expect(cluster.answerTo(again)).toBeNull()
    cluster.eventually('it is answered in the end', () => cluster.answerTo(again)?.type === 'done')
  })

  it('a node confirms a tombstone to the purge query only after syncing it', () => {
    const cluster = new DynamoCluster({ nodes: 3, settings: QUIET, syncMs: 100 })
    cluster.wait(1_000)
    cluster.send('n1', { type: 'put', key: 'k', value: null, op: 'c0.1', context: null, map: null })
    cluster.wait(10)
    const said: unknown[] = []
    cluster.onSend = ({ from, message }) => {
      if (from === 'n2' && message.type === 'reap-said') said.push(message.words)
    }
    cluster.inject('n2', 'n1', { type: 'reap-ask', id: 'x', map: cluster.status('n2').mapDigest, keys: cluster.digests('n2') })
    cluster.wait(20)
    expect(said).toEqual([])
    cluster.eventually('it answers', () => said.length > 0)
    expect(said).toEqual([['same']])
  })

  it('an unreadable log record halts the node', () => {
    // When it restarts, this node finds a record of an unknown kind, with a valid checksum, at the end of its log.
    const createNode = (options: NodeMachineOptions): Machine => {
      const node = new DynamoNode(options)
      const damaged = (input: Input): Input =>
        input.kind === 'start' && input.incarnation > 1 ? { ...input, log: [...input.log, encode({ kind: 'nonsense' })] } : input
      return { step: (step) => node.step({ ...step, inputs: step.inputs.map(damaged) }), inspect: (query) => node.inspect(query) }
    }
    const cluster = new DynamoCluster({ nodes: 3 }, createNode)
    cluster.put('n1', 'k', 'v')
    cluster.restart('n1')
    expect(cluster.halted.get('n1')).toMatch(/log record \d+ is not readable/)
  })
})

describe('the actor id under which a node issues dots', () => {
  const actors = (cluster: DynamoCluster, id: string, key: string): string[] => cluster.peek(id, key).versions.map(({ dot }) => dot)

  it('each incarnation has its own actor id', () => {
    const cluster = new DynamoCluster({ settings: QUIET })
    const key = cluster.keyFor(['n1', 'n2', 'n3'])
    cluster.put('n1', key, 'a')
    cluster.kill('n1')
    cluster.restart('n1')
    cluster.put('n1', key, 'b')
    expect(actors(cluster, 'n1', key)).toEqual(['(n1,1)', '(n1.2,1)'])
  })

  it('a dot that was not durable at a power cut is not issued again', () => {
    const cluster = new DynamoCluster({ settings: QUIET, syncMs: 200 })
    const key = cluster.keyFor(['n1', 'n2', 'n3'])
    cluster.send('n1', { type: 'put', key, value: 'first', op: 'c1.1', context: null, map: null })
    cluster.wait(50)
    cluster.powercut('n1')
    expect(cluster.peek('n2', key).value).toBe('first')
    cluster.restart('n1')
    cluster.put('n1', key, 'second', { w: 3 })
    cluster.wait(1_000)
    expect(values(cluster.get('n3', key, { r: 3 }))).toEqual(['first', 'second'])
  })

  it('a fallback node that has handed off its hint does not restart its counter under the same actor id', () => {
    const cluster = new DynamoCluster({ settings: { 'anti-entropy': 'off' } })
    const key = cluster.keyFor(['n1', 'n2', 'n3'])
    for (const round of ['a', 'b']) {
      cluster.cut(['n4', 'n5'], ['n1', 'n2', 'n3'])
      expect(cluster.put('n4', key, round, { w: 1 })).toMatchObject({ type: 'done', node: 'n4' })
      cluster.heal()
      cluster.eventually('the hints are home', () => cluster.converged())
    }
    expect(values(cluster.get('n1', key, { r: 3 }))).toEqual(['a', 'b'])
    expect(actors(cluster, 'n1', key)).toEqual(['(n4,1)', '(n4.1.1,1)'])
    const watched = toWatchedKey(key, cluster.peek('n1', key))
    expect(watched?.versions?.at(-1)?.alias).toEqual({ actor: 'n4.1.1', node: 'n4' })
  })

  /** Scenario: n1 coordinates two writes and loses its disk. A client then writes through it without reading first. */
  function f24(bug: string): readonly string[] {
    const cluster = new DynamoCluster({ bug, settings: QUIET })
    const key = cluster.keyFor(['n1', 'n2', 'n3'])
    const first = cluster.put('n1', key, 'bob', { w: 3 })
    cluster.put('n1', key, 'phil', { w: 3, context: contextOf(first) })
    cluster.wipe('n1', { unnoticed: true })
    cluster.restart('n1')
    expect(cluster.put('n1', key, 'jon', { w: 2 })?.type).toBe('done')
    return values(cluster.get('n2', key, { r: 3 }))
  }

  it('a write acknowledged after a disk loss survives', () => {
    expect(f24('none')).toEqual(['jon', 'phil'])
  })

  it('bug=no-incarnation: the acknowledged write is lost', () => {
    expect(f24('no-incarnation')).not.toContain('jon')
  })

  /**
   * Scenario: v1 is on n1, n4 and n5; v2 and v3 are on n1, n2 and n3. n1 loses the key, and a client that read the old copies writes
   * through n1.
   */
  function f25(bug: string): readonly string[] {
    const cluster = new DynamoCluster({ bug, settings: { ...QUIET, 'hint-scan': '60s', 'read-repair': 'off' } })
    const key = cluster.keyFor(['n1', 'n2', 'n3'])
    const settle = (): number =>
      cluster.eventually('all hear each other', () => cluster.live().every((id) => cluster.status(id).down.length === 0))
    cluster.kill('n2', 'n3')
    const v1 = cluster.put('n1', key, 'v1', { w: 3 })
    expect(v1).toMatchObject({ type: 'done', got: 3 })
    cluster.restart('n2', 'n3')
    settle()
    const v2 = cluster.put('n1', key, 'v2', { w: 3, context: contextOf(v1) })
    expect(cluster.put('n1', key, 'v3', { w: 3, context: contextOf(v2) })).toMatchObject({ type: 'done', standIns: [] })
    cluster.kill('n2', 'n3')
    cluster.wipe('n1', { unnoticed: true })
    cluster.restart('n1')
    cluster.get('n1', key, { r: 3 })
    const old = cluster.get('n1', key, { r: 3 })
    expect(values(old)).toEqual(['v1'])
    expect(cluster.put('n1', key, 'v4', { w: 3, context: contextOf(old) })?.type).toBe('done')
    cluster.restart('n2', 'n3')
    settle()
    return values(cluster.get('n2', key, { r: 3 }))
  }

  it('a write with a stale context does not reuse a dot that other replicas have seen', () => {
    expect(f25('none')).toEqual(['v3', 'v4'])
    expect(f25('no-incarnation')).not.toContain('v4')
  })
})
