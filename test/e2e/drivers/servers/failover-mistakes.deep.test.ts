/** Shows that each lab of `failovers/` can fail, with an application that has a known mistake. */

import { readdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import { expect, it } from 'vitest'
import { describeWith } from '../../../needs.ts'
import { ROOT } from '../../built-cli-runner.ts'
import { LONG, runWith } from './failover-suite-runner.ts'

const SOME = expect.stringMatching(/^[1-9]\d*$/)
const run = (bug, lab, ...flags) =>
  runWith(join(import.meta.dirname, 'fixtures/faulty-app.mjs'), [lab], ['--app-env', `BUG=${bug}`, ...flags])

/** For each lab: a mistake that it is there to find, the cause that the lab must name, and cells of the table. */
const MISTAKES = {
  postgres: [
    ['0-no-fault', 'forgets', 'not-stored', { lost: SOME }],
    ['1-crash', 'crash', 'unhandled-event', { recovered: 'no', crashes: '1' }],
    ['1-crash', 'no-reconnect', 'broken-connection', { recovered: 'no' }],
    ['1-crash', 'waits-for-next', 'forgotten-request', { recovered: 'yes', hung: '1' }],
    ['2-cut', 'no-timeout', 'silent-server', { recovered: 'no' }],
    ['3-hang', 'server-timeout', 'silent-server', { recovered: 'no' }],
    ['4-demotion', 'keeps-connection', 'read-only', { recovered: 'no' }],
    ['5-restart', 'hidden-error', 'early-answer', { lost: SOME }],
    ['6-resets', 'leak', 'exhausted-pool', { recovered: 'no' }],
    ['6-resets', 'large-leak', 'exhausted-pool', { recovered: 'no' }],
    ['7-lost-reply', 'slow-retry', 'retried', { recovered: 'yes', doubled: SOME }],
    ['7-lost-reply', 'retry-if-closed', 'retried', { recovered: 'yes', doubled: SOME }],
    ['8-all-down', 'gives-up', 'cannot-connect', { crashes: '1' }],
    ['8-all-down', 'keeps-failed-start', 'failed-start', { recovered: 'no', crashes: '0' }],
  ],
  redis: [
    ['0-no-fault', 'forgets', 'not-stored', { lost: SOME }],
    ['1-crash', 'hidden-error', 'early-answer', { recovered: 'yes', lost: SOME }],
    ['2-cut', 'stall', 'worker-on-silent-server', { recovered: 'stalled', lost: '0' }],
    ['2-cut', 'command-timeout', 'timeout-keeps-connection', { recovered: 'no' }],
    ['2-cut', 'idle-timeout', 'silent-server', { recovered: 'no' }],
    ['3-hang', 'no-timeout', 'silent-server', { recovered: 'no' }],
    ['3-hang', 'idle-timeout', 'silent-server', { recovered: 'no' }],
    ['4-demotion', 'keeps-connection', 'read-only', { recovered: 'no' }],
    ['5-restart', 'script', 'lost-session', { recovered: 'no' }],
    ['6-resets', 'never-answers', 'forgotten-request', { recovered: 'no' }],
    ['7-lost-reply', 'resend', 'retried', { recovered: 'yes', doubled: SOME }],
    ['8-all-down', 'gives-up', 'no-reconnect', { recovered: 'no' }],
    ['8-all-down', 'ends-at-start', 'failed-start', { recovered: 'no', crashes: '0' }],
  ],
}

for (const [server, cases] of Object.entries(MISTAKES))
  describeWith(server, `the failover suite of ${server}`, () => {
    it('has a mistake for every lab', () => {
      const labs = readdirSync(join(ROOT, 'failovers', server)).map((name) => basename(name, '.md'))
      expect(new Set(cases.map(([lab]) => lab))).toEqual(new Set(labs))
    })

    it.concurrent.each(cases)('fails %s for the mistake %s, and names the cause %s', LONG, async (lab, bug, cause, row) => {
      const { code, rows, suites, output } = await run(bug, `${server}/${lab}`)
      expect([code, rows[0], suites[0].diagnoses], output).toMatchObject([
        1,
        row,
        [{ cause, request: expect.stringContaining('/orders/') }],
      ])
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
