import { Readable } from 'node:stream'
import { describe, expect, it } from 'vitest'
import type { Verdict } from '../../../src/checkers/checker.ts'
import { formatVerdict } from '../../../src/checkers/explain/verdict-format.ts'
import { checkHistoryBytes } from '../../../src/checkers/history-files/check-file.ts'
import { checkers } from '../../../src/checkers/registry.ts'
import { EventColumns } from '../../../src/history/event-columns.ts'
import { unreadKeys, writtenKeys } from '../../../src/lab/checks/final-read-keys.ts'
import { storesUsedByTransactions } from '../../../src/lab/checks/transaction-writes.ts'
import { namesOneOf } from '../../../src/models/anomaly-names.ts'
import { LabHistory } from './lab-history.ts'

const LEVELS = ['read-committed', 'snapshot-isolation', 'serializable', 'strict-serializable']
const LOST_ANSWER = { type: 'info', error: 'timeout' } as const
const PAYMENT = { from: 'a', to: 'b', amount: 10 }

function check(name: string, { events }: LabHistory): Verdict {
  const verdict = checkers.get(name)?.check(events, { timeMs: Number.POSITIVE_INFINITY, configurations: 100_000 })
  if (verdict === undefined) throw new Error(`no checker ${name}`)
  return verdict
}

function verdicts(history: LabHistory, names = LEVELS): string[] {
  return names.map((name) => check(name, history).verdict)
}

/** Both accounts get 100 twice, so that a value does not identify its write. */
function accounts(history = new LabHistory()): LabHistory {
  return history.put('c9', 'a', '100', 'old').put('c9', 'b', '100', 'old').put('c9', 'a', '100', 'v').put('c9', 'b', '100', 'v')
}

function readBoth(history: LabHistory, client: string, isolation?: string): LabHistory {
  return history.begin(client, isolation).get(client, 'a', '100', 'v').get(client, 'b', '100', 'v')
}

function writeSkew(history: LabHistory, isolation?: string): LabHistory {
  return readBoth(readBoth(history, 'c1', isolation), 'c2')
    .put('c1', 'a', '0')
    .put('c2', 'b', '0')
    .commit('c1')
    .commit('c2')
}

function writeEach(history: LabHistory): LabHistory {
  return history.begin('c1').put('c1', 'a', '1').commit('c1').begin('c2').put('c2', 'b', '1').commit('c2')
}

/** Each case has its everyday name, and the number of levels that allow it. */
const LADDER: readonly (readonly [string, number, (history: LabHistory) => LabHistory])[] = [
  ['lost update', 1, (h) => readBoth(readBoth(h, 'c1'), 'c2').put('c1', 'a', '110').commit('c1').put('c2', 'a', '110').commit('c2')],
  ['read skew', 1, (h) => h.begin('c1').get('c1', 'a', '100', 'v').pay('c2', 10, [100, 100, 'v']).get('c1', 'b', '110', 'c2').commit('c1')],
  [
    'long fork',
    1,
    (h) =>
      writeEach(h.begin('c3').get('c3', 'b', '100', 'v').begin('c4').get('c4', 'a', '100', 'v'))
        .get('c3', 'a', '1', 'c1')
        .get('c4', 'b', '1', 'c2')
        .commit('c3')
        .commit('c4'),
  ],
  ['write skew', 2, writeSkew],
  ['stale read', 3, (h) => readBoth(h.begin('c1').put('c1', 'a', '100').commit('c1'), 'c2').commit('c2')],
  ['causal reverse', 3, (h) => writeEach(h.begin('c3')).get('c3', 'a', '100', 'v').get('c3', 'b', '1', 'c2').commit('c3')],
]

describe.each([false, true])('the anomalies of hand-made transactions (timestamps: %s)', (hasTimestamps) => {
  it.each(LADDER)('finds a %s at exactly the levels that forbid it', (name, allowed, build) => {
    const history = build(accounts(new LabHistory(hasTimestamps)))
    expect(verdicts(history)).toEqual(LEVELS.map((_, at) => (at < allowed ? 'valid' : 'invalid')))
    const { cycle, anomalies = [] } = check(LEVELS[allowed] ?? '', history)
    expect(cycle?.everydayName).toBe(name)
    expect(namesOneOf(name.replace(' ', '-'), anomalies)).toBe(true)
  })

  it('finds the anomaly of each experiment in one long session', () => {
    const history = new LabHistory(hasTimestamps)
    for (const [round, [, , build]] of [...LADDER.slice(0, 2), ...LADDER].entries()) {
      const start = history.events.length
      build(accounts(history))
      const rename = ([name, fact]: [string, string | number]) => [name, name.startsWith('version') ? `${fact}.${round}` : fact]
      for (const event of history.events.slice(start))
        Object.assign(event, { facts: Object.fromEntries(Object.entries(event.facts ?? {}).map(rename)) })
    }
    const { anomalies = [] } = check('strict-serializable', history)
    expect(LADDER.filter(([name]) => !namesOneOf(name.replace(' ', '-'), anomalies))).toEqual([])
  })
})

describe('the isolation checks', () => {
  it("explains a cycle with the clients' commands", () => {
    expect(formatVerdict(check('serializable', writeSkew(accounts())))).toEqual([
      'invalid: not serializable: G2-item (write skew): c1#1 -rw-> c2#1 -rw-> c1#1',
      '  c1#1: get a = 100, get b = 100, put a 0',
      '  c2#1: get a = 100, get b = 100, put b 0',
      '  c1#1 before c2#1 (rw): c1#1 read key b as 100, before c2#1 wrote 0: it had read 100 itself',
      '  c2#1 before c1#1 (rw): c2#1 read key a as 100, before c1#1 wrote 0: it had read 100 itself',
    ])
  })

  it('holds the transactions to the weakest level that they asked for', () => {
    expect(check('transactions', writeSkew(accounts(), 'snapshot')).verdict).toBe('valid')
    expect(check('transactions', writeSkew(accounts(), 'strict')).verdict).toBe('invalid')
  })

  it('finds a read of an aborted write, and a value that its version does not have', () => {
    const aborted = accounts().begin('c1').put('c1', 'a', '5').end('c1', 'abort').begin('c2').get('c2', 'a', '5', 'c1').commit('c2')
    expect(check('read-committed', aborted).anomalies).toEqual(['G1a'])
    expect(check('read-committed', accounts().begin('c2').get('c2', 'a', '5', 'v').commit('c2')).anomalies).toEqual(['garbage-read'])
  })

  it('counts a transaction that is open, aborted, held or unanswered only if its write was seen', () => {
    const start = () => readBoth(readBoth(accounts(), 'c1'), 'c2').put('c1', 'a', '0').put('c2', 'b', '0').commit('c1')
    const held = () => start().run('c2', 'commit', null, null, { facts: { held: 'prepared' } })
    for (const history of [
      start(),
      start().end('c2', 'abort'),
      start().end('c2', 'commit', LOST_ANSWER),
      held(),
      held().end('c2', 'abort'),
    ])
      expect(verdicts(history.get('c90', 'a', '0').get('c90', 'b', '100'), [...LEVELS, 'linearizable', 'nothing-lost'])).not.toContain(
        'invalid',
      )
    for (const history of [
      held().end('c2', 'go').get('c90', 'b', '0'),
      held().get('c90', 'b', '0'),
      start().end('c2', 'commit', LOST_ANSWER).get('c90', 'b', '0'),
    ])
      expect(verdicts(history, ['serializable', 'linearizable'])).toEqual(['invalid', 'valid'])
  })

  it('does not hold plain operations to real-time order', () => {
    const history = readBoth(accounts().put('c1', 'a', '7', 'new'), 'c2').commit('c2')
    expect(check('strict-serializable', history).verdict).toBe('valid')
  })

  it('accepts the values of an earlier run, whose versions it does not know', () => {
    const resumed = () => new LabHistory().put('earlier-run', 'a', '100').put('earlier-run', 'b', '100').put('earlier-run', 'list1', '1 2 ')
    const history = readBoth(resumed(), 'c1')
      .commit('c1')
      .txn('c2', ['append', 1, 1], ['r', 1, [1, 2, 1]])
      .get('c90', 'list1', '1 2 1 ')
    history.get('c90', 'a', '100').get('c90', 'b', '100')
    expect(new Set(verdicts(history, [...LEVELS, 'linearizable', 'nothing-lost']))).toEqual(new Set(['valid']))
    expect(check('serializable', writeSkew(resumed())).anomalies).toEqual(['G2-item'])
  })

  it('judges lists, also in a file with final reads', async () => {
    const history = new LabHistory()
      .txn('c1', ['r', 1, []], ['append', 2, 1])
      .txn('c2', ['r', 2, []], ['append', 1, 1])
      .get('c90', 'list1', '1 ')
    expect(verdicts(history)).toEqual(['valid', 'valid', 'invalid', 'invalid'])
    const file = Readable.from(history.events.map((event) => `${JSON.stringify(event)}\n`))
    expect((await checkHistoryBytes(file, 'standard input', 'list-append')).why).toContain('G2-item (write skew)')
  })

  it('leaves out a list with a repeated element, and says so', () => {
    const history = new LabHistory().txn('c1', ['append', 1, 5]).txn('c1', ['append', 1, 5], ['r', 2, []]).get('c90', 'list1', '5 5 ')
    expect(check('serializable', history)).toMatchObject({
      verdict: 'unknown',
      leftOut: ['list1 is not judged: 5 was appended to it twice'],
    })
    expect(check('linearizable', history).verdict).toBe('unknown')
  })
})

describe('the total check', () => {
  const paid = () => accounts().pay('c1', 10, [100, 100, 'v'])

  it('finds a wrong sum in a total, and in the final read', () => {
    expect(check('total', paid().total('c2', 90, 110, ['c1', 'c1'])).verdict).toBe('valid')
    expect(check('total', paid().total('c2', 100, 110, ['v', 'c1'])).why).toBe(
      'c2#1 found 210 in the accounts, but they must hold 200: a 100, b 110',
    )
    expect(check('total', paid().get('c90', 'a', '90').get('c90', 'b', '100')).verdict).toBe('invalid')
  })

  it('follows plain writes to the accounts, and excuses a snapshot from before one', () => {
    const deposited = () => paid().put('c3', 'a', '500', 'big')
    expect(check('total', deposited().total('c2', 90, 110, ['c1', 'c1']).total('c2', 500, 110, ['big', 'c1'])).verdict).toBe('valid')
    expect(check('total', deposited().total('c2', 500, 100, ['big', 'c1'])).verdict).toBe('invalid')
  })

  it('trusts the final read after an unanswered transfer only if it is repeated', () => {
    const history = accounts().run('c1', 'pay', null, PAYMENT, LOST_ANSWER).get('c90', 'a', '100').get('c90', 'b', '110')
    expect(check('total', history).verdict).toBe('unknown')
    expect(check('total', history.get('c90', 'a', '100').get('c90', 'b', '110')).verdict).toBe('invalid')
  })
})

describe('the checkers of single keys on a history with transactions', () => {
  const BOTH = ['linearizable', 'nothing-lost']

  it('finds a committed write that is lost', () => {
    expect(verdicts(writeEach(accounts()).get('c90', 'a', '100'), BOTH)).toEqual(['invalid', 'invalid'])
    expect(verdicts(accounts().pay('c1', 10, [100, 100, 'v']).get('c90', 'a', '100'), BOTH)).toEqual(['invalid', 'invalid'])
    const appends = new LabHistory().txn('c1', ['append', 1, 1]).txn('c1', ['append', 1, 2])
    expect(verdicts(appends.get('c90', 'list1', '2 '), BOTH)).toEqual(['invalid', 'invalid'])
  })

  it('finds an uncommitted write that a plain read sees', () => {
    expect(verdicts(accounts().begin('c1').put('c1', 'a', '5').get('c90', 'a', '5'), BOTH)).toEqual(['invalid', 'invalid'])
  })

  it('judges no balance after an unanswered transfer that reported none, and ignores an old value at a timestamp', () => {
    const history = accounts().run('c1', 'pay', null, PAYMENT, LOST_ANSWER).run('c2', 'add', 'a', '1', { value: '91' })
    history
      .run('c2', 'get', 'b', null, { value: null, facts: { at: '1' } })
      .get('c90', 'a', '91')
      .get('c90', 'b', '110')
    expect(verdicts(history, BOTH)).toEqual(['unknown', 'unknown'])
  })

  it('finds a wrong result of an add from before an unanswered transfer', () => {
    const history = accounts().run('c2', 'add', 'a', '1', { value: '7' }).run('c1', 'pay', null, PAYMENT, LOST_ANSWER)
    expect(check('linearizable', history).verdict).toBe('invalid')
  })

  it('judges the balances after an unanswered transfer that reported what it read', () => {
    const facts = { 'balance:a': 100, 'balance:b': 100, 'version:a': 'v', 'version:b': 'v', version: 'c1' }
    const finalBalance = (a: string) =>
      accounts()
        .run('c1', 'pay', null, PAYMENT, { ...LOST_ANSWER, facts })
        .get('c90', 'a', a)
        .get('c90', 'b', '110')
    expect(verdicts(finalBalance('90'), BOTH)).toEqual(['valid', 'valid'])
    expect(verdicts(finalBalance('91'), BOTH)).toEqual(['invalid', 'invalid'])
  })

  it('reads the keys that committed transactions wrote before a check', () => {
    const history = new LabHistory().begin('c1').put('c1', 'x', '1').begin('c2').put('c2', 'y', '1').get('c3', 'y', null).commit('c2')
    const columns = new EventColumns()
    for (const event of history.pay('c3', 1, null).txn('c3', ['append', 7, 1]).get('c3', 'a', '1').begin('c3').get('c3', 'b', '1').events)
      columns.push(event)
    expect(writtenKeys(columns)).toEqual(['y', 'a', 'b', 'list7'])
    expect(unreadKeys(columns)).toEqual(['y', 'b', 'list7'])
    expect([...storesUsedByTransactions(columns)]).toEqual(['transactions', 'keys'])
  })
})

describe('the wording of verdicts', () => {
  it('shows the steps of txn in a witness as they are typed', () => {
    const history = new LabHistory().txn('c1', ['r', 9, [4]], ['append', 9, 27])
    expect(formatVerdict(check('serializable', history)).at(-1)).toMatch(/c1 +r 9, append 9 27 .* r 9 \[4\]$/)
  })

  it.each(['nothing-lost', 'linearizable'])('proves a lost commit to %s by the operations that were sent', (name) => {
    const whole = new LabHistory().txn('c1', ['append', 2, 7], ['append', 3, 8]).get('c2', 'list2', null)
    expect(check(name, whole).witness).toEqual(whole.events)
    const interactive = new LabHistory().begin('c1').put('c1', 'a', '1').put('c1', 'b', '1').commit('c1').get('c2', 'a', null)
    expect(check(name, interactive).witness).toEqual(interactive.events.filter(({ key }) => key !== 'b'))
  })

  it('counts no unknown outcome for a list that holds an element twice, and notes the unjudged read', () => {
    const history = new LabHistory().txn('c1', ['append', 2, 7]).txn('c1', ['append', 2, 7]).get('c1', 'list2', '7 7 ')
    expect(check('linearizable', history)).toMatchObject({ verdict: 'unknown', open: 0, leftOut: [expect.stringContaining('list2')] })
  })

  it('says that a plain write changed the total, unless it only opened an account', () => {
    const paid = (): LabHistory => accounts().pay('c1', 5, [100, 100, 'v'])
    expect(check('total', paid().total('c2', 95, 105, ['c1', 'c1'])).why).toMatch(
      /^the sum of the accounts was correct in 1 total; the final/,
    )
    expect(check('total', paid().put('c9', 'a', '500', 'w').total('c2', 500, 105, ['w', 'c1'])).why).toContain('; 1 plain write changed it')
  })
})
