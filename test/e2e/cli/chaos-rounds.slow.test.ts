/** Tests the rounds of `splitbrain chaos` on other people's programs, and the flags that shape rounds. */

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { deepOnly } from '../../depth.ts'
import { skipIfStalled } from '../../stalls.ts'
import { freshFolder, ROOT, refusal, runBuilt } from '../built-cli-runner.ts'
import { isOnExt4 } from '../drivers/servers/power-cut/ext4.ts'

const LONG = { timeout: 400_000 }
const JOURNAL = `--mode ${join(ROOT, 'test/fixtures/journal/service.yaml')} --patience 2`

async function chaos(flags) {
  const { code, out, err, dir } = await runBuilt(['chaos', ...flags.split(' '), '--json', '-'], '', freshFolder())
  const result = JSON.parse(out || '{"suites":[]}')
  const suite = result.suites.find(({ status }) => status === 'failed') ?? result.suites[0]
  const violated = suite?.checks.flatMap(({ name, verdict }) => (verdict === 'invalid' ? name : []))
  return { code, err, dir, result, suite, violated, coverage: suite?.exercised?.chaos }
}

describe.runIf(isOnExt4())('a service that says it survives a power cut', LONG, () => {
  // A power cut may strike when no write is unsynced. In CI, `power-cut.slow.test.ts` loses a write in a fixed sequence of commands.
  test('fails within three rounds if it does not sync', { tags: 'deep' }, async () => {
    const { code, err, violated, suite } = await chaos(`${JOURNAL} --faults powercut --seed 1 --rounds 3`)
    expect([code, violated], err).toEqual([1, expect.arrayContaining(['linearizable'])])
    expect(suite.reproduce).toContain('--faults powercut')
  })

  test('passes if it does', { tags: 'deep' }, async (context) => {
    const { code, err, suite, coverage } = await chaos(`${JOURNAL} --set fsync=always --seed 1 --rounds 1`)
    skipIfStalled(suite, context)
    expect([code, (coverage.struck.powercut ?? 0) + coverage.idle.powercut >= 2], err).toEqual([0, true])
  })
})

describe.runIf(process.platform === 'linux')('a service', LONG, () => {
  test.for([
    ...deepOnly(['passes if the damaged node refuses to start', 1, 0]),
    ['fails if the damaged node serves without its data', 3, 1],
  ])('%s', async ([, used, expected], context) => {
    // This seed damages n3.
    const { code, err, suite, coverage } = await chaos(
      `${JOURNAL} --nodes 3 --faults damage --keys 200 --seed 1 --rounds 1 --set used=${used}`,
    )
    skipIfStalled(suite, context)
    expect([code, coverage.struck.damage >= 1], err).toEqual([expected, true])
  })
})

describe("Maelstrom's nodes", LONG, () => {
  const NODES = `--mode maelstrom --bin ${join(ROOT, 'test/fixtures/maelstrom-nodes/lin-kv.mjs')} --nodes 3 --length 2s --seed 1`

  test('fail if each keeps its own store', { tags: 'deep' }, async () => {
    const { code, err, violated, coverage } = await chaos(`${NODES} --rounds 1 --set args=local-store`)
    expect([code, violated, coverage.onRequest], err).toEqual([1, ['workload'], ['kill', 'dup']])
  })

  // This bug needs a read to reach the old leader during a fault.
  test('fail within three rounds if a deposed leader still reads', { tags: 'deep' }, async () => {
    const { code, err, violated } = await chaos(`${NODES} --rounds 3 --set args=deposed-leader`)
    expect([code, violated], err).toEqual([1, ['workload']])
  })

  test('pass without a bug', { tags: 'deep' }, async () => {
    const { code, err } = await chaos(`${NODES} --rounds 1`)
    expect(code, err).toBe(0)
  })
})

test('--failover-time gives any system a long partition and a long pause of its leader', { ...LONG, tags: 'deep' }, async () => {
  const { code, err, coverage } = await chaos('--simulated --rounds 1 --seed 1 --length 2s --rate 20/s --nodes 3 --failover-time 10s')
  expect(code, err).toBe(0)
  expect(Math.min(coverage.longestMs.partition, coverage.longestMs.sleep)).toBeGreaterThan(20_000)
  expect(coverage.failovers).toBeGreaterThanOrEqual(2)
})

describe('--for', LONG, () => {
  const SHORT = '--simulated --nodes 1 --faults sleep --length 2s --rate 20/s --clients 1 --seed 1 --jobs 2'

  test('keeps only the latest passes, and counts the others', { tags: 'deep' }, async () => {
    const { code, err, dir, result } = await chaos(`${SHORT} --for 1h --rounds 26 --report out`)
    const seeds = result.suites.map(({ seed }) => Number(seed))
    expect([code, result.omitted.passed, seeds.at(0), seeds.at(-1), result.searches], err).toEqual([0, 6, 7, 26, undefined])
    expect(result.omitted.chaos.struck.sleep).toBeGreaterThanOrEqual(6)
    expect(readdirSync(join(dir, '.splitbrain/runs')).length).toBeLessThan(26)
    expect(readdirSync(join(dir, 'out')).sort()).toEqual(['index.html', 'junit.xml', 'result.json'])
  })

  test('ends by itself when its time is over, and cuts no round short', { tags: 'deep' }, async () => {
    const { code, result } = await chaos(`${SHORT} --for 1s`)
    expect([code, new Set(result.suites.map(({ cases: [{ status }] }) => status))]).toEqual([0, new Set(['passed'])])
  })

  test('ends at the first violation, which gets a page', async () => {
    const { code, dir, result } = await chaos('--simulated --set bug=commit-minority --seed 1 --length 2s --for 1h --jobs 1 --report out')
    const [{ page }] = JSON.parse(readFileSync(join(dir, 'out/result.json'), 'utf8')).suites
    expect([code, result.suites.length, readdirSync(join(dir, 'out')).includes(page)]).toEqual([1, 1, true])
  })
})

test.each([
  ['--faults earthquake', 'no kind of fault'],
  ['--faults delay', 'only accompany'],
  ['--faults damage', 'real servers'],
  ['--survives lie', 'does not promise'],
  ['--rate 1/s', 'at least 5/s'],
  ['--length 11m', '2s to 10m'],
  ['--for 5', 'with its unit'],
  ['--failover-time 60', 'with its unit'],
  ['--failover-time 5s --rounds 0', '--failover-time applies only'],
  ['--for 1m --rounds 0', '--for applies only'],
  ['--for 1m --shard 1/2 --seed 1', 'Leave out --shard'],
  ['--mode maelstrom --bin a --keys 3', 'number of keys'],
])('refuses %s', async (flags, cause) => {
  expect(await runBuilt(['chaos', ...flags.split(' ')])).toMatchObject(refusal(cause))
})
