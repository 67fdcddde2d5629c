/** Tests health under overload, faults of helpers, quick restarts and changes of members, through the built command. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { sampled } from '../../depth.ts'
import { reasonsOf } from '../../harness/reports.mjs'
import { freshFolder, ROOT, runBuilt } from '../built-cli-runner.ts'
import { simulatedTable } from '../simulated-table.ts'

const FIXTURES = join(ROOT, 'test/fixtures/health')
const MUST_FAIL = ['restart-all.md', 'jobs-all-broken.md']

const add = simulatedTable()

const FILES = readdirSync(FIXTURES)
const PASSING = FILES.filter((name) => !MUST_FAIL.includes(name))

describe.each([...MUST_FAIL, ...sampled(5, PASSING)])('%s', (name) => {
  const result = add(readFileSync(join(FIXTURES, name), 'utf8'))
  test('on the simulated computer', async () => {
    const suite = await result()
    expect(suite.status, reasonsOf(suite).join('\n')).toBe(MUST_FAIL.includes(name) ? 'failed' : 'passed')
  })

  test('on the real computer', { tags: 'deep' }, async () => {
    const { code, out } = await runBuilt(['run', join(FIXTURES, name)])
    expect(code, out).toBe(MUST_FAIL.includes(name) ? 1 : 0)
  })
})

function labOf(front, commands) {
  const lines = commands.split('; ').map((command) => `> ${command}`)
  return ['---', ...front.split(', '), 'seed: 1', '---', '```lab', ...lines, '```'].join('\n')
}

async function run(front, commands, dir = freshFolder()) {
  writeFileSync(join(dir, 'a.md'), labOf(front, commands))
  const { code, out, err } = await runBuilt(['run', 'a.md', '--simulated', '--json', '-'], '', dir)
  return { code, err, suite: JSON.parse(out || '{}').suites?.[0] }
}

for (const [front, commands] of [
  ['mode: jobs', 'cut b0 | n1; expect degraded; link b0 | all loss=100%; expect unhealthy'],
  ['mode: jobs, balancers: 2', 'cut b1 | all; expect degraded; expect predicted = degraded'],
  ['mode: jobs', 'kill q0; expect degraded; expect predicted = degraded'],
  ['mode: jobs, tries: 1', 'job a; set broken=n1; expect degraded for 3s'],
  ['mode: jobs, queue: 0, work: 300ms', 'load start rate=30/s clients=9; wait 3s; expect degraded for 3s'],
  ['mode: jobs, work: 500ms', 'load start rate=20/s clients=64; expect unhealthy within 15s; set policy=least; expect unhealthy for 2s'],
  ['mode: jobs, work: 1s', 'load start rate=20/s clients=64; wait 7s; load stop; expect not healthy for 6s'],
  ['mode: sharded', 'put a 1; isolate v0; expect degraded; expect predicted = degraded'],
  ['mode: primary, controller: raft', 'put a 1; kill v2; expect degraded within 10s for 3s'],
  ['mode: dynamo', 'put a 1; load start rate=5/s timeout=10s mix=get:1; link clients | all delay=1600ms; wait 9s; expect degraded'],
  ['mode: gfs', 'append log a; kill all; expect unhealthy within 10s; expect predicted = unhealthy'],
  ['mode: raft', 'put a 1; partition follower | rest; expect degraded within 800ms'],
  ['mode: raft', 'put a 1; wait 1s; isolate leader; expect not healthy for 3s'],
  ['mode: raft', 'put a 1; let old = leader; isolate $old; expect degraded; expect leader != $old within 1s'],
  ['mode: raft', 'put a 1; disk follower slow=20s; expect not healthy within 10ms'],
  ['mode: sharded', 'put a 1; drain g2; kill g1; expect unhealthy; expect predicted = unhealthy'],
  ['mode: raft', 'load start rate=20/s mix=put:100; wait 1s; cut leader | clients; expect unhealthy within 10s for 3s'],
  ['mode: primary, silence: 8s', 'put a 1; kill primary; expect unhealthy; expect degraded within 15s'],
  ['mode: raft', 'put a 1; disk all slow=20s for=6s; expect unhealthy; wait 7s; expect healthy within 30s'],
  ['mode: memcache, checks: none', 'put a 1; cut clients | d0; expect not healthy for 3s'],
  ['mode: dynamo, nodes: 3, w: 3, durability: one', 'put a 1; disk all slow=5s; expect not healthy for 1s'],
  ['mode: raft', 'put a 1; kill n2 for=2s; wait 500ms; kill n3 for=2s; expect degraded'],
  ['mode: dynamo', 'put a 1; cut n2 | n3 for=100ms; expect degraded'],
  ['mode: gfs', 'append log a; kill all; expect unhealthy for 3s'],
  ['mode: raft', 'put a 1; set election=20s-21s; kill leader; wait 12s'],
  ['mode: raft', 'put a 1; always not unhealthy; leave follower; expect healthy for 1s'],
]) {
  const result = add(labOf(front, commands))
  test(`${front}: ${commands}`, async () => {
    const suite = await result()
    expect(suite.status, reasonsOf(suite).join('\n')).toBe('passed')
  })
}

// These faults meet no message and no write, so the claims hold, but the labs have no verdict.
for (const [front, commands] of [
  ['mode: jobs', 'job a; cut n1 | n2; expect healthy for 3s'],
  ['mode: nfs, checks: none', 'create f; disk n1 slow=20s; expect unhealthy within 10ms'],
  ['mode: borg', 'submit web; disk v0 full; expect unhealthy within 10ms'],
  ['mode: gfs', 'append log a; disk all full; expect unhealthy within 10ms'],
  ['mode: bayou', 'book m 10 11; disk n1 full; expect degraded for 3s'],
]) {
  const result = add(labOf(front, commands))
  test(`${front}: ${commands}`, async () => {
    const suite = await result()
    expect([suite.cases[0].status, suite.status], reasonsOf(suite).join('\n')).toEqual(['passed', 'unknown'])
    expect(suite.warnings.map(({ code }) => code)).toContain('fault-never-struck')
  })
}

for (const [front, ids] of [
  ['mode: raft, nodes: 3', 'n1 n2'],
  ['mode: dynamo', 'n1'],
  ['mode: sharded', 'v0'],
  ['mode: memcache', 'd0'],
]) {
  const result = add(labOf(front, `put a 1; always healthy; restart ${ids}`))
  test(`${front}: a restart of ${ids} breaks "always healthy"`, async () => {
    expect((await result()).checks).toContainEqual(expect.objectContaining({ name: 'always healthy', verdict: 'invalid' }))
  })
}

test.each([
  ['', 'expect unhealthy; expect unserved-ops > 50; expect not available', 1],
  ["answerCodes: ['sold-out']", 'expect healthy for 1s; expect unserved-ops = 0; expect recovered; expect available', 0],
])('a protocol with { %s } that refuses all requests but the first', async (declared, claims, checkCode) => {
  const dir = freshFolder()
  const source = `import { protocol } from 'splitbrain/protocol'
const p = protocol()
const n1 = p.role({ disk: { sold: 0 } }, { request: (me, op) => (me.disk.sold++ === 0 ? me.ok(op) : me.fail(op, 'sold-out')) })
export default p.define({ roles: { n1 }, operations: { buy: {} }, ${declared} })`
  writeFileSync(join(dir, 'shop.js'), source)
  const { code, err, suite } = await run('mode: ./shop.js', `load start rate=20/s; wait 4s; ${claims}`, dir)
  expect(code, err).toBe(0)
  expect((await runBuilt(['check', join(dir, suite.folder, 'history.jsonl'), '--model', 'available'])).code).toBe(checkCode)
})

test('a limit on failures does not pass over a request that began late in its wait', { tags: 'deep' }, async () => {
  const load = 'load start clients=1 rate=0.5/s mix=put:100; expect acked > 0 within 20s'
  const { code, suite } = await run('mode: raft, nodes: 1', `${load}; disk n1 slow=20s; expect unserved-ops = 0`)
  expect([code, suite.cases[0].commands.at(-1).passed]).toEqual([1, false])
})

test('"healthy" waits for the load after a setting has changed', { tags: 'deep' }, async () => {
  const { code } = await run('mode: jobs, checks: none', 'load start rate=20/s; wait 1s; set work=10s; expect healthy')
  expect(code).toBe(1)
})

test.each([
  ['load start rate=20/s; wait 1s', 1, []],
  ['buy', 4, ['stale-evidence']],
])('without a probe, after "%s", an outage does not pass unseen', async (requests, code, warnings) => {
  const dir = freshFolder()
  const source = `import { protocol } from 'splitbrain/protocol'
const p = protocol()
const roles = { n1: p.role({}, { request: (me, op) => me.ok(op) }), n2: p.role({}, {}) }
export default p.define({ roles, nodes: 2, operations: { buy: {} } })`
  writeFileSync(join(dir, 'shop.js'), source)
  const result = await run('mode: ./shop.js, checks: none', `${requests}; kill n1; expect not unhealthy`, dir)
  expect([result.code, (result.suite?.warnings ?? []).map((one) => one.code)], result.err).toEqual([code, warnings])
})
