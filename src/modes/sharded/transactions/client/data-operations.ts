/** Runs `get`, `put`, `del`, `cas`, `add`, `mul` and `append` inside a transaction, on its write buffer. */
import { KvStore } from '../../../../models/kv-store.ts'
import { describeOperand, isOperand, storeOf } from '../../../../models/operations.ts'
import type { Operation } from '../../../../protocol/machine.ts'
import { isTooLarge } from '../../../../protocol/size-limits.ts'
import { outcomeOfStore } from '../../../shared/client/store-outcome.ts'
import { failure, type Result, type Steps, TransactionError } from './steps.ts'
import type { Transaction } from './transaction.ts'

export const SIZE_LIMITS = 'a key is at most 256 bytes, and a value at most 64 kB'

export function isDataOperation(f: string): boolean {
  return f === 'get' || storeOf(f) === 'keys'
}

export function* runDataOperation(transaction: Transaction, operation: Pick<Operation, 'f' | 'key' | 'value'>): Steps<Result> {
  const { f, key, value } = operation
  if (isTooLarge(key, value)) throw new TransactionError('too-large', SIZE_LIMITS)
  if (f !== 'get' && !isOperand(f, value)) return failure('malformed', describeOperand(f))
  if (f === 'put' || f === 'del') {
    yield* transaction.write([[key, f === 'put' ? String(value) : null]])
    return { outcome: 'ok' }
  }
  const [read] = yield* f === 'get' ? transaction.read([key]) : transaction.readForUpdate([key])
  const before = read?.value ?? null
  const facts = read?.version === undefined ? {} : { facts: { version: read.version } }
  if (f === 'get') return { outcome: 'ok', value: before, ...facts }
  // The groups' own state machine computes the new value, so that an operation means the same inside and outside a transaction.
  const scratch = new KvStore()
  if (before !== null) scratch.insertRows([[key, before]])
  const response = scratch.apply(operation)
  if (response.status === 'ok') yield* transaction.write([[key, scratch.read(key).value]])
  return { ...outcomeOfStore(operation, response), ...facts }
}
