/** Runs the labs of `failovers/` on real servers, with applications that are known to pass and to fail them. */
// @module-tag deep

import { expect, it } from 'vitest'
import { describeWith } from '../../../servers.ts'
import { LONG, runWith } from './failover-suite-runner.ts'

for (const [server, script] of [
  ['postgres', 'resilient-pg.mjs'],
  ['redis', 'resilient-ioredis.mjs'],
] as const)
  describeWith(server, `the failover suite of ${server}`, () => {
    it(`passes ${script}`, LONG, async () => {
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
    const { code, rows, suites, output, read } = await runWith('ioredis.mjs', ['redis/0-no-fault', 'redis/7-lost-reply'], ['--report', 'r'])
    expect([code, ...rows]).toMatchObject([1, { result: 'passed' }, { result: 'failed', recovered: 'yes', lost: '0' }])
    expect(Number(rows[1].doubled)).toBeGreaterThan(0)
    expect(suites[1].reproduce).toContain('--app-file app.yaml')
    for (const report of [output, read('summary.md'), read('r/index.html')]) expect(report).toContain(suites[1].cure)
  })

  it('counts the writes that still wait when the lab ends', LONG, async () => {
    const { code, rows, suites } = await runWith('ioredis.mjs', ['redis/3-hang'])
    expect([code, rows[0]]).toMatchObject([1, { recovered: 'no', hung: '4' }])
    expect(suites[0].outage).toMatchObject({ failed: 4, hasEnded: false })
  })

  it('stops after the first lab if the application does not work', LONG, async () => {
    const { code, rows } = await runWith('ioredis.mjs', ['redis'], ['--app-write', 'POST /wrong/{id}'])
    expect([code, rows.length]).toEqual([1, 1])
  })
})
