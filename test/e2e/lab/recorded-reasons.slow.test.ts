/** Checks which process records which reason, and whom it names, after a fault in a simulated lab. */

import { expect, it } from 'vitest'
import { deepOnly, sampled } from '../../depth.ts'
import { give, withRun } from '../browser-lab/node-runs.ts'

/** Lists 1 to 4 are in both groups. */
const ACROSS_GROUPS = 'txn append 1 1 append 2 1 append 3 1 append 4 1'

/** Returns the reasons since the last line began, as `n1 awaits-commit n2 n3`, and that line's answer. */
function reasonsAfter(mode: string, lines: string) {
  const [name, ...pairs] = mode.split(' ')
  const settings = { nodes: name === 'sharded' ? '6' : '3', ...Object.fromEntries(pairs.map((pair) => pair.split('='))) }
  return withRun({ mode: name, settings }, async (run) => {
    const { events } = run.lab.run
    const all = ['put a 1', ...lines.split('; ')]
    for (const line of all.slice(0, -1)) expect((await give(run, line)).status, line).not.toBe('refused')
    const before = events.reasons().length
    const answer = await give(run, all.at(-1))
    const recorded = events.reasons().slice(before)
    return { answer, reasons: recorded.map(({ node, reason }) => [node, reason.code, ...(reason.from ?? []).toSorted()].join(' ')) }
  })
}

it.each(
  sampled(4, [
    ['raft', 'disk followers slow=5s; put a 2', ['n1 awaits-commit n2 n3']],
    ['raft', 'kill followers; get a', ['n1 awaits-confirmation n2 n3', 'n1 quorum-lost n2 n3', 'n1 no-leader n2 n3']],
    ['raft', 'wipe n2 n3; restart n2 n3; wait 3s; get a', ['n2 lost-disk', 'n3 lost-disk']],
    ['raft', 'cut n1 | n2; wait 2s', ['n3 has-leader']],
    ['raft', 'hold n2 -> n1; get a via=n2', ['n2 awaits-read-index n1']],
    ['raft', 'isolate n2; put a 2; kill n1; heal; wait 3s', ['n3 stale-log']],
    ['raft', 'cut c0 | all; put a 2', ['c0 no-route']],
    [
      'raft',
      'clock followers drift=-90%; kill leader; wait 2s; put a 2',
      ['n2 awaits-election-timeout n1', 'n3 awaits-election-timeout n1'],
    ],
    ['raft rpc=maybe', 'cut n1 -> c0; put a 2', ['c0 never-repeats n1']],
    ['raft reads=lease', 'wait 1s; kill n1 n3; wait 1s; restart n3; wait 1s', ['n3 lease-promise']],
    ['dynamo nodes=5', 'kill n1 n2 n3; put a 2 via=n4', ['n4 forward-failed n1']],
    ['dynamo coordination=server', 'kill n2 n3; put a 2', ['n1 no-quorum n2 n3', 'b0 relayed-no-quorum']],
    ['dynamo nodes=5', 'cut n1 -> n2 n3; put a 2 via=n4 quorum=strict', ['n1 no-quorum n2 n3', 'n4 relayed-no-quorum']],
    ['dynamo nodes=5', 'hold n2 n3 -> rest; put a 2 via=n4', ['n1 awaits-quorum n2 n3']],
    ['dynamo coordination=server', 'kill n1 n2 n3; put a 2', ['b0 forward-failed n1', 'b0 no-node n1 n2 n3']],
    ['dynamo', 'cut rest -> n1; put a 2 via=n1', ['n1 awaits-quorum n2 n3', 'n1 no-quorum n2 n3']],
    ['dynamo', 'kill n2 n3; wait 3s; get a via=n1', ['n1 no-quorum n2 n3']],
    ['dynamo', 'disk n2 n3 slow=5s; put a 2 via=n1', ['n1 awaits-quorum n2 n3', 'n1 no-quorum n2 n3']],
    ['primary', 'disk n2 slow=5s; put a 2', ['n1 awaits-backup n2']],
    ['primary', 'kill n2; put a 2', ['n1 awaits-backup n2', 'n1 backup-removed n2']],
    ['primary controller=raft', 'kill v1 v2; kill n1; put a 2', ['v0 no-majority v1 v2']],
    ['primary', 'kill n1; put a 2 timeout=10s', ['v0 awaits-lease n1']],
    ['primary', 'kill v0; wait 3s; put a 2', ['n1 no-lease v0']],
    ['primary replicas=1 reads=position', 'cut n1 -> n3; put a 2; get a via=n3', ['n3 behind-client n1']],
    ['primary failover=manual', 'kill n1; put a 2', ['v0 manual-failover n1']],
    ['primary replication=semi', 'disk n2 n3 slow=5s; put a 2', ['n1 semi-sync-fallback n2 n3']],
    ['sharded', 'begin as=c1; put a 2 as=c1; commit stop=prepared as=c1; put a 3', ['c0 awaits-lock']],
    ['sharded isolation=strict uncertainty=200ms', 'put Arles 2', ['n1 commit-wait']],
    ['sharded isolation=strict', `clock n4 n5 n6 +1s; ${ACROSS_GROUPS}`, ['n1 clock-ahead']],
    ['sharded', `${ACROSS_GROUPS}; cut n1 n2 n3 | n4 n5 n6; ${ACROSS_GROUPS}`, ['n1 awaits-votes', 'c0 aborts-early']],
    ['sharded', `kill n1 n2 n3; ${ACROSS_GROUPS}`, ['c0 unread']],
    ['sharded', 'begin; put a 2; kill n1 n2 n3; commit', ['c0 no-outcome']],
    ['sharded rpc=maybe', 'cut n1 -> c0; put a 2', ['c0 never-repeats']],
    ['sharded', 'kill n4 n5 n6; move p3 g2 timeout=1s; put a 2', ['c0 shard-moved', 'v0 move-unconfirmed n4 n5 n6']],
    ['sharded', 'begin as=c1; put a 2 as=c1; commit stop=prepared as=c1; move p3 g2 timeout=1s', ['v0 move-locked']],
    ['sharded controller=raft', 'kill v1 v2; wait 1s; get a as=c1', ['v0 no-majority v1 v2', 'c1 no-map v0 v1 v2']],
    ['sharded', 'kill n4 n5 n6; select users', ['c0 unanswered']],
  ]),
)('in %s after "%s"', async (mode, lines, expected) => {
  const { reasons } = await reasonsAfter(mode, lines)
  expect(reasons).toEqual(expect.arrayContaining(expected))
})

it.each(['raft', ...deepOnly('dynamo', 'primary', 'sharded')])('a healthy load in %s mode records no reason', async (mode) => {
  const { reasons } = await reasonsAfter(mode, 'load start rate=200/s; wait 1s; wait 1s')
  expect(reasons).toEqual([])
})

it('a Dynamo node records no reason for a health probe that was forwarded to it', { tags: 'deep' }, async () => {
  const { reasons } = await reasonsAfter('dynamo nodes=5 coordination=server', 'kill n1 n2 n3 n4; wait 3s')
  expect(reasons).toEqual([])
})

it('a Dynamo node with a fast clock gives up early, and says whose clock counts', { tags: 'deep' }, async () => {
  await withRun({ mode: 'dynamo', settings: { nodes: '3' } }, async (run) => {
    for (const line of ['put a 1', 'clock n1 drift=100%', 'link n1 | n2 n3 delay=100ms', 'put a 2 via=n1']) await give(run, line)
    const reason = { code: 'no-quorum', rule: expect.stringContaining('own clock'), setting: 'detector-timeout=300ms' }
    expect(run.lab.run.events.reasons().at(-1)).toMatchObject({ node: 'n1', reason })
  })
})

it('a commit that is aborted before its timeout says when it ended', { tags: 'deep' }, async () => {
  const { answer } = await reasonsAfter('sharded', `${ACROSS_GROUPS}; cut n1 n2 n3 | n4 n5 n6; ${ACROSS_GROUPS}`)
  expect(answer).toMatchObject({ status: 'fail', code: 'timeout', text: expect.stringMatching(/after 2\.5\d*s/) })
})

it.each(['raft', 'primary'])('a cut from the leader to a client loses only the answer in %s mode', async (mode) => {
  const { answer, reasons } = await reasonsAfter(mode, 'cut n1 -> c0; put a 2')
  expect(answer).toMatchObject({ status: 'unknown', code: 'timeout' })
  expect(reasons).toContain('c0 unanswered n1')
})
