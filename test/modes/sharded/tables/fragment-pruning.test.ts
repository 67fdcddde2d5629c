/** Tests which groups each query must contact, on the lecture's `users` table fragmented by account or by columns. */
import { describe, expect, test } from 'vitest'
import { usersCutBy } from './in-memory-groups.ts'

describe('fragmented by account', () => {
  test.each([
    ['user_id=101', ['g1', 'g2'], ['user_id fname lname city country account birthdate', '101 Remi Bask Tel Aviv Israel Normal null']],
    ['user_id=101 show=fname,lname', ['g1', 'g2'], ['fname lname', 'Remi Bask']],
    ['account=Premium show=user_id', ['g2'], ['user_id', '102', '103']],
    ['city="Tel Aviv" show=user_id,account', ['g1', 'g2'], ['user_id account', '101 Normal', '102 Premium']],
  ])('select users %s queries %s', (question, groups, rows) => {
    expectAsked('account', question, groups, rows)
  })
})

describe('fragmented by columns', () => {
  test.each([
    ['user_id=101', ['g1', 'g2'], ['user_id fname lname city country account birthdate', '101 Remi Bask Tel Aviv Israel Normal null']],
    ['user_id=101 show=fname,lname', ['g1'], ['fname lname', 'Remi Bask']],
    ['account=Premium show=fname,lname', ['g1', 'g2'], ['fname lname', 'Tala Murn', 'Lorcan Jessk']],
    ['city="Tel Aviv" show=user_id', ['g2'], ['user_id', '101', '102']],
    ['city="Tel Aviv" show=fname', ['g1', 'g2'], ['fname', 'Remi', 'Tala']],
  ])('select users %s queries %s', (question, groups, rows) => {
    expectAsked('columns', question, groups, rows)
  })
})

function expectAsked(cut: string, question: string, groups: readonly string[], rows: readonly string[]): void {
  const users = usersCutBy(cut)
  const lines = users.say('select', question).split('\n')
  expect([...new Set(users.asked.map((one) => one.split(' ')[0]))].sort()).toEqual(groups)
  expect(lines.map((line) => line.replace(/ +/g, ' '))).toEqual([...rows, `asked ${groups.length} of 2`])
}

test('an insert takes one write with horizontal fragments, and two with vertical fragments', () => {
  const [rows, columns] = [usersCutBy('account'), usersCutBy('columns')]
  const row = '105 Ann Lee Haifa Israel Normal null'
  expect([rows.say('insert', row), rows.asked]).toEqual(['ok, asked 1 of 2', ['g1 cas']])
  expect([columns.say('insert', row), columns.asked]).toEqual(['ok, asked 2 of 2', ['g1 cas', 'g2 cas']])
})

test('changing the fragmenting column moves the row: lock the old copy, write the new one, delete the old', () => {
  const [rows, columns] = [usersCutBy('account'), usersCutBy('columns')]
  expect(rows.say('update', '101 account=Premium')).toBe('ok, moved to g2, asked 2 of 2')
  expect(rows.asked.filter((one) => one.endsWith('cas'))).toEqual(['g1 cas', 'g2 cas', 'g1 cas'])
  expect(rows.say('table').split('\n').slice(1, 3)).toEqual(['Normal   p16  g1  1 row: 104', 'Premium  p48  g2  3 rows: 101 102 103'])
  expect([columns.say('update', '101 account=Premium'), columns.asked]).toEqual(['ok, asked 1 of 2', ['g2 get', 'g2 cas']])
})

test('a fragment that exceeds the reply size limit is not reported as unresponsive', () => {
  const users = usersCutBy('account')
  for (let id = 1_000; id < 1_700; id++) users.run('insert', `${id} ${'x'.repeat(100)} Lee Haifa Israel Normal null`)
  const why = 'unknown partial: the rows of one fragment exceed the limit of 64 kB for one answer, so the result is incomplete; '
  expect(users.say('select', 'fname=Tala show=user_id')).toBe(`${why}rows received: 102 (asked 2 of 2)`)
  expect(users.say('table')).toContain(`${why}Normal p16 g1 too many rows; Premium p48 g2 2 rows: 102 103`)
  expect(users.say('select', 'user_id=101 show=fname')).toBe('fname\nRemi\nasked 2 of 2')
})
