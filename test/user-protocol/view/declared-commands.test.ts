/** Tests the commands, options and settings that a protocol declares, without starting processes. */
import * as fc from 'fast-check'
import { type Definition, protocol } from 'splitbrain/protocol'
import { expect, test } from 'vitest'
import tally from '../../../examples/tally.ts'
import { parseLine } from '../../../src/language/parser/command-parser.ts'
import { completeSettings } from '../../../src/language/setting-parser.ts'
import { complete } from '../../../src/language/tab-completion.ts'
import type { MachineMode } from '../../../src/protocol/machine-mode.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import { toMode } from '../../../src/user-protocol/mode.ts'
import { toProgram } from '../../../src/user-protocol/resolved-definition.ts'

const p = protocol()
const server = p.role({}, { request: (me, op) => me.ok(op) })
const modeOf = (definition: Partial<Definition>): MachineMode =>
  toMode(toProgram(p.define({ roles: { n: server }, ...definition }), 'mine'))
const tallyMode = toMode(toProgram(tally, 'tally'))
const parse = (line: string, mode = tallyMode): unknown => {
  const parsed = parseLine(line, { mode })
  return parsed.ok ? parsed.command : parsed.error.message
}

test('any list of numbers and options parses back to the same values', async () => {
  const lines = fc.tuple(fc.array(fc.integer(), { minLength: 1 }), fc.integer({ min: 1, max: 99 }), fc.boolean())
  const property = fc.property(lines, ([amounts, times, dry]) => {
    expect(parse(`count ${amounts.join(' ')} times=${times}${dry ? ' dry' : ''}`)).toMatchObject({
      typed: { values: { amounts, times, dry } },
    })
  })
  await fc.assert(property, { numRuns: 30 })
})

test.each([
  ['count', 'AMOUNTS is missing'],
  ['count 1 x', 'is a number, not "x"'],
  ['count 1 times=0', 'at least 1'],
  ['count 1 times=1.5', 'a whole number'],
  ['count 1 time=2', 'no option time='],
  ['clear', 'a node is missing'],
  ['lie n1 inflate=x', 'inflate takes a whole number'],
  ['tallies n1 n2', 'one word too many'],
  ['lie n1', 'inflate is missing'],
  ['lie n1 inflat', 'lie takes inflate'],
  ['lie n1 deflate=1', 'the kind of lie must be inflate'],
  ['lie n1 inflate inflate=2', 'name only one kind of lie'],
])('"%s" is rejected with a reason', (line, reason) => expect(parse(line)).toContain(reason))

test('completion offers commands, processes, flags and lies', () => {
  const names = { nodes: ['n1'], keys: [], clients: [] }
  const offered = (line: string): readonly string[] => complete(line, line.length, { mode: tallyMode }, names).candidates
  expect(['tal', 'clear n1', 'count 1 d', 'lie n1 inf'].map(offered)).toEqual([['tallies'], [], ['dry'], ['inflate']])
  expect(offered('clear ')).toContain('n1')
})

test('an append with its own arguments replaces the built-in one, and a workload gets its defaults', () => {
  const mode = modeOf({
    operations: { append: { args: { file: 'text', 'at?': 'number' }, options: { raw: false }, timeoutMs: 9_000 } },
    workload: () => ({ f: 'append', args: { file: 'log' }, via: 'n2' }),
  })
  expect(parse('append log raw', mode)).toMatchObject({ name: 'mode-data', value: '{"file":"log","raw":true}' })
  expect(mode.checks).toEqual([])
  const request = mode.load?.nextRequest?.({
    f: 'append',
    key: '',
    client: 'l1',
    unique: 'u',
    random: seededRandom('1'),
    nodes: ['n1', 'n2'],
  })
  expect(request).toEqual({ f: 'append', key: '', value: '{"file":"log","raw":false}', via: 'n2', timeoutMs: 9_000 })
})

test('clashing names are refused, and lie is free in a protocol without lies', () => {
  const query = { run: () => [] }
  expect(() => modeOf({ queries: { status: query } })).toThrow(/same name as a built-in command/)
  expect(() => modeOf({ queries: { get: query } })).toThrow(/name of the operation "get"/)
  expect(() => modeOf({ operations: { read: { options: { via: 1 } } } })).toThrow(/option "via"/)
  expect(() => modeOf({ operations: ['lie'], lies: { mute: 'is silent' } })).toThrow(/same name as a built-in command/)
  const mode = modeOf({ operations: ['lie', 'join'], queries: { ring: query } })
  expect(['lie', 'join', 'ring'].map((line) => parse(line, mode))).toMatchObject([{ word: 'lie' }, { word: 'join' }, { word: 'ring' }])
})

test('a duration setting reaches validate in milliseconds, and a fixed setting is not live', () => {
  const mode = modeOf({
    settings: { lease: { default: 500, kind: 'duration', fixed: true } },
    validate: (nodes, { lease }) => `${nodes} nodes, ${lease}`,
  })
  const settings = completeSettings(mode, [{ name: 'lease', value: '2s' }])
  expect(settings.ok && mode.validateSettings?.(settings.value, 3)).toBe('3 nodes, 2000')
  expect(mode.settings).toMatchObject([{ live: false }])
})

test('describe words an event or hides it', () => {
  const mode = modeOf({ describe: ({ type, from }) => (type === 'won' ? `${from} has won` : null) })
  expect(['won', 'lost'].map((type) => mode.display?.describeEvent('n1', { type, from: 'n1' }))).toEqual(['n1 has won', null])
})
