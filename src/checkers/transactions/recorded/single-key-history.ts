/**
 * Rewrites a history with transactions into one of plain operations, for the checkers of single keys and of tables. A transaction's writes
 * become operations that span its commit and have its outcome. Reads inside transactions and reads at a timestamp are left out.
 */

import type { HistoryEvent } from '../../../history/event-types.ts'
import { type HistoryOperation, pairOperations } from '../../../history/operation-pairing.ts'
import { modeStoreOf } from '../../../models/mode-stores.ts'
import { formatListElement, listKey } from '../../../models/transactions.ts'
import { ASSUMED_WRITE } from '../../operation-helpers.ts'
import { type Interval, indexIntervals } from './interval-index.ts'
import type { KeyAccess } from './key-accesses.ts'
import { listStepsOf, type RecordedList, recordedLists } from './recorded-lists.ts'
import { isWholeTransaction, type RecordedTransaction, recordedTransactions } from './recorded-transactions.ts'

/** The operations that stand for transactions use process numbers from this one up, which is above that of any recorded operation. */
const FIRST_PROCESS = 2 ** 33
/** The table statements that write nothing. */
const TABLE_READS: readonly string[] = ['select', 'table']

/** What an operation asks, and what it answers if it succeeds. */
type PlainWrite = Pick<HistoryEvent, 'f' | 'key' | 'value' | 'facts'> & { readonly result: unknown }

function isTransactional(event: HistoryEvent): boolean {
  return event.txn !== undefined || isWholeTransaction(event) || (event.f === 'get' && event.facts?.at !== undefined)
}

export interface SingleKeyHistory {
  readonly events: readonly HistoryEvent[]
  /** The keys with a plain read that cannot be judged, because the history does not tell which value a transaction left there. */
  readonly unjudgedKeys: readonly string[]
  /** Translates a witness from `events` into the operations that the clients sent. */
  asRecorded(witness: readonly HistoryEvent[]): readonly HistoryEvent[]
}

/** Returns the history itself if it has no transaction. Throws BadHistory. */
export function singleKeyHistory(history: readonly HistoryEvent[]): SingleKeyHistory {
  if (!history.some(isTransactional)) return { events: history, unjudgedKeys: [], asRecorded: (witness) => witness }
  const operations = pairOperations(history).filter(({ invoke }) => invoke.about === undefined)
  const transactions = recordedTransactions(operations)
  const rewriter = new HistoryRewriter(history)
  for (const operation of operations)
    if (isTransactional(operation.invoke) || isTransactional(operation.completion ?? operation.invoke)) rewriter.remove(operation)
  const plainByKey = new Map<string, RecordedTransaction[]>()
  for (const transaction of transactions) {
    const [first] = transaction.operations
    if (transaction.kind === 'plain' && first?.key != null && first.completion?.facts?.at === undefined)
      plainByKey.getOrInsert(first.key, []).push(transaction)
  }

  const lists = recordedLists(transactions)
  const blindSpots = findBlindSpots(transactions, lists)
  const appendResults = new Map<string, AppendResults>()
  const listWrites = Map.groupBy(
    transactions.flatMap(({ outcome, writes }) => (outcome === 'ok' ? [...writes.values()].filter(({ key }) => lists.has(key)) : [])),
    ({ key }) => key,
  )
  for (const [key, list] of lists)
    if (list.flaw === null) appendResults.set(key, new AppendResults(list, plainByKey.get(key) ?? [], listWrites.get(key) ?? []))
  for (const transaction of transactions) {
    if (transaction.kind === 'plain') continue
    for (const { key, value, operation } of transaction.writes.values()) {
      if (value === undefined) continue
      const isUpdate = !blindSpots.has(key) && isAtomicUpdate(transaction, operation)
      rewriter.addWrite(transaction, isUpdate ? { f: operation.f, key, value: operation.invoke.value, result: value } : putOf(key, value))
    }
    for (const [name, id, element] of transaction.outcome === 'fail' ? [] : listStepsOf(transaction)) {
      const write = name === 'append' ? appendResults.get(listKey(id))?.writeOf(transaction, listKey(id), element) : null
      if (write != null) rewriter.addWrite(transaction, write)
    }
    for (const { f, key, outcome, invoke, completion } of transaction.operations)
      if (modeStoreOf(f) !== null && !TABLE_READS.includes(f) && outcome === 'ok')
        rewriter.addWrite(transaction, { f, key, value: invoke.value, result: completion?.value, facts: completion?.facts ?? {} })
  }
  const unjudgedKeys = blindSpots.size > 0 ? excuseReads(rewriter, transactions, blindSpots, plainByKey) : []
  return { events: rewriter.finish(), unjudgedKeys, asRecorded: (witness) => rewriter.asRecorded(witness) }
}

/** Returns, by key, the commits that wrote a value which the history does not tell. */
function findBlindSpots(transactions: readonly RecordedTransaction[], lists: ReadonlyMap<string, RecordedList>): Map<string, Interval[]> {
  const spots = new Map<string, Interval[]>()
  for (const transaction of transactions) {
    const { kind, outcome, commitBegin: begin, end, writes } = transaction
    if (kind === 'plain' || outcome === 'fail') continue
    for (const { key, value } of writes.values()) if (value === undefined) spots.getOrInsert(key, []).push({ begin, end })
    for (const [name, id] of listStepsOf(transaction))
      if (name === 'append' && lists.get(listKey(id))?.flaw !== null) spots.getOrInsert(listKey(id), []).push({ begin, end })
  }
  return spots
}

/**
 * Whether a write can stay an `add` or `append`, so that the checkers of counters and sets count it. It must be its transaction's only write
 * to the key, at a level that allows no lost update.
 */
function isAtomicUpdate({ accesses, isolation }: RecordedTransaction, { f, key }: HistoryOperation): boolean {
  if (f !== 'append' && (f !== 'add' || isolation === 'read-committed')) return false
  return accesses.filter((access) => access.isWrite && access.key === key).length === 1
}

function putOf(key: string, value: string | null): PlainWrite {
  return { f: value === null ? 'del' : 'put', key, value, result: value }
}

/**
 * Works out the content of a list after each append from the longest that a plain read or an `append` returned, so that no checker has to
 * try all orders of the appends.
 */
class AppendResults {
  readonly #text: string
  /** By element: the length of the text up to and including it. */
  readonly #lengths = new Map<number, number>()
  readonly #lastReadBegin: number

  constructor({ earlierText }: RecordedList, plain: readonly RecordedTransaction[], writes: readonly KeyAccess[]) {
    const reads = plain.flatMap(({ accesses }) => accesses.filter(({ isWrite }) => !isWrite))
    this.#text = [...reads, ...writes].reduce((longest, { value }) => ((value?.length ?? 0) > longest.length ? (value ?? '') : longest), '')
    this.#lastReadBegin = reads.at(-1)?.operation.begin ?? -1
    for (const { 0: word, index } of this.#text.matchAll(/\S+ /g))
      if (index >= earlierText.length && !this.#lengths.has(Number(word))) this.#lengths.set(Number(word), index + word.length)
  }

  /** Returns null for an append without an answer that no plain read saw. */
  writeOf({ outcome, end }: RecordedTransaction, key: string, element: number): PlainWrite | null {
    const value = formatListElement(element)
    const length = this.#lengths.get(element)
    if (length !== undefined) return { f: 'append', key, value, result: this.#text.slice(0, length) }
    if (outcome !== 'ok') return null
    // An append that the last read should have seen is lost. A later one only has to leave a value that no read returned.
    return end < this.#lastReadBegin ? { f: 'append', key, value, result: undefined } : putOf(key, `… ${value}`)
  }
}

/**
 * A plain operation may have seen a value that the history does not tell, such as that of a `pay` without an answer. Such a read is left
 * out, and such an update becomes a put of its result. A key's last read stays, and gets a write of unknown outcome that explains it.
 * Returns the keys of all these operations.
 */
function excuseReads(
  rewriter: HistoryRewriter,
  transactions: readonly RecordedTransaction[],
  blindSpots: ReadonlyMap<string, Interval[]>,
  plainByKey: ReadonlyMap<string, readonly RecordedTransaction[]>,
): string[] {
  const excused = new Set<string>()
  const knownWriters = new Map<string, RecordedTransaction[]>()
  for (const writer of transactions)
    for (const [key, { value }] of writer.writes)
      if (writer.outcome === 'ok' && value !== undefined && blindSpots.has(key)) knownWriters.getOrInsert(key, []).push(writer)
  for (const [key, spots] of blindSpots) {
    const plain = plainByKey.get(key) ?? []
    const writers = knownWriters.get(key) ?? []
    const knownVersions = new Set(writers.map(({ version }) => version))
    // An update without an answer may have worked on such a value, and so made another one.
    const uncertain = plain.filter(
      ({ outcome, operations }) => outcome === 'info' && !['get', 'put', 'del'].includes(operations[0]?.f ?? ''),
    )
    const hidden = indexIntervals([...spots, ...uncertain])
    // With the ends swapped, the index tells the latest begin of the writes that ended before a position.
    const overwrites = indexIntervals(writers.map(({ commitBegin, end }) => ({ begin: end, end: commitBegin })))
    const lastGet = plain.findLast(({ outcome, operations }) => outcome === 'ok' && operations[0]?.f === 'get')
    for (const transaction of plain) {
      const [access] = transaction.accesses
      if (access === undefined || transaction.outcome !== 'ok' || ['put', 'del'].includes(access.operation.f)) continue
      if (hidden.latestEndBefore(transaction.end) <= overwrites.latestEndBefore(transaction.begin)) continue
      if (access.version !== undefined && knownVersions.has(access.version)) continue
      excused.add(key)
      const put = putOf(key, access.value ?? null)
      if (transaction === lastGet) rewriter.addWrite({ ...transaction, outcome: 'info' }, { ...put, facts: ASSUMED_WRITE })
      else rewriter.remove(access.operation)
      if (access.isWrite) rewriter.addWrite(transaction, put)
    }
  }
  return [...excused]
}

/** Removes operations from a history and adds others at the positions of existing events. */
class HistoryRewriter {
  readonly #history: readonly HistoryEvent[]
  readonly #removed = new Set<HistoryEvent | null>()
  readonly #writes = new Map<RecordedTransaction, PlainWrite[]>()
  /** By the process number of an added operation: the transaction that it stands for. An assumed write stands for none. */
  readonly #origins = new Map<number, RecordedTransaction>()

  constructor(history: readonly HistoryEvent[]) {
    this.#history = history
  }

  remove({ invoke, completion }: HistoryOperation): void {
    this.#removed.add(invoke).add(completion)
  }

  addWrite(transaction: RecordedTransaction, write: PlainWrite): void {
    this.#writes.getOrInsert(transaction, []).push(write)
  }

  finish(): HistoryEvent[] {
    const added = new Map<number, HistoryEvent[]>()
    let process = FIRST_PROCESS
    for (const [transaction, writes] of this.#writes) {
      const { commitBegin, end, outcome, operations } = transaction
      const client = operations[0]?.invoke.client ?? ''
      const [beginNs = 0, endNs = 0] = [this.#history[commitBegin]?.time, this.#history[end]?.time]
      for (const { f, key, value, result, facts } of writes) {
        process += 1
        if (facts !== ASSUMED_WRITE) this.#origins.set(process, transaction)
        added.getOrInsert(commitBegin, []).push({
          process,
          type: 'invoke',
          f,
          key,
          value,
          time: beginNs,
          client,
          ...(facts === ASSUMED_WRITE && { facts }),
        })
        if (outcome === 'info') continue
        const completion: HistoryEvent = { process, type: outcome, f, key, value: result, time: endNs, client }
        added.getOrInsert(end, []).push(facts === undefined ? completion : { ...completion, facts })
      }
    }
    const events: HistoryEvent[] = []
    for (const [position, event] of this.#history.entries()) {
      for (const other of added.get(position) ?? []) events.push(other)
      if (!this.#removed.has(event)) events.push(event)
    }
    return events
  }

  asRecorded(witness: readonly HistoryEvent[]): readonly HistoryEvent[] {
    const lastNs = witness.reduce((latest, { time }) => Math.max(latest, time), Number.NEGATIVE_INFINITY)
    const recorded = witness.flatMap((event) => {
      if (event.process <= FIRST_PROCESS) return [event]
      const transaction = this.#origins.get(event.process)
      // A witness ends with the result that is impossible, so a later answer stays out of it.
      return transaction === undefined ? [] : eventsOfWrite(transaction, event.key).filter(({ time }) => time <= lastNs)
    })
    return [...new Set(recorded)].sort((a, b) => a.time - b.time)
  }
}

/**
 * Returns the events by which a transaction wrote a key. Of an interactive one, that is its writes to the key and its operations without a
 * key, such as `begin` and `commit`. As in other witnesses, an operation of unknown outcome has only its invocation.
 */
function eventsOfWrite({ kind, operations }: RecordedTransaction, key: string | null): HistoryEvent[] {
  const isPart = (step: HistoryOperation): boolean => kind !== 'interactive' || step.key === null || (step.key === key && step.f !== 'get')
  return operations
    .filter(isPart)
    .flatMap(({ invoke, completion, outcome }) => (completion === null || outcome === 'info' ? [invoke] : [invoke, completion]))
}
