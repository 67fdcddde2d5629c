/** Tests stalled workers, supervised restarts, `app-rpo` and the bounds on an application through the built command. */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { describe, expect, it } from 'vitest'
import { describeWith } from '../../../needs.ts'
import { skipIfStalled } from '../../../stalls.ts'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'

const SERVICE = 'ports: { client: 17080 }\nnodes: 1\nenv: { HOST: "{real}", PORT: "{port.client}" }\nstart: [node, ./app.mjs]\n'
const READ = { request: 'GET /orders', within: '300ms' }
const WRITE = '> write timeout=20s'
const DEEP = { tags: 'deep' }
const bug = (name) => `> exec echo ${name} > orders.txt.bug`
/** Notes its pid, and crashes once for each file `crash`. */
const WORKER = `import fs from 'node:fs'
fs.appendFileSync('worker.pids', process.pid + '\\n')
console.log('working')
setInterval(() => {
  if (!fs.existsSync('crash')) return
  fs.rmSync('crash')
  throw new Error('no job')
}, 20)`
const NAMED = { web: 'echo $$ >> web.pids; exec node app.mjs', worker: ['node', 'worker.mjs'] }
const CRASH_WORKER = ['> exec touch crash', '> expect crashes = 1 within 20s']
const awaitStarts = (name, count) => `> exec until [ "$(cat ${name}.pids | wc -l)" -ge ${count} ]; do sleep 0.05; done`

async function runLab(keys, steps, mode = './mine.yaml') {
  const dir = freshFolder()
  const app = JSON.stringify({ start: 'node app.mjs', write: 'POST /orders/{id}', read: READ, ...keys })
  copyFileSync(join(ROOT, 'test/fixtures/orders-app.mjs'), join(dir, 'app.mjs'))
  writeFileSync(join(dir, 'worker.mjs'), WORKER)
  writeFileSync(join(dir, 'mine.yaml'), SERVICE)
  writeFileSync(join(dir, 'lab.md'), `---\nmode: ${mode}\napp: ${app}\n---\n~~~lab\n${steps.join('\n')}\n~~~\n`)
  const { code, out, err } = await runBuilt(['run', 'lab.md', '--json', 'result.json', '--with-logs'], '', dir)
  expect(code, err).not.toBe(2)
  const [suite] = JSON.parse(readFileSync(join(dir, 'result.json'), 'utf8')).suites
  const linesOf = (file) => readFileSync(resolve(dir, file), 'utf8').trim().split('\n')
  return { code, out, suite, linesOf, verdicts: Object.fromEntries(suite.checks.map(({ name, verdict }) => [name, verdict])) }
}

describe.runIf(process.platform === 'linux').concurrent('an application', () => {
  for (const [name, read, options] of [
    ['a request', READ, {}],
    ['a request without a restart', { ...READ, restart: false }, DEEP],
    ['a request for one id', { ...READ, request: 'GET /orders/{id}' }, DEEP],
    ['a command', { command: 'cat orders.txt', within: '300ms' }, DEEP],
  ])
    it(`has a stalled worker and no loss, by ${name}`, options, async () => {
      const { code, out, suite, verdicts } = await runLab({ read }, [WRITE, bug('stall'), WRITE, bug('none')])
      expect(suite.diagnoses, out).toMatchObject([{ symptom: 'stalled-worker', request: expect.stringMatching(/^POST \/orders\/\d{9},/) }])
      expect([code, verdicts], out).toMatchObject([1, { 'work-completes': 'invalid', 'nothing-lost': 'valid' }])
    })

  it('has an unfinished job, and no proven loss, if it is stated to have a worker', DEEP, async () => {
    const steps = [WRITE, '> expect work-completes', bug('forget'), WRITE, bug('none')]
    const { out, suite, verdicts } = await runLab({ worker: true }, steps)
    expect([suite.cases[0].status, verdicts], out).toMatchObject(['passed', { 'work-completes': 'invalid', 'nothing-lost': 'unknown' }])
  })

  it.each([
    ['auto', 4],
    [true, 1],
    [false, 0],
  ])('whose answers a cache would explain, with worker: %s, gives the exit code %i', DEEP, async (worker, exitCode) => {
    const { code, out } = await runLab({ worker }, [WRITE, '> read', '1', bug('stall'), WRITE, bug('none')])
    expect(code, out).toBe(exitCode)
  })

  it('is restarted after a crash, and held to bounds', { tags: 'deep' }, async (context) => {
    const { code, out, suite } = await runLab({ restart: 'always' }, [
      ...['> expect outage < 1s within 1ms', 'unknown *', WRITE, '> expect hung = 0', '> expect crashes = 0'],
      ...[bug('hang'), '> write timeout=2s', 'unknown timeout*', '> expect hung = 1'],
      ...['> expect outage < 200ms within 1ms', 'fail *', '> expect outage < 5m within 1ms', 'unknown *'],
      ...[bug('crash'), WRITE, 'unknown *', bug('none'), '> expect crashes = 1 within 20s'],
      ...['> load start rate=100/s', '> expect recovered within 30s', '> load stop', '> mark', WRITE, WRITE],
      ...['> expect outage < 5m', '> expect hung = 0', '> expect crashes = 0'],
    ])
    skipIfStalled(suite, context)
    expect([code, suite.crashes, suite.recovered], out).toEqual([0, 1, 'yes'])
  })

  it('fails by a crash, which names the last fault and shows its log once', DEEP, async () => {
    const { code, out, suite } = await runLab({}, [
      WRITE,
      '> isolate a1',
      bug('crash'),
      WRITE,
      'unknown *',
      '> expect crashes = 1 within 20s',
      bug('none'),
      WRITE,
    ])
    expect([code, suite.incidents], out).toMatchObject([1, [{ lastFault: 'isolate a1', explained: null }]])
    expect(out.match(/^ *‹ Node\.js v/gm), out).toHaveLength(1)
  })
})

describe.runIf(process.platform === 'linux').concurrent('an application with several commands', () => {
  it('fails by the crash of its worker, and labels the lines of its log', async () => {
    const { code, out, suite, linesOf } = await runLab({ start: NAMED }, [WRITE, ...CRASH_WORKER])
    const incidents = [{ kind: 'death', explained: null, text: expect.stringMatching(/"worker".*‹Error: no job›.*worker\.mjs/s) }]
    expect([code, suite.crashes, suite.incidents], out).toMatchObject([1, 1, incidents])
    expect(linesOf(join(suite.folder, 'nodes/a1.log'))).toEqual(expect.arrayContaining(['worker | working', 'worker | Error: no job']))
  })

  it('restarts only the command that has crashed', DEEP, async () => {
    const steps = [
      WRITE,
      ...CRASH_WORKER,
      awaitStarts('worker', 2),
      '> exec wc -l < web.pids',
      '1',
      bug('crash'),
      WRITE,
      'unknown *',
      bug('none'),
    ]
    const recovery = ['> load start rate=100/s', '> expect recovered within 30s', '> load stop', '> exec wc -l < worker.pids', '2']
    const { code, out, suite } = await runLab({ start: NAMED, restart: 'always' }, [...steps, ...recovery])
    expect([code, suite.crashes], out).toEqual([0, 2])
  })

  it.each(['no', 'always'])('sleeps, wakes and dies as a whole, with restart: %s', DEEP, async (restart) => {
    const count = (state) => `> exec for pid in $(cat *.pids); do cat /proc/$pid/status 2>&1; done | grep '^State:.[${state}]' | wc -l`
    const steps = [WRITE, awaitStarts('worker', 1), '> sleep a1', count('T'), '2', '> wake a1', count('RSD'), '2']
    const { code, out, suite } = await runLab({ start: NAMED, restart }, [...steps, '> kill a1', count('RSDT'), '0', '> restart a1', WRITE])
    expect([code, suite.crashes], out).toEqual([0, 0])
  })

  it('fails by the crash of a background process', DEEP, async () => {
    const { code, out, suite } = await runLab({ start: 'node worker.mjs & node app.mjs' }, [WRITE, ...CRASH_WORKER])
    const incidents = [{ text: expect.stringMatching(/exit code 1.*‹Error: no job›/) }]
    expect([code, suite.crashes, suite.incidents, suite.warnings], out).toMatchObject([1, 1, incidents, undefined])
  })
})

describeWith('postgres', 'a write that asynchronous replication loses', () => {
  it.concurrent.each([
    ['1m', 0, { lost: 0, withinRpo: 1 }],
    ['100ms', 1, { lost: 1 }],
  ])('with an rpo of %s gives the exit code %i', DEEP, async (rpo, exitCode, counts) => {
    const start = ['node', join(import.meta.dirname, 'fixtures/faulty-app.mjs')]
    const replicated = [WRITE, '> let end = wal(n1)', '> expect wal(n2) >= $end within 20s']
    const steps = [...replicated, '> disconnect n1 | n2 n3', WRITE, '> wait 2s', '> kill n1', '> promote n2']
    const { code, out, suite } = await runLab({ start, rpo }, steps, 'postgres')
    expect([code, suite.writeCounts], out).toMatchObject([exitCode, counts])
  })
})

describe.runIf(process.platform === 'linux').concurrent('an application that is deployed during an outage', () => {
  /** The file `down` stands for the outage. `atStart` is what the application does about it. */
  const deploy = (atStart, keys = {}, lastSteps = []) =>
    runLab({ start: `if [ -e down ]; then touch tried; ${atStart}; fi; exec node app.mjs`, ...keys }, [
      ...[WRITE, '> exec touch down', '> restart apps as=deployment', '> exec until [ -e tried ]; do sleep 0.05; done', '> exec rm down'],
      ...['> load start rate=100/s', '> expect recovered within 5s', '> load stop', ...lastSteps],
    ])

  for (const [name, atStart, options] of [
    ['exits', 'exit 1', DEEP],
    ['waits', 'while [ -e down ]; do sleep 0.05; done', DEEP],
    ['listens, and then exits', 'echo crash > failed.txt.bug; export ORDERS=failed.txt', DEEP],
  ])
    it(`passes if it ${name}`, options, async () => {
      const { code, out, suite } = await deploy(atStart)
      expect([code, suite.crashes ?? 0, suite.incidents], out).toEqual([0, 0, []])
    })

  it('fails if it comes up, and never works', { tags: 'deep' }, async () => {
    const { code, out, suite } = await deploy('echo broken-a1 > failed.txt.bug; export ORDERS=failed.txt')
    expect([code, suite.diagnoses], out).toMatchObject([1, [{ cause: 'failed-start' }]])
  })

  it('fails if it crashes after its first write', DEEP, async () => {
    const { code, out, suite } = await deploy('exit 1', {}, [
      bug('crash'),
      WRITE,
      'unknown *',
      bug('none'),
      '> expect crashes = 1 within 20s',
    ])
    expect([code, suite.cases[0].status, suite.incidents], out).toMatchObject([1, 'passed', [{ kind: 'death', explained: null }]])
  })

  it('is left running if its read has "restart: false"', DEEP, async () => {
    const start = 'rm -f orders.txt; exec node app.mjs'
    const { code, out, suite } = await runLab({ start, read: { ...READ, restart: false } }, [WRITE, '> restart apps as=deployment', WRITE])
    expect([code, suite.notes], out).toMatchObject([0, [{ code: 'not-restarted' }]])
  })
})
