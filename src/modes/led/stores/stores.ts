/** All stores of a Raft cluster as one: each operation goes to the store that has it, and a snapshot holds them all. */
import { assert } from '../../../machine/assert.ts'
import type { Change, KeyOwner, StateMachine, StoreAnswer } from '../state-machine.ts'
import { type Fence, whyFenced } from './fence.ts'
import { Keys } from './keys.ts'
import { Locks } from './locks.ts'
import { type StoreName, storeOf } from './operations.ts'
import type { Section } from './parts.ts'
import { Queues } from './queues.ts'

/** The keys are those of the group that it speaks for. */
export type MakeOwner = (keys: Keys) => KeyOwner

export class Stores {
  readonly #locks: Locks
  /** Null where every node has every key. */
  readonly #owner: KeyOwner | null
  /** The names stand in snapshots. */
  readonly #all: Readonly<Partial<Record<StoreName, StateMachine>>>
  readonly #bug: string

  constructor(bug: string, makeOwner: MakeOwner | null = null) {
    const keys = new Keys()
    this.#bug = bug
    this.#locks = new Locks(bug)
    this.#owner = makeOwner?.(keys) ?? null
    this.#all = { keys, locks: this.#locks, queues: new Queues(bug), ...(this.#owner !== null && { parts: this.#owner }) }
  }

  apply(change: Change, fence: Fence | null): StoreAnswer {
    const name = storeOf(change.f)
    assert(name !== null, () => `no store has the operation ${change.f}`)
    const why = fence === null ? null : whyFenced(fence, this.#locks.newest(fence.lock))
    const facts = fence === null ? null : { facts: { lock: fence.lock, token: fence.token } }
    if (why !== null && this.#bug !== 'no-fence') return { status: 'old-token', value: null, why, ...facts }
    const instead = name === 'keys' ? (this.#owner?.instead(change) ?? null) : null
    if (instead !== null) return instead
    const own = this.#store(name).apply(change)
    const answer = facts === null ? own : { ...own, ...facts }
    if (name === 'keys') this.#owner?.ran(change, answer)
    return answer
  }

  read(store: StoreName, key: string, atMs: number): StoreAnswer {
    const instead = store === 'keys' ? (this.#owner?.lacks(key) ?? null) : null
    return instead ?? this.#store(store).read(key, atMs)
  }

  #store(name: StoreName): StateMachine {
    const store = this.#all[name]
    assert(store !== undefined, () => `there is no store ${name} here`)
    return store
  }

  snapshot(): readonly Section[] {
    return Object.entries(this.#all).map(([name, store]) => ({ name, rows: store.snapshot() }))
  }

  /** A store that the snapshot does not know is empty afterwards. */
  restore(sections: Iterable<Section>): void {
    const stores = new Map<string, StateMachine>(Object.entries(this.#all))
    for (const store of stores.values()) store.restore([])
    for (const { name, rows } of sections) {
      const store = stores.get(name)
      assert(store !== undefined, `a snapshot holds a store ${name}, which this version does not have`)
      store.restore(rows)
    }
  }
}
