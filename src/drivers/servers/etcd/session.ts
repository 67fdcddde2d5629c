/** Performs the lab's operations on one etcd member: those on keys itself, and the others through `locks.ts` and `watch.ts`. */

import { describeMalformedFence, type Fence, fenceRejection, parseFence } from '../../../models/fencing-token.ts'
import { KvStore } from '../../../models/kv-store.ts'
import { durationMsOf, storeOf } from '../../../models/operations.ts'
import { WATCH } from '../../../models/watches.ts'
import { classifyEtcdError } from '../../../modes/etcd/error-table.ts'
import { outcomeOfStore } from '../../../modes/shared/client/store-outcome.ts'
import type { EndpointId, Operation, ResultFacts } from '../../../protocol/machine.ts'
import type { Settings } from '../../../protocol/mode.ts'
import { messageOf } from '../../../util/error-message.ts'
import { quotation } from '../../../util/quotation.ts'
import type { ClientContext, Outcome, Session } from '../types.ts'
import { EtcdError, Gateway } from './gateway.ts'
import {
  type Call,
  type DeleteReply,
  decode,
  encode,
  entryAt,
  type HeaderReply,
  hasRevision,
  type KeyValue,
  type RangeReply,
  type TxnReply,
} from './kv-messages.ts'
import { EtcdLockOperation, isNewestToken, readToken, tokenOf } from './locks.ts'
import { EtcdWatch } from './watch.ts'

/** The share of an operation's remaining time that a watch may spend waiting for events. */
const WATCH_WAIT_SHARE = 0.8

export interface SessionOptions {
  readonly node: EndpointId
  /** The client's watches by prefix. All its sessions share them, so that a watch can resume on another member. */
  readonly watches: Map<string, EtcdWatch>
  /** Returns the current authentication token. */
  token(): string | null
  settings(): Settings
}

/** A write either ends the operation, or finds that its condition on the key is false. */
type WriteResult = Outcome | { readonly found: KeyValue | undefined }

export class EtcdSession implements Session {
  readonly #gateway: Pick<Gateway, 'call' | 'close' | 'isClosed'>
  readonly #options: SessionOptions
  readonly #call: Call = (path, body) => this.#gateway.call(path, body, { token: this.#options.token(), requireLeader: true })

  constructor(gateway: Pick<Gateway, 'call' | 'close' | 'isClosed'>, options: SessionOptions) {
    this.#gateway = gateway
    this.#options = options
  }

  get isClosed(): boolean {
    return this.#gateway.isClosed
  }

  close(): void {
    this.#gateway.close()
    for (const watch of this.#options.watches.values()) watch.disconnect(this.#options.node)
  }

  async perform(operation: Operation, client: ClientContext): Promise<Outcome> {
    try {
      if (operation.f === WATCH) return await this.#watch(operation, client)
      return await (storeOf(operation.f) === 'locks' ? this.#performOnLock(operation, client) : this.#performOnKey(operation))
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error
      if (['get', WATCH].includes(operation.f)) return failedRead(error)
      return { ...classifyEtcdError(error.message), why: quotation(error.message), errorText: error.message }
    }
  }

  async #watch({ key, value }: Operation, client: ClientContext): Promise<Outcome> {
    const { node, watches, token, settings } = this.#options
    const watch = watches.getOrInsertComputed(key, () => new EtcdWatch(key))
    const { signal } = client
    const open = async (): Promise<Gateway> => Gateway.open(await client.addressOf(node, 'client'), signal)
    const waitMs = Math.min(durationMsOf(value), WATCH_WAIT_SHARE * client.timeoutMs)
    const resumesAtRevision = settings()['watch-resume'] !== 'now'
    return watch.poll({ node, call: this.#call, token: token(), open }, { waitMs, resumesAtRevision, signal })
  }

  async #performOnLock(operation: Operation, { id }: ClientContext): Promise<Outcome> {
    const attempt = new EtcdLockOperation(this.#call, id, operation)
    return attempt.perform().catch((error: unknown) => (attempt.mayHaveEffect ? Promise.reject(error) : failedRead(error)))
  }

  async #performOnKey(operation: Operation): Promise<Outcome> {
    const { f, key, value, options } = operation
    if (f === 'get') {
      const isSerializable = (options?.reads ?? this.#options.settings().reads) === 'serializable'
      return { outcome: 'ok', value: valueIn(await this.#read(key, isSerializable)) }
    }
    const fence = parseFence(options?.fence)
    if (fence === null && options?.fence !== undefined)
      return { outcome: 'fail', code: 'malformed', why: describeMalformedFence(options.fence) }
    if (f === 'add' || f === 'append') return this.#readModifyWrite(operation, fence)
    if (f === 'put' && fence === null)
      return written(await this.#call<HeaderReply>('kv/put', { key: encode(key), value: encode(String(value)) }), null)
    if (f === 'del' && fence === null) {
      const reply = await this.#call<DeleteReply>('kv/deleterange', { key: encode(key) })
      return written(reply, null, reply)
    }
    const [old, next] = (f === 'cas' ? value : [undefined, value]) as readonly [string | null | undefined, string | null]
    const result = await this.#writeIf(key, old === undefined ? [] : [hasValue(key, old)], next, fence)
    return 'found' in result ? outcomeOfStore(operation, { status: 'conflict', value: valueIn(result.found) }) : result
  }

  /**
   * Performs `add` or `append`, which etcd lacks: reads the key, and writes the new value if the key's revision is unchanged. Only a
   * comparison that etcd answered as false is tried again, since that transaction wrote nothing. Closing the session ends the loop.
   */
  async #readModifyWrite({ f, key, value }: Operation, fence: Fence | null): Promise<Outcome> {
    let entry: KeyValue | undefined
    try {
      entry = await this.#read(key, false)
    } catch (error) {
      return failedRead(error)
    }
    for (;;) {
      const model = new KvStore()
      if (entry !== undefined) model.insertRows([[key, decode(entry.value)]])
      const response = model.apply({ f, key, value })
      if (response.status !== 'ok') return outcomeOfStore({ f, value }, response)
      const result = await this.#writeIf(key, [hasRevision(key, entry?.mod_revision)], response.value, fence)
      if (!('found' in result)) return result.outcome === 'ok' ? { ...result, value: response.value } : result
      entry = result.found
    }
  }

  async #read(key: string, serializable: boolean): Promise<KeyValue | undefined> {
    // A serializable read needs no leader, so it must not ask for one.
    const options = { token: this.#options.token(), requireLeader: !serializable }
    return (await this.#gateway.call<RangeReply>('kv/range', { key: encode(key), serializable }, options)).kvs?.[0]
  }

  /** Writes `next`, or deletes the key if `next` is null, provided that the conditions hold and that the fence has the newest token. */
  async #writeIf(plainKey: string, conditions: readonly object[], next: string | null, fence: Fence | null): Promise<WriteResult> {
    const key = encode(plainKey)
    const reply = await this.#call<TxnReply>('kv/txn', {
      compare: [...conditions, ...(fence === null ? [] : [isNewestToken(fence)])],
      success: [next === null ? { request_delete_range: { key } } : { request_put: { key, value: encode(next) } }],
      failure: [{ request_range: { key } }, ...(fence === null ? [] : [readToken(fence.lock)])],
    })
    if (reply.succeeded === true) return written(reply, fence, reply.responses?.[0]?.response_delete_range)
    // The gateway omits `succeeded: false`. The result of the failure branch is the proof that the comparison failed.
    const why = fence === null ? null : fenceRejection(fence, tokenOf(entryAt(reply, 1)))
    return why === null ? { found: entryAt(reply, 0) } : { outcome: 'fail', code: 'old-token', why, facts: { ...fence } }
  }
}

/** Returns the outcome of a write, with the revision that the checker of watches needs. Deleting an absent key makes no revision: 0. */
function written({ header }: HeaderReply, fence: Fence | null, deletion?: DeleteReply): Outcome {
  const revision = deletion !== undefined && deletion.deleted === undefined ? '0' : header?.revision
  const facts: ResultFacts = { ...fence, ...(revision !== undefined && { revision: Number(revision) }) }
  return { outcome: 'ok', ...(Object.keys(facts).length > 0 && { facts }) }
}

/** A read changes nothing, so it is a `fail` whatever the error is. */
function failedRead(error: unknown): Outcome {
  const why = messageOf(error)
  return { outcome: 'fail', code: classifyEtcdError(why).code, why: quotation(why), errorText: why }
}

/** A comparison of values is always false for an absent key, so absence is tested by the revision. */
function hasValue(key: string, value: string | null): object {
  return value === null ? hasRevision(key) : { key: encode(key), result: 'EQUAL', target: 'VALUE', value: encode(value) }
}

function valueIn(entry: KeyValue | undefined): string | null {
  return entry === undefined ? null : decode(entry.value)
}
