/** Tests that `splitbrain chaos` outlasts the timeouts of a service, which here waits 5 s for a silent node. */
import { appendFileSync, cpSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { measureFailover } from '../../../src/chaos/rounds/failover-measurement.ts'
import { roundAsGiven } from '../../../src/chaos/rounds/round.ts'
import { optionsFromSettings } from '../../../src/lab/run/options-from-settings.ts'
import { loadMode } from '../../../src/modes/load-mode.ts'
import { skipIfStalled } from '../../stalls.ts'
import { freshFolder, ROOT, runBuilt } from '../built-cli-runner.ts'

/** The timeout counts from the last heartbeat, which on a busy machine may be seconds older than the cut. */
const LEAST_MS = 2_000
const probe = (name, path) => `${name}: { http: "http://{real}:{port.client}/${path}", contains: "true" }\n`

function serviceWith(lines) {
  const dir = freshFolder()
  cpSync(join(ROOT, 'test/fixtures/patient'), dir, { recursive: true })
  appendFileSync(join(dir, 'service.yaml'), lines)
  return dir
}

async function chaos(context, lines, flags) {
  const args = `chaos --mode ./service.yaml --rounds 1 --seed 3 --patience 2 --json - ${flags}`
  const { code, out, err, dir } = await runBuilt(args.trim().split(' '), '', serviceWith(lines))
  const [suite] = JSON.parse(out).suites
  skipIfStalled(suite, context)
  return { code, err, dir, suite, coverage: suite.exercised.chaos, runs: readdirSync(join(dir, '.splitbrain/runs')).length }
}

describe.runIf(process.platform === 'linux')('a service with a long timeout', { timeout: 600_000 }, () => {
  test('is measured, and fails in a partition that outlasts the result', { tags: 'deep' }, async (context) => {
    const { code, err, dir, suite, coverage, runs } = await chaos(context, '', '--faults partition')
    const seconds = Number(/--failover-time (\d+)s/.exec(suite.reproduce)[1])
    expect([code, runs, seconds * 1000 >= LEAST_MS], err).toEqual([1, 2, true])
    expect(err).toContain(`failover-time: ${seconds}s`)
    expect(readFileSync(join(dir, suite.file), 'utf8')).toContain(`kinds=partition hold=${2 * seconds + 2}s`)
    expect(coverage.longestMs.partition).toBeGreaterThanOrEqual(2000 * seconds)
    expect(coverage.turns).toBeGreaterThanOrEqual(3)
    expect(coverage.failovers).toBeGreaterThanOrEqual(1)
  })

  test('is not measured if its file states the time, and passes with a long partition and a long pause', {
    tags: 'deep',
  }, async (context) => {
    const { code, err, coverage, runs } = await chaos(context, `${probe('leader', 'leader')}failover-time: 3s\n`, '--set promotion=never')
    expect([code, runs, coverage.failovers], err).toEqual([0, 1, 0])
    expect(Math.min(coverage.longestMs.partition, coverage.longestMs.sleep)).toBeGreaterThan(6000)
  })

  test('has no verdict if no fault outlasts the time', async (context) => {
    const { code, err, suite } = await chaos(context, '', '--faults late-answers --set promotion=never')
    expect([code, suite.checks.filter(({ verdict }) => verdict === 'invalid')], err).toEqual([4, []])
    expect(err).toContain('no fault outlasted')
  })

  test('breaks the session guarantees if its nodes do not replicate, although each node alone keeps them', {
    tags: 'deep',
  }, async (context) => {
    const lines = `${probe('leader', 'leader')}check: sessions\nfailover-time: 100ms\n`
    const { code, err, suite } = await chaos(context, lines, '--faults partition --set replication=none')
    expect([code, suite.checks.find(({ name }) => name === 'sessions').verdict], err).toEqual([1, 'invalid'])
  })

  async function reactionOf(lines, settings) {
    const baseDir = serviceWith(lines)
    const options = optionsFromSettings(await loadMode(join(baseDir, 'service.yaml')), settings)
    const round = roundAsGiven({ mode: options.mode, settings, checks: [], seed: 1 })
    return measureFailover({ ...options, baseDir, patience: 2, attach: false }, round, new AbortController().signal)
  }

  const UNREPLICATED = [{ name: 'replication', value: 'none' }]

  test.each([
    ['leader', 'n1', probe('leader', 'leader'), []],
    // Nobody needs n1 and n2, so the lab goes on to n3.
    ['probe', 'n3', probe('health', 'whole'), UNREPLICATED],
  ])('shows the reaction "%s" when %s is cut off', { tags: 'deep' }, async (kind, victim, lines, settings) => {
    const reaction = await reactionOf(lines, settings)
    expect(reaction).toMatchObject({ kind, victim })
    expect(reaction.afterMs).toBeGreaterThan(LEAST_MS)
  })

  test('shows no reaction without a leader or a probe', { tags: 'deep' }, async () => {
    expect(await reactionOf('', UNREPLICATED)).toBeNull()
  })
})
