/** Holds the figures of the comparison table to a second count, for generated labs with faults. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { repetitions } from '../../depth.ts'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'
import { anomaliesIn, operationsIn, requestsIn } from './second-count.ts'

const CONFIGURATIONS = [
  'dynamo quorum=sloppy r=1 w=1',
  'dynamo quorum=strict',
  'dynamo versions=lww r=1 w=1',
  'raft',
  'primary preset=async reads=any',
]
const PERIOD_SECONDS = { calm: 1, fault: 2 }
/** In the primary's configuration the last fault loses the writes that the backups never got. */
const FAULTS = [['partition n1 l1 | rest l2 l3'], ['sleep n1'], ['cut n1 -> n2 n3'], ['cut n1 -> n2 n3', 'after 1s kill n1']]

const plans = fc.record({
  seed: fc.integer({ min: 1, max: 1_000_000 }),
  rate: fc.integer({ min: 30, max: 60 }),
  keys: fc.integer({ min: 3, max: 25 }),
  fault: fc.constantFrom(...FAULTS),
  options: fc.constantFrom('', 'retries=1'),
})

function labText({ seed, rate, keys, fault, options }) {
  const steps = [
    `load start ${options} keys=${keys} once=on rate=${rate}/s mix=put:50,get:50 timeout=1500ms`,
    ...['period calm', `wait ${PERIOD_SECONDS.calm}s`, 'period stop', ...fault],
    ...['period fault', `wait ${PERIOD_SECONDS.fault}s`, 'period stop', 'load stop', 'recover'],
  ]
  const front = ['mode: [dynamo, raft, primary]', 'nodes: 3', `seed: ${seed}`, `matrix: ${CONFIGURATIONS.join('; ')}`]
  return ['---', ...front, '---', '```lab', ...steps.map((step) => `> ${step}`), '```', ''].join('\n')
}

const linesOf = (path) => readFileSync(path, 'utf8').trim().split('\n').map(JSON.parse)

/** Compares one lab's figures in each configuration, and returns the numbers of anomalies. */
async function recount(plan) {
  const dir = freshFolder()
  writeFileSync(join(dir, 'lab.md'), labText(plan))
  const { out, err } = await runBuilt(['run', 'lab.md', '--simulated', '--no-strict', '--json', '-'], '', dir)
  expect(out, err).not.toBe('')
  return JSON.parse(out).suites.map(({ configuration, figures: { whole, periods }, folder }) => {
    const about = `${configuration} in\n${labText(plan)}`
    const operations = operationsIn(linesOf(join(dir, folder, 'history.jsonl')))
    const { stale, lost } = anomaliesIn(operations)
    const sent = requestsIn(operations)
    const isServed = ({ outcome, from, to }) => outcome === 'ok' && to - from <= 1e9
    expect(whole, about).toMatchObject({
      sent: sent.length,
      due: sent.length,
      served: sent.filter(isServed).length,
      staleReads: { count: stale.length },
    })
    // The primary also reports the discarded writes that a later one has replaced, which no read can show.
    if (configuration.startsWith('primary')) expect(whole.lostWrites.atLeast, about).toBeGreaterThanOrEqual(lost.length)
    else expect(whole.lostWrites.count, about).toBe(lost.length)
    // The rate alone decides what is due. One request at each end of a period may fall on its other side.
    for (const { name, due } of periods) expect(Math.abs(due - plan.rate * PERIOD_SECONDS[name]), about).toBeLessThanOrEqual(2)
    // The load's first requests are those of the calm period.
    const [calm] = periods
    const ofCalm = sent.slice(0, calm.due)
    expect(calm, about).toMatchObject({
      served: ofCalm.filter(isServed).length,
      staleReads: { count: stale.filter(({ from }) => from <= ofCalm.at(-1).from).length },
    })
    return { configuration, stale: stale.length, lost: lost.length, unserved: whole.due - whole.served }
  })
}

test('a second count agrees with the figures, and sees stale and lost data', { timeout: 3_600_000 }, async () => {
  const generated = await fc.sample(plans, { numRuns: repetitions(0, 30) })
  const counts = []
  for (const plan of [{ seed: 1, rate: 50, keys: 20, fault: FAULTS.at(-1), options: 'retries=1' }, ...generated])
    counts.push(...(await recount(plan)))
  const sum = (mode, name) => counts.reduce((total, own) => total + (own.configuration.startsWith(mode) ? own[name] : 0), 0)
  for (const mode of ['dynamo', 'primary'])
    for (const name of ['stale', 'lost']) expect(sum(mode, name), `${mode} ${name}`).toBeGreaterThan(0)
  expect([sum('raft', 'stale'), sum('raft', 'lost')]).toEqual([0, 0])
  expect(sum('', 'unserved')).toBeGreaterThan(0)
})
