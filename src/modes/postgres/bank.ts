/**
 * A small bank that shows write skew. A customer's balance is the sum of two rows. A payment checks the sum and debits one row, so two
 * payments from different rows write nothing in common, and can overdraw the customer together.
 */
import { ACCOUNTS, CUSTOMERS } from '../../models/bank.ts'
import type { ModeCommandSpec } from '../../protocol/mode.ts'

export interface Payment {
  readonly from: string
  readonly account: string
  readonly to: string
  readonly amount: number
}

const OUT_OF_SCOPE = 'weak isolation levels allow a negative balance, so only "expect bank" checks these operations'

export const bankCommands: readonly ModeCommandSpec[] = [
  {
    name: 'pay',
    usage: ['pay FROM ACCOUNT TO AMOUNT'],
    help: 'pays from one account if the payer has enough in both accounts together',
    examples: ['pay alice checking bob 8'],
    outOfScope: OUT_OF_SCOPE,
    kind: 'operation',
    args: { from: 'text', account: 'text', to: 'text', amount: 'number' },
    hasNamedArguments: true,
  },
  {
    name: 'balances',
    usage: ['balances'],
    help: `shows what ${CUSTOMERS.join(', ')} each have in checking and savings together`,
    examples: ['balances'],
    readOnly: true,
    outOfScope: OUT_OF_SCOPE,
    kind: 'operation',
    hasNamedArguments: true,
  },
]

/** Returns what is wrong with a payment, or null. */
export function validatePayment({ from, account, to, amount }: Payment): string | null {
  const stranger = [from, to].find((name) => !CUSTOMERS.includes(name))
  if (stranger !== undefined) return `there is no customer ${stranger}; available: ${CUSTOMERS.join(', ')}`
  if (!ACCOUNTS.includes(account)) return `there is no account ${account}; available: ${ACCOUNTS.join(', ')}`
  return Number.isSafeInteger(amount) && amount > 0 ? null : 'the amount must be a whole number of at least 1'
}
