/** Applies the bank checker to the commands `pay` and `balances` in a lab's history, which may hold other operations too. */
import Big from 'big.js'
import type { HistoryEvent } from '../../history/event-types.ts'
import { ACCOUNTS, CUSTOMERS, OPENING_BALANCE } from '../../models/bank.ts'
import type { Checker } from '../checker.ts'
import { bankChecker, checkBank } from './bank.ts'

/** The bank checker's name for each command. */
const BANK_OPERATIONS: ReadonlyMap<string, string> = new Map([
  ['pay', 'transfer'],
  ['balances', 'read'],
])

export const labBankChecker: Checker = {
  name: bankChecker.name,
  needs: ['balances'],
  help: 'postgres mode: the balances command always shows the same total, and no negative balance',
  check(history) {
    const recorded = new Map(history.map((event) => [toBankEvent(event), event]))
    const verdict = checkBank([...recorded.keys()], new Big(CUSTOMERS.length * ACCOUNTS.length * OPENING_BALANCE), CUSTOMERS)
    return { ...verdict, witness: verdict.witness.map((event) => recorded.get(event) ?? event) }
  },
}

/** The checker skips every event that has `about`, so it is removed from the bank's events and set on all others. */
function toBankEvent({ about: _, ...event }: HistoryEvent): HistoryEvent {
  const f = BANK_OPERATIONS.get(event.f)
  return f === undefined ? { ...event, about: 'own' } : { ...event, f }
}
