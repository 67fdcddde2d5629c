/** Runs whole labs whose claim or fault rests on nothing from after the last change. A strict run must not pass them. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { reasonsOf } from '../../../harness/reports.mjs'
import { ROOT, runBuilt } from '../../built-cli-runner.ts'
import { simulatedTable } from '../../simulated-table.ts'

const FOLDER = join(ROOT, 'test/fixtures/early-passes')
const FLAGS = ['--strict', '--seed', '1']
/** On real processes, the old leader may win the election that the heal causes. The claim of this lab is then true. */
const SIMULATED_ONLY = 'claim-after-heal.md'

function expectNoPass(suite): void {
  const { status, cases, warnings = [] } = suite
  const failed = cases.flatMap(({ commands }) => commands).filter(({ passed }) => !passed)
  const reasons = reasonsOf(suite).join('\n')
  // A latency that leaves out the requests of an outage is a range, which decides no such claim.
  const wanted = failed[0]?.command.startsWith('expect latency') ? 'unknown' : 'failed'
  if (failed.length > 0) expect([status, failed[0].command], reasons).toEqual([wanted, expect.stringMatching(/^expect /)])
  else expect([status, warnings.length > 0], reasons).toEqual(['unknown', true])
}

const add = simulatedTable(...FLAGS)

describe.each(readdirSync(FOLDER))('%s', (file) => {
  const result = add(readFileSync(join(FOLDER, file), 'utf8'))
  test('simulated', async () => expectNoPass(await result()))
  if (file === SIMULATED_ONLY) return
  test('on real processes', { tags: 'deep' }, async () => {
    const { out } = await runBuilt(['run', join(FOLDER, file), ...FLAGS, '--json', '-'])
    expectNoPass(JSON.parse(out).suites[0])
  })
})
