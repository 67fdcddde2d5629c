/** Performs the lab's key-value operations on one Redis server. */
import { classifyError, unconfirmedWrite } from '../../../modes/redis/errors.ts'
import type { RedisOptions } from '../../../modes/redis/settings.ts'
import { outcomeOfStore } from '../../../modes/shared/client/store-outcome.ts'
import { AssertionFailed } from '../../../protocol/assert.ts'
import { PROBE_KEY } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId, Operation } from '../../../protocol/machine.ts'
import type { Outcome, Session } from '../types.ts'
import type { Argument, RedisConnection } from './connection.ts'
import { ADD_SCRIPT, APPEND_SCRIPT, CAS_SCRIPT, encodeOptional, PROBE_SCRIPT } from './scripts.ts'

type Request = Pick<Operation, 'f' | 'key' | 'value'>
type RedisCommand = [string, ...Argument[]]
type WaitOptions = Pick<RedisOptions, 'waitReplicas' | 'waitTimeoutMs'>

export class RedisSession implements Session {
  readonly #node: EndpointId
  readonly #connection: RedisConnection
  readonly #options: () => WaitOptions

  constructor(node: EndpointId, connection: RedisConnection, options: () => WaitOptions) {
    this.#node = node
    this.#connection = connection
    this.#options = options
  }

  get isClosed(): boolean {
    return this.#connection.isClosed
  }

  async perform(request: Request): Promise<Outcome> {
    return this.#send(request, commandOf(request))
  }

  /** Tests whether the server takes a write. */
  probe(): Promise<Outcome> {
    return this.#send({ f: 'del', key: PROBE_KEY, value: null }, ['EVAL', PROBE_SCRIPT, 1, PROBE_KEY])
  }

  async #send(request: Request, command: RedisCommand): Promise<Outcome> {
    const isRead = request.f === 'get'
    let outcome: Outcome
    try {
      const reply = await this.#connection.call(...command)
      const [status, value] = command[0] === 'EVAL' ? (reply as [string, string | null]) : ['ok', isRead ? (reply as string | null) : null]
      outcome = outcomeOfStore(request, { status, value })
    } catch (error) {
      const { message } = error as Error
      outcome = { ...classifyError(this.#node, message, isRead), errorText: message }
    }
    if (outcome.outcome === 'ok' && !isRead) outcome = (await this.#awaitReplicas()) ?? outcome
    return { ...outcome, node: this.#node }
  }

  close(): void {
    this.#connection.close()
  }

  /** Returns null if enough replicas confirm the last write. That write has happened, so no error of WAIT can make it a `fail`. */
  async #awaitReplicas(): Promise<Outcome | null> {
    const { waitReplicas, waitTimeoutMs } = this.#options()
    if (waitReplicas === 0) return null
    const confirmed = await this.#connection.call('WAIT', waitReplicas, waitTimeoutMs).then(Number, () => 0)
    return confirmed >= waitReplicas ? null : unconfirmedWrite(this.#node, confirmed, waitReplicas)
  }
}

function commandOf({ f, key, value }: Request): RedisCommand {
  switch (f) {
    case 'get':
      return ['GET', key]
    case 'put':
      return ['SET', key, String(value)]
    case 'del':
      return ['DEL', key]
    case 'cas':
      return ['EVAL', CAS_SCRIPT, 1, key, ...(value as readonly [string | null, string | null]).map(encodeOptional)]
    case 'append':
      return ['EVAL', APPEND_SCRIPT, 1, key, String(value)]
    case 'add':
      return ['EVAL', ADD_SCRIPT, 1, key, String(value)]
    default:
      throw new AssertionFailed(`Redis mode does not support the operation ${f}`)
  }
}
