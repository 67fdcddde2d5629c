/** The lin-kv workload: reads, writes and compare-and-sets on keys that must each behave as one linearizable register. */
import type { Random } from '../../../protocol/random.ts'
import type { Json } from '../../../util/exact-json.ts'
import { registerRounds } from './extra-rounds.ts'
import { anyValue, request } from './request.ts'
import type { Generator, Workload, WorkloadOperation, WorkloadOptions } from './types.ts'

const MAX_VALUE = 4
/**
 * Each `info` completion leaves an operation open for ever, which can double the checker's search. Maelstrom therefore retires a key when
 * more than this number of processes would have used it.
 */
const MAX_PROCESSES_PER_KEY = 20
/** A group of over 10 nodes exceeds MAX_PROCESSES_PER_KEY from the start. It keeps a key for this number of `info` completions. */
const MIN_INFOS_PER_KEY = 2

/** The history holds keys as text. Nodes get an integer where the text is one, because typed nodes accept nothing else. */
function wireKey(key: string): Json {
  return Number.isSafeInteger(Number(key)) && String(Number(key)) === key ? Number(key) : key
}

interface WorkerGroup {
  readonly size: number
  key: number
  infos: number
}

/**
 * Workers form groups of 2N, each on one key: the first N read, and the others write or compare-and-set. If the concurrency is no multiple
 * of 2N, every worker of the last, smaller group does all three, so that each node still gets both reads and writes.
 */
function createGenerator(options: WorkloadOptions, random: Random, firstKey: number): Generator {
  const { nodes, concurrency } = options
  const fullSize = 2 * nodes.length
  const groups = new Map<number, WorkerGroup>()
  let nextKey = firstKey
  const groupOf = (worker: number): WorkerGroup => {
    const index = Math.floor(worker / fullSize)
    return groups.getOrInsertComputed(index, () => ({ size: Math.min(fullSize, concurrency - index * fullSize), key: nextKey++, infos: 0 }))
  }
  const value = (): number => random.between(0, MAX_VALUE)
  return {
    extraRounds: registerRounds(options, () => String(nextKey++)),
    next(worker) {
      const group = groupOf(worker)
      const key = String(group.key)
      const reads = group.size === fullSize ? worker % fullSize < nodes.length : random.chance(1 / 2)
      if (reads) return { f: 'read', key, value: null }
      return random.chance(1 / 3) ? { f: 'write', key, value: value() } : { f: 'cas', key, value: [value(), value()] }
    },
    onCompletion(worker, { key }, { type }) {
      const group = groupOf(worker)
      if (type !== 'info' || key !== String(group.key)) return
      group.infos += 1
      if (group.infos <= Math.max(MAX_PROCESSES_PER_KEY - group.size, MIN_INFOS_PER_KEY)) return
      group.key = nextKey++
      group.infos = 0
    },
  }
}

const onKey = (f: string, key: Json | undefined, value: Json): WorkloadOperation => ({ f, key: String(key), value })

export const linKv: Workload = {
  name: 'lin-kv',
  help: 'a key-value store that must be linearizable',
  commands: [
    {
      f: 'read',
      help: 'read a key',
      args: { key: 'text' },
      example: 'read 0',
      readOnly: true,
      toOperation: ({ key }) => onKey('read', key, null),
    },
    {
      f: 'write',
      help: 'write a value to a key',
      args: { key: 'text', value: 'json' },
      example: 'write 0 3',
      toOperation: ({ key, value = null }) => onKey('write', key, value),
    },
    {
      f: 'cas',
      help: 'change a key only if it has the expected value',
      args: { key: 'text', from: 'json', to: 'json' },
      example: 'cas 0 3 4',
      toOperation: ({ key, from = null, to = null }) => onKey('cas', key, [from, to]),
    },
  ],
  probe: { key: 0, type: 'read' },
  keepsClientAfterInfo: true,
  timeoutMs: ({ latencyMs }) => Math.max(1000, 10 * latencyMs),
  defaultConcurrency: (nodes) => 2 * nodes,
  createGenerator,
  createClient: () => ({
    async invoke({ f, key: keyText = '', value }, rpc) {
      const key = wireKey(keyText)
      if (f === 'read') {
        const { reply, failure } = await request(rpc, { key, type: 'read' }, { value: anyValue }, 'always-fail')
        return failure ?? { type: 'ok', value: reply.value ?? null }
      }
      const body = f === 'cas' && Array.isArray(value) ? { key, from: value[0], to: value[1], type: 'cas' } : { key, value, type: 'write' }
      return (await request(rpc, body, {})).failure ?? { type: 'ok' }
    },
  }),
}
