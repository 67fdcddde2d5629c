/**
 * Checks that transfers keep the sum of the accounts. A transfer is a transaction whose changes to those accounts add up to zero. Any other
 * write is a deposit: it moves the expected sum by its amount, or, if that is not known, the next reading sets the sum anew.
 */
import Big from 'big.js'
import { plural } from '../../../util/plural.ts'
import type { Verdict } from '../../checker.ts'
import { formatHistoryValue } from '../../explain/value-format.ts'
import { valid } from '../../judgement.ts'
import { witnessOf } from '../../operation-helpers.ts'
import { withLeftOut } from '../../scope.ts'
import { amountOf, type BalanceChange, balanceChanges, balanceOf, sumOf } from './balance-changes.ts'
import { type Interval, type IntervalIndex, indexIntervals } from './interval-index.ts'
import type { KeyAccess } from './key-accesses.ts'
import { indexVersions, type KeyVersions } from './key-versions.ts'
import type { RecordedTransaction } from './recorded-transactions.ts'

type TotalVerdict = Pick<Verdict, 'verdict' | 'why' | 'witness' | 'leftOut' | 'notRuledOut'>

/** The balances of some accounts at one moment within the interval. */
interface Reading extends Interval {
  readonly name: string
  readonly reads: readonly KeyAccess[]
  /** Whether it is a transaction's snapshot, which may be older than its interval. The final reads are not. */
  readonly isSnapshot: boolean
}

interface Deposit extends Interval {
  readonly changes: readonly BalanceChange[]
  readonly amount: Big | null
}

const MAX_SHOWN_BALANCES = 10

/** `deadlineMs` is on the clock of `performance.now()`. */
export function judgeTotals(transactions: readonly RecordedTransaction[], deadlineMs: number): TotalVerdict {
  const totals = transactions.flatMap(totalsOf)
  const accounts = new Set([...totals.flatMap(({ reads }) => reads.map(({ key }) => key)), ...transactions.flatMap(transferredKeys)])
  if (accounts.size === 0) return { verdict: 'unknown', why: 'the history has no transfer or total operation', witness: [] }
  const changes = balanceChanges(transactions, accounts)
  const versionsOf = indexVersions(transactions)
  const final = finalReading(transactions, changes)
  const readings = final === null ? totals : [...totals, final]
  const keysOf = ({ reads }: Reading): string[] => reads.map(({ key }) => key).sort()
  /** The final reads count as a reading only beside the transactions that make their keys accounts. */
  const accountSources = (): RecordedTransaction[] => {
    const unnamed = new Set(accounts)
    const keysNamedBy = (one: RecordedTransaction): string[] => [...totalsOf(one).flatMap(keysOf), ...transferredKeys(one)]
    return transactions.filter((one) => one.outcome === 'ok' && keysNamedBy(one).filter((key) => unnamed.delete(key)).length > 0)
  }
  let judged = 0
  let overlapped = 0
  let lastSum: Big | null = null
  for (const group of Map.groupBy(readings, (reading) => JSON.stringify(keysOf(reading))).values()) {
    if (performance.now() > deadlineMs) return { verdict: 'unknown', why: 'the time ran out before all totals were checked', witness: [] }
    const ledger = new Ledger(
      (group[0]?.reads ?? []).flatMap(({ key }) => changes.get(key) ?? []),
      versionsOf,
    )
    for (const reading of group.sort((a, b) => a.begin - b.begin)) {
      const sum = sumOf(reading.reads.map(({ value }) => balanceOf(value)))
      const expected = sum === null ? null : ledger.expectedSum(reading, sum)
      if (reading !== final && ledger.overlapsDeposit(reading)) overlapped += 1
      if (sum === null || expected === null) continue
      if (!sum.eq(expected))
        return wrongSum(reading, sum, expected, [...ledger.depositorsBefore(reading), ...(reading === final ? accountSources() : [])])
      judged += 1
      if (reading === final) lastSum = sum
    }
  }
  if (judged === 0)
    return {
      verdict: 'unknown',
      why: 'nothing can be checked, because the accounts were never read at a time when their correct sum was known',
      witness: [],
    }
  const checked =
    lastSum === null ? plural(judged, 'total') : `${plural(judged - 1, 'total')} and the final read, which is ${lastSum.toFixed()}`
  const leftOut =
    overlapped === 0
      ? []
      : [`${plural(overlapped, 'total is', 'totals are')} not judged, because another write changed the sum at the same time`]
  const why = `the sum of the accounts was correct in ${checked}${describeDeposits(changes, totals)}`
  return withLeftOut<TotalVerdict>(valid(why, lastSum === null ? 'the final sum was not read at one moment' : undefined), leftOut)
}

/** Names the writes that changed the sum after the first transfer or total. Earlier writes only opened the accounts. */
function describeDeposits(changes: ReadonlyMap<string, readonly BalanceChange[]>, totals: readonly Reading[]): string {
  let start = totals.reduce((first, { begin }) => Math.min(first, begin), Number.POSITIVE_INFINITY)
  const depositors: RecordedTransaction[] = []
  for (const [writer, own] of Map.groupBy([...changes.values()].flat(), ({ writer }) => writer)) {
    if (sumOf(own.map(({ amount }) => amount))?.eq(0) !== true) depositors.push(writer)
    else if (writer.kind !== 'plain') start = Math.min(start, writer.commitBegin)
  }
  const later = depositors.filter(({ commitBegin }) => commitBegin > start)
  if (later.length === 0) return ''
  const writes = plural(later.length, later.every(({ kind }) => kind === 'plain') ? 'plain write' : 'other write')
  return `; ${writes} ${later.every(({ outcome }) => outcome === 'ok') ? 'changed' : 'may have changed'} it`
}

function wrongSum({ name, reads }: Reading, sum: Big, expected: Big, others: readonly RecordedTransaction[]): TotalVerdict {
  const shown = reads.slice(0, MAX_SHOWN_BALANCES).map(({ key, value }) => `${formatHistoryValue(key)} ${formatHistoryValue(value)}`)
  const balances = `${shown.join(', ')}${reads.length > shown.length ? ', …' : ''}`
  const why = `${name} found ${sum.toFixed()} in the accounts, but they must hold ${expected.toFixed()}: ${balances}`
  return {
    verdict: 'invalid',
    why,
    witness: witnessOf([...others.flatMap(({ operations }) => operations), ...reads.map(({ operation }) => operation)]),
  }
}

/** Follows the sum of one set of accounts through the history. */
class Ledger {
  readonly #deposits: IntervalIndex<Deposit>
  readonly #versionsOf: (key: string) => KeyVersions
  /** By key: the deposit that ended last so far. */
  readonly #lastDeposits = new Map<string, BalanceChange>()
  #applied = 0
  #sum: Big | null = new Big(0)

  constructor(changes: readonly BalanceChange[], versionsOf: (key: string) => KeyVersions) {
    const deposits: Deposit[] = []
    for (const [{ commitBegin, end }, own] of Map.groupBy(changes, ({ writer }) => writer)) {
      const amount = sumOf(own.map((change) => change.amount))
      if (amount?.eq(0) !== true) deposits.push({ begin: commitBegin, end, changes: own, amount })
    }
    this.#deposits = indexIntervals(deposits)
    this.#versionsOf = versionsOf
  }

  depositorsBefore({ end }: Reading): RecordedTransaction[] {
    return this.#deposits.items.slice(0, this.#deposits.countBefore(end)).flatMap(({ changes }) => changes[0]?.writer ?? [])
  }

  overlapsDeposit({ begin, end }: Reading): boolean {
    return this.#deposits.latestEndBefore(end) > begin
  }

  /** Returns the sum that a reading must show, or null if that is not known. Call it in the order in which the readings began. */
  expectedSum(reading: Reading, actual: Big): Big | null {
    if (this.overlapsDeposit(reading)) return null
    for (const { amount, changes } of this.#deposits.items.slice(this.#applied, this.#deposits.countBefore(reading.end))) {
      this.#applied += 1
      this.#sum = sumOf([this.#sum, amount])
      for (const change of changes)
        if (change.end > (this.#lastDeposits.get(change.key)?.end ?? -1)) this.#lastDeposits.set(change.key, change)
    }
    if (reading.reads.some((read) => this.#mayMissDeposit(read, reading.isSnapshot))) return null
    const expected = this.#sum
    this.#sum ??= actual
    return expected
  }

  /** Whether a read may show the account as it was before a deposit. Such a stale read is no fault of the transfers. */
  #mayMissDeposit(read: KeyAccess, isSnapshot: boolean): boolean {
    const deposit = this.#lastDeposits.get(read.key)
    if (deposit === undefined || !isSnapshot) return false
    const version = this.#versionsOf(read.key).readBy(read)
    if (version.kind === 'garbage' || version.writer === deposit.writer) return false
    return version.begin < deposit.end
  }
}

/** Returns the `total` operations of a committed transaction, up to its first write. */
function totalsOf({ outcome, accesses, begin, name }: RecordedTransaction): Reading[] {
  if (outcome !== 'ok' || !accesses.some(({ operation }) => operation.f === 'total')) return []
  const firstWrite = accesses.findIndex(({ isWrite }) => isWrite)
  const reads = (firstWrite === -1 ? accesses : accesses.slice(0, firstWrite)).filter(
    ({ operation }) => operation.f === 'total' && operation.outcome === 'ok',
  )
  return [...Map.groupBy(reads, ({ operation }) => operation)].map(([{ end }, own]) => ({ name, begin, end, reads: own, isSnapshot: true }))
}

/** Returns the keys of a transaction that moves money among them, by `pay` or by reading and writing them. */
function transferredKeys(transaction: RecordedTransaction): string[] {
  const { outcome, writes } = transaction
  if (outcome === 'fail' || writes.size < 2) return []
  const keys = [...writes.keys()]
  return sumOf(keys.map((key) => amountOf(transaction, key, undefined)))?.eq(0) === true ? keys : []
}

/** Returns the last plain read of each written account, if those reads are known to show one moment after all confirmed writes. */
function finalReading(
  transactions: readonly RecordedTransaction[],
  changes: ReadonlyMap<string, readonly BalanceChange[]>,
): Reading | null {
  const readsByKey = new Map<string, KeyAccess[]>()
  for (const { kind, accesses } of transactions)
    for (const read of kind === 'plain' ? accesses : [])
      if (read.operation.f === 'get' && changes.has(read.key)) readsByKey.getOrInsert(read.key, []).push(read)
  const reads: KeyAccess[] = []
  /** Each account kept its last value at least from `steadyFrom` until `steadyUntil`. */
  let [steadyFrom, steadyUntil] = [-1, Number.POSITIVE_INFINITY]
  for (const [key, own] of changes) {
    const all = readsByKey.get(key) ?? []
    const last = all.at(-1)
    if (last === undefined) return null
    reads.push(last)
    const lastEnd = own.reduce((latest, { end, begin }) => Math.max(latest, Number.isFinite(end) ? end : begin), -1)
    const differs = ({ value, version, operation }: KeyAccess): boolean =>
      value !== last.value || version !== last.version || operation.begin < lastEnd
    const first = all[all.findLastIndex(differs) + 1]
    if (first === undefined) return null
    // A transfer without an answer may commit between the reads of two accounts, so only a repeated read shows that it did not.
    const isUncertain = own.some(({ writer }) => writer.outcome === 'info')
    steadyFrom = Math.max(steadyFrom, isUncertain ? first.operation.end : lastEnd)
    if (isUncertain) steadyUntil = Math.min(steadyUntil, last.operation.begin)
  }
  if (reads.length === 0 || steadyFrom > steadyUntil) return null
  return { name: 'the final read', begin: steadyFrom + 0.5, end: steadyFrom + 0.5, reads, isSnapshot: false }
}
