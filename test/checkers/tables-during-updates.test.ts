/** Tests what a `select` may show of a row while an update of it may be under way. */
import { expect, test } from 'vitest'
import { Groups } from '../modes/sharded/tables/in-memory-groups.ts'
import { TableHistory } from '../modes/sharded/tables/table-history.ts'

const ADA = '1 Ada L Oslo N Normal null'
const OLD = '1 fname=Ada city=Oslo'
const NEW = '1 fname=Eve city=Bern'
const MIXED = '1 fname=Eve city=Oslo'
const UPDATE = 'fname=Eve city=Bern'
const MOVE = `${UPDATE} account=Premium`

function verdictOf(cut: string, updates: readonly string[], rows: readonly string[], condition = 'country=N'): string {
  const [history, groups] = [new TableHistory(), new Groups('users', cut)]
  history.invoke('insert', ADA)(groups.run('insert', ADA))
  for (const update of updates) history.invoke('update', `1 ${update}`)({ outcome: 'info' })
  history.invoke('select', `${condition} show=fname,city`)({ outcome: 'ok', facts: { rows: rows.join('\n') } })
  history.invoke('table', '')(groups.run('table', ''))
  return history.verdict().split(':')[0]
}

test.each([
  ['the old row', 'account', UPDATE, [OLD], 'valid'],
  ['the new row', 'account', UPDATE, [NEW], 'valid'],
  ['no row', 'account', UPDATE, [], 'invalid'],
  ['both rows', 'account', UPDATE, [OLD, NEW], 'invalid'],
  ['a value that nobody wrote', 'account', UPDATE, ['1 fname=Ada city=Rome'], 'invalid'],
  ['half of the update within one fragment', 'account', UPDATE, [MIXED], 'invalid'],
  ['the update in one of its fragments', 'each-column', UPDATE, [MIXED], 'valid'],
  ['no row of a table that is split by columns', 'each-column', UPDATE, [], 'invalid'],
  ['no row during a move', 'account', MOVE, [], 'valid'],
  ['both rows during a move', 'account', MOVE, [OLD, NEW], 'valid'],
  ['a mixed copy during a move', 'account', MOVE, [OLD, MIXED], 'invalid'],
])('after a timed-out update, a select shows %s', (_, cut, update, rows, verdict) => {
  expect(verdictOf(cut, [update], rows)).toBe(verdict)
})

test('a select may omit a row that the update makes fail its condition', () => {
  expect(verdictOf('account', [UPDATE], [], 'city=Oslo')).toBe('valid')
  expect(verdictOf('account', [UPDATE], [NEW], 'city=Oslo')).toBe('invalid')
})

test('many timed-out updates do not make the check give up', () => {
  const updates = Array.from({ length: 100 }, (_, at) => `fname=F${at} lname=L${at} city=C${at}`)
  expect(verdictOf('account', updates, ['1 fname=F70 city=C70'])).toBe('valid')
  expect(verdictOf('account', updates, ['1 fname=F70 city=C71'])).toBe('invalid')
})
