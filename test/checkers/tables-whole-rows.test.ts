/** Tests the `tables` checker on explicit histories, each with a final stored state that the test chooses. */

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { RowWriteHistory } from '../../src/models/tables/row-write-history.ts'
import type { RecordedOperation } from '../../src/protocol/mode-specific-store.ts'
import { repetitions } from '../depth.ts'
import { Groups } from '../modes/sharded/tables/in-memory-groups.ts'
import { TableHistory } from '../modes/sharded/tables/table-history.ts'

type Write = readonly [f: string, text: string, outcome: 'ok' | 'info' | 'fail']

const row = (fname: string, city: string): string => `1 ${fname} L ${city} N Normal null`
const ADA: Write = ['insert', row('Ada', 'Oslo'), 'ok']
const MIXED = /^invalid: users: row 1 is .*, a mix of different writes/

function holding(stored: string | null, cut = 'columns'): Groups {
  const groups = new Groups('users', cut)
  if (stored !== null) groups.run('insert', stored)
  return groups
}

function historyOf(writes: readonly Write[]): TableHistory {
  const history = new TableHistory()
  for (const [f, text, outcome] of writes) history.invoke(f, text)({ outcome })
  return history
}

test.each<[string, readonly Write[], string | null, RegExp]>([
  [
    'halves of two inserts',
    [
      ['insert', row('Ada', 'Oslo'), 'info'],
      ['insert', row('Bob', 'Rome'), 'info'],
    ],
    row('Ada', 'Rome'),
    MIXED,
  ],
  ['an unknown insert over an acknowledged one', [ADA, ['insert', row('Bob', 'Rome'), 'info']], row('Bob', 'Rome'), /^invalid/],
  ['half of an update', [ADA, ['update', '1 fname=Eve city=Rome', 'info']], row('Eve', 'Oslo'), MIXED],
  ['all of an unknown update', [ADA, ['update', '1 fname=Eve city=Rome', 'info']], row('Eve', 'Rome'), /^valid/],
  ['nothing of an unknown update', [ADA, ['update', '1 fname=Eve city=Rome', 'info']], row('Ada', 'Oslo'), /^valid/],
  ['an update that failed', [ADA, ['update', '1 city=Rome', 'fail']], row('Ada', 'Rome'), /has city=Rome, which is not/],
  ['a lost update', [ADA, ['update', '1 city=Rome', 'ok']], row('Ada', 'Oslo'), /has city=Oslo, which is not/],
  ['a lost update of a row from an earlier run', [['update', '1 city=Rome', 'ok']], row('Ada', 'Oslo'), /has city=Oslo/],
  ['an updated row from an earlier run', [['update', '1 city=Rome', 'ok']], row('Ada', 'Rome'), /^valid/],
  ['a lost row', [ADA], null, /was inserted, but is in no fragment/],
  ['no row after an unknown insert', [['insert', row('Ada', 'Oslo'), 'info']], null, /^valid/],
])('%s', (_, writes, stored, verdict) => {
  const history = historyOf(writes)
  history.invoke('table', '')(holding(stored).run('table'))
  expect(history.verdict()).toMatch(verdict)
})

test.each([
  ['show=city', 'show=city', /did not return the last written value of column city in row 1/],
  ['city=Rome show=fname', 'show=fname', /returned row 1, which does not match the query/],
])('a select %s with a wrong result is reported', (asked, answered, why) => {
  const history = historyOf([ADA])
  history.invoke('select', asked)(holding(row('Ada', 'Rome')).run('select', answered))
  history.invoke('table', '')(holding(row('Ada', 'Oslo')).run('table'))
  expect(history.verdict()).toMatch(why)
})

test('a row stored in the wrong fragment is reported', () => {
  const [history, groups] = [historyOf([]), holding(null, 'account')]
  groups.store('users@p48/1', 'account=Normal')
  history.invoke('table', '')(groups.run('table'))
  expect(history.verdict()).toBe('invalid: users: row 1 has account=Normal, but is stored in the wrong fragment, Premium')
})

test('a table scan concurrent with an update may see it half applied, and the verdict is unknown', () => {
  const history = historyOf([ADA])
  const answer = history.invoke('update', '1 fname=Eve city=Rome')
  history.invoke('table', '')(holding(row('Eve', 'Oslo')).run('table'))
  answer({ outcome: 'ok' })
  expect(history.verdict()).toMatch(/^unknown: users: the table was changed after the last read/)
})

interface Update {
  readonly operation: RecordedOperation
  readonly sets: ReadonlyMap<string, string>
}

/** Whether some order of the updates in `left` turns the row `now` into `wanted`. Tries every order. */
function canEndAs(now: ReadonlyMap<string, string>, left: readonly Update[], wanted: ReadonlyMap<string, string>): boolean {
  const acknowledged = left.filter(({ operation }) => operation.outcome === 'ok')
  if (acknowledged.length === 0 && [...wanted].every(([column, value]) => now.get(column) === value)) return true
  return left.some((next) => {
    const others = left.filter((one) => one !== next)
    return (
      acknowledged.every(({ operation }) => operation.end > next.operation.begin) &&
      canEndAs(new Map([...now, ...next.sets]), others, wanted)
    )
  })
}

test('the greedy search for an order agrees with exhaustive search', async () => {
  const value = fc.constantFrom('0', '1')
  const columns = { a: value, b: value, c: value }
  const update = fc.record({ begin: fc.nat(6), length: fc.nat(3), isKnown: fc.boolean(), sets: fc.record(columns, { requiredKeys: [] }) })
  const told = (f: string, begin: number, end: number): RecordedOperation => {
    return { f, key: 't', client: 'c1', value: '', outcome: Number.isFinite(end) ? 'ok' : 'info', facts: undefined, begin, end }
  }
  await fc.assert(
    fc.property(fc.array(update, { maxLength: 5, size: 'max' }), fc.record(columns), (drawn, last) => {
      const first = new Map(['a', 'b', 'c'].map((column) => [column, '0']))
      const updates = drawn.map(({ begin, length, isKnown, sets }): Update => {
        const end = isKnown ? begin + length + 0.5 : Number.POSITIVE_INFINITY
        return { operation: told('update', begin, end), sets: new Map(Object.entries(sets)) }
      })
      const written = new RowWriteHistory()
      for (const write of [{ operation: told('insert', -2, -1), sets: first }, ...updates]) written.add(write)
      const wanted = new Map(Object.entries(last))
      return written.canProduce(wanted, { begin: 20, end: 21 }) === canEndAs(first, updates, wanted)
    }),
    { numRuns: repetitions(300, 3_000) },
  )
})
