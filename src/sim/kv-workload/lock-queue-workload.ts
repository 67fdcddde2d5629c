/** Adds lock and queue requests to the workload of some seeds. It has its own random generator, so that the other seeds run unchanged. */
import type { EndpointId, OperationResult } from '../../protocol/machine.ts'
import { type Random, seededRandom } from '../../protocol/random.ts'
import type { ClientRequest } from '../sim-test.ts'

const SEED_SHARE = 0.4
const REQUEST_SHARE = 0.5
/** The fraction of writes that carry the client's latest fencing token, even if its lease has expired. */
const FENCED_SHARE = 0.3

const LOCKS = ['l1', 'l2'] as const
const QUEUES = ['q1'] as const
const MIX = ['lock', 'lock', 'renew', 'unlock', 'holder', 'push', 'push', 'take', 'take', 'take', 'done', 'done', 'queue'] as const

interface ClientState {
  /** The latest fencing token that this client received for each lock. */
  readonly tokens: Map<string, number>
  receipt: string | null
}

export class LockQueueWorkload {
  readonly #random: Random
  readonly #clients = new Map<EndpointId, ClientState>()
  /** See `KvClientState.sentValues`. */
  readonly #sentValues: ReadonlySet<unknown>
  #jobs = 0

  /** Creates the seed's lock and queue workload, or returns null if the seed or the mode uses only key-value operations. */
  static draw(seed: number, operations: readonly string[], sentValues: ReadonlySet<unknown>): LockQueueWorkload | null {
    const random = seededRandom(`${seed}/beside keys`)
    return operations.includes('lock') && random.chance(SEED_SHARE) ? new LockQueueWorkload(random, sentValues) : null
  }

  private constructor(random: Random, sentValues: ReadonlySet<unknown>) {
    this.#random = random
    this.#sentValues = sentValues
  }

  /** Replaces a key request with a lock or queue request, adds a fencing token to it, or returns it unchanged. */
  next(client: EndpointId, request: ClientRequest): ClientRequest {
    const state = this.#client(client)
    if (this.#random.chance(REQUEST_SHARE)) return this.#draw(state)
    const lock = this.#random.pick(LOCKS)
    const token = state.tokens.get(lock)
    if (request.f === 'get' || token === undefined || !this.#random.chance(FENCED_SHARE)) return request
    return { ...request, options: { fence: `${lock}:${token}` } }
  }

  onResult(client: EndpointId, { outcome, facts = {} }: OperationResult, sent: ClientRequest): void {
    if (outcome !== 'ok') return
    if (sent.f === 'lock') this.#client(client).tokens.set(sent.key, Number(facts.token))
    if (sent.f === 'take' && facts.receipt !== undefined) this.#client(client).receipt = String(facts.receipt)
  }

  /** Returns the requests that reveal the final state of every lock and queue. */
  finalRequests(): readonly ClientRequest[] {
    const lock: ClientRequest = { f: 'lock', key: 'last', value: '1s' }
    const jobs = QUEUES.flatMap((key): ClientRequest[] => [this.#push(key), { f: 'queue', key, value: null }])
    return [lock, ...jobs, ...LOCKS.map((key): ClientRequest => ({ f: 'holder', key, value: null }))]
  }

  #draw(state: ClientState): ClientRequest {
    const f = this.#random.pick(MIX)
    const queue = this.#random.pick(QUEUES)
    const lock = this.#random.pick(LOCKS)
    switch (f) {
      case 'lock':
      case 'renew':
        return { f, key: lock, value: `${this.#random.between(50, 2_000)}ms` }
      case 'unlock':
      case 'holder':
        return { f, key: lock, value: null }
      case 'take':
        return { f, key: queue, value: `${this.#random.between(20, 1_000)}ms` }
      case 'done': {
        const { receipt } = state
        state.receipt = null
        return receipt === null ? this.#push(queue) : { f, key: queue, value: receipt }
      }
      case 'push':
        return this.#push(queue)
      case 'queue':
        return { f, key: queue, value: null }
    }
  }

  #push(key: string): ClientRequest {
    let value: string
    do value = `job ${++this.#jobs}`
    while (this.#sentValues.has(value))
    return { f: 'push', key, value }
  }

  #client(id: EndpointId): ClientState {
    return this.#clients.getOrInsertComputed(id, () => ({ tokens: new Map(), receipt: null }))
  }
}
