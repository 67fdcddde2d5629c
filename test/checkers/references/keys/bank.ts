/** References for a bank, whose transfers may move any money but must keep the accounts and the total. */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import type { Random } from '../../../../src/protocol/random.ts'
import type { Store } from '../generated-histories.ts'
import { attempted, possible, type Reference, resultOf, succeeded } from '../reference.ts'
import { faultsOf, type Operations } from './keyspace.ts'

type Balances = Readonly<Record<string, number>>

interface Bank {
  readonly transfer: string
  readonly read: string
  readonly opening: Balances
  /** Whether the checker knows the opening balances. Otherwise only a read before all transfers tells the total. */
  readonly isOpeningKnown: boolean
  /** The fields of a transfer beside `from`, `to` and `amount`. */
  readonly extra?: object
}

const FAULTS = ['lost debit', 'lost credit', 'overdraft', 'read skew', 'missing account', 'renamed account', 'lost transfer']

function bankStore({ transfer, read, opening, extra }: Bank, random: Random, fault: string | null): Store {
  const strikes = faultsOf(random, fault)
  const accounts = Object.keys(opening)
  let [previous, balances] = [opening, opening]
  const plus = (to: Balances, account: string, amount: number): Balances => ({ ...to, [account]: (to[account] ?? 0) + amount })

  function readBalances(): Balances {
    const account = random.pick(accounts)
    const { [account]: balance = 0, ...others } = balances
    if (strikes('missing account')) return others
    if (strikes('renamed account')) return { ...others, stranger: balance }
    return strikes('read skew') ? { ...balances, [account]: previous[account] ?? 0 } : balances
  }

  return {
    first: random.chance(0.7) ? [{ f: read }] : [],
    last: random.chance(0.8) ? [{ f: read }] : [],
    ask() {
      const [from, to] = random.shuffle(accounts)
      return random.chance(0.4) ? { f: read } : { f: transfer, value: { from, to, amount: random.pick([1, 5, 10, 12]), ...extra } }
    },
    apply({ f, value }) {
      if (f === read) return { value: readBalances() }
      const { from, to, amount } = value as { from: string; to: string; amount: number }
      if ((balances[from] ?? 0) < amount && !strikes('overdraft')) return { type: 'fail', error: 'not-covered' }
      if (strikes('lost transfer')) return {}
      previous = balances
      if (!strikes('lost debit')) balances = plus(balances, from, -amount)
      if (!strikes('lost credit')) balances = plus(balances, to, amount)
      return {}
    },
    spoil({ f, type, value }) {
      if (f !== read || type !== 'ok') return undefined
      const [from = '', to = ''] = random.shuffle(accounts)
      const amount = random.pick([1, 11])
      return { value: plus(plus(value as Balances, from, -amount), to, random.pick([0, amount])) }
    },
  }
}

/** What no transfer changes. */
function booksOf(balances: Balances): string {
  const total = Object.values(balances).reduce((sum, balance) => sum + balance, 0)
  return `${Object.keys(balances).sort()}: ${total}`
}

/** The state is null until something tells the accounts and the total. */
function effect(books: string | null, read: HistoryOperation): string[] {
  const balances = resultOf<Balances>(read)
  if (Object.values(balances).some((balance) => balance < 0)) return []
  return books === null || books === booksOf(balances) ? [booksOf(balances)] : []
}

function lacksEvidence(operations: Operations, { transfer, read, isOpeningKnown }: Bank): boolean {
  const reads = succeeded(operations, read)
  const [acknowledged, transfers] = [succeeded(operations, transfer), attempted(operations, transfer)]
  const isReadAfter = acknowledged.length === 0 || reads.some(({ begin }) => acknowledged.some(({ end }) => end < begin))
  const isReadBefore = reads.some(({ end }) => transfers.every(({ begin }) => end < begin))
  return reads.length === 0 || !isReadAfter || !(isOpeningKnown || isReadBefore)
}

function bank(rules: Bank): Reference {
  return {
    name: `${rules.transfer} ${rules.read}`,
    faults: FAULTS,
    store: (random, fault) => bankStore(rules, random, fault),
    hasExecution: (operations) => possible(succeeded(operations, rules.read), rules.isOpeningKnown ? booksOf(rules.opening) : null, effect),
    lacksEvidence: (operations) => lacksEvidence(operations, rules),
  }
}

export const fileBank = bank({ transfer: 'transfer', read: 'read', opening: { a: 10, b: 10, c: 0 }, isOpeningKnown: false })

export const labBank = bank({
  transfer: 'pay',
  read: 'balances',
  opening: { alice: 10, bob: 10, carol: 10 },
  isOpeningKnown: true,
  extra: { account: 'checking' },
})
