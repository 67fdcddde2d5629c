/** Tests the login against HTTP servers in this process. */
import { once } from 'node:events'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { afterEach, describe, expect, it } from 'vitest'
import { appSettingsOf } from '../../../../../src/application/app-description.ts'
import { type AppSpec, appSpecOf } from '../../../../../src/application/app-spec.ts'
import { openHttpSession } from '../../../../../src/drivers/servers/http/http-session.ts'
import { CredentialStore } from '../../../../../src/drivers/servers/http/login/credential-store.ts'
import { Login } from '../../../../../src/drivers/servers/http/login/login.ts'
import { UsualAnswer } from '../../../../../src/drivers/servers/http/success.ts'
import type { Address, ClientContext, Outcome } from '../../../../../src/drivers/servers/types.ts'
import type { HttpRequestTemplate } from '../../../../../src/protocol/mode.ts'
import { Secrets } from '../../../../../src/secrets/secrets.ts'
import { EnvironmentFailure } from '../../../../../src/util/io/environment-errors.ts'

const CSRF = 'a+b/c&d=1234'
const FORM = { request: 'GET /login', keep: { csrf: '/value="(.*?)"/' } }
const SIGN_IN = { request: 'POST /login', body: 'user[name]=lab&password=open+sesame&csrf={csrf}' }
const PROJECT = { request: 'POST /projects', keep: { project: 'header Location /\\d+$/' } }
const idOf = (n: number): string => String(100_000_000 + n)
const servers: Server[] = []

afterEach(() => {
  for (const server of servers.splice(0)) server.close()
})

/** An application with a login form. Its copies share the projects. */
class Shop {
  readonly projects: string[][] = []
  /** The valid sessions of each copy. */
  sessions = [new Set<string>(), new Set<string>()]
  logins = 0
  isDown = false
  storesFirst = false
  refuse = (response: ServerResponse): unknown => response.writeHead(302, { location: '/login?next=/' }).end()
  onLogin = (): void => {}

  loseSessions(): void {
    for (const sessions of this.sessions) sessions.clear()
  }

  async answer(copy: number, request: IncomingMessage, response: ServerResponse): Promise<unknown> {
    const { method, url = '', headers } = request
    const form = new URLSearchParams(await text(request))
    if (method === 'GET' && url.startsWith('/login'))
      return response.writeHead(200, { 'content-type': 'text/html', 'set-cookie': 'form=1' }).end('<input value="a&#x2B;b/c&amp;d=1234">')
    if (url === '/login') return this.#logIn(copy, form, headers.cookie ?? '', response)
    const [, , project, id] = url.split('/')
    const isKnown = !this.isDown && this.sessions[copy]?.has(/sid=([\w-]+)/.exec(headers.cookie ?? '')?.[1] ?? '')
    if (id !== undefined && (isKnown || this.storesFirst)) this.projects[Number(project)]?.push(id)
    if (!isKnown) return this.refuse(response)
    if (url === '/projects') return response.writeHead(201, { location: `/projects/${this.projects.push([]) - 1}` }).end()
    return response.writeHead(id === undefined ? 200 : 201).end(JSON.stringify(this.projects[Number(project)] ?? []))
  }

  #logIn(copy: number, form: URLSearchParams, cookie: string, response: ServerResponse): unknown {
    this.logins++
    if (this.isDown) return response.writeHead(500).end('no database')
    if (form.get('csrf') !== CSRF || !cookie.includes('form=1')) return response.writeHead(422).end('bad form')
    if (form.get('password') !== 'open sesame') return response.end('wrong password')
    this.onLogin()
    this.sessions[copy]?.add(`session-${this.logins}`)
    return response.writeHead(303, { location: '/home', 'set-cookie': `sid=session-${this.logins}; HttpOnly` }).end()
  }
}

async function open(shop: Shop, login: unknown = [FORM, SIGN_IN, { ...PROJECT, once: true }]) {
  const addresses = new Map<string, Address>()
  for (const copy of [0, 1]) {
    const server = createServer((request, response) => void shop.answer(copy, request, response)).listen(0, '127.0.0.1')
    servers.push(server)
    await once(server, 'listening')
    addresses.set(`a${copy + 1}`, { host: '127.0.0.1', port: (server.address() as AddressInfo).port })
  }
  const description = { start: 'shop', login, write: 'POST /projects/{project}/{id}', read: 'GET /projects/{project}' }
  const spec = appSpecOf(appSettingsOf(description)) as AppSpec
  const { signal } = new AbortController()
  const secrets = new Secrets()
  const addressOf = (copy: string): Address => addresses.get(copy) as Address
  const runCommand = (): Promise<never> => Promise.reject(new Error('this login has no command'))
  const credentials = new CredentialStore(new Login({ spec, secrets, password: '', ending: signal, addressOf, runCommand }))
  await credentials.start('a1')
  const [written, resent] = [new Set<string>(), new Map<string, number>()]
  const onResend = (id: string): void => void resent.set(id, (resent.get(id) ?? 0) + 1)
  const shared = { write: spec.write as HttpRequestTemplate, read: spec.read, usual: new UsualAnswer(), isBeforeFaults: () => true }
  const perform = async (server: string, f: string, value: string | null): Promise<Outcome> => {
    if (value !== null) written.add(value)
    const session = await openHttpSession({ ...shared, server, secrets, credentials, written, resent, onResend }, addressOf(server), signal)
    return session.perform({ id: 1, f, key: '', value, timeoutUs: 0 }, { signal } as ClientContext)
  }
  const write = async (n: number, copy = 'a1'): Promise<string> => (await perform(copy, 'write', idOf(n))).outcome
  return { write, read: (copy = 'a1') => perform(copy, 'read', null), credentials, secrets }
}

describe('a lost login', () => {
  const EXPIRED = { ...SIGN_IN, expired: { json: '$.code == 209' } }

  it.each<[string, Shop['refuse'] | null, object]>([
    ['a redirect to the login page', null, SIGN_IN],
    ['401', (response) => response.writeHead(401).end(), SIGN_IN],
    ['403', (response) => response.writeHead(403).end(), SIGN_IN],
    ['a stated answer', (response) => response.end('{"code": 209}'), EXPIRED],
  ])('is shown by %s, and renewed once for all clients', async (_, refuse, signIn) => {
    const shop = new Shop()
    shop.refuse = refuse ?? shop.refuse
    const { write, read, secrets } = await open(shop, [FORM, signIn, { ...PROJECT, once: true }])
    shop.loseSessions()
    expect(await Promise.all([1, 2, 3].map((n) => write(n)))).toEqual(['ok', 'ok', 'ok'])
    shop.loseSessions()
    expect(await read()).toMatchObject({ outcome: 'ok', value: '3' })
    expect([shop.logins, shop.projects.length]).toEqual([3, 1])
    expect(secrets.mask(`session-1 session-3 ${encodeURIComponent(CSRF)}`)).toBe('SECRET SECRET SECRET')
  })

  it('keeps the first project, even if its step is not marked', async () => {
    const shop = new Shop()
    const { write, read } = await open(shop, [FORM, SIGN_IN, PROJECT])
    await write(1)
    shop.loseSessions()
    await write(2)
    expect((await read()).data).toEqual([idOf(1), idOf(2)])
  })

  it('counts no duplicate for a write that the lab sent again, but any further one', async () => {
    const shop = Object.assign(new Shop(), { storesFirst: true })
    const { write, read } = await open(shop)
    shop.loseSessions()
    await write(1)
    expect([shop.projects[0]?.length, (await read()).value]).toEqual([2, '1'])
    shop.projects[0]?.push(idOf(1))
    expect((await read()).value).toBe('2')
  })

  it('is not tried for each request while the database is down, and succeeds afterwards', async () => {
    const shop = new Shop()
    const { write, read } = await open(shop)
    shop.loseSessions()
    shop.isDown = true
    expect(await Promise.all([1, 2, 3, 4].map((n) => write(n)))).toEqual(['info', 'info', 'info', 'info'])
    expect(shop.logins).toBeLessThan(5)
    expect(await read()).toMatchObject({ code: 'http-302', why: expect.stringContaining('no database') })
    shop.isDown = false
    await expect.poll(async () => (await read()).outcome).toBe('ok')
  })

  it.each<[string, Shop['refuse']]>([
    ['an empty list', (response) => response.end('[]')],
    ['404', (response) => response.writeHead(404).end()],
  ])('is suspected if a restarted copy answers the read with %s', async (_, refuse) => {
    const shop = Object.assign(new Shop(), { refuse })
    const { write, read, credentials } = await open(shop)
    await write(1)
    shop.loseSessions()
    credentials.noteRestart('a1')
    expect((await read()).data).toEqual([idOf(1)])
    shop.projects[0] = []
    expect([await read(), shop.logins]).toMatchObject([{ outcome: 'ok', value: '0' }, 2])
  })
})

describe('several copies', () => {
  it('get a login each if their sessions are their own', async () => {
    const shop = new Shop()
    const { write } = await open(shop)
    for (const n of [1, 2, 3, 4]) expect(await write(n, `a${(n % 2) + 1}`)).toBe('ok')
    expect(shop.logins).toBe(2)
  })

  it('share one login if a new one ends the earlier', async () => {
    const shop = new Shop()
    shop.sessions.fill(new Set())
    shop.onLogin = () => shop.loseSessions()
    const { write } = await open(shop)
    for (const n of [1, 2, 3, 4, 5, 6]) {
      if (n === 3) shop.loseSessions()
      expect(await write(n, `a${(n % 2) + 1}`)).toBe('ok')
    }
    expect(shop.logins).toBe(2)
  })
})

it.each([
  ['a refused step', [SIGN_IN], 'bad form'],
  ['a missing value', [{ request: 'GET /login', keep: { token: '$.token' } }], 'keep.token'],
  [
    'a wrong password that is answered with 200',
    [FORM, { ...SIGN_IN, body: 'password=no&csrf={csrf}', keep: { project: '/wrong/' } }],
    '(‹wrong password›)',
  ],
  ['a path without its value', [FORM, SIGN_IN], '{project}'],
])('ends the start after %s, and quotes it', async (_, login, quoted) => {
  const error = await open(new Shop(), login).catch((thrown: unknown) => thrown)
  expect(error).toBeInstanceOf(EnvironmentFailure)
  expect(String(error)).toContain(quoted)
})
