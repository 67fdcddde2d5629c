/** Runs small applications beside real servers, through the built command. */

import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { describeWith } from '../../../needs.ts'
import { unpacked } from '../../../report/packed-data.ts'
import { start } from '../../../start.ts'
import { eventually } from '../../../wait.ts'
import { COMMAND, freshFolder, runBuilt } from '../../built-cli-runner.ts'
import { leftAfter, mark } from '../../process-finder.ts'

/** Copy a1 listens on all addresses, and a2 on localhost. `/etcd` tells whether the copy reaches etcd, and `/crash` throws. */
const APP = `import { appendFileSync } from 'node:fs'
import { createServer } from 'node:http'
const { PORT, SPLITBRAIN_APP: id, SPLITBRAIN_PASSWORD, DB } = process.env
appendFileSync('started', id + '\\n')
createServer((request, response) => {
  if (request.url === '/crash') throw new Error('<b>lost</b> ' + SPLITBRAIN_PASSWORD)
  if (request.url !== '/etcd') return response.end()
  fetch(DB + '/version', { signal: AbortSignal.timeout(1000) }).then(() => response.end('reached'), () => response.end('cut off'))
}).listen(PORT, id === 'a1' ? undefined : 'localhost', () => console.log('hello from', id))
appendFileSync(id + '.port', PORT + '\\n')
`
const ASK = `import { readFileSync } from 'node:fs'
const [id, path] = process.argv.slice(2)
const port = readFileSync(id + '.port', 'utf8').split('\\n')[0]
console.log(await fetch('http://localhost:' + port + path).then((answer) => answer.text(), () => 'no answer'))
`
const DAEMON = '(setsid sleep 600 &) ; '
const ETCD = ['--mode', 'etcd', '--nodes', '1']

function folderWith(files: Readonly<Record<string, string>>): string {
  const dir = freshFolder()
  for (const [name, text] of Object.entries({ 'app.mjs': APP, 'ask.mjs': ASK, ...files })) writeFileSync(join(dir, name), text)
  return dir
}

const labOf = (front: string, steps: string): string => `---\n${front}\n---\n\`\`\`lab\n${steps}\n\`\`\`\n`

describeWith('etcd', 'an application', () => {
  it('suffers faults, fails the lab by a crash, shows its output in the report, and leaves nothing', async () => {
    const front = `mode: etcd
nodes: 1
app:
  setup: echo setup >> started
  start: "${DAEMON}node app.mjs"
  copies: 2
  ready: /health
  env: { DB: "{ETCD_ENDPOINTS}" }`
    const steps = `> put a 1
> partition n1 a2 | a1
> exec node ask.mjs a1 /etcd
cut off
> heal
> exec node ask.mjs a1 /etcd
reached
> sleep apps
> wake apps
> restart a1
> exec node ask.mjs a2 /crash
no answer
> recover
> expect linearizable`
    const [dir, { env, living }] = [folderWith({ 'lab.md': labOf(front, steps) }), mark()]
    mkdirSync(join(dir, 'elsewhere'))
    const { code, out } = await runBuilt(
      ['run', '../lab.md', '--folder', '..', '--json', '../result.json'],
      '',
      join(dir, 'elsewhere'),
      env,
    )
    const [suite] = JSON.parse(readFileSync(join(dir, 'result.json'), 'utf8')).suites
    expect(suite.cases, out).toMatchObject([{ status: 'passed' }])
    expect(out).toContain('a2 crashed: the application ended by itself, with exit code 1, after ‹Error: <b>lost</b> PASSWORD›')
    expect(code).not.toBe(0)
    expect(await leftAfter(() => [...living().values()], 5_000)).toEqual([])
    expect(readFileSync(join(dir, 'started'), 'utf8')).toMatch(/^setup\n(a1\na2|a2\na1)\na1\n/)

    rmSync(join(dir, 'started'))
    const report = await runBuilt(['report', 'latest', '--with-logs', '--out', 'page.html'], '', dir)
    expect(report.code, report.err).toBe(0)
    const page = readFileSync(join(dir, 'page.html'), 'utf8')
    expect(page.slice(page.indexOf('id="output"'))).toMatch(/hello from a2.*Error: &lt;b&gt;lost&lt;\/b&gt; PASSWORD/s)
    expect(unpacked(page)).not.toContain(readFileSync(join(dir, '.splitbrain/latest/password'), 'utf8').trim())
    const replay = await runBuilt(['replay', 'latest', '--once', '--at', '1s'], '', dir)
    expect(replay.code, replay.err).toBe(0)
    expect(existsSync(join(dir, 'started'))).toBe(false)
  })

  it('is kept by reset and save, and replaced by run --app', async () => {
    const dir = folderWith({})
    mkdirSync(join(dir, 'labs'))
    const app = ['--app', 'echo one $WHO >> started; echo early; node app.mjs']
    const { code, out } = await runBuilt([...ETCD, ...app], 'reset app-env=WHO=two\nstatus\nsave labs/saved.md', dir)
    expect(code, out).toBe(0)
    expect(out).toMatch(/a1: early.*^a1 +http:\/\/\S+:\d+/ms)
    await runBuilt(['run', 'saved.md'], '', join(dir, 'labs'))
    await runBuilt(['run', 'labs/saved.md', '--app', 'echo three >> started; node app.mjs'], '', dir)
    expect(readFileSync(join(dir, 'started'), 'utf8').replaceAll('\na1\n', ',')).toBe('one,one two,one two,three,')
  })

  it.each([
    [
      'exits at once',
      'echo no config >&2; exit 3',
      '30s',
      /ended before it was ready, with exit code 3. The end of its log:\n +‹ no config/,
    ],
    ['listens on another port', `node -e "net.createServer().listen(0, '127.0.0.1')"`, '3s', /it listens on port \d+ instead/],
    ['forks', `${DAEMON}true`, '30s', /exit code 0 \(it must stay in the foreground\)/],
    [
      'floods its output, and never listens',
      `${DAEMON}yes flood`,
      '1s',
      /timed out after 1 s waiting for the application to listen on port \d+.*flood/s,
    ],
  ])('that %s gets a message, and leaves nothing', async (_, command, within, message) => {
    const { env, living } = mark()
    const { code, err } = await runBuilt([...ETCD, '--app', command, '--app-within', within], 'status', freshFolder(), env)
    expect(err).toMatch(message)
    expect(err.length).toBeLessThan(2_000)
    expect(code).not.toBe(0)
    expect(await leftAfter(() => [...living().values()], 5_000)).toEqual([])
  })

  it.each(['touch started; sleep 600', '{ web: sleep 600, worker: touch started; sleep 600 }'])(
    'is not waited for after ctrl-c: %s',
    async (command) => {
      const { env, living } = mark()
      const dir = folderWith({ 'lab.md': labOf(`mode: etcd\nnodes: 1\napp: { start: ${command}, within: 10m }`, '> status') })
      const lab = start(process.execPath, [COMMAND, 'run', 'lab.md'], { cwd: dir, env })
      await eventually(() => expect(existsSync(join(dir, 'started'))).toBe(true))
      lab.kill('SIGINT')
      await eventually(() => expect(lab.exitCode).toBe(130))
      expect(await leftAfter(() => [...living().values()], 5_000)).toEqual([])
    },
  )

  it.each([`${DAEMON}node app.mjs`, JSON.stringify({ worker: `${DAEMON}sleep 600`, web: 'node app.mjs' })])(
    'ends with its daemons, although it sleeps, when the lab is killed: %s',
    async (app) => {
      const { env, living } = mark()
      const lab = start(process.execPath, [COMMAND, ...ETCD, '--app', app], { cwd: folderWith({}), env })
      let out = ''
      lab.stdout.on('data', (chunk: Buffer) => {
        out += chunk
      })
      lab.stdin.write('sleep a1\n')
      await eventually(() => expect(out).toContain('wake a1'))
      expect([...living().values()]).toContain('sleep 600')
      lab.kill('SIGKILL')
      expect(await leftAfter(() => [...living().values()], 10_000)).toEqual([])
    },
  )

  it('never runs from a submission that is marked', async () => {
    const exercise = (front: string, answer: string): string =>
      `---\n${front}\n---\n\`\`\`lab todo one\n${answer}\n\`\`\`\n\`\`\`lab check one\n> get a\n1\n\`\`\`\n`
    const [raft, withApp] = ['mode: raft\nnodes: 1', 'mode: etcd\nnodes: 1\napp: node app.mjs']
    const dir = folderWith({
      'key.md': exercise(raft, '> put a 1'),
      'other.md': labOf(withApp, '> status'),
      'front.md': exercise(withApp, '> put a 1'),
      'reset.md': exercise(raft, '> reset mode=etcd app="node app.mjs"'),
      'run.md': exercise(raft, '> run other.md'),
    })
    const { out, err } = await runBuilt(['mark', 'front.md', 'reset.md', 'run.md', '--key', 'key.md', '--csv', '-'], '', dir)
    for (const name of ['front', 'reset', 'run']) expect(out, err).toContain(name)
    expect(existsSync(join(dir, 'started'))).toBe(false)
  })
})
