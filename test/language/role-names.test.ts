/** Tests that the command language takes its role names (such as leader or primary) from the current mode. */
import { describe, expect, it } from 'vitest'
import { commandsOf } from '../../src/language/commands/command-table.ts'
import { helpFor } from '../../src/language/help-text.ts'
import { resolveSet, type SetContext } from '../../src/language/node-set-resolver.ts'
import type { LanguageContext } from '../../src/language/parse-context.ts'
import { complete } from '../../src/language/tab-completion.ts'
import { sharded } from '../../src/modes/sharded/mode.ts'
import { seededRandom } from '../../src/protocol/random.ts'
import { five, inDynamo, inPrimary, parsed, primary, raft, refused } from './mode-syntax-fixtures.ts'

const names = { nodes: [], keys: [], clients: [], helpers: ['v0'] }
const offered = (line: string, context: LanguageContext = inPrimary): readonly string[] =>
  complete(line, line.length, context, names).candidates
const lines = (topic: string, context: LanguageContext = inPrimary): string => {
  const help = helpFor(topic, context)
  return help.ok ? help.lines.join('\n') : help.message
}

describe('sets of nodes', () => {
  it.each([
    ['kill primary', [{ kind: 'lead' }]],
    ['sleep backup', [{ kind: 'follow' }]],
    ['kill backups(2)', [{ kind: 'followAll', count: 2 }]],
    [
      'kill v0 n1',
      [
        { kind: 'helper', id: 'v0' },
        { kind: 'node', id: 'n1' },
      ],
    ],
  ])('%s', (line, items) => {
    expect(parsed(line, inPrimary)).toMatchObject({ nodes: { items } })
  })

  it('accept role names and helpers in network commands too', () => {
    expect(parsed('cut primary | rest', inPrimary)).toMatchObject({ link: { from: { items: [{ kind: 'lead' }] } } })
    expect(parsed('cut n1 | v0', inPrimary)).toMatchObject({ link: { to: { items: [{ kind: 'helper', id: 'v0' }] } } })
    expect(refused('partition primary n1 | primary rest', inPrimary)).toBe('column 24: primary is in two groups')
  })

  it("explain an empty set in the mode's own terms", () => {
    const calm: SetContext = {
      members: ['n1', 'n2'],
      leader: null,
      ...(primary.topology?.leaderLabels !== undefined && { leaderLabels: primary.topology?.leaderLabels }),
      state: (id) => (id === 'n1' ? 'live' : 'dead'),
      last: [],
      random: seededRandom(1),
      variable: () => undefined,
    }
    const why = (line: string, context: SetContext): unknown => {
      const command = parsed(line, inPrimary)
      return command.name === 'kill' ? resolveSet(command.nodes, context) : null
    }
    expect(why('kill primary', calm)).toEqual({ ok: false, why: 'there is no primary now' })
    expect(why('kill backups(2)', calm)).toEqual({ ok: false, why: 'there is only 1 live backup' })
    expect(why('kill backups(3)', { ...calm, state: () => 'live' })).toEqual({ ok: false, why: 'there are only 2 live backups' })
    expect(why('kill backups', { ...calm, leader: 'n1' })).toEqual({ ok: false, why: 'no backup is live' })
  })
})

describe('role names of another mode are rejected with the right ones', () => {
  it.each([
    ['kill leader', 'column 6: primary mode has no leader; try primary'],
    ['kill followers(2)', 'column 6: primary mode has no followers; try backups'],
    ['expect leader = n2', 'column 8: primary mode has no leader; try primary'],
    ['expect term = 3', 'column 8: primary mode has no term; try epoch'],
    ['let old = leader', 'column 11: primary mode has no leader; try primary'],
    [
      'let old =',
      'column 10: the value after = is missing: give a set of nodes, or a value that "help expect" lists. Did you mean let NAME = primary?',
    ],
    [
      'let x = healthy',
      'column 9: healthy is a condition, so "let" cannot store it. Give a set of nodes, or a value like epoch or written(primary)',
    ],
    ['expect primary', 'column 15: primary needs a comparison. Did you mean expect primary != none?'],
    ['kill b0', 'column 6: "b0" needs another mode (dynamo)'],
  ])('%s: %s', (line, message) => {
    expect(refused(line, inPrimary)).toBe(message)
  })

  it('with one leader per group, the error explains how to find it', () => {
    const context = { mode: sharded, modes: [sharded, raft] }
    const why = 'each group has its own leader; type "nodes" to see the leaders, then name a node, such as n1'
    expect(refused('kill leader', context)).toBe(`column 6: sharded has no single leader: ${why}`)
    expect(refused('expect leader = n1', context)).toContain(`: ${why}. `)
  })

  it('primary and backup are rejected in Raft and Dynamo mode too', () => {
    expect(refused('kill primary', { ...five, modes: [five.mode, primary] })).toBe('column 6: raft mode has no primary; try leader')
    expect(refused('kill backup', { ...inDynamo, modes: [inDynamo.mode, primary] })).toBe(
      'column 6: dynamo has no primary; try replica(city,1) or n1',
    )
  })
})

describe('help and completion', () => {
  it("offer only the current mode's terms", () => {
    expect(offered('kill p')).toEqual(['primary'])
    expect(offered('kill b')).toEqual(['backup', 'backups'])
    expect(offered('put x 1 via=')).toEqual(['primary', 'backup'])
    expect(offered('expect e')).toEqual(['elections', 'ended-ops', 'epoch'])
    expect([...offered('kill l'), ...offered('kill f')]).toEqual(['last'])
    expect(lines('sets')).toContain('the primary; if there are several, the one with the highest epoch')
  })

  it("the examples of the common commands use the mode's terms, and all parse", () => {
    expect(lines('kill')).toContain('\n  kill primary\n')
    expect(lines('status')).toContain('shows the health of the cluster and the active faults')
    const all = commandsOf(primary).map(({ name }) => lines(name))
    expect(all.filter((text) => / (?:leader|follower|term)\b/.test(text))).toEqual([])
    expect(lines('play')).toContain('play election/first-leader')
  })
})

describe('cluster commands', () => {
  it("are built from the mode's declarations, and replace the common ones", () => {
    expect(parsed('promote n2 as=c1 timeout=9s', inPrimary)).toMatchObject({
      name: 'mode-command',
      word: 'promote',
      typed: { nodes: { S: { items: [{ kind: 'node', id: 'n2' }] } } },
      options: { as: 'c1', timeoutMs: 9_000 },
    })
    expect(parsed('demote primary', inPrimary)).toMatchObject({ word: 'demote', typed: { nodes: { S: { items: [{ kind: 'lead' }] } } } })
    expect(commandsOf(primary).filter(({ name }) => name === 'promote')).toHaveLength(1)
    expect(lines('promote')).toBe(
      [
        'promote S',
        '  this node becomes the primary',
        'options that you can add to the command',
        '  as=CLIENT         the client that sends the request: c0, c1 …',
        '  via=NODE          sends the request only to this node, and follows no redirect',
        '  timeout=DURATION  how long to try; 3s by default',
        '  in this command, S selects nodes (see "help sets")',
        'for example',
        '  promote n2',
        '  promote backup',
      ].join('\n'),
    )
  })

  it('are rejected with the available ones if the mode lacks them', () => {
    expect(refused('leave n2', inPrimary)).toBe(
      'column 1: "leave" needs another mode (raft, dynamo): the servers are those it began with. To start a new cluster that supports it, type: reset mode=raft',
    )
    expect(refused('join n6', inPrimary)).toBe(
      'column 1: "join" needs another mode (raft, dynamo): the clients of primary mode support only "put", "get", "promote", "demote". To start a new cluster that supports it, type: reset mode=raft',
    )
    expect(parsed('promote n2')).toMatchObject({ name: 'promote' })
  })
})
