import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { SetExpr, SetItem } from '../../src/language/command-ast.ts'
import { helpFor } from '../../src/language/help-text.ts'
import { resolveGroups, resolveSet, type SetContext } from '../../src/language/node-set-resolver.ts'
import { complete } from '../../src/language/tab-completion.ts'
import { seededRandom } from '../../src/protocol/random.ts'
import { quote } from '../../src/util/quoted-text.ts'
import { five, inDynamo, parsed, refused } from './mode-syntax-fixtures.ts'

function setOf(text: string): SetExpr {
  const command = parsed(`log ${text}`, { mode: five.mode })
  if (command.name !== 'log') throw new Error('no log')
  return command.nodes
}

function groupsOf(text: string): readonly SetExpr[] {
  const command = parsed(`partition ${text}`, { mode: five.mode })
  if (command.name !== 'partition' || command.shape.kind !== 'groups') throw new Error('no groups')
  return command.shape.groups
}

/** A cluster in which n1 is the leader, n2 is asleep, n3 is dead, and n4 and n5 are followers. */
function cluster(seed = 1, changes: Partial<SetContext> = {}): SetContext {
  const states: Record<string, 'asleep' | 'dead'> = { n2: 'asleep', n3: 'dead' }
  const names: Record<string, readonly string[] | string | number | null> = {
    old: ['n4'],
    pair: ['n3', 'n4'],
    text: 'n2',
    term: 7,
    gone: ['n8'],
    nobody: null,
  }
  return {
    members: ['n1', 'n2', 'n3', 'n4', 'n5'],
    leader: 'n1',
    state: (id) => states[id] ?? 'live',
    last: ['n3'],
    random: seededRandom(seed),
    variable: (name) => names[name],
    ...changes,
  }
}

describe('a set is resolved once, when its command runs', () => {
  it.each([
    ['n5 n1', ['n1', 'n5'], ['n1', 'n5']],
    ['1 n1', ['n1'], ['n1']],
    ['leader', ['n1'], ['n1']],
    ['followers', ['n4', 'n5'], []],
    ['followers(2)', ['n4', 'n5'], []],
    ['dead', ['n3'], []],
    ['asleep', ['n2'], []],
    ['last', ['n3'], []],
    ['all', ['n1', 'n2', 'n3', 'n4', 'n5'], []],
    ['dead n1', ['n1', 'n3'], ['n1']],
    ['$old', ['n4'], ['n4']],
    ['$text', ['n2'], ['n2']],
    ['$pair', ['n3', 'n4'], []],
    ['n4 follower', ['n4', 'n5'], ['n4', 'n5']],
    ['random(3)', ['n1', 'n4', 'n5'], []],
  ])('%s', (text, ids, exact) => {
    expect(resolveSet(setOf(text), cluster())).toEqual({ ok: true, ids, exact })
  })

  it.each([
    ['follower except $old', { ids: ['n5'] }],
    ['random except leader n5', { ids: ['n4'] }],
    ['followers except n5', { ids: ['n4'] }],
    ['all except dead,asleep', { ids: ['n1', 'n4', 'n5'] }],
    ['follower except n4 n5', { why: 'there is no live follower except n4 n5' }],
    ['n4 except $old', { why: 'n4 except $old has no nodes' }],
    ['follower except $never', { why: 'there is no variable $never' }],
  ])('let a = %s', (text, resolution) => {
    const command = parsed(`let a = ${text}`, { mode: five.mode })
    if (command.name !== 'let' || command.value.kind !== 'set') throw new Error('no set')
    for (let seed = 1; seed <= 10; seed++) expect(resolveSet(command.value.set, cluster(seed))).toMatchObject(resolution)
  })

  it.each(['follower except', 'all except n1 except n2'])('let a = %s is rejected', (text) => {
    expect(refused(`let a = ${text}`, five)).toMatch(/^column \d+: /)
  })

  it('a variable can refer to a helper process', () => {
    const variable = (): readonly string[] => ['v1']
    expect(resolveSet(setOf('$old'), cluster(1, { helpers: ['v0', 'v1'], variable }))).toMatchObject({ ok: true, ids: ['v1'] })
    expect(resolveSet(setOf('$old'), cluster(1, { variable }))).toEqual({ ok: false, why: '$old is v1, not a node' })
  })

  it.each([
    ['n9', 'there is no n9; the nodes are n1 … n5'],
    ['followers(3)', 'there are only 2 live followers'],
    ['random(9)', 'there are only 3 live nodes'],
    ['$term', '$term is 7, not a node'],
    ['$nobody', '$nobody is none, not a node'],
    ['$gone', '$gone is n8, which this cluster does not have'],
    ['$never', 'there is no variable $never'],
  ])('%s is refused: %s', (text, why) => {
    expect(resolveSet(setOf(text), cluster())).toEqual({ ok: false, why })
  })

  it.each(['leader', 'follower', 'followers(2)'])('%s is rejected at parse time in a leaderless mode, with alternatives', (text) => {
    expect(refused(`kill ${text}`, inDynamo)).toBe('column 6: dynamo has no leader; try replica(city,1) or n1')
    expect(refused('kill leder', inDynamo)).not.toContain('leader')
    expect(helpFor('kill', inDynamo)).toMatchObject({ lines: expect.not.arrayContaining([expect.stringContaining('leader')]) })
    expect(complete('kill ', 5, inDynamo, { nodes: [], keys: [], clients: [] }).candidates).not.toContain('leader')
  })

  it('explains why a set is empty', () => {
    const calm = cluster(1, { leader: null, state: () => 'live', last: [] })
    expect(resolveSet(setOf('leader'), calm)).toEqual({ ok: false, why: 'there is no leader now' })
    expect(resolveSet(setOf('dead'), calm)).toEqual({ ok: false, why: 'no node is dead' })
    expect(resolveSet(setOf('last'), calm)).toEqual({
      ok: false,
      why: '"last" means the nodes of the last fault command, but no such command has named a node yet',
    })
    expect(resolveSet(setOf('follower'), cluster(1, { state: () => 'dead' }))).toEqual({ ok: false, why: 'there is no live follower' })
  })

  it('random is deterministic per seed, and picks every candidate across seeds', () => {
    const chosen = Array.from({ length: 40 }, (_, seed) => resolveSet(setOf('random'), cluster(seed)))
    const again = Array.from({ length: 40 }, (_, seed) => resolveSet(setOf('random'), cluster(seed)))
    expect(chosen).toEqual(again)
    expect(new Set(chosen.flatMap((set) => (set.ok ? set.ids : [])))).toEqual(new Set(['n1', 'n4', 'n5']))
  })

  it('resolves the replicas of a key in a mode that has them', () => {
    const command = parsed('log home(city, 2) fallback(city)', inDynamo)
    if (command.name !== 'log') throw new Error('no log')
    const homes = cluster(1, { homes: () => ['n3', 'n5'], fallbacks: () => ['n1'] })
    expect(resolveSet(command.nodes, homes)).toEqual({ ok: true, ids: ['n1', 'n5'], exact: ['n5'] })
    expect(resolveSet(command.nodes, cluster())).toEqual({ ok: false, why: 'key "city" has 0 replicas, so there is no replica 2' })
  })
})

describe('groups', () => {
  it('clients resolves to all clients, and is valid only in network commands', () => {
    const groups = groupsOf('clients | rest')
    expect(resolveGroups(groups, cluster(1, { clients: ['c0', 'l1', 'l2'] }), true)).toMatchObject({
      groups: [
        ['c0', 'l1', 'l2'],
        ['n1', 'n2', 'n3', 'n4', 'n5'],
      ],
    })
    expect(resolveGroups(groups, cluster(), true)).toMatchObject({ ok: false, why: 'there is no client yet' })
    expect(() => parsed('kill clients')).toThrow('clients are not nodes')
  })

  it.each([
    ['leader | rest', [['n1'], ['n2', 'n3', 'n4', 'n5']]],
    [
      'rest | dead leader',
      [
        ['n2', 'n4', 'n5'],
        ['n1', 'n3'],
      ],
    ],
    [
      'n1 c1 | n2 n3 n4 n5 c0',
      [
        ['c1', 'n1'],
        ['c0', 'n2', 'n3', 'n4', 'n5'],
      ],
    ],
    ['n1 n1 | rest', [['n1'], ['n2', 'n3', 'n4', 'n5']]],
  ])('%s', (text, groups) => {
    expect(resolveGroups(groupsOf(text), cluster(), true)).toMatchObject({ ok: true, groups })
  })

  it('random never picks a node that another group names', () => {
    for (let seed = 0; seed < 20; seed++) {
      expect(resolveGroups(groupsOf('random | n1 n4 n2 n3'), cluster(seed), true)).toMatchObject({
        ok: true,
        groups: [['n5'], ['n1', 'n2', 'n3', 'n4']],
      })
    }
  })

  it('a node in two groups, or in none, is refused', () => {
    expect(resolveGroups(groupsOf('leader | n1 rest'), cluster(), true)).toMatchObject({ ok: false, why: 'n1 is in two groups' })
    expect(resolveGroups(groupsOf('leader | n2 n3'), cluster(), true)).toMatchObject({
      ok: false,
      why: 'n4, n5 are in no group; add "| rest" at the end of the command',
    })
    expect(resolveGroups(groupsOf('leader | n2 n3'), cluster(), false)).toMatchObject({ ok: true })
    expect(resolveGroups(groupsOf('all | rest'), cluster(), true)).toMatchObject({
      ok: false,
      why: '"rest" is empty, because the command already names every node',
    })
  })
})

describe('the two sides of a link', () => {
  it('may share nodes: every link is all | all', () => {
    const all = ['n1', 'n2', 'n3', 'n4', 'n5']
    expect(resolveGroups(groupsOf('all | all'), cluster(), false)).toMatchObject({ ok: true, groups: [all, all] })
    expect(resolveGroups(groupsOf('all | all'), cluster(), true)).toMatchObject({ ok: false, why: 'n1 is in two groups' })
  })
})

describe('a set of arbitrary items', () => {
  type Written = readonly [string, SetItem]
  const counted = fc.integer({ min: 1, max: 99 })
  const key = fc.string({ minLength: 1, maxLength: 9 })
  const item: fc.Arbitrary<Written> = fc.oneof(
    counted.map((n): Written => [`n${n}`, { kind: 'node', id: `n${n}` }]),
    fc.constantFrom('dead', 'asleep', 'last', 'all').map((kind): Written => [kind, { kind }]),
    fc.constantFrom<Written>(['leader', { kind: 'lead' }], ['follower', { kind: 'follow' }]),
    counted.map((count): Written => [`followers(${count})`, { kind: 'followAll', count }]),
    fc.constant<Written>(['followers', { kind: 'followAll', count: null }]),
    counted.map((count): Written => [`random(${count})`, { kind: 'random', count }]),
    fc.constantFrom('old', 'a-b', 'C_1').map((name): Written => [`$${name}`, { kind: 'variable', name }]),
    fc
      .tuple(key, fc.integer({ min: 1, max: 9 }))
      .map(([key, place]): Written => [`home(${quote(key)}, ${place})`, { kind: 'home', key, place }]),
    key.map((key): Written => [`homes(${quote(key)})`, { kind: 'homes', key }]),
  )

  it('parses to its items, in order', async () => {
    const mode = {
      ...inDynamo.mode,
      topology: {
        ...inDynamo.mode.topology,
        ...(five.mode.topology?.leaderLabels !== undefined && { leaderLabels: five.mode.topology?.leaderLabels }),
      },
    }
    await fc.assert(
      fc.property(fc.array(item, { minLength: 1, maxLength: 6 }), (written) => {
        const line = `log ${written.map(([text]) => text).join(' ')}`
        expect(parsed(line, { mode })).toMatchObject({ nodes: { items: written.map(([, item]) => item) } })
      }),
    )
  })
})
