/** The SQL of the commands `pay` and `balances`. `modes/postgres/bank.ts` describes the bank. */
import { ACCOUNTS, CUSTOMERS, OPENING_BALANCE } from '../../../models/bank.ts'
import { type Payment, validatePayment } from '../../../modes/postgres/bank.ts'
import type { Outcome } from '../types.ts'
import type { Connection } from './connection.ts'

export const BANK_SCHEMA = `
  CREATE TABLE bank (customer text, account text, balance bigint NOT NULL, PRIMARY KEY (customer, account));
  INSERT INTO bank SELECT customer, account, ${OPENING_BALANCE}
    FROM unnest('{${CUSTOMERS.join(',')}}'::text[]) AS customer, unnest('{${ACCOUNTS.join(',')}}'::text[]) AS account`

const ADD = 'UPDATE bank SET balance = balance + $3 WHERE customer = $1 AND account = $2'

/** Must run in a transaction. It takes no lock for its check, so that only the isolation level protects it. */
export async function pay(connection: Connection, payment: Payment): Promise<Outcome> {
  const { from, account, to, amount } = payment
  const problem = validatePayment(payment)
  if (problem !== null) return { outcome: 'fail', code: 'refused', why: problem }
  const [row] = await connection.query('SELECT sum(balance) FROM bank WHERE customer = $1', [from])
  if (Number(row?.sum) < amount) return { outcome: 'fail', code: 'not-covered', why: `${from} has only ${row?.sum}` }
  await connection.query(ADD, [from, account, String(-amount)])
  await connection.query(ADD, [to, account, String(amount)])
  return { outcome: 'ok', value: null }
}

export async function readBalances(connection: Connection): Promise<Outcome> {
  const rows = await connection.query('SELECT customer, sum(balance) FROM bank GROUP BY customer ORDER BY customer')
  return {
    outcome: 'ok',
    value: rows.map(({ customer, sum }) => `${customer} ${sum}`).join(', '),
    data: Object.fromEntries(rows.map(({ customer, sum }) => [customer, Number(sum)])),
  }
}
