/** Tests Raft snapshots (paper §7). */
import { describe, expect, test } from 'vitest'
import type { EndpointId, Output } from '../../../src/protocol/machine.ts'
import { RaftTestCluster } from './support/raft-test-cluster.ts'
import { disk, entry, snapshotOf } from './support/record-fixtures.ts'
import { ack, Solo, said } from './support/single-node-harness.ts'

const PAPER = { 'pre-vote': 'off', 'check-quorum': 'off', 'lease-refusal': 'off' }
const OFTEN = { 'snapshot-after': '5', 'keep-tail': '0' }
/** Returns the chunk number that the follower requests next in each of its snapshot replies. */
function wants(output: Output): number[] {
  return said(output, 'snapshot-reply').map(({ message }) => message.next)
}

describe('taking a snapshot', () => {
  test('writes the chunks, then the snapshot record, and only then compacts the log', () => {
    const node = new Solo({ members: 1, settings: { ...PAPER, ...OFTEN } })
    node.lead()
    for (let i = 0; i < 4; i++) node.hear('c1', { type: 'open', request: `r${i}`, attempt: 1 })
    const applied = node.sync()
    expect(node.status).toMatchObject({ applied: 5, first: 1, snapshot: 0 })
    expect(applied.store.map(({ stream }) => stream)).toEqual(['bulk'])
    const named = node.syncBulk()
    expect(named.store.map(({ stream }) => stream)).toEqual(['log', 'log'])
    expect(named.compact).toEqual([])
    expect(node.status).toMatchObject({ first: 1, snapshot: 5 })
    const dropped = node.sync()
    // Two records survive compaction: a rewritten term and vote, and the record that names the snapshot.
    expect(dropped.compact).toEqual([{ stream: 'log', upTo: node.records.length - 2 }])
    expect(node.status).toMatchObject({ first: 6, last: 5, snapshot: 5, commit: 5, lastTerm: 1 })
  })

  /** Returns a follower whose last entry is overwritten after its snapshot record is written but before that record is synced. */
  function overwritten(): { readonly node: Solo; readonly left: readonly Uint8Array[] } {
    const node = new Solo({ settings: { ...PAPER, ...OFTEN } })
    const entries = [1, 2, 3, 4, 5, 6].map((index) => entry(index, 1))
    node.hear('n2', { type: 'append', term: 1, prevIndex: 0, prevTerm: 0, commit: 5, entries })
    node.sync()
    node.syncBulk()
    expect(node.status).toMatchObject({ snapshot: 5, last: 6 })
    node.hear('n3', { type: 'append', term: 2, prevIndex: 5, prevTerm: 1, commit: 5, entries: [entry(6, 2)] })
    const { compact } = node.sync()
    const upTo = compact.find(({ stream }) => stream === 'log')?.upTo ?? 0
    expect(upTo).toBeGreaterThan(0)
    return { node, left: node.records.slice(upTo) }
  }

  test('an entry overwritten before the snapshot is durable stays on disk, as the snapshot record refers to it', () => {
    const { node, left } = overwritten()
    const again = new Solo({ settings: { ...PAPER, ...OFTEN }, records: left, bulk: node.bulk, incarnation: 2 })
    expect(again.status).toMatchObject({ snapshot: 5, last: 6, lastTerm: 2 })
  })

  test('a disk from an earlier version, which dropped the overwritten entry, still opens', () => {
    const { node, left } = overwritten()
    const settings = { ...PAPER, ...OFTEN }
    const old = left.filter((bytes) => !Buffer.from(bytes).equals(Buffer.from(entry(6, 1))))
    expect(old.length).toBe(left.length - 1)
    expect(new Solo({ settings, records: old, bulk: node.bulk, incarnation: 2 }).status).toMatchObject({
      snapshot: 5,
      last: 6,
      lastTerm: 2,
    })
    // Simulate a power cut before the replacement for entry 6 reached the disk.
    const torn = old.filter((bytes) => !Buffer.from(bytes).equals(Buffer.from(entry(6, 2))))
    expect(new Solo({ settings, records: torn, bulk: node.bulk, incarnation: 2 }).status).toMatchObject({ snapshot: 5, last: 5 })
  })

  test('a large store is written incrementally, each piece waiting for the disk', () => {
    const node = new Solo({ members: 1, settings: { ...PAPER, 'snapshot-after': '12', 'uncommitted-limit': '2mb' } })
    node.lead()
    node.hear('c1', { type: 'open', request: 'r', attempt: 1 })
    const value = 'x'.repeat(60_000)
    for (let serial = 1; serial <= 10; serial++)
      node.hear('c1', {
        type: 'write',
        request: `r${serial}`,
        attempt: serial,
        life: 1,
        session: 2,
        serial,
        f: 'put',
        key: `k${serial}`,
        value,
      })
    const pieces = [node.sync()]
    while (node.status.snapshot === 0) pieces.push(node.syncBulk())
    const bytes = pieces.map(({ store }) => store.reduce((sum, record) => sum + (record.stream === 'bulk' ? record.bytes.length : 0), 0))
    expect(Math.max(...bytes)).toBeLessThan(80_000)
    expect(bytes.reduce((sum, size) => sum + size, 0)).toBeGreaterThan(600_000)
    // Entries applied while the snapshot was being written are not included in it.
    expect(node.status.snapshot).toBe(12)
  })

  test('compaction keeps a tail of entries for a slightly lagging follower', () => {
    const cluster = new RaftTestCluster({ settings: { 'snapshot-after': '10', 'keep-tail': '4' } })
    const leader = cluster.elect()
    for (let i = 0; i < 20; i++) cluster.call('c1', 'put', 'k', `v${i}`)
    cluster.converge()
    for (const id of cluster.ids) expect(cluster.status(id)).toMatchObject({ first: 17, snapshot: 20, last: 22 })
    expect(cluster.log(leader).map(({ index }) => index)).toEqual([17, 18, 19, 20, 21, 22])
  })

  test('a few small entries do not trigger another snapshot of a large store', () => {
    const cluster = new RaftTestCluster({ nodes: 1, settings: { 'snapshot-after': '3', 'snapshot-size': '1kb' } })
    cluster.elect()
    for (let i = 0; i < 4; i++) cluster.call('c1', 'put', `big${i}`, 'x'.repeat(2_000))
    const before = cluster.count('snapshot-taken')
    for (let i = 0; i < 20; i++) cluster.call('c1', 'put', 'small', `v${i}`)
    expect(cluster.count('snapshot-taken')).toBe(before)
    for (let i = 0; i < 5; i++) cluster.call('c1', 'put', 'big0', 'y'.repeat(2_000))
    expect(cluster.count('snapshot-taken')).toBe(before + 1)
  })
})

describe('receiving a snapshot', () => {
  test('chunks are accepted in order and acked once durable, then the snapshot is installed atomically', () => {
    const node = new Solo({ records: disk(1, [1]) })
    const { about, messages } = snapshotOf('Oslo', 9, 1)
    const all = messages(1)
    expect(all.length).toBeGreaterThan(3)
    const first = node.hear('n2', ...all.slice(0, 1))
    expect(first.sendAfter).toMatchObject([{ stream: 'bulk', upTo: 2, message: { type: 'snapshot-reply', next: 1, missing: false } }])
    expect(wants(node.hear('n2', ...all.slice(2, 3)))).toEqual([1])
    expect(wants(node.hear('n2', ...all.slice(0, 1)))).toEqual([1])
    node.hear('n2', ...all.slice(1))
    expect(node.status).toMatchObject({ last: 1, applied: 0, snapshot: 0 })
    const installed = node.syncBulk()
    expect(node.status).toMatchObject({
      first: 10,
      last: 9,
      lastTerm: 1,
      commit: 9,
      applied: 9,
      snapshot: 9,
      durable: 0,
      digest: about.digest,
    })
    expect(node.peek('k')).toBe('Oslo')
    expect(installed.sendAfter).toMatchObject([{ stream: 'log', message: { type: 'append-reply', ok: true, index: 9 } }])
    expect(node.sync().compact).toEqual([{ stream: 'log', upTo: 2 }])
    expect(node.status.durable).toBe(9)
  })

  test('late appends and chunks change nothing', () => {
    const node = new Solo({ records: disk(1, [1]) })
    const { messages } = snapshotOf('Oslo', 9, 1)
    node.hear('n2', ...messages(1))
    node.syncBulk()
    node.sync()
    const before = node.status
    const late = node.hear('n2', { type: 'append', term: 1, prevIndex: 1, prevTerm: 1, commit: 1, entries: [entry(2, 1), entry(3, 1)] })
    expect(said(late, 'append-reply')).toMatchObject([{ message: { ok: true, index: 9 } }])
    expect(said(node.hear('n2', ...messages(1).slice(0, 1)), 'append-reply')).toMatchObject([{ message: { ok: true, index: 9 } }])
    expect(late.store).toEqual([])
    expect(node.status).toEqual({ ...before })
    // An append that extends past the snapshot adds only the entries that follow the snapshot.
    const entries = Array.from({ length: 9 }, (_, i) => entry(i + 2, 1))
    node.hear('n2', { type: 'append', term: 1, prevIndex: 1, prevTerm: 1, commit: 1, entries })
    expect(node.status).toMatchObject({ first: 10, last: 10 })
  })

  test("a log without the snapshot's last entry is discarded; one with it is kept and skips the snapshot", () => {
    const { messages } = snapshotOf('Oslo', 3, 3)
    const other = new Solo({ records: disk(2, [1, 1, 2, 2, 2]) })
    other.hear('n2', ...messages(3))
    expect(other.syncBulk().events).toContainEqual({ type: 'snapshot-installed', index: 3, from: 'n2', entries: 5 })
    expect(other.status).toMatchObject({ first: 4, last: 3, lastTerm: 3 })
    other.sync()
    expect(new Solo({ records: other.records, bulk: other.bulk }).status).toMatchObject({ first: 4, last: 3, lastTerm: 3, applied: 3 })
    const same = new Solo({ records: disk(3, [1, 1, 3, 3, 3]) })
    const output = same.hear('n2', ...messages(3).slice(0, 1))
    expect(said(output, 'append-reply')).toMatchObject([{ message: { ok: true, index: 3 } }])
    expect(same.status).toMatchObject({ first: 1, last: 5, commit: 3, applied: 3, snapshot: 0 })
  })

  test('a snapshot that contradicts a committed entry halts the node', () => {
    const node = new Solo({ records: disk(3, [1, 1, 3]) })
    node.hear('n2', { type: 'append', term: 3, prevIndex: 3, prevTerm: 3, commit: 3, entries: [] })
    expect(() => node.hear('n2', ...snapshotOf('Oslo', 3, 2).messages(3))).toThrow(/entry 3 of term 2, committed here is one of 3/)
  })

  test('a newer snapshot replaces one in progress, and late chunks of the older one are ignored', () => {
    const node = new Solo({ records: disk(1, [1]) })
    const [older, newer] = [snapshotOf('Oslo', 9, 1).messages(1), snapshotOf('Bergen', 12, 1).messages(1)]
    node.hear('n2', ...older.slice(0, 2), ...newer.slice(0, 3))
    expect(wants(node.hear('n2', ...older.slice(2)))).toEqual(older.slice(2).map(() => 0))
    node.hear('n2', ...older.slice(0, 1), ...newer.slice(3))
    node.syncBulk()
    expect(node.status).toMatchObject({ last: 12, snapshot: 12 })
    expect(node.peek('k')).toBe('Bergen')
  })

  test('a snapshot with a corrupt chunk is discarded and transferred again', () => {
    const node = new Solo({ records: disk(1, [1]) })
    const right = snapshotOf('Oslo', 9, 1).messages(1)
    const wrong = right.map((message, i) => (i === 2 ? { ...message, bytes: message.bytes.map((byte) => byte ^ 1) } : message))
    expect(wants(node.hear('n2', ...wrong)).at(-1)).toBe(0)
    node.syncBulk()
    expect(node.status).toMatchObject({ snapshot: 0, last: 1, dropped: { 'snapshot-hash': 1 } })
    node.hear('n2', ...right)
    node.syncBulk()
    expect(node.peek('k')).toBe('Oslo')
  })

  test('a new leader resumes the transfer if it has the same snapshot', () => {
    const node = new Solo({ records: disk(1, [1]) })
    const { messages } = snapshotOf('Oslo', 9, 1)
    node.hear('n2', ...messages(1).slice(0, 3))
    expect(wants(node.hear('n3', ...messages(2).slice(0, 1)))).toEqual([3])
    node.hear('n3', ...messages(2).slice(3))
    node.syncBulk()
    expect(node.peek('k')).toBe('Oslo')
  })

  test('the transfer resumes after a restart', () => {
    const node = new Solo({ records: disk(1, [1]) })
    const { messages } = snapshotOf('Oslo', 9, 1)
    node.hear('n2', ...messages(1).slice(0, 3))
    const again = new Solo({ records: node.records, bulk: node.bulk, incarnation: 2 })
    expect(wants(again.hear('n2', ...messages(1).slice(0, 1)))).toEqual([3])
    again.hear('n2', ...messages(1).slice(3))
    again.syncBulk()
    expect(again.peek('k')).toBe('Oslo')
  })

  test("a complete snapshot whose sender's term was lost in a crash is not acknowledged to an earlier leader", () => {
    const records = disk(2, [1, 2])
    const node = new Solo({ records })
    // Entry 9 is from term 1 but was committed only in term 3, so the leader of term 2 may have a different entry at that index.
    const all = snapshotOf('Oslo', 9, 1).messages(3)
    node.hear('n3', ...all)
    // Simulate a power cut that loses the record of term 3 but keeps the snapshot chunks.
    const again = new Solo({ records, bulk: node.bulk, incarnation: 2 })
    const late = again.hear('n2', { type: 'heartbeat', term: 2, commit: 0, round: 1 })
    expect(said(late, 'append-reply')).toEqual([])
    expect(again.status).toMatchObject({ term: 2, leader: 'n2', last: 2, snapshot: 0 })
    const offered = again.hear('n3', ...all.slice(-1))
    expect(said(offered, 'append-reply')).toMatchObject([{ to: 'n3', message: { term: 3, ok: true, index: 9 } }])
    expect(again.peek('k')).toBe('Oslo')
  })

  test('a discarded snapshot does not reappear after a restart', () => {
    const node = new Solo({ records: disk(1, [1]) })
    const right = snapshotOf('Oslo', 9, 1).messages(1)
    const other = snapshotOf('Rome', 9, 1).messages(1)
    node.hear('n2', ...right.map((message, i) => ({ ...message, bytes: other[i]?.bytes ?? message.bytes })))
    const again = new Solo({ records: node.records, bulk: node.bulk, incarnation: 2 })
    expect(wants(again.hear('n2', ...right.slice(0, 1)))).toEqual([1])
    expect(again.status).toMatchObject({ snapshot: 0, last: 1 })
    again.hear('n2', ...right.slice(1))
    again.syncBulk()
    expect(again.peek('k')).toBe('Oslo')
  })
})

/** Returns a leader that has committed five entries with n2, taken a snapshot and compacted its log. */
function leaderBehindSnapshot(settings: Record<string, string> = {}): Solo {
  const node = new Solo({ records: disk(1, [1, 1, 1, 1]), settings: { ...PAPER, ...OFTEN, ...settings } })
  node.lead('n2')
  node.sync()
  node.hear('n2', ack(2, 5))
  node.syncBulk()
  node.sync()
  return node
}

function beat(node: Solo, from: EndpointId): Output {
  node.nowUs += 100_000
  return node.hear(from, { type: 'heartbeat-reply', term: 2, round: 1, life: 1, lost: false })
}

describe('sending a snapshot', () => {
  const reply = { type: 'snapshot-reply', term: 2, index: 5, missing: false, life: 1, lost: false } as const

  test('a follower whose next entry was compacted gets one chunk, then a full window after it replies', () => {
    const node = leaderBehindSnapshot({ 'batch-size': '1' })
    expect(node.status).toMatchObject({ first: 6, last: 5 })
    // The step that compacted the log already sent the first chunk to n3, whose next entry is now gone.
    expect(said(node.last, 'snapshot').map(({ to, message }) => [to, message.number])).toEqual([['n3', 0]])
    expect(said(node.hear('n3', ack(2, 4, { ok: false, hintIndex: 0 })), 'append')).toEqual([])
    const peer = (): unknown => node.status.peers.find(({ id }) => id === 'n3')
    expect(peer()).toMatchObject({ state: 'snapshot', snapshot: { index: 5, chunks: 0 } })
    const window = said(node.hear('n3', { ...reply, next: 1 }), 'snapshot').map(({ message }) => message.number)
    expect(window).toEqual(Array.from({ length: 12 }, (_, i) => i + 1))
    expect(said(node.hear('n3', { ...reply, next: 3 }), 'snapshot').map(({ message }) => message.number)).toEqual([13, 14])
    expect(peer()).toMatchObject({ snapshot: { chunks: 3 } })
  })

  test('resumes at the chunk the follower requests, and retransmits lost chunks', () => {
    const node = leaderBehindSnapshot({ 'batch-size': '1' })
    node.hear('n3', ack(2, 5, { ok: false, hintIndex: 0 }))
    const numbers = (output: Output): number[] => said(output, 'snapshot').map(({ message }) => message.number)
    expect(numbers(node.hear('n3', { ...reply, next: 5 }))[0]).toBe(5)
    expect(numbers(node.hear('n3', { ...reply, next: 7 }))).toEqual([17, 18])
    expect(numbers(node.hear('n3', { ...reply, next: 7, missing: true }))[0]).toBe(7)
    // Every chunk after the gap makes the follower report it again. The leader resends only after the first report.
    expect(numbers(node.hear('n3', { ...reply, next: 7, missing: true }))).toEqual([])
    // No chunk of the last window is acknowledged, but the follower answers a heartbeat, so the leader resends from chunk 7.
    expect(numbers(beat(node, 'n3'))[0]).toBe(7)
    expect(numbers(node.hear('n3', { type: 'heartbeat-reply', term: 2, round: 1, life: 1, lost: false }))).toEqual([])
  })

  test('replication resumes after the snapshot without a new write', () => {
    const node = leaderBehindSnapshot()
    node.hear('n3', ack(2, 5, { ok: false, hintIndex: 0 }))
    const done = node.hear('n3', ack(2, 5))
    expect(done.events).toContainEqual({ type: 'snapshot-sent', to: 'n3', index: 5 })
    expect(node.status.peers.find(({ id }) => id === 'n3')).toMatchObject({ match: 5, next: 6, state: 'replicate', snapshot: null })
  })

  test('entries after the snapshot are retained during the transfer, unless the follower is unresponsive', () => {
    const node = leaderBehindSnapshot()
    /** Commits five more entries with n2 and takes another snapshot. */
    const commitAndSnapshot = (): void => {
      for (let i = 0; i < 5; i++) node.hear('c1', { type: 'open', request: `${node.status.last}`, attempt: 1 })
      node.sync()
      node.hear('n2', ack(2, node.status.last))
      node.syncBulk()
      node.sync()
    }
    node.hear('n3', { ...reply, next: 0 })
    commitAndSnapshot()
    expect(node.status).toMatchObject({ snapshot: 10, first: 6 })
    const sent = said(node.hear('n3', ack(2, 5)), 'append')
    expect(sent.map(({ message }) => [message.prevIndex, message.entries.length])).toEqual([[5, 5]])
    commitAndSnapshot()
    expect(node.status).toMatchObject({ snapshot: 15, first: 16 })
  })

  test('an unresponsive follower gets only one chunk, and heartbeats continue', () => {
    const node = leaderBehindSnapshot()
    node.hear('n3', ack(2, 5, { ok: false, hintIndex: 0 }))
    const ticks = Array.from({ length: 5 }, () => node.tick(100))
    expect(ticks.flatMap((output) => said(output, 'snapshot'))).toEqual([])
    expect(ticks.map((output) => said(output, 'heartbeat').length)).toEqual([2, 2, 2, 2, 2])
  })
})

describe('recovery after a restart', () => {
  /** Returns a leader that took a snapshot and then appended an entry, and the position up to which its `log` stream may be compacted. */
  function worked(): { node: Solo; upTo: number } {
    const node = leaderBehindSnapshot({ 'keep-tail': '2' })
    const upTo = node.last.compact.find(({ stream }) => stream === 'log')?.upTo ?? 0
    node.hear('c1', { type: 'open', request: 'r', attempt: 1 })
    return { node, upTo }
  }

  test('recovery gives the same state however many obsolete records were deleted', () => {
    const { node, upTo } = worked()
    expect(upTo).toBeGreaterThan(2)
    for (let gone = 0; gone <= upTo; gone++) {
      const again = new Solo({ records: node.records.slice(gone), bulk: node.bulk, incarnation: 2 })
      expect(again.status).toMatchObject({
        term: 2,
        vote: 'n1',
        first: 4,
        last: 6,
        commit: 5,
        applied: 5,
        snapshot: 5,
        digest: node.status.digest,
      })
      // The restarted node also requests the compaction that its previous incarnation did not finish.
      expect(again.last.compact).toEqual(gone === upTo ? [] : [{ stream: 'log', upTo: upTo - gone }])
    }
  })

  test('a log with a missing prefix is rejected with a specific error', () => {
    const { node, upTo } = worked()
    expect(() => new Solo({ records: node.records.slice(upTo + 1), bulk: node.bulk })).toThrow(
      /the log ends at entry 3 where it had entries up to 5/,
    )
    expect(() => new Solo({ records: disk(1, [1, 1, 1]).slice(2) })).toThrow(
      /begins with entry 2, and no snapshot holds what came before it/,
    )
    expect(() => new Solo({ records: node.records, bulk: [] })).toThrow(/the snapshot up to entry 5 is not whole/)
  })
})

test('a crashed node catches up despite loss, duplication, delay, load and a leader change', () => {
  const cluster = new RaftTestCluster({ nodes: 3, settings: { ...OFTEN, 'batch-size': '30' }, loss: 0.1, duplicate: 0.2, jitterMs: 8 })
  const old = cluster.elect()
  const sleeper = cluster.ids.find((id) => id !== old) ?? ''
  cluster.kill(sleeper)
  for (let i = 0; i < 25; i++) cluster.call('c1', 'put', `k${i % 5}`, `v${i}`, { timeoutMs: 10_000 })
  cluster.restart(sleeper)
  cluster.wait(30)
  cluster.kill(old)
  for (let i = 0; i < 10; i++) cluster.call('c1', 'append', 'log', `${i}`, { timeoutMs: 20_000 })
  cluster.restart(old)
  expect(cluster.converge()).toBe(true)
  expect(cluster.count('snapshot-installed')).toBeGreaterThan(0)
  expect(cluster.ids.map((id) => cluster.peek(id, 'log'))).toEqual(['0123456789', '0123456789', '0123456789'])
  expect(cluster.violations).toEqual([])
})
