/** Tests the status row that is shown for a Raft node. */

import { expect, test } from 'vitest'
import { raft } from '../../../../src/modes/raft/mode.ts'
import type { NodeView } from '../../../../src/protocol/mode.ts'
import { inspectorOf } from '../../status-inspector.ts'
import { RaftTestCluster } from '../support/raft-test-cluster.ts'

function views(cluster: RaftTestCluster, asleep: readonly string[] = []): readonly NodeView[] {
  const alive = cluster.live()
  return cluster.ids.map((id): NodeView => {
    if (!alive.includes(id)) return { id, state: 'dead', status: null, statusAgeMs: Number.POSITIVE_INFINITY }
    return { id, state: asleep.includes(id) ? 'asleep' : 'live', status: cluster.status(id), statusAgeMs: 0 }
  })
}

function facesOf(nodes: readonly NodeView[]) {
  return new Map(nodes.map((node) => [node.id, raft.display?.statusRow?.(node, nodes, {})]))
}

test("shows roles, the log as runs of terms, and each node's lag behind the leader", () => {
  const cluster = new RaftTestCluster({ nodes: 3 })
  const first = cluster.elect()
  cluster.call('c1', 'put', 'k', '1')
  cluster.kill(first)
  const second = cluster.elect()
  for (let i = 0; i < 70; i++) cluster.call('c1', 'put', 'k', String(i))
  cluster.wait(2_000)
  const nodes = views(cluster)
  const faces = facesOf(nodes)
  const leader = faces.get(second)
  const status = cluster.status(second)
  expect(leader).toMatchObject({ role: 'leader', weight: 'lead', strip: { last: status.last, commit: status.commit } })
  expect(leader?.facts.map(({ name }) => name)).toEqual(['term', 'last', 'commit', 'applied', 'lag'])
  expect(leader?.strip?.runs.reduce((sum, [, count]) => sum + count, 0)).toBe(64)
  expect(leader?.strip?.from).toBe(status.last - 63)
  expect(faces.get(first)).toMatchObject({ role: null, weight: 'none', strip: null })
  // A dead node shows no lag, because its log is unknown: its disk may have been wiped.
  expect(faces.get(first)?.facts.at(-1)).toEqual({ name: 'lag', value: '–' })
  const third = cluster.ids.find((id) => id !== first && id !== second) ?? ''
  expect(facesOf(views(cluster, [third])).get(third)).toMatchObject({
    role: null,
    weight: 'none',
    strip: { last: cluster.status(third).last },
  })
})

test('a dead node shows its last known status, and lags by the entries it lacks', () => {
  const cluster = new RaftTestCluster({ nodes: 3 })
  const first = cluster.elect()
  for (let i = 0; i < 4; i++) cluster.call('c1', 'put', 'k', String(i))
  cluster.wait(1_000)
  const lastStatus = cluster.status(first)
  cluster.kill(first)
  const second = cluster.elect()
  cluster.wait(2_000)
  const nodes = views(cluster).map((node) => (node.id === first ? { ...node, lastStatus } : node))
  const face = facesOf(nodes).get(first)
  expect(face).toMatchObject({ role: null, weight: 'none', strip: { last: lastStatus.last, commit: lastStatus.commit } })
  expect(face?.facts.at(-1)).toEqual({ name: 'lag', value: String(cluster.status(second).last - lastStatus.last), warn: true })
})

test('a short log begins at its first entry, with a run for each term', () => {
  const cluster = new RaftTestCluster({ nodes: 3 })
  const first = cluster.elect()
  cluster.kill(first)
  const second = cluster.elect()
  const { tail, last } = cluster.status(second)
  expect(tail.map(([, count]) => count).reduce((sum, count) => sum + count, 0)).toBe(last)
  expect(tail.map(([term]) => term)).toEqual([...new Set(cluster.log(second).map(({ term }) => term))])
  expect(facesOf(views(cluster)).get(second)?.strip?.from).toBe(1)
})

test("a follower with a newer status than its leader is capped at the leader's progress until the leader is gone", () => {
  const cluster = new RaftTestCluster({ nodes: 3 })
  const leader = cluster.elect()
  cluster.call('c1', 'put', 'k', '1')
  cluster.wait(1_000)
  const before = views(cluster)
  const then = cluster.status(leader)
  for (let i = 0; i < 5; i++) cluster.call('c1', 'put', 'k', String(i))
  cluster.wait(1_000)
  const now = views(cluster)
  const said = now.map((node) => (node.id === leader ? (before.find(({ id }) => id === leader) ?? node) : node))
  const { last, commit, applied } = then
  for (const face of facesOf(said).values()) {
    expect(face?.facts.map(({ value }) => value)).toEqual([then.term, last, commit, applied, 0].map(String))
    expect({ ...face?.strip, matches: undefined }).toEqual({ from: 1, runs: then.tail, last, commit, labels: then.labels })
  }
  const gone = said.map((node): NodeView => (node.id === leader ? { ...node, state: 'dead', status: null } : node))
  const follower = cluster.ids.find((id) => id !== leader) ?? ''
  expect(facesOf(gone).get(follower)?.strip?.last).toBe(last + 5)
})

test("committed entries, and entries that a newer term's leader lacks, stay visible", () => {
  const cluster = new RaftTestCluster({ nodes: 3 })
  const first = cluster.elect()
  for (let i = 0; i < 5; i++) cluster.call('c1', 'put', 'k', String(i))
  cluster.wait(1_000)
  const follower = cluster.ids.find((id) => id !== first) ?? ''
  const { last, commit, term, tail } = cluster.status(follower)
  const leads = (status: object): readonly NodeView[] =>
    views(cluster).map((node) => (node.id === first ? { ...node, status: { ...cluster.status(first), ...status } } : node))
  const newer = leads({ term: term + 1, last: last - 2, tail: [[term, last - 2]] })
  expect(facesOf(newer).get(follower)?.strip).toMatchObject({ last, commit, runs: tail })
  const justElected = leads({ commit: commit - 1, uncommitted: 1, tail: [[term, 1]] })
  expect(facesOf(justElected).get(follower)?.strip).toMatchObject({ last, commit })
})

test('fault tolerance f for each cluster size', () => {
  expect([1, 2, 3, 4, 5, 7].map((nodes) => raft.health.faultTolerance?.(nodes))).toEqual([0, 0, 1, 1, 2, 3])
})

test('a removed server is an outsider, although its own log still names it as a voter', () => {
  const cluster = new RaftTestCluster({ nodes: 3 })
  const leader = cluster.elect()
  const [removed = '', stays = ''] = cluster.ids.filter((id) => id !== leader)
  cluster.kill(removed)
  expect(cluster.call('c9', 'leave', removed)).toMatchObject({ outcome: 'ok' })
  cluster.restart(removed)
  const nodes = views(cluster)
  expect(cluster.status(removed)).toMatchObject({ role: 'follower', standing: 'voter' })
  expect([removed, stays].map((id) => facesOf(nodes).get(id)?.role)).toEqual(['outsider', 'follower'])
  expect(raft.subjects.find(({ name }) => name === 'role')?.read(inspectorOf(nodes), removed)).toBe('outsider')
})
