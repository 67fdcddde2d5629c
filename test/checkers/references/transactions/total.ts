/** The reference of `total`: transfers between two accounts keep the sum of the deposits. */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import type { Random } from '../../../../src/protocol/random.ts'
import type { Answer, Ask, Store } from '../generated-histories.ts'
import { type Reference, resultOf, succeeded } from '../reference.ts'

type Account = 'a' | 'b'
type Balances = Readonly<Record<Account, number>>
type Version = Balances & { readonly name: string }

interface Transfer {
  readonly from: Account
  readonly to: Account
  readonly amount: number
}

const ACCOUNTS: readonly Account[] = ['a', 'b']
const DEPOSIT = 50

export const constantTotal: Reference = {
  name: 'pay total',
  faults: ['read skew', 'lost debit', 'lost credit', 'aborted deposit counts', 'transfer lost whole', 'transfer repeated whole'],
  store: bank,
  // The final reads count only if they show one moment, which a transfer of unknown outcome prevents.
  isInexact: true,
  // The manual gives `unknown` if the history does not tell what a step read.
  // An edit can remove or delay the transfer whose version a total shows. The balances alone do not tell whether it follows the deposits.
  mayBeUnknown: (operations) => succeeded(operations, 'total').some((total) => showsUnwrittenVersion(total, operations)),
  /** A witness that lacks a deposit leaves the sum open, so it must then show two sums that differ. */
  hasExecution(operations) {
    const deposits = succeeded(operations, 'put').filter(({ key, invoke }) => key !== 'other' && invoke.txn === undefined)
    const totals = succeeded(operations, 'total').map((total) => resultOf<{ balances: Balances }>(total).balances)
    const sums = [...(deposits.length === ACCOUNTS.length ? [2 * DEPOSIT] : []), ...totals.map(({ a, b }) => a + b)]
    return finalSums(operations).some((final) => new Set([...sums, ...final]).size <= 1)
  },
  lacksEvidence(operations) {
    const hasFinalSum = succeeded(operations, 'get').length === ACCOUNTS.length && unanswered(operations).length === 0
    return succeeded(operations, 'total').length === 0 && !hasFinalSum
  },
}

function showsUnwrittenVersion({ completion, end }: HistoryOperation, operations: readonly HistoryOperation[]): boolean {
  const begun = operations.filter(({ begin }) => begin < end)
  const written = succeeded(begun, 'put', 'pay').map((write) => write.completion?.facts?.version)
  return unanswered(begun).length === 0 && ACCOUNTS.some((key) => !written.includes(completion?.facts?.[`version:${key}`]))
}

function unanswered(operations: readonly HistoryOperation[]): Transfer[] {
  return operations.filter(({ f, outcome }) => f === 'pay' && outcome === 'info').map(({ invoke }) => invoke.value as Transfer)
}

/** Each sum that the final reads may stand for. A transfer of unknown outcome may take effect between the read of a and that of b. */
function finalSums(operations: readonly HistoryOperation[]): number[][] {
  const reads = succeeded(operations, 'get')
  if (reads.length < ACCOUNTS.length) return [[]]
  let sums = [reads.reduce((sum, read) => sum + Number(resultOf(read)), 0)]
  for (const { to, amount } of unanswered(operations)) sums = sums.flatMap((sum) => [sum, to === 'b' ? sum - amount : sum + amount])
  return sums.map((sum) => [sum])
}

function bank(random: Random, fault: string | null): Store {
  let latest: Version = { a: DEPOSIT, b: DEPOSIT, name: 'v0' }
  const versions = [latest]
  const shows = (name: string): boolean => fault === name && random.chance(0.4)
  const transfer = (): Ask => {
    const [from, to] = random.shuffle(ACCOUNTS)
    return { f: 'pay', value: { from, to, amount: random.between(1, 3) } }
  }
  const total = (ofA: Version, ofB: Version): Answer => ({
    value: { balances: { a: ofA.a, b: ofB.b } },
    facts: { 'version:a': ofA.name, 'version:b': ofB.name },
  })
  const pay = ({ from, to, amount }: Transfer): Answer => {
    const name = `v${versions.length}`
    const facts = { ...total(latest, latest).facts, 'balance:a': latest.a, 'balance:b': latest.b, version: name }
    const moved = shows('transfer lost whole') ? 0 : shows('transfer repeated whole') ? 2 * amount : amount
    const debit = shows('lost debit') ? 0 : moved
    const credit = shows('lost credit') ? 0 : moved
    latest = { ...latest, [from]: latest[from] - debit, [to]: latest[to] + credit, name }
    versions.push(latest)
    return { facts }
  }
  return {
    first: [
      ...[...ACCOUNTS, 'other'].map((key) => ({ f: 'put', key, value: String(DEPOSIT) })),
      ...[{ f: 'begin' }, { f: 'put', key: 'a', value: '99' }, { f: 'abort' }].map((ask) => ({ ...ask, txn: 1 })),
      // Only a transfer or a total makes a key an account.
      transfer(),
    ],
    last: random.chance(0.6) ? ACCOUNTS.map((key) => ({ f: 'get', key })) : [],
    ask: () => (random.chance(0.4) ? { f: 'total', value: { keys: ACCOUNTS } } : transfer()),
    apply({ f, key, value, txn }) {
      if (f === 'abort' && shows('aborted deposit counts')) latest = { ...latest, a: 99 }
      if (txn !== undefined) return {}
      if (f === 'pay') return pay(value as Transfer)
      if (f !== 'total') return { value: String(latest[key as Account] ?? DEPOSIT), facts: { version: latest.name } }
      const snapshot = random.chance(0.3) ? random.pick(versions) : latest
      return total(snapshot, shows('read skew') ? random.pick(versions) : snapshot)
    },
    spoil({ f, value }) {
      if (f === 'get') return { value: String(Number(value) + 1) }
      return f === 'total' ? total(random.pick(versions), random.pick(versions)) : undefined
    },
  }
}
