/**
 * The requests that `--strict` adds to the transaction and kafka workloads. Random requests rarely
 * overlap at a low rate, and rarely read a key again that only one node has changed.
 */
import type { TransactionGenerator } from '../../../models/transaction-generator.ts'
import type { Round, StrictRounds, WorkloadOperation, WorkloadOptions } from './types.ts'

/** Each race is one chance to overlap inside a node. All take under a second with a quick node. */
const TRANSACTION_RACES = 40
const KAFKA_RACES = 12
/** Enough for the missed reads that the check of replication needs on each of two nodes. */
const RACES_READ_AGAIN = 10

/**
 * Two clients of one node write the same new keys in opposite orders, and then one reads them: a
 * mixture is a dirty write. After the recovery, every node is asked for such keys.
 */
export function transactionRounds(options: WorkloadOptions, used: TransactionGenerator, write: string): StrictRounds {
  const { nodes, concurrency, maxTxnLength } = options
  const workers = oneWorkerPerNode(options)
  const reads: WorkloadOperation[] = []
  const writeAll = (keys: readonly number[], value: number): WorkloadOperation => ({
    f: 'txn',
    value: keys.map((key) => [write, key, value]),
  })
  function* beforeRecovery(): Iterable<Round> {
    let nextKey = firstUnusedKey(options, used)
    for (let race = 0; race < TRANSACTION_RACES; race++) {
      const keys = Array.from({ length: maxTxnLength }, () => nextKey++)
      const read = { f: 'txn', value: keys.map((key) => ['r', key, null]) }
      reads.push(read)
      const worker = race % workers.length
      const rival = worker + nodes.length
      const writes = new Map([[worker, writeAll(keys, 1)]])
      if (rival < concurrency) writes.set(rival, writeAll(keys.toReversed(), 2))
      yield writes
      yield roundOf([worker], read)
    }
  }
  function* afterRecovery(): Iterable<Round> {
    for (const read of reads.slice(0, RACES_READ_AGAIN)) yield roundOf(workers, read)
  }
  return { beforeRecovery, ...(nodes.length > 1 && { afterRecovery }) }
}

/**
 * Up to two clients of each node send to a new key at once. Then one client polls the key, which
 * commits it, and lists its offset. After the recovery, every node is asked for these offsets.
 */
export function kafkaRounds(options: WorkloadOptions, used: TransactionGenerator): StrictRounds {
  const workers = oneWorkerPerNode(options)
  const senders = range(Math.min(options.concurrency, 2 * options.nodes.length))
  const poll = { f: 'poll', value: [['poll']] }
  const keys: string[] = []
  return {
    *beforeRecovery() {
      const firstKey = firstUnusedKey(options, used)
      for (let race = 0; race < KAFKA_RACES; race++) {
        const key = String(firstKey + race)
        keys.push(key)
        yield new Map(senders.map((worker) => [worker, { f: 'send', value: [['send', key, worker + 1]] }]))
        const assign = { f: 'assign', value: [key] }
        // A poll may return one message only, and many nodes list offset 0 for a key without commits.
        for (const operation of [assign, poll, poll, assign]) yield roundOf([race % workers.length], operation)
      }
    },
    afterRecovery: () => keys.map((key) => roundOf(workers, { f: 'assign', value: [key] })),
  }
}

function firstUnusedKey({ keyCount }: WorkloadOptions, used: TransactionGenerator): number {
  return Math.max(keyCount - 1, ...used.keysInUse()) + 1
}

function oneWorkerPerNode({ nodes, concurrency }: WorkloadOptions): number[] {
  return range(Math.min(nodes.length, concurrency))
}

function range(length: number): number[] {
  return Array.from({ length }, (_, index) => index)
}

function roundOf(workers: readonly number[], operation: WorkloadOperation): Round {
  return new Map(workers.map((worker) => [worker, operation]))
}
