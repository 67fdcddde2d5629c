/** Tests membership changes in a running cluster (Raft dissertation §4) and leadership transfer (§3.10). */
import { describe, expect, test } from 'vitest'
import { Membership, type MembershipFields } from '../../../../src/modes/raft/membership/membership.ts'
import { raft } from '../../../../src/modes/raft/mode.ts'
import { encodeEntry, encodeHardState } from '../../../../src/modes/raft/storage/wal-records.ts'
import type { EndpointId, OperationResult } from '../../../../src/protocol/machine.ts'
import type { FaultView } from '../../../../src/protocol/mode.ts'
import { SLOW } from '../../../quick-tier.ts'
import { RaftTestCluster } from '../support/raft-test-cluster.ts'
import { Solo, said } from '../support/single-node-harness.ts'

const PAPER = { 'pre-vote': 'off', 'check-quorum': 'off', 'lease-refusal': 'off' }

function change(cluster: RaftTestCluster, f: string, node: EndpointId, timeoutMs = 10_000): OperationResult {
  return cluster.call('c9', f, node, null, { timeoutMs })
}

function voters(cluster: RaftTestCluster): readonly EndpointId[] {
  return cluster.status(cluster.elect()).voters
}

function members(index: number, term: number, parts: MembershipFields): Uint8Array {
  return encodeEntry(index, term, { kind: 'members', membership: new Membership(parts) }).bytes
}

describe('a cluster that grows and shrinks', () => {
  test('a node joins as a learner and votes once it has caught up', () => {
    const cluster = new RaftTestCluster({ nodes: 3 })
    cluster.elect()
    for (let i = 0; i < 50; i++) cluster.call('c1', 'put', 'k', String(i))
    cluster.start('n4')
    expect(change(cluster, 'join', 'n4')).toMatchObject({ outcome: 'ok' })
    expect(voters(cluster)).toEqual(['n1', 'n2', 'n3', 'n4'])
    expect(cluster.converge()).toBe(true)
    expect(cluster.peek('n4', 'k')).toBe('49')
    expect(cluster.violations).toEqual([])
  })

  test('grows from three nodes to five and shrinks to one, accepting writes after each removal', () => {
    const cluster = new RaftTestCluster({ nodes: 3 })
    for (const id of ['n4', 'n5']) {
      cluster.start(id)
      expect(change(cluster, 'join', id)).toMatchObject({ outcome: 'ok' })
    }
    for (const id of ['n1', 'n2', 'n3', 'n4']) {
      expect(change(cluster, 'leave', id)).toMatchObject({ outcome: 'ok' })
      cluster.kill(id)
      expect(cluster.call('c1', 'put', 'k', id)).toMatchObject({ outcome: 'ok' })
    }
    expect(voters(cluster)).toEqual(['n5'])
    expect(cluster.leaders()).toEqual(['n5'])
    expect(change(cluster, 'leave', 'n5')).toMatchObject({ outcome: 'fail', why: 'n5 is the only voter, so it cannot be removed' })
    expect(cluster.violations).toEqual([])
  })

  test('a leave that waits for the first leader and is then refused is a definite failure', () => {
    const cluster = new RaftTestCluster({ nodes: 3 })
    cluster.kill('n3')
    const why = 'the remaining voters (n1 n3) would have no majority: n3 cannot vote now'
    expect(change(cluster, 'leave', 'n2')).toMatchObject({ outcome: 'fail', code: 'refused', why })
    expect(voters(cluster)).toEqual(['n1', 'n2', 'n3'])
  })

  test('a leave requested before the first election waits for the leader', () => {
    const cluster = new RaftTestCluster({ nodes: 3 })
    expect(change(cluster, 'leave', 'n2')).toMatchObject({ outcome: 'ok' })
    expect(voters(cluster)).toEqual(['n1', 'n3'])
  })

  test('a configuration takes effect when appended, and is reverted when its entry is truncated', () => {
    const node = new Solo({ members: 3, settings: PAPER })
    node.hear('n2', { type: 'append', term: 1, prevIndex: 0, prevTerm: 0, commit: 0, entries: [members(1, 1, { voters: ['n1', 'n2'] })] })
    expect(node.status).toMatchObject({ voters: ['n1', 'n2'], commit: 0 })
    const noop = encodeEntry(1, 2, { kind: 'noop' }).bytes
    node.hear('n3', { type: 'append', term: 2, prevIndex: 0, prevTerm: 0, commit: 0, entries: [noop] })
    expect(node.status.voters).toEqual(['n1', 'n2', 'n3'])
  })

  test('after two leaves and a crash, predicted health uses the current membership', () => {
    const cluster = new RaftTestCluster({ nodes: 5 })
    cluster.elect()
    for (const id of ['n1', 'n2']) {
      change(cluster, 'leave', id)
      cluster.kill(id)
    }
    const dead = voters(cluster)[0] ?? ''
    cluster.kill(dead)
    cluster.elect()
    const up = (id: EndpointId): boolean => cluster.live().includes(id)
    const nodes = cluster.live().map((id) => ({ id, state: 'live' as const, status: cluster.status(id), statusAgeMs: 0 }))
    const view: FaultView = {
      members: cluster.live(),
      settings: {},
      nodes,
      helpersDown: [],
      isUp: up,
      isOpen: () => true,
      isLinked: () => true,
      isImpaired: false,
    }
    expect(raft.health.predict(view)).toMatchObject({ state: 'degraded', spare: 0, why: '1 of 3 down; can lose no more' })
    expect(cluster.call('c1', 'put', 'k', 'v')).toMatchObject({ outcome: 'ok' })
  })

  test('a leader stays until its own removal commits, and its successor takes over without a timeout', () => {
    const cluster = new RaftTestCluster({ nodes: 3 })
    const old = cluster.elect()
    cluster.call('c1', 'put', 'k', 'v')
    const atUs = cluster.nowUs
    expect(change(cluster, 'leave', old)).toMatchObject({ outcome: 'ok' })
    const [next] = cluster.leaders()
    expect(next).not.toBe(old)
    expect(cluster.nowUs - atUs).toBeLessThan(300_000)
    expect(cluster.status(old)).toMatchObject({ role: 'follower', standing: 'outsider' })
  })

  test.each([
    { about: 'one', lostDisk: false },
    { about: 'one that lost its disk once, and was taken in anew,', lostDisk: true },
  ])('$about still campaigns until its removal is committed, since its log may be the longest', ({ lostDisk }) => {
    const joint = { voters: ['n2'], outgoing: ['n1', 'n2'], since: { n1: 1 } }
    const log = [encodeHardState(1, null), members(1, 1, joint), members(2, 1, { voters: ['n2'] })]
    const node = new Solo({ settings: PAPER, records: log, lostDisk })
    expect(node.status.standing).toBe('outsider')
    node.tick(1_000)
    expect(node.status.role).toBe('candidate')
    node.hear('n2', { type: 'append', term: node.status.term, prevIndex: 2, prevTerm: 1, commit: 2, entries: [] })
    node.tick(60_000)
    expect(node.status.role).toBe('follower')
  })

  test('a learner that is unaware of its promotion votes when asked', () => {
    const log = [encodeHardState(1, null), members(1, 1, { voters: ['n2', 'n3'], learners: ['n1'] })]
    const node = new Solo({ settings: PAPER, records: log })
    expect(node.status.standing).toBe('learner')
    node.hear('n3', { type: 'append', term: 1, prevIndex: 1, prevTerm: 1, commit: 1, entries: [] })
    const vote = node.hear('n2', { type: 'vote', term: 2, lastIndex: 2, lastTerm: 1 })
    expect(said(vote, 'vote-reply')).toMatchObject([{ message: { granted: true } }])
    node.tick(60_000)
    expect(node.status.role).toBe('follower')
  })

  test('a slow learner is not promoted, and the client is told why', SLOW, () => {
    const cluster = new RaftTestCluster({ nodes: 3 })
    cluster.elect()
    cluster.start('n4')
    cluster.filter = ({ from, to }) => (from === 'n4' || to === 'n4' ? 'hold' : 'deliver')
    const id = cluster.invoke('c9', 'join', 'n4', null, { timeoutMs: 60_000 })
    // Held messages to and from the learner are delivered only every 700 ms, which is longer than an election timeout.
    for (let i = 0; i < 60 && !cluster.results.some((result) => result.id === id); i++) {
      cluster.wait(700)
      for (const { to, from, message } of cluster.held.splice(0)) cluster.inject(to, from, message)
      cluster.call('c1', 'put', 'k', String(i))
    }
    expect(cluster.results.find((result) => result.id === id)).toMatchObject({
      outcome: 'info',
      code: 'slow',
      why: expect.stringMatching(/^n4 receives the log, but cannot vote yet: it does not keep up: 10 rounds/),
    })
    expect(voters(cluster)).toEqual(['n1', 'n2', 'n3'])
    cluster.filter = null
    expect(cluster.runUntil(() => voters(cluster).length === 4)).toBe(true)
  })

  test('a server unaware of its removal is not disruptive, with either pre-vote or lease-refusal', () => {
    for (const settings of [
      { ...PAPER, 'pre-vote': 'on' },
      { ...PAPER, 'lease-refusal': 'on' },
    ]) {
      const cluster = new RaftTestCluster({ nodes: 4, settings })
      const leader = cluster.elect()
      const gone = cluster.ids.find((id) => id !== leader) ?? ''
      expect(change(cluster, 'leave', gone)).toMatchObject({ outcome: 'ok' })
      const { term } = cluster.status(leader)
      cluster.wait(10_000)
      expect(cluster.status(leader)).toMatchObject({ role: 'leader', term })
    }
  })

  test('a late duplicate of a leave request has no effect after the node has rejoined', () => {
    const cluster = new RaftTestCluster({ nodes: 4 })
    const leader = cluster.elect()
    const node = cluster.ids.find((id) => id !== leader) ?? ''
    const sent = cluster.recordMessages()
    change(cluster, 'leave', node)
    const copies = sent.filter(({ message }) => message.type === 'change')
    expect(change(cluster, 'join', node)).toMatchObject({ outcome: 'ok' })
    for (const { to, from, message } of copies) cluster.inject(to, from, message)
    cluster.wait(2_000)
    expect(voters(cluster)).toContain(node)
  })
})

describe('a node that lost its disk', () => {
  test('rejoins as a learner and becomes a voter again; its earlier promises no longer count', () => {
    const cluster = new RaftTestCluster({ nodes: 3 })
    const leader = cluster.elect()
    const [lost = '', other = ''] = cluster.ids.filter((id) => id !== leader)
    cluster.call('c1', 'put', 'k', 'v')
    cluster.wipe(lost)
    cluster.restart(lost)
    expect(cluster.runUntil(() => cluster.status(leader).learners.includes(lost))).toBe(true)
    const isOver = (): boolean => cluster.status(leader).voters.length === 3 && cluster.status(leader).outgoing.length === 0
    expect(cluster.runUntil(isOver)).toBe(true)
    cluster.kill(other)
    expect(cluster.call('c1', 'put', 'k', 'w')).toMatchObject({ outcome: 'ok' })
    // The host still reports a lost disk at this restart. The node has been readmitted since, so it must ignore the report.
    cluster.kill(lost)
    cluster.restart(lost)
    expect(cluster.runUntil(() => cluster.status(lost).lastTerm > 0 && !cluster.status(lost).lostDisk)).toBe(true)
    expect(cluster.violations).toEqual([])
  })

  test('if a majority lost their disks, no node is readmitted and no write succeeds', () => {
    const cluster = new RaftTestCluster({ nodes: 3 })
    const leader = cluster.elect()
    const lost = cluster.ids.filter((id) => id !== leader)
    for (const id of lost) cluster.wipe(id)
    for (const id of lost) cluster.restart(id)
    expect(cluster.call('c1', 'put', 'k', 'v', { timeoutMs: 5_000 }).outcome).not.toBe('ok')
    expect(lost.map((id) => cluster.status(id).lostDisk)).toEqual([true, true])
    expect(cluster.leaders()).toEqual([])
  })
})

describe('leadership transfer', () => {
  test('catches the target up first, while new writes wait', () => {
    const cluster = new RaftTestCluster({ nodes: 3 })
    const old = cluster.elect()
    const next = cluster.ids.find((id) => id !== old) ?? ''
    cluster.filter = ({ to, message }) => (to === next && message.type === 'append' ? 'hold' : 'deliver')
    cluster.call('c1', 'put', 'k', 'v')
    const sent = cluster.recordMessages()
    const id = cluster.invoke('c9', 'transfer', next)
    cluster.wait(60)
    const write = cluster.invoke('c1', 'put', 'k', 'w')
    cluster.wait(60)
    expect(sent.some(({ message }) => message.type === 'refusal' && message.code === 'handing-over')).toBe(true)
    cluster.filter = null
    expect(cluster.await(id)).toMatchObject({ outcome: 'ok' })
    expect(cluster.await(write)).toMatchObject({ outcome: 'ok' })
    expect(cluster.leaders()).toEqual([next])
    expect(cluster.peek(next, 'k')).toBe('w')
  })

  test('is aborted after an election timeout, and the old leader accepts writes again', () => {
    const cluster = new RaftTestCluster({ nodes: 3 })
    const old = cluster.elect()
    const next = cluster.ids.find((id) => id !== old) ?? ''
    cluster.call('c1', 'put', 'k', 'v')
    cluster.sleep(next)
    expect(change(cluster, 'transfer', next)).toMatchObject({ outcome: 'info', code: 'slow' })
    expect(cluster.leaders()).toEqual([old])
    expect(cluster.call('c1', 'put', 'k', 'w')).toMatchObject({ outcome: 'ok' })
  })

  test('is refused for a non-voter, and a stale timeout-now is ignored', () => {
    const cluster = new RaftTestCluster({ nodes: 3 })
    cluster.elect()
    expect(change(cluster, 'transfer', 'n7')).toMatchObject({
      outcome: 'fail',
      why: 'n7 cannot become the leader, because it is not a voter. Use the command "promote" first',
    })
    const node = new Solo({ records: [encodeHardState(3, null), encodeEntry(1, 3, { kind: 'noop' }).bytes] })
    node.hear('n2', { type: 'heartbeat', term: 3, commit: 0, round: 1 })
    for (const old of [{ term: 2 }, { index: 5 }, { indexTerm: 2 }]) {
      node.hear('n2', { type: 'timeout-now', term: 3, index: 1, indexTerm: 3, ...old })
      expect(node.status).toMatchObject({ role: 'follower', term: 3 })
    }
    node.hear('n3', { type: 'timeout-now', term: 3, index: 1, indexTerm: 3 })
    expect(node.status.role).toBe('follower')
    node.hear('n2', { type: 'timeout-now', term: 3, index: 1, indexTerm: 3 })
    expect(node.status).toMatchObject({ role: 'candidate', term: 4 })
  })

  test('only a transfer candidate gets votes from followers that still hear their leader', () => {
    const ask = { type: 'vote', term: 4, lastIndex: 0, lastTerm: 0 } as const
    for (const handed of [false, true]) {
      const node = new Solo()
      node.hear('n2', { type: 'heartbeat', term: 3, commit: 0, round: 1 })
      const replies = said(node.hear('n3', { ...ask, ...(handed && { handed }) }), 'vote-reply')
      expect(replies.map(({ message }) => message.granted)).toEqual(handed ? [true] : [])
    }
  })
})
