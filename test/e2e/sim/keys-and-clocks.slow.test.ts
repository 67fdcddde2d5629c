/** Tests a key that stays locked and a tie of clocks through the built command, and what earlier schedules keep. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, ROOT, runBuilt } from '../built-cli-runner.ts'

const folder = freshFolder()
cpSync(join(ROOT, 'test/fixtures/protocols/recovery'), folder, { recursive: true })
const edit = (from: string, to: string, text: string, replacement: string): void =>
  writeFileSync(join(folder, to), readFileSync(join(folder, from), 'utf8').replace(text, replacement))
const exitCode = async (flags: string): Promise<number> => (await runBuilt(`sim ${flags}`.split(' '), '', folder)).code

test('a key that stays locked fails while another works, but not in a schedule under the earlier rules', async () => {
  expect(await exitCode('--mode ./stuck-key.js --seeds 2 --minimise --save key.schedule')).toBe(1)
  expect(await exitCode('--schedule key.schedule')).toBe(1)
  edit('key.schedule', 'earlier.schedule', 'livenessRules 5', 'livenessRules 2')
  expect(await exitCode('--schedule earlier.schedule')).toBe(0)
  expect(await exitCode('--mode ./stuck-key.js --seeds 1..4 --jobs 1 --set fixed=true')).toBe(0)
})

test('without mustAnswer, assertProtocol passes and returns the key', async () => {
  edit('stuck-key.js', 'unstated.js', 'recovers: { mustAnswer: true },', '')
  const { assertProtocol } = (await import(join(ROOT, 'dist', 'api.js'))) as typeof import('../../../src/api-types.ts')
  expect(await assertProtocol(join(folder, 'unstated.js'), { seeds: '2' })).toEqual({
    notChecked: [],
    notServed: [{ f: 'put', key: 'a', seeds: 1, firstSeed: 2 }],
    notSent: [],
    timersNotOutlasted: [],
    leftOut: [expect.stringMatching(/^not served/)],
  })
})

test('nodes that start in the same millisecond tie, but not in a schedule from before equal clocks', { tags: 'deep' }, async () => {
  expect(await exitCode('--mode ./same-millisecond.js --seeds 7 --save tie.schedule')).toBe(1)
  expect(await exitCode('--schedule tie.schedule')).toBe(1)
  edit('tie.schedule', 'apart.schedule', 'start clockSpreadMs 0\n', '')
  expect(await exitCode('--schedule apart.schedule')).toBe(0)
  expect(await exitCode('--mode ./same-millisecond.js --seeds 7 --set fixed=true')).toBe(0)
})

test.each([
  ['false', 1, ['recovers']],
  ['true', 0, []],
])(
  'with fixed=%s, a round of chaos ends with %i on a key that is always busy',
  { tags: 'deep', timeout: 300_000 },
  async (fixed, code, invalid) => {
    const flags = `--mode ./busy-key.js --set fixed=${fixed} --simulated --seed 1 --rounds 1 --json -`
    const ran = await runBuilt(['chaos', ...flags.split(' ')], '', folder)
    const [{ checks }] = JSON.parse(ran.out).suites
    expect([ran.code, checks.filter(({ verdict }) => verdict === 'invalid').map(({ name }) => name)]).toEqual([code, invalid])
  },
)
