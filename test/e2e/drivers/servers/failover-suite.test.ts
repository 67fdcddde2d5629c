/** Runs the labs of `failovers/` on real servers, with applications that are known to pass and to fail them. */
// @module-tag deep

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { failoverTableOf } from '../../../../src/report/failover-table.ts'
import { describeWith } from '../../../servers.ts'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'

const LONG = { timeout: 400_000 }

/** Returns the exit code, the labs' results, and the table's rows as objects. */
async function runWith(script, labs, flags = []) {
  const dir = freshFolder()
  const description = { start: ['node', join(ROOT, 'labs/applications', script)], write: 'POST /orders/{id}', read: 'GET /orders' }
  writeFileSync(join(dir, 'app.yaml'), JSON.stringify(description))
  const paths = labs.map((lab) => `failovers/${lab}`)
  const env = { ...process.env, GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: join(dir, 'summary.md') }
  const { code, out, err } = await runBuilt(['run', ...paths, '--app-file', 'app.yaml', '--json', 'result.json', ...flags], '', dir, env)
  const { suites } = JSON.parse(readFileSync(join(dir, 'result.json'), 'utf8'))
  const [head, ...cells] = failoverTableOf({ suites })
  const rows = cells.map((row) => Object.fromEntries(head.map((name, at) => [name, row[at]])))
  return { code, suites, rows, output: out + err, read: (name) => readFileSync(join(dir, name), 'utf8') }
}

for (const [server, script] of [
  ['postgres', 'resilient-pg.mjs'],
  ['redis', 'resilient-ioredis.mjs'],
] as const)
  describeWith(server, `the failover suite of ${server}`, () => {
    it(`passes ${script}`, LONG, async () => {
      const { code, rows, output } = await runWith(script, [server], ['--strict'])
      expect(code, output).toBe(0)
      expect(rows).toEqual(Array(9).fill(expect.objectContaining({ recovered: 'yes', doubled: '0', crashes: '0' })))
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
    expect([code, rows[0]]).toMatchObject([1, { recovered: 'no', hung: '4', lost: '–' }])
    expect(suites[0].outage).toMatchObject({ failed: 4, hasEnded: false })
  })

  it('stops after the first lab if the application does not work', LONG, async () => {
    const { code, rows } = await runWith('ioredis.mjs', ['redis'], ['--app-write', 'POST /wrong/{id}'])
    expect([code, rows.length]).toEqual([1, 1])
  })
})
