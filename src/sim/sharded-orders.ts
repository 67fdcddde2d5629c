/** Changes of the map that the simulated administrator asks for. They are drawn from the current map, so that most can be carried out. */
import type { Random } from '../machine/random.ts'
import { type Terms, whyNot } from '../modes/sharded/changes.ts'
import { NOTHING_KEPT } from '../modes/sharded/kept.ts'
import { type Placement, placeNamed } from '../modes/sharded/placement.ts'
import { type PlacedPart, partAt, type ShardMap } from '../modes/sharded/shard-map.ts'
import type { Held } from './sharded-ledger.ts'
import type { Ask } from './trial.ts'

type Kind = 'move' | 'split' | 'merge' | 'rebalance' | 'blind'

/** The chance that an order is about the same place as the one before: a part returns, or moves after a merge. */
const SAME_PLACE = 0.55

export class OrderMix {
  readonly #terms: Terms
  /** Each kind as many times as its weight in this seed. */
  readonly #kinds: readonly Kind[]
  #place: string | null = null

  constructor(terms: Terms, random: Random) {
    const some = (kind: Kind, weights: readonly number[]): Kind[] => Array.from({ length: random.pick(weights) }, () => kind)
    this.#terms = terms
    this.#kinds = [
      ...some('move', [3, 6]),
      ...some('split', [0, 6, 10]),
      ...some('merge', [0, 3, 6]),
      ...some('rebalance', [0, 1, 3]),
      ...some('blind', [0, 1, 2]),
    ]
  }

  /** `places`: where the keys are. Null if nothing fits the map. */
  draw(map: ShardMap, places: readonly string[], random: Random): Ask | null {
    if (map.parts.length === 0) return null
    if (this.#place === null || !random.chance(SAME_PLACE)) this.#place = random.pick([...places, random.pick(map.parts).from])
    const part = partAt(map, this.#place) ?? random.pick(map.parts)
    const kind = random.pick(this.#kinds)
    if (kind === 'blind') return this.#blind(part, random)
    // A single slot cannot be split, but two that were merged can.
    const choices = [kind, kind === 'split' ? 'merge' : 'move', 'move', 'rebalance'] as const
    const possible = choices.map((one) => this.possible(one, map, part, places)).find((orders) => orders.length > 0)
    return possible === undefined ? null : random.pick(possible)
  }

  /** The orders of this kind that the controller would accept. A split is at one of `places`, or at the start of a slot. */
  possible(kind: Exclude<Kind, 'blind'>, map: ShardMap, part: PlacedPart, places: readonly string[]): readonly Ask[] {
    const { id } = part
    const { all } = this.#terms
    const at = map.parts.indexOf(part)
    const neighbours = map.parts.filter((_, i) => Math.abs(i - at) === 1)
    const nextSlot = String(Number(part.from) + 1)
    const cuts = this.#terms.placement === 'range' ? places : [...places, nextSlot]
    const orders = {
      move: () => all.filter((group) => group !== part.group).map((value) => ({ f: 'move', key: id, value })),
      split: () => cuts.map((value) => ({ f: 'split', key: id, value })),
      merge: () =>
        neighbours.flatMap((other) =>
          [
            [id, other.id],
            [other.id, id],
          ].map(([key = '', value = '']) => ({ f: 'merge', key, value })),
        ),
      rebalance: () => all.map((key) => ({ f: map.groups.includes(key) ? 'drain' : 'grow', key, value: null })),
    }[kind]()
    const kept = { ...NOTHING_KEPT, map }
    return orders.filter(({ f, key, value }) => whyNot(kept, { f, key, value: value ?? '' }, this.#terms) === null)
  }

  /** Mostly refused; the invariants notice if one is accepted that must not be. */
  #blind({ id, from }: PlacedPart, random: Random): Ask {
    const group = `g${random.between(1, this.#terms.all.length + 1)}`
    return random.pick([
      { f: 'move', key: id, value: group },
      { f: random.pick(['grow', 'drain']), key: group, value: null },
      { f: 'split', key: id, value: random.pick([from || 'k', 'r1', '07']) },
      { f: 'merge', key: id, value: `p${Math.max(0, Number(id.slice(1)) + random.between(-2, 2))}` },
    ])
  }
}

/** Whether the groups are as the order wants them. */
export function isCarriedOut({ f, key, value }: Ask, held: readonly Held[], placement: Placement): boolean {
  const open = held.filter(({ part }) => part.standing === 'open')
  const named = open.find(({ part }) => part.id === key)
  switch (f) {
    case 'move':
      return named?.group === value
    case 'drain':
      return open.every(({ group }) => group !== key)
    case 'split':
      return named !== undefined && named.part.to === placeNamed(String(value), placement)
    case 'merge':
      return held.filter(({ part }) => part.id === key || part.id === value).length < 2
    default:
      return true
  }
}
