import { expect, test } from 'vitest'
import { searchSubjectOf } from '../../../src/chaos/search/kept-settings.ts'
import { optionsFromSettings } from '../../../src/lab/run/options-from-settings.ts'
import { loadMode } from '../../../src/modes/load-mode.ts'
import { drawSimTest } from '../../../src/sim/simulation.ts'

/** Returns the scenarios of the first 300 seeds that a search with these settings would run. */
async function accepted(modeName, given) {
  const mode = await loadMode(modeName)
  const settings = Object.entries(given).map(([name, value]) => ({ name, value }))
  const subject = await searchSubjectOf(mode, optionsFromSettings(mode, settings))
  const scenarios = Array.from({ length: 300 }, (_, seed) => drawSimTest(subject.mode, seed).scenario)
  return scenarios.filter(subject.accepts)
}

test('without settings, every seed fits', async () => {
  expect(await accepted('raft', { bug: 'double-vote' })).toHaveLength(300)
})

test('a seed of a core mode fits if it draws the nodes and the settings, and no fault changes them', async () => {
  const scenarios = await accepted('raft', { nodes: '3', reads: 'lease' })
  const kinds = new Set(scenarios.map(({ nodes, settings, faults }) => `${nodes.length} ${settings.reads} ${faults.settings ?? 0}`))
  expect([...kinds]).toEqual(['3 lease 0'])
})

test('a value is compared in its normal form', async () => {
  const scenarios = await accepted('dynamo', { grace: '2000ms' })
  expect([...new Set(scenarios.map(({ settings }) => settings.grace))]).toEqual(['2s'])
})

test('a preset stands for its settings', async () => {
  const { presets } = await loadMode('primary')
  const scenarios = await accepted('primary', { preset: 'async' })
  expect(scenarios).not.toEqual([])
  for (const { settings } of scenarios) expect(settings).toMatchObject(presets.async)
})

test('a protocol of the public API takes any number of nodes', async () => {
  const scenarios = await accepted('bayou', { nodes: '6' })
  expect(scenarios.map(({ nodes }) => nodes.length)).toEqual(Array(300).fill(6))
})
