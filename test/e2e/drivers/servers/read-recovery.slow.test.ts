/** Tests through the built command that an application's read must recover without a restart. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { describeWith } from '../../../needs.ts'
import { skipIfStalled } from '../../../stalls.ts'
import { freshFolder, runBuilt } from '../../built-cli-runner.ts'
import { LONG } from './failover-suite-runner.ts'
import { APP, FAILS, LISTING, outcomeOf, runFailover } from './own-reader.ts'

const DEEP = { ...LONG, tags: 'deep' }
const BY_ID = 'GET /orders/{id}'
const RECOVERED = 'expect recovered within 20s'
const LOAD = ['load start clients=4 rate=40/s timeout=25s', RECOVERED]
const RESTART = [...LOAD, 'restart n1', RECOVERED, 'load stop']
const FAILOVER = [...LOAD, 'let old = primary', 'kill primary', 'expect primary != $old within 60s', RECOVERED, 'load stop']

async function runLab(context, env: object, steps: readonly string[], { nodes = 1, ...keys }: Record<string, unknown> = {}) {
  const dir = freshFolder()
  const app = JSON.stringify({ start: ['node', APP], env, write: 'POST /orders/{id}', read: LISTING, rpo: '1s', ...keys })
  const lines = steps.map((step) => `> ${step}`).join('\n')
  const settings = `mode: redis\nnodes: ${nodes}\npreset: fast\npersistence: always\napp: ${app}`
  writeFileSync(join(dir, 'lab.md'), `---\n${settings}\n---\n~~~lab\n${lines}\n~~~\n`)
  const { code, out, err } = await runBuilt(['run', 'lab.md', '--json', 'result.json'], '', dir)
  expect(code, err).not.toBe(2)
  const [suite] = JSON.parse(readFileSync(join(dir, 'result.json'), 'utf8')).suites
  skipIfStalled(suite, context)
  return { out, outcome: outcomeOf(code, suite) }
}

const PASSES = { code: 0, verdict: undefined, causes: [] }
const fails = { READER: 'fails' }

describeWith('redis', 'a read that has not recovered', () => {
  for (const [name, options, env, steps, keys] of [
    ['it refuses connections', DEEP, { READER: 'refuses' }, RESTART, {}],
    ['it is by id, at one of two copies', LONG, { ...fails, ONE_COPY: '1' }, RESTART, { read: BY_ID, copies: 2 }],
    ['it is a listing, at one of two copies', DEEP, { ...fails, ONE_COPY: '1' }, RESTART, { copies: 2 }],
    ['the application may not be restarted', DEEP, fails, RESTART, { read: { ...LISTING, restart: false } }],
    ['the lab file restarts the copy while the old primary is dead', DEEP, fails, [...FAILOVER, 'restart apps'], { nodes: 3 }],
    ['the lab file kills the copy', DEEP, fails, [...RESTART, 'kill a1'], {}],
    ['the lab file deploys the copy again', DEEP, fails, [...RESTART, 'restart apps as=deployment', ...LOAD], {}],
  ] as const)
    it.concurrent(`fails the lab if ${name}`, options, async (context) => {
      const { out, outcome } = await runLab(context, env, steps, keys)
      expect(outcome, out).toEqual(FAILS)
    })

  it.concurrent('is told apart if it hangs', { ...DEEP, tags: 'deep' }, async (context) => {
    const { out, outcome } = await runLab(context, { READER: 'hangs' }, RESTART)
    expect(outcome, out).toEqual({ ...FAILS, causes: ['read-hangs'] })
  })

  it.concurrent('passes a lab that expects it', DEEP, async (context) => {
    const { out, outcome } = await runLab(context, fails, [...RESTART, 'expect not read-recovers'])
    expect(outcome, out).toEqual({ code: 0, verdict: 'invalid', causes: [] })
  })
})

describeWith('redis', 'a read is not blamed', () => {
  it.concurrent('if it fails once on its old connection', { ...LONG, tags: 'deep' }, async (context) => {
    const { out, outcome } = await runLab(context, { READER: 'reconnects' }, [...RESTART, 'restart apps'])
    expect(outcome, out).toEqual(PASSES)
  })

  it.concurrent('if it needs some seconds at one of two copies', { ...DEEP, tags: 'deep' }, async (context) => {
    const { out, outcome } = await runLab(context, { READER: 'reconnects-late', ONE_COPY: '1' }, RESTART, { copies: 2 })
    expect(outcome, out).toEqual(PASSES)
  })

  it.concurrent('if the database is down when the lab file restarts the application', { ...DEEP, tags: 'deep' }, async (context) => {
    const steps = [...LOAD, 'load stop', 'kill n1', 'restart apps as=deployment', 'restart n1', ...LOAD]
    const { out, outcome } = await runLab(context, { READER: 'reconnects' }, steps)
    expect(outcome, out).toEqual(PASSES)
  })

  it.concurrent('if it has never worked', DEEP, async (context) => {
    const { out, outcome } = await runLab(context, { READER: 'never-works' }, RESTART)
    expect(outcome, out).toEqual({ ...PASSES, code: 4 })
  })
})

describeWith('postgres', 'the failover suite of postgres', () => {
  it('fails 1-crash with the reader "fails"', { ...LONG, tags: 'deep' }, async () => {
    const { output, outcome } = await runFailover('postgres/1-crash', { READER: 'fails' })
    expect(outcome, output).toEqual({ ...FAILS, recovered: 'no' })
  })
})
