/**
 * The rules of ownership, checked at each committed entry of any group. The ledger knows the one value that each key has and every write
 * that ran, whichever group ran it, and compares what the groups hold with that.
 */
import type { Change, KeyOwner, StoreAnswer } from '../modes/led/state-machine.ts'
import type { Keys } from '../modes/led/stores/keys.ts'
import { type Holding, OwnedParts } from '../modes/sharded/owned-parts.ts'
import { holds, type Part, type Placement, placeOf } from '../modes/sharded/placement.ts'
import { Violation } from './monitor.ts'
import { type MakeParts, ReplayProbe, type Shelf } from './sharded-replay.ts'
import { GroupSituations } from './sharded-situations.ts'
import { WriteLedger } from './sharded-writes.ts'

export interface Held {
  readonly group: string
  readonly part: Holding
}

export class ShardLedger {
  readonly writes = new WriteLedger()
  readonly situations = new GroupSituations()
  readonly #placement: Placement
  readonly #makeParts: MakeParts
  readonly #shelves = new Map<string, Shelf>()
  /** Every key that a write ran on. The value is null after a delete. */
  readonly #keys = new Map<string, { readonly place: string; value: string | null }>()
  /** `g1 p7` for each part that was ever open in a group. */
  readonly #opened = new Set<string>()
  #held: readonly Held[] = []

  /** `makeParts`: tests pass a broken implementation. */
  constructor(placement: Placement, makeParts: MakeParts = (keys) => new OwnedParts(keys, placement, 'none')) {
    this.#placement = placement
    this.#makeParts = makeParts
  }

  /** All parts of all groups. */
  get held(): readonly Held[] {
    return this.#held
  }

  /** The places of the keys that were written. */
  get places(): readonly string[] {
    return [...this.#keys.values()].map(({ place }) => place)
  }

  hasOpened(group: string, part: string): boolean {
    return this.#opened.has(`${group} ${part}`)
  }

  /** Null while the part of the key is moving, or if it has none. */
  ownerOf(key: string): Held | null {
    return this.#openAt(this.#placeOf(key))
  }

  /** The parts of one group, as a store that reports everything that it does to this ledger. */
  watch(group: string, keys: Keys): KeyOwner {
    const parts = this.#makeParts(keys)
    const shelf = { group, keys, parts }
    const probe = new ReplayProbe(shelf, this.#makeParts)
    this.#shelves.set(group, shelf)
    return {
      instead: (change) => this.#admit(shelf, change),
      ran: (change, answer) => {
        parts.ran(change, answer)
        this.#keys.set(change.key, { place: this.#placeOf(change.key), value: keys.read(change.key).value })
        this.writes.ran(change, answer, { group, part: this.ownerOf(change.key)?.part.id ?? '' })
      },
      apply: (order) => this.#obey(shelf, probe, order),
      lacks: (key) => parts.lacks(key),
      read: (name) => parts.read(name),
      snapshot: () => parts.snapshot(),
      restore: (rows) => parts.restore(rows),
    }
  }

  #placeOf(key: string): string {
    return this.#keys.get(key)?.place ?? placeOf(key, this.#placement)
  }

  #openAt(place: string): Held | null {
    return this.#held.find(({ part }) => part.standing === 'open' && holds(part, place)) ?? null
  }

  #admit({ group, parts }: Shelf, change: Change): StoreAnswer | null {
    const answer = parts.instead(change)
    const place = this.#placeOf(change.key)
    const here = this.#held.find((held) => held.group === group && holds(held.part, place))?.part
    this.#servesIfOpen(group, change.key, answer?.status !== 'moved')
    this.situations.wrote({ group, here, answer, first: this.writes.whereItRan(change) })
    return answer
  }

  #servesIfOpen(group: string, key: string, serves: boolean): void {
    if (serves === (this.ownerOf(key)?.group === group)) return
    throw new Violation('one owner', `${group} ${serves ? 'serves' : 'refuses'} ${key}, whose part is ${serves ? 'not ' : ''}open there`)
  }

  #obey(shelf: Shelf, probe: ReplayProbe, order: Change): StoreAnswer {
    const { group, parts } = shelf
    const before = parts.holdings
    const answer = parts.apply(order)
    const after = parts.holdings
    const [had, has] = [new Set(before), new Set(after)]
    const added = after.filter((part) => !had.has(part))
    const removed = before.filter((part) => !has.has(part))
    this.#held = [...this.#held.filter((held) => held.group !== group), ...after.map((part) => ({ group, part }))]
    const touched = [...this.#keys].filter(([, { place }]) => [...added, ...removed].some((part) => holds(part, place)))
    const live = touched.flatMap(([key, { value }]) => (value === null ? [] : [key]))
    this.situations.obeyed({ group, order, answer, added, removed, live })
    if (added.length + removed.length === 0 && order.f !== 'part-claim') return answer

    for (const part of added) if (part.standing === 'open') this.#opens(group, part)
    for (const part of removed) if (part.standing !== 'coming') this.#isStillHeld(group, part)
    this.#hasNoStrayKeys(shelf, after)
    this.#valuesAreKept()
    const served = (copy: OwnedParts): void => {
      for (const [key] of touched) {
        this.#servesIfOpen(group, key, copy.lacks(key) === null)
        if (this.ownerOf(key)?.group === group) this.writes.areKnownTo(group, copy, key)
      }
    }
    served(parts)
    probe.after(order, served)
    return answer
  }

  #opens(group: string, part: Holding): void {
    this.#opened.add(`${group} ${part.id}`)
    if (!holds(part, part.from)) throw new Violation('one owner', `${group} has ${part.id} open, which holds no place`)
    const rivals = this.#held.filter((held) => held.part !== part && held.part.standing === 'open')
    const rival = rivals.find((held) => held.part.id === part.id || holds(held.part, part.from) || holds(part, held.part.from))
    if (rival !== undefined)
      throw new Violation('one owner', `${group} opened ${part.id}, while ${rival.group} serves the same places as ${rival.part.id}`)
  }

  /** Every place of a part that was replaced or dropped is in a complete part of some group. */
  #isStillHeld(group: string, { id, from, to }: Part): void {
    let place: string | null = from
    while (place !== null && (to === null || place < to)) {
      const at: string = place
      const holder = this.#held.find(({ part }) => part.standing !== 'coming' && holds(part, at))
      if (holder === undefined) throw new Violation('no part lost', `${group} gave up ${id}, and no group has its place "${at}"`)
      place = holder.part.to
    }
  }

  #hasNoStrayKeys({ group, keys }: Shelf, parts: readonly Holding[]): void {
    for (const [key] of keys.rowsOf(() => true)) {
      const place = this.#placeOf(key)
      if (!parts.some((part) => part.standing !== 'coming' && holds(part, place)))
        throw new Violation('no stray keys', `${group} holds ${key}, but not its part`)
    }
  }

  /** The owner of a key has its current value. While there is no owner, a frozen copy has it. */
  #valuesAreKept(): void {
    for (const [key, { place, value }] of this.#keys) {
      const owner = this.#openAt(place)
      const copies = owner === null ? this.#held.filter(({ part }) => part.standing === 'frozen' && holds(part, place)) : [owner]
      if (copies.some(({ group }) => this.#shelves.get(group)?.keys.read(key).value === value)) continue
      const holders = copies.map(({ group }) => group)
      throw new Violation('keys travel', `the copy of ${key} in ${holders.join(' ') || 'no group'} is not what its last write left`)
    }
  }
}
