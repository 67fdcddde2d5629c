import { describe, expect, it } from 'vitest'
import { appSettingsOf } from '../../../src/application/app-description.ts'
import { AppSpecError, appSpecOf } from '../../../src/application/app-spec.ts'
import { readApp } from '../../../src/application/app-yaml.ts'
import { parseLab } from '../../../src/language/lab-file/lab-file-parser.ts'
import { etcd } from '../../../src/modes/etcd/mode.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import { readYaml } from '../../../src/util/yaml-reader.ts'

const parse = (front: string, mode = etcd) =>
  parseLab(`---\nmode: etcd\n${front}\n---\n\`\`\`lab\n> status\n\`\`\`\n`, 'lab.md', { modes: [mode] })

const KEYS = `  start: [node, "my app.js", 007]
  copies: 2
  env: { POOL: 5, DB: "{DATABASE_URL}" }
  ready: /health
  write: { request: POST /orders, body: '{"id": {id}}' }
  read: GET /orders`

describe('the description of an application', () => {
  it('means the same in a lab file, a service file and the API', () => {
    const write = { request: 'POST /orders', body: '{"id": {id}}' }
    const start = ['node', 'my app.js', '007']
    const fromApi = appSettingsOf({
      start,
      copies: 2,
      env: { POOL: 5, DB: '{DATABASE_URL}' },
      ready: '/health',
      write,
      read: 'GET /orders',
    })
    const lab = parse(`app:\n${KEYS}`.replaceAll('\n', '\r\n'))
    expect(lab.ok && appSpecOf(lab.lab.runs[0]?.settings ?? {})).toEqual(appSpecOf(fromApi))
    expect(readApp(readYaml(KEYS))).toEqual(fromApi)
    expect(appSpecOf(fromApi)).toMatchObject({
      commands: [{ name: null, argv: start }],
      copies: 2,
      env: { POOL: '5' },
      write: { body: write.body },
    })
  })

  it.each(['npm start', '[ -f x ] && ./x', 'A="“b” – c"  ./run --x=1', '{ ./a; ./b; }'])('gives the command line %s to a shell', (line) => {
    expect(appSpecOf(appSettingsOf(line))?.commands).toMatchObject([{ argv: ['/bin/sh', '-c', line] }])
  })

  it('suggests quotes for a placeholder that has none', () => {
    const keys = 'start: ./shop, write: { request: "POST /{id}", headers: { X-Token: {token} } }'
    expect(() => readApp(readYaml(`{ ${keys} }`))).toThrow('"{token}"')
    expect(JSON.stringify(parse(`app: { ${keys} }`))).toContain('{token} is a placeholder')
  })

  it('names several commands', () => {
    const settings = readApp(readYaml('start: { web: node server.js, mail-worker: [node, worker.js, 2] }'))
    expect(appSpecOf(settings)?.commands).toMatchObject([
      { name: 'web', argv: ['/bin/sh', '-c', 'node server.js'] },
      { name: 'mail-worker', argv: ['node', 'worker.js', '2'] },
    ])
  })

  it.each([{}, { 'two words': 'x' }, { web: '' }, { web: null }, { web: [] }, { web: { start: 'x' } }, { web: [['x']] }])(
    'refuses the commands %j',
    (start) => expect(() => appSettingsOf({ start })).toThrow(expect.objectContaining({ key: 'start' })),
  )

  it.each([
    ['app:\n  start: x\n  copie: 2', 5, 'Did you mean copies?'],
    ['app:\n  start: x\n  copies: 10', 5, 'app-copies must be at most 9'],
    ['app:\n  start: x\n  ready: health', 5, 'a path such as /health'],
    ['app:\n  start: x\n  env: { PORT: 80 }', 5, 'the lab chooses a port for each copy'],
    ['app:\n  copies: 2', 3, 'needs the command'],
    ['app:', 3, 'app has no value'],
    ['app: []', 3, 'app is empty'],
    ['app-env: A=1', 2, 'app-env needs the setting "app"'],
  ])('refuses %j', (front, line, message) => {
    expect(parse(front)).toMatchObject({ problems: [{ line, message: expect.stringContaining(message) }] })
  })

  it('says that a mode without real servers takes none', () => {
    const problems = [{ message: expect.stringContaining('needs real servers') }]
    expect(parse('app: x', { ...etcd, settings: [], validateSettings: () => null })).toMatchObject({ problems })
  })

  it('is the only error if a wrong key removes a check that the blocks use', () => {
    const text = '---\nmode: etcd\napp: { start: x, write: "POST /{id}", raed: GET / }\n---\n```lab\n> expect no-duplicates\n```\n'
    expect(parseLab(text, 'a.md', { modes: [etcd] })).toMatchObject({ problems: [{ message: expect.stringContaining('read?') }] })
  })

  it('turns any value into settings or an AppSpecError', () => {
    const random = seededRandom('app')
    const names = ['start', 'setup', 'copies', 'env', 'ready', 'write', 'read', 'request', 'body', 'headers', '__proto__']
    const anyValue = (depth: number): unknown => {
      if (depth === 0 || random.chance(0.4)) return random.pick(['x', '', 'none', '{', '[1]', '\0', 'GET /', 1, null])
      const items = [anyValue(depth - 1), anyValue(depth - 1)]
      return random.chance(0.2) ? items : Object.fromEntries(items.map((item) => [random.pick(names), item]))
    }
    let accepted = 0
    for (let round = 0; round < 300; round++) {
      try {
        appSettingsOf(anyValue(3))
        accepted++
      } catch (error) {
        expect(error).toBeInstanceOf(AppSpecError)
      }
    }
    expect(accepted).toBeGreaterThan(0)
  })
})
