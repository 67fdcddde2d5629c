/** Tests the figures of a load that falls behind its rate, on the simulated computer. */
import { expect, test } from 'vitest'
import { simulatedTable } from '../../simulated-table.ts'

const add = simulatedTable('--seed', '1')
const labOf = (...steps) => add(`---\nmode: raft\nnodes: 3\n---\n\`\`\`lab\n${steps.map((step) => `> ${step}\n`).join('')}\`\`\`\n`)
const codesOf = ({ warnings = [] }) => warnings.map(({ code }) => code)

const LOAD = ['load start rate=100/s mix=put:100', 'wait 500ms', 'mark']
const FROZEN = [...LOAD, 'sleep all for=2s', 'wait 4s', 'load stop']

const frozen = labOf(...FROZEN, 'expect latency(p90) < 100ms', 'expect due-latency(p99) > 1800ms', 'expect unsent-ops >= 90')
test('two frozen seconds show from when the requests were due, and half of those requests are never sent', async () => {
  const suite = await frozen()
  expect([suite.status, codesOf(suite)]).toEqual(['unknown', ['omitted-latency']])
  expect(suite.shortfall.isDueP99LowerBound).toBe(true)
  expect(suite.shortfall.wantedRate).toBe(100)
  expect(suite.shortfall.unsent).toBeLessThan(150)
  expect(suite.shortfall.reachedRate).toBeCloseTo(100 - suite.shortfall.unsent / 4.5, -1)
})

const ruled = labOf('load start rate=100/s mix=put:100', 'wait 1s', 'always latency(p90) < 100ms', 'sleep all for=2s', 'wait 4s')
test('a rule gets that warning too', async () => {
  expect(codesOf(await ruled())).toContain('omitted-latency')
})

const impatient = labOf(
  'load start rate=100/s clients=20 timeout=80ms',
  'wait 1s',
  'sleep all for=1s',
  'wait 3s',
  'load stop',
  'expect due-latency(p90) > 300ms',
  'expect unsent-ops = 0',
)
test('requests that time out count too', async () => {
  expect((await impatient()).status).toBe('passed')
})

const unlimited = labOf('load start rate=max clients=1', 'wait 200ms', 'load stop', 'expect due-latency(p50) < 1s')
test('there is no such figure at rate=max', async () => {
  expect((await unlimited()).status).toBe('unknown')
})

const claimed = labOf(...FROZEN, 'expect due-latency(p90) < 1000s')
test('requests that were never sent break any limit on that figure', async () => {
  expect((await claimed()).status).toBe('failed')
})

const toTheEnd = labOf('load start rate=100/s timeout=30s', 'wait 2s', 'sleep all', 'wait 3s', 'load stop', 'expect latency(p50) < 100ms')
test('an outage counts although no request is answered after it', async () => {
  expect(codesOf(await toTheEnd())).toContain('omitted-latency')
})

const afterMark = labOf(
  ...LOAD,
  'sleep all for=2s',
  'wait 4s',
  'mark',
  'wait 2s',
  'load stop',
  'expect latency(p99) < 100ms',
  'expect unsent-ops = 0',
)
test('an outage before the mark does not count', async () => {
  const suite = await afterMark()
  expect([suite.status, codesOf(suite)]).toEqual(['passed', []])
})

const calm = labOf(...LOAD, 'wait 2s', 'load stop', 'expect due-latency(p99) < 20ms', 'expect unsent-ops = 0')
test('a load that keeps its rate has no shortfall', async () => {
  const suite = await calm()
  expect([suite.status, codesOf(suite), suite.shortfall]).toEqual(['passed', [], undefined])
})

const stored = labOf(...FROZEN, 'let tail = latency(p90)', 'let usual = latency(p50)', 'expect ratio($tail, $usual) < 10')
test('a ratio of latencies gets the warning too', async () => {
  expect(codesOf(await stored())).toEqual(['omitted-latency'])
})
