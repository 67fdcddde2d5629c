import { describe, expect, test } from 'vitest'
import { highestReachedBy, quorumSize } from '../../../src/modes/raft/membership/quorum.ts'
import { FollowerProgress } from '../../../src/modes/raft/replication/follower-progress.ts'
import { encodeEntry, encodeHardState } from '../../../src/modes/raft/storage/wal-records.ts'
import type { Output } from '../../../src/protocol/machine.ts'
import { RaftTestCluster } from './support/raft-test-cluster.ts'
import { ack, Solo, said } from './support/single-node-harness.ts'

const PAPER = { 'pre-vote': 'off', 'check-quorum': 'off', 'lease-refusal': 'off' }

function entry(index: number, term: number): Uint8Array {
  return encodeEntry(index, term, { kind: 'noop' }).bytes
}

function disk(term: number, terms: readonly number[]): Uint8Array[] {
  return [encodeHardState(term, null), ...terms.map((entryTerm, i) => entry(i + 1, entryTerm))]
}

function put(node: Solo, serial: number, value = 'v', session = 2): Output {
  return node.hear('c1', { type: 'write', request: `r${serial}`, attempt: serial, session, serial, life: 1, f: 'put', key: 'k', value })
}

describe('the follower (§5.3)', () => {
  test('a mismatched append is rejected with a hint that skips whole terms', () => {
    const node = new Solo({ records: disk(4, [1, 1, 1, 4, 4, 4]) })
    const output = node.hear('n2', { type: 'append', term: 5, prevIndex: 6, prevTerm: 3, commit: 0, entries: [entry(7, 5)] })
    expect(said(output, 'append-reply')).toMatchObject([{ message: { ok: false, index: 6, hintIndex: 3, hintTerm: 1 } }])
  })

  test('an append beyond the end of the log is rejected with the last index as the hint', () => {
    const node = new Solo({ records: disk(1, [1, 1]) })
    const output = node.hear('n2', { type: 'append', term: 1, prevIndex: 9, prevTerm: 1, commit: 0, entries: [] })
    expect(said(output, 'append-reply')).toMatchObject([{ message: { ok: false, index: 9, hintIndex: 2, hintTerm: 1 } }])
  })

  test('a conflict truncates the log, and a restart recovers the same log', () => {
    const node = new Solo({ records: disk(2, [1, 2, 2, 2]) })
    const output = node.hear('n2', { type: 'append', term: 3, prevIndex: 1, prevTerm: 1, commit: 0, entries: [entry(2, 3)] })
    expect(node.terms()).toEqual([1, 3])
    expect(output.events).toContainEqual({ type: 'entries-overwritten', from: 2, count: 3, byTerm: 3, leader: 'n2' })
    expect(new Solo({ records: node.records }).terms()).toEqual([1, 3])
  })

  test('a delayed shorter append does not truncate the log', () => {
    const node = new Solo()
    node.hear('n2', { type: 'append', term: 1, prevIndex: 0, prevTerm: 0, commit: 0, entries: [entry(1, 1), entry(2, 1)] })
    const late = node.hear('n2', { type: 'append', term: 1, prevIndex: 0, prevTerm: 0, commit: 0, entries: [entry(1, 1)] })
    expect(node.terms()).toEqual([1, 1])
    expect(late.store).toEqual([])
    expect(said(late, 'append-reply')).toMatchObject([{ message: { ok: true, index: 1 } }])
  })

  test('a successful append acknowledges only prevIndex and its own entries, not a stale suffix', () => {
    const node = new Solo({ records: disk(2, [1, 1, 2, 2]) })
    const output = node.hear('n2', { type: 'append', term: 3, prevIndex: 2, prevTerm: 1, commit: 4, entries: [] })
    expect(said(output, 'append-reply')).toMatchObject([{ message: { ok: true, index: 2 } }])
    expect(node.status.commit).toBe(2)
  })

  test('append acks and rejections wait for fsync, heartbeat replies do not', () => {
    const node = new Solo()
    const append = node.hear('n2', { type: 'append', term: 1, prevIndex: 0, prevTerm: 0, commit: 0, entries: [entry(1, 1)] })
    expect(append.send).toEqual([])
    expect(append.sendAfter).toMatchObject([{ upTo: 2, message: { type: 'append-reply', ok: true, index: 1 } }])
    const refusal = node.hear('n2', { type: 'append', term: 1, prevIndex: 8, prevTerm: 1, commit: 0, entries: [] })
    expect(refusal.sendAfter).toMatchObject([{ upTo: 2, message: { ok: false } }])
    const beat = node.hear('n2', { type: 'heartbeat', term: 1, commit: 0, round: 3 })
    expect(beat.send).toMatchObject([{ to: 'n2', message: { type: 'heartbeat-reply', round: 3 } }])
  })

  test('a late append below the commit index is treated as already matched', () => {
    const node = new Solo({ records: disk(1, [1, 1, 1]) })
    node.hear('n2', { type: 'append', term: 1, prevIndex: 3, prevTerm: 1, commit: 3, entries: [] })
    const late = node.hear('n2', { type: 'append', term: 1, prevIndex: 0, prevTerm: 0, commit: 1, entries: [entry(1, 1)] })
    expect(said(late, 'append-reply')).toMatchObject([{ message: { ok: true, index: 3 } }])
  })

  test('the node halts rather than truncate a committed entry', () => {
    const node = new Solo({ records: disk(1, [1, 1]) })
    node.hear('n2', { type: 'append', term: 1, prevIndex: 2, prevTerm: 1, commit: 2, entries: [] })
    const conflict = { type: 'append', term: 2, prevIndex: 1, prevTerm: 1, commit: 0, entries: [entry(2, 2), entry(3, 2)] } as const
    expect(() => node.hear('n2', conflict)).toThrow(/would remove committed/)
  })

  test('malformed entries are dropped and counted', () => {
    const node = new Solo()
    node.hear('n2', { type: 'append', term: 1, prevIndex: 0, prevTerm: 0, commit: 0, entries: [Uint8Array.of(1, 2, 3)] })
    node.hear('n2', { type: 'append', term: 1, prevIndex: 0, prevTerm: 0, commit: 0, entries: [entry(2, 1)] })
    node.hear('n2', { type: 'append', term: 1, prevIndex: 0, prevTerm: 0, commit: 0, entries: [entry(1, 9)] })
    expect(node.status).toMatchObject({ last: 0, dropped: { 'malformed-entries': 3 } })
  })
})

function leader(records: readonly Uint8Array[] = [], members = 3, settings: Record<string, string> = {}): Solo {
  const node = new Solo({ records, members, settings: { ...PAPER, ...settings } })
  node.lead('n2', ...(members > 3 ? ['n3'] : []))
  return node
}

describe('the leader (§5.3, §5.4.2)', () => {
  test('commits once a quorum has the entry on disk, counting itself only after its own fsync', () => {
    const node = leader([], 3)
    node.hear('n2', ack(1, 1))
    expect(node.status).toMatchObject({ commit: 0, durable: 0 })
    node.sync()
    expect(node.status).toMatchObject({ commit: 1, applied: 1 })
    const five = leader([], 5)
    five.hear('n2', ack(1, 1))
    five.hear('n3', ack(1, 1))
    expect(five.status.commit).toBe(0)
    five.hear('n4', ack(1, 1))
    expect(five.status).toMatchObject({ commit: 1, durable: 0 })
  })

  test('Figure 8: entries of earlier terms commit only with an entry of the current term', () => {
    const node = leader(disk(3, [1, 2]), 5)
    expect(node.terms()).toEqual([1, 2, 4])
    node.sync()
    node.hear('n2', ack(4, 2))
    node.hear('n3', ack(4, 2))
    node.hear('n4', ack(4, 2))
    expect(node.status.commit).toBe(0)
    node.hear('n2', ack(4, 3))
    node.hear('n3', ack(4, 3))
    expect(node.status.commit).toBe(3)
  })

  test('a late or duplicate ack does not lower the match index', () => {
    const node = leader(disk(1, [1, 1, 1, 1]))
    node.hear('n2', ack(2, 5))
    node.hear('n2', ack(2, 3), ack(2, 5))
    expect(node.status.peers[0]).toMatchObject({ id: 'n2', match: 5, next: 6, state: 'replicate' })
  })

  test('a stale rejection below the match index is ignored', () => {
    const node = leader(disk(1, [1, 1, 1, 1]))
    node.hear('n2', ack(2, 5))
    node.hear('n2', ack(2, 4, { ok: false, hintIndex: 1, hintTerm: 1 }))
    expect(node.status.peers[0]).toMatchObject({ match: 5, next: 6, state: 'replicate' })
  })

  test('a rejection that does not match the outstanding probe is ignored', () => {
    const node = leader(disk(1, [1, 1, 1, 1]))
    node.hear('n2', ack(2, 2, { ok: false, hintIndex: 1, hintTerm: 1 }))
    expect(node.status.peers[0]).toMatchObject({ match: 0, next: 5, state: 'probe' })
  })

  test('an ack beyond the end of the log is dropped', () => {
    const node = leader()
    node.hear('n2', ack(1, 77))
    expect(node.status).toMatchObject({ dropped: { 'answer-beyond-log': 1 } })
  })

  test('probing finds where two logs diverge in at most one round trip per term', () => {
    const terms = 8
    const shared = [1, 1, 1]
    const theirs = [...shared, ...Array.from({ length: 100 }, (_, i) => 2 + 2 * Math.floor((i * terms) / 100))]
    const ours = [...shared, ...Array.from({ length: 100 }, (_, i) => 3 + 2 * Math.floor((i * terms) / 100))]
    const lead = leader(disk(40, ours))
    const follower = new Solo({ records: disk(40, theirs) })
    let appends = said(lead.last, 'append').filter(({ to }) => to === 'n2')
    let trips = 0
    while (follower.status.last !== lead.status.last || follower.status.digest !== lead.status.digest) {
      const output = follower.hear('n2', ...appends.map(({ message }) => message))
      appends = said(lead.hear('n2', ...said(output, 'append-reply').map(({ message }) => message)), 'append').filter(
        ({ to }) => to === 'n2',
      )
      trips++
      expect(trips).toBeLessThanOrEqual(terms + 2)
    }
  })

  test('the loss of a whole in-flight window is detected at the next heartbeat reply', () => {
    const node = leader([], 3, { inflight: '3' })
    node.sync()
    node.hear('n2', ack(1, 1))
    for (let serial = 1; serial <= 5; serial++) {
      put(node, serial)
      node.tick(3)
    }
    expect(node.status.peers[0]).toMatchObject({ inflight: 3, state: 'replicate', next: 5 })
    const output = node.hear('n2', { type: 'heartbeat-reply', term: 1, round: 1, life: 1, lost: false })
    const probe = said(output, 'append')
    expect(probe).toMatchObject([{ to: 'n2', message: { prevIndex: 4, entries: [] } }])
    const resent = node.hear('n2', ack(1, 4, { ok: false, hintIndex: 1, hintTerm: 1 }))
    expect(said(resent, 'append')[0]?.message).toMatchObject({ prevIndex: 1 })
  })

  test('the in-flight window is bounded in messages and bytes, and each append by the batch size', () => {
    const node = leader([], 3, { inflight: '100', 'inflight-size': '3kb', 'batch-size': '1kb' })
    node.sync()
    node.hear('n2', ack(1, 1))
    for (let serial = 1; serial <= 40; serial++) put(node, serial, 'x'.repeat(300))
    const peer = node.status.peers[0]
    expect(peer?.inflightBytes).toBeGreaterThanOrEqual(3_072)
    expect(peer?.inflightBytes).toBeLessThan(3_072 + 1_024)
    expect(peer?.next).toBeLessThan(node.status.last)
    const output = node.hear('n2', ack(1, (peer?.next ?? 1) - 1))
    for (const { message } of said(output, 'append')) {
      expect(message.entries.reduce((sum, bytes) => sum + bytes.length, 0)).toBeLessThanOrEqual(1_024)
    }
  })

  test("a heartbeat's commit index never exceeds the follower's match index", () => {
    const node = leader(disk(1, [1, 1, 1, 1]), 5)
    node.sync()
    for (const peer of ['n2', 'n3']) node.hear(peer, ack(2, 5))
    expect(node.status.commit).toBe(5)
    const beats = said(node.tick(150), 'heartbeat')
    expect(beats.map(({ to, message }) => [to, message.commit])).toEqual([
      ['n2', 5],
      ['n3', 5],
      ['n4', 0],
      ['n5', 0],
    ])
    const short = new Solo()
    short.hear('n2', { type: 'heartbeat', term: 1, commit: 10, round: 1 })
    expect(short.status.commit).toBe(0)
  })

  test('entries that arrive during an in-flight append are batched until it commits or 3 ms pass', () => {
    const node = leader()
    node.sync()
    node.hear('n2', ack(1, 1))
    node.hear('n3', ack(1, 1))
    const sizes = (output: Output, to: string) =>
      said(output, 'append').flatMap(({ to: one, message }) => (one === to ? [message.entries.length] : []))
    expect(sizes(put(node, 1), 'n2')).toEqual([1])
    for (const serial of [2, 3]) expect(said(put(node, serial), 'append')).toEqual([])
    expect(node.last.deadlineUs).toBe(node.nowUs + 3_000)
    node.sync()
    const committed = node.hear('n2', ack(1, 2))
    expect([sizes(committed, 'n2'), sizes(committed, 'n3')]).toEqual([[2], [2]])
    expect(said(put(node, 4), 'append')).toEqual([])
    const late = node.tick(3)
    expect([sizes(late, 'n2'), sizes(late, 'n3')]).toEqual([[1], [1]])
  })

  test('a full batch is sent without waiting for an ack', () => {
    const node = leader([], 3, { 'batch-size': '1kb' })
    node.sync()
    node.hear('n2', ack(1, 1))
    put(node, 1)
    expect(said(put(node, 2, 'x'.repeat(500)), 'append')).toEqual([])
    const left = said(put(node, 3, 'x'.repeat(500)), 'append').filter(({ to }) => to === 'n2')
    expect(left.flatMap(({ message }) => message.entries)).toHaveLength(2)
  })

  test('the commit index is piggybacked on the next append, or sent on its own after 10 ms', () => {
    const node = leader()
    node.sync()
    node.hear('n2', ack(1, 1))
    expect(said(node.hear('n3', ack(1, 1)), 'heartbeat')).toEqual([])
    expect(said(put(node, 1), 'append')).toMatchObject([{ message: { commit: 1 } }, { message: { commit: 1 } }])
    node.sync()
    node.hear('n2', ack(1, 2))
    expect(node.last.deadlineUs).toBe(node.nowUs + 10_000)
    expect(said(node.tick(10), 'heartbeat')).toMatchObject([{ to: 'n2', message: { commit: 2, round: 0 } }])
    expect(said(node.tick(10), 'heartbeat')).toEqual([])
  })

  test('a follower that requests a read index receives the commit index with the reply', () => {
    const node = leader()
    node.sync()
    node.hear('n2', ack(1, 1))
    node.hear('n3', ack(1, 1))
    const [beat] = said(node.hear('n2', { type: 'read-index', id: '1.1' }), 'heartbeat')
    put(node, 1)
    node.sync()
    const output = node.hear('n2', ack(1, 2), { type: 'heartbeat-reply', term: 1, round: beat?.message.round ?? 0, life: 1, lost: false })
    expect(said(output, 'read-index-reply')).toHaveLength(1)
    expect(said(output, 'heartbeat')).toMatchObject([{ to: 'n2', message: { commit: 2, round: 0 } }])
  })

  test('a follower that lost acknowledged entries is sent the whole log again', () => {
    const node = leader(disk(1, [1, 1, 1]))
    node.sync()
    node.hear('n2', ack(2, 4))
    const beat = node.hear('n2', { type: 'heartbeat-reply', term: 2, round: 0, life: 2, lost: false })
    expect(said(beat, 'append')).toMatchObject([{ message: { prevIndex: 4 } }])
    const again = node.hear('n2', ack(2, 4, { ok: false, life: 2 }))
    expect(again.events).toContainEqual({ type: 'follower-lost-log', follower: 'n2', had: 4 })
    expect(said(again, 'append')).toMatchObject([{ message: { prevIndex: 0 } }])
    // A late acknowledgement from the follower's previous incarnation must be ignored.
    node.hear('n2', ack(2, 4, { life: 1 }))
    expect(node.status.peers[0]?.match).toBe(0)
  })
})

describe('quorum arithmetic', () => {
  test.each([
    [1, 1],
    [2, 2],
    [3, 2],
    [4, 3],
    [5, 3],
    [9, 5],
  ])('%i voters need a quorum of %i', (voters, quorum) => {
    expect(quorumSize(voters)).toBe(quorum)
  })

  test.each([
    [[9, 7, 7, 2, 1], 3, 7],
    [[1, 2, 9, 7, 7], 3, 7],
    [[5, 4, 3, 2], 3, 3],
    [[6, 6, 0, 0, 0], 3, 0],
    [[4], 1, 4],
    [[4, 2], 2, 2],
  ])('given %j, the highest value that %i have reached is %i', (values, needed, reached) => {
    expect(highestReachedBy(values, needed)).toBe(reached)
  })
})

describe('follower progress', () => {
  test('the in-flight window cannot exceed its cap', () => {
    const peer = new FollowerProgress('n2', 1)
    peer.handleAck(0, 1)
    peer.recordSent(1, 10, 2)
    peer.recordSent(2, 10, 2)
    expect(peer.canAppend(2, 1_000)).toBe(false)
    expect(() => peer.recordSent(3, 10, 2)).toThrow(/over its cap/)
  })
})

describe('asynchronous storage', () => {
  test('the write completion of an overwritten entry does not mark its replacement durable', () => {
    const node = new Solo({ members: 1, settings: PAPER })
    node.tick(700)
    node.sync()
    put(node, 1)
    const before = node.records.length
    expect(node.status).toMatchObject({ last: 2, durable: 0 })
    node.step({ kind: 'stored', stream: 'log', upTo: before - 1 })
    expect(node.status).toMatchObject({ durable: 1, commit: 1 })
    const follower = new Solo()
    follower.hear('n2', { type: 'append', term: 1, prevIndex: 0, prevTerm: 0, commit: 0, entries: [entry(1, 1)] })
    const first = follower.records.length
    follower.hear('n3', { type: 'append', term: 2, prevIndex: 0, prevTerm: 0, commit: 0, entries: [entry(1, 2)] })
    follower.step({ kind: 'stored', stream: 'log', upTo: first })
    expect(follower.status.durable).toBe(0)
    follower.sync()
    expect(follower.status.durable).toBe(1)
  })

  test('out-of-order write completions do not lower the durable index', () => {
    const node = new Solo({ members: 1, settings: PAPER })
    node.tick(700)
    node.sync()
    node.sync()
    put(node, 1)
    node.sync()
    node.step({ kind: 'stored', stream: 'log', upTo: 1 })
    expect(node.status).toMatchObject({ durable: 2, commit: 2 })
  })
})

describe('requests to a new or isolated leader', () => {
  test('a request that arrives in the same step as the deciding vote is served', () => {
    const node = new Solo({ settings: PAPER })
    node.tick(700)
    node.sync()
    node.step(
      { kind: 'message', from: 'n2', message: { type: 'vote-reply', term: 1, granted: true } },
      { kind: 'message', from: 'c1', message: { type: 'open', request: 'a', attempt: 1 } },
    )
    expect(node.log().map((line) => line.kind)).toEqual(['noop', 'open'])
    expect(node.status.peers.every((peer) => peer.match < peer.next)).toBe(true)
  })

  test('an isolated leader refuses writes at its uncommitted limit, and accepts them again after a heal', () => {
    const cluster = new RaftTestCluster({ nodes: 3, settings: { ...PAPER, 'uncommitted-limit': '2kb' } })
    const lead = cluster.elect()
    cluster.call('c1', 'put', 'k', 'v')
    for (const id of cluster.ids) {
      if (id === lead) continue
      cluster.cutOneWay([lead], [id])
      cluster.cutOneWay([id], [lead])
    }
    const ids = Array.from({ length: 30 }, (_, i) => cluster.invoke(`l${i}`, 'put', 'k', 'x'.repeat(500), { via: lead, timeoutMs: 400 }))
    cluster.invoke('c1', 'put', 'k', 'y'.repeat(3_000), { via: lead, timeoutMs: 600 })
    cluster.wait(1_000)
    expect(cluster.status(lead).uncommittedBytes).toBeGreaterThan(1_000)
    expect(cluster.status(lead).uncommittedBytes).toBeLessThan(6_000)
    const late = cluster.call('l40', 'put', 'k', 'z', { via: lead, timeoutMs: 300 })
    expect(late).toMatchObject({ outcome: 'fail', code: 'overloaded' })
    expect(ids).toHaveLength(30)
    cluster.heal()
    expect(cluster.call('c3', 'put', 'k', 'after', { timeoutMs: 5_000 })).toMatchObject({ outcome: 'ok' })
    expect(cluster.converge()).toBe(true)
    expect(cluster.violations).toEqual([])
  })
})
