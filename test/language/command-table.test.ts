import { describe, expect, it } from 'vitest'
import { typedNameOf } from '../../src/language/command-classification.ts'
import { COMMANDS, commandsOf } from '../../src/language/commands/command-table.ts'
import { helpFor, helpTopics } from '../../src/language/help-text.ts'
import type { LanguageContext } from '../../src/language/parse-context.ts'
import { parseLine } from '../../src/language/parser/command-parser.ts'
import { complete } from '../../src/language/tab-completion.ts'
import { loadMode } from '../../src/modes/load-mode.ts'
import { everyNth } from '../quick-tier.ts'
import { dynamo, five, inDynamo, parsed, raft, refused } from './mode-syntax-fixtures.ts'

const names = { nodes: ['n1', 'n2', 'n3', 'n4', 'n5'], keys: ['city'], clients: ['c0', 'c2'], variables: ['old'], files: ['labs/smoke.md'] }
const etcd = await loadMode('etcd')
const LETTERS = /^[a-z]+$/

/** Returns the context of the mode (Raft or Dynamo) in which the command has the usage listed in `COMMANDS`. */
const homeOf = (name: string): LanguageContext => {
  const form = COMMANDS.find((one) => one.name === name)?.usage[0]
  return commandsOf(raft).some((one) => one.name === name && one.usage[0] === form) ? five : inDynamo
}

describe('the table of commands', () => {
  it('has unique names', () => {
    const all = COMMANDS.map(({ name }) => name)
    expect(new Set(all).size).toBe(all.length)
    expect(all.filter((name) => !LETTERS.test(name))).toEqual([])
  })

  it.each(COMMANDS.map((spec) => [spec.name, spec] as const))(
    '%s: its examples parse, its help names it, and it is offered by completion',
    (name, spec) => {
      const home = homeOf(name)
      const examples = name === 'set' ? ['set heartbeat=50ms'] : spec.examples
      expect(examples.length).toBeGreaterThan(0)
      for (const line of examples) expect(typedNameOf(parsed(line, home))).toBe(name)
      expect(spec.usage.every((form) => form.startsWith(name))).toBe(true)
      expect(helpFor(name, home)).toMatchObject({ ok: true, lines: expect.arrayContaining([expect.stringContaining(spec.usage[0] ?? '')]) })
      expect(complete(name.slice(0, 1), 1, home, names).candidates).toContain(name)
      const args = spec.args[0]
      const silent = args === undefined || ['word', 'number', 'value', 'binding'].includes(args.kind)
      if (!silent) expect(complete(`${name} `, name.length + 1, home, names).candidates).not.toEqual([])
    },
  )

  it.each(COMMANDS.flatMap((spec) => everyNth(5, spec.options).map((option) => [spec.name, option.name] as const)))(
    '%s completes its option %s=',
    (name, option) => {
      const spec = COMMANDS.find((one) => one.name === name)
      if (spec?.args.at(-1)?.kind === 'command') return expect(spec.usage[0]).toContain(`${option}=`)
      const example =
        spec?.examples.find((line) => !line.includes('=') && !line.endsWith('stop')) ?? spec?.examples[0]?.split(' ').slice(0, 2).join(' ')
      const line = `${example} ${option.slice(0, 1)}`
      // These commands have all their options only on real servers.
      const home = ['kill', 'restart'].includes(name) ? { ...five, mode: etcd } : homeOf(name)
      return expect(complete(line, line.length, home, names).candidates).toContain(`${option}=`)
    },
  )

  it("an operation of another mode is rejected with that mode's name and the alternatives", () => {
    expect(refused('mul x 2', inDynamo)).toBe(
      'column 1: "mul" needs another mode (raft): the clients of dynamo mode support only "put", "get", "del", "append", "resolve", "join", "leave", "remove". To start a new cluster that supports it, type: reset mode=raft',
    )
    expect(refused('lock printer', inDynamo)).toBe(
      'column 1: "lock" needs another mode (raft). To start a new cluster that supports it, type: reset mode=raft',
    )
    expect(refused('mul x 2', { mode: dynamo })).toBe('column 1: mul is not a command of dynamo')
    expect(refused('resolve cart union')).toBe(
      'column 1: "resolve" needs another mode (dynamo): the clients of raft mode support only "get", "put", "del", "cas", "add", "mul", "append", "lock", "renew", "unlock", "holder", "push", "take", "done", "queue", "join", "promote", "leave", "remove", "transfer". To start a new cluster that supports it, type: reset mode=dynamo',
    )
    expect(commandsOf(dynamo).map(({ name }) => name)).not.toContain('mul')
    expect(commandsOf(raft).map(({ name }) => name)).toContain('mul')
  })

  it('with log-based membership, seed= and via= are rejected, and a node may join as a learner', () => {
    expect(parsed('join n6 as=learner')).toMatchObject({ name: 'join', node: 'n6', standby: true })
    expect(parsed('join 6')).toMatchObject({ name: 'join', node: 'n6', standby: false })
    expect(refused('join n6 seed=n1')).toMatch(/^column 9: join has no option seed/)
    expect(refused('leave n2 via=n3')).toMatch(/^column 10: leave has no option via/)
    expect(refused('promote n2', inDynamo)).toMatch(/^column 1: "promote" needs another mode \(raft/)
    for (const name of ['join', 'leave', 'remove']) {
      const spec = commandsOf(raft).find((one) => one.name === name)
      for (const line of spec?.examples ?? []) expect(parsed(line).name).toBe(name)
      expect(helpFor(name, five)).toMatchObject({
        ok: true,
        lines: expect.arrayContaining([expect.stringContaining(spec?.usage[0] ?? '')]),
      })
    }
  })

  it.each(['ring', 'keyfor n1 n2 n3', 'merkle n1 n2'])('%s is attributed to the mode that provides it', (line) => {
    const [word] = line.split(' ')
    expect(refused(line)).toBe(
      `column 1: "${word}" needs another mode (dynamo). To start a new cluster that supports it, type: reset mode=dynamo`,
    )
    const help = helpFor(word ?? null, five)
    expect(help.ok && help.lines[0]).toBe(
      `"${word}" needs another mode (dynamo). To start a new cluster that supports it, type: reset mode=dynamo`,
    )
  })

  it('a node set takes all remaining words, or one word if another argument follows', () => {
    expect(parsed('merkle n1 n2,n3', inDynamo)).toMatchObject({ typed: { nodes: { A: { text: 'n1' }, B: { text: 'n2,n3' } } } })
    expect(parsed('keyfor n1 n2 n3', inDynamo)).toMatchObject({ typed: { nodes: { S: { text: 'n1 n2 n3' } } } })
    expect(refused('merkle n1', inDynamo)).toBe('column 10: a node or a set of nodes is missing here, for example n1 or replica(city,1)')
  })

  it("a load's mix uses only operations that the mode's clients support", () => {
    expect(parsed('load start', inDynamo)).toMatchObject({ change: { mix: { put: 40, get: 50 } } })
    expect(parsed('load start', five)).toMatchObject({ change: { mix: { put: 40, get: 50, cas: 10 } } })
    expect(parsed('load start mix=put:50,get:50,append:10 keys=10 clients=3', inDynamo)).toMatchObject({
      change: { mix: { put: 50, get: 50, append: 10 } },
    })
    expect(refused('load start mix=cas:10', inDynamo)).toBe('column 16: mix= takes put, get, del or append, not "cas"')
    expect(helpFor('load', inDynamo)).toMatchObject({ lines: expect.arrayContaining([expect.stringContaining('mix=put:40,get:50]')]) })
  })

  it('every full-screen help page is a help topic, and `help faults` lists the fault commands', () => {
    for (const name of ['start', 'keys', 'faults', 'signs', 'views']) expect(helpFor(name, five)).toMatchObject({ ok: true })
    const faults = helpFor('faults', five)
    const lines = faults.ok ? faults.lines.join('\n') : ''
    for (const word of ['kill S', 'partition', 'clock S', 'chaos start']) expect(lines).toContain(word)
  })

  it('a command that a mode declares as data gets parsing, help and completion', () => {
    expect(parsed('ring city', inDynamo)).toMatchObject({
      name: 'mode-command',
      word: 'ring',
      typed: { values: { K: 'city' } },
    })
    expect(parsed('ring', inDynamo)).toHaveProperty('typed', { values: {}, nodes: {} })
    expect(refused('settings x', inDynamo)).toMatch(/Usage: settings$/)
    expect(refused('ring a b', inDynamo)).toBe('column 8: "b" is one word too many. Usage: ring [K]')
    expect(refused('ring a depth=10', inDynamo)).toBe('column 8: ring has no option depth=')
    expect(helpTopics(inDynamo)).toContain('ring')
    expect(complete('ri', 2, inDynamo, names).candidates).toEqual(['ring'])
  })
})

describe('help', () => {
  it('begins with ten lines to type, and fits 80 columns', () => {
    const help = helpFor(null, five)
    if (!help.ok) throw new Error(help.message)
    const examples = help.lines.slice(0, help.lines.indexOf('')).map((line) => line.trim().split(/ {2,}/)[0] ?? '')
    expect(examples.filter((line) => parseLine(line, five).ok)).toHaveLength(10)
    expect(help.lines.filter(({ length }) => length > 80)).toEqual([])
  })

  it('names every command on one further screen', () => {
    const help = helpFor('all', five)
    if (!help.ok) throw new Error(help.message)
    expect(help.lines.length).toBeLessThanOrEqual(22)
    for (const { name } of commandsOf(raft)) expect(help.lines.join(' ')).toContain(name)
  })

  it('a UI term is explained individually and in the list; the mode adds its own terms', () => {
    const taught = [expect.stringMatching(/^ {2}for example: /), expect.stringMatching(/^ {2}a lesson that shows it: play election\//)]
    expect(helpFor('Terms', five)).toEqual({ ok: true, lines: [expect.stringMatching(/^term: a number that grows/), ...taught] })
    expect(helpFor('pre vote', five)).toMatchObject({ ok: true, lines: [expect.stringMatching(/^pre-vote: /), ...taught] })
    expect(helpFor('words', five)).toMatchObject({
      lines: expect.arrayContaining([expect.stringMatching(/^ +f +how many nodes may fail/)]),
    })
    expect(helpFor('term', inDynamo)).toEqual({ ok: true, lines: [expect.stringMatching(/^term: a number that grows/), ...taught] })
  })

  it('a checker is explained with its own help text', () => {
    const checkers = [{ name: 'linearizable', help: 'all answers fit one order' }]
    expect(helpFor('linearizable', { ...five, checkers })).toMatchObject({
      lines: expect.arrayContaining(['check linearizable looks for this: all answers fit one order']),
    })
    expect(helpFor('converged', inDynamo)).toEqual({ ok: true, lines: ['converged: all homes agree'] })
    expect(helpFor('expect', { ...five, checkers })).toMatchObject({
      lines: expect.arrayContaining([expect.stringMatching(/linearizable +all answers fit one order/)]),
    })
  })

  it.each(everyNth(10, helpTopics(five)).map((topic) => [topic]))('%s has help whose lines fit the width limit', (topic) => {
    const help = helpFor(topic, five)
    if (!help.ok) throw new Error(help.message)
    expect(help.lines.length).toBeGreaterThan(0)
    expect(help.lines.filter((line) => line.length > 140)).toEqual([])
  })

  it("lists the mode's settings and expect subjects, and marks live settings", () => {
    expect(helpFor('settings', five)).toMatchObject({
      lines: expect.arrayContaining([expect.stringMatching(/heartbeat=100ms.*can be set while running/)]),
    })
    expect(helpFor('expect', five)).toMatchObject({ lines: expect.arrayContaining([expect.stringContaining('uncommitted(S)')]) })
    expect(helpFor('clock and disk', five)).toMatchObject({ lines: expect.arrayContaining([expect.stringContaining('drift')]) })
  })

  it("has a topic for a setting's name", () => {
    expect(helpFor('batch-size', five)).toMatchObject({ lines: expect.arrayContaining([expect.stringContaining('batch-size=6kb')]) })
  })

  it('suggests the nearest topic for an unknown one', () => {
    expect(helpFor('netwrk', five)).toEqual({
      ok: false,
      message: 'no help on "netwrk". Type "help" to list the topics',
      nearest: 'network',
    })
    expect(helpFor('crash', five)).toMatchObject({ ok: false, nearest: 'kill' })
  })
})

describe('completion', () => {
  it.each([
    ['kill le', 5, ['leader']],
    ['put ci', 4, ['city']],
    ['put city Oslo ti', 14, ['timeout=']],
    ['put city Oslo as=', 17, ['c0', 'c2']],
    ['partition ha', 10, ['halves']],
    ['partition n1 | re', 15, ['rest']],
    ['let a = follower exc', 17, ['except']],
    ['chaos start faults=kill,o', 24, ['one-way']],
    ['at 3s kill fo', 11, ['follower', 'followers']],
    ['load se', 5, ['set']],
    ['load set ', 9, ['rate=', 'clients=']],
    ['at 3s ki', 6, ['kill']],
    ['expect ro', 7, ['role(']],
    ['expect role(le', 12, ['leader']],
    ['expect not de', 11, ['degraded']],
    ['expect leader = no', 16, ['none']],
    ['reset preset=pa', 13, ['paper']],
    ['set heart', 4, ['heartbeat=']],
    ['disk n1 fu', 8, ['full']],
    ['wake $', 5, ['$old']],
    ['run ', 4, ['labs/smoke.md']],
    ['await a', 6, ['all']],
    ['put x "le', 6, []],
    ['nonsense le', 9, []],
    ['every stop k', 11, []],
  ])('%s', (line, from, candidates) => {
    expect(complete(line, line.length, five, names)).toEqual({ from, to: line.length, candidates })
  })

  it('completes at the cursor, not at the end', () => {
    expect(complete('kill le n2', 7, five, names)).toEqual({ from: 5, to: 7, candidates: ['leader'] })
  })
})
