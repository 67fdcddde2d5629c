/** Tests that an unknown field never stands in silently for an absent one, and that other unknown fields change no verdict. */
import { Readable } from 'node:stream'
import { describe, expect, test } from 'vitest'
import { checkHistoryBytes } from '../../../src/checkers/history-files/check-file.ts'

type Entry = Record<string, unknown>

const done = (process: number, f: string, value: unknown, result: unknown, more: Entry = {}): Entry[] => [
  { process, type: 'invoke', f, value, ...more },
  { process, type: 'ok', f, value: result, ...more },
]
const ednOf = (value: unknown): string => {
  if (value === null) return 'nil'
  if (Array.isArray(value)) return `[${value.map(ednOf).join(' ')}]`
  if (typeof value !== 'object') return JSON.stringify(value)
  const fields = Object.entries(value).filter(([, field]) => field !== undefined)
  return `{${fields.map(([name, field]) => `:${name} ${ednOf(field)}`).join(', ')}}`
}
const FORMATS: Record<string, (entries: readonly Entry[]) => string> = {
  'JSON Lines': (entries) => entries.map((entry) => `${JSON.stringify(entry)}\n`).join(''),
  JSON: (entries) => JSON.stringify(entries, null, 1),
  EDN: ednOf,
}
const renamed = (entries: readonly Entry[], from: string, to: string): Entry[] =>
  entries.map(({ [from]: value, ...rest }) => ({ ...rest, [to]: value }))
const withFields = (entries: readonly Entry[], fieldsOf: (entry: Entry, at: number) => Entry): Entry[] =>
  entries.map((entry, at) => ({ ...entry, ...fieldsOf(entry, at) }))
const isInvoke = ({ type }: Entry): boolean => type === 'invoke'

const CITY = { key: 'city' }
const keyed = (read: unknown): Entry[] => [
  ...done(0, 'put', 'Oslo', 'Oslo', CITY),
  ...done(1, 'put', 'Bergen', 'Bergen', CITY),
  ...done(0, 'get', null, read, CITY),
  ...done(1, 'get', null, null, { key: 'land' }),
]
const register = (read: unknown): Entry[] => [
  ...done(0, 'write', 11, 11),
  ...done(1, 'write', 12, 12),
  ...done(0, 'read', null, 12),
  ...done(0, 'write', 13, 13),
  ...done(0, 'read', null, read),
]
/** The logs of two clients. By its times, the read is stale. */
const JOINED = withFields([...done(1, 'get', null, null, CITY), ...done(0, 'put', 'Oslo', 'Oslo', CITY)], (_, at) => ({
  time: [30, 40, 10, 20][at],
}))
const joinedWith = (fieldsOf: (time: number, entry: Entry) => Entry): Entry[] =>
  withFields(JOINED, (entry) => ({ time: undefined, ...fieldsOf(entry.time as number, entry) }))
const TRANSACTIONS = [...done(0, 'txn', [['append', 1, 1]], [['append', 1, 1]]), ...done(1, 'txn', [['r', 1, null]], [['r', 1, [1]]])]
const TWO_REGISTERS = (other: number): Entry[] => [
  ...done(0, 'write', 1, 1, { reg: 'x' }),
  ...done(other, 'write', 2, 2, { reg: 'y' }),
  ...done(0, 'read', null, 1, { reg: 'x' }),
]

describe.each(Object.entries(FORMATS))('%s', (_, format) => {
  const check = (entries: readonly Entry[], model: string) => checkHistoryBytes(Readable.from([format(entries)]), 'history', model)

  test.each<[string, string, string, Entry[]]>([
    ['process', 'thread', 'kv', renamed(keyed('Bergen'), 'process', 'thread')],
    ['type', 'status', 'kv', renamed(keyed('Bergen'), 'type', 'status')],
    ['f', 'op', 'kv', renamed(keyed('Bergen'), 'f', 'op')],
    ['value', 'val', 'kv', renamed(keyed('Oslo'), 'value', 'val')],
    ['value', 'ops', 'list-append', renamed(TRANSACTIONS, 'value', 'ops')],
    ['value', 'val', 'kv', [...keyed('Bergen'), ...renamed(done(2, 'get', null, 'Oslo', CITY), 'value', 'val')]],
    ['value', 'result', 'kv', withFields(keyed('Oslo'), (one) => (isInvoke(one) ? {} : { value: undefined, result: one.value }))],
    ['value', 'got', 'kv', withFields(keyed('Bergen'), ({ f, value }) => (f === 'get' ? { value: null, got: value } : {}))],
    [
      'value',
      'sum',
      'kv',
      [...keyed('Bergen'), ...withFields(done(0, 'add', 1, undefined, { key: 'n' }), (_, at) => ({ sum: [null, 7][at] }))],
    ],
    ['key', 'k', 'kv', renamed(keyed('Bergen'), 'key', 'k')],
    ['key', 'k', 'kv', [...keyed('Bergen'), ...done(2, 'get', null, null, { k: 'city' })]],
    ['key', 'args.k', 'kv', withFields(keyed('Bergen'), ({ key }) => ({ key: undefined, args: { k: key } }))],
    ['key', 'reg', 'register', TWO_REGISTERS(0)],
    ['key', 'reg', 'register', TWO_REGISTERS(1)],
    ['time', 'timestamp', 'kv', joinedWith((timestamp) => ({ timestamp }))],
    ['time', 'at', 'kv', joinedWith((time) => ({ at: `2026-01-05T10:00:00.0000${time}Z` }))],
    ['time', 'at', 'kv', joinedWith((time) => ({ at: `10:00:${time},500` }))],
    ['time', 'meta.ts', 'kv', joinedWith((ts) => ({ meta: { ts } }))],
    ['time', 'call', 'kv', joinedWith((time, entry) => (isInvoke(entry) ? { call: time } : { return: time }))],
    ['time', 'ts', 'kv', joinedWith((time, { process }) => (process === 0 ? { ts: time } : { time }))],
    ['time', 'ts', 'list-append', withFields(TRANSACTIONS, (_, at) => ({ ts: [30, 40, 10, 20][at] }))],
    ['time', 'ts', 'available', withFields(keyed('Bergen'), (_, at) => ({ ts: at * 5e9 }))],
    [
      'error',
      'reason',
      'queue',
      [...done(0, 'enqueue', 1, 1), ...withFields(done(0, 'dequeue', null, null), (_, at) => (at ? { type: 'fail', reason: 'down' } : {}))],
    ],
  ])('refuses a history without %s and with %s (%s, case %#)', async (absent, unknown, model, entries) => {
    const why = expect.stringMatching(`"${absent}".*"${unknown}"`)
    await expect(check(entries, model)).rejects.toMatchObject({ code: 'bad-history', why })
  })

  test.each<[string, string, Entry[]]>([
    ['value', 'kv', withFields(keyed(null), () => ({ value: undefined }))],
    ['time', 'available', keyed('Bergen')],
    ['remove', 'kv', [...done(0, 'put', 1, 1, CITY), ...done(0, 'remove', null, null, CITY), ...done(0, 'get', null, 1, CITY)]],
    ['Value', 'kv', withFields(keyed('Bergen'), () => ({ Value: 'other' }))],
  ])('refuses a history because of %s', async (name, model, entries) => {
    await expect(check(entries, model)).rejects.toMatchObject({ code: 'bad-history', why: expect.stringContaining(`"${name}"`) })
  })

  test.each<[string, (entry: Entry, at: number) => Entry]>([
    ['an index', (_, index) => ({ index })],
    ['a constant', () => ({ test: 'smoke', run: 7 })],
    ["each client's host and pid", ({ process }) => ({ host: `h${process}`, pid: 900 - Number(process) })],
    ['a comment', (_, at) => (at % 3 === 0 ? { comment: `line ${at}` } : {})],
    ['an id and a latency', (entry, at) => ({ id: at >> 1, ...(!isInvoke(entry) && { latency: 90 - at }) })],
    ['a duration that begins as 0', (entry, at) => ({ elapsed: isInvoke(entry) ? 0 : 90 - at })],
    ['timestamps in the order of the lines', (_, at) => ({ timestamp: 1000 + 7 * at })],
  ])('keeps the verdicts of histories with %s', async (_, fieldsOf) => {
    const verdictOf = async (entries: Entry[], model: string) => (await check(withFields(entries, fieldsOf), model)).verdict
    const verdicts = [keyed('Bergen'), keyed('Oslo')].map((entries) => verdictOf(entries, 'kv'))
    verdicts.push(...[register(13), register(12)].map((entries) => verdictOf(entries, 'register')))
    expect(await Promise.all(verdicts)).toEqual(['valid', 'invalid', 'valid', 'invalid'])
  })

  test.each<[string, string, Entry[]]>([
    ['null values are left out', 'kv', withFields(keyed('Bergen'), ({ value }, at) => ({ value: value ?? undefined, ms: 50 - at }))],
    ['the only read found nothing', 'kv', [...done(0, 'get', undefined, undefined, { ...CITY, host: 'a' })]],
    ['each client counts its lines', 'kv', withFields(keyed('Bergen'), (_, at) => ({ seq: [0, 1, 0, 1, 2, 3, 2, 3][at] }))],
    ['a null key says that there is one object', 'register', withFields(register(13), (_, at) => ({ key: null, via: (at >> 1) % 2 }))],
    [
      'the values hold the keys',
      'register',
      [
        ...done(0, 'write', [1, 5], [1, 5], { via: 'a' }),
        ...done(0, 'read', [1, null], [1, 5], { via: 'a' }),
        ...done(0, 'read', [2, null], [2, null], { via: 'b' }),
      ],
    ],
  ])('passes a correct history in which %s', async (_, model, entries) => {
    expect(await check(entries, model)).toMatchObject({ verdict: 'valid' })
  })

  test('ignores the case of names', async () => {
    const upper = (entry: Entry): Entry => Object.fromEntries(Object.entries(entry).map(([name, value]) => [name.toUpperCase(), value]))
    expect(await check(JOINED.map(upper), 'kv')).toEqual(await check(JOINED, 'kv'))
    expect(await check(JOINED.map(upper), 'kv')).toMatchObject({ verdict: 'invalid', kind: 'stale' })
    const locks = [0, 1].flatMap((process) => done(process, 'lock', '5s', null, { key: 'L', Facts: { Token: 1 } }))
    expect(await check(locks, 'locks')).toMatchObject({ verdict: 'invalid' })
  })
})

test('a keyword in :Value differs from its text, as in :value', async () => {
  const text = `{:process 0 :type :invoke :f :write :Value :a} {:process 0 :type :ok :f :write :Value :a}
    {:process 0 :type :invoke :f :read :Value nil} {:process 0 :type :ok :f :read :Value ":a"}\n`
  expect(await checkHistoryBytes(Readable.from([text]), 'history', 'register')).toMatchObject({ verdict: 'invalid' })
})

test.each([
  ['set', 'add', 'read', [1], [2]],
  ['counter', 'add', 'read', 1, 2],
  ['queue', 'enqueue', 'dequeue', 1, 2],
  ['register', 'write', 'read', 1, 2],
])('%s names the type info only if a failed write explains the violation', async (model, write, read, explained, invented) => {
  const failed = withFields(done(0, write, 1, 1), (entry) => (isInvoke(entry) ? {} : { type: 'fail' }))
  const check = (result: unknown) => checkHistoryBytes(Readable.from([ednOf([...failed, ...done(1, read, null, result)])]), 'h', model)
  expect(await check(explained)).toMatchObject({ verdict: 'invalid', why: expect.stringContaining(':info') })
  expect(await check(invented)).toMatchObject({ verdict: 'invalid', why: expect.not.stringContaining(':info') })
})
