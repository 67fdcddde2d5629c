/** Tests lock histories as other tools write them: without times, or with a fencing token in another place. */
import { Readable } from 'node:stream'
import { describe, expect, test } from 'vitest'
import { checkHistoryBytes } from '../../../src/checkers/history-files/check-file.ts'

const check = (entries) => checkHistoryBytes(Readable.from(entries.map((entry) => `${JSON.stringify(entry)}\n`)), 'h.jsonl', 'locks')
const done = (process, f, value, facts, more = {}) => [
  { process, client: `c${process}`, type: 'invoke', f, key: 'L', value, ...more },
  { process, client: `c${process}`, type: 'ok', f, key: 'L', value, facts, ...more },
]
const lock = (process, token, duration = '500ms') => done(process, 'lock', duration, { token })
const unlock = (process, token) => done(process, 'unlock', null, { token })
const aSecondApart = (entries) => entries.map((entry, at) => ({ ...entry, time: at * 1e9 }))

describe('without times', () => {
  test.each(['500ms', '2ms'])('a grant that needs the end of a lease of %s is refused', async (duration) => {
    const entries = [...lock(0, 1, duration), ...lock(1, 2, duration)]
    await expect(check(entries)).rejects.toMatchObject({ line: 1, why: expect.stringContaining('"time"') })
    expect(await check(aSecondApart(entries))).toMatchObject({ verdict: 'valid' })
  })

  test('a response without a time does not take that of its request', async () => {
    const entries = aSecondApart([...lock(0, 1, '2500ms'), ...lock(1, 2)])
    expect(await check(entries)).toMatchObject({ verdict: 'valid' })
    await expect(check(entries.with(3, { ...entries[3], time: undefined }))).rejects.toMatchObject({ line: 4 })
  })

  test.each([
    ['valid', 'each grant follows an unlock', [...lock(0, 1), ...unlock(0, 1), ...lock(1, 2)]],
    ['invalid', 'a token falls', [...lock(0, 2), ...lock(1, 1)]],
    ['invalid', 'another client unlocks', [...lock(0, 1), ...unlock(1, 1)]],
    ['valid', "the service's times show the end", [0, 1].flatMap((n) => serviceGrant(n, n * 500))],
    ['invalid', "the service's times show an overlap", [0, 1].flatMap((n) => serviceGrant(n, n * 400))],
  ])('a history is %s if %s', async (verdict, _, entries) => {
    expect(await check(entries)).toMatchObject({ verdict })
  })

  function serviceGrant(process, atMs) {
    return done(process, 'lock', '500ms', { token: process + 1, atMs, untilMs: atMs + 500 })
  }
})

describe('a fenced write', () => {
  const afterTwoGrants = (write) => check(aSecondApart([...lock(0, 1), ...lock(1, 2), ...write]))
  const put = (facts) => done(0, 'put', 'a', facts, { key: 'doc' })

  test('is judged, and only a write without a fence counts as skipped', async () => {
    expect(await afterTwoGrants(put({ lock: 'L', token: 1 }))).toMatchObject({ verdict: 'invalid' })
    const fenced = await afterTwoGrants(put({ lock: 'L', token: 2 }))
    expect([fenced.verdict, fenced.notes ?? []]).toEqual(['valid', []])
    expect(await afterTwoGrants(put(undefined))).toMatchObject({ verdict: 'valid', notes: [expect.stringContaining('put')] })
  })

  test.each([
    ['only the token', put({ token: 1 })],
    ['only the lock', put({ lock: 'L' })],
    ['its fence only in the invocation', put(undefined).with(0, { ...put(undefined)[0], facts: { lock: 'L', token: 1 } })],
  ])('with %s has no verdict', async (_, write) => {
    expect(await afterTwoGrants(write)).toMatchObject({ verdict: 'unknown' })
  })

  const stale = { lock: 'L', token: 1 }
  const withFields = (at, fields) => put(undefined).with(at, { ...put(undefined)[at], ...fields })

  test.each([
    ['fence', withFields(1, { fence: stale })],
    ['fence', withFields(0, { fence: 1 })],
    ['token', withFields(1, stale)],
    ['facts.fence', put({ fence: stale })],
    ['facts.lockName', put({ lockName: 'L', fencingToken: 1 })],
  ])('with its fence in the unknown field %s is refused', async (name, write) => {
    await expect(afterTwoGrants(write)).rejects.toMatchObject({ line: 6, why: expect.stringContaining(`"${name}"`) })
  })

  test('is judged although another of its facts is no text or number', async () => {
    expect(await afterTwoGrants(put({ ...stale, accepted: true }))).toMatchObject({ verdict: 'invalid' })
  })

  test('is not suspected in a field that the grants have too, or in a fact that names no lock', async () => {
    const entries = aSecondApart([...lock(0, 1), ...put({ version: 1 })]).map((entry) => ({ ...entry, host: 'h' }))
    expect(await check(entries)).toMatchObject({ verdict: 'valid' })
  })
})
