/** Tests what the lab concludes from an application's traffic with its store, through the built command. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { describeWith } from '../../../needs.ts'
import { freshFolder, runBuilt } from '../../built-cli-runner.ts'

const SLOW = { timeout: 120_000 }
const DEEP = { ...SLOW, tags: 'deep' }
const WRITE = '> write timeout=20s'
const LOAD = ['> load start clients=4 rate=100/s timeout=25s', '> expect recovered for 1s', '> load stop']

async function runLab(mode: string, env: object, steps: readonly string[], { nodes = 1, rpo = 'none', within = '1s' } = {}) {
  const dir = freshFolder()
  const start = ['node', join(import.meta.dirname, 'fixtures/store-use-app.mjs')]
  const app = JSON.stringify({ start, env, rpo, write: 'POST /orders/{id}', read: { request: 'GET /orders', pages: 'none', within } })
  writeFileSync(join(dir, 'lab.md'), `---\nmode: ${mode}\nnodes: ${nodes}\napp: ${app}\n---\n~~~lab\n${steps.join('\n')}\n~~~\n`)
  const { code, out, err } = await runBuilt(['run', 'lab.md', '--json', 'result.json'], '', dir)
  expect(code, err).not.toBe(2)
  const [suite] = JSON.parse(readFileSync(join(dir, 'result.json'), 'utf8')).suites
  return { code, out, suite, causes: (suite.diagnoses ?? []).map(({ cause }) => cause) }
}

for (const mode of ['redis', 'postgres'])
  describeWith(mode, `an application on ${mode}`, () => {
    const tier = mode === 'redis' ? SLOW : DEEP
    for (const [USE, options] of [
      ['ping-first', tier],
      ['health-check', DEEP],
    ] as const)
      it(`gets no verdict if it only pings, as ${USE}`, options, async () => {
        const { code, out, causes } = await runLab(mode, { USE }, LOAD)
        expect([code, causes], out).toEqual([4, ['unused-database']])
      })

    it('passes if it stores encoded batches', { ...DEEP, tags: 'deep' }, async () => {
      const { code, out } = await runLab(mode, { USE: 'batches' }, LOAD, { within: '10s' })
      expect(code, out).toBe(0)
    })

    it('passes with a cached list, although the lab checks its work between writes', { ...DEEP, tags: 'deep' }, async () => {
      const { code, out } = await runLab(mode, { CACHE: '1' }, [WRITE, '> expect work-completes', WRITE, '> expect work-completes'])
      expect(code, out).toBe(0)
    })

    it('fails if its cached list hides a loss', DEEP, async () => {
      const erase =
        mode === 'redis'
          ? 'redis-cli -h $REDIS_HOST -p $REDIS_PORT rpop orders'
          : 'psql -c "delete from orders where id = (select max(id) from orders)"'
      const steps = [WRITE, WRITE, '> expect work-completes', '> read', '2', `> exec ${erase} > /dev/null`]
      const { code, out, suite } = await runLab(mode, { CACHE: '1' }, steps)
      expect([code, suite.writeCounts.lost], out).toEqual([1, 1])
    })

    it('fails "work-completes" if its worker stalls, though only for a while', tier, async () => {
      const steps = [WRITE, '> wait 1s', '> exec touch stall; sleep 0.5', WRITE, '> expect work-completes', '> exec rm stall']
      const { code, out, causes } = await runLab(mode, { USE: 'worker' }, steps)
      expect([code, causes], out).toEqual([1, ['worker-stopped']])
    })
  })

describeWith('redis', 'an application whose store is only its rate limiter', () => {
  it('passes', DEEP, async () => {
    const { code, out } = await runLab('redis', { USE: 'rate-limiter' }, LOAD)
    expect(code, out).toBe(0)
  })
})

describeWith('redis', 'writes that asynchronous replication loses under load', () => {
  it.each(['plain', 'batches'])('are allowed within the rpo, for the use %s', DEEP, async (USE) => {
    const failover = ['> kill n1', '> heal', '> expect primary != n1 within 60s']
    const steps = [...LOAD, '> wait 1s', '> disconnect n1 | n2 n3', ...LOAD, '> wait 1s', ...failover]
    const { code, out, suite } = await runLab('redis', { USE }, steps, { nodes: 3, rpo: '1m' })
    expect([code, suite.writeCounts.withinRpo > 0], out).toEqual([0, true])
  })
})

describeWith('postgres', 'an application that acknowledges a failed commit', () => {
  const isInCommit = `psql -Atc "select 1 from pg_stat_activity where wait_event = 'PgSleep'" | grep -q 1`
  const steps = [
    ...[WRITE, '> let end = wal(n1)', '> expect wal(n2) >= $end within 20s', '> exec touch slow', '> load start clients=1 rate=1/s'],
    ...[`> exec until ${isInCommit}; do sleep 0.02; done; rm slow`, '> kill n1', '> promote n2', '> load stop'],
  ]
  for (const [rpo, options] of [
    ['1m', DEEP],
    ['none', DEEP],
  ] as const)
    it(`fails with the rpo ${rpo}, and replication is not blamed`, options, async () => {
      const { code, out, suite, causes } = await runLab('postgres', { USE: 'ignores-commit' }, steps, { nodes: 2, rpo })
      expect([code, suite.writeCounts.withinRpo, causes], out).toEqual([1, undefined, ['early-answer']])
    })
})
