import { mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, relative, resolve } from 'node:path'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { manifestOf } from '../../../src/chaos/minimise/report/client-libraries.ts'
import { withoutUnmaskable } from '../../../src/chaos/minimise/report/report-folder.ts'
import { filesNamedBy, MAX_FILES } from '../../../src/drivers/named-files.ts'
import { credentialsOfRun } from '../../../src/drivers/run-credentials.ts'
import { loadMode } from '../../../src/modes/load-mode.ts'
import { Credentials } from '../../../src/secrets/credentials.ts'
import { textsIn } from '../../../src/util/json-path.ts'

function project(files) {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'named-')))
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), content)
  }
  const find = (...texts) => filesNamedBy(join(root, 'db/service.yaml'), texts, [root])
  return { root, find, names: (found) => found.map(({ path }) => relative(root, path)).sort() }
}

test('follows names from file to file, also without an extension, and takes no other file', () => {
  const { find, names } = project({
    'db/client.py': 'import helper\nfrom lib.pool import get\nopen("conf/db.toml")',
    'db/helper.py': 'run("../tools/wait.sh")',
    'db/conf/db.toml': '',
    'db/rebind.so': Buffer.from([0, 1]),
    'db/rebind.c': '',
    'db/client.log': '',
    'db/notes.md': '',
    'db/lib/pool.py': 'import util',
    'db/util/__init__.py': '',
    'tools/wait.sh': 'python3 client.py',
  })
  const expected = ['db/client.py', 'db/conf/db.toml', 'db/helper.py', 'db/lib/pool.py', 'db/rebind.c', 'db/rebind.so']
  expect(names(find('./client.py', 'LD_PRELOAD=./rebind.so /bin/sh').files)).toEqual([...expected, 'db/util/__init__.py', 'tools/wait.sh'])
})

test('leaves out files of secrets, links to the outside and large files', () => {
  const withheld = {
    'db/.env': 'A=1',
    'db/prod': 'A=1',
    'db/tls.key': '',
    'db/password.txt': '',
    'db/secrets/db': '',
    'db/.erlang.cookie': '',
    'db/server': Buffer.alloc(2 ** 20 + 1),
  }
  const { root, find, names } = project({ ...withheld, 'db/run.sh': 'node --env-file prod' })
  symlinkSync('.env', join(root, 'db/settings'))
  symlinkSync(process.execPath, join(root, 'db/outside'))
  const { files, leftOut } = find('.env prod tls.key password.txt secrets/db .erlang.cookie ./server settings outside run.sh')
  expect([names(files), names(leftOut)]).toEqual([['db/run.sh'], [...Object.keys(withheld), 'db/outside', 'db/settings'].sort()])
})

test('stops at its limit', () => {
  const { find } = project(Object.fromEntries(Array.from({ length: 150 }, (_, at) => [`db/${at}.js`, `require('./${at + 1}')`])))
  const { files, leftOut } = find('0.js')
  expect([files.length, leftOut.length]).toEqual([MAX_FILES, 1])
})

test('masks the literals of a program and the values of a configuration, and leaves out a binary file that repeats one', () => {
  const code = `const password = 'hush-one'; connect({ token: process.env.TOKEN, "secret": "hush-two", key: \`k\${id}\` }, 'amqp://me:hush-three@db')`
  const { find, names } = project({ 'db/a.js': code, 'db/a.conf': 'requirepass hush-four\nport 1', 'db/a.class': '\0hush-one' })
  const credentials = new Credentials({})
  const { files, leftOut } = withoutUnmaskable(find('a.conf'), credentials)
  expect(files.map(({ text }) => credentials.mask(text))).toEqual(['requirepass SECRET\nport 1', code.replace(/hush-\w+/g, 'SECRET')])
  expect(names(leftOut)).toEqual(['db/a.class'])
})

test("masks the values of a client's .env file", () => {
  const credentials = new Credentials({})
  withoutUnmaskable(project({ 'db/.env': 'DB_PASSWORD=plainhorsebattery' }).find(), credentials)
  expect(credentials.mask('login with plainhorsebattery failed')).toBe('login with SECRET failed')
})

test('lists the imported packages with their installed versions', () => {
  const { find } = project({
    'db/client.js': "import a from 'a/sub'\nimport 'node:fs'\nconst b = require('@s/b')",
    'package.json': '{ "type": "module", "dependencies": { "private": "1" } }',
    'node_modules/a/package.json': '{ "version": "1.2.3" }',
    'node_modules/@s/b/package.json': '{ "version": "2.0.0" }',
  })
  const manifest = JSON.parse(manifestOf(find('client.js').files).text)
  expect(manifest).toEqual({ private: true, type: 'module', dependencies: { a: '1.2.3', '@s/b': '2.0.0' } })
})

const EXAMPLES = readdirSync('examples', { recursive: true }).filter((path) => /^[\w-]+\/[\w-]+\.yaml$/.test(path))

test.each(EXAMPLES)('no mask changes %s or a file that it names', async (name) => {
  const file = resolve('examples', name)
  const service = parse(readFileSync(file, 'utf8'))
  const credentials = credentialsOfRun({}, { mode: await loadMode(file), settings: {} })
  const { files, leftOut } = withoutUnmaskable(filesNamedBy(file, textsIn(service), [dirname(file)]), credentials)
  const texts = [...textsIn(service), ...files.flatMap(({ text }) => text ?? [])]
  expect([files.length > 0, leftOut]).toEqual([true, []])
  expect(texts.map((text) => credentials.mask(text))).toEqual(texts)
})
