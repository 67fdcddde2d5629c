/** Tests what a user's protocol adds to the live lab, without starting processes. */

import * as fc from 'fast-check'
import { type Definition, protocol } from 'splitbrain/protocol'
import { describe, expect, test } from 'vitest'
import { COMMANDS, commandsOf, isOperation } from '../../../src/language/commands/command-table.ts'
import { parseLine } from '../../../src/language/parser/command-parser.ts'
import { completeSettings, generalSettings } from '../../../src/language/setting-parser.ts'
import type { MachineMode } from '../../../src/protocol/machine-mode.ts'
import type { ClusterInspector, NodeView } from '../../../src/protocol/mode.ts'
import { ownChecksOf } from '../../../src/protocol/mode-checks.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import { toMode } from '../../../src/user-protocol/mode.ts'
import { RESERVED_COMMANDS, RESERVED_SETTINGS } from '../../../src/user-protocol/reserved-names.ts'
import { toProgram } from '../../../src/user-protocol/resolved-definition.ts'
import { rowOf } from '../../../src/user-protocol/view/row.ts'
import { RunMemory } from '../../../src/user-protocol/view/run-memory.ts'
import { inspectorOf } from '../../modes/status-inspector.ts'
import chain from './chain.protocol.ts'

const p = protocol()
const counter = p.role({ disk: { count: 0 } }, { request: (me, op) => me.ok(op) })
const modeOf = (definition: Partial<Definition>): MachineMode =>
  toMode(toProgram(p.define({ roles: { n: counter }, ...definition }), 'mine'))
const mode = toMode(toProgram(chain, 'chain'))
const parse = (line: string) => parseLine(line, { mode })

describe('rows', () => {
  test('the default row summarizes disk and memory in bounded size', () => {
    const big = Object.fromEntries(Array.from({ length: 5_000 }, (_, at) => [`k${at}`, 'x']))
    const process = { id: 'n1', disk: { log: [1, 2, 3], small: { a: '1' }, big }, memory: { text: 'x'.repeat(9_999), on: true } }
    expect(rowOf(counter, process as never)).toEqual({
      log: 3,
      small: '{a:1}',
      big: '{5000 keys}',
      text: `${'x'.repeat(199)}…`,
      on: 'true',
    })
  })

  test('a row that throws shows its error', () => {
    const role = p.role({}, { row: () => JSON.parse('{') })
    expect(rowOf(role, { id: 'n1', disk: {}, memory: {} }).error).toMatch(/^row: /)
  })

  test('the leader is the live claimant with the highest term; a protocol without leaders reports none missing', () => {
    const view = (id: string, role: string, term: number): NodeView => ({
      id,
      state: 'live',
      status: { row: { role, term } },
      statusAgeMs: 0,
    })
    const nodes = [view('n1', 'leader', 1), view('n2', 'leader', 2), { ...view('n3', 'leader', 3), state: 'dead' as const }]
    expect(mode.health.summarize(nodes)).toMatchObject({ leader: 'n2', term: 2 })
    expect(mode.health.summarize([view('n1', 'head', 1)]).facts).toEqual([{ name: 'up', value: '1 of 1' }])
  })
})

describe('the language', () => {
  const unreserved = COMMANDS.filter(({ name }) => !isOperation(name) && !RESERVED_COMMANDS.includes(name))
  test.each(unreserved)('a protocol keeps its own $name, and the built-in one gets a prefix', ({ name, examples }) => {
    const own = modeOf({ operations: [name] })
    expect(commandsOf(own).filter((command) => command.name === name)).toHaveLength(1)
    expect(parseLine(name, { mode: own })).toMatchObject({ command: { name: 'mode-data', word: name } })
    expect(parseLine(`lab-${examples[0]}`, { mode: own })).toMatchObject({ command: { name } })
  })

  test('reserved names of commands and settings are refused', () => {
    const unreserved = (of) => generalSettings(of).flatMap(({ name }) => (RESERVED_SETTINGS.includes(name) ? [] : name))
    // A protocol's own setting replaces these.
    expect([unreserved(mode), unreserved(modeOf({ settings: { capacity: 3 } }))]).toEqual([['capacity', 'queue-limit'], []])
    expect(() => modeOf({ operations: ['kill'] })).toThrow(/"kill" has the same name as a built-in command/)
    expect(() => modeOf({ settings: { seed: 1 } })).toThrow(/"seed"/)
    expect(() => modeOf({ settings: { beatMs: 1, 'beat-ms': 2 } })).toThrow(/both become the flag --beat-ms/)
  })

  test('settings are validated by type, and the node count against the roles', () => {
    const given = (value: string) => completeSettings(mode, [{ name: 'step-size', value }])
    expect(given('0.50')).toMatchObject({ ok: true })
    for (const bad of ['-1', '', '0x10', '1e999', 'many']) expect(given(bad), bad).toMatchObject({ ok: false })
    expect([3, 4, 5].map((nodes) => mode.validateSettings?.({}, nodes))).toEqual([
      expect.stringContaining('at least 4 nodes'),
      null,
      expect.stringContaining('has 4 servers, not 5'),
    ])
  })

  test('typed arguments arrive unchanged, and other text is refused without an exception', async () => {
    const arrives = fc.property(fc.double({ noNaN: true, noDefaultInfinity: true }), fc.array(fc.integer()), (amount, note) => {
      expect(parse(`push ${amount} ${JSON.stringify(note)}`)).toMatchObject({ command: { value: JSON.stringify({ amount, note }) } })
    })
    await fc.assert(arrives, { numRuns: 50 })
    await fc.assert(
      fc.property(fc.string(), (text) => typeof parse(`push ${text}`).ok === 'boolean'),
      { numRuns: 100 },
    )
    for (const bad of ['push', 'push x 1', 'push 1 {a', 'push 1 [1e999]', 'read 1']) expect(parse(bad).ok, bad).toBe(false)
  })

  test('the banner suggests only commands that the protocol has', () => {
    const variants = [['add'], ['get'], { transfer: { args: { key: 'text', n: 'number', more: 'json' } } }, ['join', 'mul']] as const
    for (const each of variants.map((operations) => modeOf({ operations })))
      for (const line of each.display?.banner?.tries ?? ['?']) expect(parseLine(line, { mode: each }).ok, line).toBe(true)
  })

  test('a load follows the workload, and refuses options that would not apply', () => {
    const own = modeOf({ workload: ({ unique }) => ({ f: 'put', key: 'only', value: unique }) })
    const context = { f: 'get', key: 'k1', client: 'l1', unique: 'u', random: seededRandom('1'), nodes: ['n1'] }
    expect(own.load?.nextRequest?.(context)).toEqual({ f: 'put', key: 'only', value: 'u' })
    expect(parseLine('load start keys=3', { mode: own }).ok).toBe(false)
  })
})

test('a history rule sees arguments and results, and can fail', async () => {
  const read = (result: string) =>
    ({ request: { f: 'read', key: '', value: null }, client: 'c0', outcome: 'ok', result, begin: 0, end: 1 }) as const
  const judge = (result: string) =>
    ownChecksOf(mode)
      .find(({ name }) => name === 'history')
      ?.safety?.(inspectorOf([]), async () => [read(result)])
  expect(await judge('5')).toMatchObject({ holds: true })
  expect(await judge('2000000')).toMatchObject({ holds: false, why: expect.stringContaining('totals stay small') })
})

describe('live invariants', () => {
  async function verdicts({ isMoving = false, isDown = false, hasAllEvents = true }): Promise<readonly (boolean | null)[]> {
    const watch = modeOf({
      always: { zero: (world) => world.all(counter).every(({ disk }) => disk.count === 0), seen: (world) => world.events('x').length > 0 },
    }).observers?.createInvariantWatch?.({})
    const json = JSON.stringify({ disk: { count: 1 }, memory: {} })
    const observer = new RunMemory({ hasRules: true })
    if (!hasAllEvents) observer.onEvent({ id: 'n1', incarnation: 1, atMs: 0 }, { type: 'events-lost', count: 1 })
    let step = 0
    const nodes = ['n1', 'n2'].map((id): NodeView => ({ id, state: 'live', status: null, statusAgeMs: 0 }))
    const cluster: ClusterInspector = {
      nodes: () => nodes,
      refresh: async () => nodes,
      settings: {},
      observer,
      inspect: async (id) => (isDown && id === 'n2' ? null : { version: `1.${isMoving ? step++ : 0}`, json }),
    }
    await watch?.poll?.(cluster)
    return watch?.rows().map(({ holds }) => holds) ?? []
  }

  test('a violation in a consistent snapshot is reported', async () => expect(await verdicts({})).toEqual([false, false]))

  test('inconsistent snapshots, a missing process and lost events cause no false violation', async () => {
    expect(await verdicts({ isMoving: true })).toEqual([null, null])
    expect(await verdicts({ isDown: true })).toEqual([null, null])
    expect(await verdicts({ hasAllEvents: false })).toEqual([false, null])
  })
})
