import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { credentialsOfRun } from '../../src/drivers/run-credentials.ts'

const SECRET = 'hush4bCdEfGhIjKl'

function maskWith(files, settings = {}) {
  const dir = mkdtempSync(join(tmpdir(), 'env-'))
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, name)), { recursive: true })
    writeFileSync(join(dir, name), content)
  }
  const credentials = credentialsOfRun({}, { mode: { driver: 'redis' }, settings: { app: 'npm start', 'app-dir': dir, ...settings } })
  return (text) => credentials.mask(text)
}

it.each([
  ['.env', {}],
  ['.env.production.local', {}],
  ['test.env', {}],
  ['config/.env', { app: 'dotenv -e config/.env -- node shop.js' }],
  ['config/vars', { app: 'node --env-file=config/vars shop.js' }],
  ['my config/vars', { app: 'node --env-file="my config/vars" shop.js' }],
  ['my config/vars', { app: '{"web": ["uvicorn", "--env-file", "my config/vars", "shop:app"]}' }],
  ['config/dev.env', { 'app-setup': '. config/dev.env; npm run migrate' }],
  ['config/.env.ci', { 'app-env': '{"DOTENV_CONFIG_PATH": "config/.env.ci"}' }],
])('masks the values of %s with %j', (name, settings) => {
  expect(maskWith({ [name]: `HOOK=/in/${SECRET}\nPOOL=5\n` }, settings)(`5 at ${SECRET}`)).toBe('5 at SECRET')
})

it('reads no other file', () => {
  expect(maskWith({ 'config/.env': `A=${SECRET}`, 'env.ts': `A=${SECRET}` })(SECRET)).toBe(SECRET)
})

it.each([
  ['Windows line ends', 'A=1\r\nDB_PASSWORD=hush-one\r\n'],
  ['carriage returns alone', 'A=1\rDB_PASSWORD=hush-one\r'],
  ['a byte-order mark', '\ufeffDB_PASSWORD=hush-one'],
  ['UTF-16', Buffer.from('\ufeffDB_PASSWORD=hush-one\r\n', 'utf16le')],
  ['Windows-1252', Buffer.from('# Troms\xf8\nDB_PASSWORD=hush-one\n', 'latin1')],
  ['export, quotes and comments', '# a=b\n\nexport DB_PASSWORD="hush-one" # old\n'],
  ['blanks around the sign', '  DB_PASSWORD = hush-one  \n'],
  ['an empty value before', 'A=\nDB_PASSWORD=hush-one\n'],
  ['a value of several lines', 'SIGNING_KEY="first line of it\nhush-one and more"\n', 'hush-one and more'],
])('reads a file with %s', (_, content, secret = 'hush-one') => {
  expect(maskWith({ '.env': content })(`got ${secret}.`)).toBe('got SECRET.')
})

it('passes over a folder, a binary file and any text', async () => {
  const text = fc.string({ unit: fc.constantFrom(...'a=#"\'`\n\r \\', 'export ') })
  await fc.assert(
    fc.property(text, (content) => {
      const files = { '.env/bin/python': '', '.env.gz': Buffer.from([0x1f, 0x8b, 8, 0]), '.env.ci': content, '.env.local': `A=${SECRET}` }
      expect(maskWith(files)(SECRET)).toBe('SECRET')
    }),
  )
})
