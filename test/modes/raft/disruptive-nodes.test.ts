import { describe, expect, test } from 'vitest'
import { encodeEntry, encodeHardState } from '../../../src/modes/raft/storage/wal-records.ts'
import { RaftTestCluster } from './support/raft-test-cluster.ts'
import { Solo, said } from './support/single-node-harness.ts'

const PAPER = { 'pre-vote': 'off', 'check-quorum': 'off', 'lease-refusal': 'off' }

/** Builds a node's stored records: its term and vote, then one no-op entry for each of `terms`. */
function disk(term: number, terms: readonly number[], vote: string | null = null): Uint8Array[] {
  return [encodeHardState(term, vote), ...terms.map((entryTerm, i) => encodeEntry(i + 1, entryTerm, { kind: 'noop' }).bytes)]
}

describe('disruptive nodes', () => {
  test('a node isolated for twenty election timeouts rejoins without causing an election', () => {
    const cluster = new RaftTestCluster({ nodes: 3 })
    const lead = cluster.elect()
    const cut = cluster.ids.find((id) => id !== lead) ?? ''
    const term = cluster.maxTerm()
    cluster.isolate(cut)
    cluster.wait(9_000)
    expect(cluster.status(cut).term).toBe(term)
    cluster.heal()
    expect(cluster.converge()).toBe(true)
    expect(cluster.leaders()).toEqual([lead])
    expect(cluster.maxTerm()).toBe(term)
  })

  test("with the paper's settings, a node that rejoins after its isolation forces a new term", () => {
    const cluster = new RaftTestCluster({ nodes: 3, settings: PAPER })
    const lead = cluster.elect()
    const term = cluster.maxTerm()
    cluster.isolate(cluster.ids.find((id) => id !== lead) ?? '')
    cluster.wait(9_000)
    cluster.heal()
    cluster.wait(1_500)
    expect(cluster.maxTerm()).toBeGreaterThan(term + 5)
    expect(cluster.leaders()).toHaveLength(1)
  })

  test('a leader that can send but not receive steps down, and writes continue', () => {
    const cluster = new RaftTestCluster({ nodes: 3 })
    const lead = cluster.elect()
    for (const id of cluster.ids) if (id !== lead) cluster.cutOneWay([id], [lead])
    expect(cluster.runUntil(() => cluster.leaders().some((id) => id !== lead), 4_000)).toBe(true)
    expect(cluster.call('c1', 'put', 'k', 'v', { timeoutMs: 5_000 })).toMatchObject({ outcome: 'ok' })
    expect(cluster.events).toContainEqual(expect.objectContaining({ type: 'stepped-down', node: lead, why: 'it cannot reach a majority' }))
  })

  test('a leader that can receive but not send is replaced, and steps down', () => {
    const cluster = new RaftTestCluster({ nodes: 3 })
    const lead = cluster.elect()
    for (const id of cluster.ids) if (id !== lead) cluster.cutOneWay([lead], [id])
    expect(cluster.runUntil(() => cluster.leaders().length === 1 && cluster.leaders()[0] !== lead, 4_000)).toBe(true)
  })

  test.each([['receives'], ['sends']])('E13cd: a follower that only %s does not disrupt the leader', (way) => {
    const cluster = new RaftTestCluster({ nodes: 3 })
    const lead = cluster.elect()
    const term = cluster.maxTerm()
    const odd = cluster.ids.find((id) => id !== lead) ?? ''
    for (const id of cluster.ids) {
      if (id === odd) continue
      if (way === 'receives') cluster.cutOneWay([odd], [id])
      else cluster.cutOneWay([id], [odd])
    }
    cluster.wait(8_000)
    expect(cluster.leaders()).toEqual([lead])
    expect(cluster.maxTerm()).toBe(term)
  })

  test('a candidate stuck in a higher term is freed by one clean election', () => {
    const cluster = new RaftTestCluster({ nodes: 3, settings: { 'pre-vote': 'off' } })
    const lead = cluster.elect()
    const stuck = cluster.ids.find((id) => id !== lead) ?? ''
    cluster.isolate(stuck)
    expect(cluster.runUntil(() => cluster.status(stuck).term >= cluster.status(lead).term + 2)).toBe(true)
    cluster.heal()
    expect(
      cluster.runUntil(() => cluster.live().every((id) => cluster.status(id).term === cluster.maxTerm()) && cluster.leaders().length === 1),
    ).toBe(true)
    expect(cluster.converge()).toBe(true)
  })

  test("a node with a lower term and a node with a shorter log do not refuse each other's pre-votes for ever", () => {
    const a = new Solo({ records: disk(1, [1, 1, 1]) })
    a.tick(700)
    expect(a.status).toMatchObject({ role: 'pre-candidate', term: 1 })
    // Node c has a higher term (5) than node a, but a shorter log.
    const c = new Solo({ records: disk(5, [1]) })
    const refusal = said(c.hear('n2', { type: 'pre-vote', term: 2, lastIndex: 3, lastTerm: 1 }), 'pre-vote-reply')[0]
    expect(refusal?.message).toMatchObject({ granted: false, term: 5 })
    if (refusal !== undefined) a.hear('n3', refusal.message)
    expect(a.status).toMatchObject({ role: 'follower', term: 5, vote: null })
    const second = said(a.tick(700), 'pre-vote')[0]
    expect(second?.message.term).toBe(6)
    const answer = said(c.hear('n2', { type: 'pre-vote', term: 6, lastIndex: 3, lastTerm: 1 }), 'pre-vote-reply')[0]
    expect(answer?.message).toMatchObject({ granted: true, term: 6 })
  })

  test('a leader does not step down after the whole cluster was paused', () => {
    const cluster = new RaftTestCluster({ nodes: 3 })
    const lead = cluster.elect()
    for (const id of cluster.ids) cluster.sleep(id)
    cluster.wait(5_000)
    for (const id of [lead, ...cluster.ids.filter((other) => other !== lead)]) cluster.wake(id)
    cluster.wait(1_000)
    expect(cluster.count('stepped-down')).toBe(0)
  })

  test('a paused follower resumes with a backlog of messages and does not raise the term', () => {
    const cluster = new RaftTestCluster({ nodes: 3 })
    const lead = cluster.elect()
    const term = cluster.maxTerm()
    const follower = cluster.ids.find((id) => id !== lead) ?? ''
    cluster.sleep(follower)
    cluster.wait(2_000)
    cluster.wake(follower)
    cluster.wait(2_000)
    expect(cluster.maxTerm()).toBe(term)
  })

  test('equal election timeouts cause split votes, and randomized timeouts resolve them', () => {
    const cluster = new RaftTestCluster({ nodes: 2, settings: { ...PAPER, election: '200-200' } })
    const lead = cluster.elect()
    cluster.kill(lead)
    cluster.kill(cluster.ids.find((id) => id !== lead) ?? '')
    for (const id of cluster.ids) cluster.restart(id)
    cluster.wait(3_000)
    expect(cluster.leaders()).toEqual([])
    expect(cluster.count('election-started')).toBeGreaterThan(10)
    cluster.set('election', '200ms-400ms')
    expect(cluster.runUntil(() => cluster.leaders().length === 1, 10_000)).toBe(true)
  })
})
