/** The rules of a lab's verdict, through the built command without any option: a proven violation fails, and a pass needs a judged result. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { reasonsOf } from '../../harness/reports.mjs'
import { everyNth } from '../../quick-tier.ts'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'
import { simulatedTable } from '../simulated-table.ts'

const add = simulatedTable('--seed', '1')

/** A step that starts with `=` is an expected answer. `wanted` has the status, then each failed command, failed check and warning. */
function table(cases) {
  for (const [name, front, steps, wanted] of everyNth(3, cases)) {
    const lines = steps.split('; ').map((step) => (step.startsWith('=') ? step.slice(1) : `> ${step}`))
    const result = add(['---', ...front, '---', '```lab', ...lines, '```', ''].join('\n'))
    test(name, async () => {
      const suite = await result()
      const failedBlocks = suite.cases.filter(({ status }) => status !== 'passed' && status !== 'skipped')
      const found = [
        suite.status,
        ...failedBlocks.map(({ commands, failedIndex }) => commands[failedIndex].command),
        ...suite.checks.filter(({ passed }) => !passed).map((check) => check.name),
        ...(suite.warnings ?? []).map(({ code }) => code),
      ]
      expect(found, reasonsOf(suite).join('\n')).toEqual(wanted)
    })
  }
}

const ONE = ['mode: raft', 'nodes: 1']
const RAFT = ['mode: raft', 'nodes: 3']
const UNSYNCED = [...RAFT, 'sync: never']
const UNCHECKED = [...RAFT, 'checks: none']
const LOSS = 'put a 1; wipe n1 as=amnesiac; restart n1'
const DESTROYED = 'put a 1; wipe n1 n2; restart n1 n2'
const PASSED = ['passed']

describe('a reset', () =>
  table([
    ['finds a write that nobody read', ONE, `${LOSS}; reset; put b 1`, ['failed', 'nothing-lost', 'linearizable']],
    ['accepts a loss that the lab states', ONE, `${LOSS}; expect not nothing-lost; reset; put b 1`, PASSED],
    ['undoes a fault that would hide a loss', ONE, `${LOSS}; kill n1; reset; put b 1`, ['failed', 'nothing-lost', 'linearizable']],
    ['accepts a loss in an expected answer', ONE, `${LOSS}; check nothing-lost; =nothing-lost: invalid; reset; put b 1`, PASSED],
    ['accepts a stated loss that a write has hidden since', ONE, `${LOSS}; expect not nothing-lost; put a 2 as=c2; reset; put b 1`, PASSED],
    ['forgets a stated loss', ONE, `${LOSS}; expect not nothing-lost; reset; ${LOSS}`, ['failed', 'nothing-lost', 'linearizable']],
    ['finds a loss beside a stated stale read', ONE, `${LOSS}; expect not linearizable; reset; put b 1`, ['failed', 'nothing-lost']],
    ['checks when it is scheduled', ONE, `${LOSS}; at 2s reset; put b 1`, ['failed', 'nothing-lost', 'linearizable']],
    ['waits for a rule with "within"', RAFT, 'put a 1; always healthy within 5s; kill n1; reset', ['failed', 'always healthy within 5s']],
    ['accepts a cluster that acknowledged nothing', RAFT, 'kill all; put a 1; =fail timeout; reset; put a 1', PASSED],
    ['accepts a cluster that the lab expects not to recover', RAFT, `${DESTROYED}; recover; =fail lost; reset; put a 1`, PASSED],
    ['has no verdict on another destroyed cluster', RAFT, `${DESTROYED}; reset; put a 1`, ['unknown', 'nothing-lost', 'linearizable']],
    ['does not count the elections of its recovery', RAFT, 'put a 1; kill all; reset; put a 1; expect elections = 1', PASSED],
  ]))

const ASYNC = ['mode: primary', 'nodes: 3', 'replication: async', 'checks: none']
const LOST_IN_FAILOVER = 'put a 1; wait 1s; cut n1 | n2 n3; put a 2; kill n1; get a timeout=20s; =1'
const TWO_LEADERS = 'powercut all lose-all; recover; put a 1'

describe('a broken invariant', () =>
  table([
    ['fails', UNSYNCED, TWO_LEADERS, ['failed', 'invariants']],
    ['fails before a reset', UNSYNCED, `${TWO_LEADERS}; reset; put a 1`, ['failed', 'invariants']],
    ['fails without the final checks', [...UNSYNCED, 'checks: none'], TWO_LEADERS, ['failed', 'invariants']],
    ['fails if it is the live check of the history', ASYNC, LOST_IN_FAILOVER, ['failed', 'linearizable']],
    ['passes if it is a stale read that the lab states', ASYNC, `${LOST_IN_FAILOVER}; expect not linearizable`, PASSED],
    ['passes if the lab states it', UNSYNCED, `${TWO_LEADERS}; expect not invariants`, PASSED],
  ]))

describe('a failure', () =>
  table([
    ['of a claim is not accepted by *', RAFT, 'kill all; expect healthy; =*', ['failed', 'expect healthy']],
    ['of a claim is not accepted beside ok', RAFT, 'kill all; expect healthy; =ok OR fail *', ['failed', 'expect healthy']],
    ['of a claim beside ok judges nothing', RAFT, 'kill all; expect healthy; =ok OR fail expected', ['unknown', 'nothing-judged']],
    ['of a claim may be expected', RAFT, 'kill all; expect healthy; =fail expected', PASSED],
    ['of a check is not accepted by *', [...ONE, 'checks: none'], `${LOSS}; check linearizable; =*`, ['failed', 'check linearizable']],
    ['to run a command is not accepted by *', RAFT, 'put a 1; wake n1; =*', ['failed', 'wake n1']],
    ['to run a command may be expected', RAFT, 'put a 1; wake n1; =refused: *', PASSED],
  ]))

const NOTHING = ['unknown', 'nothing-judged']

describe('a pass needs a judged result, which', () =>
  table([
    ['a recovery is not', RAFT, 'restart n1', NOTHING],
    ['a claim is', RAFT, 'restart n1; expect healthy', PASSED],
    ['equal replicas without data are not', ['mode: dynamo', 'nodes: 3'], 'restart n1', NOTHING],
    ['a value that nobody compares is not', UNCHECKED, 'get a; status; =*', NOTHING],
    ['an expected answer is', UNCHECKED, 'get a; =none', PASSED],
    ['a write that must succeed is', UNCHECKED, 'kill follower; put a 1', PASSED],
    ['a rule is', UNCHECKED, 'always leaders <= 1; wait 1s', PASSED],
    ['a check before a reset is', RAFT, 'load start; wait 1s; reset', PASSED],
  ]))

/** Only n1 has a disk, so the lab predicts that writes need it. But n2 serves them alone. */
const STORE = `import { applyOp, protocol } from 'splitbrain/protocol'
const p = protocol()
const n1 = p.role({ disk: { unused: 0 } }, { request: (me, op) => me.redirect(op, 'n2') })
const n2 = p.role({ memory: { values: {} } }, { request: (me, op) => me.reply(op, applyOp(me.memory.values, op)) })
export default p.define({ roles: { n1, n2 }, nodes: 2, client: { route: () => 'n2' } })`

test('a claim that holds only by a wrong prediction fails', async () => {
  const dir = freshFolder()
  writeFileSync(join(dir, 'store.js'), STORE)
  writeFileSync(join(dir, 'a.md'), '---\nmode: ./store.js\n---\n```lab\n> put a 1\n> kill n1\n> expect unhealthy\n```\n')
  const { code, out } = await runBuilt(['run', 'a.md', '--simulated', '--json', '-'], '', dir)
  const failed = JSON.parse(out).suites[0].checks.filter(({ passed }) => !passed)
  expect([code, failed.map(({ name }) => name)]).toEqual([1, ['expect unhealthy']])
})

describe('the lab does the right thing with', () =>
  table([
    ['the conflicts of a load', RAFT, 'load start; wait 1s; load stop; expect failed-ops = 0', PASSED],
    ['a check after the last fault', RAFT, 'put a 1; get a; =1; kill follower; check linearizable', PASSED],
    ['a claim after the last fault', RAFT, 'lock a; kill follower; expect degraded', PASSED],
    ['a last fault after which nothing is judged', RAFT, 'lock a; kill follower; check locks', ['unknown', 'stale-evidence']],
    ['a client that is cut off while it holds a lock', RAFT, 'lock a for=2s as=c1; partition c1 | rest; wait 3s; lock a as=c2', PASSED],
    [
      'clients that reach no node',
      ['mode: primary', 'nodes: 3'],
      'put a 1; isolate all; expect unhealthy; heal; expect healthy within 10s',
      PASSED,
    ],
    ['a scheduled request', ONE, 'after 2s put a 1', PASSED],
    ['a repeated request', ONE, 'every 2s put a 1', PASSED],
    ['a scheduled repair that the end makes needless', RAFT, 'put a 1; isolate n1; expect degraded; after 1h heal', PASSED],
    ['an outage that it only predicts', RAFT, 'put a 1; disk all full; expect unhealthy; recover; get a; =1', PASSED],
    [
      'a prediction that it cannot test',
      RAFT,
      'put a 1; disk all full; expect unhealthy; disk all ok',
      ['unknown', 'fault-never-struck', 'stale-evidence'],
    ],
    ['an open request that will fail', ONE, 'put a 1; sleep n1; put a 2 &; =*; expect unknown = 0', ['failed', 'expect unknown = 0']],
    ['an open request that will succeed', ONE, 'put a 1; sleep n1 for=1s; put a 2 &; expect unknown = 0', PASSED],
    [
      'a rule about the leader',
      RAFT,
      'put a 1; always local(a, leader) != 2; kill leader; put a 2 timeout=9s; wait 1s',
      ['failed', 'always local(a, leader) != 2'],
    ],
    ['writes that may fail under a fault', ONE, 'put a 1; sleep n1; every 50ms put b 1 timeout=50ms; expect ended-ops >= 5', PASSED],
    ['a transaction that stays open', ['mode: sharded', 'nodes: 6'], 'put a 1; begin; put a 2; get a as=c2; =1', PASSED],
  ]))
