/** Tests what the modes with real servers share: the choice of the leader, the node table, and the health prediction. */

import { expect, test } from 'vitest'
import { labContext } from '../../../src/lab/context/lab-file-context.ts'
import { parseLine } from '../../../src/language/parser/command-parser.ts'
import { predictMajorityHealth } from '../../../src/modes/servers/health-prediction.ts'
import { serverMode } from '../../../src/modes/servers/server-mode.ts'
import type { ServerStatus } from '../../../src/modes/servers/server-status.ts'
import type { NodeView } from '../../../src/protocol/mode.ts'
import { inspectorOf } from '../status-inspector.ts'

const mode = serverMode({
  name: 'store',
  labels: { lead: 'primary' },
  columns: [
    { name: 'term', from: 'term', help: 'its term' },
    { name: 'lag', from: 'lag', help: 'its lag' },
  ],
})

function views(...statuses: readonly Partial<ServerStatus>[]): NodeView[] {
  return statuses.map((status, i) => ({
    id: `n${i + 1}`,
    state: 'live',
    statusAgeMs: 0,
    status: { role: status.isLeader === true ? 'primary' : 'replica', isLeader: false, ...status },
  }))
}

function read(name: string, nodes: readonly NodeView[], node: string | null = null): unknown {
  return mode.subjects.find((subject) => subject.name === name)?.read(inspectorOf(nodes), node ?? '')
}

test('of two servers that claim to be the primary, the one of the higher term is chosen, and health is degraded', () => {
  const nodes = views({ isLeader: true, term: 1, offset: 90 }, { isLeader: true, term: 2, offset: 50 }, { term: 2, offset: 40 })
  expect(mode.health.summarize(nodes)).toMatchObject({ leader: 'n2', term: 2, concern: { kind: 'degraded' } })
  expect([read('primaries', nodes), read('term-known', nodes, 'n1')]).toEqual([2, 1])
  expect(nodes.map(({ id }) => read('lag', nodes, id))).toEqual([null, 0, 10])
})

test('two claims in one term give no primary, unless one server is known to be deposed', () => {
  expect(read('primary', views({ isLeader: true }, { isLeader: true }))).toBeNull()
  expect(read('primary', views({ isLeader: true, deposed: true }, { isLeader: true }))).toBe('n2')
})

test('a paused primary is not the primary, and its row keeps the term but shows no role', () => {
  const nodes = views({ isLeader: true, term: 3 }).map((node): NodeView => ({ ...node, state: 'asleep' }))
  expect(mode.health.summarize(nodes)).toMatchObject({ leader: null, concern: { kind: 'unclear' } })
  expect(nodes.map((node) => mode.display?.statusRow?.(node, nodes, {}))).toMatchObject([
    { role: null, facts: [{ value: '3' }, { value: '–' }] },
  ])
})

test.each([
  { down: [], cuts: [], state: 'healthy', spare: 1, uncertain: false },
  { down: ['n1'], cuts: [], state: 'degraded', spare: 0, uncertain: false },
  { down: [], cuts: ['n1 n2', 'n1 n3'], state: 'degraded', spare: 0, uncertain: false },
  { down: [], cuts: ['n1 n2'], state: 'degraded', spare: -1, uncertain: true },
  { down: ['n3'], cuts: ['n1 n2'], state: 'unhealthy', spare: 0, uncertain: false },
  { down: ['n1', 'n2'], cuts: [], state: 'unhealthy', spare: 0, uncertain: false },
])('three members with $down down and the links $cuts cut are $state', ({ down, cuts, ...expected }) => {
  const isUp = (id: string): boolean => !down.some((other) => other === id)
  const isLinked = (a: string, b: string): boolean => !cuts.some((cut) => cut === [a, b].sort().join(' '))
  const view = { members: ['n1', 'n2', 'n3'], settings: {}, nodes: [], helpersDown: [], isImpaired: false }
  expect(predictMajorityHealth({ ...view, isUp, isLinked, isOpen: isLinked })).toMatchObject(expected)
})

test.each(['kill leader', 'kill primary', 'kill follower', 'kill backups', 'expect leader != none', 'expect primary = n1'])(
  '%s parses, whatever the system calls its roles',
  (line) => expect(parseLine(line, { ...labContext, mode })).toMatchObject({ ok: true }),
)
