/** Logs with committed offsets, and the clients of Maelstrom's kafka workload: a poll commits what it got, and an assign lists the commits. */
import type { HistoryEvent } from '../../../../src/history/event-types.ts'
import type { Random } from '../../../../src/protocol/random.ts'
import type { Answer, Ask, Store } from '../generated-histories.ts'
import { finalWorkers, nodeOf } from './maelstrom-nodes.ts'

export type Entry = readonly [offset: number, message: number]
export type Polled = Readonly<Record<string, readonly Entry[]>>

export const KAFKA_FAULTS = [
  'drops a message',
  'reuses an offset',
  'appends a message twice',
  'gives each node a block of offsets',
  'does not replicate a message',
  'applies a refused send',
  'polls from the next offset',
  'polls from the previous offset',
  'reorders a poll',
  'invents a message',
  'lists the end of the log as committed',
  'forgets commits',
]

const KEYS = ['j', 'k']
const POLL = { f: 'poll', value: [['poll']] }

export class KafkaStore implements Store {
  readonly first: readonly Ask[]
  readonly last: readonly Ask[]
  readonly maxRequests = 10
  readonly #random: Random
  readonly #fault: string | null
  readonly #stride: number
  /** A message without a node has reached all of them. */
  readonly #logs = new Map(KEYS.map((key) => [key, [] as { entry: Entry; node?: string | undefined }[]]))
  readonly #committed: Record<string, number> = {}
  /**
   * A poll that times out records what it was committing, but those of the generator do not. So a commit shows only when the next request
   * of its process proves that the poll was answered. Until then, its node refuses to list offsets.
   */
  readonly #commits = new Map<number, { node: unknown; offsets: Record<string, number> }>()
  /** The position of each process in each of its keys. */
  readonly #positions = new Map<number, Record<string, number>>()
  readonly #assigned = new Set<string>()
  #serial = 0

  constructor(random: Random, fault: string | null) {
    this.#random = random
    this.#fault = fault
    this.#stride = random.between(1, 2)
    this.first = random.chance(0.6) ? [this.#sendRequest('n0')] : []
    this.last = finalWorkers(random).flatMap((worker) => [{ f: 'assign', value: KEYS }, POLL].map((ask) => ({ ...ask, ...worker })))
  }

  ask(client: string): Ask {
    const node = nodeOf(client)
    if (this.#random.chance(0.45)) return this.#sendRequest(node)
    if (this.#assigned.has(client) && this.#random.chance(0.75)) return { ...POLL, node }
    this.#assigned.add(client)
    return { f: 'assign', value: this.#random.pick([KEYS, KEYS, ['k'], ['j']]), node }
  }

  apply(invoke: HistoryEvent): Answer {
    for (const [key, offset] of Object.entries(this.#commits.get(invoke.process)?.offsets ?? {}))
      if (this.#fault !== 'forgets commits') this.#committed[key] = Math.max(this.#committed[key] ?? 0, offset)
    this.#commits.delete(invoke.process)
    if (invoke.f === 'send') return this.#send(invoke)
    return invoke.f === 'poll' ? this.#poll(invoke) : this.#assign(invoke)
  }

  spoil({ f, type, value, final }: HistoryEvent): Answer | undefined {
    const random = this.#random
    if (type !== 'ok') return undefined
    if (f === 'assign') return final ? undefined : { facts: { committed: JSON.stringify({ k: random.between(0, 3) }) } }
    if (f === 'send') {
      const [[, key, [, message]]] = value as [[string, string, Entry]]
      return { value: [['send', key, [random.between(0, 5), message]]] }
    }
    const [[, polled]] = value as [[string, Polled]]
    const log = this.#logs.get('k') ?? []
    if (polled.k === undefined || log.length === 0) return undefined
    const inserted = random.chance(0.5) ? [random.pick(log).entry] : []
    const k = polled.k.toSpliced(random.between(0, polled.k.length), random.between(1 - inserted.length, 1), ...inserted)
    return { value: [['poll', { ...polled, k }]] }
  }

  #strikes(fault: string, probability = 0.5): boolean {
    return this.#fault === fault && this.#random.chance(probability)
  }

  #sendRequest(node: string): Ask {
    return { f: 'send', value: [['send', this.#random.pick(['j', 'k', 'k', 'k']), ++this.#serial]], node }
  }

  #send({ value, node }: HistoryEvent): Answer {
    const [[, key, message]] = value as [[string, string, number]]
    const log = this.#logs.get(key) ?? []
    const block = this.#fault === 'gives each node a block of offsets' && node === 'n0' ? 100 : 0
    const offset = block + this.#stride * Math.max(0, log.length - Number(this.#strikes('reuses an offset')))
    const isDropped = this.#strikes('drops a message')
    log.push({ entry: [offset, message], node: isDropped ? 'none' : this.#strikes('does not replicate a message') ? node : undefined })
    if (this.#strikes('appends a message twice')) log.push({ entry: [offset + this.#stride, message] })
    if (this.#strikes('applies a refused send')) return { type: 'fail', error: 'temporarily-unavailable' }
    return { value: [['send', key, [offset, message]]] }
  }

  #poll({ process, node, final }: HistoryEvent): Answer {
    const positions = this.#positions.get(process) ?? {}
    const polled: Record<string, Entry[]> = {}
    for (const [key, position] of Object.entries(positions)) {
      const shift = Number(this.#strikes('polls from the next offset')) - Number(this.#strikes('polls from the previous offset', 1))
      const held = (this.#logs.get(key) ?? []).filter((stored) => (stored.node ?? node) === node).map(({ entry }) => entry)
      const rest = held.filter(([offset]) => offset >= position + shift).sort(([a], [b]) => a - b)
      const entries = final || this.#random.chance(0.6) ? rest : rest.slice(0, this.#random.between(0, rest.length))
      if (this.#strikes('invents a message', 0.2)) entries.push([50, 99])
      polled[key] = this.#strikes('reorders a poll') ? entries.toReversed() : entries
      if (entries.length === 0) continue
      const highest = Math.max(...entries.map(([offset]) => offset))
      positions[key] = Math.max(position, highest + 1)
      this.#commits.set(process, { node, offsets: { ...this.#commits.get(process)?.offsets, [key]: highest } })
    }
    return { value: [['poll', polled]] }
  }

  #assign({ process, value, node, final }: HistoryEvent): Answer {
    if (!final && [...this.#commits.values()].some((commit) => commit.node === node))
      return { type: 'fail', error: 'temporarily-unavailable' }
    const keys = value as string[]
    const kept = final ? {} : (this.#positions.get(process) ?? {})
    this.#positions.set(process, Object.fromEntries(keys.map((key) => [key, kept[key] ?? 0])))
    if (final) return {}
    const offsetOf = (key: string): number | undefined =>
      this.#fault === 'lists the end of the log as committed' ? this.#logs.get(key)?.at(-1)?.entry[0] : this.#committed[key]
    return { facts: { committed: JSON.stringify(Object.fromEntries(keys.map((key) => [key, offsetOf(key)]))) } }
  }
}
