import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { Credentials } from '../../src/secrets/credentials.ts'
import { Secrets } from '../../src/secrets/secrets.ts'
import { shellQuote } from '../../src/util/io/command-hint.ts'

const of = (settings, inherited = {}, mode = { driver: 'redis' }) => new Credentials(inherited, { mode, settings })

it.each([
  { body: '{"user": {"name": "lab", "password": "hunter \\"2"}}' },
  { body: 'name=lab&user%5Bpassword%5D=hunter%212' },
  { body: 'mutation { login(name: "lab", pwd: "hunter2") { token } }' },
  { body: '{"query": "mutation { login(name: \\"lab\\", password: \\"hunter2\\") { token } }"}' },
  { request: 'GET /login?name=lab&api_key=hunter2' },
  { headers: { Authorization: 'Basic hunter2==', Name: 'lab' } },
  { headers: { Authorization: 'Bearer hunter', Name: 'lab' } },
  { body: '{"name": "lab", "password": "$hunter2"}' },
  { command: ['login', 'lab', '--password', '{hunter2'] },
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
  const inherited = { PWD: '/home/me/shop', PATH: '/opt/auth:/usr/bin', TOKEN_FILE: '/run/token-1', SSH_AUTH_SOCK: '/tmp/agent.1' }
  const settings = {
    'app-env': 'KEY_PREFIX=orders DB_PASSWORD={password} USE_AUTH=true',
    'app-write': JSON.stringify({ request: 'PUT /{id}?key=city-1', headers: { 'Idempotency-Key': 'order-{id}' } }),
  }
  expect(of(settings, inherited).mask([settings, inherited])).toEqual([settings, inherited])
})

it('masks the names that the user lists', () => {
  const settings = { 'app-write': JSON.stringify({ request: 'PUT /{id}', headers: { 'X-Tenant': 'acme' } }) }
  const credentials = of(settings, { SPLITBRAIN_SECRETS: 'x-tenant, LICENCE', LICENCE: 'AB-12-34' })
  expect(credentials.mask('X-Tenant: acme, AB-12-34, LICENCE')).toBe('X-Tenant: SECRET, SECRET, LICENCE')
})

it('searches an inherited path if the user lists it, or if it has a URL or a field', () => {
  const inherited = {
    SPLITBRAIN_SECRETS: 'hook_path',
    HOOK_PATH: '/in/hush-one',
    REPO_PATH: 'https://ci:hush-two@git.invalid/shop',
    DB_PATH: 'shop.db?password=hush-three',
    PLUGIN_PATH: '/opt/auth:/usr/lib',
  }
  const masked = of({}, inherited).mask(['/in/hush-one', 'hush-two', 'hush-three', '/usr/lib'])
  expect(masked).toEqual(['SECRET', 'SECRET', 'SECRET', '/usr/lib'])
})

it('masks each line of a private key, and a secret that an excerpt has cut', () => {
  const credentials = of({}, { SIGNING_KEY: 'MIIEvQIBADANBg\nkqhkiG9w0BAQEF', TOKEN: 'ghp_0123456789abcdef' })
  expect(credentials.mask(['line kqhkiG9w0BAQEF', 'got ghp_012345678…'])).toEqual(['line SECRET', 'got SECRET…'])
})

it('masks the key of a connection string by itself, and all of one that the application is given', () => {
  const text = 'AccountName=shop;AccountKey=hunter2==;EndpointSuffix=local'
  expect(of({}, { STORAGE: text }).mask(text)).toBe(text.replace('hunter2==', 'SECRET'))
  expect(of({ 'app-env': JSON.stringify({ STORAGE: text }) }).mask([text, 'key hunter2=='])).toEqual(['SECRET', 'key SECRET'])
})

it('masks nothing in a mode of our own', () => {
  expect(of({}, { TOKEN: 'Oslo-2026' }, {}).mask('put city Oslo-2026')).toBe('put city Oslo-2026')
})

it('masks any value of a variable, however it is quoted', async () => {
  await fc.assert(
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

const logOf = (env, inherited, line) => new Secrets(null, [], of({ 'app-env': JSON.stringify(env) }, inherited).index).mask(line)

it.each([
  'smtp://shop@example.com:hush-41@mail.example.com:587',
  'mongodb://shop:hush-41@a:1,b:2/shop',
  'redis://a:hush-40@a:1,redis://b:hush-41@b:1',
  'postgres://shop:hush-41/#@db/shop',
  'shop:hush-41@tcp(db.example.com:3306)/shop',
  'host=db user=shop password=hush-41',
  '{"db": {"password":"hush-41"}}',
  'Basic hush-41',
])('finds the credential of %s, written or inherited', (value) => {
  const line = `got ${value.match(/hush-41[^@"]*/)[0]} here`
  expect([logOf({ CONFIG: value }, {}, line), logOf({}, { CONFIG: value }, line)]).toEqual(['got SECRET here', 'got SECRET here'])
})

it.each(['$ecret123', '$ECRET123', '{ecret123'])('takes %s in a variable for its value, since no shell expands it', (value) => {
  for (const env of [{ DB_PASSWORD: value }, { CONFIG: `host=db password=${value}` }])
    expect([logOf(env, {}, `got ${value}`), logOf({}, env, `got ${value}`)]).toEqual(['got SECRET', 'got SECRET'])
})

it.each([
  ['password=$2b$10$abcdefgh', 'password=SECRET'],
  ['{"password":"$ecret123","token":"{hush"}', '{"password":"SECRET","token":"SECRET"}'],
  ['{password={noop}hush, token={hush-1}, secret={hush}', '{password=SECRET, token=SECRET, secret={hush}'],
  ['password=$DB_PASSWORD token={password} secret: "{port.admin}" api_key={"id":1}'],
  ['Authorization: Basic hush', 'Authorization: Basic SECRET'],
  ['sent Bearer aHVzaA==, then', 'sent Bearer SECRET, then'],
  ["{ PAYMENT_API_KEY: 'hush 1' }", "{ PAYMENT_API_KEY: 'SECRET' }"],
  ['connect amqp://shop:hush@queue failed', 'connect amqp://shop:SECRET@queue failed'],
  ['{"ENCRYPTION_KEY":"hush00112233","cache_key":"carts"}', '{"ENCRYPTION_KEY":"SECRET","cache_key":"carts"}'],
  ['{"set-cookie":["sid=hush; HttpOnly"]}', '{"set-cookie":["SECRET"]}'],
  ['POST /services/T0/hushHook1234567', 'POST /services/T0/SECRET'],
  ['accepted hush-two', 'accepted SECRET'],
  ['QUEUE_KEY is orders', 'QUEUE_KEY is SECRET'],
  ['serving /orders on localhost; database ready'],
  ['Basic authentication failed: Bearer token expired. KeyError: REDIS_URL'],
])('masks the line %s of a log', (line, masked = line) => {
  const env = {
    SESSION_DRIVER: 'database',
    QUEUE_KEY: 'orders',
    PASSPORT_STRATEGY: 'local',
    API_KEYS: 'hush-one,hush-two',
    HOOK: 'https://hooks.invalid/services/T0/hushHook1234567',
  }
  expect(logOf(env, {}, line)).toBe(masked)
})

it.each([
  ['app-env', 'POOL=5 MODE=test WAIT=2.5s DB={url} LICENCE=AB-12-34', 'POOL=5 MODE=test WAIT=2.5s DB={url} LICENCE=SECRET'],
  ['app-env', '{"JWT_SECRET":"{password}","ODD":"a \\"bb\\" c"}', '{"JWT_SECRET":"{password}","ODD":"SECRET"}'],
  ['app-env', 'ODD=$ecret123 EVEN=Pa$SWORD1', 'ODD=SECRET EVEN=SECRET'],
  ['app-setup', "redis-cli -a '$ecret123' -n $DB", "redis-cli -a 'SECRET' -n $DB"],
  ['app-setup', 'redis-cli AUTH our.word -a my.pass', 'redis-cli AUTH SECRET -a SECRET'],
  ['app-setup', 'seed rows.csv --password my.pass', 'seed rows.csv --password SECRET'],
  ['app-setup', 'npx prisma migrate && node seed.js --rows 50', 'npx prisma migrate && node seed.js --rows 50'],
  ['app-setup', 'redis-cli -a hush AUTH hushed; mysql -phush -e "grant all"', 'redis-cli -a SECRET AUTH SECRET mysql SECRET -e "SECRET"'],
  ['app-setup', '["redis-cli","-a","hush"]', '["redis-cli","-a","SECRET"]'],
  ['app', 'node server.js -m fast -k Zq8vTr41xKp9', 'node server.js -m fast -k SECRET'],
])('quotes only the harmless values of %s: %s', (name, value, shown) => {
  const credentials = of({ [name]: value })
  expect(credentials.mask(value)).toBe(shown)
  expect(credentials.maskedAmong({ [name]: value })).toEqual(shown === value ? {} : { [name]: value })
})

it('masks a very long secret, and what a log has kept of it', () => {
  const key = Array.from({ length: 8_000 }, (_, at) => `k${at}`).join('')
  const masked = of({}, { KEYSTORE_B64: key }).mask([`a ${key} b`, key.slice(5_000, 9_000)])
  expect([masked[0], masked[1].length < 60]).toEqual(['a SECRET b', true])
})

it.each([
  [{ files: { conf: 'port 1\n# masterauth hush-old' } }, 'hush-old'],
  [{ files: { conf: 'ssl.keystore.password = hush one;two\r\nport = 1' } }, 'hush one;two'],
  [{ files: { conf: 'requirepass "hush-new" # rotated' } }, 'hush-new'],
  [{ files: { conf: '  <password>hush-xml</password>' } }, 'hush-xml'],
  [{ files: { conf: '"auth_tokens": ["hush-one", "hush-two"],' } }, 'hush-two'],
  [{ start: ['store', '--admin-pass', 'ab,hush;1'] }, 'ab,hush;1'],
  [{ start: ['sh', '-c', 'store --admin-pass ab,hush-1; true'] }, 'ab,hush-1'],
  [{ env: { JDBC: 'jdbc:sqlserver://db;user=sa;password={hush;1}' } }, '{hush;1}'],
  [{ env: { SIGNING_SECRET: 'hush{inner}1' } }, 'hush{inner}1'],
])('finds the whole credential of the service file %j', (service, secret) => {
  const credentials = of({}, {}, { driver: 'service', source: { compiled: JSON.stringify(service) } })
  expect(credentials.mask(`got ${secret} here`)).toBe('got SECRET here')
})

it('leaves the placeholders and other settings of a service file as they are', () => {
  const conf = 'requirepass {password} # new\nkeyFile: {dir}/key\ntls-key {dir}/key.pem\nauth = true\ntoken: $ADMIN_TOKEN\nsave 3600 1'
  const service = { files: { conf }, start: ['store', '--auth', '{name}:{password}'], env: { ADMIN_PASSWORD: '{password}' } }
  expect(of({}, {}, { driver: 'service', source: { compiled: JSON.stringify(service) } }).mask(service)).toEqual(service)
})

it('masks what reads like a key anywhere in a service file', () => {
  const compiled = JSON.stringify({ files: { acl: 'user app on >hushAcl7x9Qm41 ~*' }, start: ['store-1.2.3', '--port', '17001'] })
  const credentials = of({}, {}, { driver: 'service', source: { compiled } })
  expect(credentials.mask('store-1.2.3 on 17001 got hushAcl7x9Qm41')).toBe('store-1.2.3 on 17001 got SECRET')
})

it.each([
  ['api_tokens = [\n  "Quince-Harbor6",\n]', 'api_tokens = [\n  "SECRET",\n]'],
  ['user worker on >Badger-Plum3 ~* +@all', 'user worker on >SECRET ~* +@all'],
  [
    '-----BEGIN PRIVATE KEY-----\nMIIEvggSj/AgEAAoIBAQ+CVJTUt\n-----END PRIVATE KEY-----',
    '-----BEGIN PRIVATE KEY-----\nSECRET\n-----END PRIVATE KEY-----',
  ],
  ...['keystoreFile="kv.jks"', 'ssl.key.path=/etc/Kv2/tls', '-XX:+UseG1GC -Xmx1024m utf8mb4_0900_ai_ci'].map((text) => [text, text]),
])('masks the file %j of a service by the look of its words', (conf, shown) => {
  expect(of({}, {}, { driver: 'service', source: { compiled: JSON.stringify({ files: { conf } }) } }).mask(conf)).toBe(shown)
})

it.each([
  ["DB_PWD: 'Heron-Quartz'", "DB_PWD: 'SECRET'"],
  ["bindCredentials: 'Velvet-Anchor'", "bindCredentials: 'SECRET'"],
  ...["PWD: '/home/me'", '{"keep":{"token":"$.token"}}'].map((text) => [text, text]),
])('masks the log line %j by its name', (line, shown) => {
  expect(new Secrets().mask(line)).toBe(shown)
})

it.each(['Basic plain', 'basic training', 'Token abc', 'ApiKey hush-41'])("masks all of %s under a credential's name", (value) => {
  expect([logOf({ AUTH: value }, {}, `got ${value}`), logOf({}, { AUTH: value }, `got ${value}`)]).toEqual(['got SECRET', 'got SECRET'])
})

it('masks what follows an unknown scheme, but no placeholder', () => {
  const inherited = { AUTH: 'ApiKey hush-41', TOKEN: 'Bearer {password}' }
  expect(of({}, inherited).mask(['hush-41', inherited.TOKEN])).toEqual(['SECRET', inherited.TOKEN])
})

it('takes no argument of valkey-server for its key', () => {
  const service = { version: ['valkey-server', '--version'], start: ['valkey-server', 'valkey.conf'], install: 'valkey-server --help' }
  expect(of({}, {}, { driver: 'service', source: { compiled: JSON.stringify(service) } }).mask(service)).toEqual(service)
})
