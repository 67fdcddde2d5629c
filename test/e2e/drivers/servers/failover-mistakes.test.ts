/** Shows that each lab of `failovers/` can fail, with an application that has a known mistake. */
// @module-tag deep

import { join } from 'node:path'
import { expect, it } from 'vitest'
import { describeWith } from '../../../servers.ts'
import { LONG, runWith } from './failover-suite-runner.ts'

const SOME = expect.stringMatching(/^[1-9]\d*$/)
const run = (bug, lab, ...flags) =>
  runWith(join(import.meta.dirname, 'fixtures/faulty-app.mjs'), [lab], ['--app-env', `BUG=${bug}`, ...flags])

const MISTAKES = {
  postgres: [
    ['1-crash', 'crash', { recovered: 'no', crashes: '1' }],
    ['2-cut', 'no-reconnect', { recovered: 'no' }],
    ['3-hang', 'no-reconnect', { recovered: 'no' }],
    ['5-restart', 'hidden-error', { lost: SOME }],
    ['6-resets', 'no-reconnect', { recovered: 'no' }],
    ['7-lost-reply', 'slow-retry', { recovered: 'yes', doubled: SOME }],
    ['8-all-down', 'no-reconnect', { recovered: 'no' }],
  ],
  redis: [
    ['1-crash', 'hidden-error', { recovered: 'yes', lost: SOME }],
    ['2-cut', 'stall', { recovered: 'stalled', lost: '0' }],
    ['4-demotion', 'no-reconnect', { recovered: 'no' }],
    ['5-restart', 'no-reconnect', { recovered: 'no' }],
    ['6-resets', 'no-reconnect', { recovered: 'no' }],
    ['8-all-down', 'hidden-error', { lost: SOME }],
  ],
}

for (const [server, cases] of Object.entries(MISTAKES))
  describeWith(server, `the failover suite of ${server}`, () => {
    it.concurrent.each(cases)('fails %s for the mistake %s', LONG, async (lab, bug, row) => {
      const { code, rows, output } = await run(bug, `${server}/${lab}`)
      expect([code, rows[0]], output).toMatchObject([1, row])
    })
  })

describeWith('postgres', 'a supervised application', () => {
  it('is started until its database is back, whose outage is measured', LONG, async () => {
    const { code, rows, suites, output } = await run('crash', 'postgres/8-all-down', '--app-restart', 'always')
    expect([code, rows[0]], output).toMatchObject([0, { recovered: 'yes', crashes: SOME }])
    expect(suites[0].incidents[0].lastFault).toBe('kill n1 n2 n3')
    expect(suites[0].outage.databaseMs).toBeGreaterThan(suites[0].outage.ms / 4)
  })
})
