/**
 * Parts on their way to other groups, and parts that are cut or joined: one after the other. Each step is an order to one group and may be repeated, so
 * whoever comes after a controller that died begins the move anew and finishes it.
 */
import { reached } from '../../machine/situations.ts'
import { reshaped } from './changes.ts'
import type { Kept, Reshape } from './kept.ts'
import type { Orders, Step } from './orders.ts'
import type { Order } from './owned-parts.ts'
import type { PlacedPart } from './shard-map.ts'
import { situations } from './situations.ts'

interface MovingOptions {
  readonly orders: Orders
  /** What the controller knows now. */
  kept(): Kept
  keep(kept: Kept): void
  /** Nothing has to move any more. */
  arrived(): void
}

export class Moving {
  readonly #options: MovingOptions
  #isBusy = false
  /** Keys of the part that is on its way. */
  #carried = 0
  /** Keys that went to another group since this process began. */
  moved = 0

  constructor(options: MovingOptions) {
    this.#options = options
  }

  /** What is under way leads to nothing more. */
  forget(): void {
    this.#isBusy = false
  }

  /** Begins the next move, or the cut or join that comes first. */
  goOn(): void {
    if (this.#isBusy) return
    const { map, fresh, moves, reshape } = this.#options.kept()
    const [next] = moves
    if (reshape !== null) this.#reshape(reshape)
    if (reshape !== null || next === undefined || fresh.includes(next[0])) return
    const [id, to] = next
    const part = map.parts.find((one) => one.id === id)
    if (part === undefined || part.group === to) {
      this.#keep({ moves: moves.slice(1) })
      return
    }
    this.#isBusy = true
    reached(situations.moveBegun)
    const order = orderOf(part, map.version + 1)
    const copy = (keys: string | null): void => {
      this.#carried = Number(keys ?? 0)
      this.#copy(part, to, order, 0)
    }
    this.#order({ group: part.group, f: 'part-freeze', order, after: copy })
  }

  #keep(changes: Partial<Kept>): void {
    this.#options.keep({ ...this.#options.kept(), ...changes })
  }

  #order(step: Omit<Step, 'anew'>): void {
    this.#options.orders.give({ ...step, anew: () => this.forget() })
  }

  /** Piece by piece. A part that is gone has been given already. */
  #copy(part: PlacedPart, to: string, order: Order, at: number): void {
    const after = (value: string | null): void => {
      if (value === null) {
        reached(situations.movedAlready)
        this.#finish(part, to)
        return
      }
      const { text, length } = JSON.parse(value) as { readonly text: string; readonly length: number }
      const given = (done: string | null): void => {
        const upTo = Number(done ?? 0)
        if (upTo < length) this.#copy(part, to, order, upTo)
        else this.#drop(part, to, order)
      }
      this.#order({ group: to, f: 'part-give', order: { ...order, at, text, length }, after: given })
    }
    this.#order({ group: part.group, f: 'part-take', order: { ...order, at }, after })
  }

  #drop(part: PlacedPart, to: string, order: Order): void {
    const after = (): void => {
      this.moved += this.#carried
      this.#finish(part, to)
    }
    this.#order({ group: part.group, f: 'part-drop', order, after })
  }

  #finish({ id }: PlacedPart, group: string): void {
    const { map, moves } = this.#options.kept()
    const parts = map.parts.map((part) => (part.id === id ? { ...part, group } : part))
    const left = moves.filter(([part]) => part !== id)
    this.#isBusy = false
    this.#keep({ map: { ...map, version: map.version + 1, parts }, moves: left })
    if (left.length === 0) this.#options.arrived()
  }

  /** All of it stays in its group, which has to know where parts begin and end before any of them moves. */
  #reshape(reshape: Reshape): void {
    const { map } = this.#options.kept()
    const part = map.parts.find(({ id }) => id === reshape.id)
    if (part === undefined) return
    reached(situations.reshapeBegun)
    const version = map.version + 1
    this.#isBusy = true
    const after = (): void => {
      this.#isBusy = false
      this.#keep({ map: { ...map, version, parts: reshaped(map.parts, reshape) }, reshape: null })
    }
    const order = { ...orderOf(part, version), next: reshape.next, ...(reshape.f === 'part-split' && { place: reshape.to ?? '' }) }
    this.#order({ group: part.group, f: reshape.f, order, after })
  }
}

export function orderOf({ id, from, to }: PlacedPart, version: number): Order {
  return { id, from, to, version }
}
