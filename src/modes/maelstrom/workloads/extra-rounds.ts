/**
 * The requests that `maelstrom test` adds to the random ones. Those rarely overlap at a low rate, and in a short run they may miss a
 * node or a kind of operation, so that a correct node gets no verdict and a wrong one passes.
 */
import type { TransactionGenerator } from '../../../models/transaction-generator.ts'
import type { ExtraRounds, Round, Rounds, WorkloadOperation, WorkloadOptions } from './types.ts'

/** Each race is one chance to overlap inside a node. All take under a second with a quick node. */
const TRANSACTION_RACES = 40
const KAFKA_RACES = 12
/** Enough for the missed reads that the check of replication needs on each of two nodes. */
const RACES_READ_AGAIN = 10

/** Every node gets the operation twice, so that two of its answers can be compared. */
export function repeatedRounds(options: WorkloadOptions, operation: WorkloadOperation): ExtraRounds {
  const round = roundOf(oneWorkerPerNode(options), operation)
  return {
    *beforeRecovery() {
      yield* untilServed(round)
      yield round
    },
  }
}

/**
 * While the final reads would have nothing to find, the nodes get an addition in turn. Otherwise none is sent, because it could carry
 * along a value that a partition had dropped.
 */
export function additionRounds({ nodes }: WorkloadOptions, isEmpty: () => boolean, addition: () => WorkloadOperation): ExtraRounds {
  return {
    *beforeRecovery() {
      for (let turn = 0; isEmpty(); turn++) yield roundOf([turn % nodes.length], addition())
    },
  }
}

/**
 * One node writes a new key, changes it by compare-and-set, and is sent a compare-and-set that it must refuse. Every node reads the key
 * after each change. A follower may refuse all requests, so the nodes take turns until one has served the first compare-and-set.
 */
export function registerRounds(options: WorkloadOptions, newKey: () => string): ExtraRounds {
  const workers = oneWorkerPerNode(options)
  return {
    *beforeRecovery() {
      for (let turn = 0, isServed = false; !isServed; turn++) {
        const key = newKey()
        const writer = [turn % workers.length]
        const reads = roundOf(workers, { f: 'read', key, value: null })
        if (!(yield roundOf(writer, { f: 'write', key, value: 1 }))) continue
        yield reads
        isServed = yield roundOf(writer, { f: 'cas', key, value: [1, 2] })
        yield roundOf(writer, { f: 'cas', key, value: [1, 3] })
        yield reads
      }
    },
  }
}

/**
 * Two clients of one node write the same new keys in opposite orders, and then one reads them: a
 * mixture is a dirty write. After the recovery, every node is asked for such keys.
 */
export function transactionRounds(options: WorkloadOptions, used: TransactionGenerator, write: string): ExtraRounds {
  const { nodes, concurrency, maxTxnLength } = options
  const workers = oneWorkerPerNode(options)
  const reads: WorkloadOperation[] = []
  const writeAll = (keys: readonly number[], value: number): WorkloadOperation => ({
    f: 'txn',
    value: keys.map((key) => [write, key, value]),
  })
  function* beforeRecovery(): Rounds {
    let nextKey = firstUnusedKey(options, used)
    yield* untilServed(roundOf(workers, { f: 'txn', value: [['r', nextKey++, null]] }))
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
  function* afterRecovery(): Rounds {
    for (const read of reads.slice(0, RACES_READ_AGAIN)) yield roundOf(workers, read)
  }
  return { beforeRecovery, ...(nodes.length > 1 && { afterRecovery }) }
}

/**
 * Up to two clients of each node send to a new key at once. Then one client polls the key, which
 * commits it, and lists its offset. After the recovery, every node is asked for these offsets.
 */
export function kafkaRounds(options: WorkloadOptions, used: TransactionGenerator): ExtraRounds {
  const workers = oneWorkerPerNode(options)
  const senders = range(Math.min(options.concurrency, 2 * options.nodes.length))
  const poll = { f: 'poll', value: [['poll']] }
  const keys: string[] = []
  return {
    *beforeRecovery() {
      yield* untilServed(roundOf(workers, poll))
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
    *afterRecovery() {
      for (const key of keys) yield roundOf(workers, { f: 'assign', value: [key] })
    },
  }
}

/** Repeats a round until a node serves it, since the nodes may have no leader just after a fault. */
function* untilServed(round: Round): Rounds {
  let isServed = false
  while (!isServed) isServed = yield round
}

function firstUnusedKey({ keyCount }: WorkloadOptions, used: TransactionGenerator): number {
  return Math.max(keyCount - 1, ...used.keysInUse()) + 1
}

function oneWorkerPerNode({ nodes }: WorkloadOptions): number[] {
  return range(nodes.length)
}

function range(length: number): number[] {
  return Array.from({ length }, (_, index) => index)
}

function roundOf(workers: readonly number[], operation: WorkloadOperation): Round {
  return new Map(workers.map((worker) => [worker, operation]))
}
