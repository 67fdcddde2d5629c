/** Stalls labs that run in real time. A failure that the stall caused has no verdict, and every other failure stands. */

import { describe, expect, test } from 'vitest'
import { SIGNIFICANT_STALL_MS, stalledMs } from '../../../../src/report/stalls.ts'
import { exit } from '../../../../src/util/exit-code-table.ts'
import { deepOnly } from '../../../depth.ts'
import { isStalled } from '../../../harness/stalls.mjs'
import { describeWith } from '../../../needs.ts'
import { skipIfStalled } from '../../../stalls.ts'
import { runStalled, STALL_KEY, UNANSWERED_KEY } from '../stalled-lab.ts'

const STALL_MS = 3_000
const RAFT = ['mode: raft', 'nodes: 3', 'real-time: true']
const READY = ['expect healthy within 30s', 'put city Oslo timeout=30s']
const SLOW_LINK = 'link c0 | all delay=100ms'
const TIMEOUT = `put ${UNANSWERED_KEY} 1 timeout=1s`
/** Stalls the lab soon after the next command has begun. */
const STALL_SOON = [`after 100ms get ${STALL_KEY} as=c1 timeout=30s &`, '=*']
const STALL_NOW = [`get ${STALL_KEY} timeout=30s`, '=*']

async function exitCodeOf(front: readonly string[], steps: readonly string[]) {
  const { exitCode, out, suite } = await runStalled({ front: [...front, 'checks: none'], steps: [...READY, ...steps], stallMs: STALL_MS })
  // A stall can keep every message off the slow link, which gives a warning of its own.
  expect(isStalled({ ...suite, warnings: [] }), out).toBe(exitCode === exit.unknown)
  return { exitCode, out, suite }
}

/** A stall that this test did not inject may rightly excuse the failure. */
function expectFailure({ exitCode, out, suite }, context) {
  const otherStalls = suite.stalls.filter(({ ms }) => ms < 0.8 * STALL_MS)
  if (stalledMs(otherStalls, 0, Infinity) >= SIGNIFICANT_STALL_MS) skipIfStalled(suite, context)
  expect(exitCode, out).toBe(exit.failed)
}

/** `lab/expect/without-lost-time.test.ts` tests the rules by tables, and the deep round runs the other cases. */
const IN_CI = [
  'a timeout',
  'a wrong answer',
  'a timeout without a majority',
  'a claim that the faults rule out',
  'timeouts of an outage that is over',
]
const casesOf = (table) => Object.entries(table).flatMap((row) => (IN_CI.includes(row[0]) ? [row] : deepOnly(row)))

describe.concurrent('no verdict', () => {
  test.for(
    casesOf({
      'a timeout': [SLOW_LINK, TIMEOUT],
      'a timeout beside a fault that the cluster survives': ['kill follower', SLOW_LINK, TIMEOUT],
      'a missed deadline': ['load start clients=1 rate=20/s', 'mark', ...STALL_SOON, 'expect acked >= 30 within 2500ms'],
      'a count of timeouts': [SLOW_LINK, TIMEOUT, '=*', 'expect unserved-ops = 0'],
      'a rule about timeouts': ['always unserved-ops = 0', SLOW_LINK, TIMEOUT, '=*'],
      'a count that the lost time accounts for': ['mark', 'load start rate=20/s', ...STALL_NOW, 'load stop', 'expect acked >= 55'],
      'a latency': ['mark', SLOW_LINK, ...STALL_NOW, 'expect latency(mean) < 2s'],
    }),
  )('%s', async ([, steps]) => {
    const { exitCode, out } = await exitCodeOf(RAFT, steps)
    expect(exitCode, out).toBe(exit.unknown)
  })
})

describe.concurrent('the failure stands', () => {
  test.for(
    casesOf({
      'a wrong answer': [...STALL_NOW, 'get city timeout=30s', '=Bergen'],
      'a wrong value of a replica': [...STALL_SOON, 'expect local(city, all) = Bergen within 1s'],
      'a timeout without a majority': ['kill followers', TIMEOUT],
      'a timeout on the small side of a partition': ['partition n1 | rest', `${TIMEOUT} via=n1`],
      'a claim that the faults rule out': ['kill follower', ...STALL_SOON, 'expect healthy within 1s'],
      'a rule that the faults break': ['always healthy', ...STALL_NOW, 'kill follower', 'wait 1s'],
      'timeouts of an outage that is over': ['sleep all', TIMEOUT, '=*', 'recover', 'expect unserved-ops = 0'],
      'a count that the rate cannot reach': ['load start rate=20/s', ...STALL_NOW, 'load stop', 'expect acked >= 5000'],
      'a leader that the lab has paused': ['let old = leader', 'sleep leader', ...STALL_NOW, 'expect leader = $old'],
      'an election that the lab has caused': ['mark', 'kill leader', ...STALL_NOW, 'expect elections = 0'],
      'a median that one stall cannot move': [
        SLOW_LINK,
        'mark',
        ...STALL_NOW,
        ...Array(4).fill('put a 1 timeout=30s'),
        'expect latency(p50) < 50ms',
      ],
      'a latency beyond the stall': ['mark', 'link c0 | all delay=8s', `get ${STALL_KEY} timeout=60s`, 'expect latency(mean) < 1s'],
    }),
  )('%s', async ([, steps], context) => expectFailure(await exitCodeOf(RAFT, steps), context))

  test("a checker's violation", { tags: 'deep' }, async () => {
    const stale = [
      'put seat free w=3 timeout=30s',
      'partition n1 n2 | n3',
      'put seat Ada via=n1 timeout=30s',
      'get seat via=n3 timeout=30s',
    ]
    const front = ['mode: dynamo', 'nodes: 3', 'w: 2', 'r: 1', 'real-time: true']
    const { exitCode, out } = await exitCodeOf(front, [...stale, ...STALL_NOW, 'expect linearizable'])
    expect(exitCode, out).toBe(exit.failed)
  })
})

describe.concurrent('the final checks of a lab that a stall has ended', { tags: 'deep' }, () => {
  const front = ['mode: dynamo', 'nodes: 3', 'w: 2', 'r: 1', 'real-time: true']
  const violate = ['put a 1 as=c1 timeout=30s', 'put a 2 as=c2 timeout=30s', 'get a timeout=30s']
  const stall = [SLOW_LINK, TIMEOUT]
  const claim = 'expect not linearizable'

  test.for([
    ['do not demand a violation that it never reached', [...stall, ...violate, claim], exit.unknown],
    ['accept the violation that it expects of this cluster', [...violate, claim, ...stall, 'reset', 'put b 1'], exit.unknown],
    ['fail a violation that it expects of a later cluster', [...violate, ...stall, 'reset', ...violate, claim], exit.failed],
  ] as const)('%s', async ([, steps, expected]) => {
    const { exitCode, out } = await runStalled({
      front: [...front, 'checks: linearizable'],
      steps: [...READY, ...steps],
      stallMs: STALL_MS,
    })
    expect(exitCode, out).toBe(expected)
  })
})

describe.concurrent('stalls that never end', { tags: 'deep' }, () => {
  test.for([
    ['excuse a deadline that is still missed', [...STALL_SOON, 'expect local(city, all) = Bergen within 1s'], exit.unknown],
    ['do not excuse a lost majority', ['kill followers', ...STALL_SOON, 'expect leaders = 1 for 5s'], exit.failed],
    ['do not excuse a timeout without a majority', ['kill followers', TIMEOUT], exit.failed],
  ] as const)('%s', async ([, steps, expected]) => {
    const { exitCode, out } = await runStalled({
      front: [...RAFT, 'checks: none'],
      steps: [...READY, ...steps],
      stallMs: 2_000,
      runMs: 200,
    })
    expect(exitCode, out).toBe(expected)
  })
})

test('under dilation, the little lab time that a stall takes can account for a latency', { tags: 'deep' }, async () => {
  const steps = [...READY, 'mark', `get ${STALL_KEY} timeout=30s`, '=*', 'expect latency(mean) < 150ms']
  const { exitCode, out } = await runStalled({ front: ['mode: raft', 'nodes: 3', 'checks: none'], steps, stallMs: 2_000 })
  expect(exitCode, out).toBe(exit.unknown)
})

test('short stalls add up', { tags: 'deep' }, async () => {
  const steps = [...READY, ...STALL_SOON, 'expect local(city, all) = Bergen within 3s']
  const { exitCode, out } = await runStalled({ front: [...RAFT, 'checks: none'], steps, stallMs: 150, runMs: 30 })
  expect(exitCode, out).toBe(exit.unknown)
})

describeWith('redis', 'real servers', () => {
  test.for([
    ['a timeout has no verdict', [SLOW_LINK, TIMEOUT], exit.unknown],
    ['an outage stands', ['sleep all', TIMEOUT], exit.failed],
  ] as const)('%s', { tags: 'deep' }, async ([, steps, expected]) => {
    const { exitCode, out } = await exitCodeOf(['mode: redis'], steps)
    expect(exitCode, out).toBe(expected)
  })
})
