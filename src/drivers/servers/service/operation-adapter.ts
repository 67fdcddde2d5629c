/** Adapts the lab's operations on queues, lists and fenced keys to what a user's client program offers. */
import { describeMalformedFence, parseFence } from '../../../models/fencing-token.ts'
import { formatListElement, type ListStep, listKey } from '../../../models/transactions.ts'
import { FENCE } from '../../../modes/service/client-operations.ts'
import type { Operation } from '../../../protocol/machine.ts'
import type { Outcome } from '../types.ts'
import { JobLedger, type Perform } from './job-ledger.ts'

/** One instance serves all clients of a run, since one client takes the job that another has pushed. */
export class OperationAdapter {
  readonly #offered: readonly string[]
  readonly #queues = new Map<string, JobLedger>()

  constructor(offered: readonly string[]) {
    this.#offered = offered
  }

  async perform(operation: Operation, perform: Perform): Promise<Outcome> {
    const { f, key, options: { fence, ...options } = {} } = operation
    if (f === 'push' || f === 'take' || f === 'done') {
      const ledger = this.#queues.getOrInsertComputed(key, () => new JobLedger())
      return ledger[f](operation, perform)
    }
    const list = Number(/\d+$/.exec(key)?.[0])
    if (this.#offered.includes('txn') && Number.isSafeInteger(list) && key === listKey(list)) {
      if (f === 'get') return readList(operation, list, perform)
      return {
        outcome: 'fail',
        code: 'unsupported',
        why: `the key ${key} is reserved for the lists that the operation "txn" uses; choose another key`,
      }
    }
    if (f === 'get' && !this.#offered.includes(f))
      return {
        outcome: 'fail',
        code: 'unsupported',
        why: 'the client program does not support "get". You can read only the lists that "txn" writes, as in "get list1"',
      }
    if (fence === undefined) return perform(operation)
    // A load attaches a token to each write under a lock, whether or not the service can use it.
    if (!this.#offered.includes(FENCE)) return perform({ ...operation, options })
    const facts = parseFence(fence)
    if (facts === null) return { outcome: 'fail', code: 'malformed', why: describeMalformedFence(fence) }
    return { ...(await perform(operation)), facts: { ...facts } }
  }
}

/** Reads a list with a transaction of one step, and returns it as the text that the lab's own stores keep. The final reads need this. */
async function readList(operation: Operation, list: number, perform: Perform): Promise<Outcome> {
  const outcome = await perform({ ...operation, f: 'txn', data: [['r', list, null]] })
  if (outcome.outcome !== 'ok') return outcome
  const elements = (outcome.data as readonly ListStep[])[0]?.[2] as readonly number[]
  return { outcome: 'ok', value: elements.length === 0 ? null : elements.map(formatListElement).join('') }
}
