/** Periods and their figures, through whole labs on the simulated computer. */
import { expect, test } from 'vitest'
import { simulatedTable } from '../simulated-table.ts'

const add = simulatedTable('--seed', '1')

/** A step that starts with `=` is an expected answer. */
function lab(name: string, front: string, steps: string, judge = (_figures) => {}, status = 'passed') {
  const lines = steps.split('; ').map((step) => (step.startsWith('=') ? step.slice(1) : `> ${step}`))
  const result = add(['---', ...front.split('; '), '---', '```lab', ...lines, '```', ''].join('\n'))
  test(name, async () => {
    const suite = await result()
    expect(suite.status, JSON.stringify([suite.cases.map(({ why }) => why), suite.warnings])).toBe(status)
    judge(suite.figures)
  })
}

const ONE = 'mode: raft; nodes: 1'
const NONE = { count: 0, atLeast: 0 }

lab(
  'a request belongs to the period in which it was due, and a period can continue',
  ONE,
  'put a 0; period one; put a 1; period two words; get a; period stop; get a; period one; cas a 7 8; =fail conflict; ' +
    'expect due-ops(one) = 2; expect served(two words) = 100%; expect due-ops = 5; expect lost-writes(one) = 0; expect stale-reads = 0',
  ({ whole, periods }) => {
    expect(whole).toMatchObject({ due: 5, served: 5, staleReads: NONE, lostWrites: NONE })
    expect(periods.map(({ name, due }) => [name, due])).toEqual([
      ['one', 2],
      ['two words', 1],
    ])
  },
)

lab(
  'an answer after the deadline is no service, and counts in the period in which it came',
  ONE,
  'load start rate=50/s timeout=20s; period calm; wait 1s; period stop; wait 100ms; sleep n1; period frozen; wait 3s; ' +
    'period stop; wake n1; wait 2s; expect served(calm) = 100%; expect served(frozen) < 40%; expect read-latency(p50, frozen) > 1s; expect throughput(frozen) = 0',
  ({ periods: [calm, frozen] }) => {
    // A request that is due at the very end of a period may be sent in the next.
    expect(calm.due).toBeOneOf([49, 50])
    expect(frozen).toMatchObject({ due: 150, sent: 150, undecided: 0 })
  },
)

lab(
  'a claim without requests, or on a period that never began, does not pass',
  ONE,
  'put a 1; period empty; expect served(empty) <= 99%; =unknown *; expect not served(empty) = 5%; =unknown *; ' +
    'expect stale-reads(empty) = 0; =unknown *; expect lost-writes(empty) = 0; =unknown *; expect due-ops(emty) = 0; =refused: *empty; ' +
    'period stop; period stop; =refused: *',
)

lab(
  'the default load keeps its rate across continents',
  'mode: raft; nodes: 3; zones: continents',
  'period calm; load start; wait 2s; period stop; expect served(calm) = 100%; expect due-ops(calm, zone=asia) > 130',
)

lab(
  'a far zone with too few clients falls behind alone',
  'mode: raft; nodes: 1; zones: {near: [n1], far: []}; zone-delay: 50ms',
  'period calm; load start clients=2 rate=40/s; wait 4s; load stop; expect served(zone=near) = 100%; expect served(zone=far) < 60%; =unknown *',
  ({ whole }) => expect(whole.zones.map(({ undecided }) => undecided > 0)).toEqual([false, true]),
)

lab(
  'a zone that can read but not write is served the share of its reads, and a lab that only measures has been judged',
  'mode: dynamo; nodes: 3; checks: none; quorum: strict; r: 1; w: 3',
  'kill n3; period a; load start rate=100/s mix=put:30,get:70 timeout=1s; wait 3s; period stop; load stop',
  ({ periods: [{ served, due, reads, writes }] }) => {
    expect(served / due).toBeCloseTo(0.7, 1)
    expect([reads.served / reads.due, writes.served]).toEqual([1, 0])
  },
)

const LOSS = 'period a; wait 300ms; cut n1 | n2; wait 500ms; kill primary; heal; wait 2s; period stop; load stop; recover'

lab(
  'keys that are written once show a loss, and the writes that the mode has discarded are counted',
  'mode: primary; nodes: 2; preset: async',
  `load start rate=100/s mix=put:100; ${LOSS}; expect not nothing-lost; expect not invariants; expect lost-writes(a) >= 45`,
)

lab(
  'a lab that claims lost writes expects the final checks to find them',
  'mode: primary; nodes: 2; preset: async',
  `load start rate=50/s mix=put:100; ${LOSS}; expect not invariants; expect lost-writes > 0`,
)

lab(
  'only writes that stay can show that none was lost',
  ONE,
  'period few; load start keys=3; wait 500ms; load stop; period once; load start keys=3 once=on size=1kb; wait 500ms; load stop; ' +
    'expect lost-writes(few) = 0; =unknown *; expect lost-writes(once) = 0',
)

lab('without final reads, lost writes are unknown', `${ONE}; checks: none`, 'period a; put a 1; get a; =1', ({ whole }) =>
  expect(whole).toMatchObject({ staleReads: NONE, lostWrites: { count: null } }),
)

lab(
  'a lab that ends early has no count for its last period',
  ONE,
  'period a; put a 1; period b; get a; =2; wait 1s',
  ({ periods }) => expect(periods).toMatchObject([{ staleReads: NONE }, { isPartial: true, staleReads: { count: null } }]),
  'failed',
)

lab('at rate=max nothing is due', ONE, 'period a; load start rate=max clients=1; wait 50ms; load stop', ({ whole }) =>
  expect(whole.due).toBeNull(),
)

lab(
  'the last period ends with the lab, although its load runs on',
  'mode: pbft',
  'load start rate=20/s; period a; wait 1s',
  ({ whole, periods }) => {
    expect(periods[0].due).toBeOneOf([19, 20])
    expect(whole.due).toBeGreaterThan(40)
  },
)
