/** Tests user-defined tables, from parsing the definition in the setting to storing rows in two groups. */

import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { parseTableDefinitions } from '../../../../src/models/tables/definition-parser.ts'
import { decodePrimaryKey, encodePrimaryKey } from '../../../../src/models/tables/primary-keys.ts'
import { buildTable, fragmentAccepts, type TableDefinition } from '../../../../src/models/tables/table-schema.ts'
import { sharded } from '../../../../src/modes/sharded/mode.ts'
import { PLACEMENTS } from '../../../../src/modes/sharded/shard-map/placement.ts'
import { repetitions } from '../../../depth.ts'
import { quickOr } from '../../../quick-tier.ts'
import { Groups } from './in-memory-groups.ts'

const ORDERS = 'orders: region number=number customer total=number, key region number, rows region: Europe "Middle East" | Asia'

describe('an invalid definition gets a one-sentence error', () => {
  test.each([
    ['orders', 'a table definition must begin with its name and a colon, like orders: id=number region city, rows region: Europe | Asia'],
    ['Orders: a b, columns', 'a table name must be in lower case, like orders, not Orders'],
    ['orders: id', 'orders: a table needs at least two columns'],
    ['orders: id id, columns', 'orders: the column id is defined twice'],
    ['orders: id=whole city, columns', 'orders: the type of the column id must be one of text, number, date, not whole'],
    ['orders: id show, columns', 'orders: a column cannot be called show, since commands have an option of that name'],
    [
      'orders: id city',
      'orders: the table must be split either by "rows" or by "columns". Give exactly one of them, like rows region: Europe | Asia',
    ],
    ['orders: id city, rows town: Oslo', 'orders: there is no column town'],
    [
      'orders: id city, rows city',
      'orders: after rows city, expected a colon and the values of that column, like rows region: Europe | Asia',
    ],
    [
      'orders: id city, rows city: Oslo | null',
      'orders: remove null from the values, because rows with null get their own fragment automatically',
    ],
    ['orders: id=number city, rows id: 1..9 | 5..', 'orders: id 1..9 and 5.. overlap, but each value may be listed only once'],
    ['orders: id=number city, rows id: 9..1', 'orders: 9..1 is an empty range: put the lower bound first'],
    ['orders: id=number city, rows id: few', 'orders: id is a number like 101 or -49.99 (up to 15 digits and 6 decimal places), not few'],
    ['orders: id city total, columns city', 'orders: no fragment has the column total. Add it to the list after "columns"'],
    [
      'orders: id city, columns id city',
      'orders: id is a key column, so every fragment has it automatically. Remove it from the list after "columns"',
    ],
    ['orders: id city, key id town, columns', 'orders: there is no column town'],
    ['orders: id city, cut columns', 'orders: after a comma, expected key, rows or columns, not cut'],
    ['orders: id city, columns; orders: id city, columns', 'the table orders is defined twice'],
    ['orders: id city, rows city: "Oslo', 'a quote is never closed'],
  ])('%s', (text, why) => {
    expect(parseTableDefinitions(text)).toBe(why)
  })
})

const NAMES = fc.uniqueArray(fc.stringMatching(/^[a-z][a-z0-9_]{0,6}$/), { minLength: 2, maxLength: 8 }).filter((names) => {
  return !names.some((name) => ['show', 'as', 'via', 'timeout'].includes(name))
})
const VALUES = fc.uniqueArray(
  fc.string({ unit: 'grapheme', minLength: 1, maxLength: 8 }).map((value) => value.normalize('NFC')),
  { minLength: 2, maxLength: 6 },
)

test('a table definition preserves arbitrary values when parsed', async () => {
  await fc.assert(
    fc.property(NAMES, VALUES, fc.nat(), (names, values, at) => {
      const column = names[at % names.length] ?? ''
      const text = `t: ${names.join(' ')}, rows ${column}: ${values.map((value) => JSON.stringify(value)).join(' | ')}`
      const [table] = parseTableDefinitions(text) as readonly TableDefinition[]
      expect(table).toMatchObject({ name: 't', key: [names[0]], told: text, cut: { by: 'rows', column } })
      const { fragments } = buildTable(table as TableDefinition, 64)
      // Exactly one fragment accepts each value. The same holds for null if the column is nullable.
      for (const value of [...values, ...(column === names[0] ? [] : [null])])
        expect(fragments.filter((fragment) => fragmentAccepts(fragment, 'text', value))).toHaveLength(1)
    }),
    { numRuns: quickOr(30, 200) },
  )
})

test('any input parses to a table or to a one-line error', async () => {
  const words = fc.constantFrom(
    't',
    'a',
    'b',
    'key',
    'rows',
    'hash',
    'columns',
    ':',
    ',',
    '|',
    ';',
    '=',
    '"',
    '\\',
    '..',
    '1..2',
    'number',
    'null',
    ' ',
    '\n',
  )
  await fc.assert(
    fc.property(
      fc.oneof(
        fc.string(),
        fc.array(words, { maxLength: 24 }).map((all) => all.join(' ')),
      ),
      (text) => {
        const read = parseTableDefinitions(text)
        if (typeof read === 'string') expect(read).toMatch(/^\S.{3,}$/su)
        else for (const table of read) expect(parseTableDefinitions(table.told)).toEqual([table])
      },
    ),
    { numRuns: repetitions(300, 1_000) },
  )
})

test('a primary key round-trips through its string encoding', async () => {
  await fc.assert(
    fc.property(fc.array(fc.string({ minLength: 1 }), { minLength: 1, maxLength: 4 }), (values) => {
      expect(decodePrimaryKey(encodePrimaryKey(values))).toEqual(values)
      expect(encodePrimaryKey(values)).not.toContain('/')
    }),
  )
})

describe('a table with a two-column primary key', () => {
  const filled = (): Groups => {
    const orders = new Groups('orders', ORDERS)
    expect(orders.say('insert', 'Europe 7 Ada 30')).toBe('ok, asked 1 of 2')
    expect(orders.say('insert', 'Asia 7 Bo 5')).toBe('ok, asked 1 of 2')
    expect(orders.say('insert', 'region="Middle East" number=12 customer=Cy')).toBe('ok, asked 1 of 2')
    orders.asked.length = 0
    return orders
  }

  test('fragmented by a key column, a single-row query goes to one group', () => {
    const orders = filled()
    expect(orders.say('select', 'region=Europe number=7 show=customer')).toBe('customer\nAda\nasked 1 of 2')
    expect(orders.say('select', 'number=7 show=region,customer')).toBe('region  customer\nAsia    Bo\nEurope  Ada\nasked 2 of 2')
    expect(orders.say('update', 'Europe 7 total=31')).toBe('ok, asked 1 of 2')
    expect(orders.say('select', 'region=Europe number=7 show=total')).toBe('total\n31\nasked 1 of 2')
    expect(orders.say('table')).toBe(
      'orders is split by region\nEurope "Middle East"  p16  g1  2 rows: Europe,7 "Middle East,12"\nAsia                  p48  g2  1 row: Asia,7\nasked 2 of 2',
    )
  })

  test('invalid statements are refused and change nothing', () => {
    const orders = filled()
    expect(orders.say('insert', 'Europe null Ada 30')).toBe(
      'fail no-key: a row of orders needs a value for its primary key: region and number',
    )
    expect(orders.say('insert', 'Europe 7 Eve 1')).toBe('fail exists: orders already has a row Europe,7, so nothing was inserted')
    expect(orders.say('insert', 'Africa 7 Ada 30')).toBe(
      'fail no-range: orders is split by the column region, but Africa is in none of its ranges: Europe "Middle East", Asia',
    )
    expect(orders.say('update', 'Europe total=3')).toBe('fail malformed: missing row key; usage: update orders Oslo 101 column=value')
    expect(orders.say('update', 'Europe 7 number=3')).toBe('fail malformed: number is in the primary key, so it cannot be updated')
    expect(orders.say('select', 'city=Oslo')).toBe(
      'fail malformed: orders has no column city; available columns: region, number, customer, total',
    )
    expect(orders.asked).toEqual(['g1 cas'])
  })

  test('with vertical fragments, each fragment holds the whole primary key', () => {
    const orders = new Groups('orders', 'orders: region number=number customer total=number, key region number, columns customer | total')
    expect(orders.say('insert', 'Europe 7 Ada 30')).toBe('ok, asked 2 of 2')
    expect(orders.say('select', 'total=30 show=region,number')).toBe('region  number\nEurope  7\nasked 1 of 2')
    expect(orders.say('select', 'region=Europe number=7')).toBe(
      'region  number  customer  total\nEurope  7       Ada       30\nasked 2 of 2',
    )
  })
})

test('a nonexistent day of the month is allowed as a range bound but not as a value', () => {
  const cars = new Groups('cars', 'cars: plate built=date, rows built: ..1999-02-31 | 1999-03-01..')
  expect(cars.say('insert', 'A1 1999-02-28')).toBe('ok, asked 1 of 2')
  expect(cars.say('insert', 'A2 1999-02-31')).toMatch(/^fail malformed/)
})

test('null gets its own fragment, and one fragment can hold several values', () => {
  const cars = new Groups('cars', 'cars: plate built=date, rows built: ..1999-12-31 | 2000-01-01..')
  expect(cars.say('insert', 'A1 1984-11-21')).toBe('ok, asked 1 of 2')
  expect(cars.say('insert', 'B2 null')).toBe('ok, asked 1 of 2')
  expect(cars.say('table').split('\n').slice(1, 4)).toEqual([
    '..1999-12-31  p16  g1  1 row: A1',
    '2000-01-01..  p48  g2  0 rows',
    'null          p63  g2  1 row: B2',
  ])
})

test('settings validation rejects invalid table definitions', () => {
  const why = (tables: string, placement = 'slots'): string | null | undefined => sharded.validateSettings?.({ tables, placement }, 6)
  expect(why('none')).toBe(null)
  expect(why(ORDERS)).toBe(null)
  expect(why('users: id city, columns')).toBe('tables: there is a table users already')
  expect(why(ORDERS, 'directory')).toMatch(/^tables: placement=directory puts each key in a shard of its own/)
  expect(why('t: id a=number, rows a: 1 | 2 | 3 | 4 | 5 | 6 | 7', 'hash-range')).toBe(
    'tables: t has too many fragments for placement=hash-range. Define fewer fragments',
  )
  for (const placement of PLACEMENTS.filter((one) => one !== 'directory' && one !== 'round-robin'))
    expect(why(ORDERS, placement)).toBe(null)
})

test('digits with a leading zero are a distinct text value, not a number', () => {
  const [table] = parseTableDefinitions('shops: id zip, rows zip: 007 | 8 | 1..6') as readonly TableDefinition[]
  const { fragments } = buildTable(table as TableDefinition, 64)
  const names = (value: string): readonly string[] => fragments.filter((one) => fragmentAccepts(one, 'text', value)).map(({ name }) => name)
  expect([names('007'), names('7'), names('8'), names('5')]).toEqual([['007'], [], ['8'], ['1..6']])
})
