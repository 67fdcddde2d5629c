/** The txn-list-append and txn-rw-register workloads: transactions whose steps read a key, or append to it or overwrite it. */

import { TransactionGenerator } from '../../../models/transaction-generator.ts'
import { isList, type Json, stringifyExact } from '../../../util/exact-json.ts'
import { transactionRounds } from './extra-rounds.ts'
import { anyValue, listOf, request, type Shape, shapeOf, tupleOf } from './request.ts'
import type { Workload } from './types.ts'

/** The shape of a step `[F, KEY, VALUE]`. `readValue` is the shape of the VALUE of a read. */
function stepShape(write: string, readValue: Shape): Shape {
  const name = shapeOf(`"r" or "${write}"`, (f) => f === 'r' || f === write)
  const readStep = tupleOf(name, anyValue, readValue)
  const writeStep = tupleOf(name, anyValue, anyValue)
  return (step) => (isList(step) && step[0] === 'r' ? readStep(step) : writeStep(step))
}

function transactionWorkload(name: string, help: string, write: 'append' | 'w', readValue: Shape): Workload {
  const example = `txn [[${write},1,5],[r,1,null]]`
  const replyFields = { txn: listOf(stepShape(write, readValue)) }
  const isRequestStep = (step: Json): boolean =>
    isList(step) && step.length === 3 && (step[0] === 'r' ? step[2] === null : step[0] === write && step[2] !== null)
  return {
    name,
    help,
    commands: [
      {
        f: 'txn',
        help: `run a transaction: a list of steps [r,KEY,null] and [${write},KEY,VALUE]`,
        args: { steps: 'json' },
        example,
        toOperation({ steps }) {
          if (!isList(steps) || steps.length === 0) return `A transaction is a list of one or more steps. Try: ${example}`
          const bad = steps.find((step) => !isRequestStep(step))
          if (bad === undefined) return { f: 'txn', value: steps }
          return `${stringifyExact(bad)} is not a step. A step is [r,KEY,null] or [${write},KEY,VALUE]. Try: ${example}`
        },
      },
    ],
    probe: { txn: [['r', 0, null]], type: 'txn' },
    keepsClientAfterInfo: true,
    createGenerator(options, random, firstValue) {
      const transactions = new TransactionGenerator(options, random, Math.max(1, firstValue))
      return {
        extraRounds: transactionRounds(options, transactions, write),
        next: () => ({
          f: 'txn',
          value: transactions
            .nextTransaction()
            .map((step) => (step.kind === 'read' ? ['r', step.key, null] : [write, step.key, step.value])),
        }),
      }
    },
    createClient: () => ({
      async invoke({ value }, rpc) {
        const { reply, failure } = await request(rpc, { txn: value, type: 'txn' }, replyFields)
        return failure ?? { type: 'ok', value: reply.txn ?? [] }
      },
    }),
  }
}

export const txnListAppend: Workload = transactionWorkload(
  'txn-list-append',
  'transactions that read lists and append to them',
  'append',
  listOf(anyValue),
)

export const txnRwRegister: Workload = transactionWorkload('txn-rw-register', 'transactions that read and write registers', 'w', anyValue)
