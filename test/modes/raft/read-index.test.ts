import { describe, expect, test } from 'vitest'
import { encodeEntry, encodeHardState } from '../../../src/modes/raft/storage/wal-records.ts'
import type { Output } from '../../../src/protocol/machine.ts'
import { RaftTestCluster } from './support/raft-test-cluster.ts'
import { ack, Solo, said } from './support/single-node-harness.ts'

const PAPER = { 'pre-vote': 'off', 'check-quorum': 'off', 'lease-refusal': 'off' }

function leader(bug = 'none'): Solo {
  const node = new Solo({ settings: PAPER, bug })
  node.lead('n2')
  return node
}

const read = (request: string) => ({ type: 'read', request, attempt: 1, key: 'k' }) as const
const echo = (term: number, round: number) => ({ type: 'heartbeat-reply', term, round, life: 1, lost: false }) as const

describe('reads at the leader (dissertation §6.4)', () => {
  test('a read waits for the first entry of the term to commit', () => {
    const node = leader()
    node.sync()
    const early = node.hear('c1', read('r1'))
    expect(said(early, 'heartbeat')).toEqual([])
    const committed = node.hear('n2', ack(1, 1))
    const round = said(committed, 'heartbeat').find(({ message }) => message.round > 0)?.message.round ?? 0
    expect(round).toBeGreaterThan(0)
    const done = node.hear('n3', echo(1, round))
    expect(said(done, 'reply')).toMatchObject([{ to: 'c1', message: { request: 'r1', status: 'ok', value: null } }])
  })

  test('a read is answered only after a quorum acks a heartbeat round started after it arrived', () => {
    const node = leader()
    node.sync()
    node.hear('n2', ack(1, 1))
    const beat = said(node.tick(150), 'heartbeat')[0]?.message.round ?? 0
    const asked = node.hear('c1', read('r1'))
    const own = said(asked, 'heartbeat')[0]?.message.round ?? 0
    expect(own).toBeGreaterThan(beat)
    expect(said(node.hear('n2', echo(1, beat)), 'reply')).toEqual([])
    expect(said(node.hear('n2', echo(1, own)), 'reply')).toHaveLength(1)
  })

  test('reads that arrive during a heartbeat round share the next round', () => {
    const node = leader()
    node.sync()
    node.hear('n2', ack(1, 1))
    const first = said(node.hear('c1', read('a')), 'heartbeat')[0]?.message.round ?? 0
    expect(said(node.hear('c2', read('b')), 'heartbeat')).toEqual([])
    expect(said(node.hear('c3', read('c')), 'heartbeat')).toEqual([])
    const next = node.hear('n2', echo(1, first))
    expect(said(next, 'reply')).toHaveLength(1)
    expect(said(next, 'heartbeat').map(({ message }) => message.round)).toEqual([first + 1])
    expect(said(node.hear('n3', echo(1, first + 1)), 'reply')).toHaveLength(2)
  })

  test('a read round goes to the fastest follower first, and to all if that takes too long', () => {
    const node = leader()
    node.sync()
    node.hear('n2', ack(1, 1))
    const asked = (output: Output) => said(output, 'heartbeat').map(({ to }) => to)
    const round = () => said(node.last, 'heartbeat')[0]?.message.round ?? 0
    expect(asked(node.hear('c1', read('a')))).toEqual(['n2', 'n3'])
    node.hear('n3', echo(1, round()))
    expect(asked(node.hear('c1', read('b')))).toEqual(['n3'])
    expect(node.last.deadlineUs).toBe(node.nowUs + 2_000)
    expect(asked(node.tick(2))).toEqual(['n2', 'n3'])
    expect(said(node.hear('n2', echo(1, round())), 'reply')).toMatchObject([{ message: { request: 'b' } }])
    expect(asked(node.hear('c1', read('c')))).toEqual(['n2'])
  })

  test('a leader that steps down refuses its pending reads', () => {
    const node = leader()
    node.sync()
    node.hear('n2', ack(1, 1))
    node.hear('c1', read('a'))
    const output = node.hear('n2', { type: 'heartbeat', term: 5, commit: 0, round: 1 })
    expect(said(output, 'refusal')).toMatchObject([{ to: 'c1', message: { request: 'a', code: 'no-leader', definite: true } }])
  })

  /** A duplicate of an old read-index request, plus late replies to its heartbeat round, must not confirm a newer read. */
  test('a duplicate read-index request and delayed acks do not confirm a later read', () => {
    const node = leader()
    node.sync()
    node.hear('n2', ack(1, 1))
    const asked = node.hear('n2', { type: 'read-index', id: '1.1' })
    const roundA = said(asked, 'heartbeat')[0]?.message.round ?? 0
    const roundTick = said(node.tick(150), 'heartbeat')[0]?.message.round ?? 0
    // A later heartbeat round confirms request A. The replies to `roundA` are still delayed in the network.
    const answerA = node.hear('n3', echo(1, roundTick))
    expect(said(answerA, 'read-index-reply')).toMatchObject([{ to: 'n2', message: { id: '1.1', index: 1 } }])
    // Assume the node is now partitioned, and n2 commits in a newer term. Local read B arrives, then the duplicate of A, then the delayed
    // replies.
    const askedB = node.hear('c1', read('B'))
    const roundB = said(askedB, 'heartbeat')[0]?.message.round ?? 0
    node.hear('n2', { type: 'read-index', id: '1.1' })
    const late = node.hear('n3', echo(1, roundA), echo(1, roundTick))
    expect(said(late, 'reply')).toEqual([])
    expect(said(late, 'read-index-reply')).toEqual([])
    expect(roundB).toBeGreaterThan(roundTick)
  })

  test('an ack for a round that was never started does not confirm a later read', () => {
    const node = leader()
    node.sync()
    node.hear('n2', ack(1, 1))
    node.hear('n2', echo(1, 999_999))
    const asked = node.hear('c1', read('r1'))
    expect(said(asked, 'reply')).toEqual([])
  })
})

describe('reads at a follower', () => {
  function follower(): Solo {
    const node = new Solo({ incarnation: 3 })
    const entries = [encodeEntry(1, 1, { kind: 'noop' }).bytes]
    node.hear('n2', { type: 'append', term: 1, prevIndex: 0, prevTerm: 0, commit: 0, entries })
    return node
  }

  test('requests a read index with a per-incarnation id, and answers once that index is applied', () => {
    const node = follower()
    const asked = node.hear('c1', read('r1'))
    expect(said(asked, 'read-index')).toMatchObject([{ to: 'n2', message: { id: '3.1' } }])
    expect(said(node.hear('n2', { type: 'read-index-reply', id: '2.1', index: 0 }), 'reply')).toEqual([])
    expect(said(node.hear('n2', { type: 'read-index-reply', id: '3.1', index: 1 }), 'reply')).toEqual([])
    const applied = node.hear('n2', { type: 'heartbeat', term: 1, commit: 1, round: 0 })
    expect(said(applied, 'reply')).toMatchObject([{ to: 'c1', message: { request: 'r1', status: 'ok' } }])
  })

  test('retries after a heartbeat interval, and refuses the read after an election timeout', () => {
    const node = follower()
    node.hear('c1', read('r1'))
    expect(said(node.tick(110), 'read-index')).toMatchObject([{ to: 'n2', message: { id: '3.1' } }])
    let refused = 0
    for (let i = 0; i < 8; i++) {
      node.hear('n2', { type: 'heartbeat', term: 1, commit: 0, round: 0 })
      refused += said(node.tick(100), 'refusal').length
    }
    expect(refused).toBe(1)
  })

  test('refuses the read at once without a leader, or when the leader cannot give a read index', () => {
    const alone = new Solo({ records: [encodeHardState(1, null)] })
    expect(said(alone.hear('c1', read('r1')), 'refusal')).toMatchObject([{ message: { code: 'no-leader', definite: true, leader: null } }])
    const node = follower()
    node.hear('c1', read('r1'))
    const output = node.hear('n2', { type: 'read-index-reply', id: '3.1', index: null })
    expect(said(output, 'refusal')).toMatchObject([{ to: 'c1', message: { request: 'r1' } }])
  })

  test('every node serves pinned reads that reflect earlier writes', () => {
    const cluster = new RaftTestCluster({ nodes: 5 })
    cluster.elect()
    cluster.call('c1', 'put', 'k', 'v')
    for (const via of cluster.ids)
      expect(cluster.call('p0', 'get', 'k', null, { via })).toMatchObject({ outcome: 'ok', value: 'v', node: via })
  })

  test('a follower restarted during a read returns no wrong value', () => {
    const cluster = new RaftTestCluster({ nodes: 3, latencyMs: 20 })
    const lead = cluster.elect()
    const via = cluster.ids.find((id) => id !== lead) ?? ''
    cluster.call('c1', 'put', 'k', '1')
    const id = cluster.invoke('c2', 'get', 'k', null, { via })
    cluster.wait(30)
    cluster.kill(via)
    cluster.restart(via)
    cluster.call('c1', 'put', 'k', '2')
    expect(['1', '2']).toContain(cluster.await(id).value)
  })
})

/** Partitions the leader with one client and writes a new value through the next leader. Returns the old leader's answer to a read. */
function staleRead(bug: string): unknown {
  const cluster = new RaftTestCluster({ nodes: 3, settings: PAPER, bug })
  const old = cluster.elect()
  cluster.call('c1', 'put', 'k', 'old')
  const rest = cluster.ids.filter((id) => id !== old)
  for (const id of rest) {
    cluster.cutOneWay([old], [id])
    cluster.cutOneWay([id], [old])
  }
  cluster.reach('c1', rest)
  expect(cluster.call('c1', 'put', 'k', 'new', { timeoutMs: 5_000 })).toMatchObject({ outcome: 'ok' })
  expect(cluster.status(old).role).toBe('leader')
  return cluster.call('c2', 'get', 'k', null, { via: old, timeoutMs: 1_000 })
}

describe('two leaders', () => {
  test('a read at the deposed leader times out', () => {
    expect(staleRead('none')).toMatchObject({ outcome: 'info', code: 'timeout' })
  })

  test('with local-reads the deposed leader returns a stale value', () => {
    expect(staleRead('local-reads')).toMatchObject({ outcome: 'ok', value: 'old' })
  })
})
