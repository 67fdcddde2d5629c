/** Unit tests for table statements: the rules for values, writes and repairs. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { parseTableDefinitions } from '../../../../src/models/tables/definition-parser.ts'
import { encodePrimaryKey, normalizePrimaryKey } from '../../../../src/models/tables/primary-keys.ts'
import { COLUMN_TYPES } from '../../../../src/models/tables/table-schema.ts'
import { encodeNextVersion, parseRowRecord } from '../../../../src/modes/sharded/tables/rows/row-record.ts'
import type { FragmentRequest, StatementResult } from '../../../../src/modes/sharded/tables/statements/statement-steps.ts'
import { Groups, usersCutBy } from './in-memory-groups.ts'

const [COMPOSED, DECOMPOSED] = ['Zo\u00eb', 'Zoe\u0308']
const TIMEOUT: StatementResult = { outcome: 'info', code: 'timeout' }

function shown(groups: Groups, question: string): readonly string[] {
  return groups.say('select', question).replace(/ +/g, ' ').split('\n').slice(1, -1)
}

describe('values', () => {
  test('only real calendar dates are accepted', () => {
    const two = (number: number): string => String(number).padStart(2, '0')
    for (const year of [1900, 2000, 2023, 2024])
      for (let month = 0; month <= 13; month++)
        for (let day = 0; day <= 32; day++) {
          const text = `${year}-${two(month)}-${two(day)}`
          expect(COLUMN_TYPES.date.accepts(text), text).toBe(new Date(Date.UTC(year, month - 1, day)).toISOString().startsWith(text))
        }
  })

  test.each([
    ['insert', '105 Ann Lee Haifa Israel Normal 2023-02-30'],
    ['insert', '007 Ann Lee Haifa Israel Normal null'],
    ['insert', '1234567890123456 Ann Lee Haifa Israel Normal null'],
    ['insert', '105 Ann Lee Haifa Israel Normal'],
    ['insert', 'user_id=105 city=Oslo city=Rome'],
    ['insert', '105 fname=Ann'],
    ['update', '101 birthdate=2023-04-31'],
    ['update', '101 city=Oslo city=Rome'],
    ['update', '101 town=Oslo'],
    ['update', '1e2 city=Oslo'],
    ['select', 'birthdate=2023-02-29'],
    ['select', 'show=town'],
  ] as const)('%s %s is malformed, and no group is queried', (f, text) => {
    const users = usersCutBy('account')
    expect([users.run(f, text).code, users.asked]).toEqual(['malformed', []])
  })

  test('a date range bound must be in date format', () => {
    expect(parseTableDefinitions('t: id day=date, rows day: ..2023-13-01')).toBe('t: day is a date like 1984-11-21, not 2023-13-01')
  })

  test.each([
    ['100', '100 to 102'],
    ['102', '100 to 102'],
    ['103', '103 and more'],
    ['1000', '103 and more'],
  ])('user %s is in %s', (id, fragment) => {
    const users = new Groups('users', 'user-id')
    users.run('insert', `user_id=${id}`)
    expect(users.say('table')).toMatch(new RegExp(`${fragment} .* 1 row: ${id}\n`))
  })

  test.each([
    [COMPOSED, DECOMPOSED],
    [DECOMPOSED, COMPOSED],
  ])('composed and decomposed accents are equal in keys, conditions and ranges (%#)', (one, other) => {
    const pets = new Groups('pets', `pets: name owner, rows owner: Ada | ${other}`)
    expect(pets.say('insert', `${one} ${one}`)).toBe('ok, asked 1 of 2')
    expect(pets.run('insert', `${other} ${other}`).code).toBe('exists')
    expect(shown(pets, `owner=${other}`)).toEqual([`${COMPOSED} ${COMPOSED}`])
    expect(pets.run('update', `${other} owner=Ada`).outcome).toBe('ok')
    expect(shown(pets, `name=${other}`)).toEqual([`${COMPOSED} Ada`])
  })

  test('NFC normalization does not combine an accent with the preceding escape sequence', () => {
    const key = encodePrimaryKey(['/\u0307'])
    expect(normalizePrimaryKey('NFC', key)).toBe(key)
  })
})

describe('data stored by earlier versions', () => {
  test('a row with a decomposed key and value and an impossible date is found and updated in place', () => {
    const pets = new Groups('pets', 'pets: name owner born=date, rows name: A..')
    pets.store(`pets@p32/${DECOMPOSED}`, `owner=${DECOMPOSED} born=2023-02-30`)
    expect(shown(pets, `name=${COMPOSED} owner=${COMPOSED}`)).toEqual([`${COMPOSED} ${COMPOSED} 2023-02-30`])
    expect(pets.run('insert', `${COMPOSED} Ada null`).code).toBe('exists')
    expect(pets.run('update', `${COMPOSED} owner=Ada`).outcome).toBe('ok')
    expect(shown(pets, '')).toEqual([`${COMPOSED} Ada 2023-02-30`])
  })

  test('divergent copies of a row are merged only by an update that sets the conflicting values', () => {
    const users = new Groups('users', 'account')
    users.store('users@p16/1', 'fname=Ada lname=L city=Rome country=N account=Normal birthdate=null')
    users.store('users@p48/1', 'fname=Ada lname=L city=Oslo country=N account=Premium birthdate=null')
    expect(users.say('update', '1 account=Premium')).toBe(
      'fail two-rows: row 1 is in Normal and in Premium; city is Rome or Oslo; to choose the values to keep, type: update users 1 account=Premium city=Rome',
    )
    expect(users.say('update', '1 city=Rome')).toBe(
      'fail two-rows: row 1 is in Normal and in Premium; to choose its fragment, type: update users 1 city=Rome account=Normal',
    )
    expect(users.run('update', '1 account=Premium city=Rome').outcome).toBe('ok')
    expect(shown(users, 'show=city,account')).toEqual(['Rome Premium'])
  })

  test('any text parses as a row record, and its next version round-trips', async () => {
    const texts = fc.oneof(
      fc.string(),
      fc.tuple(fc.string(), fc.json()).map((lines) => lines.join('\n')),
    )
    await fc.assert(
      fc.property(texts, fc.option(fc.string()), (text, columns) => {
        const record = parseRowRecord(text)
        expect(parseRowRecord(encodeNextVersion(record, { columns }))).toEqual({ ...record, columns, version: record.version + 1 })
      }),
    )
  })
})

describe('an interrupted move', () => {
  /**
   * Updates user 101 to Premium, but makes write number `write` (counted from 1) time out. Returns that undelivered write and the result.
   */
  function interrupt(users: Groups, write: number): { readonly held: FragmentRequest; readonly answer: StatementResult } {
    const work = users.begin('update', '101 account=Premium')
    const writes: FragmentRequest[] = []
    let step = work.next([])
    while (step.done !== true)
      step = work.next(step.value.map((ask) => (ask.f === 'cas' && writes.push(ask) === write ? TIMEOUT : users.answer(ask))))
    return { held: writes[write - 1] as FragmentRequest, answer: step.value }
  }

  test.each([
    [1, 'fail timeout', ['Normal'], 'Normal'],
    [2, 'info timeout', ['Normal'], 'Normal'],
    [3, 'info two-rows', ['Normal', 'Premium'], 'Premium'],
  ])('at write %i returns %s; the next update resolves it, and the late write changes nothing', (write, told, before, after) => {
    const users = usersCutBy('account')
    const { held, answer } = interrupt(users, write)
    expect(`${answer.outcome} ${answer.code}`).toBe(told)
    expect(shown(users, 'user_id=101 show=account')).toEqual(before)
    expect(users.run('update', '101 city=Rome').outcome).toBe('ok')
    expect(users.answer(held).code).toBe('conflict')
    expect(shown(users, 'user_id=101 show=city,account')).toEqual([`Rome ${after}`])
  })

  test('is aborted before the old copy is unlocked, so a commit between the two writes fails', () => {
    const users = usersCutBy('account')
    const { held } = interrupt(users, 2)
    const work = users.begin('update', '101 city=Rome')
    const carry = (asks: unknown) => work.next((asks as readonly FragmentRequest[]).map((ask) => users.answer(ask))).value
    carry(carry(work.next([]).value))
    expect(users.answer(held).code).toBe('conflict')
  })

  test('is still recognized as committed after the row has moved away and back', () => {
    const users = usersCutBy('account')
    interrupt(users, 3)
    users.silent.add('g1')
    for (const account of ['null', 'Premium']) expect(users.run('update', `101 account=${account}`).outcome).toBe('ok')
    users.silent.clear()
    expect(users.run('update', '101 city=Rome').outcome).toBe('ok')
    expect(shown(users, 'user_id=101 show=city,account')).toEqual(['Rome Premium'])
  })

  test('blocks updates while its target fragment is unresponsive', () => {
    const users = usersCutBy('account')
    interrupt(users, 3)
    users.silent.add('g2')
    expect(users.say('update', '101 city=Rome')).toBe('fail no-answer: g2 did not answer, so nothing was changed (asked 2 of 2)')
  })
})

describe('writes', () => {
  test('the key of a moved row cannot be inserted again in its old fragment', () => {
    const users = usersCutBy('account')
    users.run('update', '101 account=Premium')
    expect(users.run('insert', '101 Ann Lee Haifa Israel Normal null').code).toBe('exists')
    expect(users.run('update', '101 account=Normal').outcome).toBe('ok')
    expect(shown(users, 'user_id=101 show=fname,account')).toEqual(['Remi Normal'])
  })

  test.each(['account', 'columns'])('fragmented by %s, an update of a missing row or on an unresponsive group changes nothing', (cut) => {
    const users = usersCutBy(cut)
    expect(users.run('update', '999 fname=Ann city=Rome').code).toBe('no-row')
    users.silent.add('g1')
    expect(users.run('update', '101 fname=Ann city=Rome')).toMatchObject({ outcome: 'fail', code: 'no-answer' })
    expect(users.asked.filter((one) => one.endsWith('cas'))).toEqual([])
  })

  test('a half-inserted row refuses updates to its missing half; a repeated insert completes it after other updates', () => {
    const users = new Groups('users', 'columns')
    users.silent.add('g2')
    expect(users.run('insert', '1 Ada L Oslo N Normal null')).toMatchObject({ outcome: 'info', code: 'half-row' })
    users.silent.clear()
    expect(users.run('update', '1 fname=Eve city=Rome').code).toBe('no-row')
    expect(users.run('update', '1 fname=Eve').outcome).toBe('ok')
    expect(users.run('insert', '1 Eve L Oslo N Normal null').outcome).toBe('ok')
  })

  test('an update to a value outside all ranges is refused without querying any group', () => {
    const users = usersCutBy('account')
    expect([users.run('update', '101 account=Gold').code, users.asked]).toEqual(['no-range', []])
  })
})
