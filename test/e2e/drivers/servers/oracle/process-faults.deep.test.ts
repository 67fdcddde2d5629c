/** Kills, restarts and stops a plain server and the lab's primary, and compares what a client sees of both. */

import { setTimeout as pause } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { describeWith } from '../../../../needs.ts'
import { eventually, whenTrue } from '../../../../wait.ts'
import { type Client, loggedIn, postgresClient, redisClient } from './clients.ts'
import { openLabSite, openPlainPostgres, openPlainRedis, type Site } from './sites.ts'

/** A running server answers well within this time. */
const SILENCE_MS = 500
/** What a server says between opening its port and being ready. Whether a client meets it depends on timing. */
const STARTING = ['57P03', 'LOADING']

const orSilence = (outcome: Promise<string>): Promise<string> => Promise.race([outcome, pause(SILENCE_MS, 'silent')])

async function observe(site: Site, connect: (url: string) => Client): Promise<object> {
  const open = (): Promise<Client> => eventually(() => loggedIn(connect(site.url)), 50)
  const [idle, writer] = [await open(), await open()]

  await site.sleep()
  const [caller, write] = [connect(site.url), writer.write()]
  const [login, ending, answer] = await Promise.all([caller.login, idle.ending, write].map(orSilence))
  const hang = { hasConnected: caller.hasConnected(), login, idle: ending, write: answer }
  await site.wake()
  const afterHang = { login: await caller.login, write: await write }

  // The server is stopped first, so that it dies with the request unread.
  await site.sleep()
  const lostWrite = writer.write()
  await orSilence(lostWrite)
  await site.kill()
  const crash = { login: await connect(site.url).login, idle: await idle.ending, write: await lostWrite }

  const logins = new Set<string>()
  const restarted = site.restart()
  await whenTrue(async () => logins.add(await connect(site.url).login).has('ok'), 1)
  await restarted
  const restart = { errors: [...logins].filter((code) => !['ok', 'ECONNREFUSED', ...STARTING].includes(code)) }
  return { hang, afterHang, crash, restart }
}

const SYSTEMS = [
  { name: 'postgres', openPlain: openPlainPostgres, connect: postgresClient, settings: {} },
  { name: 'redis', openPlain: openPlainRedis, connect: redisClient, settings: { 'down-after': '30s' } },
] as const

for (const { name, openPlain, connect, settings } of SYSTEMS)
  describeWith(name, `the process faults of ${name}`, () => {
    test('look the same with and without the lab', { timeout: 120_000 }, async () => {
      const plain = await observe(await openPlain(), connect)
      expect(plain).toEqual({
        hang: { hasConnected: true, login: 'silent', idle: 'silent', write: 'silent' },
        afterHang: { login: 'ok', write: 'ok' },
        crash: { login: 'ECONNREFUSED', idle: 'closed', write: 'ECONNRESET' },
        restart: { errors: [] },
      })
      expect(await observe(await openLabSite(name, settings), connect)).toEqual(plain)
    })
  })

describeWith('redis', 'the writer address of a dead primary', () => {
  test('refuses until the Sentinels name another server, and while all servers are dead', { timeout: 120_000 }, async () => {
    const { url, must } = await openLabSite('redis', { preset: 'fast' })
    await must('kill n1')
    const logins = new Set<string>()
    await whenTrue(async () => logins.add(await redisClient(url).login).has('ok'), 50)
    expect([...logins]).toEqual(['ECONNREFUSED', 'ok'])
    await must('kill n2 n3 s1 s2 s3')
    expect(await redisClient(url).login).toBe('ECONNREFUSED')
    await must('restart n2 n3')
    expect(await redisClient(url).login).toBe('ok')
  })
})
