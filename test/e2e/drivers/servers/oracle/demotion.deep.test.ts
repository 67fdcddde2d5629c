/** Compares the sessions that a demoted primary of the lab keeps with those of a plain PostgreSQL standby and a plain Redis replica. */

import type pg from 'pg'
import { expect, test } from 'vitest'
import { describeWith } from '../../../../needs.ts'
import { eventually, whenTrue } from '../../../../wait.ts'
import { codeOf, loggedIn, outcomeOf, postgresClient, redisClient } from './clients.ts'
import { openLabSite, openPlainPostgres, openPlainRedis, type Site } from './sites.ts'

const LONG = { timeout: 180_000 }
const INSERT = 'INSERT INTO orders VALUES (1)'
const SCHEMA = `
  CREATE TABLE orders (id int); INSERT INTO orders VALUES (0); CREATE UNLOGGED TABLE cache (id int); CREATE SEQUENCE numbers CACHE 20;
  CREATE PROCEDURE sneak() LANGUAGE plpgsql AS $$ BEGIN
    PERFORM set_config('default_transaction_read_only', 'off', false); COMMIT; ${INSERT}; END $$;
  CREATE ROLE eager LOGIN PASSWORD 'eager'; ALTER ROLE eager SET default_transaction_read_only = off; GRANT ALL ON orders TO eager;
  ALTER ROLE eager SET work_mem = '7MB'; GRANT eager TO lab`

type Statement = string | pg.QueryConfig

interface Case {
  /** Runs before the demotion. */
  readonly before?: readonly Statement[]
  readonly after: readonly Statement[]
  readonly options?: string
  readonly user?: string
  readonly database?: string
}

const NAMED_INSERT = { name: 'save', text: 'INSERT INTO orders SELECT $1::int WHERE false', values: [1] }
const NAMED_SELECT = { name: 'add', text: 'SELECT $1::int + 1', values: [1] }
const OVERRIDE = 'SET default_transaction_read_only = off'

const WRITES: Readonly<Record<string, Case>> = {
  simple: { after: [INSERT] },
  extended: { after: [{ text: 'INSERT INTO orders VALUES ($1)', values: [1] }] },
  prepared: { before: [NAMED_INSERT], after: [NAMED_INSERT] },
  'prepared in SQL': { before: [`PREPARE save AS ${INSERT}`], after: ['EXECUTE save'] },
  'begin read write': { after: ['BEGIN READ WRITE'] },
  'begin read write in one query': { after: [`begin read write; ${INSERT}; commit`] },
  'set transaction': { after: ['BEGIN', 'SET TRANSACTION READ WRITE'] },
  'session characteristics': { after: ['SET SESSION CHARACTERISTICS AS TRANSACTION READ WRITE', INSERT] },
  'default, set before': { before: [OVERRIDE], after: [INSERT] },
  'default, set after': { after: [OVERRIDE, INSERT] },
  'default, set in a procedure': { after: ['CALL sneak()'] },
  'default of the login': { options: '-c default_transaction_read_only=off', after: [INSERT] },
  'default of the role': { user: 'eager', after: [INSERT] },
  'default of the database': { database: 'eager', after: ['CREATE TABLE more ()'] },
  'local commit': { before: [OVERRIDE, 'SET synchronous_commit = local'], after: [INSERT] },
  nextval: { before: [OVERRIDE, "SELECT nextval('numbers')"], after: ["SELECT nextval('numbers')"] },
  'create table': { after: [OVERRIDE, 'CREATE TABLE more ()'] },
  'temporary table': { after: [OVERRIDE, 'CREATE TEMP TABLE more ()'] },
  'unlogged table': { after: [OVERRIDE, 'INSERT INTO cache VALUES (1)'] },
  'alter role': { after: [OVERRIDE, 'ALTER ROLE lab SET work_mem = 100'] },
  'for update': { after: [OVERRIDE, 'SELECT * FROM orders FOR UPDATE'] },
  'lock table': { after: ['BEGIN', 'LOCK orders'] },
  'large object': { after: ['SELECT lo_create(0)'] },
  'transaction id': { after: ['SELECT txid_current()'] },
  notify: { after: ['NOTIFY jobs'] },
  vacuum: { after: ['VACUUM orders'] },
}

const OTHERS: Readonly<Record<string, Case>> = {
  read: { after: ['SELECT id FROM orders'] },
  role: {
    after: ['SELECT pg_is_in_recovery()', 'SHOW in_hot_standby', 'SHOW transaction_read_only', 'SHOW default_transaction_read_only'],
  },
  serializable: { after: ['BEGIN ISOLATION LEVEL SERIALIZABLE'] },
  prepared: { before: [NAMED_SELECT], after: [NAMED_SELECT] },
  settings: {
    before: ["SET TIME ZONE 'Asia/Tokyo'", `SET search_path = "it's", public`, "SET app.tenant = 'ä''b'", 'SET ROLE eager'],
    after: ['SHOW timezone', 'SHOW search_path', 'SHOW app.tenant', 'SELECT current_user, session_user', 'RESET ROLE', 'SELECT user'],
  },
  'another user': { user: 'eager', after: ['SELECT current_user, session_user', 'SHOW work_mem', 'SHOW is_superuser'] },
  'advisory locks': {
    before: ['SELECT pg_advisory_lock(-5000000000), pg_advisory_lock_shared(-1, 2)'],
    after: ['SELECT pg_advisory_unlock(-5000000000) AS a, pg_advisory_unlock_shared(-1, 2) AS b'],
  },
}

async function createSchema(url: string): Promise<void> {
  const { pg: client } = await loggedIn(postgresClient(url))
  for (const sql of [SCHEMA, 'CREATE DATABASE eager', `ALTER DATABASE eager ${OVERRIDE}`]) await client.query(sql)
}

/** Opens a session for each case. The returned function runs the rest of each, and gives the rows or the SQLSTATE of each statement. */
async function begin(url: string, cases: Readonly<Record<string, Case>>): Promise<() => Promise<Record<string, unknown[]>>> {
  const sessions: [string, pg.Client, Case][] = []
  for (const [name, one] of Object.entries(cases)) {
    const login = new URL(url)
    if (one.user !== undefined) Object.assign(login, { username: one.user, password: one.user })
    if (one.database !== undefined) login.pathname = one.database
    const { pg: client } = await loggedIn(postgresClient(login.href, { options: one.options }))
    // A standby refuses some of these already.
    for (const statement of one.before ?? []) await outcomeOf(client.query(statement))
    sessions.push([name, client, one])
  }
  return async () => {
    const results: Record<string, unknown[]> = {}
    for (const [name, client, { after }] of sessions) {
      results[name] = []
      for (const statement of after) results[name].push(await client.query(statement).then(({ rows }) => rows, codeOf))
    }
    return results
  }
}

/** Returns the parameters that the server reports to a session, by which libpq's `target_session_attrs` chooses a server. */
function reportedTo({ pg: client }: { pg: pg.Client }): Record<string, string> {
  const reported: Record<string, string> = {}
  client.connection.on('parameterStatus', ({ parameterName, parameterValue }) => {
    if (['in_hot_standby', 'default_transaction_read_only'].includes(parameterName)) reported[parameterName] = parameterValue
  })
  return reported
}

describeWith('postgres', 'a demoted PostgreSQL', () => {
  test('answers its kept sessions and new ones as a plain standby does', LONG, async () => {
    const plain = await openPlainPostgres()
    await createSchema(plain.url)
    const standby = await plain.startStandby()
    const writes = await (await begin(standby.url, WRITES))()
    const others = await (await begin(standby.url, OTHERS))()
    const witness = postgresClient(standby.url)
    const reported = reportedTo(witness)
    await witness.login
    for (const [name, results] of Object.entries(writes)) expect(results.at(-1), name).toEqual(expect.stringMatching(/^[0-9A-Z]{5}$/))
    expect(writes).toMatchObject({ simple: ['25006'], 'begin read write': ['0A000'] })
    expect(reported).toMatchObject({ in_hot_standby: 'on' })

    const { url, lab, must } = await openLabSite('postgres', { 'sync-standbys': '1' })
    await createSchema(url)
    const [finishWrites, finishOthers] = [await begin(url, WRITES), await begin(url, OTHERS)]
    const kept = postgresClient(url)
    const reportedToKept = reportedTo(kept)
    await kept.login
    await must('switchover n2')
    expect(await finishWrites()).toEqual(writes)
    expect(await finishOthers()).toEqual(others)
    await kept.pg.query('SELECT')
    expect(reportedToKept).toEqual(reported)

    const oldPrimary = Object.assign(new URL(url), { host: (await lab.env('c1')).SPLITBRAIN_ADDRESSES?.split(',')[0] })
    expect(await (await begin(oldPrimary.href, WRITES))()).toEqual(writes)

    // A standby without the newest data is neither promoted nor offered to readers.
    expect(await lab.do('promote n1')).toMatchObject({ status: 'fail', code: 'refused' })
    for (let turn = 0; turn < 2; turn++) {
      const reader = await loggedIn(postgresClient(String((await lab.env('c1')).DATABASE_READER_URL)))
      expect((await reader.pg.query('SHOW cluster_name')).rows).toEqual([{ cluster_name: 'n3' }])
    }
    expect(await must('rejoin n1')).toContain('rewound')
    expect(await kept.ending).toBe('closed')
  })

  test.each(['read-only', 'restart'])('with demote=%s, loses no write of sessions that override every setting', LONG, async (demote) => {
    const { url, must } = await openLabSite('postgres', { demote })
    await createSchema(url)
    const open = () => loggedIn(postgresClient(url, { options: '-c default_transaction_read_only=off -c synchronous_commit=local' }))
    const [late, ...writers] = [await open(), await open(), await open(), await open()]
    await late.pg.query('BEGIN; INSERT INTO orders VALUES (-1)')
    const acknowledged: number[] = [0]
    let last = 0
    const errors = writers.map(async (writer) => {
      for (;;) {
        const id = ++last
        const steps = ['BEGIN READ WRITE', { text: 'INSERT INTO orders VALUES ($1)', values: [id] }, 'COMMIT']
        for (const step of steps) {
          const outcome = await outcomeOf(writer.pg.query(step))
          if (outcome !== 'ok') return outcome
        }
        acknowledged.push(id)
      }
    })
    await whenTrue(() => acknowledged.length > 20)
    await must('switchover n2')
    expect(await Promise.all(errors)).toEqual(writers.map(() => (demote === 'restart' ? '57P01' : '0A000')))
    expect(await late.ending).toBe('57P01')
    const { rows } = await (await open()).pg.query('SELECT id FROM orders ORDER BY id')
    expect(rows.map(({ id }) => id)).toEqual(acknowledged.toSorted((a, b) => a - b))
  })

  test('goes on with its held sessions if the standby does not catch up', LONG, async () => {
    const { url, lab, must } = await openLabSite('postgres')
    const session = await loggedIn(postgresClient(url))
    await session.pg.query('CREATE TEMP TABLE mine ()')
    await must('hold n1 -> n2')
    expect(await lab.do('switchover n2')).toMatchObject({ status: 'fail', code: 'refused' })
    expect([await session.write(), await outcomeOf(session.pg.query('TABLE mine'))]).toEqual(['ok', 'ok'])
  })
})

describeWith('redis', 'a demoted Redis', () => {
  async function observe({ url }: Site, demote: () => Promise<unknown>): Promise<object> {
    const open = () => eventually(() => loggedIn(redisClient(url)), 50)
    const [{ redis }, worker, subscriber, transaction] = [await open(), await open(), await open(), await open()]
    await subscriber.redis.subscribe('news')
    await transaction.redis.multi({ pipeline: false })
    await transaction.write()
    const waiting = outcomeOf(worker.redis.blpop('jobs', 0))
    await whenTrue(async () => String(await redis.client('LIST')).includes('cmd=blpop'), 50)
    await demote()
    return {
      waiting: await waiting,
      write: await outcomeOf(redis.set('key', 1)),
      script: await outcomeOf(redis.eval("return redis.call('SET', KEYS[1], 1)", 1, 'key')),
      waitAgain: await outcomeOf(worker.redis.blpop('jobs', 0)),
      transaction: await outcomeOf(transaction.redis.exec()),
      read: await outcomeOf(redis.get('key')),
      subscriber: await outcomeOf(subscriber.redis.ping()),
      role: (await redis.role())[0],
    }
  }

  test('answers its kept connections as after a plain REPLICAOF', LONG, async () => {
    const [old, successor] = [await openPlainRedis(), await openPlainRedis()]
    const plain = await observe(old, async () => {
      const { redis } = await loggedIn(redisClient(old.url))
      const { hostname, port, password } = new URL(successor.url)
      await redis.config('SET', 'masterauth', password)
      await redis.replicaof(hostname, port)
      await whenTrue(async () => (await redis.info('replication')).includes('master_link_status:up'), 50)
    })
    expect(plain).toMatchObject({ waiting: 'UNBLOCKED', write: 'READONLY', read: 'ok', role: 'slave' })
    const site = await openLabSite('redis', { preset: 'fast' })
    expect(await observe(site, () => site.must('switchover n2'))).toEqual(plain)
  })
})
