/** Groups the operations of a lab's history into transactions, and works out the outcome of each. */
import type { HistoryEvent } from '../../../history/event-types.ts'
import type { HistoryOperation } from '../../../history/operation-pairing.ts'
import { WHOLE_TRANSACTIONS } from '../../../models/transactions.ts'
import { formatHistoryValue } from '../../explain/value-format.ts'
import { describeClient } from '../../explain/violation-phrases.ts'
import { accessesOf, type KeyAccess, versionOf } from './key-accesses.ts'

export interface RecordedTransaction {
  /** A `plain` operation is outside any transaction, and counts as a transaction of one step. `whole` is `txn`, `pay` or `total`. */
  readonly kind: 'plain' | 'whole' | 'interactive'
  /** `c1#2` is the second transaction of client c1. A plain operation has a name like `c1's put alice`. */
  readonly name: string
  readonly operations: readonly HistoryOperation[]
  /** `fail` includes a transaction that is still open. `info` includes one whose commit is held. */
  readonly outcome: 'ok' | 'fail' | 'info'
  /** Whether the history ends before the client asked to commit or abort. */
  readonly isOpen: boolean
  /** The history position of the first invocation. */
  readonly begin: number
  /** The writes take effect between the history positions `commitBegin` and `end`. `end` is Infinity if the outcome is unknown. */
  readonly commitBegin: number
  readonly end: number
  /** The name that the store gave to the versions that this transaction wrote. */
  readonly version: string | undefined
  /** The commit timestamp, if the store has such. */
  readonly timestamp: number | undefined
  readonly isolation: string | undefined
  /** The reads and writes of keys, in order. The steps of the operation `txn` are not among them. */
  readonly accesses: readonly KeyAccess[]
  /** By key: the last write, which is the only one that others may see. */
  readonly writes: ReadonlyMap<string, KeyAccess>
}

type Ending = Pick<RecordedTransaction, 'outcome' | 'isOpen' | 'commitBegin' | 'end'> & { readonly facts: HistoryEvent['facts'] }

const NO_WRITES: ReadonlyMap<string, KeyAccess> = new Map()

export function isWholeTransaction({ f, about }: HistoryEvent): boolean {
  return about === undefined && (WHOLE_TRANSACTIONS as readonly string[]).includes(f)
}

/** Returns the transactions in the order in which they began. `operations` must be data operations, in the order of their invocations. */
export function recordedTransactions(operations: readonly HistoryOperation[]): RecordedTransaction[] {
  const transactions: RecordedTransaction[] = []
  const counts = new Map<string, number>()
  for (const group of Map.groupBy(operations, (operation) => operation.invoke.txn ?? operation).values()) {
    const [first] = group
    if (first === undefined) continue
    const kind = first.invoke.txn !== undefined ? 'interactive' : isWholeTransaction(first.invoke) ? 'whole' : 'plain'
    // A refused `begin`, and a `commit` without a transaction, have a number of their own.
    if (kind === 'interactive' && (first.f !== 'begin' || first.outcome !== 'ok')) continue
    const client = describeClient(first.invoke)
    if (kind !== 'plain') counts.set(client, (counts.get(client) ?? 0) + 1)
    const { outcome, isOpen, commitBegin, end, facts } = kind === 'interactive' ? interactiveEnding(group) : singleEnding(first)
    const accesses = accessesOf(group)
    // A refused operation, such as a cas that found another value, is recorded as failed, but its read took place.
    const isRefusedRead = kind !== 'interactive' && outcome === 'fail' && accesses.length > 0
    transactions.push({
      kind,
      name: kind === 'plain' ? `${client}'s ${first.f} ${formatHistoryValue(first.key)}` : `${client}#${counts.get(client)}`,
      operations: group,
      outcome: isRefusedRead ? 'ok' : outcome,
      isOpen,
      begin: first.begin,
      commitBegin,
      end,
      version: versionOf(facts?.version),
      timestamp: Number.isFinite(Number(facts?.timestamp)) ? Number(facts?.timestamp) : undefined,
      isolation: first.completion?.facts?.isolation?.toString(),
      accesses,
      writes: finalWrites(accesses),
    })
  }
  learnWrittenValues(transactions)
  return transactions
}

export function finalWrites(accesses: readonly KeyAccess[]): ReadonlyMap<string, KeyAccess> {
  const writes = accesses.filter(({ isWrite }) => isWrite)
  return writes.length === 0 ? NO_WRITES : new Map(writes.map((write) => [write.key, write]))
}

function singleEnding({ outcome, begin, end, completion }: HistoryOperation): Ending {
  return { outcome, isOpen: false, commitBegin: begin, end, facts: completion?.facts }
}

function interactiveEnding(operations: readonly HistoryOperation[]): Ending {
  const commit = operations.find(({ f }) => f === 'commit')
  const abort = operations.find(({ f }) => f === 'abort')
  if (commit === undefined) {
    const end = operations.at(-1)?.begin ?? 0
    return { outcome: 'fail', isOpen: abort === undefined, commitBegin: end, end, facts: undefined }
  }
  if (commit.completion?.facts?.held === undefined || commit.outcome !== 'ok') return singleEnding(commit)
  const held = { isOpen: false, commitBegin: commit.begin, facts: commit.completion.facts }
  if (abort?.outcome === 'ok') return { ...held, outcome: 'fail', end: abort.end }
  const go = operations.find(({ f }) => f === 'go')
  // A hold also ends by itself, so without an answer to `go` the transaction may have committed at any later time.
  if (go === undefined || go.completion?.error === 'no-transaction') return { ...held, outcome: 'info', end: Number.POSITIVE_INFINITY }
  return { ...held, outcome: go.outcome, end: go.end, facts: { ...held.facts, ...go.completion?.facts } }
}

/** Fills in the value of a write that did not report it, from the first committed read of its version. */
function learnWrittenValues(transactions: readonly RecordedTransaction[]): void {
  const unknown = new Map<string, KeyAccess>()
  for (const { version, writes } of transactions)
    for (const write of writes.values())
      if (version !== undefined && write.value === undefined) unknown.set(`${version}\n${write.key}`, write)
  if (unknown.size === 0) return
  for (const { outcome, accesses } of transactions)
    for (const { isWrite, version, key, value } of outcome === 'ok' ? accesses : []) {
      const write = isWrite || version === undefined ? undefined : unknown.get(`${version}\n${key}`)
      if (write !== undefined && write.value === undefined) write.value = value
    }
}
