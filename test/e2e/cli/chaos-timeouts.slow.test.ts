/** Tests that the rounds of `splitbrain chaos` outlast the timeouts of a user's protocol, or say that they may not have. */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { deepOnly } from '../../depth.ts'
import { folderWith } from '../../own-code.ts'
import { runBuilt } from '../built-cli-runner.ts'

const ONE_ROUND = '--simulated --seed 1 --rounds 1'
const withFaults = (faults) => (source) => source.replace('faults: {', `faults: { ${faults},`)
const withoutClients = (source) => source.replace('{ ask: {} }', '[]').replace(/ {2}recovers: .*\n/, '')

async function chaos(dir, flags) {
  const { code, out, err } = await runBuilt(`chaos --mode ./mine.ts --jobs 1 --json - ${flags}`.split(' '), '', dir)
  expect(code, err).not.toBe(2)
  const { suites } = JSON.parse(out)
  const broken = suites.flatMap(({ checks }) => checks.filter(({ passed }) => !passed).map(({ name }) => name))
  const notes = suites.flatMap((suite) => suite.notes ?? []).map((note) => note.code)
  const longestMs = suites.map(({ exercised }) => exercised.chaos.longestMs.partition)
  return { code, err, suites, broken, notes, longestMs }
}

describe('a protocol whose timeouts no timer shows', { timeout: 600_000 }, () => {
  test.each([...deepOnly(['with clients', (source) => source]), ['without clients', withoutClients]])(
    '%s fails only in the long fault, and the printed command repeats that',
    async (_, edit) => {
      const dir = folderWith('standby', 'keeps-leading', edit)
      const { code, err, suites, broken } = await chaos(dir, ONE_ROUND)
      expect([code, broken], err).toEqual([1, ['invariants']])
      const again = await runBuilt([...suites[0].reproduce.split(' ').slice(1), '--json', '-'], '', dir)
      expect([again.code, JSON.parse(again.out).suites[0].file]).toEqual([1, suites[0].file])
      expect(await chaos(dir, `${ONE_ROUND} --extra-fault 2s`)).toMatchObject({ code: 0, notes: ['unseen-timeouts'] })
    },
  )

  test('fails on real processes too', { tags: 'deep' }, async () => {
    const { code, err, broken } = await chaos(folderWith('standby', 'keeps-leading'), '--seed 1 --rounds 1')
    expect([code, broken], err).toEqual([1, ['invariants']])
  })

  test('passes a strict run if it is correct, even if it backs off for over a minute, and each report has the note', {
    tags: 'deep',
  }, async () => {
    const dir = folderWith('standby', 'none', (source) => source.replace('boolean = false', 'boolean = true'))
    const { code, err, notes, longestMs } = await chaos(dir, '--simulated --seed 1 --rounds 3 --strict --junit out.xml')
    expect([code, notes, longestMs.map((ms) => Math.round(ms / 1000))], err).toEqual([0, ['unseen-timeouts'], [20, 20, 125]])
    for (const report of [err, readFileSync(join(dir, 'out.xml'), 'utf8')]) expect(report).toMatch(/125\.0 s.*\[unseen-timeouts\]/)
  })

  test.each(['long: false', 'longestMs: 10_000'])('is not accused if it assumes short faults with %s', { tags: 'deep' }, async (faults) => {
    const { code, err, longestMs } = await chaos(folderWith('standby', 'keeps-leading', withFaults(faults)), ONE_ROUND)
    expect([code, longestMs[0] < 16_000], err).toEqual([0, true])
  })
})

test('a timer is outlasted at the length that the settings give it, also beyond the usual limit', {
  tags: 'deep',
  timeout: 600_000,
}, async () => {
  const edit = (source) =>
    source
      .replace("me.every('tick', TICK_MS)", "$&; me.after('expiry', me.settings.expiry)")
      .replace('timers: {', '$& expiry() {},')
      .replace('nodes: 2,', '$& settings: { expiry: 1000 },')
  const dir = folderWith('standby', 'none', edit)
  const [short, long] = [await chaos(dir, `${ONE_ROUND} --set expiry=25000`), await chaos(dir, `${ONE_ROUND} --set expiry=300000`)]
  expect([short.code, short.longestMs[0] > 50_000, short.notes], short.err).toEqual([0, true, ['unseen-timeouts']])
  expect([long.code, long.longestMs[0] > 300_000], long.err).toEqual([0, true])
})
