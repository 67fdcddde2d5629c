/** The short labs of `chaos` on a faulty server, on a quiet one, on a correct one, and after a long round. */
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { describe, expect, test } from 'vitest'
import { operatedService } from './operated-service.ts'

const CHAOS = 'chaos --mode ./service.yaml --seed 1 --rounds 1'
const handover = (keys) => operatedService(keys, 'handover')

describe.runIf(process.platform === 'linux')('short labs', { timeout: 1_500_000 }, () => {
  test('find a bug at the last step of an action', async () => {
    const { code, err, result, suite } = await handover().splitbrain(`${CHAOS} --set flaw=late --with-logs`)
    expect([code, result.suites.length, suite.incidents[0]?.signature], err).toEqual([1, 1, expect.stringContaining('has no owner')])
    expect(suite.testName).toMatch(/^chaos\.short-lab-/)
    const [{ steps, covered, combinations }] = result.shortLabs
    expect(steps.at(-1)).toContain('give up ownership')
    expect(covered).toBeGreaterThan(0)
    expect(covered).toBeLessThan(combinations)
  })

  test('find the bug of a server without a log, at a turn of its traffic', { tags: 'deep' }, async () => {
    const { code, err, result, suite } = await handover().splitbrain(`${CHAOS} --set flaw=late --set logs=nothing`)
    expect([code, suite.testName], err).toEqual([1, expect.stringMatching(/^chaos\.short-lab-/)])
    expect(result.shortLabs[0].steps.at(-1)).toMatch(/^turn 16 /)
  })

  test('pass on the correct server, and warn of an action that fails without a fault', { tags: 'deep' }, async () => {
    const actions = {
      'hand-over': ['node', './admin.mjs', 'http://{real}:{port.client}/hand-over/{other.front}:{port.client}'],
      broken: ['false'],
    }
    const { code, err, result } = await handover({ actions }).splitbrain(`${CHAOS} --short-labs 8`)
    expect([code, result.suites.map(({ testName }) => testName)], err).toEqual([4, ['chaos.round-1']])
    expect(result.warnings.map((warning) => warning.code)).toEqual(['action-never-succeeded'])
    expect(result.shortLabs[0].covered).toBe(8)
  })

  test('pass on a single node, at steps that have no random name', { tags: 'deep' }, async () => {
    const { code, err, result } = await operatedService({}, 'compaction').splitbrain(`${CHAOS} --short-labs 4`)
    expect([code, result.warnings], err).toEqual([0, undefined])
    const [{ steps, covered }] = result.shortLabs
    expect(steps.slice(0, 3)).toEqual(['n1 "compaction begins"', 'n1 "segments retired"', 'n1 "snapshot written"'])
    expect(covered).toBe(4)
  })

  test('replace the commands of a long round when it is shrunk', { tags: 'deep' }, async () => {
    const { dir, splitbrain } = operatedService()
    const { code, err, suite } = await splitbrain(`${CHAOS} --short-labs 0 --faults kill,delay --set flaw=unsafe-compaction --minimise`)
    expect(code, err).toBe(1)
    const lab = readFileSync(resolve(dir, suite.folder, 'minimal.md'), 'utf8')
    expect(lab).toMatch(/^> link .* delay=/m)
    expect(lab.match(/^> [^#]/gm).length).toBeLessThanOrEqual(15)
    expect((await splitbrain(`run ${suite.folder}/minimal.md`)).code).toBe(1)
  })
})
