import { expect, test } from 'vitest'
import { loadSimulatedMode } from '../../src/modes/load-simulation.ts'
import { MS } from '../../src/protocol/time.ts'
import { scheduleOfSeed } from '../../src/sim/schedule/seed-schedule.ts'
import { simulate } from '../../src/sim/simulate.ts'
import { folderWith } from '../own-code.ts'

const SEEDS = Array.from({ length: 60 }, (_, at) => 11 + 12 * at)
const tcc = await loadSimulatedMode('./test/fixtures/protocols/summary/tcc.ts')

test('a message outlasts a timer that only its absence has started, and its schedule repeats that', () => {
  const run = { mode: tcc, bug: 'sweep-bars' }
  const seed = SEEDS.find((seed) => simulate({ ...run, seed, rowsOnDemand: true }).violation?.invariant === 'nothing stays reserved')
  expect(seed).toBeDefined()
  expect(scheduleOfSeed({ ...run, seed }).repeats).toBe(true)
  expect(simulate({ mode: tcc, seed }).verdict).toBe('valid')
})

test('a node crashes only as it has sent a message, and is usually back within a tick', () => {
  const outagesUs = []
  for (const seed of SEEDS.slice(0, 12)) {
    const sentUs = new Map()
    const onInput = ({ does, node }, atUs) => {
      if (does === 'power-cut') expect(atUs).toBe(sentUs.get(node))
      if (does === 'restart' && sentUs.has(node)) outagesUs.push(atUs - sentUs.get(node))
    }
    simulate({ mode: tcc, seed, observer: { onInput, onSend: (from, _to, _bytes, atUs) => sentUs.set(from, atUs) } })
  }
  expect(outagesUs.filter((us) => us < 200 * MS).length).toBeGreaterThan(outagesUs.length / 2)
})

test('the faults keep to those that the protocol allows', async () => {
  const faults = 'faults: { crash: false, loss: false, longestMs: 700 },'
  const mode = await loadSimulatedMode(
    './mine.ts',
    folderWith('paxos', 'none', (source) => source.replace('nodes: 3,', `nodes: 3, ${faults}`)),
  )
  const delaysUs = []
  const observer = { onDatagram: (_, sentUs, arrival) => delaysUs.push(arrival - sentUs) }
  for (const seed of SEEDS.slice(0, 12)) expect(simulate({ mode, seed, observer }).stats.crashes).toBe(0)
  expect(Math.max(...delaysUs)).toBe(700 * MS)
})
