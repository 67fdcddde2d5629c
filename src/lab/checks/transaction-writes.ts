/** Follows the transactions of a history, to tell which checks apply and which keys to read before them. */
import { storeOfOperation } from '../../checkers/subhistory-check.ts'
import { TRANSACTIONS } from '../../checkers/transactions/recorded/check-specs.ts'
import { EARLIER_RUN_CLIENT } from '../../history/earlier-run-writes.ts'
import type { EventColumns } from '../../history/event-columns.ts'
import { keysWrittenByWhole, WHOLE_TRANSACTIONS } from '../../models/transactions.ts'

const NO_KEYS: readonly string[] = []
const READS: readonly string[] = ['get', 'select', 'table', 'total']

/** Tells the keys that each event may write. It must see all events in order, because a transaction's writes count at its commit. */
export class WriteTracker {
  readonly #history: EventColumns
  /** By client: the keys that its latest interactive transaction has written. */
  readonly #buffered = new Map<string | undefined, { readonly txn: number | undefined; readonly keys: string[] }>()

  constructor(history: EventColumns) {
    this.#history = history
  }

  keysWrittenAt(at: number): readonly string[] {
    const history = this.#history
    const keys = this.#keysOfOperation(at)
    if (!history.isInTransactionAt(at)) return keys
    const { client, txn, f } = history.eventAt(at)
    const buffered = this.#buffered.get(client)
    if (f === 'commit' || f === 'go') return buffered !== undefined && buffered.txn === txn ? buffered.keys : NO_KEYS
    if (buffered !== undefined && buffered.txn === txn) buffered.keys.push(...keys)
    else if (keys.length > 0) this.#buffered.set(client, { txn, keys: [...keys] })
    return NO_KEYS
  }

  #keysOfOperation(at: number): readonly string[] {
    const history = this.#history
    const [f, key] = [history.fAt(at), history.keyAt(at)]
    if (!history.isDataAt(at) || f === 'get' || storeOfOperation(f) !== 'keys') return NO_KEYS
    if (key !== null) return [key]
    return f === 'pay' || f === 'txn' ? keysWrittenByWhole(f, history.eventAt(at).value) : NO_KEYS
  }
}

/** Returns `transactions` if one has committed, and the stores that committed transactions wrote to. */
export function storesUsedByTransactions(history: EventColumns): ReadonlySet<string> {
  const used = new Set<string>()
  /** By interactive transaction: the stores that it uses if it commits. */
  const pending = new Map<number | undefined, string[]>()
  for (let at = 0; at < history.length; at++) {
    const f = history.fAt(at)
    if (history.typeAt(at) !== 'ok' || !history.isDataAt(at) || history.clientAt(at) === EARLIER_RUN_CLIENT) continue
    if (history.isInTransactionAt(at)) {
      const { txn, facts } = history.eventAt(at)
      if (f === 'commit' || f === 'go') for (const store of facts?.held === undefined ? (pending.get(txn) ?? []) : []) used.add(store)
      else if (f !== 'begin' && f !== 'abort') pending.set(txn, [...new Set([...(pending.get(txn) ?? []), ...storesOf(f)])])
    } else if ((WHOLE_TRANSACTIONS as readonly string[]).includes(f)) {
      used.add(TRANSACTIONS)
      if (!used.has('keys') && keysWrittenByWhole(f, history.eventAt(at).value).length > 0) used.add('keys')
    }
  }
  return used
}

/** Returns the stores whose checks have something to judge once a transaction with this operation commits. */
function storesOf(f: string): string[] {
  return READS.includes(f) ? [TRANSACTIONS] : [TRANSACTIONS, storeOfOperation(f)]
}

/** Whether a `pay A B N` has succeeded. */
export function hasTransfer(history: EventColumns): boolean {
  return history.count('ok', (at) => history.fAt(at) === 'pay' && keysWrittenByWhole('pay', history.eventAt(at).value).length > 0) > 0
}
