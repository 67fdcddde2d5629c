/** Compares every registered checker with a brute-force reference, on small histories of a correct store and on single edits of them. */
import { describe, expect, test } from 'vitest'
import type { Checker, Verdict } from '../../../src/checkers/checker.ts'
import { historyFileModels, historyModelNames } from '../../../src/checkers/history-files/checkers-by-model.ts'
import { workloadCheckers } from '../../../src/checkers/maelstrom/index.ts'
import { checkers } from '../../../src/checkers/registry.ts'
import { checkTransactions } from '../../../src/checkers/transactions/check-transactions.ts'
import type { TransactionKind } from '../../../src/checkers/transactions/types.ts'
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import { pairOperations } from '../../../src/history/operation-pairing.ts'
import { type Random, seededRandom } from '../../../src/protocol/random.ts'
import { LEVELS } from '../transactions/exhaustive-search.ts'
import { answeredInTime, answeredShare } from './availability.ts'
import { bank, counter, eventualCounter, finalSet, fullSet } from './collections.ts'
import { historyOf, withOneEdit } from './generated-histories.ts'
import { echo, kafka, uniqueIds } from './maelstrom.ts'
import { fencedLock, jobQueue, messageQueue, unorderedQueue } from './queues.ts'
import type { Reference } from './reference.ts'
import { lastReadShowsWrites, linearizable, mutex } from './registers.ts'
import { splitRow } from './tables.ts'
import { asInMaelstrom, constantTotal, interactive, isolation, withCrowds } from './transactions.ts'
import { freshReads, sessions, staleness, versions } from './versions.ts'
import { watches } from './watches.ts'

/** Each round tries this many edits of its history to find an invalid one. */
const MAX_EDITS = 8
const limits = { timeMs: Number.POSITIVE_INFINITY, configurations: 1_000_000 }

type Check = (history: readonly HistoryEvent[]) => Verdict
/** A reference, and the consistency model that its checker is asked for, if it takes one. */
type Case = Reference & { readonly model?: string }
type Cases = Readonly<Record<string, readonly Case[]>>

const MODELS = Object.keys(LEVELS) as (keyof typeof LEVELS)[]
const atLevels = (kind: TransactionKind, models = MODELS): Case[] => models.map((model) => ({ ...isolation(kind, model), model }))
const keyValue = (...kinds: string[]): Reference => linearizable({ kinds, answers: true, refusal: 'value' })
const readWriteCas = ['read', 'write', 'cas', 'cas']

const SHARED: Cases = {
  'nothing-lost': [lastReadShowsWrites, versions(false)],
  versions: [versions(true)],
  sessions: [sessions],
  staleness: [staleness],
  set: [finalSet],
  'set-full': [fullSet('add', false)],
  counter: [counter],
  queue: [unorderedQueue, jobQueue],
  locks: [fencedLock],
  watches: [watches],
  tables: [splitRow],
  available: [answeredInTime],
  availability: [answeredShare],
}

const LAB: Cases = {
  ...SHARED,
  linearizable: [{ ...keyValue('get', 'put', 'cas', 'cas'), effort: 16 }, keyValue('get', 'put', 'del', 'add', 'append')],
  bank: [bank('pay', 'balances')],
  'fresh-reads': [freshReads],
  'at-least-once': [messageQueue],
  ...Object.fromEntries(
    (['read-committed', 'snapshot-isolation', 'serializable', 'strict-serializable'] as const).map((model) => [
      model,
      [interactive(model), isolation('list-append', model)],
    ]),
  ),
  transactions: [interactive('serializable')],
  total: [constantTotal],
}

const FILES: Cases = {
  ...SHARED,
  kv: [keyValue('get', 'put', 'del', 'cas', 'add', 'append')],
  'kv-strings': [linearizable({ kinds: ['get', 'put', 'append'], initial: '' })],
  register: [linearizable({ kinds: ['read', 'write'] })],
  'cas-register': [linearizable({ kinds: readWriteCas })],
  'cas-register-strict': [linearizable({ kinds: readWriteCas, refusal: 'mismatch' })],
  mutex: [mutex],
  bank: [bank('transfer', 'read')],
  'list-append': [...atLevels('list-append'), { ...withCrowds(isolation('list-append', 'serializable')), model: 'serializable' }],
  'rw-register': atLevels('rw-register'),
}

const WORKLOADS: Cases = {
  echo: [echo],
  'unique-ids': [uniqueIds],
  broadcast: [fullSet('broadcast', true)],
  'g-set': [fullSet('add', true)],
  'g-counter': [eventualCounter([0, 1, 3])],
  'pn-counter': [eventualCounter([-3, -1, 1, 1, 3])],
  'lin-kv': [linearizable({ kinds: readWriteCas, ignoresAbsence: true })],
  'txn-list-append': atLevels('list-append', ['strict-serializable']),
  'txn-rw-register': [{ ...asInMaelstrom(isolation('rw-register', 'serializable')), model: 'serializable' }],
  kafka: [kafka],
}

/** `pbs` is a statistical test that needs 500 reads, so no small history has a verdict. `test/checkers/staleness/pbs-checker.deep.test.ts` tests it. */
const STATISTICAL = ['pbs']

const run = (checker: Checker | undefined, history: readonly HistoryEvent[]): Verdict => (checker as Checker).check(history, limits)

type CheckByName = (name: string, history: readonly HistoryEvent[], models: readonly string[]) => Verdict

const REGISTRIES: readonly (readonly [registry: string, names: readonly string[], cases: Cases, check: CheckByName])[] = [
  ['lab', [...checkers.keys()].filter((name) => !STATISTICAL.includes(name)), LAB, (name, history) => run(checkers.get(name), history)],
  [
    'file',
    historyModelNames,
    FILES,
    (name, history, models) =>
      historyFileModels.has(name)
        ? run(historyFileModels.get(name), history)
        : checkTransactions(history, { kind: name as TransactionKind, models, limits }).verdict,
  ],
  [
    'Maelstrom',
    [...workloadCheckers.keys()],
    WORKLOADS,
    (name, history, consistencyModels) => workloadCheckers.get(name)?.(history, { consistencyModels, limits }).verdict as Verdict,
  ],
]

/** Declares one test for each pair of checker and reference. */
export function describeComparisons(rounds: number, seed: string): void {
  describe.each(REGISTRIES)('%s', (registry, names, cases, check) => {
    test('every checker has a reference', () => {
      expect(Object.keys(cases).sort()).toEqual(names.toSorted())
    })

    for (const [name, references] of Object.entries(cases))
      for (const reference of references)
        test(`${name}: ${reference.name}`, () => {
          const models = reference.model === undefined ? [] : [reference.model]
          const random = seededRandom(`${seed}/${registry}/${name}/${reference.name}`)
          compare(reference, (history) => check(name, history, models), rounds * (reference.effort ?? 1), random)
        })
  })
}

/** Each round checks a correct history, its first edit, and the first edit that makes it invalid. */
function compare(reference: Reference, check: Check, rounds: number, random: Random): void {
  const met = { valid: 0, invalid: 0, unknown: 0 }
  const isReport = reference.figure !== undefined
  for (let round = 0; round < rounds; round++) {
    const store = reference.store(random)
    const original = historyOf(store, random)
    for (let edit = 0; edit <= (isReport ? 1 : MAX_EDITS); edit++) {
      const history = edit === 0 ? original : withOneEdit(original, store, random)
      const operations = pairOperations(history)
      const expected = reference.judge(operations)
      if (expected === 'any' || (edit > 1 && expected !== 'invalid')) continue
      const presented = reference.present?.(history, random) ?? history
      const { verdict, why, witness } = check(presented)
      const figure = (verdict === 'valid' && reference.figure?.(operations)) || ''
      if ((expected === 'not invalid' ? verdict === 'invalid' : verdict !== expected) || !why.includes(figure))
        expect.fail(
          `expected ${expected} ${figure}, but got ${verdict}: ${why}\n${history.map((event) => JSON.stringify(event)).join('\n')}`,
        )
      const isRecorded = witness.every(({ time, process }) => presented.some((event) => event.time === time && event.process === process))
      if (!isRecorded || witness.length > 0 !== (verdict === 'invalid'))
        expect.fail(`${verdict}: ${why}, with the witness ${JSON.stringify(witness)}`)
      met[verdict]++
      if (verdict === 'invalid') break
    }
  }
  const rarest = isReport ? met.valid : Math.min(met.valid, met.invalid)
  expect(rarest, `both verdicts must be frequent: ${JSON.stringify(met)}`).toBeGreaterThan(rounds / 5)
}
