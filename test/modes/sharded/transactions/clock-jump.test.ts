/** A group's timestamps stay ahead after its clock was. Snapshots must get past them, without waiting for the true time. */
import { expect, test } from 'vitest'
import { SimulatedSession } from '../../../checkers/transactions/simulated-session.ts'

function afterJump(): SimulatedSession {
  const session = new SimulatedSession({ placement: 'range', isolation: 'snapshot' }).play('c5 put alice 100; c5 put zoe 100')
  const clock = session.world.nodes[0]?.clock
  clock?.jumpWall(600_000)
  session.play('c5 put alice 101')
  clock?.jumpWall(-600_000)
  return session
}

test('a lone transfer commits, and the next one needs no retry', () => {
  const session = afterJump()
  expect(session.ask('c1 pay zoe alice 1')).toMatchObject({ outcome: 'ok', attempts: 2 })
  expect(session.ask('c1 pay zoe alice 1')).toMatchObject({ outcome: 'ok', attempts: 1 })
  expect(session.ask('c1 get alice').value).toBe('103')
  expect(session.check('snapshot-isolation').verdict).toBe('valid')
})

test('an interactive transaction that only writes commits when it is repeated', () => {
  const session = afterJump()
  const commit = () => session.play('c1 begin; c1 put alice 7').ask('c1 commit')
  expect([commit().code, commit().outcome]).toEqual(['conflict', 'ok'])
})

test('a total succeeds although the version at the true time was collected', () => {
  const session = new SimulatedSession({ placement: 'range', isolation: 'snapshot' }).play('c5 put alice 100; c5 put zoe 100')
  session.world.nodes[0]?.clock.jumpWall(600_000)
  session.play('c5 put alice 101').wait(2_000)
  session.world.nodes[0]?.clock.jumpWall(600_000)
  session.wait(2_000)
  session.world.nodes[0]?.clock.jumpWall(-1_200_000)
  expect(session.ask('c1 total alice zoe')).toMatchObject({ outcome: 'ok', value: '201', attempts: 2 })
})

test.each([
  ['put alice 7', '7'],
  ['append alice 7', '1017'],
  ['add alice 7', '108'],
  ['get alice', '101'],
])("a snapshot includes the client's earlier plain %s", (operation, value) => {
  const session = afterJump().play(`c1 ${operation}; c1 begin`)
  expect(session.ask('c1 get alice').value).toBe(value)
  expect(session.play('c1 put alice 3').ask('c1 commit').outcome).toBe('ok')
})

test("a snapshot includes the client's earlier commit, which met no conflict", () => {
  const session = afterJump().play('c1 begin; c1 put adam 7; c1 commit; c1 begin')
  expect(session.ask('c1 get adam').value).toBe('7')
})
