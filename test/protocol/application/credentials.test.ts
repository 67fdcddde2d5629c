import fc from 'fast-check'
import { expect, it } from 'vitest'
import { Credentials } from '../../../src/protocol/application/credentials.ts'
import { shellQuote } from '../../../src/util/io/command-hint.ts'

const of = (settings, inherited = {}, mode = { driver: 'redis' }) => new Credentials(inherited, { mode, settings })

it.each([
  { body: '{"user": {"name": "lab", "password": "hunter \\"2"}}' },
  { body: 'name=lab&user%5Bpassword%5D=hunter%212' },
  { body: 'mutation { login(name: "lab", pwd: "hunter2") { token } }' },
  { body: '{"query": "mutation { login(name: \\"lab\\", password: \\"hunter2\\") { token } }"}' },
  { request: 'GET /login?name=lab&api_key=hunter2' },
  { headers: { Authorization: 'Basic hunter2==', Name: 'lab' } },
  { headers: { Authorization: 'Bearer hunter', Name: 'lab' } },
  { command: 'create-user --name lab --password hunter2' },
  { command: 'create-user -name lab -password hunter' },
  { command: "PASS='hunter 2' login lab" },
  { command: 'curl -u lab:hunter localhost' },
  { command: 'psql postgres://lab:hunter@2@localhost' },
  { command: ['login', 'lab', '--password', 'hunter 2'] },
])('masks the password of %j, and not the name', (step) => {
  for (const name of ['app-login', 'app-write']) {
    const settings = { [name]: JSON.stringify([step]) }
    const masked = of(settings).mask(settings)[name]
    expect([masked.includes('hunter'), masked.includes('lab'), JSON.parse(masked).length]).toEqual([false, true, 1])
  }
})

it("masks a password that is an ordinary word only behind a credential's name", () => {
  const lab = (password) => `---\napp:\n  login: POST /in?pass=${password}\nmode: postgres\n---\n> exec postgres -V\n`
  expect(of({ 'app-login': 'POST /in?pass=postgres' }).mask(lab('postgres'))).toBe(lab('SECRET'))
})

it('leaves codes and paths as they are', () => {
  const data = { name: 'nothing-lost', folder: '/nothing-lost/1', cases: [{ why: 'nothing-lost' }] }
  expect(of({}, { TOKEN: 'nothing-lost' }).mask(data)).toEqual({ ...data, cases: [{ why: 'SECRET' }] })
})

it('takes no description of a credential for one', () => {
  const inherited = { PWD: '/home/me/shop', TOKEN_FILE: '/run/token-1', SSH_AUTH_SOCK: '/tmp/agent.1', MESSAGE: 'session: time-out' }
  const settings = {
    'app-env': 'KEY_PREFIX=orders-1 DB_PASSWORD={password} USE_AUTH=true',
    'app-write': JSON.stringify({ request: 'PUT /{id}?key=city-1', headers: { 'Idempotency-Key': 'order-{id}' } }),
  }
  expect(of(settings, inherited).values).toEqual([])
})

it('masks the names that the user lists', () => {
  const settings = { 'app-write': JSON.stringify({ request: 'PUT /{id}', headers: { 'X-Tenant': 'acme' } }) }
  const credentials = of(settings, { SPLITBRAIN_SECRETS: 'x-tenant, LICENCE', LICENCE: 'AB-12-34' })
  expect(credentials.mask('X-Tenant: acme, AB-12-34, LICENCE')).toBe('X-Tenant: SECRET, SECRET, LICENCE')
})

it('masks each line of a private key, and a secret that an excerpt has cut', () => {
  const credentials = of({}, { SIGNING_KEY: 'MIIEvQIBADANBg\nkqhkiG9w0BAQEF', TOKEN: 'ghp_0123456789abcdef' })
  expect(credentials.mask(['line kqhkiG9w0BAQEF', 'got ghp_012345678…'])).toEqual(['line SECRET', 'got SECRET…'])
})

it('masks the key in a connection string, written or inherited', () => {
  const text = 'AccountName=shop;AccountKey=hunter2==;EndpointSuffix=local'
  for (const credentials of [of({ 'app-env': JSON.stringify({ STORAGE: text }) }), of({}, { STORAGE: text })])
    expect(credentials.mask(text)).toBe(text.replace('hunter2==', 'SECRET'))
})

it('masks nothing in a mode of our own', () => {
  expect(of({}, { TOKEN: 'Oslo-2026' }, {}).mask('put city Oslo-2026')).toBe('put city Oslo-2026')
})

it('masks any value of a variable, however it is quoted', () => {
  fc.assert(
    fc.property(fc.string(), (rest) => {
      const secret = `hush-1${rest.replaceAll('{', '')}`
      const env = JSON.stringify({ API_TOKEN: secret })
      const texts = [
        secret,
        env,
        JSON.stringify(env),
        shellQuote(env),
        encodeURIComponent(secret),
        String(new URLSearchParams({ p: secret })),
      ]
      expect(of({ 'app-env': env }).mask(texts).join()).not.toContain('hush')
    }),
  )
})
