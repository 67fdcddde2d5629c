/**
 * Two things may happen to a group at any moment: a server restores a snapshot, and an order of an earlier controller arrives late. A
 * seed seldom has both at the moment that matters, so this probe tries both on the reference replica after a group's parts change.
 */
import type { Change } from '../modes/led/state-machine.ts'
import { Keys } from '../modes/led/stores/keys.ts'
import type { OwnedParts } from '../modes/sharded/owned-parts.ts'
import { Violation } from './monitor.ts'

export type MakeParts = (keys: Keys) => OwnedParts

/** The state of one group. */
export interface Shelf {
  readonly group: string
  readonly keys: Keys
  readonly parts: OwnedParts
}

/** A rebalancing is dozens of similar moves, so after this many changes of a group only a sample is probed. */
const ALWAYS_PROBED = 16
/** Odd, so that the sample has each step of a move. */
const SAMPLE_EVERY = 7
/** Orders about other parts that are replayed as well. */
const RECENT_ORDERS = 6

export class ReplayProbe {
  readonly #shelf: Shelf
  readonly #makeParts: MakeParts
  /** The orders that changed something, oldest first. */
  readonly #orders: Change[] = []

  constructor(shelf: Shelf, makeParts: MakeParts) {
    this.#shelf = shelf
    this.#makeParts = makeParts
  }

  /** `order` has just changed the group. `check` gets a copy restored from a snapshot. */
  after(order: Change, check: (restored: OwnedParts) => void): void {
    const count = this.#orders.push(order)
    if (count > ALWAYS_PROBED && count % SAMPLE_EVERY !== 0) return
    const { group, keys, parts } = this.#shelf
    const copiedKeys = new Keys()
    copiedKeys.restore(keys.snapshot())
    const restored = this.#makeParts(copiedKeys)
    restored.restore(parts.snapshot())
    const state = describe(parts)
    if (describe(restored) !== state) throw new Violation('restored alike', `a snapshot of ${group} does not restore the parts that it has`)
    check(restored)
    for (const late of this.#orders.filter(({ key }, i) => i === 0 || key === order.key || i >= count - RECENT_ORDERS)) {
      const [answer, restoredAnswer] = [parts.apply(late), restored.apply(late)]
      if (describe(parts) !== state)
        throw new Violation('late orders', `a late copy of ${late.f} ${late.key} would change the parts of ${group}`)
      if (answer.status === restoredAnswer.status && answer.value === restoredAnswer.value) continue
      const answers = `${answer.status}, but after a snapshot and a restore ${restoredAnswer.status}`
      throw new Violation('restored alike', `${group} answers a late copy of ${late.f} ${late.key} with ${answers}`)
    }
  }
}

function describe({ holdings }: OwnedParts): string {
  return holdings.map(({ id, from, to, version, standing, pieces }) => `${id} ${from} ${to} ${version} ${standing} ${pieces.length}`).join()
}
