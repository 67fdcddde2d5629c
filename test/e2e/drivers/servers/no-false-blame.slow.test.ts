/** Tests slow applications, and steps that only prepare a test, through the built command. */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'

const SERVICE = 'ports: { client: 17080 }\nnodes: 1\nenv: { HOST: "{real}", PORT: "{port.client}" }\nstart: [node, ./server.mjs]\n'
const DEEP = { tags: 'deep', timeout: 200_000 }
const LOAD = '> load start clients=8 rate=100/s timeout=25s'
const REASON = 'the application did not crash'
const UNPREPARED = [`> # no verdict if this fails: ${REASON}`, '> expect crashes = 7 within 300ms']
const bug = (name) => `> exec echo ${name} > orders.txt.bug`

async function runLab(steps, { flags = [], read = 'GET /orders' } = {}) {
  const dir = freshFolder()
  const app = JSON.stringify({ start: 'node app.mjs', write: 'POST /orders/{id}', read: { request: read, within: '300ms' } })
  const text = `---\nmode: ./mine.yaml\napp: ${app}\n---\n~~~lab\n${steps.join('\n')}\n~~~\n`
  for (const name of ['app.mjs', 'server.mjs']) copyFileSync(join(ROOT, 'test/fixtures/orders-app.mjs'), join(dir, name))
  writeFileSync(join(dir, 'mine.yaml'), SERVICE)
  writeFileSync(join(dir, 'lab.md'), text)
  const { code, out, err } = await runBuilt(['run', 'lab.md', '--json', 'result.json', ...flags], '', dir)
  const [suite] = JSON.parse(readFileSync(join(dir, 'result.json'), 'utf8')).suites
  const [{ commands, failedIndex }] = suite.cases
  return { code, out: out + err, suite, failed: commands[failedIndex], isRewritten: readFileSync(join(dir, 'lab.md'), 'utf8') !== text }
}

describe.runIf(process.platform === 'linux').concurrent('a step that only prepares the test, and fails,', () => {
  it('gives no verdict, with its reason', async () => {
    const { code, out, suite, failed } = await runLab([LOAD, ...UNPREPARED, '> kill a1', '> expect recovered within 20s'])
    expect([code, failed.unprepared, suite.recovered, suite.exercised.faults], out).toEqual([4, REASON, 'unknown', []])
    expect(out).toContain(REASON)
  })

  it('does not hide writes that hang', DEEP, async () => {
    const steps = ['> load start timeout=6s', '> expect recovered within 20s', bug('hang'), ...UNPREPARED, '> expect recovered within 1s']
    const { code, out, suite, failed } = await runLab(steps)
    expect([code, suite.recovered, suite.writeCounts.hung > 0], out).toEqual([1, 'no', true])
    expect(failed.facts.request).toBe(`POST /orders/${failed.facts.id}`)
  })

  it.each(['forget', 'crash'])('does not hide the mistake %s', DEEP, async (name) => {
    const steps = ['> write timeout=20s', bug(name), '> write timeout=20s', 'ok * OR ok OR unknown *', bug('none'), ...UNPREPARED]
    const { code, out, failed } = await runLab(steps)
    expect([code, failed.unprepared], out).toEqual([1, REASON])
  })

  it('does not blame the application for servers that stay down', DEEP, async () => {
    const steps = ['> write timeout=20s', '> kill n1', '> exec echo "process.exit(1)" > server.mjs', UNPREPARED[0], '> recover']
    const { code, out, suite } = await runLab(steps)
    expect([code, suite.checks[0]], out).toMatchObject([4, { name: 'termination', verdict: 'unknown' }])
  })

  it('is not made an expected answer by --update', DEEP, async () => {
    const { code, out, failed, isRewritten } = await runLab([UNPREPARED[0], '> load stop'], { flags: ['--update'] })
    expect([code, failed.unprepared, isRewritten], out).toEqual([4, REASON, false])
  })
})

describe.runIf(process.platform === 'linux').concurrent('a slow application', () => {
  it('recovers, and has neither an outage nor hung writes', DEEP, async () => {
    const { code, out, suite } = await runLab([bug('slow'), LOAD, '> expect recovered for 1s', '> load stop', '> expect hung = 0'])
    expect([code, suite.outage], out).toMatchObject([0, { failed: 0, slow: 0, ms: 0, hasEnded: true }])
  })

  it('fails "recovered for" once a write has timed out', DEEP, async () => {
    const { code, out, failed } = await runLab([bug('hang'), '> load start timeout=2s', '> expect recovered for 500ms'])
    expect([code, failed.facts], out).toMatchObject([1, { state: 'failed', error: 'timeout' }])
  })

  it('gets a verdict from a read that takes over five seconds', DEEP, async () => {
    const { code, out } = await runLab(['> write timeout=20s'], { read: 'GET /slowly' })
    expect(code, out).toBe(0)
  })
})
