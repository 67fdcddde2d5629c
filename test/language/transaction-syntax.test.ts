import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { checkCatalog } from '../../src/checkers/catalog.ts'
import { commandsOf } from '../../src/language/commands/command-table.ts'
import type { LanguageContext } from '../../src/language/parse-context.ts'
import { parseLine } from '../../src/language/parser/command-parser.ts'
import { complete } from '../../src/language/tab-completion.ts'
import { findModeEntry } from '../../src/modes/mode-table.ts'
import { postgres } from '../../src/modes/postgres/mode.ts'
import { sharded } from '../../src/modes/sharded/mode.ts'
import type { Mode } from '../../src/protocol/mode.ts'
import { raft } from './mode-syntax-fixtures.ts'

const contextOf = (mode: Mode): LanguageContext => ({
  mode,
  modes: [raft, sharded, postgres],
  variables: ['t'],
  checkers: [...checkCatalog.values()],
})

/** Returns the parsed command, or the error message. */
function parse(line: string, mode: Mode = sharded): unknown {
  const result = parseLine(line, contextOf(mode))
  return result.ok ? result.command : result.error.message
}

test.each([
  ['begin read-only isolation=strict as=c1', { word: 'begin', options: { as: 'c1', own: { 'read-only': 'on', isolation: 'strict' } } }],
  ['commit stop=decided &', { word: 'commit', options: { own: { stop: 'decided' } }, background: true }],
  ['pay alice bob 10', { word: 'pay', data: { from: 'alice', to: 'bob', amount: 10 } }],
  ['total a "b c"', { word: 'total', data: { keys: ['a', 'b c'] } }],
  ['check snapshot', { checker: 'snapshot-isolation' }],
  ['expect strict', { expectation: { claim: { statement: { checker: 'strict-serializable' } } } }],
  ['get a at=$t', { name: 'get', options: { own: { at: '$t' } } }],
  ['let u = timestamp(c1)', { value: { fact: { kind: 'timestamp', client: 'c1' } } }],
  ['load start mix=pay isolation=snapshot', { change: { mix: { pay: 1 }, transactions: { isolation: 'snapshot' } } }],
])('%s parses', (line, command) => expect(parse(line)).toMatchObject(command))

test.each([
  ['pay a a 1', sharded, 'two different keys'],
  ['pay a b 0', sharded, 'whole number of at least 1'],
  ['pay a b 1.5', sharded, 'not a whole number'],
  ['pay a b -5', sharded, 'too small; write a whole number of at least 1'],
  ['pay a b 99999999999999999999', sharded, 'too large'],
  ['pay alice bob', postgres, 'the amount is missing'],
  ['isolate c1', sharded, 'partition c1 | rest'],
  ['set isolation=snapshot', raft, '"set isolation" needs another mode (sharded, postgres)'],
  ['load start mix=pay', raft, '"mix=pay" needs another mode (sharded, postgres)'],
  ['load start isolation=snapshot', raft, '"isolation=" needs another mode (sharded, postgres)'],
  ['total a b a', sharded, 'the key "a" is given twice'],
  ['txn w 1', sharded, 'takes r or append'],
  ['get a at=noon', sharded, 'must be a timestamp'],
  ['get a at=$u', sharded, 'there is no variable $u'],
  ['load start isolation=snapshot', sharded, 'needs transactions'],
  ['load start mix=pay keys=101', sharded, 'keys= must be 2 to 100'],
  ['load start mix=txn hot=50%', sharded, 'hot= cannot be used with mix=txn'],
  ['begin isolation=strict', postgres, 'strict does not work here: '],
  ['commit stop=prepared', postgres, 'stop= does not work here: '],
  ['go', postgres, 'go does not work here: '],
  ['get a at=5', postgres, 'at= does not work here: '],
  ['pay alice checking bob 8 isolation=snapshot', postgres, 'has no option isolation='],
  ['begin', raft, '"begin" needs another mode (sharded, postgres)'],
  ['get a at=5', raft, '"at=" needs another mode (sharded).'],
])('%s is rejected with the reason', (line, mode, why) => expect(parse(line, mode)).toContain(why))

test('postgres mode tells its two forms of pay apart by their arguments', () => {
  expect(parse('pay alice checking bob 8', postgres)).toMatchObject({ name: 'mode-data', word: 'pay' })
  expect(parse('pay alice bob 8', postgres)).toMatchObject({ name: 'transaction', word: 'pay' })
  expect(parse('pay alice checking bob', postgres)).toContain('AMOUNT is missing')
})

test("a protocol's own command may have the name of a transaction command", () => {
  const mode: Mode = {
    ...raft,
    commands: [{ kind: 'operation', args: { K: 'key' }, name: 'commit', usage: ['commit K'], help: '', examples: [] }],
  }
  expect(parse('commit x', mode)).toMatchObject({ name: 'mode-data', word: 'commit' })
})

test('the examples in the help of the transaction commands parse', () => {
  for (const mode of [sharded, postgres]) {
    const commands = commandsOf(mode).filter(({ group, name }) => group === 'transactions' || name === 'load' || name === 'pay')
    for (const line of commands.flatMap(({ examples }) => examples)) expect(parse(line, mode), line).toBeTypeOf('object')
  }
})

test('completion offers the levels of the mode, further keys of total, and variables for at=', () => {
  const names = { nodes: [], clients: [], keys: ['alice', 'bob'], variables: ['t'] }
  const offered = (line: string, mode: Mode): readonly string[] => complete(line, line.length, contextOf(mode), names).candidates
  expect(offered('begin isolation=s', sharded)).toEqual(['snapshot', 'serializable', 'strict'])
  expect(offered('begin isolation=s', postgres)).toEqual(['snapshot', 'serializable'])
  expect(offered('total alice b', sharded)).toEqual(['bob'])
  expect(offered('get alice at=', sharded)).toEqual(['$t'])
})

test('any list of steps parses to the same steps', async () => {
  const step = fc.oneof(fc.tuple(fc.constant('r'), fc.nat(), fc.constant(null)), fc.tuple(fc.constant('append'), fc.nat(), fc.nat()))
  await fc.assert(
    fc.property(fc.array(step, { minLength: 1 }), (data) => {
      expect(parse(`txn ${data.flat().join(' ')}`)).toMatchObject({ data })
    }),
    { numRuns: 50 },
  )
})

test('a hint names postgres mode for its transaction commands before that mode is loaded', () => {
  const names = commandsOf(postgres).map(({ name }) => name)
  expect(names).toEqual(expect.arrayContaining([...(findModeEntry('postgres')?.sharedCommands ?? [])]))
  expect(parseLine('begin', { mode: raft, modes: [raft, sharded] })).toMatchObject({
    error: { message: expect.stringContaining('sharded, postgres') },
  })
})
