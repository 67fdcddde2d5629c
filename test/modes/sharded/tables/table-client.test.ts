/** Tests the table client against two simulated groups, including its behaviour under faults. */
import { expect, test } from 'vitest'
import { CONTROLLER, ShardScene } from '../../../../src/modes/sharded/sim/directed/scenario-cluster.ts'
import type { EndpointId } from '../../../../src/protocol/machine.ts'
import { SLOW } from '../../../quick-tier.ts'
import { USERS } from './in-memory-groups.ts'

function say(scene: ShardScene, client: EndpointId, f: string, value: string | null, key = 'users'): string {
  const { outcome, code, why, value: answer } = scene.sendAndWait(client, f, key, value)
  return outcome === 'ok' ? String(answer) : `${outcome} ${code}: ${why}`
}

function sceneWith(cut: string): ShardScene {
  const scene = new ShardScene(1, { settings: { 'cut-users': cut } })
  for (const row of USERS) expect(say(scene, 'c1', 'insert', row)).toMatch(/^ok, asked \d of 2$/)
  return scene
}

test('a client partitioned from one group writes half a row, and reads partial rows', SLOW, () => {
  const scene = sceneWith('columns')
  for (const id of scene.nodesOf('g2')) scene.world.network.cut('c1', id)
  expect(say(scene, 'c1', 'insert', '105 Ann Lee Haifa Israel Normal null')).toMatch(
    /^info half-row: g1 has its part of the row; g2: no answer in time/,
  )
  expect(say(scene, 'c1', 'select', 'user_id=101 show=fname,city')).toBe(
    'info partial: g2 did not answer, so the result is incomplete; rows received: Remi ? (asked 2 of 2)',
  )
  expect(say(scene, 'c2', 'select', 'show=fname,city').split('\n')).toContain('Ann      ?')
})

test('a row stays in place if the client cannot reach its target fragment', () => {
  const scene = sceneWith('account')
  for (const id of scene.nodesOf('g2')) scene.world.network.cut('c1', id)
  expect(say(scene, 'c1', 'update', '101 account=Premium')).toMatch(/^(fail|info) timeout/)
  expect(say(scene, 'c2', 'select', 'user_id=101 show=account')).toBe('account\nNormal\nasked 2 of 2')
})

test('a fragment keeps its rows when it moves to another group', () => {
  const scene = sceneWith('account')
  scene.sendAndWait('c3', 'move', 'p16', 'g2')
  expect(say(scene, 'c1', 'select', 'account=Normal show=fname')).toBe('fname\nRemi\nMaribel\nasked 1 of 1')
})

test("the table listing shows a fragment's current shard after a merge", () => {
  const scene = sceneWith('account')
  expect(scene.sendAndWait('c3', 'merge', 'p15', 'p16').outcome).toBe('ok')
  expect(say(scene, 'c3', 'table', '').split('\n')[1]).toMatch(/^Normal +p15 +g1 /)
  expect(scene.sendAndWait('c3', 'move', 'p15', 'g2').outcome).toBe('ok')
})

test('a client without a map fails with no-map, and an unresponsive group is not reported as a moving shard', () => {
  const scene = sceneWith('account')
  scene.kill(CONTROLLER)
  expect(say(scene, 'c4', 'select', '')).toBe('fail no-map: this client cannot get the shard map, because no controller answers')
  for (const node of scene.nodesOf('g1')) scene.kill(node)
  expect(say(scene, 'c1', 'get', null, 'users@p16/101')).toBe('fail timeout: no answer in time')
})

test('row keys are read-only, and keys that only resemble them are ordinary keys', () => {
  const scene = sceneWith('account')
  const row = 'fname=Remi lname=Bask city="Tel Aviv" country=Israel account=Premium birthdate=null'
  expect(say(scene, 'c1', 'update', '101 account=Premium')).toMatch(/^ok, moved/)
  expect([say(scene, 'c1', 'get', null, 'users@p48/101'), say(scene, 'c1', 'get', null, 'users@p16/101')]).toEqual([row, 'null'])
  expect(say(scene, 'c1', 'get', null, 'users@p16/')).toMatch(/^104 fname=Maribel [^\n]*$/)
  for (const [f, value] of [
    ['put', 'x'],
    ['append', 'x'],
    ['add', '1'],
    ['del', null],
  ] as const)
    expect(say(scene, 'c1', f, value, 'users@p48/101')).toMatch(/^fail refused: users@p48\/101 belongs to the table users/)
  expect(say(scene, 'c1', 'get', null, 'bob@p1/')).toMatch(/^fail refused: a key like bob@p1\/ is reserved/)
  for (const key of ['bob@p1/x', 'users@p1/101', 'users']) {
    expect(scene.sendAndWait('c1', 'put', key, 'a\n{"version":1}').outcome).toBe('ok')
    expect(say(scene, 'c1', 'get', null, key)).toBe('a\n{"version":1}')
  }
})
