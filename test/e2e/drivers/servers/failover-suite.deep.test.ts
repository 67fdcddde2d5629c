/** Runs the labs of `failovers/` on real servers, with applications that are known to pass and to fail them. */

import { join } from 'node:path'
import { expect, it } from 'vitest'
import { describeWith } from '../../../needs.ts'
import { ROOT } from '../../built-cli-runner.ts'
import { LONG, runWith } from './failover-suite-runner.ts'

for (const [server, script] of [
  ['postgres', 'resilient-pg.mjs'],
  ['redis', 'resilient-ioredis.mjs'],
] as const)
  describeWith(server, `the failover suite of ${server}`, () => {
    it(`passes ${script}`, { timeout: 2 * LONG.timeout }, async () => {
      const { code, rows, output } = await runWith(script, [server], ['--strict'])
      expect(code, output).toBe(0)
      expect(rows).toEqual(Array(9).fill(expect.objectContaining({ recovered: 'yes', lost: '0', doubled: '0', crashes: '0' })))
    })
  })

describeWith('postgres', 'the failover suite with a naive pool', () => {
  it('finds that it stays with a demoted primary', LONG, async () => {
    const { code, rows } = await runWith('pg-pool.mjs', ['postgres/4-demotion'])
    expect([code, rows[0]]).toMatchObject([1, { recovered: 'no', lost: '0' }])
  })
})

describeWith('redis', 'the failover suite with a faulty application', () => {
  it('counts the writes that a retry doubles, and gives the cure in every report', LONG, async () => {
    const { code, rows, suites, output, read } = await runWith(
      'ioredis.mjs',
      ['redis/0-no-fault', 'redis/7-lost-reply'],
      ['--report', 'r', '--junit', 'junit.xml'],
    )
    expect([code, ...rows]).toMatchObject([1, { result: 'passed' }, { result: 'failed', recovered: 'yes', lost: '0' }])
    expect(Number(rows[1].doubled)).toBeGreaterThan(0)
    expect(suites[1].reproduce).toContain('--app-file app.yaml')
    const [{ symptom, cure, request }] = suites[1].diagnoses
    expect([symptom, cure]).toEqual(['doubled-writes', suites[1].cure])
    const page = read(`r/${JSON.parse(read('r/result.json')).suites[1].page}`)
    for (const report of [output, read('summary.md'), read('r/index.html'), page, read('junit.xml')]) expect(report).toContain(cure)
    for (const report of [output, page]) expect(report).toContain(request)
    for (const report of [read('r/index.html'), page]) expect(report).toContain('node ‹…›')
  })

  it('counts the writes that still wait when the lab ends', LONG, async () => {
    const { code, rows, suites } = await runWith('ioredis.mjs', ['redis/3-hang'])
    expect([code, rows[0]]).toMatchObject([1, { recovered: 'no' }])
    expect(Number(rows[0].hung)).toBeGreaterThan(4)
    expect(suites[0].outage).toMatchObject({ failed: Number(rows[0].hung), hasEnded: false })
  })

  it.each([
    ['never connects', {}],
    ['connects only in its setup', { setup: 'redis-cli -h "$REDIS_HOST" -p "$REDIS_PORT" ping' }],
  ])('gives no pass to an application that %s', LONG, async (_, keys) => {
    const { code, suites, output } = await runWith(join(ROOT, 'test/fixtures/orders-app.mjs'), ['redis'], [], keys)
    expect([code, suites.length, suites[0].diagnoses], output).toMatchObject([4, 1, [{ symptom: 'unused-database' }]])
  })

  it('names the login, and not the unused database, if every request is refused', LONG, async () => {
    const script = "require('node:http').createServer((_, response) => response.writeHead(401).end()).listen(process.env.PORT, '127.0.0.1')"
    const { code, suites, output } = await runWith('', ['redis/0-no-fault'], [], { start: ['node', '-e', script] })
    expect([code, suites[0].diagnoses], output).toMatchObject([1, [{ symptom: 'login' }]])
  })

  it('stops after the first lab if the application does not work', LONG, async () => {
    const { code, rows } = await runWith('ioredis.mjs', ['redis'], ['--app-write', 'POST /wrong/{id}'])
    expect([code, rows.length]).toEqual([1, 1])
  })
})
