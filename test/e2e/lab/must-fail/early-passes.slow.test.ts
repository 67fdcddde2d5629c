/** Runs whole labs whose claim or fault rests on nothing from after the last change. A strict run must not pass them. */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'

const FOLDER = join(ROOT, 'test/fixtures/early-passes')
/** On real processes, the old leader may win the election that the heal causes. The claim of this lab is then true. */
const SIMULATED_ONLY = 'claim-after-heal.md'

async function expectNoPass(file: string, ...flags: string[]): Promise<void> {
  const { code, out, err } = await runBuilt(
    ['run', join(FOLDER, file), '--strict', '--seed', '1', '--json', '-', ...flags],
    '',
    freshFolder(),
  )
  const [{ cases, warnings = [] }] = JSON.parse(out).suites
  const failed = cases.flatMap(({ commands }) => commands).filter(({ passed }) => !passed)
  if (failed.length > 0) expect([code, failed[0].command], err).toEqual([1, expect.stringMatching(/^expect /)])
  else expect([code, warnings.length > 0], err).toEqual([4, true])
}

describe.each(readdirSync(FOLDER))('%s', (file) => {
  test('simulated', () => expectNoPass(file, '--simulated'))
  if (file !== SIMULATED_ONLY) test('on real processes', { tags: 'deep' }, () => expectNoPass(file))
})
