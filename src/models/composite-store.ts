/** Combines the key-value, lock, queue and shard state machines: routes each operation to one of them, and snapshots them together. */
import { assert } from '../protocol/assert.ts'
import { type Fence, fenceRejection } from './fencing-token.ts'
import { KvStore } from './kv-store.ts'
import { LockStore } from './lock-store.ts'
import { type StoreName, storeOf } from './operations.ts'
import { QueueStore } from './queue-store.ts'
import type { SnapshotSection } from './snapshot-encoding.ts'
import type { ShardOwner, StateMachine, StoreCommand, StoreResponse } from './state-machine.ts'

export type ShardOwnerFactory = (keys: KvStore) => ShardOwner

export class CompositeStore {
  readonly #locks: LockStore
  /** The state machine that tracks shard ownership, or null in modes without sharding. */
  readonly #owner: ShardOwner | null
  /** The state machines by name. The names are part of the snapshot format. */
  readonly #byName: Readonly<Partial<Record<StoreName, StateMachine>>>
  readonly #bug: string

  constructor(bug: string, createOwner: ShardOwnerFactory | null = null) {
    const keys = new KvStore()
    this.#bug = bug
    this.#locks = new LockStore(bug)
    this.#owner = createOwner?.(keys) ?? null
    this.#byName = { keys, locks: this.#locks, queues: new QueueStore(bug), ...(this.#owner !== null && { parts: this.#owner }) }
  }

  apply(command: StoreCommand, fence: Fence | null): StoreResponse {
    const name = storeOf(command.f)
    assert(name !== null, () => `no store has the operation ${command.f}`)
    const why = fence === null ? null : fenceRejection(fence, this.#locks.newestToken(fence.lock))
    const facts = fence === null ? null : { facts: { lock: fence.lock, token: fence.token } }
    if (why !== null && this.#bug !== 'no-fence') return { status: 'old-token', value: null, why, ...facts }
    const intercepted = name === 'keys' ? (this.#owner?.intercept(command) ?? null) : null
    if (intercepted !== null) return intercepted
    const result = this.#store(name).apply(command)
    const response = facts === null ? result : { ...result, ...facts }
    if (name === 'keys') this.#owner?.recordApplied(command, response)
    return response
  }

  read(store: StoreName, key: string, atMs: number): StoreResponse {
    const intercepted = store === 'keys' ? (this.#owner?.interceptRead(key) ?? null) : null
    return intercepted ?? this.#store(store).read(key, atMs)
  }

  #store(name: StoreName): StateMachine {
    const store = this.#byName[name]
    assert(store !== undefined, () => `there is no store ${name} here`)
    return store
  }

  snapshot(): readonly SnapshotSection[] {
    return Object.entries(this.#byName).map(([name, store]) => ({ name, rows: store.snapshot() }))
  }

  /** Restores each state machine from its section of the snapshot. One that has no section is left empty. */
  restore(sections: Iterable<SnapshotSection>): void {
    const stores = new Map<string, StateMachine>(Object.entries(this.#byName))
    for (const store of stores.values()) store.restore([])
    for (const { name, rows } of sections) {
      const store = stores.get(name)
      assert(store !== undefined, `a snapshot holds a store ${name}, which this version does not have`)
      store.restore(rows)
    }
  }
}
