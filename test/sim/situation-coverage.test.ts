import { describe, expect, test } from 'vitest'
import { withSimulation } from '../../src/modes/load-simulation.ts'
import { declareSituations, observeSituations, reached } from '../../src/protocol/situations.ts'
import { countSituations, coverageTable, isCovered, joinCoverage } from '../../src/sim/cli/situation-coverage.ts'
import type { ScriptedFault } from '../../src/sim/nemesis/scripted-fault.ts'
import { SimRun } from '../../src/sim/runner/sim-run.ts'
import { simulate } from '../../src/sim/simulate.ts'
import { drawSimTest, type SimulatedMode } from '../../src/sim/simulation.ts'
import { SimTrace } from '../../src/sim/world/trace.ts'
import { quickOr } from '../quick-tier.ts'
import { toyMode } from './toy-mode.ts'

const situations = declareSituations('toy', { recordStored: 'a node stored a record', neverHappens: 'nothing reports this' })

const mode: SimulatedMode = {
  ...(await withSimulation(toyMode)),
  situations: Object.values(situations),
  createNode(options) {
    const node = toyMode.createNode(options)
    return {
      inspect: (query) => node.inspect(query),
      step(input) {
        const output = node.step(input)
        if (output.store.length > 0) reached(situations.recordStored)
        return output
      },
    }
  },
}

describe('situations', () => {
  test('are observed only while the observed function runs', () => {
    const seen: string[] = []
    observeSituations(
      ({ name }) => seen.push(name),
      () => reached(situations.recordStored),
    )
    reached(situations.neverHappens)
    expect(seen).toEqual(['toy/record-stored'])
  })

  test('a seed reports the situations that occurred', () => {
    expect(simulate({ mode, seed: 3 }).stats.situations).toEqual(['toy/record-stored'])
  })
})

describe('coverage', () => {
  const part = (seeds: Record<string, number>) => ({ mode: 'toy', done: 10, coverage: countSituations(Object.values(situations), seeds) })

  test('fails and names a situation that never occurred', () => {
    const { coverage } = part({ 'toy/record-stored': 7 })
    expect(isCovered(coverage)).toBe(false)
    expect(coverageTable('toy', coverage, 10).join('\n')).toMatch(/1 of 2 situations .*\n.*never occurred: "toy\/never-happens"/)
  })

  test('sums the slices of a seed range, skipping reports without coverage', () => {
    const parts = [part({ 'toy/record-stored': 7 }), part({ 'toy/record-stored': 2, 'toy/never-happens': 1 }), { mode: 'toy', done: 5 }]
    expect(joinCoverage(parts)).toMatchObject([{ mode: 'toy', seeds: 20, counts: [{ seeds: 9 }, { seeds: 1 }] }])
  })
})

describe('targeted faults', () => {
  const rowsOf = (changes: object) => {
    const rows: string[] = []
    for (const seed of quickOr([1], [1, 2, 3]))
      simulate({ mode, seed, changes: { keepMajority: false, ...changes }, onRow: (row) => rows.push(row) })
    return rows
  }
  const afterAim = (rows: string[]) => rows.filter((_, i) => rows[i - 1]?.includes('aimed at toy/record-stored in n1'))

  test('hit the process that reached the situation, with a fault kind enabled for the seed', () => {
    const strikes = afterAim(rowsOf({ aimedShare: 1, faults: { sleep: 1 } }))
    expect(strikes.length).toBeGreaterThan(0)
    for (const row of strikes) expect(row).toContain('sleep n1')
  })

  test('are absent when the targeted share is zero', () => {
    expect(afterAim(rowsOf({ aimedShare: 0, faults: { sleep: 1 } }))).toEqual([])
  })

  test('a scripted fault starts at its situation and receives the response to its request', () => {
    const heard: unknown[] = []
    const script: ScriptedFault = {
      on: situations.recordStored,
      chance: 1,
      play: (run) =>
        void run.begin('c7', { f: 'get', key: 'r1', value: null }, 1_000_000, ({ outcome }) => heard.push([run.trigger, outcome])),
    }
    const trial = Object.assign(drawSimTest(mode, 3, { faults: { 'slow-disk': 1 } }), { scriptedFaults: [script] })
    new SimRun({ mode, bug: 'none', test: trial, trace: new SimTrace(null) }).execute()
    expect(heard).toContainEqual(['n1', 'ok'])
  })
})
