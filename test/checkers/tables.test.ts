import { expect, test } from 'vitest'
import { modeStoreChecker } from '../../src/checkers/mode-checker-adapter.ts'
import type { HistoryEvent } from '../../src/history/event-types.ts'
import { completionEvent, invokeEvent } from '../../src/history/operation-events.ts'
import { tables } from '../../src/models/tables/table-checker.ts'
import type { TableOperation } from '../../src/models/tables/table-schema.ts'
import { Groups, USERS } from '../modes/sharded/tables/in-memory-groups.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 100_000 }
const ANN = '105 Ann Lee Haifa Israel Normal null'

/** Builds a sequential history of client operations on one table (`users` by default), along with the table's state. */
class Story {
  readonly groups: Groups
  readonly #history: HistoryEvent[] = []

  readonly #table: string

  constructor(cut: string, bug = 'none', table = 'users') {
    this.#table = table
    this.groups = new Groups(table, cut, bug)
    if (table === 'users') for (const row of USERS) this.tell('insert', row)
  }

  tell(f: TableOperation, value = ''): this {
    const process = this.#history.length
    const request = { f, key: this.#table, value, timeoutMs: 1000 }
    const result = { id: process, attempts: 1, ...this.groups.run(f, value) }
    this.#history.push(
      { ...invokeEvent('c1', request, process * 1e6), process },
      { ...completionEvent('c1', request, result, process * 1e6 + 1), process },
    )
    return this
  }

  verdict(): string {
    const { verdict, why } = modeStoreChecker(tables).check(this.#history, LIMITS)
    return `${verdict}: ${why}`
  }
}

test.each(['account', 'user-id', 'birthdate', 'columns', 'each-column'])(
  'a table fragmented by %s reassembles to the rows that were written',
  (cut) => {
    const story = new Story(cut)
      .tell('update', '101 account=Premium city=Haifa')
      .tell('update', '102 birthdate=1999-01-01')
      .tell('insert', ANN)
    story.tell('select').tell('select', 'city=Haifa show=fname').tell('table')
    expect(story.verdict()).toBe('valid: users: 5 rows, each complete, in the right fragment, and with the written values')
  },
)

test('a half-inserted row is reported until it is inserted again', () => {
  const story = new Story('columns')
  story.groups.silent.add('g2')
  story.tell('insert', ANN)
  expect(story.verdict()).toBe('unknown: users: not all of its fragments could be read')
  story.groups.silent.clear()
  story.tell('table')
  expect(story.verdict()).toBe(
    'invalid: users: part of row 105 is missing: the row is in fname lname, but not in city country account birthdate',
  )
  expect(story.groups.say('select', 'user_id=105 show=fname,city')).toBe('fname  city\nAnn    ?\nasked 2 of 2')
  expect(story.tell('insert', ANN).tell('table').verdict()).toMatch(/^valid: users: 5 rows/)
})

test('a row moved without deleting the original is reported as being in two fragments', () => {
  const story = new Story('account', 'move-inserts-only').tell('update', '101 account=Premium').tell('table')
  expect(story.verdict()).toBe('invalid: users: row 101 is in two fragments, Normal and Premium')
})

test('writes after the last scan give unknown, and a row that fits no fragment is not counted as lost', () => {
  expect(new Story('account').tell('table').tell('insert', ANN).verdict()).toBe(
    'unknown: users: the table was changed after the last read of its fragments',
  )
  expect(new Story('account').tell('insert', '105 Ann Lee Haifa Israel Gold null').tell('table').verdict()).toMatch(/^valid: users: 4 rows/)
})

test('a partial select result presented as complete is a violation', () => {
  const story = new Story('account', 'gather-ignores-silent')
  story.groups.silent.add('g1')
  story.tell('select', 'city="Tel Aviv"')
  story.groups.silent.clear()
  expect(story.tell('table').verdict()).toBe(`invalid: users: c1's select city="Tel Aviv" did not show row 101`)
})

test('keys may contain spaces and punctuation without causing a false select violation', () => {
  const story = new Story('orders: region customer, rows region: "Middle East" "a=b" | Asia', 'none', 'orders')
  for (const region of ['"Middle East"', '"a=b"', 'Asia']) story.tell('insert', `${region} Ada`)
  expect(story.tell('select').tell('table').verdict()).toBe(
    'valid: orders: 3 rows, each complete, in the right fragment, and with the written values',
  )
})

test.each(['rows price: ..49.99 | 50..', 'rows hash price: 2'])('with %s, a range that leaves out a shard is a violation', (cut) => {
  const verdicts = ['none', 'range-asks-one'].map((bug) => {
    const story = new Story(`t: id=number price=number, ${cut}`, bug, 't').tell('insert', '1.0 -0.50').tell('insert', '2 10')
    return story.tell('update', '2.00 price=51.0').tell('select', 'price=-1..60').tell('table').verdict().split(':')[0]
  })
  expect(verdicts).toEqual(['valid', 'invalid'])
})

test('a row in the fragment of another hash is a violation', () => {
  const story = new Story('t: id=number name, rows hash id: 2', 'none', 't')
  story.groups.store('t@p16/2', 'name=Ada')
  expect(story.tell('table').verdict()).toMatch(/^valid/)
  story.groups.store('t@p16/1', 'name=Bo')
  expect(story.tell('table').verdict()).toMatch(/^invalid/)
})
