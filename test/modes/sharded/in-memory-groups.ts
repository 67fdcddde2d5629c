/** Groups without Raft around them: orders and writes go straight to their stores. */

import { CompositeStore } from '../../../src/models/composite-store.ts'
import type { KvStore } from '../../../src/models/kv-store.ts'
import type { ShardOwner, StoreCommand, StoreResponse } from '../../../src/models/state-machine.ts'
import { type ShardCommand, ShardStateMachine } from '../../../src/modes/sharded/group/shard-state-machine.ts'
import type { Shard } from '../../../src/modes/sharded/shard-map/placement.ts'

/** Two neighbours under placement=range. */
export const LOW: Shard = { id: 'p0', from: '', to: 'm' }
export const HIGH: Shard = { id: 'p1', from: 'm', to: null }

export class Group {
  readonly stores: CompositeStore

  constructor(makeOwner: (keys: KvStore) => ShardOwner = (keys) => new ShardStateMachine(keys, 'range', 'none')) {
    this.stores = new CompositeStore('none', makeOwner)
  }

  apply(change: Pick<StoreCommand, 'f' | 'key' | 'value' | 'op'>): StoreResponse {
    return this.stores.apply({ client: change.op?.split('.')[0] ?? 'v0', session: 1, atMs: 0, ...change }, null)
  }

  order(f: string, order: ShardCommand): StoreResponse {
    return this.apply({ f: `part-${f}`, key: order.id, value: JSON.stringify(order) })
  }

  get(key: string): StoreResponse {
    return this.stores.read('keys', key, 0)
  }

  /** The orders that give a frozen part of this group to another one, piece by piece. */
  pieces(order: ShardCommand): readonly ShardCommand[] {
    const pieces: ShardCommand[] = []
    for (let at = 0, length = 1; at < length; at += pieces.at(-1)?.text?.length ?? length) {
      const piece = JSON.parse(this.order('take', { ...order, at }).value ?? '') as { readonly text: string; readonly length: number }
      length = piece.length
      pieces.push({ ...order, at, ...piece })
    }
    return pieces
  }

  /** All steps of a move. Returns the orders that gave the part. */
  move(part: Shard, to: Group, version: number): readonly ShardCommand[] {
    const order = { ...part, version }
    this.order('freeze', order)
    const pieces = this.pieces(order)
    for (const piece of pieces) to.order('give', piece)
    this.order('drop', order)
    return pieces
  }
}
