/** Tests decimal numbers, hashed tables, and selects of ranges. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { complete } from '../../../../src/language/tab-completion.ts'
import { parseTableDefinitions } from '../../../../src/models/tables/definition-parser.ts'
import { parseFragmentScan } from '../../../../src/models/tables/table-row.ts'
import { sharded } from '../../../../src/modes/sharded/mode.ts'
import { quickOr } from '../../../quick-tier.ts'
import { Groups } from './in-memory-groups.ts'

const RANGED = 'rows price: -10..49.99 | 50..'
const HASHED = 'rows hash price: 2'
const definition = (cut: string): string => `t: id price=number, ${cut}`

function filled(cut: string, rows = ['a -2.5', 'b 10.0', 'c 49.99', 'd 50', 'e 101', 'f null']): Groups {
  const groups = new Groups('t', definition(cut))
  for (const row of rows) expect(groups.run('insert', row).outcome).toBe('ok')
  groups.asked.length = 0
  return groups
}

function keysOf(groups: Groups, query: string): string {
  const { outcome, facts } = groups.run('select', query)
  expect(outcome).toBe('ok')
  return [...parseFragmentScan(String(facts?.rows)).keys()].join(' ')
}

test.each([
  [RANGED, 'price=0..49.99', 'b c', 'p16'],
  [RANGED, 'price<50', 'a b c', 'p16'],
  [RANGED, 'price<=50.0', 'a b c d', 'p16 p48'],
  [RANGED, 'price>49.99', 'd e', 'p48'],
  [RANGED, 'price=-3..-2', 'a', 'p16'],
  [RANGED, 'price=..', 'a b c d e', 'p16 p48'],
  [RANGED, 'price=49.991..49.999', '', ''],
  [RANGED, 'price>20 price<10', '', ''],
  [RANGED, 'price=null', 'f', 'p63'],
  [RANGED, 'id>="d d" id<f', 'e', 'p16 p48 p63'],
  [HASHED, 'price=10.00', 'b', 'p16'],
  [HASHED, 'price=0..49.99', 'b c', 'p16 p48'],
  [HASHED, 'price=null', 'f', 'p63'],
])('with %s, select %s finds "%s" in the shards "%s"', (cut, query, keys, shards) => {
  const groups = filled(cut)
  const { value, note } = groups.run('select', query)
  const named = `${value} ${note}`.match(/p\d+/g) ?? []
  expect([named.join(' '), groups.asked.length]).toEqual([shards, named.length])
  expect(keysOf(groups, query)).toBe(keys)
})

test('every fragmentation answers a range as a filter of all rows does', async () => {
  const price = fc.integer({ min: -12, max: 12 }).map((quarters) => quarters / 4)
  const cut = fc.constantFrom('rows price: ..-1.25 2.. | -1..0.5 | 0.75..1.75', HASHED, 'rows hash id', 'columns')
  await fc.assert(
    fc.property(cut, fc.array(fc.option(price)), price, price, (chosen, prices, low, high) => {
      const groups = filled(
        chosen,
        prices.map((_, id) => `${id} 0`),
      )
      for (const [id, value] of prices.entries()) groups.run('update', `${id} price=${value?.toFixed(3) ?? null}`)
      const filtered = (matches: (value: number) => boolean): string =>
        prices.flatMap((value, id) => (value !== null && matches(value) ? [id] : [])).join(' ')
      expect(keysOf(groups, `price>${low} price<=${high}`)).toBe(filtered((value) => value > low && value <= high))
      expect(keysOf(groups, `price=${low}.. price<${high}`)).toBe(filtered((value) => value >= low && value < high))
      expect(keysOf(groups, `price=${low.toFixed(2)}`)).toBe(filtered((value) => value === low))
    }),
    { numRuns: quickOr(20, 100) },
  )
})

test('any condition is answered or refused as malformed', async () => {
  const groups = filled(RANGED)
  const pieces = fc.array(fc.constantFrom('price', 'price=', 'id<', '>', '=', '..', '.', '-', '5', '"', ' ', 'null'))
  await fc.assert(fc.property(pieces, (all) => [undefined, 'malformed'].includes(groups.run('select', all.join('')).code)))
})

test.each([
  'price=9..1',
  'price=1...5',
  'price=1..null',
  'price<null',
  'price<',
  'price< show=id',
  'price < 5',
  'id<>a',
  'cost<5',
  'price>1e3',
])('select %s is malformed', (query) => expect(filled(RANGED).run('select', query).code).toBe('malformed'))

test.each([
  'price: 0..10 | 10.0..',
  'price: -1..-2',
  'hash',
  'hash cost',
  'hash id: 0',
  'hash id: 99999999999',
  'hash id 2',
  'hash id: 1 | 2',
])('rows %s is refused', (rows) => expect(parseTableDefinitions(definition(`rows ${rows}`))).toBeTypeOf('string'))

test('a value in a gap is refused', () => {
  expect([filled(RANGED).run('insert', 'g 49.995').code, filled(RANGED).run('update', 'a price=-11').code]).toEqual([
    'no-range',
    'no-range',
  ])
})

test('a numeric key has one spelling, and sorts by value', () => {
  const groups = filled(`key price, ${HASHED}`, ['a 10', 'b 9.5', 'c -0.0', 'd -1', 'e -2'])
  expect(groups.run('insert', 'f 10.0').code).toBe('exists')
  expect(keysOf(groups, '')).toBe('-2 -1 0 9.5 10')
})

test('a text is placed by its CRC-32, on which stored rows depend', () => {
  expect(filled('rows hash id: 64', ['a 1']).run('table').facts?.[`rows${0xe8b7be43 % 64}`]).toBe('a price=1')
})

test('a text may contain two dots, and a column may be called hash', () => {
  expect(keysOf(filled(RANGED, ['a..c 1', 'b 2']), 'id=a..c')).toBe('a..c')
  expect(filled(RANGED).run('select', 'id=a..c').note).toContain('id>=a id<=c')
  expect(parseTableDefinitions('t: id hash, rows hash: 3')).toMatchObject([{ cut: { column: 'hash', pieces: [{ name: '3' }] } }])
})

test('Tab offers tables and their columns', () => {
  const names = { nodes: [], keys: ['x'], clients: [], settings: { tables: definition(HASHED) } }
  const offered = (line: string): readonly string[] => complete(line, line.length, { mode: sharded }, names).candidates
  expect(['table ', 'update t a p', 'select t price<5 s'].map(offered)).toEqual([['users', 'artists', 't'], ['price='], ['show=']])
})

test.each(['price=4..4', 'price>=4.0 price<=4'])('on a hashed table, %s asks the one fragment that price=4 asks', (range) => {
  const table = filled(HASHED, ['a 4', 'b 5'])
  expect(table.run('select', range)).toEqual(table.run('select', 'price=4'))
})
