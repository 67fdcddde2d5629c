/** Each kind of program notes its environment in a file, from which the tests read which of the user's variables have reached it. */
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { openLab } from '../../../src/api.ts'
import { BASE_VARIABLES, NOT_INHERITED } from '../../../src/protocol/program-environment.ts'
import { papers } from '../../marking/submission-fixtures.ts'
import { ROOT, runBuilt } from '../built-cli-runner.ts'

const OWN = Object.fromEntries(['A', 'B', 'C', 'D', 'E', 'F', 'G', 'UNNAMED'].map((name) => [`MY_${name}`, `otter ${name} brook`]))
const ENV = { ...process.env, ...OWN, JAVA_HOME: '/opt/jdk', REDIS_URL: 'redis://cache.invalid', PORT: '1', SPLITBRAIN_WRITER: 'mine:1' }
const LISTEN = `node -e "net.createServer().listen(process.env.PORT, process.env.HOST)"`
const CLIENT = `readline.createInterface(process.stdin).on('line', (line) => console.log(JSON.stringify({ id: JSON.parse(line).id, type: 'ok' })))`

const noting = (name: string, then = 'true'): string[] => ['sh', '-c', `env > ${name}.seen; ${then}`]
const labOf = (front: string, ...lines: string[]): string => `---\n${front}\n---\n~~~lab\n${lines.join('\n')}\n~~~\n`
const serviceOf = (fields: object): string =>
  JSON.stringify({
    nodes: 1,
    ports: { client: 17097 },
    env: { HOST: '{real}', PORT: '{port.client}' },
    start: noting('server', `exec ${LISTEN}`),
    ...fields,
  })

function seenBy(dir: string, name: string): Record<string, string> {
  const lines = readFileSync(join(dir, `${name}.seen`), 'utf8').split('\n')
  return Object.fromEntries(lines.map((line) => line.split(/=(.*)/, 2)))
}

/** Returns the letters of the variables of OWN that the program has got with their values. */
function ownSeenBy(dir: string, name: string): string {
  const seen = seenBy(dir, name)
  return Object.keys(OWN)
    .filter((variable) => seen[variable] === OWN[variable])
    .map((variable) => variable.slice('MY_'.length))
    .join('')
}

function filesWithValues(dir: string): string[] {
  const files = readdirSync(dir, { recursive: true, encoding: 'utf8' }).map((file) => join(dir, file))
  return files.filter((file) => statSync(file).isFile() && /otter \w+ brook/.test(readFileSync(file, 'utf8')))
}

describe.runIf(process.platform === 'linux')('the programs of real servers', () => {
  it('get the names of all sources and no other variable, and the values of the lab win', async () => {
    const app = {
      'pass-env': 'MY_B',
      setup: noting('setup'),
      start: noting('app', `exec ${LISTEN}`),
      login: { command: 'env > login.seen; test -z "$MY_UNNAMED"' },
    }
    const dir = papers({
      'client.cjs': `const readline = require('node:readline')\n${CLIENT}`,
      'service.yaml': serviceOf({
        'pass-env': ['MY_A', 'PORT', 'NOT_SET'],
        init: noting('init'),
        health: { run: noting('probe') },
        actions: { tidy: noting('action') },
        client: noting('client', 'exec node client.cjs'),
        operations: ['get', 'put'],
        app,
      }),
      'lab.md': labOf(
        'mode: ./service.yaml\nchecks: none\npass-env: [MY_C, MY_D]',
        ...['> put a 1', '> act n1 tidy', `> exec env > spelled.seen; : \${MY_G:-none} $SPLITBRAIN_WRITER`, '> exec env > exec.seen'],
        ...['> exec printenv MY_A MY_E; echo $MY_G', 'something else'],
      ),
    })
    const { code, out, err } = await runBuilt(
      ['run', 'lab.md', '--pass-env', 'MY_E', '--set', 'pass-env=MY_F', '--report', 'report'],
      '',
      dir,
      ENV,
    )
    expect(code, out + err).toBe(1)
    for (const name of ['server', 'init', 'probe', 'action', 'client', 'setup', 'app', 'login', 'exec']) {
      expect(ownSeenBy(dir, name), name).toBe('ABCDEF')
      expect(seenBy(dir, name), name).toMatchObject({ JAVA_HOME: '/opt/jdk', PATH: process.env.PATH })
      expect(seenBy(dir, name), name).not.toHaveProperty('REDIS_URL')
    }
    expect(ownSeenBy(dir, 'spelled')).toBe('ABCDEFG')
    expect(seenBy(dir, 'spelled').SPLITBRAIN_WRITER).toMatch(/^127\./)
    for (const name of ['server', 'app']) expect(Number(seenBy(dir, name).PORT), name).toBeGreaterThan(1024)
    expect(out).toMatch(/actual(\s+SECRET){3}/)
    expect(out).toMatch(/again .* --pass-env MY_E/)
    expect([...filesWithValues(join(dir, '.splitbrain')), ...filesWithValues(join(dir, 'report'))]).toEqual([])
  })

  it('get each --pass-env of the prompt, whose run folder has no value of an exec line', async () => {
    const dir = papers({ 'service.yaml': serviceOf({ 'pass-env': 'MY_A' }) })
    const flags = ['--mode', './service.yaml', '--pass-env', 'MY_B', '--pass-env', 'MY_C']
    const { out } = await runBuilt(flags, 'exec env > exec.seen; echo $MY_D\nreset pass-env=MY_E\n', dir, ENV)
    expect([ownSeenBy(dir, 'exec'), ownSeenBy(dir, 'server')], out).toEqual(['ABCD', 'ABCE'])
    expect(filesWithValues(join(dir, '.splitbrain'))).toEqual([])
  })

  it('get the names of openLab', async () => {
    const dir = papers({ 'service.yaml': serviceOf({}) })
    onTestFinished(() => void vi.unstubAllEnvs())
    for (const [name, value] of Object.entries(OWN)) vi.stubEnv(name, value)
    const app = { start: noting('app', `exec ${LISTEN}`), dir, 'pass-env': ['MY_C'] }
    const settings = { 'pass-env': ['MY_A', 'MY_B'] }
    const lab = await openLab({ mode: join(dir, 'service.yaml'), baseDir: dir, settings, app, strict: false, checks: 'none' })
    await lab.close()
    expect(ownSeenBy(dir, 'app')).toBe('ABC')
  })

  it('get the names of chaos and of an application file, which the repeating command keeps', async () => {
    const service = serviceOf({ start: noting('server', 'exit 1'), client: ['true'] })
    const dir = papers({
      'service.yaml': service,
      'app.yaml': 'start: sleep 9\npass-env: MY_C',
      'lab.md': labOf('mode: ./service.yaml', '> status'),
    })
    const chaos = await runBuilt(
      'chaos --mode ./service.yaml --rounds 1 --failover-time 1s --pass-env MY_A --pass-env MY_B'.split(' '),
      '',
      dir,
      ENV,
    )
    expect(ownSeenBy(dir, 'server')).toBe('AB')
    expect(chaos.out).toMatch(/again .* --pass-env MY_A --pass-env MY_B/)
    await runBuilt('run lab.md --app-file app.yaml --pass-env MY_D'.split(' '), '', dir, ENV)
    expect(ownSeenBy(dir, 'server')).toBe('CD')
  })

  it.each([
    ['server', { start: ['false'] }],
    ['setup', { app: { start: LISTEN, setup: 'false' } }],
    ['application', { app: 'false' }],
    ['login', { app: { start: LISTEN, login: { command: 'false' } } }],
    ['client', { client: ['false'] }],
  ])('say how to pass a variable if the %s does not start', async (_, fields) => {
    const dir = papers({ 'service.yaml': serviceOf({ client: ['true'], ...fields }) })
    const { out, err } = await runBuilt(['--mode', './service.yaml'], 'put a 1\n', dir, ENV)
    expect(out + err).toContain(NOT_INHERITED)
  })
})

describe('a Maelstrom node', () => {
  it('gets the named variables, whose values the message about its failed start does not show', async () => {
    const run = 'env > node.seen; echo $MY_A $MY_UNNAMED >&2; exit 1'
    const args = ['maelstrom', 'test', '-w', 'echo', '--node-count', '1', '--run', run, '--pass-env', 'MY_A', '--pass-env', 'MY_B']
    const { code, out, err, dir } = await runBuilt(args, '', undefined, ENV)
    expect([code, ownSeenBy(dir, 'node')]).toEqual([255, 'AB'])
    expect(err).toContain(NOT_INHERITED)
    expect(out + err).not.toContain(OWN.MY_A)
    expect(filesWithValues(dir).filter((file) => !/node\.seen$|\/n0\.log$/.test(file))).toEqual([])
  })

  it("of a student, and its build, get only the marker's --pass-env", async () => {
    const seen = papers({})
    const dir = papers({
      'key.yaml': 'challenges:\n  1: { points: 2, time-limit: 5 }',
      'in/ada/node.yaml': `build: env > ${seen}/build.seen\nrun: env > ${seen}/node.seen; echo $MY_A $MY_UNNAMED >&2; exit 1`,
      'in/bob/node.yaml': `pass-env: MY_UNNAMED\nrun: env > ${seen}/bob.seen`,
      'in/eve/node.yaml': 'build: echo $MY_A; exit 1\nrun: ./node',
    })
    const { out } = await runBuilt('mark in --key key.yaml --csv marks.csv --pass-env MY_A'.split(' '), '', dir, ENV)
    expect([ownSeenBy(seen, 'build'), ownSeenBy(seen, 'node')]).toEqual(['A', 'A'])
    expect(readdirSync(seen)).not.toContain('bob.seen')
    expect(out).not.toContain(OWN.MY_A)
    expect(filesWithValues(dir)).toEqual([])
  })
})

describe('pass-env', () => {
  it.each([
    ['lab.md', labOf('mode: etcd\npass-env: KEY=otter', '> status')],
    ['lab.md', labOf('mode: etcd\napp: { start: x, pass-env: [KEY=otter] }', '> status')],
    ['service.yaml', serviceOf({ 'pass-env': 'KEY=otter' })],
  ])('refuses a value in %s, and does not repeat it', async (file, text) => {
    const dir = papers({ 'lab.md': labOf('mode: ./service.yaml', '> status'), [file]: text })
    const { code, err } = await runBuilt(['run', 'lab.md', '--check'], '', dir)
    expect([code, err.includes('pass-env'), err.includes('otter')]).toEqual([2, true, false])
  })

  it('is needed for exactly the variables that the manual does not list', () => {
    const [, section = ''] = readFileSync(join(ROOT, 'docs/guides/secrets.md'), 'utf8').split('## The base list')
    const rows = section.split('\n').filter((line) => line.startsWith('|'))
    expect(
      rows
        .join()
        .match(/(?<=`)[A-Z_]+(?=`)/g)
        ?.sort(),
    ).toEqual(BASE_VARIABLES.toSorted())
  })
})
