import { describe, expect, it } from 'vitest'
import { TrafficWatch } from '../../../../src/drivers/servers/app/traffic-watch.ts'
import { encode, unsigned } from '../../../../src/drivers/servers/postgres/demotion/wire.ts'
import { postgresWirePatterns } from '../../../../src/drivers/servers/postgres/wire-patterns.ts'
import { redisWirePatterns } from '../../../../src/drivers/servers/redis/wire-patterns.ts'

const ID = 100_000_001
const command = (...words: string[]): Buffer =>
  Buffer.from(`*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`)
const query = (sql: string): Buffer => encode('Q', sql)
const answer = (tag: string, status: string): Buffer => Buffer.concat([encode('C', tag), encode('Z', Buffer.from(status))])

/** Plays requests and replies in turn. */
function watch(patterns, ...chunks: (Buffer | string)[]): TrafficWatch {
  const traffic = new TrafficWatch(patterns, { isId: (value) => value === ID, isServing: () => true, nowNs: () => 7 })
  const { onSent, onReceived } = traffic.observe('n1')
  for (const [at, chunk] of chunks.entries()) (at % 2 === 0 ? onSent : onReceived)(Buffer.from(chunk))
  return traffic
}

describe('an id', () => {
  const push = command('RPUSH', 'orders', `order-${ID}`)
  const insert = query(`INSERT INTO orders VALUES (${ID})`)
  const inTransaction = [insert, answer('INSERT 0 1', 'T'), query('COMMIT')]
  it.each([
    ['a reply', 7, redisWirePatterns, [push, ':1\r\n']],
    ['silence', null, redisWirePatterns, [push]],
    ['an error', null, redisWirePatterns, [push, '-READONLY no\r\n', command('PING'), '+PONG\r\n']],
    ['an open MULTI', null, redisWirePatterns, [push, '+QUEUED\r\n']],
    ['a commit', 7, postgresWirePatterns, [...inTransaction, answer('COMMIT', 'I')]],
    ['an unanswered commit', null, postgresWirePatterns, inTransaction],
    ['a rollback', null, postgresWirePatterns, [...inTransaction, answer('ROLLBACK', 'I')]],
    [
      'a failed statement',
      null,
      postgresWirePatterns,
      [insert, Buffer.concat([encode('E', 'SERROR', 'VERROR', ''), encode('Z', Buffer.from('I'))])],
    ],
    ['a binary parameter', 7, postgresWirePatterns, [encode('B', unsigned(4, 4), unsigned(ID, 4)), answer('INSERT 0 1', 'I')]],
  ])('with %s has the confirmation %s', (_, confirmedNs, patterns, chunks) => {
    expect(watch(patterns, ...chunks).sendsOf(String(ID))).toEqual([{ server: 'n1', confirmedNs }])
  })
})

it.each([
  [0, false, redisWirePatterns, Buffer.concat([command('auth', 'secret'), command('PING')])],
  [0, false, redisWirePatterns, 'PING\r\n'],
  [1, false, redisWirePatterns, Buffer.concat([command('PING'), command('INCR', 'hits')])],
  [1, true, redisWirePatterns, command('bzpopmin', 'jobs', '5')],
  [0, false, postgresWirePatterns, query('SELECT 1 AS one;')],
  [0, false, postgresWirePatterns, query('-- ping')],
  [0, false, postgresWirePatterns, encode('P', '', 'select now()', unsigned(0, 2))],
  [1, false, postgresWirePatterns, query('BEGIN; SELECT 1 FROM users')],
  [1, true, postgresWirePatterns, query('LISTEN jobs')],
])('counts %i requests, and awaits jobs: %s (%#)', (count, awaitsJobs, patterns, chunk) => {
  const traffic = watch(patterns, chunk)
  expect([traffic.requestsNs.length, traffic.awaitsJobs]).toEqual([count, awaitsJobs])
})

it('counts the bytes of a heartbeat once', () => {
  const [first, second] = ['1700000000001', '1700000000002'].map((time) => command('SET', 'alive', time))
  expect(watch(redisWirePatterns, first, '+OK\r\n', second).novelBytes).toBe(first.length)
})
