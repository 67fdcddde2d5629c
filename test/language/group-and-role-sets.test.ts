import { describe, expect, it } from 'vitest'
import { resolveSet, type SetContext } from '../../src/language/node-set-resolver.ts'
import { dynamo } from '../../src/modes/dynamo/mode.ts'
import { jobs } from '../../src/modes/jobs/mode.ts'
import { primary } from '../../src/modes/primary/mode.ts'
import { raft } from '../../src/modes/raft/mode.ts'
import { sharded } from '../../src/modes/sharded/mode.ts'
import { groupsOf } from '../../src/modes/sharded/shard-map/shard-map.ts'
import { nodeIds } from '../../src/protocol/endpoint-ids.ts'
import { seededRandom } from '../../src/protocol/random.ts'
import { parsed, refused } from './mode-syntax-fixtures.ts'

function meant(mode: typeof raft, text: string, changes: Partial<SetContext> = {}) {
  const command = parsed(`kill ${text}`, { mode })
  if (command.name !== 'kill') throw new Error('no kill')
  const members = nodeIds(6)
  const resolved = resolveSet(command.nodes, {
    ...{ members, groups: groupsOf(members, 3), leader: null, last: [], random: seededRandom(1) },
    ...{ state: () => 'live' as const, variable: () => 'g2', ...changes },
  })
  return resolved.ok ? resolved.ids.join(' ') : resolved.why
}

describe('groups and roles are sets', () => {
  it('a group resolves to its servers, also through a variable', () => {
    expect(meant(sharded, 'g1 n6')).toBe('n1 n2 n3 n6')
    expect(meant(sharded, '$g')).toBe('n4 n5 n6')
    expect(meant(sharded, 'g3')).toBe('there is no group g3; the groups are g1 g2')
  })

  it('a role with a single process resolves to it in any state', () => {
    expect(meant(primary, 'monitor', { helpers: ['v0'], state: () => 'dead' })).toBe('v0')
    expect(meant(jobs, 'coordinator', { helpers: ['b0', 'q0'] })).toBe('q0')
    expect(meant(dynamo, 'balancer')).toBe('there is no load balancer under these settings')
  })

  it('a role with several processes resolves to the active one, and its plural to all', () => {
    const three = { helpers: ['v0', 'v1', 'v2'] }
    expect(meant(sharded, 'controller', { ...three, isStandby: (id) => id !== 'v1' })).toBe('v1')
    expect(meant(sharded, 'controller', { ...three, isStandby: () => true })).toBe('no controller is active now; name one of v0 v1 v2')
    expect(meant(jobs, 'balancer', { helpers: ['b0', 'b1'] })).toBe('2 balancers are active; name one of b0 b1')
    expect(meant(sharded, 'controllers', three)).toBe('v0 v1 v2')
  })

  it("a role of another mode is rejected with that mode's name", () => {
    expect(refused('kill monitor', { mode: raft, modes: [raft, primary] })).toContain('"monitor" needs another mode (primary)')
  })
})

describe('copied text and extra options', () => {
  it.each(['join n6', 'leave n2', 'remove n2', 'promote n2', 'transfer n2'])('%s takes timeout=', (line) => {
    expect(parsed(`${line} timeout=2s`, { mode: raft })).toMatchObject({ timeoutMs: 2000 })
  })

  it.each(['join n6', 'leave n2', 'remove n2'])('%s takes timeout= in Dynamo mode', (line) => {
    expect(parsed(`${line} timeout=2s`, { mode: dynamo })).toMatchObject({ timeoutMs: 2000 })
  })

  it.each(['2.2', 'receipt 2.2', 'receipt 2.2:'])('done jobs %s parses the receipt', (text) => {
    expect(parsed(`done jobs ${text}`, { mode: raft })).toMatchObject({ value: '2.2' })
  })
})
