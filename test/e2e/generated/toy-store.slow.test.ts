/** Holds the figures of a load to their closed forms, on a store whose latency and outage are given. */
import { join } from 'node:path'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { repetitions } from '../../depth.ts'
import { simulatedTable } from '../simulated-table.ts'

const add = simulatedTable('--seed', '1', '--no-strict')
const STORE = join(import.meta.dirname, '../../fixtures/protocols/toy-store.js')
const PERIOD_MS = 4_000
/** What the simulated links and the node's timer add to the store's latency. A typed request, without any load, takes that much longer. */
const PATH_MS = 2

const plans = fc.record({
  rate: fc.integer({ min: 50, max: 120 }),
  latencyMs: fc.integer({ min: 100, max: 600 }),
  outageMs: fc.integer({ min: 500, max: 1_500 }),
  deadlineMs: fc.integer({ min: 700, max: 1_500 }),
})

function labOf({ rate, latencyMs, outageMs, deadlineMs }, clients = '') {
  const steps = [
    `load start rate=${rate}/s mix=get:50,put:50 deadline=${deadlineMs}ms timeout=10s ${clients}`,
    ...['wait 1s', `put stall ${outageMs}`, 'period a', `wait ${PERIOD_MS}ms`, 'period stop', 'wait 1s', 'load stop'],
  ]
  const front = [`mode: ${STORE}`, 'nodes: 1', 'checks: none', `latency-ms: ${latencyMs}`]
  return add(['---', ...front, '---', '```lab', ...steps.map((step) => `> ${step}`), '```', ''].join('\n'))
}

/** A request that is due `t` after the outage began waits for `max(0, outageMs - t) + latencyMs`. */
function closedForms({ rate, outageMs, deadlineMs, ...plan }) {
  const latencyMs = plan.latencyMs + PATH_MS
  const quantile = (share) => latencyMs + Math.max(0, outageMs - (1 - share) * PERIOD_MS)
  return {
    due: (rate * PERIOD_MS) / 1000,
    share: 1 - Math.max(0, outageMs + latencyMs - deadlineMs) / PERIOD_MS,
    perSecond: rate,
    mean: latencyMs + outageMs ** 2 / (2 * PERIOD_MS),
    p50: quantile(0.5),
    p99: quantile(0.99),
  }
}

function figuresOf({ status, cases, figures }) {
  expect(status, JSON.stringify(cases)).toBe('passed')
  const { due, served, undecided, throughput, latency } = figures.periods[0]
  const { mean, p50, p99 } = latency.all
  expect(undecided).toBe(0)
  return { due, share: served / due, perSecond: throughput.answers / throughput.seconds, mean: mean.ms, p50: p50.ms, p99: p99.ms }
}

for (const plan of await fc.sample(plans, { numRuns: repetitions(1, 25) })) {
  const enough = Math.ceil((plan.rate * (plan.outageMs + plan.latencyMs)) / 1000) + 65
  const [open, limited, doubled] = ['', `clients=${enough}`, `clients=${2 * enough}`].map((clients) => labOf(plan, clients))

  test(`the figures are within 2 % of their closed forms: ${JSON.stringify(plan)}`, { timeout: 3_600_000 }, async () => {
    const figures = figuresOf(await open())
    for (const [name, value] of Object.entries(closedForms(plan))) expect(Math.abs(figures[name] / value - 1), name).toBeLessThan(0.02)
  })

  test(`twice the limit on clients changes no figure: ${JSON.stringify(plan)}`, async () => {
    expect(figuresOf(await doubled())).toEqual(figuresOf(await limited()))
  })
}
