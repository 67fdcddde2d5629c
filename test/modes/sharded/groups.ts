/** Groups without Raft around them: orders and writes go straight to their stores. */
import type { Change, KeyOwner, StoreAnswer } from '../../../src/modes/led/state-machine.ts'
import type { Keys } from '../../../src/modes/led/stores/keys.ts'
import { Stores } from '../../../src/modes/led/stores/stores.ts'
import { type Order, OwnedParts } from '../../../src/modes/sharded/owned-parts.ts'
import type { Part } from '../../../src/modes/sharded/placement.ts'

/** Two neighbours under placement=range. */
export const LOW: Part = { id: 'p0', from: '', to: 'm' }
export const HIGH: Part = { id: 'p1', from: 'm', to: null }

export class Group {
  readonly stores: Stores

  constructor(makeOwner: (keys: Keys) => KeyOwner = (keys) => new OwnedParts(keys, 'range', 'none')) {
    this.stores = new Stores('none', makeOwner)
  }

  apply(change: Pick<Change, 'f' | 'key' | 'value' | 'op'>): StoreAnswer {
    return this.stores.apply({ client: change.op?.split('.')[0] ?? 'v0', session: 1, atMs: 0, ...change }, null)
  }

  order(f: string, order: Order): StoreAnswer {
    return this.apply({ f: `part-${f}`, key: order.id, value: JSON.stringify(order) })
  }

  get(key: string): StoreAnswer {
    return this.stores.read('keys', key, 0)
  }

  /** The orders that give a frozen part of this group to another one, piece by piece. */
  pieces(order: Order): readonly Order[] {
    const pieces: Order[] = []
    for (let at = 0, length = 1; at < length; at += pieces.at(-1)?.text?.length ?? length) {
      const piece = JSON.parse(this.order('take', { ...order, at }).value ?? '') as { readonly text: string; readonly length: number }
      length = piece.length
      pieces.push({ ...order, at, ...piece })
    }
    return pieces
  }

  /** All steps of a move. Returns the orders that gave the part. */
  move(part: Part, to: Group, version: number): readonly Order[] {
    const order = { ...part, version }
    this.order('freeze', order)
    const pieces = this.pieces(order)
    for (const piece of pieces) to.order('give', piece)
    this.order('drop', order)
    return pieces
  }
}
