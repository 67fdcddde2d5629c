/** Tests clients that update one row concurrently, under a scheduler that reorders, loses and delays their reads and writes. */

import { expect, test } from 'vitest'
import { parseFragmentScan } from '../../../../src/models/tables/table-row.ts'
import type { TableOperation } from '../../../../src/models/tables/table-schema.ts'
import type { FragmentRequest, StatementResult } from '../../../../src/modes/sharded/tables/statements/statement-steps.ts'
import { type Random, seededRandom } from '../../../../src/protocol/random.ts'
import { repetitions } from '../../../depth.ts'
import { Groups } from './in-memory-groups.ts'
import { TableHistory } from './table-history.ts'

const COLUMNS = ['fname', 'lname', 'city', 'country'] as const
const ACCOUNTS = ['Normal', 'Premium', 'null']
const UPDATES_PER_CLIENT = 4
const SEEDS = Array.from({ length: repetitions(60, 200) }, (_, seed) => seed)

class Race {
  readonly random: Random
  readonly history = new TableHistory()
  readonly #groups: Groups
  /** The reads and writes that are in flight. */
  readonly #pending: (() => void)[] = []
  readonly #lossPercent: number

  constructor(seed: number, cut: string, { lossPercent = 0, bug = 'none' } = {}) {
    this.random = seededRandom(`race/${seed}`)
    this.#groups = new Groups('users', cut, bug)
    this.#lossPercent = lossPercent
  }

  start(f: TableOperation, text: string, then: (answer: StatementResult) => void = () => {}): void {
    const record = this.history.invoke(f, text)
    const work = this.#groups.begin(f, text)
    const step = (answers: readonly StatementResult[]): void => {
      const next = work.next(answers)
      if (next.done === true) {
        record(next.value)
        then(next.value)
        return
      }
      const heard = new Map<FragmentRequest, StatementResult>()
      for (const ask of next.value)
        this.#send(ask, (answer) => {
          heard.set(ask, answer)
          if (heard.size === next.value.length) step(next.value.flatMap((one) => heard.get(one) ?? []))
        })
    }
    step([])
  }

  /** Queues a request, which may time out. A timed-out write is at random applied already, applied later, or never applied. */
  #send(ask: FragmentRequest, hear: (answer: StatementResult) => void): void {
    const deliver = (): StatementResult => this.#groups.answer(ask)
    this.#pending.push(() => {
      if (this.random.between(1, 100) > this.#lossPercent) return hear(deliver())
      const fate = this.random.pick(['done', 'lost', 'late'])
      if (fate === 'done') deliver()
      if (fate === 'late') this.#pending.push(deliver)
      hear({ outcome: ask.f === 'get' ? 'fail' : 'info', code: 'timeout' })
    })
  }

  /** Delivers all pending requests, usually newest first, so that some are overtaken by whole operations of other clients. */
  settle(): void {
    while (this.#pending.length > 0) {
      const last = this.#pending.length - 1
      this.#pending.splice(this.random.between(0, 2) === 0 ? this.random.between(0, last) : last, 1)[0]?.()
    }
  }

  /** Runs one statement with no concurrency or faults, and records it in the history. */
  run(f: TableOperation, text = ''): StatementResult {
    const record = this.history.invoke(f, text)
    const answer = this.#groups.run(f, text)
    record(answer)
    return answer
  }

  /**
   * Races clients that each increment their own column. Half of the updates also set `account`. Returns the results by column, in order.
   */
  count(): ReadonlyMap<string, readonly StatementResult[]> {
    const answers = new Map<string, StatementResult[]>(COLUMNS.map((column) => [column, []]))
    for (const [column, own] of answers) {
      const next = (): void => {
        if (own.length === UPDATES_PER_CLIENT) return
        const move = this.random.between(0, 1) === 0 ? '' : `account=${this.random.pick(ACCOUNTS)}`
        this.start('update', `1 ${column}=${own.length + 1} ${move}`, (answer) => {
          own.push(answer)
          next()
        })
      }
      next()
    }
    this.settle()
    return answers
  }
}

/** Races the clients, repairs the row with one more update, and returns the problems that remain (normally none). */
function faultsAfterMoves(seed: number, options: { lossPercent?: number; bug?: string }): readonly string[] {
  const race = new Race(seed, 'account', options)
  race.run('insert', '1 0 0 0 0 Normal null')
  const answers = race.count()
  const repair = race.run('update', '1 account=Premium')
  const { count, rows = '' } = race.run('select').facts ?? {}
  race.run('table')
  const row = parseFragmentScan(String(rows)).get('1')
  const faults = [...answers].flatMap(([column, own]) => {
    const value = Number(row?.get(column))
    const acknowledged = own.findLastIndex(({ outcome }) => outcome === 'ok') + 1
    if (!(value >= acknowledged)) return [`${column}=${acknowledged} is lost`]
    if (own[value - 1]?.outcome === 'fail') return [`${column}=${value} failed, and is there`]
    return own.flatMap(({ code, why }) => (code === 'no-row' || why?.startsWith('row 1 is in') === true ? [`${code}: ${why}`] : []))
  })
  const verdict = race.history.verdict()
  if (repair.outcome !== 'ok') faults.push(`the repair: ${repair.why}`)
  if (count !== 1) faults.push(`${count} rows`)
  if (verdict !== 'valid') faults.push(verdict)
  return faults.map((fault) => `seed ${seed}: ${fault}`)
}

test.each([0, 5, 20])('moves and repairs lose no acknowledged update while %i percent of requests time out', (lossPercent) => {
  expect(SEEDS.flatMap((seed) => faultsAfterMoves(seed, { lossPercent }))).toEqual([])
})

test('the interleavings catch a move that leaves its old copy behind', () => {
  expect(SEEDS.slice(0, 20).flatMap((seed) => faultsAfterMoves(seed, { bug: 'move-inserts-only' }))).not.toEqual([])
})

test('competing repairs of a key inserted in three fragments leave one row', () => {
  for (const seed of SEEDS) {
    const race = new Race(seed, 'account', { lossPercent: 10 })
    race.run('insert', '1 0 0 0 0 Normal null')
    for (const account of ['Premium', 'null']) race.start('insert', `1 0 0 0 0 ${account} null`)
    for (const account of [...ACCOUNTS, ...ACCOUNTS]) race.start('update', `1 account=${account}`)
    race.settle()
    expect(race.run('update', '1 account=Normal').outcome, `seed ${seed}`).toBe('ok')
    race.run('table')
    expect(race.history.verdict(), `seed ${seed}`).toBe('valid')
  }
})

test('with vertical fragments, a row mixes updates only if an update had an unknown outcome', () => {
  const runs = SEEDS.map((seed) => {
    const race = new Race(seed, 'each-column')
    const pick = (column: string): string => `${column}=${race.random.pick(['a', 'b'])}`
    const outcomes: string[] = []
    race.run('insert', '1 a a a a Normal null')
    for (let i = 0; i < 2; i++) race.start('update', `1 ${pick('fname')} ${pick('city')}`, ({ outcome }) => outcomes.push(outcome))
    race.settle()
    race.run('table')
    return { seed, isUnknown: outcomes.includes('info'), isValid: race.history.verdict() === 'valid' }
  })
  expect(runs.filter(({ isUnknown, isValid }) => !isUnknown && !isValid)).toEqual([])
  expect(runs.some(({ isValid }) => !isValid)).toBe(true)
})
