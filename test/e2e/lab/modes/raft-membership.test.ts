/** Tests joining and leaving a real Raft cluster, and that each answer names the command that undoes it. */

import { expect, test } from 'vitest'
import { sharedLab } from '../../../lab/real-lab.ts'
import { SLOW } from '../../../quick-tier.ts'

const shared = sharedLab({ nodes: 3 })
const { say, must } = shared

test('a server joins and leaves; an existing member cannot join', async () => {
  expect(await say('join n4')).toBe('ok n4 joined and votes; undo: leave n4')
  await must('expect voters = 4', 'expect healthy within 10s')
  expect(await say('join n4')).toBe('refused: n4 already exists; the nodes are n1 n2 n3 n4')
  expect(await say('leave n4')).toBe('ok n4 left; undo: join n4')
  await must('expect members = 3')
  expect(shared.lab.run.cluster.ids).toEqual(['n1', 'n2', 'n3'])
})

test('a learner is not among the followers, and votes once it is promoted', SLOW, async () => {
  expect(await say('join n4 as=learner')).toBe('ok n4 gets the log and does not vote; to make it a voter: promote n4')
  await must('expect voters = 3', 'expect role(n4) = learner within 5s', 'let all3 = followers')
  expect(shared.lab.session.variables.get('all3')).not.toContain('n4')
  expect(await say('promote n4')).toBe('ok n4 votes')
  await must('expect voters = 4', 'leave n4')
})

test('a server that left with its process running gets no requests, can rejoin, and can be stopped', {
  ...SLOW,
  tags: 'deep',
}, async () => {
  await must('join n4')
  expect(await say('leave n4 process=runs')).toBe('ok n4 left, and its process is still running; to stop it: leave n4')
  expect(shared.lab.run.cluster.ids).toContain('n4')
  await must('expect members = 3', 'expect healthy within 10s')
  expect(await say('join n4')).toBe('ok n4 joined and votes; undo: leave n4')
  await must('leave n4 process=runs', 'leave n4')
  expect(shared.lab.run.cluster.ids).toEqual(['n1', 'n2', 'n3'])
})

test('leadership is transferred, and the suggested undo transfers it back', SLOW, async () => {
  await must('let old = leader', 'let next = follower')
  const answer = await say('transfer $next')
  expect(answer).toMatch(/^ok n\d leads; undo: transfer n\d$/)
  expect(await say('transfer $next')).toMatch(/^refused: n\d is already the leader$/)
  await must(answer.replace(/.*undo: /, ''), 'expect leader = $old')
})

test('a leave is refused if the remaining voters would have no quorum', async () => {
  await must('let dead = follower', 'kill $dead', 'expect degraded within 5s', 'let other = follower')
  expect(await say('leave $other')).toMatch(/^fail refused: the remaining voters \(n\d n\d\) would have no majority: n\d cannot vote now$/)
  expect(await say('leave $dead')).toMatch(/^ok n\d left; undo: join n\d$/)
  await must('expect voters = 2', 'put city Oslo timeout=5s')
})

test('without a majority, a membership change ends at its timeout', { tags: 'deep' }, async () => {
  await must('kill follower')
  expect(await say('join n9 timeout=200ms')).toMatch(/^(fail|unknown) /)
})
