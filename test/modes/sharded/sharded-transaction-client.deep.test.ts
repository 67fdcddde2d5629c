/** Tests the transaction client against simulated groups. Under `placement=range`, g1 owns the key `a` and g2 owns the key `z`. */

import { expect, test } from 'vitest'
import { modeStoreChecker } from '../../../src/checkers/mode-checker-adapter.ts'
import { tables } from '../../../src/models/tables/table-checker.ts'
import { MAX_TRANSACTION_BYTES, MAX_TRANSACTION_KEYS } from '../../../src/models/transactions.ts'
import { PLACEMENTS } from '../../../src/modes/sharded/shard-map/placement.ts'
import { ShardScene } from '../../../src/modes/sharded/sim/directed/scenario-cluster.ts'
import type { Operation, OperationResult } from '../../../src/protocol/machine.ts'
import type { DirectedRequestOptions } from '../../../src/sim/directed/directed-cluster.ts'

/** The simulated clocks differ by up to a second. Two events this far apart have timestamps in the same order on all of them. */
const CLOCK_SPREAD_MS = 1_100

class Scene extends ShardScene {
  constructor(settings: Readonly<Record<string, string>> = {}, bug = 'none') {
    super(1, { bug, settings: { placement: 'range', ...settings } })
  }

  /** Runs a command such as `put a 1`, whose words after the key are its value. */
  run(client: string, command: string, options: DirectedRequestOptions = {}): OperationResult {
    const [f = '', key = '', ...words] = command.split(' ')
    const value: Operation['value'] = f === 'cas' ? [words[0] ?? null, words[1] ?? null] : words.length === 0 ? null : words.join(' ')
    return this.sendAndWait(client, f, key, value, options)
  }

  /** Runs the commands, and returns the value or the outcome of each. */
  say(client: string, commands: string, options: DirectedRequestOptions = {}): string {
    return commands
      .split('; ')
      .map((command) => summaryOf(this.run(client, command, options)))
      .join('; ')
  }

  /** Has both clients read `a` and then write it. Returns the outcomes of the two commits. */
  raceForUpdate(isolation: string): string {
    for (const client of ['c1', 'c2']) this.say(client, 'begin; get a', { options: { isolation } })
    return [this.say('c1', 'put a 1; commit'), this.say('c2', 'put a 2; commit')].join(' | ')
  }

  dropAnswers(group: string, client: string): void {
    for (const id of this.nodesOf(group)) this.world.network.cut(id, client)
  }

  checkTables(): string {
    this.say('c5', 'table users')
    const { verdict, why } = modeStoreChecker(tables).check(this.history, { timeMs: 60_000, configurations: 100_000 })
    return `${verdict}: ${why}`
  }
}

function summaryOf({ outcome, code, value }: OperationResult): string {
  return outcome !== 'ok' ? `${outcome} ${code}` : value === undefined ? 'ok' : String(value)
}

test.each(PLACEMENTS)('a transaction sees its own writes, and others see them after the commit, under placement=%s', (placement) => {
  const scene = new Scene({ placement })
  const before = scene.run('c1', 'put a 5')
  scene.say('c1', 'begin')
  expect(scene.run('c1', 'get a').facts?.version).toBe(before.facts?.version ?? 'the version of the put')
  expect(scene.say('c1', 'add a 2; mul a 3; append z x; cas z y w; cas z x w; put k 1; del k; get k; get z')).toBe(
    '7; 21; x; fail conflict; ok; ok; ok; null; w',
  )
  expect(scene.run('c1', 'get a').facts).toBeUndefined()
  expect(scene.say('c2', 'get a; get z')).toBe('5; null')
  const timestamp = Number(scene.run('c1', 'commit').facts?.timestamp)
  expect(scene.say('c2', 'get a; get z')).toBe('21; w')
  expect([timestamp - 1, timestamp].map((at) => scene.say('c2', 'get a', { options: { at: String(at) } }))).toEqual(['5', '21'])
})

test('misplaced operations fail, and a transaction above a limit is doomed and keeps no lock', () => {
  const scene = new Scene()
  expect(scene.say('c1', 'commit; abort; go')).toBe('fail no-transaction; fail no-transaction; fail no-transaction')
  expect(scene.say('c1', 'begin; get a; begin; go')).toBe('ok; null; fail in-transaction; fail no-transaction')
  expect(scene.say('c1', `put z ${'x'.repeat(MAX_TRANSACTION_BYTES)}; get a`)).toBe('fail too-large; fail aborted')
  expect(scene.say('c2', 'put a 1', { timeoutMs: 1_000 })).toBe('ok')
  expect(scene.say('c1', 'commit; begin')).toBe('fail aborted; ok')
  for (let i = 0; i < MAX_TRANSACTION_KEYS; i++) expect(scene.say('c1', `put k${i} 1`)).toBe('ok')
  expect(scene.say('c1', 'get one-more; abort; get k0')).toBe('fail too-large; ok; null')
})

test.each([
  ['read-committed', 'none', 'ok; ok | ok; ok'],
  ['snapshot', 'none', 'ok; ok | ok; fail conflict'],
  ['serializable', 'none', 'ok; ok | ok; fail wounded'],
  ['strict', 'none', 'ok; ok | ok; fail wounded'],
  ['snapshot', 'blind-retry', 'ok; ok | ok; ok'],
])('two clients update one key at %s with bug=%s', (isolation, bug, outcomes) => {
  expect(new Scene({}, bug).raceForUpdate(isolation)).toBe(outcomes)
})

test.each([
  ['none', 'null'],
  ['snapshot-per-group', '1'],
])('with bug=%s, a snapshot reads %s for a key that was written after it began', (bug, value) => {
  const scene = new Scene({ isolation: 'snapshot' }, bug)
  scene.say('c1', 'begin; get a')
  scene.wait(CLOCK_SPREAD_MS)
  scene.say('c2', 'begin; put a 1; put z 1; commit')
  scene.wait(CLOCK_SPREAD_MS)
  expect(scene.say('c1', 'get z')).toBe(value)
})

test.each([
  ['none', 'info timeout'],
  ['unknown-as-fail', 'fail timeout'],
])('with bug=%s, a commit whose answer is lost ends in %s', (bug, outcome) => {
  const scene = new Scene({}, bug)
  scene.say('c1', 'begin; get a; put a 1; put z 1')
  scene.dropAnswers('g1', 'c1')
  expect(scene.say('c1', 'commit', { timeoutMs: 1_000 })).toBe(outcome)
  expect(scene.say('c2', 'get a; get z')).toBe('1; 1')
})

test('concurrent transfers retry until all have committed, and keep the total', () => {
  const scene = new Scene()
  scene.say('c1', 'put a 10; put z 10')
  const pay = (client: string, from: string, to: string, amount: number): number =>
    scene.send(client, 'pay', '', null, { data: { from, to, amount } })
  const ids = [pay('c1', 'a', 'z', 1), pay('c2', 'z', 'a', 2), pay('c3', 'a', 'z', 4), pay('c4', 'a', 'z', 99), pay('c5', 'a', 'b', 1)]
  scene.until('all transfers have ended', () => ids.every((id) => scene.hasResult(id)))
  expect(ids.map((id) => scene.resultOf(id)?.code)).toEqual([undefined, undefined, undefined, 'no-funds', 'no-account'])
  scene.wait(CLOCK_SPREAD_MS)
  expect(scene.run('c1', 'total', { data: { keys: ['a', 'z', 'b'] } })).toMatchObject({
    value: '20',
    data: { balances: { a: 7, z: 13, b: null } },
  })
  const steps = (list: readonly number[] | null): NonNullable<Operation['data']> => [
    ['append', 1, 7],
    ['r', 1, list],
  ]
  expect(scene.run('c1', 'txn', { data: steps(null) }).data).toEqual(steps([7]))
})

test.each(['group', 'one'])('heartbeats keep locks and a held commit beyond txn-timeout, with coordinator=%s', (coordinator) => {
  const scene = new Scene({ coordinator, 'txn-timeout': '500ms' })
  scene.say('c1', 'begin; add a 1; add z 1')
  scene.wait(1_500)
  expect(scene.run('c1', 'commit', { options: { stop: 'prepared' } }).facts).toEqual({ held: 'prepared' })
  scene.wait(1_500)
  expect(scene.say('c1', 'get a; go; get z')).toBe('fail in-transaction; ok; 1')
  expect(scene.say('c1', 'begin; put a 2; put z 2; commit; abort; get z', { options: { stop: 'prepared' } })).toBe('ok; ok; ok; ok; ok; 1')
  expect(scene.say('c1', 'begin; put a 3; put z 3; commit; abort; go; get z', { options: { stop: 'decided' } })).toBe(
    'ok; ok; ok; ok; fail in-transaction; ok; 3',
  )
})

test('a commit follows a shard that has moved, unless a key that it read has changed', () => {
  const scene = new Scene()
  scene.say('c1', 'begin; get a; put z 1')
  const { part } = scene.locate('z')
  expect(scene.say('c3', `move ${part} g1`)).toBe('ok')
  expect(scene.say('c1', 'commit; begin; get z; put a 1')).toBe('ok; ok; 1; ok')
  expect(scene.say('c3', `move ${part} g2; put z 2`)).toBe('ok; ok')
  expect(scene.say('c1', 'commit; get a')).toBe('fail conflict; null')
})

test('a transaction commits after the leader that granted its lock has died', () => {
  const scene = new Scene()
  const leader = scene.run('c1', 'put a 1').node
  scene.say('c1', 'begin; add a 1; put z 1')
  for (const node of scene.world.nodes) if (node.id === leader) scene.world.crash(node, false)
  expect(scene.say('c1', 'commit; get a; get z')).toBe('ok; 2; 1')
})

const ANN = 'insert users 105 Ann Lee Haifa Israel Normal null'

test('a row in two groups is written whole or not at all, and the check counts only what was committed', () => {
  const scene = new Scene({ placement: 'slots', 'cut-users': 'columns' })
  expect(scene.say('c1', `begin; ${ANN}; ${ANN}; update users 105 fname=Anna city=Eilat; select users show=fname,city; commit`)).toBe(
    'ok; ok, asked 2 of 2; fail exists; ok, asked 2 of 2; fname  city\nAnna   Eilat\nasked 2 of 2; ok',
  )
  expect(scene.checkTables()).toMatch(/^valid: users: 1 row/)
  scene.say('c1', 'begin; update users 105 city=Rome; table users; abort; begin; insert users user_id=106')
  scene.cut(['c1'], ['n4', 'n5', 'n6'])
  expect(scene.say('c1', 'commit', { timeoutMs: 1_000 })).toMatch(/^fail/)
  expect(scene.checkTables()).toMatch(/^valid: users: 1 row/)
  scene.say('c2', 'begin; insert users user_id=107')
  scene.dropAnswers('g1', 'c2')
  expect(scene.say('c2', 'commit', { timeoutMs: 1_000 })).toBe('info timeout')
  expect(scene.checkTables()).toMatch(/^valid: users: 2 rows/)
})

test('the check finds an update that took effect although its commit was reported as failed', () => {
  const scene = new Scene({ placement: 'slots', 'cut-users': 'columns' }, 'unknown-as-fail')
  scene.say('c1', `${ANN}; begin; update users 105 fname=Anna city=Eilat`)
  scene.dropAnswers('g1', 'c1')
  scene.say('c1', 'commit', { timeoutMs: 1_000 })
  expect(scene.checkTables()).toMatch(/^invalid: users: row 105 has fname=Anna/)
})

test('a select keeps its snapshot while a row moves, and locks the rows that it read at serializable', () => {
  const scene = new Scene({ placement: 'slots' })
  const select = 'select users show=fname,account'
  scene.say('c1', ANN)
  scene.wait(CLOCK_SPREAD_MS)
  scene.say('c1', 'begin', { options: { isolation: 'snapshot' } })
  scene.wait(CLOCK_SPREAD_MS)
  expect(scene.say('c2', 'begin; update users 105 account=Premium; commit')).toBe('ok; ok, moved to g2, asked 2 of 2; ok')
  expect(scene.say('c1', `${select}; commit`)).toBe('fname  account\nAnn    Normal\nasked 2 of 2; ok')
  expect(scene.say('c1', `begin; ${select}`)).toBe('ok; fname  account\nAnn    Premium\nasked 2 of 2')
  expect(scene.say('c2', 'update users 105 city=Rome', { timeoutMs: 500 })).toMatch(/^(fail|info)/)
})

test('a transfer whose snapshot has been collected while it waited starts again with a new one', () => {
  const scene = new Scene({ isolation: 'snapshot', 'keep-versions': '500ms' })
  scene.say('c1', 'put a 10; put z 10')
  scene.wait(CLOCK_SPREAD_MS)
  scene.cut(['c2'], ['n4', 'n5', 'n6'])
  const id = scene.send('c2', 'pay', '', null, { data: { from: 'a', to: 'z', amount: 1 }, timeoutMs: 20_000 })
  scene.wait(CLOCK_SPREAD_MS)
  scene.say('c1', 'put z 20')
  scene.wait(3 * CLOCK_SPREAD_MS)
  scene.world.network.heal()
  scene.until('the transfer has ended', () => scene.hasResult(id))
  expect([scene.resultOf(id)?.code, scene.say('c1', 'get a; get z')]).toEqual([undefined, '9; 21'])
})
