/** Tests `switchover`, the writer address and `lab.env()` with real servers and real client libraries, through the API. */

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Redis } from 'ioredis'
import pg from 'pg'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { openLab } from '../../../../src/api.ts'
import type { LabHandle, OpenLabOptions } from '../../../../src/api-types.ts'
import { describeWith } from '../../../needs.ts'
import { whenTrue } from '../../../wait.ts'

let lab: LabHandle

function useLab(options: OpenLabOptions): void {
  let baseDir: string
  beforeAll(async () => {
    baseDir = mkdtempSync(join(tmpdir(), 'splitbrain-switchover-'))
    lab = await openLab({ ...options, nodes: 3, baseDir, attach: false })
  })
  afterAll(async () => {
    await lab.close()
    rmSync(baseDir, { recursive: true })
  })
}

async function must(line: string): Promise<string> {
  const { status, text = '', value } = await lab.do(line)
  expect(status, `${line}: ${text}`).toBe('ok')
  return value ?? text
}

/** Writes increasing ids from before `commands` until after them, and returns the ids that were acknowledged. */
async function writeDuring(commands: readonly string[], write: (id: number) => Promise<unknown>): Promise<number[]> {
  const acknowledged: number[] = []
  let [last, isRunning] = [0, true]
  const writers = Array.from({ length: 3 }, async () => {
    while (isRunning) {
      const id = ++last
      await write(id).then(
        () => acknowledged.push(id),
        () => {},
      )
      await new Promise((resolve) => setTimeout(resolve, 2))
    }
  })
  const moreWrites = async (): Promise<void> => {
    const goal = acknowledged.length + 20
    await whenTrue(() => acknowledged.length >= goal, 10)
  }
  try {
    await moreWrites()
    for (const command of commands) {
      await must(command)
      await moreWrites()
    }
  } finally {
    isRunning = false
    await Promise.all(writers)
  }
  return acknowledged
}

describeWith('postgres', 'switchover of PostgreSQL', () => {
  useLab({ mode: 'postgres' })

  function openPool(connectionString: string | undefined, max = 1): pg.Pool {
    const pool = new pg.Pool({ connectionString, max, idleTimeoutMillis: 0 }).on('error', () => {})
    onTestFinished(() => pool.end())
    return pool
  }
  const serverOf = async (pool: pg.Pool): Promise<string> => (await pool.query('SHOW cluster_name')).rows[0].cluster_name

  test('loses no acknowledged write although the standby lags, and makes the old primary a standby', async () => {
    const env = await lab.env('c1')
    const pool = openPool(env.DATABASE_URL, 3)
    await pool.query('CREATE SCHEMA shop; CREATE TABLE orders (id int)')
    await must('link n1 -> n2 delay=40ms')
    const acknowledged = await writeDuring(['switchover n2'], (id) => pool.query('INSERT INTO orders VALUES ($1)', [id]))
    await must('heal')
    const stored = new Set((await pool.query('SELECT id FROM orders')).rows.map(({ id }) => id))
    expect(acknowledged.filter((id) => !stored.has(id))).toEqual([])
    await lab.expect('role(n1) = standby')
    expect(await must('status')).toContain('new connections to writer go to n2')
    expect(['n1', 'n3']).toContain(await serverOf(openPool(env.DATABASE_READER_URL)))
  })

  test('is refused if it could lose writes, and the primary stays writable', async () => {
    await must('isolate n3')
    expect(await lab.do('switchover n3')).toMatchObject({ status: 'fail', text: expect.stringContaining('n3') })
    expect(await lab.do('switchover n2')).toMatchObject({ status: 'fail', text: 'n2 is already the primary' })
    await must('put city Oslo')
    await must('heal')
  })

  test('with demote=read-only, a kept connection stays with the old primary, and a new one reaches the new primary', async () => {
    const { DATABASE_URL } = await lab.env('c1')
    const kept = openPool(DATABASE_URL)
    const session = await kept.connect()
    onTestFinished(() => session.release())
    await must('set demote=read-only')
    await must('switchover n1')
    await expect(session.query('INSERT INTO orders VALUES (0)')).rejects.toMatchObject({ code: '25006' })
    const fresh = openPool(DATABASE_URL)
    await fresh.query('INSERT INTO orders VALUES (0)')
    expect(await serverOf(fresh)).toBe('n1')
  })

  test('faults apply at the writer address, which stays with a dead primary until a promotion', async () => {
    const pool = openPool((await lab.env('c1')).DATABASE_URL)
    await must('disconnect c1 | n1')
    await expect(serverOf(pool)).rejects.toThrow()
    await must('heal')
    await must('kill n1')
    await expect(serverOf(pool)).rejects.toMatchObject({ code: 'ECONNREFUSED' })
    expect(await lab.do('switchover')).toMatchObject({ status: 'fail', text: expect.stringContaining('no primary is running') })
    await must('promote n3')
    expect(await serverOf(pool)).toBe('n3')
  })
})

describeWith('redis', 'switchover of Redis', () => {
  // The second command keeps the shell alive, so that the application is its descendant.
  const start = `"${process.execPath}" "${join(import.meta.dirname, 'fixtures/discovering-app.mjs')}"; true`
  useLab({ mode: 'redis', settings: { preset: 'fast' }, app: { start, ready: 'none' } })

  async function throughSentinels(): Promise<Redis> {
    const env = await lab.env('c1')
    const sentinels = String(env.REDIS_SENTINELS)
      .split(',')
      .map((address) => ({ host: String(address.split(':')[0]), port: Number(address.split(':')[1]) }))
    const login = { name: String(env.REDIS_SENTINEL_NAME), password: env.REDIS_PASSWORD, sentinelPassword: env.REDIS_SENTINEL_PASSWORD }
    const redis = new Redis({ sentinels, ...login }).on('error', () => {})
    onTestFinished(() => redis.disconnect())
    return redis
  }

  test('loses no acknowledged write, of a client of the Sentinels or of the writer address', async () => {
    const direct = new Redis(String((await lab.env('c1')).REDIS_URL)).on('error', () => {})
    onTestFinished(() => direct.disconnect())
    const discovering = await throughSentinels()
    await must('link n1 -> n3 delay=100ms')
    const acknowledged = await writeDuring(['switchover n3', 'heal', 'switchover n1'], (id) =>
      (id % 2 ? direct : discovering).sadd('ids', id),
    )
    const stored = new Set((await direct.smembers('ids')).map(Number))
    expect(acknowledged.filter((id) => !stored.has(id))).toEqual([])
    await lab.expect('role(n3) = replica')
  })

  test("a copy of the application and a client in the test's process stay the same callers at the address that a Sentinel names", async () => {
    // The cut of an idle client counts as struck only if that client has sent a request.
    await must('get city as=c2')
    // Any fault that touches n1 holds the callers that the relay cannot identify.
    await must('cut c2 -> n1')
    const redis = await throughSentinels()
    expect(await redis.ping()).toBe('PONG')
    const beats = Number(await redis.get('beats'))
    await whenTrue(async () => Number(await redis.get('beats')) > beats + 2, 10)
    await must('disconnect a1 | n1')
    await whenTrue(async () => (await must('stderr a1')).includes('ECONNRESET'), 10)
    const closed = new Promise((resolve) => redis.once('close', () => resolve('closed')))
    await must('disconnect c1 | n1')
    expect(await closed).toBe('closed')
    await must('heal')
  })

  test('demote=read-only keeps connections, so only a client that reconnects on READONLY writes again', async () => {
    const url = String((await lab.env('c1')).REDIS_URL)
    const naive = new Redis(url)
    const careful = new Redis(url, { reconnectOnError: ({ message }) => message.startsWith('READONLY') })
    for (const client of [naive, careful]) onTestFinished(() => client.on('error', () => {}).disconnect())
    const connectionId = await naive.client('ID')
    await must('set demote=read-only')
    const acknowledged = await writeDuring(['switchover n2'], (id) => (id % 2 ? naive : careful).sadd('kept', id))
    expect(await careful.smismember('kept', acknowledged)).not.toContain(0)
    await expect(naive.set('late', 1)).rejects.toThrow('READONLY')
    expect(await naive.client('ID')).toBe(connectionId)
    await must('switchover n1')
  })

  test('the Sentinels still replace a dead primary afterwards', async () => {
    await must('kill n1')
    await must('put city Oslo timeout=20s')
  })
})

describeWith('etcd', 'switchover of etcd', () => {
  useLab({ mode: 'etcd' })

  test('moves the leadership, and the writer address with it', async () => {
    await must('put city Oslo')
    const [leader] = /^n\d/.exec(await must('switchover follower')) ?? []
    await lab.expect(`role(${leader}) = leader`)
    expect(await must('status')).toContain(`new connections to writer go to ${leader}`)
    expect(await must('switchover')).not.toContain(leader)
    expect(await must('get city')).toBe('Oslo')
  })

  test('the variables log a client in', async () => {
    const env = await lab.env()
    const body = JSON.stringify({ name: env.ETCD_USERNAME, password: env.ETCD_PASSWORD })
    const reply = await fetch(`${env.ETCD_ENDPOINTS?.split(',')[1]}/v3/auth/authenticate`, { method: 'POST', body })
    expect(await reply.json()).toHaveProperty('token')
    await expect(lab.env('n1')).rejects.toMatchObject({ code: 'usage' })
  })
})
