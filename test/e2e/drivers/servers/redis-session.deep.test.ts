/** Tests Redis mode's operations and each row of its error table against one real server, without a lab. */

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import { RedisConnection } from '../../../../src/drivers/servers/redis/connection.ts'
import { parseInfo } from '../../../../src/drivers/servers/redis/replies.ts'
import { RedisSession } from '../../../../src/drivers/servers/redis/session.ts'
import { KvStore } from '../../../../src/models/kv-store.ts'
import { outcomeOfStore } from '../../../../src/modes/shared/client/store-outcome.ts'
import type { Operation } from '../../../../src/protocol/machine.ts'
import { MAX_VALUE_BYTES } from '../../../../src/protocol/size-limits.ts'
import { describeWith } from '../../../needs.ts'
import { until } from '../../../wait.ts'

type Request = Pick<Operation, 'f' | 'key' | 'value'>

const PASSWORD = 'only-for-this-test'
const WRITES: readonly Request[] = [
  { f: 'put', key: 'k', value: '2' },
  { f: 'del', key: 'k', value: null },
  { f: 'cas', key: 'k', value: ['1', '2'] },
  { f: 'cas', key: 'k', value: ['other', '2'] },
  { f: 'add', key: 'k', value: '1' },
  { f: 'append', key: 'k', value: '0' },
]

describeWith('redis', 'a session with a real Redis server', () => {
  // This listener accepts connections and never answers. It stands for a primary that a replica cannot synchronize with.
  const silent = createServer((socket) => socket.resume().on('error', () => {}))
  const connections: RedisConnection[] = []
  let dir: string
  let port: number
  let server: ChildProcess
  let admin: RedisConnection

  const open = (): Promise<RedisConnection> => RedisConnection.open({ host: '127.0.0.1', port }, PASSWORD, 10_000)
  const info = async (field: string): Promise<string | undefined> => parseInfo(String(await admin.call('INFO'))).get(field)

  async function openSession(waitReplicas = 0, waitTimeoutMs = 20): Promise<RedisSession> {
    const connection = await open()
    connections.push(connection)
    return new RedisSession('n1', connection, () => ({ waitReplicas, waitTimeoutMs }))
  }

  async function expectAllWritesToFail(session: RedisSession, code: string): Promise<void> {
    for (const write of WRITES) expect(await session.perform(write), write.f).toMatchObject({ outcome: 'fail', code })
  }

  const becomeReplica = (): Promise<unknown> => admin.call('REPLICAOF', '127.0.0.1', (silent.address() as AddressInfo).port)

  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'redis-session-'))
    const placeholder = createServer()
    await Promise.all([placeholder, silent].map((listener) => once(listener.listen(0, '127.0.0.1'), 'listening')))
    port = (placeholder.address() as AddressInfo).port
    await once(placeholder.close(), 'close')
    const flags = ['--bind', '127.0.0.1', '--port', String(port), '--requirepass', PASSWORD, '--save', '', '--enable-debug-command', 'yes']
    server = spawn('sh', ['-c', 'exec "$(command -v redis-server || command -v valkey-server)" "$@"', 'sh', ...flags], { cwd: dir })
    let log = ''
    server.stdout?.on('data', (chunk) => {
      log += chunk
    })
    await until('the server listens', () => log.includes('Ready to accept connections'))
    admin = await open()
    await admin.call('SET', 'k', '1')
  })

  afterEach(async () => {
    for (const connection of connections.splice(0)) connection.close()
    await admin.call('REPLICAOF', 'NO', 'ONE')
    await admin.call('CONFIG', 'SET', 'min-replicas-to-write', 0, 'replica-serve-stale-data', 'yes', 'replica-read-only', 'yes')
    await admin.call('FLUSHALL')
    await admin.call('SET', 'k', '1')
  })

  afterAll(async () => {
    admin?.close()
    silent.close()
    if (server.kill('SIGKILL')) await once(server, 'exit')
    rmSync(dir, { recursive: true })
  })

  async function expectSameAsKvStore(session: RedisSession, requests: readonly Request[]): Promise<void> {
    const store = new KvStore()
    await admin.call('DEL', 'x')
    for (const request of requests.flatMap((write) => [write, { f: 'get', key: 'x', value: null }])) {
      const response = request.f === 'get' ? store.read('x') : store.apply(request as Parameters<KvStore['apply']>[0])
      expect(await session.perform(request)).toEqual({ ...outcomeOfStore(request, response), node: 'n1' })
    }
  }

  it('gives the results of KvStore for random operations', async () => {
    const session = await openSession()
    const decimal = fc.stringMatching(/^[+-]?[0159]{1,24}(\.[0459]{1,9})?$/)
    const text = fc.oneof(decimal, fc.constantFrom('', '=', '0', '-0', '1.', '.5', '1e3', ' 1', '1\n', 'é😀', 'a\0b'))
    const optional = fc.option(fc.constantFrom('', '=', '0'), { freq: 2 })
    const key = fc.constant('x')
    const request = fc.oneof(
      { weight: 4, arbitrary: fc.record({ f: fc.constant('add'), key, value: decimal }) },
      { weight: 3, arbitrary: fc.record({ f: fc.constantFrom('put', 'add', 'append'), key, value: text }) },
      { weight: 2, arbitrary: fc.record({ f: fc.constant('cas'), key, value: fc.tuple(optional, optional) }) },
      { weight: 1, arbitrary: fc.record({ f: fc.constant('del'), key, value: fc.constant(null) }) },
    )
    const property = fc.property(fc.array(request, { minLength: 4, maxLength: 8 }), (all) => expectSameAsKvStore(session, all))
    await fc.assert(property, { numRuns: 200 })
  })

  it.each([
    ['add', '0.0000005', '0'],
    ['add', '-0.0000004', '0'],
    ['add', '-0.0000005', '0'],
    ['add', '-1.5', '1.50'],
    ['add', '999.9999995', '0'],
    ['add', '9'.repeat(400), '1'],
    ['add', '9'.repeat(401), '1'],
    ['append', 'a'.repeat(MAX_VALUE_BYTES - 2), 'é'],
    ['append', 'a'.repeat(MAX_VALUE_BYTES - 1), 'é'],
  ])('gives the result of KvStore at a limit of %s (case %#)', async (f, before, value) => {
    await expectSameAsKvStore(await openSession(), [
      { f: 'put', key: 'x', value: before },
      { f, key: 'x', value },
    ])
  })

  it('reports READONLY as fail, also for a cas that would conflict', async () => {
    await becomeReplica()
    await expectAllWritesToFail(await openSession(), 'not-primary')
    expect(await admin.call('GET', 'k')).toBe('1')
  })

  it('reports NOREPLICAS as fail', async () => {
    await admin.call('CONFIG', 'SET', 'min-replicas-to-write', 1)
    await expectAllWritesToFail(await openSession(), 'no-replicas')
    expect(await admin.call('GET', 'k')).toBe('1')
  })

  it('reports MASTERDOWN as fail', async () => {
    await admin.call('CONFIG', 'SET', 'replica-serve-stale-data', 'no', 'replica-read-only', 'no')
    await becomeReplica()
    await expectAllWritesToFail(await openSession(), 'no-primary')
    await admin.call('REPLICAOF', 'NO', 'ONE')
    expect(await admin.call('GET', 'k')).toBe('1')
  })

  it('reports LOADING as fail', async () => {
    const [session, loader] = [await openSession(), await open()]
    connections.push(loader)
    // The server loads one key in 10 ms, and answers clients after each, until the test ends the delay.
    await admin.call('DEBUG', 'POPULATE', 2_000, 'filler', 1_100)
    await admin.call('CONFIG', 'SET', 'rdbcompression', 'no', 'key-load-delay', 10_000, 'loading-process-events-interval-bytes', 1_024)
    const reloaded = loader.call('DEBUG', 'RELOAD')
    await until('the server is loading', async () => (await info('loading')) === '1')
    await expectAllWritesToFail(session, 'loading')
    await admin.call('CONFIG', 'SET', 'key-load-delay', 0)
    await reloaded
    expect(await admin.call('GET', 'k')).toBe('1')
  })

  it('reports "Connection is closed." as unknown even for an unsent write, and does not reconnect', async () => {
    const session = await openSession()
    await admin.call('CLIENT', 'KILL', 'TYPE', 'normal')
    await until('the session notices', () => session.isClosed)
    expect(await session.perform({ f: 'put', key: 'k', value: '2' })).toMatchObject({ outcome: 'info', code: 'disconnected' })
    expect(await admin.call('GET', 'k')).toBe('1')
  })

  it('reports a write to a socket that is no longer writable as fail', async () => {
    const session = await openSession()
    session.close()
    const results = await Promise.all(WRITES.map((write) => session.perform(write)))
    for (const result of results) expect(result).toMatchObject({ outcome: 'fail', code: 'not-connected' })
    expect(await admin.call('GET', 'k')).toBe('1')
  })

  it('reports a write whose answer is lost as unknown, and applies it once', async () => {
    const connection = await open()
    const session = new RedisSession('n1', connection, () => ({ waitReplicas: 0, waitTimeoutMs: 1 }))
    const unanswered = connection.call('CLIENT', 'REPLY', 'OFF').catch(() => null)
    const result = session.perform({ f: 'add', key: 'k', value: '1' })
    await until('the write is applied', async () => (await admin.call('GET', 'k')) === '2')
    await admin.call('CLIENT', 'KILL', 'TYPE', 'normal')
    await unanswered
    expect(await result).toMatchObject({ outcome: 'info', code: 'disconnected' })
    expect(session.isClosed).toBe(true)
    expect(await admin.call('GET', 'k')).toBe('2')
  })

  it('reports a WAIT that falls short as unknown, since the write has happened', async () => {
    const session = await openSession(1)
    expect(await session.perform({ f: 'put', key: 'k', value: '2' })).toMatchObject({ outcome: 'info', code: 'unconfirmed' })
    expect(await session.perform({ f: 'get', key: 'k', value: null })).toMatchObject({ outcome: 'ok', value: '2' })
    expect(await session.perform({ f: 'cas', key: 'k', value: ['1', '3'] })).toMatchObject({ outcome: 'fail', was: '2' })
  })

  it('reports a write as unknown if the server is demoted during WAIT', async () => {
    const result = (await openSession(1, 60_000)).perform({ f: 'put', key: 'k', value: '2' })
    await until('WAIT blocks', async () => (await info('blocked_clients')) === '1')
    await becomeReplica()
    expect(await result).toMatchObject({ outcome: 'info', code: 'unconfirmed' })
  })

  it('reports an unlisted error as unknown for a write, and as fail for a read', async () => {
    const session = await openSession()
    await admin.call('LPUSH', 'list', 'a')
    expect(await session.perform({ f: 'add', key: 'list', value: '1' })).toMatchObject({ outcome: 'info', code: 'error' })
    expect(await session.perform({ f: 'get', key: 'list', value: null })).toMatchObject({ outcome: 'fail', code: 'error' })
  })

  it('rejects a wrong password, and a server that does not answer in time', async () => {
    await expect(RedisConnection.open({ host: '127.0.0.1', port }, 'wrong', 10_000)).rejects.toThrow('WRONGPASS')
    await expect(RedisConnection.open({ host: '127.0.0.1', port: (silent.address() as AddressInfo).port }, PASSWORD, 20)).rejects.toThrow()
  })
})
