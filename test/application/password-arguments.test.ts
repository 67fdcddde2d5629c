// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the texts are lines for a shell
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Credentials } from '../../src/secrets/credentials.ts'
import { passwordArgumentsIn } from '../../src/secrets/password-arguments.ts'
import { shellQuote } from '../../src/util/io/command-hint.ts'

const passwordsIn = (data) => [...new Set(passwordArgumentsIn(data).map(({ value }) => value))]
const ofService = (service) =>
  new Credentials({}, { mode: { driver: 'service', source: { compiled: JSON.stringify(service) } }, settings: {} })

test.each([
  ['redis-cli -h {real} -p 6379 -a hush ping', 'hush'],
  ['/opt/bin/valkey-cli --pass hu,sh;echo done', 'hu,sh'],
  ["timeout 5 mysql -uroot -p'hu sh' shop", 'hu sh'],
  ['mysql --password=hu,sh', 'hu,sh'],
  ['mongosh -u admin -p hush', 'hush'],
  ['mongosh -p=hush', 'hush'],
  ['id=$(redis-cli \\\n  -a hush cluster myid)', 'hush'],
  ['echo "$(redis-cli -a hush ping)"', 'hush'],
  ['redis-cli -a "${PW:-hush}" ping', 'hush'],
  ["redis-cli -a '$ecret' ping", '$ecret'],
  [['redis-cli', '-a', 'hu "sh'], 'hu "sh'],
  [['sh', '-c', 'sleep 1 && redis-cli -a hush ping'], 'hush'],
  [{ actions: { 'mysql-flush': { command: ['./admin.sh', '-phush'] } } }, 'hush'],
])('%j has the password %s', (command, password) => {
  expect(passwordsIn(command)).toEqual([password])
})

test.each([
  ['redis-cli -p 16379 ping'],
  ['redis-cli -a {password}'],
  ['redis-cli -a $PASSWORD; redis-cli -a "$password"; redis-cli -a ${PASSWORD}; redis-cli -a "$(cat file)"'],
  [['redis-cli', '-a', '$PASSWORD']],
  ['mysql -p shop -P13306'],
  ['mongosh --port 27017 -p'],
  ['redis-cli ping | tee -a pings.txt'],
  ['mysql shop; mkdir -pv folder'],
  ['other-cli -a hush -phush -p hush'],
])('%j has no password', (command) => {
  expect(passwordsIn(command)).toEqual([])
})

test('any password is found in a line, a list and a nested script', async () => {
  await fc.assert(
    fc.property(fc.string(), (rest) => {
      const password = `h${rest.replaceAll('${', '')}`
      const line = `redis-cli -a ${shellQuote(password)} ping`
      for (const command of [line, `sh -c ${shellQuote(line)}`, ['mysql', `-p${password}`]])
        expect(passwordsIn(command)).toEqual([password])
    }),
  )
})

test.each(['"', "'", '\\', '${', ' ', '"a b"', '"\\'])('a line with 20,000 times %j is searched', (part) => {
  expect(passwordsIn(`redis-cli -a hush; ${part.repeat(20_000)}`)).toEqual(['hush'])
})

test('a password that is an ordinary word is masked only behind its option or a name', () => {
  const credentials = ofService({ actions: { a: ['redis-cli', '-a', 'test'], b: ['mysql', '-proot'], c: ['mongosh', '-p', '1'] } })
  const text = (a, b) => `[redis-cli, -a, ${a}] mysql -uroot -p${b} password=${a}; the latest test of root -p 1`
  expect(credentials.mask(text('test', 'root'))).toBe(text('SECRET', 'SECRET'))
})

test("the default of a variable with a credential's name is masked in a service file", () => {
  const credentials = ofService({ start: 'store --dir ${DIR:-my-data} -x "${DB_PASSWORD:-hush-one}" ${KEY_FILE:-/etc/key}' })
  expect(credentials.mask('my-data hush-one /etc/key')).toBe('my-data SECRET /etc/key')
})

test.each(['ab3+uk8kq/4zqwhx0e1tn9yb2w==', '/4zqwhx0e1tn9yb2w+uk8/q='])('the key %s of a service file is masked whole', (key) => {
  for (const service of [{ env: { GOSSIP: key } }, { start: ['store', `--gossip=${key}`] }, { files: { conf: `gossip = "${key}"` } }])
    expect(ofService(service).mask(`got ${key} here`)).toBe('got SECRET here')
})
