/** Tests sharded mode on real processes: two groups of three servers, and a controller. */
import { expect, it } from 'vitest'
import { sharedLab } from '../../../lab/real-lab.ts'

const { say, must } = sharedLab({ mode: 'sharded', nodes: 6, settings: { groups: '1' } })

it('adding a second group rebalances shards under load, and every write is applied exactly once', async () => {
  await must('load start clients=4 keys=40 rate=100/s mix=add:50,get:50', 'expect acked >= 40 within 20s')
  expect(await say('add g2 timeout=60s')).toBe('ok g2 has its share')
  await must('load stop', 'expect moved(v0) >= 1')
  expect(await say('shards')).toMatch(/^map \d+: 64 shards in 2 groups\ng1 {3}32 {2}.*\ng2 {3}32 {2}/)
  expect(await say('get city timeout=10s')).toBe('Oslo')
  await must('check nothing-lost', 'check linearizable')
})

it('a table row read as a plain key is not checked as a key', async () => {
  await must('insert users 101 Ada L Oslo Norway Normal null timeout=10s')
  expect(await say('get users@p16/101 timeout=10s')).toMatch(/^fname=Ada /)
  expect(await say('del users@p16/101')).toMatch(/^fail refused: /)
  await must('get users@p16/ timeout=10s', 'put users all timeout=10s', 'check nothing-lost', 'check linearizable', 'check tables')
})

it('an invalid command is refused in one line and changes nothing', async () => {
  // On a busy machine, the last shard moves of the previous test may still be in progress.
  await must('expect moving(v0) = 0 within 60s')
  const before = await say('shards')
  expect(await say('move p7 g9')).toBe('fail refused: there is no group g9; the groups are g1 g2')
  expect(await say('add g9')).toBe('fail refused: there is no group g9; the groups are g1 g2; to start the next one, type: add g3')
  expect(await say('split p0 ""')).toBe('fail refused: split P AT needs the key or position where the new shard starts, not an empty text')
  expect(await say('move p99 g2')).toBe('fail refused: there is no shard p99. To list the shards, type: shards')
  expect(await say('split p7 zz')).toBe('fail refused: zz is not a position: with placement=slots a position is a number like 07')
  expect(await say('merge p7 p9')).toBe('fail refused: p7 and p9 are not adjacent, so they cannot be merged')
  expect(await say('shards')).toBe(before)
  await must('drain g2 timeout=60s')
  expect(await say('drain g1')).toBe('fail refused: g1 is the only group that stores keys, so it cannot be drained')
})
