import Big from 'big.js'
import { BadHistory } from '../../history/bad-history-error.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { plural } from '../../util/plural.ts'
import type { Checker, Verdict } from '../checker.ts'
import { describeClientAndTime } from '../explain/violation-phrases.ts'
import { EXPLAINED, invalid, judgeEach, undecided, valid } from '../judgement.ts'
import { completionLine, dataOperations, formatElementList, parseBig } from '../operation-helpers.ts'
import { withLeftOut } from '../scope.ts'

export const bankChecker: Checker = {
  name: 'bank',
  help: 'transfers never change the total of all accounts, and no balance is negative',
  check: (history) => checkBank(history, undefined),
}

/** Without `statedTotal`, the total is that of a read before all transfers. Without `names`, the accounts are the first read's. */
export function checkBank(history: readonly HistoryEvent[], statedTotal: Big | undefined, names?: readonly string[]): Verdict {
  const { operations, counts } = dataOperations(history)
  const reads = operations.filter(({ f, outcome }) => f === 'read' && outcome === 'ok').toSorted((a, b) => a.end - b.end)
  const transfers = operations.filter(({ f, outcome }) => f === 'transfer' && outcome !== 'fail')
  const [first] = reads
  if (first === undefined) return { ...undecided('the accounts were never read'), ...counts }
  const accounts = names ?? [...balancesOf(first).keys()]
  const total = statedTotal ?? sum(balancesOf(first))
  const source = statedTotal === undefined ? 'in the first read to' : 'must add up to'
  const judgement = judgeEach(reads, (read) => {
    const why = findBalanceError(balancesOf(read), accounts, total, source)
    return why === null ? EXPLAINED : invalid(`${why} ${describeClientAndTime(read)}`, [first, read])
  })
  if (judgement.verdict === 'invalid') return { ...judgement, ...counts }
  const lastBegin = reads.reduce((latest, { begin }) => Math.max(latest, begin), -1)
  const acknowledged = transfers.filter(({ outcome }) => outcome === 'ok')
  const unread = acknowledged.filter(({ end }) => end > lastBegin).length
  const leftOut = [
    ...(unread > 0 && unread === acknowledged.length ? ['no read followed a transfer'] : []),
    ...(statedTotal === undefined && transfers.some(({ begin }) => begin < first.end)
      ? [
          `the accounts were ${reads.length === 1 ? 'read only once, and ' : ''}not read before the first transfer, so their total is not known. State it with --total`,
        ]
      : []),
  ]
  const doubt = unread === 0 ? undefined : `no read followed the last ${plural(unread, 'transfer')}`
  const why = `${plural(reads.length, 'read totals', 'reads all total')} ${total.toFixed()}`
  return withLeftOut<Verdict>({ ...valid(why, leftOut.length === 0 ? doubt : undefined), ...counts }, leftOut)
}

function findBalanceError(balances: ReadonlyMap<string, Big>, accounts: readonly string[], total: Big, source: string): string | null {
  if (balances.size !== accounts.length || accounts.some((name) => !balances.has(name)))
    return `a read does not list the accounts ${formatElementList(accounts)}`
  const debtor = [...balances].find(([, balance]) => balance.lt(0))
  if (debtor !== undefined) return `a read shows that account ${debtor[0]} has the negative balance ${debtor[1].toFixed()}`
  const actual = sum(balances)
  return actual.eq(total) ? null : `the balances in one read add up to ${actual.toFixed()}, but ${source} ${total.toFixed()}`
}

function balancesOf(read: HistoryOperation): Map<string, Big> {
  const value = read.completion?.value
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new BadHistory(completionLine(read), 'a read of a bank must answer {account: balance}')
  return new Map(Object.entries(value).map(([name, balance]) => [name, parseBig(balance, `account ${name}`, completionLine(read))]))
}

function sum(balances: ReadonlyMap<string, Big>): Big {
  return [...balances.values()].reduce((total, balance) => total.plus(balance), new Big(0))
}
