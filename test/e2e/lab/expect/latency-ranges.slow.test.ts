/** Tests that no claim on a latency passes silently through an outage, and that calm labs are decided. */

import { expect, test } from 'vitest'
import { sampled } from '../../../depth.ts'
import { simulatedTable } from '../../simulated-table.ts'

const add = simulatedTable('--seed', '1', '--no-strict')

const undecided = (claim: string) => `expect ${claim}\nunknown expected`
const fails = (claim: string) => `expect ${claim}\nfail expected`

const load = (options = 'clients=3 rate=100/s') => `load start ${options} mix=put:100`
const CALM = [load(), 'wait 1500ms', 'let calm = latency(p99)', 'mark', 'wait 1500ms']
const atMax = (...steps: string[]) => [load('rate=max clients=1'), 'wait 200ms', 'mark', ...steps, 'load stop']

const LABS = {
  'an outage': [
    ...CALM,
    'sleep all for=2s',
    'wait 5s',
    'load stop',
    undecided('latency(p99) < 1000s'),
    undecided('latency(mean) < 1000s'),
    'expect latency(p50) < 1s',
    'expect latency(p99) > 0',
    'expect due-latency(p50) < 1s',
    undecided('due-latency(p99) > 1000s'),
    undecided('not due-latency(p99) > 1000s'),
    'let bad = latency(p99)',
    undecided('ratio($bad, $calm) < 10'),
    undecided('ratio($calm, $bad) > 0.1'),
    undecided('not ratio($bad, $calm) >= 10'),
    'expect ratio($bad, $calm) > 0.1',
    'let stored = ratio($bad, $calm)',
    undecided('ratio($stored, $calm) < 10'),
    'let lower = latency(p90)',
    undecided('ratio($bad, $lower) < 10'),
    'let due = due-latency(p99)',
    undecided('ratio($due, $calm) < 100000'),
    'reset',
    undecided('ratio($bad, $calm) < 10'),
    'link c0 | all delay=100ms',
    'put a 1',
    undecided('latency(mean) > $bad'),
    'let bad = latency(mean)',
    'expect ratio($bad, $calm) < 1000',
  ],
  'an outage that only delays requests': [
    ...CALM,
    'always due-latency(mean) < 5s',
    'always latency(mean) < 5s',
    'wait 2s',
    'sleep all for=500ms',
    'wait 3500ms',
    'let bad = latency(p99)',
    undecided('ratio($bad, $calm) < 10'),
    'mark',
    'wait 1500ms',
  ],
  'a variable that is set during an outage': [
    ...CALM,
    'wait 2s',
    'sleep all for=2s',
    'wait 800ms',
    'let bad = latency(p99)',
    undecided('ratio($bad, $calm) < 10'),
    'wait 2s',
    undecided('latency(p99) < 100ms within 3s'),
  ],
  'an outage that later requests outnumber': [...CALM, 'after 100ms sleep all for=400ms', undecided('latency(p90) < 100ms for 8s')],
  'a short outage at the end': [...CALM, 'kill all', 'wait 600ms', 'load stop', undecided('due-latency(p90) < 1000s')],
  'an overload': [
    'disk all slow=50ms',
    load('rate=100/s clients=2'),
    'wait 6s',
    undecided('due-latency(p50) < 1000s'),
    'load stop',
    undecided('due-latency(p99) < 1000s'),
  ],
  'an overload that was never a second behind': [
    'disk all slow=50ms',
    load('rate=25/s clients=2'),
    'wait 5s',
    'load stop',
    undecided('due-latency(mean) < 1000s'),
  ],
  'a few late requests': [
    load('clients=3 rate=50/s'),
    'wait 1s',
    'sleep all for=100ms',
    'wait 2s',
    'load stop',
    'let mean = due-latency(mean)',
    undecided('due-latency(mean) <= $mean'),
  ],
  'requests that time out': [
    load('rate=50/s clients=20 timeout=80ms'),
    'wait 1s',
    'mark',
    'sleep all for=500ms',
    'wait 3s',
    'load stop',
    'expect unsent-ops = 0',
    fails('due-latency(mean) < 1000s'),
    undecided('latency(mean) < 1000s'),
  ],
  'requests at the prompt': ['kill all for=1s', 'mark', 'put a 1 timeout=100ms\n*', 'wait 3s', 'put a 2', undecided('latency(mean) < 1s')],
  'an outage at rate=max': [
    ...atMax('kill all for=1s', 'wait 2s'),
    undecided('latency(p99) < 300ms'),
    'let bad = latency(p99)',
    'let usual = latency(p50)',
    undecided('ratio($bad, $usual) < 100'),
  ],
  'an outage of most clients at rate=max': [
    'link all | all delay=5ms',
    load('rate=max clients=4 timeout=10s'),
    'wait 500ms',
    'cut l1 l2 l3 | all for=2s',
    'wait 100ms',
    'mark',
    'wait 2500ms',
    'load stop',
    undecided('latency(p99) < 100ms'),
  ],
  'an outage under "every"': [
    'every 20ms put a 1',
    'wait 1s',
    'expect latency(p90) < 50ms',
    'sleep all for=2s',
    'wait 4s',
    'every stop',
    undecided('latency(p90) < 50ms'),
    undecided('due-latency(p90) < 50ms'),
    'wait 3s',
    'mark',
    'put a 2',
    'expect latency(mean) < 50ms',
  ],
  'a failover at rate=max': [...atMax('kill leader', 'wait 1500ms'), undecided('latency(p99) < 50ms'), 'expect latency(p99) < 5s'],
  'a calm load at rate=max': [...atMax('wait 1s'), 'expect latency(p99) < 20ms', 'expect latency(mean) < 20ms'],
  'a slow cluster at rate=max': ['link all | all delay=200ms', ...atMax('wait 5s'), 'expect latency(mean) < 2s'],
  'a calm load that still runs': [
    ...CALM,
    'let again = latency(p99)',
    'expect ratio($again, $calm) < 3',
    'expect due-latency(mean) < 20ms',
  ],
  'a load that stops slightly behind': [
    'disk all slow=50ms',
    load('rate=30/s clients=2'),
    'wait 500ms',
    'load stop',
    'expect unsent-ops > 0',
    'expect due-latency(p50) < 1s',
    undecided('due-latency(mean) < 1s'),
  ],
}

for (const [name, steps] of sampled(3, Object.entries(LABS))) {
  const result = add(['---', 'mode: raft', 'nodes: 3', '---', '```lab', ...steps.map((step) => `> ${step}`), '```\n'].join('\n'))
  test(name, async () => {
    const { status, cases, checks } = await result()
    expect(status, JSON.stringify([cases.map(({ why }) => why), checks])).toBe('passed')
  })
}
