/** Tests which errors and which keys can lead to the finding `unreadable`. */
import { expect, test } from 'vitest'
import { pairOperations } from '../../../src/history/operation-pairing.ts'
import { isInconclusive, standingWrites } from '../../../src/lab/expect/checks/key-refusals.ts'

test.each([
  'LOADING Redis is loading the dataset in memory',
  'CLUSTERDOWN The cluster is down',
  'TRYAGAIN Multiple keys request during rehashing of slot',
  'ASK 3999 127.0.0.1:6381',
  'Could not find host matching read preference { mode: "primary" } for set shard1',
  'no answer in time',
  'status 504 Gateway Timeout',
  'connect ECONNREFUSED 127.0.0.1:17001',
  'socket hang up',
])('"%s" is no sign of lost data', (text) => expect(isInconclusive(text)).toBe(true))

test.each(['status 500', 'the data of this file are gone', 'checksum mismatch while downloading', 'volume 3 not found'])(
  '"%s" is a refusal',
  (text) => expect(isInconclusive(text)).toBe(false),
)

test.each([
  ['1 put invoke, 1 put ok', true],
  ['1 put invoke, 1 put info', false],
  ['1 put invoke, 1 put ok, 1 del invoke, 1 del ok', false],
  ['1 put invoke, 1 put ok, 1 del invoke, 1 del fail', true],
  ['1 del invoke, 1 del ok, 1 put invoke, 1 put ok', true],
  ['1 del invoke, 2 put invoke, 1 del ok, 2 put ok', false],
  ['1 del invoke, 1 del info, 2 put invoke, 2 put ok', false],
])('after "%s", the key must have a value: %s', (events, isStanding) => {
  const history = events.split(', ').map((event, time) => {
    const [process, f, type] = event.split(' ')
    return { process: Number(process), f, type, key: 'a', value: null, time }
  })
  expect(standingWrites(pairOperations(history)).has('a')).toBe(isStanding)
})
