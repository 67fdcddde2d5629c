import { expect, test } from 'vitest'
import { Credentials } from '../../src/secrets/credentials.ts'
import { credentialsInFile } from '../../src/secrets/file-credentials.ts'

function masked(text, syntax) {
  const credentials = new Credentials({})
  credentials.addFromFile(text, syntax)
  return credentials.mask(text)
}

test.each([
  ['program', "const password = process.env.PW ?? 'hush-hush'"],
  ['program', 'os.environ.get("DB_PASSWORD", "hush-hush")'],
  ['program', 'password: str = b"hush-hush"'],
  ['program', "client.auth('hush-hush')"],
  ['program', 'auth=("admin", "hush-hush")'],
  ['program', 'getConnection(url, "root", "Hush7hush9X")'],
  ['program', '# old password: hush-hush'],
  ['program', '{ "apiKey": "hush{hush" }'],
  ['shell', 'mysql -p Hush7hush9X'],
  ['shell', 'export PGPASSWORD=hush-hush'],
  ['shell', 'tool --password "hush hush"'],
  ['configuration', 'masterauth hush-hush'],
  ['configuration', 'user shop on >hush-hush ~*'],
  ['shell', 'cli AUTH shop hush-hush'],
  ['program', "send(['AUTH', 'shop', 'hush-hush'])"],
  ['configuration', "CREATE USER a IDENTIFIED BY 'hush-hush';"],
  ['configuration', 'url: amqp://me:hush-hush@db'],
])('a %s loses its secret: %s', (syntax, text) => {
  expect(masked(text, syntax)).toBe(text.replace(/hush.hush(9X)?/i, 'SECRET'))
})

test.each([
  ['program', 'const VALKEY_HOST = "127.0.0.1"; KEYSPACE = "lab_test"; session = cluster.connect()'],
  ['program', "connect({ password: process.env.PW, host: '127.0.0.1', authSource: 'admin', authMechanism: 'SCRAM-SHA-256' })"],
  ['program', 'password = os.environ["SPLITBRAIN_PASSWORD"]; token = answer.get("fencing-number")'],
  ['program', "if (token === 'old-token') bytes.readUInt32LE(0, 'readUInt32LE')"],
  ['shell', 'key=$(echo "$line" | jq -r .key); password="$(cat "$1/pw")"; VALKEY_SERVER=/usr/bin/valkey-server'],
  ['configuration', 'maxSessionTimeout=40000\npassword_file=/etc/db/pw\nauth: true'],
])('a %s stays as it is: %s', (syntax, text) => {
  expect(masked(text, syntax)).toBe(text)
})

test.each(['a=b', 'password ', '"', '://a:', '#', ' '])('a line of 100,000 times %j is searched to its end', (part) => {
  expect(credentialsInFile(`${part.repeat(100_000)}\nsecret=hush-hush`, 'configuration')).toContain('hush-hush')
})
