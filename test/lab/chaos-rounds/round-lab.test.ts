import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { roundLab } from '../../../src/lab/chaos-rounds/round-lab.ts'
import { systemLimitsOf } from '../../../src/lab/commands/chaos/auto/system-limits.ts'
import { optionsFromSettings } from '../../../src/lab/run/options-from-settings.ts'
import { loadLabs } from '../../../src/lab/suites/lab-loader.ts'
import { loadMode } from '../../../src/modes/load-mode.ts'
import { MODE_NAMES } from '../../../src/modes/mode-table.ts'

const changes = (settings) => Object.entries(settings).map(([name, value]) => ({ name, value }))

async function rounds(name, settings = {}, length = 3) {
  const mode = await loadMode(name)
  const texts = Array.from({ length }, (_, seed) => roundLab({ mode, seed, checks: [], settings: changes(settings) }))
  return Promise.all(texts.map(async (stdin) => ({ text: stdin, ...(await loadLabs({ paths: ['-'], stdin, tags: [] }))[0].lab.runs[0] })))
}

test.each([...MODE_NAMES.filter((name) => name !== 'maelstrom'), './examples/service/service.yaml'])(
  'the rounds of %s are valid labs',
  async (name) => {
    expect((await rounds(name)).map(({ seed }) => seed)).toEqual(['0', '1', '2'])
  },
)

test.each(['raft', 'dynamo', 'primary', 'sharded', 'jobs'])('every variation of %s is valid with its defaults', async (name) => {
  const mode = await loadMode(name)
  const { settings, nodes } = optionsFromSettings(mode, [])
  for (const variation of mode.chaos(settings, nodes).variations.flat())
    expect(() => optionsFromSettings(mode, changes(variation))).not.toThrow()
})

test("rounds vary a setting, unless the user or the user's preset gave it", async () => {
  const valuesOf = async (mode, name, given) => new Set((await rounds(mode, given, 12)).map(({ settings }) => settings[name]))
  expect((await valuesOf('raft', 'snapshot-after', {})).size).toBeGreaterThan(1)
  expect(await valuesOf('raft', 'snapshot-after', { 'snapshot-after': '77' })).toEqual(new Set(['77']))
  expect(await valuesOf('raft', 'check-quorum', { reads: 'lease' })).toEqual(new Set(['on']))
  expect(await valuesOf('primary', 'lease', { preset: 'async' })).toEqual(new Set(['off']))
})

test.each([
  ['raft', /lock:.*push:/],
  ['etcd', /lock:.*watch:/],
  ['sharded', /txn/],
  ['postgres', /txn/],
])('a load of %s matches %s', async (name, pattern) => {
  expect((await rounds(name)).map(({ text }) => text).join()).toMatch(pattern)
})

test.each([
  ['raft', {}, 'disconnect promote lie'],
  ['raft', { nodes: '1' }, 'partition one-way disconnect wipe maintenance promote lie'],
  ['dynamo', { w: '1' }, 'disconnect wipe maintenance promote lie'],
  ['postgres', {}, 'one-way powercut wipe dup clock disk membership lie'],
])('%s with %j gets no %s', async (name, given, kinds) => {
  const { mode, settings, nodes } = optionsFromSettings(await loadMode(name), changes(given))
  expect(Object.keys(systemLimitsOf(mode, settings, nodes).excluded)).toEqual(kinds.split(' '))
})

test('the planner names no mode', () => {
  for (const folder of ['src/lab/commands/chaos/auto', 'src/lab/chaos-rounds'])
    for (const file of readdirSync(folder))
      expect(readFileSync(`${folder}/${file}`, 'utf8'), file).not.toMatch(new RegExp(`\\b(${MODE_NAMES.join('|')})\\b`, 'i'))
})
