/** Tests the claims about a load through an outage, with enough clients and with too few, on the simulated computer. */
import { expect, test } from 'vitest'
import { simulatedTable } from '../../simulated-table.ts'

const add = simulatedTable('--seed', '1')

function lab(name: string, steps: readonly string[], status = 'passed') {
  const result = add(`---\nmode: raft\nnodes: 3\n---\n\`\`\`lab\n${steps.map((step) => `> ${step}\n`).join('')}\`\`\`\n`)
  test(name, async () => {
    const suite = await result()
    expect([suite.status, suite.warnings ?? []], JSON.stringify(suite.cases.map(({ why }) => why))).toEqual([status, []])
  })
}

const undecided = (claim: string) => `expect ${claim}\nunknown expected`
const fails = (claim: string) => `expect ${claim}\nfail expected`
const frozen = (options: string) => [`load start rate=50/s mix=put:100 ${options}`, 'wait 500ms', 'mark', 'sleep all for=2s', 'wait 4s']

lab('an open load sends every request of two frozen seconds, and each shows its wait', [
  ...frozen(''),
  'load stop',
  'expect unsent-ops = 0',
  'expect latency(p90) > 1500ms',
  'expect due-latency(p90) < 3s',
  fails('served > 80%'),
])

lab('what three clients could not send makes each figure a range', [
  ...frozen('clients=3'),
  'load stop',
  'expect unsent-ops >= 45',
  'expect served > 60%',
  undecided('served > 80%'),
  fails('served = 100%'),
  undecided('throughput > 45/s'),
  undecided('unserved-ops = 0'),
  undecided('not acked < 170'),
  undecided('due-latency(p90) < 1000s'),
  'let tail = latency(p90)',
  'let usual = latency(p50)',
  undecided('ratio($tail, $usual) < 10'),
  'mark',
  'put a 1',
  'expect latency(mean) < 100ms',
])

lab('"available" is undecided if requests were never sent', [
  'disk all slow=100ms',
  'load start clients=3 rate=500/s mix=put:100',
  'wait 300ms',
  'load stop',
  undecided('available'),
])

lab(
  'a rule remembers that it was undecided',
  ['load start clients=3 rate=50/s', 'wait 500ms', 'always latency(p90) < 100ms', 'sleep all for=500ms', 'wait 2s', 'mark', 'wait 1s'],
  'unknown',
)

lab('a request that failed is slower than any limit', [
  'load start rate=50/s timeout=80ms',
  'wait 500ms',
  'sleep all for=500ms',
  'wait 1s',
  'load stop',
  fails('due-latency(p90) < 1000s'),
])

lab('a retried request is one request, and each attempt an operation', [
  'load start rate=20/s mix=put:100 timeout=300ms retries=5 deadline=2s',
  'wait 500ms',
  'sleep all for=700ms',
  'wait 2s',
  'load stop',
  'expect unserved-ops > 8',
  'expect due-ops <= 51',
  'expect served = 100%',
])

lab('a running load takes more clients', [
  'disk all slow=50ms',
  'load start clients=1 rate=50/s mix=put:100',
  'load set clients=50',
  'wait 1s',
  'load stop',
  'expect served = 100%',
])

lab('at rate=max, no request is due, but answers are counted', [
  'load start rate=max clients=1',
  'wait 100ms',
  'load stop',
  undecided('due-latency(p50) < 1s'),
  'expect throughput > 100/s',
])
