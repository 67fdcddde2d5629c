/** Runs multi-key transactions on a real PostgreSQL cluster: the isolation levels, the limits, and lost connections. */

import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Lab } from '../../../../src/lab/lab.ts'
import { INITIAL_VERSION, MAX_TRANSACTION_KEYS } from '../../../../src/models/transactions.ts'
import { checkEvents } from '../../../checkers/transactions/simulated-session.ts'
import { openPostgres } from '../../../drivers/servers/postgres/real-postgres.ts'
import { must, say } from '../../../lab/real-lab.ts'
import { describeWith } from '../../../needs.ts'
import { eventually } from '../../../wait.ts'

const LEVELS = ['read-committed', 'snapshot', 'serializable'] as const

describeWith('postgres', 'multi-key transactions on a real PostgreSQL cluster', () => {
  let lab: Lab
  beforeAll(async () => {
    lab = await openPostgres(2)
  }, 60_000)
  afterAll(() => lab?.close())

  const ask = (line: string): Promise<string> => say(lab, `${line} timeout=20s`)
  const run = (...lines: readonly string[]): Promise<void> => must(lab, ...lines.map((line) => `${line} timeout=20s`))
  const awaitTxns = (pattern: RegExp): Promise<void> => eventually(async () => expect(await say(lab, 'txns')).toMatch(pattern), 50)

  // A check judges the whole history, so the loads run before all other tests, and the strongest level first.
  it.each([
    ['serializable', 'serializable'],
    ['snapshot', 'snapshot-isolation'],
    ['read-committed', 'read-committed'],
  ])('runs a list-append load at %s that passes the check %s', async (level, check) => {
    await must(lab, 'mark', `load start mix=txn clients=4 keys=3 rate=200/s isolation=${level}`, 'expect acked >= 300 within 30s')
    await must(lab, 'load stop', `expect ${check}`)
  })

  it('finds write skew through refused payments, and read skew through deletes', async () => {
    await run('put p 0', 'put q 0', 'put shop 0', 'begin isolation=snapshot as=c1', 'begin isolation=snapshot as=c2')
    expect([await ask('pay q shop 5 as=c1'), await ask('pay p shop 5 as=c2')].join('\n')).toMatch(/^fail no-funds.*\nfail no-funds/)
    await run('put p 9 as=c1', 'put q 9 as=c2', 'commit as=c1', 'commit as=c2')
    await run('begin as=c2', 'put x 1 as=c2', 'put y 1 as=c2', 'commit as=c2', 'begin isolation=read-committed as=c1', 'get x as=c1')
    await run('begin as=c2', 'del x as=c2', 'del y as=c2', 'commit as=c2', 'get y as=c1', 'commit as=c1')
    const events = [...lab.run.history.settle()]
    const on = (...keys: readonly string[]) => {
      const transactions = new Set(events.flatMap(({ key, txn }) => (keys.includes(key ?? '') ? (txn ?? []) : [])))
      return events.filter(({ key, txn }) => keys.includes(key ?? '') || transactions.has(txn ?? -1))
    }
    expect(checkEvents('serializable', on('p', 'q', 'shop')).anomalies).toEqual(['G2-item'])
    expect(checkEvents('snapshot-isolation', on('x', 'y')).anomalies).toEqual(['G-single-item'])
  })

  describe.each(LEVELS)('at %s', (level) => {
    const begin = (): Promise<void> => run('put a 100', 'put b 100', `begin isolation=${level} as=c1`, `begin isolation=${level} as=c2`)

    it('loses an update only at read-committed', async () => {
      await begin()
      await run('get a as=c1', 'get a as=c2', 'put a 101 as=c1', 'commit as=c1')
      const answers = [await ask('put a 102 as=c2'), await ask('get b as=c2'), await ask('commit as=c2'), await ask('get a')]
      expect(answers.join('\n')).toMatch(
        level === 'read-committed' ? /^ok.*\n100\nok.*\n102$/ : /^fail conflict.*\nfail aborted.*\nfail aborted.*\n101$/,
      )
    })

    it('shows half of a payment only at read-committed', async () => {
      await begin()
      await run('get a as=c1', 'pay a b 10 as=c2', 'commit as=c2')
      expect(await ask('get b as=c1')).toBe(level === 'read-committed' ? '110' : '100')
      await run('commit as=c1')
    })

    it('prevents write skew only at serializable', async () => {
      await begin()
      await run('total a b as=c1', 'total a b as=c2', 'put a 0 as=c1', 'put b 0 as=c2', 'commit as=c1')
      expect(await ask('commit as=c2')).toMatch(level === 'serializable' ? /^fail conflict/ : /^ok/)
    })
  })

  it('shows a transaction its own writes, and discards them at abort', async () => {
    expect(await ask('commit as=c1')).toMatch(/^fail no-transaction/)
    await run('put own 2', 'begin as=c1', 'add own 1 as=c1', 'mul own 2 as=c1', 'append own 0 as=c1')
    expect(await ask('begin as=c1')).toMatch(/^fail in-transaction/)
    expect(await ask('cas own 1 2 as=c1')).toMatch(/^fail conflict/)
    expect(await ask('get own via=n2 as=c1')).toMatch(/^fail refused/)
    expect([await ask('get own as=c1'), await ask('get own')]).toEqual(['60', '2'])
    await run('abort as=c1')
    expect(await ask('get own as=c1')).toBe('2')
  })

  it('gives a read the version of the commit that wrote the value', async () => {
    const versionOf = async (f: string, value: string | null = null): Promise<unknown> =>
      (await lab.run.operate('c1', { f, key: 'versioned', value, timeoutMs: 20_000 })).facts?.version
    expect(await versionOf('get')).toBe(INITIAL_VERSION)
    const plain = await versionOf('put', '1')
    await run('begin as=c1')
    expect([await versionOf('add', '1'), await versionOf('get')]).toEqual([plain, undefined])
    const committed = await versionOf('commit')
    expect(new Set([INITIAL_VERSION, undefined, plain, committed]).size).toBe(4)
    // A cas that fails locks the row, but must leave its version.
    await run('begin as=c1')
    expect(await ask('cas versioned 7 8 as=c1')).toMatch(/^fail conflict/)
    expect([await versionOf('commit'), await versionOf('get')]).toEqual([undefined, committed])
  })

  it('refuses a payment without funds or without an account', async () => {
    await run('put a 5', 'put b 5')
    expect(await ask('pay a b 6')).toMatch(/^fail no-funds/)
    expect(await ask('pay a nobody 1')).toMatch(/^fail no-account/)
    expect(await ask('total a b nobody')).toMatch(/^10\b/)
  })

  it('retries payments that conflict, and keeps the total', async () => {
    await run('put a 100', 'put b 100')
    await Promise.all([1, 2, 3, 4].map((client) => run(`pay a b 10 isolation=snapshot as=c${client}`)))
    expect([await ask('get a'), await ask('get b')]).toEqual(['60', '140'])
  })

  it('refuses the step that exceeds a size limit, and commits the others', async () => {
    await run('begin as=c1', `put large ${'x'.repeat(20_000)} as=c1`)
    expect(await ask(`append larger ${'x'.repeat(20_000)} as=c1`)).toMatch(/^fail too-large/)
    for (let key = 2; key < MAX_TRANSACTION_KEYS; key++) await run(`get k${key} as=c1`)
    expect(await ask('get one-more as=c1')).toMatch(/^fail too-large/)
    await run('commit as=c1')
    expect([await ask('get large'), await ask('get larger')]).toEqual([expect.stringMatching(/^xxx/), 'none'])
  })

  it('lists who waits for whom, and fails one transaction of a deadlock', async () => {
    await run('begin as=c1', 'begin as=c2', 'put a 1 as=c1', 'put b 2 as=c2')
    const waiting = ask('put a 2 as=c2')
    await awaitTxns(/c1 +n1 +read-committed +open +\S+s +a +-\nc2 +n1 +read-committed +waiting +\S+s +b +c1/)
    const answers = await Promise.all([waiting, ask('put b 1 as=c1')])
    expect(answers.sort()).toEqual([expect.stringMatching(/^fail conflict: ‹deadlock/), 'ok'])
    await run('abort as=c1', 'abort as=c2')
    await awaitTxns(/no transaction/)
  })

  it('keeps an idle transaction open, and frees its locks once its client is cut off', async () => {
    await must(lab, 'set txn-timeout=1s')
    await run('begin as=c1', 'put idle 1 as=c1')
    await must(lab, 'set txn-timeout=10s')
    await awaitTxns(/c1 .* open +([2-9]|\d\d)\.\ds +idle/)
    await must(lab, 'cut c1 | n1')
    await run('put idle 2')
    await must(lab, 'heal')
    expect(await ask('commit as=c1')).toMatch(/^fail (expired|aborted).*client sent nothing/)
    expect(await ask('get idle')).toBe('2')
  })

  it('fails a step that times out, and runs no later step outside the transaction', async () => {
    await run('begin as=c1', 'put first 1 as=c1')
    await must(lab, 'cut c1 | n1')
    expect(await say(lab, 'put second 1 as=c1 timeout=200ms')).toMatch(/^fail timeout/)
    await must(lab, 'heal')
    expect(await ask('put third 1 as=c1')).toMatch(/^fail aborted/)
    expect(await ask('commit as=c1')).toMatch(/^fail aborted/)
    expect(await ask('total first second third')).toMatch(/^0\b/)
  })

  it('reports an unknown outcome if the answer to COMMIT is lost', async () => {
    await run('begin as=c1', 'put unanswered 1 as=c1')
    await must(lab, 'hold n1 -> c1')
    expect(await say(lab, 'commit as=c1 timeout=500ms')).toMatch(/^unknown timeout/)
    await must(lab, 'release')
    await eventually(async () => expect(await ask('get unanswered as=c1')).toBe('1'), 50)
  })

  it('dooms a transaction when the primary changes, although the old primary still runs', async () => {
    await run('begin as=c1', 'put moved 1 as=c1')
    await must(lab, 'promote n2')
    expect(await ask('put moved 2 as=c1')).toMatch(/^fail aborted.*primary changed/)
    expect(await ask('commit as=c1')).toMatch(/^fail aborted/)
    expect([await ask('get moved via=n1'), await ask('get moved as=c1')]).toEqual(['none', 'none'])
  })
})
