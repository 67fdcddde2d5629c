/**
 * Performs the lock operations of `models/lock-store.ts` on etcd. A lock is two keys. One names the holder and is attached to a lease, so
 * etcd deletes it when the lease expires. The other is written at each grant, and its version is the fencing token.
 */
import type { Fence } from '../../../models/fencing-token.ts'
import { durationMsOf } from '../../../models/operations.ts'
import type { EndpointId, Operation } from '../../../protocol/machine.ts'
import type { Outcome } from '../types.ts'
import { type Call, decode, encode, entryAt, hasRevision, type KeyValue, type TxnReply } from './kv-messages.ts'

// No key that a user can type begins with NUL, so neither a write nor a watch meets these keys.
const holderKey = (lock: string): string => `\0holder/${lock}`
const tokenKey = (lock: string): string => `\0token/${lock}`

interface LockState {
  readonly holder: EndpointId | null
  /** The newest token; 0 if there was none. */
  readonly token: number
  readonly holderEntry: KeyValue | undefined
}

export function isNewestToken({ lock, token }: Fence): object {
  return { key: encode(tokenKey(lock)), result: 'EQUAL', target: 'VERSION', version: String(token) }
}

/** Returns the step of a transaction that reads the entry for `tokenOf`. */
export function readToken(lock: string): object {
  return { request_range: { key: encode(tokenKey(lock)) } }
}

export function tokenOf(entry: KeyValue | undefined): number {
  return Number(entry?.version ?? 0)
}

export async function readLock(call: Call, lock: string): Promise<LockState> {
  return stateOf(await call<TxnReply>('kv/txn', { success: readSteps(lock) }))
}

export class EtcdLockOperation {
  /** Whether a transaction that may change the lock has been sent and not refused. Until then, any error is a certain failure. */
  mayHaveEffect = false
  readonly #call: Call
  readonly #client: EndpointId
  readonly #operation: Operation
  #lease: string | null = null

  constructor(call: Call, client: EndpointId, operation: Operation) {
    this.#call = call
    this.#client = client
    this.#operation = operation
  }

  /** Reads the lock, and changes it if it is still the same. Only a comparison that etcd answered as false is tried again. */
  async perform(): Promise<Outcome> {
    const { f, key } = this.#operation
    for (let state = await readLock(this.#call, key); ;) {
      const { holder, token, holderEntry } = state
      const facts = { token, ...(holder !== null && { holder }) }
      if (f === 'holder') return { outcome: 'ok', value: holder === null ? 'none' : `${holder}, ${await this.#describe(state)}`, facts }
      if (holder !== this.#client && (holder !== null || f !== 'lock')) {
        const why = holder === null ? 'nobody holds the lock' : `${holder} holds the lock with ${await this.#describe(state)}`
        return { outcome: 'fail', code: f === 'lock' ? 'held' : 'not-held', why, facts }
      }
      const compare = [hasRevision(holderKey(key), holderEntry?.mod_revision), isNewestToken({ lock: key, token })]
      const success = await this.#changes()
      this.mayHaveEffect = true
      const reply = await this.#call<TxnReply>('kv/txn', { compare, success, failure: readSteps(key) })
      if (reply.succeeded === true) {
        const held = f === 'lock' ? token + 1 : token
        return { outcome: 'ok', ...(f !== 'unlock' && { value: `token ${held}` }), facts: { token: held, holder: this.#client } }
      }
      state = stateOf(reply)
      this.mayHaveEffect = false
    }
  }

  /** etcd cannot change the length of a lease, so `renew` moves the key to a new one. The old lease expires without keys. */
  async #changes(): Promise<readonly object[]> {
    const { f, key, value } = this.#operation
    if (f === 'unlock') return [{ request_delete_range: { key: encode(holderKey(key)) } }]
    this.#lease ??= (await this.#call<{ ID: string }>('lease/grant', { TTL: String(Math.ceil(durationMsOf(value) / 1_000)) })).ID
    const hold = { request_put: { key: encode(holderKey(key)), value: encode(this.#client), lease: this.#lease } }
    return f === 'renew' ? [hold] : [hold, { request_put: { key: encode(tokenKey(key)) } }]
  }

  /** etcd rounds the rest of a lease down to whole seconds, and answers -1 if the lease has just expired. */
  async #describe({ token, holderEntry }: LockState): Promise<string> {
    const { TTL = '0' } = await this.#call<{ TTL?: string }>('lease/timetolive', { ID: holderEntry?.lease })
    return `token ${token}, for ${Number(TTL) > 0 ? `${TTL}s` : 'under 1s'} more`
  }
}

function readSteps(lock: string): readonly object[] {
  return [{ request_range: { key: encode(holderKey(lock)) } }, readToken(lock)]
}

function stateOf(reply: TxnReply): LockState {
  const holderEntry = entryAt(reply, 0)
  return { holder: holderEntry === undefined ? null : decode(holderEntry.value), token: tokenOf(entryAt(reply, 1)), holderEntry }
}
