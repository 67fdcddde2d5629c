/** Provokes each row of PostgreSQL's error table on a real server, and compares the outcome with what the database holds afterwards. */

import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Connection } from '../../../../src/drivers/servers/postgres/connection.ts'
import { readKey, writeKey } from '../../../../src/drivers/servers/postgres/key-value.ts'
import { type TransactionOptions, transact } from '../../../../src/drivers/servers/postgres/transaction.ts'
import type { Outcome } from '../../../../src/drivers/servers/types.ts'
import type { Lab } from '../../../../src/lab/lab.ts'
import { connectTo, openPostgres } from '../../../drivers/servers/postgres/real-postgres.ts'
import { must, say } from '../../../lab/real-lab.ts'
import { describeWith } from '../../../needs.ts'
import { eventually, whenTrue } from '../../../wait.ts'

const USUAL: TransactionOptions = { isolation: 'read-committed', timeoutMs: 20_000 }

describeWith('postgres', 'transactions on a real PostgreSQL server', () => {
  let lab: Lab
  beforeAll(async () => {
    lab = await openPostgres(2)
  }, 60_000)
  afterAll(() => lab?.close())

  const primary = (): Promise<Connection> => connectTo(lab, 'n1')
  const stored = async (key: string): Promise<unknown> => (await readKey(await primary(), key)).value
  const put = (connection: Connection, key: string): Promise<Outcome> => writeKey(connection, { f: 'put', key, value: 'written' })

  /** Writes `key` in a transaction, and runs `then` before the COMMIT. */
  function putAnd(connection: Connection, key: string, then: () => unknown = () => {}, options = USUAL): Promise<Outcome> {
    return transact(connection, options, async () => {
      const outcome = await put(connection, key)
      await then()
      return outcome
    })
  }

  /** Returns the pid of the test's backend that waits for `event`, once there is one. */
  function backendWaitingFor(observer: Connection, event: string): Promise<string> {
    return eventually(async () => {
      const [row] = await observer.query("SELECT pid FROM pg_stat_activity WHERE application_name = 'test' AND wait_event = $1", [event])
      expect(row).toBeDefined()
      return String(row?.pid)
    }, 50)
  }

  it('gives the key-value operations the meaning that they have in our own store', async () => {
    const script: readonly (readonly [string, string | RegExp])[] = [
      ['get k', 'none'],
      ['cas k a b', 'fail conflict: the value was none'],
      ['cas k none a', 'ok'],
      ['cas k none b', 'fail conflict: the value was a'],
      [`append k "'; --"`, /a'; --/],
      ['add k 1', /^fail not-a-number/],
      ['del k', 'ok'],
      ['del k', 'ok'],
      ['add k 0.10', /^ok 0\.1(?!\d)/],
      ['add k -0.1', /^ok 0(?![.\d])/],
      ['cas k 0 none', 'ok'],
      ['get k', 'none'],
      [`put big ${'x'.repeat(60_000)}`, 'ok'],
      [`append big ${'x'.repeat(6_000)}`, /^fail too-large/],
    ]
    for (const [line, answer] of script) expect(await say(lab, `${line} timeout=20s`), line.slice(0, 30)).toMatch(answer)
    expect(await (await primary()).query("SELECT key FROM kv WHERE key = 'k'")).toEqual([])
  })

  it('fails a write to a standby (25006)', async () => {
    expect(await putAnd(await connectTo(lab, 'n2'), 'standby')).toMatchObject({ outcome: 'fail', code: 'read-only' })
  })

  it('fails a COMMIT that is refused for write skew (40001)', async () => {
    const [first, second] = [await primary(), await primary()]
    await second.query("BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT count(*) FROM kv; INSERT INTO kv VALUES ('skew-2', '')")
    const outcome = await putAnd(first, 'skew-1', () => first.query('SELECT count(*) FROM kv').then(() => second.commit()), {
      ...USUAL,
      isolation: 'serializable',
    })
    expect([outcome.outcome, outcome.code, await stored('skew-1')]).toEqual(['fail', 'serialization', null])
  })

  it('fails one of two transactions in a deadlock (40P01)', async () => {
    const [first, second] = [await primary(), await primary()]
    let hasLocked = 0
    const cross = (connection: Connection, own: string, other: string): Promise<Outcome> =>
      putAnd(connection, own, async () => {
        hasLocked++
        await whenTrue(() => hasLocked === 2)
        await put(connection, other)
      })
    const outcomes = await Promise.all([cross(first, 'left', 'right'), cross(second, 'right', 'left')])
    expect(outcomes.map(({ outcome, code }) => `${outcome} ${code}`).sort()).toEqual(['fail deadlock', 'ok undefined'])
  })

  it('fails a COMMIT that violates a deferred constraint (class 23)', async () => {
    const connection = await primary()
    const violate = (): unknown => connection.query('CREATE TABLE once (n int UNIQUE INITIALLY DEFERRED); INSERT INTO once VALUES (1), (1)')
    expect(await putAnd(connection, 'deferred', violate)).toMatchObject({ outcome: 'fail', code: 'constraint' })
    expect(await stored('deferred')).toBeNull()
  })

  it('fails a COMMIT that answers ROLLBACK', async () => {
    const connection = await primary()
    const outcome = await putAnd(connection, 'swallowed', () => connection.query('SELECT 1 / 0').catch(() => {}))
    expect([outcome.outcome, outcome.code, await stored('swallowed')]).toEqual(['fail', 'rolled-back', null])
  })

  it('fails a transaction whose connection ends before COMMIT', async () => {
    const connection = await primary()
    const outcome = await putAnd(connection, 'early', () => connection.query('SELECT pg_terminate_backend(pg_backend_pid())'))
    expect([outcome.outcome, await stored('early'), connection.isClosed]).toEqual(['fail', null, true])
  })

  it('fails a write that waits too long for a lock, and keeps the connection usable', async () => {
    const [holder, waiter] = [await primary(), await primary()]
    await holder.query("BEGIN; INSERT INTO kv VALUES ('held', '')")
    expect(await putAnd(waiter, 'held', undefined, { ...USUAL, timeoutMs: 1_000 })).toMatchObject({ outcome: 'fail', code: 'locked' })
    expect(await putAnd(waiter, 'free')).toEqual({ outcome: 'ok' })
  })

  it('commits nothing on an open connection while the server sleeps', async () => {
    const [connection, standby] = [await primary(), await connectTo(lab, 'n2')]
    const pid = (await connection.query('SELECT pg_backend_pid() AS pid'))[0]?.pid
    await must(lab, 'put awake 1 timeout=20s', 'sleep n1')
    let isAnswered = false
    const insert = connection.query("INSERT INTO kv VALUES ('asleep', 'written')").then(() => (isAnswered = true))
    expect((await lab.do('put awake 2 via=n1 timeout=500ms')).status).not.toBe('ok')
    expect([isAnswered, (await readKey(standby, 'asleep')).value]).toEqual([false, null])
    expect(readFileSync(`/proc/${pid}/status`, 'utf8')).toMatch(/^State:\s+T/m)
    await must(lab, 'wake n1')
    await insert
    expect(await stored('asleep')).toBe('written')
  })

  it('reports an unknown outcome however a wait for a standby ends, since the row is there', async () => {
    await must(lab, 'set sync-standbys=1', 'put confirmed 1 timeout=20s', 'cut n1 | n2')
    const observer = await primary()
    for (const [how, code] of [
      ['pg_cancel_backend', 'unconfirmed'],
      ['pg_terminate_backend', 'disconnected'],
    ] as const) {
      const outcome = putAnd(await primary(), how)
      await observer.query(`SELECT ${how}($1)`, [await backendWaitingFor(observer, 'SyncRep')])
      expect(await outcome).toMatchObject({ outcome: 'info', code })
      await eventually(async () => expect(await stored(how)).toBe('written'), 50)
    }
    // After a timeout the lab's client leaves the server waiting, so the commit stays invisible until a standby has it.
    expect(await say(lab, 'put waiting written timeout=1s')).toMatch(/^unknown timeout/)
    expect(await observer.query("SELECT wait_event FROM pg_stat_activity WHERE application_name = 'c0'")).toEqual([
      { wait_event: 'SyncRep' },
    ])
    expect(await stored('waiting')).toBeNull()
    await must(lab, 'heal')
    await eventually(async () => expect(await stored('waiting')).toBe('written'), 50)
  })
})
