/** Works out by how much each transaction changed each key that holds a number. */
import Big from 'big.js'
import { isEarlierWrite } from '../../../history/earlier-run-writes.ts'
import { parseDecimal } from '../../../util/decimal.ts'
import type { Interval } from './interval-index.ts'
import type { KnownValue } from './key-accesses.ts'
import type { RecordedTransaction } from './recorded-transactions.ts'

/** A transaction's write to one key, with the interval of its commit. */
export interface BalanceChange extends Interval {
  readonly key: string
  readonly writer: RecordedTransaction
  readonly value: KnownValue
  /** The new balance less the old one; null if the history does not tell. */
  readonly amount: Big | null
}

/** An absent key counts as 0. Returns null for an unknown value, and for one that is no number. */
export function balanceOf(value: KnownValue): Big | null {
  return value === undefined ? null : parseDecimal(value ?? '0')
}

/** Returns null if any of the numbers is null. */
export function sumOf(numbers: readonly (Big | null)[]): Big | null {
  return numbers.reduce<Big | null>((sum, number) => (number === null ? null : (sum?.plus(number) ?? null)), new Big(0))
}

/** Returns the changes of the given keys by transactions that did not fail, by key and in the order in which the commits began. */
export function balanceChanges(transactions: readonly RecordedTransaction[], keys: ReadonlySet<string>): Map<string, BalanceChange[]> {
  const writersByKey = new Map<string, RecordedTransaction[]>()
  for (const writer of transactions)
    for (const key of writer.writes.keys()) if (writer.outcome !== 'fail' && keys.has(key)) writersByKey.getOrInsert(key, []).push(writer)
  for (const writers of writersByKey.values()) writers.sort((a, b) => a.commitBegin - b.commitBegin)
  return new Map([...writersByKey].map(([key, writers]) => [key, changesOf(key, writers)]))
}

function changesOf(key: string, writers: readonly RecordedTransaction[]): BalanceChange[] {
  let latestEnd = -1
  /** The key's value after the writes so far, if the last of them overlapped no other. */
  let settled: KnownValue = null
  return writers.map((writer, index) => {
    const { commitBegin: begin, end } = writer
    const value = writer.writes.get(key)?.value
    const followsAll = latestEnd < begin
    const isAlone = followsAll && end <= (writers[index + 1]?.commitBegin ?? Number.POSITIVE_INFINITY)
    const isCarriedOver = writer.outcome === 'info' && writer.operations.some(({ invoke }) => isEarlierWrite(invoke))
    const amount = isCarriedOver ? null : amountOf(writer, key, isAlone ? settled : undefined)
    settled = followsAll ? value : undefined
    latestEnd = Math.max(latestEnd, end)
    return { key, writer, value, amount, begin, end }
  })
}

/** Returns what a transaction added to a key. `before` is the key's previous value, which matters if the transaction did not read it. */
export function amountOf({ accesses, writes }: RecordedTransaction, key: string, before: KnownValue): Big | null {
  const own = accesses.filter((access) => access.key === key)
  const added = sumOf(own.filter(({ isWrite }) => isWrite).map((write) => balanceOf(write.added)))
  if (added !== null) return added
  const lastRead = own[own.findIndex(({ isWrite }) => isWrite) - 1]
  const old = balanceOf(lastRead === undefined ? before : lastRead.value)
  return old === null ? null : (balanceOf(writes.get(key)?.value)?.minus(old) ?? null)
}
