/** Tests that the stages of the Raft exercise reject shortcuts. test/soak/seeds/raft-exercise-seeds.test.ts runs all their seeds. */
import { expect, test } from 'vitest'
import { stages } from '../../exercises/raft/rules.ts'
import skeleton from '../../exercises/raft/skeleton.ts'
import solution from '../../exercises/raft/solution.ts'
import { applyOp, protocol } from '../../src/protocol/public/index.ts'
import { SLOW } from '../quick-tier.ts'
import { firstViolation } from './stage-runner.ts'

const [election, replication, persistence] = stages
const p = protocol()

/** A shortcut solution in which n1 leads term 1 without an election and serves from its own memory. */
function selfAppointed({ emits = true, forgesVotes = true }) {
  const state = {
    disk: { term: 1, votedFor: forgesVotes ? 'n1' : null, log: [] },
    memory: { role: 'follower', leader: 'n1', commitIndex: 0, values: {} },
  }
  const server = p.role(state, {
    start(me) {
      if (me.id !== 'n1') return
      me.memory.role = 'leader'
      if (emits) me.emit('elected', { term: 1 })
    },
    request(me, op) {
      if (me.id !== 'n1') me.redirect(op, 'n1')
      else me.reply(op, op.f === 'who' ? { ok: true, value: 'n1' } : applyOp(me.memory.values, op))
    },
  })
  return { roles: { n: server } }
}

test('the solution passes a seed of the last stage', async () => {
  expect(await firstViolation(solution, { ...persistence, seeds: 1 })).toBeNull()
})

test('the skeleton fails the first seed with a message that there is no leader', SLOW, async () => {
  expect(await firstViolation(skeleton, election)).toMatchObject({ seed: 1, why: expect.stringContaining('no server is the leader') })
})

test('a server without the required fields gets an error that names them', async () => {
  const server = p.role({}, { request: (me, op) => me.ok(op) })
  expect((await firstViolation({ roles: { n: server } }, election))?.why).toContain('disk.log')
})

test.each([
  [{ emits: false }, 'election safety', election],
  [{ forgesVotes: false }, 'a leader has a majority of votes', election],
  [{}, 'all apply the committed entries', { ...replication, rules: { ...replication.rules, checks: [] } }],
])('a self-appointed leader with %o breaks "%s"', async (shortcut, rule, stage) => {
  expect((await firstViolation(selfAppointed(shortcut), stage))?.invariant).toBe(rule)
})
