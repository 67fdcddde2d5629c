import { beforeEach, describe, expect, test } from 'vitest'
import { decodeRaftRecord, encodeEntry, type RaftCommand } from '../../src/modes/raft/storage/wal-records.ts'
import { ReplicatedStore } from '../../src/modes/shared/replication/replicated-store.ts'

let store = new ReplicatedStore(8, 'none')
beforeEach(() => {
  store = new ReplicatedStore(8, 'none')
})

/** Runs an operation on the store at log time `atMs`. */
function ask(atMs: number, client: string, f: string, key: string, value: string | null = null, fence?: string) {
  return store.run({ client, f, key, value, atMs, ...(fence === undefined ? {} : { fence }) })
}

describe('a lock', () => {
  test('has one holder until its lease expires, and a new fencing token for each holder', () => {
    expect(ask(0, 'c1', 'lock', 'printer', '5s')).toMatchObject({ status: 'ok', value: 'token 1', facts: { token: 1, untilMs: 5_000 } })
    const held = { status: 'held', why: 'c1 holds the lock with token 1, for 1ms more' }
    expect(ask(4_999, 'c2', 'lock', 'printer', '5s')).toMatchObject(held)
    expect(ask(5_000, 'c2', 'lock', 'printer', '5s')).toMatchObject({ value: 'token 2', facts: { holder: 'c2', untilMs: 10_000 } })
    expect(ask(5_001, 'c1', 'renew', 'printer', '5s')).toMatchObject({
      status: 'not-held',
      why: 'c2 holds the lock with token 2, for 4.999s more',
    })
    expect(ask(5_001, 'c1', 'lock', 'paper', '5s')).toMatchObject({ value: 'token 1' })
  })

  test('can be renewed and released only by its holder, and tokens keep increasing', () => {
    ask(0, 'c1', 'lock', 'printer', '5s')
    expect(ask(4_000, 'c1', 'renew', 'printer', '5s')).toMatchObject({ value: 'token 1', facts: { untilMs: 9_000 } })
    expect(ask(8_000, 'c2', 'unlock', 'printer')).toMatchObject({ status: 'not-held' })
    expect(ask(8_000, 'c3', 'holder', 'printer')).toMatchObject({ value: 'c1, token 1, for 1s more' })
    expect(ask(8_000, 'c1', 'unlock', 'printer')).toMatchObject({ status: 'ok', value: null })
    expect(ask(8_000, 'c3', 'holder', 'printer')).toMatchObject({ value: 'none', facts: { token: 1 } })
    expect(ask(8_000, 'c1', 'unlock', 'printer')).toMatchObject({ status: 'not-held', why: 'nobody holds the lock' })
    expect(ask(8_000, 'c2', 'lock', 'printer', '1s')).toMatchObject({ value: 'token 2' })
    expect(ask(9_500, 'c2', 'renew', 'printer', '1s')).toMatchObject({ status: 'not-held', why: 'the lease of c2 ended 500ms ago' })
  })

  test('gives its holder a newer token on a repeated request, since the reply may have been lost', () => {
    ask(0, 'c1', 'lock', 'printer', '5s')
    expect(ask(1, 'c1', 'lock', 'printer', '5s')).toMatchObject({ value: 'token 2' })
  })

  test('ignores requests from an older session of its holder, which refer to an earlier lease', () => {
    const late = (f: string, value: string | null) => store.run({ client: 'c1', session: 3, f, key: 'printer', value, atMs: 10 })
    store.run({ client: 'c1', session: 8, f: 'lock', key: 'printer', value: '5s', atMs: 0 })
    expect(late('unlock', null)).toMatchObject({ status: 'not-held' })
    expect(late('renew', '1ms')).toMatchObject({ status: 'not-held' })
    expect(late('lock', '1ms')).toMatchObject({ status: 'held' })
    expect(ask(11, 'c2', 'holder', 'printer')).toMatchObject({ value: 'c1, token 1, for 4.989s more' })
  })

  test('fences writes: any operation with a stale or never-issued token changes nothing', () => {
    ask(0, 'c1', 'lock', 'printer', '5s')
    expect(ask(0, 'c1', 'put', 'file', 'first', 'printer:1')).toMatchObject({ status: 'ok', facts: { lock: 'printer', token: 1 } })
    // The lease has expired, but no other client has taken the lock, so a write with the old token is still safe.
    expect(ask(6_000, 'c1', 'append', 'file', ' page', 'printer:1')).toMatchObject({ status: 'ok', value: 'first page' })
    ask(6_000, 'c2', 'lock', 'printer', '5s')
    for (const [f, value] of [
      ['put', 'late'],
      ['append', 'late'],
      ['add', '1'],
      ['del', null],
    ] as const) {
      expect(ask(6_000, 'c1', f, 'file', value, 'printer:1')).toMatchObject({
        status: 'old-token',
        why: 'printer has already issued the newer token 2, so this write is rejected',
      })
    }
    expect(ask(6_000, 'c1', 'put', 'file', 'x', 'printer:3')).toMatchObject({
      why: 'printer has not issued token 3 yet, so this write is rejected',
    })
    expect(store.read('file')).toBe('first page')
  })
})

describe('a queue', () => {
  test('leases each job to one worker at a time, oldest first, until it is done', () => {
    ask(0, 'c0', 'push', 'jobs', 'resize 7')
    expect(ask(1, 'c0', 'push', 'jobs', 'resize 8')).toMatchObject({ value: 'job 2' })
    expect(ask(2, 'c1', 'take', 'jobs', '5s')).toMatchObject({
      value: 'receipt 1.1: resize 7',
      facts: { job: 1, receipt: '1.1', text: 'resize 7', untilMs: 5_002 },
    })
    expect(ask(3, 'c2', 'take', 'jobs', '1s')).toMatchObject({ value: 'receipt 2.1: resize 8' })
    expect(ask(4, 'c3', 'take', 'jobs', '5s')).toMatchObject({ status: 'ok', value: 'none' })
    expect(ask(5, 'c1', 'done', 'jobs', '1.1')).toMatchObject({ status: 'ok', value: null })
    expect(ask(6, 'c1', 'done', 'jobs', '1.1')).toMatchObject({ status: 'no-job' })
    expect(ask(1_003, 'c3', 'take', 'jobs', '5s')).toMatchObject({ value: 'receipt 2.2: resize 8' })
    expect(ask(1_004, 'c2', 'done', 'jobs', '2.1')).toMatchObject({
      status: 'old-receipt',
      why: 'job 2 was delivered again, so only its new receipt is valid: 2.2',
    })
    expect(ask(1_004, 'c2', 'done', 'jobs', '2.9')).toMatchObject({ why: 'job 2 was never delivered with receipt 2.9' })
    expect(ask(1_005, 'c3', 'done', 'jobs', '2.2')).toMatchObject({ status: 'ok' })
  })

  test('accepts a late completion if no other worker has taken the job', () => {
    ask(0, 'c0', 'push', 'jobs', 'resize 7')
    ask(0, 'c1', 'take', 'jobs', '1s')
    expect(ask(9_000, 'c1', 'done', 'jobs', '1.1')).toMatchObject({ status: 'ok' })
  })

  test('lists its jobs and their holders', () => {
    for (let i = 1; i <= 30; i++) ask(0, 'c0', 'push', 'jobs', `resize ${i}`)
    ask(0, 'c1', 'take', 'jobs', '5s')
    ask(0, 'c2', 'take', 'jobs', '1s')
    const { value, facts } = ask(1_000, 'c0', 'queue', 'jobs')
    expect(facts).toEqual({ atMs: 1_000, jobs: 30, free: 29, ids: [...Array.from({ length: 28 }, (_, i) => i + 3), 2, 1].join(' ') })
    expect(value?.split('\n')).toHaveLength(22)
    for (let i = 3; i <= 30; i++) ask(1_000, 'c3', 'done', 'jobs', `${ask(1_000, 'c3', 'take', 'jobs', '1s').facts?.receipt}`)
    expect(ask(1_500, 'c0', 'queue', 'jobs').value?.split('\n')).toEqual([
      '2 jobs, 1 free to take',
      '2 resize 2: c2 did not finish it',
      '1 resize 1: c1 has it for 3.5s more',
    ])
    expect(ask(0, 'c0', 'queue', 'nothing')).toMatchObject({ value: '0 jobs, 0 free to take' })
  })
})

test('log time is monotonic: an older timestamp does not move it back', () => {
  ask(5_000, 'c1', 'lock', 'printer', '1s')
  expect(ask(4_000, 'c2', 'holder', 'printer')).toMatchObject({ facts: { atMs: 5_000 } })
  expect(store.timeMs).toBe(5_000)
})

describe('records', () => {
  const write = { kind: 'write', client: 'c1', session: 3, serial: 4 } as const
  test.each<RaftCommand>([
    { ...write, f: 'lock', key: 'printer', value: '5s', atMs: 77 },
    { ...write, f: 'put', key: 'file', value: 'x', fence: 'printer:1' },
    { ...write, f: 'put', key: 'file', value: 'x' },
  ])('%j survives an encode/decode round trip', (command) => {
    expect(decodeRaftRecord(encodeEntry(1, 1, command).bytes)).toMatchObject({ entry: { command } })
  })

  test('the encoding of a plain write is unchanged', () => {
    const { bytes } = encodeEntry(5, 2, { ...write, f: 'put', key: 'city', value: 'Oslo' })
    expect(Buffer.from(bytes).toString('hex')).toBe('990502a57772697465a263310304a3707574a463697479a44f736c6f')
  })
})
