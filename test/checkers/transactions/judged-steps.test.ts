/** Every step of a committed transaction is judged, or else keeps the verdict from being `valid`. */
import { describe, expect, it } from 'vitest'
import { formatVerdict } from '../../../src/checkers/explain/verdict-format.ts'
import { KEY_OPERATIONS } from '../../../src/checkers/transactions/recorded/key-accesses.ts'
import { ROW_OPERATIONS } from '../../../src/checkers/transactions/recorded/row-transactions.ts'
import { TRANSACTION_CONTROLS, WHOLE_TRANSACTIONS } from '../../../src/models/transactions.ts'
import { postgres } from '../../../src/modes/postgres/mode.ts'
import { MAP_CHANGE_OPERATIONS } from '../../../src/modes/sharded/messages.ts'
import { sharded } from '../../../src/modes/sharded/mode.ts'
import { LabHistory } from './lab-history.ts'
import { checkEvents, SimulatedSession } from './simulated-session.ts'

const ARTISTS = 'c5 insert artists 1 Ann A blue; c5 insert artists 3 Ben B blue'
const TWO_SNAPSHOTS = 'c1 begin snapshot; c2 begin snapshot'
const COMMITS = 'c1 commit; c2 commit'

function overlap(setup: string, steps: string, settings = {}): SimulatedSession {
  return new SimulatedSession(settings).play(`${setup}; ${TWO_SNAPSHOTS}; ${steps}; ${COMMITS}`)
}

describe.each(['id', 'columns'])('rows of a table that is cut by %s', (cut) => {
  const onArtists = (steps: string) => overlap(ARTISTS, steps, { 'cut-artists': cut })

  it('finds write skew', () => {
    const session = onArtists('c1 select artists; c2 select artists; c1 update artists 1 colour=red; c2 update artists 3 colour=red')
    expect(session.check('serializable').why).toContain('G2-item (write skew)')
    expect(session.check('snapshot-isolation').verdict).toBe('valid')
  })

  it('finds a phantom, but only of a row that matches', () => {
    const inserting = (colour: string) =>
      onArtists(
        `c1 select artists colour=red; c2 select artists colour=red; c1 insert artists 2 C C ${colour}; c2 insert artists 4 D D red`,
      )
    const lines = formatVerdict(inserting('red').check('serializable'))
    expect(lines[0]).toContain('G2 (phantom)')
    expect(lines[1]).toBe('  c1#1: select artists colour=red = 0 rows, insert artists 2 C C red')
    expect(lines[3]).toMatch(/c1#1 did not find row artists@p\d+\/4, so it read before c2#1 wrote "fname=D/)
    expect(inserting('green').check('serializable').verdict).toBe('valid')
  })

  it('counts the read of an update that finds no row', () => {
    const session = onArtists(
      'c1 update artists 4 colour=red; c2 update artists 2 colour=red; c1 insert artists 2 C C x; c2 insert artists 4 D D x',
    )
    expect(session.check('serializable').anomalies).toEqual(['G2-item'])
  })
})

describe('rows', () => {
  it('counts the read of an insert that finds its key taken', () => {
    const session = overlap(
      ARTISTS,
      'c1 insert artists 3 X X x; c2 insert artists 1 X X x; c1 update artists 1 colour=red; c2 update artists 3 colour=red',
    )
    expect(session.check('serializable').anomalies).toEqual(['G2-item'])
  })

  it('finds read skew in a row that stopped matching', () => {
    const session = new SimulatedSession().play(`${ARTISTS}; c1 begin read-committed; c1 get k; c2 begin; c2 put k 1`)
    session.play('c2 update artists 1 colour=red; c2 commit; c1 select artists colour=blue; c1 commit')
    expect(session.check('snapshot-isolation').why).toContain('G-single (phantom)')
    expect(session.check('read-committed').verdict).toBe('valid')
  })

  it('accepts the rows of an earlier run, which the history lacks', () => {
    const { history } = overlap(ARTISTS, 'c1 select artists; c1 update artists 1 colour=red; c2 select artists id=3')
    expect(checkEvents('serializable', history.slice(4)).verdict).toBe('valid')
  })
})

describe('refused operations', () => {
  it.each([
    ['no funds', 'c5 put a 0; c5 put b 0; c5 put shop 0', 'c1 pay b shop 5; c2 pay a shop 5'],
    ['no account', 'c5 put shop 9', 'c1 pay shop b 5; c2 pay shop a 5'],
    ['a pay from text', 'c5 put a x; c5 put b x; c5 put shop 0', 'c1 pay b shop 5; c2 pay a shop 5'],
    ['a total of text', 'c5 put a x; c5 put b x', 'c1 total b; c2 total a'],
    ['an add to text', 'c5 put a x; c5 put b x', 'c1 add b 1; c2 mul a 2'],
    ['a cas', 'c5 put a x; c5 put b x', 'c1 cas b 9 1; c2 cas a 9 1'],
    ['a pay to the same account', 'c5 put a 5; c5 put b 5', 'c1 pay b b 5; c2 pay a a 5'],
  ])('%s counts as a read', (_, setup, reads) => {
    const session = overlap(setup, `${reads}; c1 put a 9; c2 put b 9`)
    expect(session.check('serializable').anomalies).toEqual(['G2-item'])
    expect(session.check('snapshot-isolation').verdict).toBe('valid')
  })

  it('finds a stale read in a pay that is a transaction of its own', () => {
    const facts = { 'version:a': 'old', 'balance:a': 0, 'version:b': 'old', 'balance:b': 0 }
    const history = new LabHistory().put('c5', 'a', '0', 'old').put('c5', 'b', '0', 'old').begin('c1').put('c1', 'a', '9').commit('c1')
    history.run('c2', 'pay', null, { from: 'a', to: 'b', amount: 5 }, { type: 'fail', error: 'no-funds', facts })
    expect(checkEvents('strict-serializable', history.events).anomalies).toEqual(['G-single-item-realtime'])
  })
})

describe('a read that several writes fit', () => {
  const created = () => new LabHistory().begin('c5').put('c5', 'a', '1').put('c5', 'z', '1').commit('c5')
  const deleted = (history: LabHistory) => history.begin('c2').run('c2', 'del', 'a', null).run('c2', 'del', 'z', null).commit('c2')

  it('is an anomaly if it is one with each of them', () => {
    const history = deleted(created().begin('c1').get('c1', 'a', '1', 'c5'))
      .get('c1', 'z', null, 'initial')
      .commit('c1')
    expect(checkEvents('snapshot-isolation', history.events)).toMatchObject({ verdict: 'invalid', anomalies: ['G-single-item'] })
    expect(checkEvents('read-committed', history.events).verdict).toBe('valid')
  })

  it('is valid if one of them explains it, also if that is not the latest', () => {
    const history = deleted(created()).begin('c3').put('c3', 'z', '2').put('c3', 'y', '2').commit('c3')
    history
      .begin('c4')
      .run('c4', 'del', 'z', null)
      .commit('c4')
      .begin('c1')
      .get('c1', 'y', null, 'initial')
      .get('c1', 'z', null, 'initial')
      .commit('c1')
    expect(checkEvents('serializable', history.events).verdict).toBe('valid')
    expect(checkEvents('strict-serializable', history.events).verdict).toBe('invalid')
  })

  it('is left out if there are too many to try', () => {
    const history = created()
    for (let round = 0; round < 12; round++)
      history.begin('c2').run('c2', 'del', 'z', null).put('c2', 'a', `x${round}`).commit('c2', `v${round}`)
    history.begin('c1').get('c1', 'a', '1', 'c5').get('c1', 'z', null, 'initial').commit('c1')
    expect(checkEvents('serializable', history.events)).toMatchObject({
      verdict: 'unknown',
      leftOut: [expect.stringContaining("c1#1's read of z")],
    })
  })
})

describe('a step that cannot be judged', () => {
  it.each([
    ['an unknown operation', 'frobnicate', {}],
    ['a statement that reports no rows', 'select', {}],
    ['a refused pay that reports no reads', 'pay', { type: 'fail', error: 'no-funds' }],
  ] as const)('gives unknown: %s', (_, f, answer) => {
    const history = () =>
      new LabHistory()
        .begin('c2')
        .get('c2', 'k', null, 'initial')
        .put('c2', 'k', '1')
        .commit('c2')
        .begin('c1')
        .run('c1', f, 'x', null, answer)
    expect(checkEvents('serializable', history().commit('c1').events)).toMatchObject({
      verdict: 'unknown',
      leftOut: [expect.stringContaining(`${f} of c1#1`)],
    })
    expect(checkEvents('serializable', history().end('c1', 'abort').events).verdict).toBe('valid')
  })

  it.each([sharded, postgres])('does not exist among the operations of $name mode', ({ operations }) => {
    // Administration is no part of a transaction, and a transaction refuses `txn` and `balances`.
    const noSteps = [...MAP_CHANGE_OPERATIONS, ...TRANSACTION_CONTROLS, 'promote', 'switchover', 'rejoin', 'txn', 'balances']
    const known: readonly string[] = [...KEY_OPERATIONS, ...ROW_OPERATIONS, ...noSteps]
    expect([...operations, ...WHOLE_TRANSACTIONS].filter((f) => !known.includes(f))).toEqual([])
  })
})
