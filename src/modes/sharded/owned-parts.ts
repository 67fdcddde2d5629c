/**
 * The parts that a group has, as a store on its log: every node of the group knows at the same entry what is theirs. A part that moves is frozen
 * here, taken piece by piece, given to the other group piece by piece, opened there, and dropped here. Each step names the version of the map that
 * wants it; what comes late, under an older one, is refused.
 *
 * With the keys goes what each client did there last: a write that it repeats, at whatever group, counts once.
 */
import type { Facts } from '../../machine/contract.ts'
import { PROBE_KEY } from '../../machine/ids.ts'
import type { Change, KeyOwner, Row, StoreAnswer } from '../led/state-machine.ts'
import type { Keys } from '../led/stores/keys.ts'
import { type Done, DoneOperations } from './done.ts'
import { writePart } from './kept.ts'
import { holds, type Part, type Placement, partWith, placeOf } from './placement.ts'
import type { Claimed } from './recovery.ts'

/** `coming`: pieces of it arrive. */
export type Standing = 'open' | 'frozen' | 'coming'

/** A part as its group has it. */
export interface Holding extends Part {
  readonly version: number
  readonly standing: Standing
  /** What has come of it so far, as text. */
  readonly pieces: string
}

interface OwnedPart extends Holding {
  readonly done: DoneOperations
}

/** What the controller says with each step. */
export interface Order extends Part {
  readonly version: number
  /** take, give: where the piece begins. */
  readonly at?: number
  readonly text?: string
  /** give: how long the whole text is. */
  readonly length?: number
  /** split: the first place of the new part, and its name. merge: the name of the part that goes. */
  readonly place?: string
  readonly next?: string
  /** open: the other parts that the group has from the start. */
  readonly more?: readonly Part[]
  /** claim: the life of the controller that makes it. */
  readonly by?: string
}

/** As text it takes three times as many bytes at most, and a value has 64 kB. */
export const PIECE_LENGTH = 10_000
const OK: StoreAnswer = { status: 'ok', value: null }

export class OwnedParts implements KeyOwner {
  readonly #keys: Keys
  readonly #placement: Placement
  readonly #bug: string
  readonly #parts = new Map<string, OwnedPart>()
  /** Those that the group serves, in their order; null: not known since the last change of the parts. */
  #served: readonly OwnedPart[] | null = null
  /** The newest version under which each part was dropped here: an order from before must not bring it back. */
  readonly #dropped = new Map<string, number>()
  /** The last controller that lost its disk and asked what is here: what was ordered before that is void. */
  #claim = { version: 0, by: '' }
  /** The text of a frozen part, which does not change. */
  #packed: { readonly name: string; readonly text: string } | null = null

  constructor(keys: Keys, placement: Placement, bug: string) {
    this.#keys = keys
    this.#placement = placement
    this.#bug = bug
  }

  // -- the keys

  instead(change: Change): StoreAnswer | null {
    const part = this.#partOf(change.key)
    if (part === null) return this.#elsewhere(change.key)
    return change.op === undefined ? null : part.done.answerTo(change.op)
  }

  ran({ key, op }: Change, answer: StoreAnswer): void {
    if (op !== undefined) this.#partOf(key)?.done.add({ op, answer })
  }

  lacks(key: string): StoreAnswer | null {
    // Whoever asks this wants to know whether the group serves at all.
    if (key === PROBE_KEY) return null
    return this.#partOf(key) === null ? this.#elsewhere(key) : null
  }

  /** The part that this group has open and that holds the key. */
  #partOf(key: string): OwnedPart | null {
    this.#served ??= [...this.#parts.values()]
      .filter(({ standing }) => standing === 'open' || (standing === 'frozen' && this.#bug === 'serve-while-frozen'))
      .sort((a, b) => (a.from < b.from ? -1 : 1))
    return partWith(this.#served, placeOf(key, this.#placement))
  }

  #elsewhere(key: string): StoreAnswer {
    return { status: 'moved', value: null, why: `this group does not have the part of ${key}` }
  }

  // -- the orders of the controller

  apply({ f, key, value }: Change): StoreAnswer {
    const order = JSON.parse(String(value)) as Order
    if (f === 'part-claim') return { status: 'ok', value: JSON.stringify(this.#claimed(order)) }
    const known = this.#parts.get(key)
    const newest = Math.max(known?.version ?? 0, this.#dropped.get(key) ?? 0, this.#claim.version)
    if (order.version < newest && this.#bug !== 'accept-old-map') return { status: 'old-map', value: String(newest) }
    this.#served = null
    switch (f) {
      case 'part-open':
        return this.#open(order)
      case 'part-freeze':
        return this.#freeze(order, known)
      case 'part-take':
        return this.#take(order, known)
      case 'part-give':
        return this.#give(order, known)
      case 'part-split':
        return this.#split(order, known)
      case 'part-merge':
        return this.#merge(order, known)
      case 'part-thaw':
        return this.#thaw(order, known)
      default:
        return this.#drop(order, known)
    }
  }

  /** Only at the very beginning: parts that no group has yet. */
  #open(order: Order): StoreAnswer {
    const { version } = order
    for (const { id, from, to } of [order, ...(order.more ?? [])]) {
      const isLate = version < (this.#dropped.get(id) ?? 0) && this.#bug !== 'accept-old-map'
      if (!this.#parts.has(id) && !isLate)
        this.#parts.set(id, { id, from, to, version, standing: 'open', done: new DoneOperations(), pieces: '' })
    }
    return OK
  }

  /** Answers how many keys it has, however often it is asked: once they are dropped nobody can count them. */
  #freeze({ id, version }: Order, known: OwnedPart | undefined): StoreAnswer {
    if (known === undefined) return { status: 'gone', value: null }
    if (known.standing === 'open') this.#parts.set(id, { ...known, version, standing: 'frozen' })
    return { status: 'ok', value: String(this.#rowsOf(known).length) }
  }

  #take({ id, version, at = 0 }: Order, known: OwnedPart | undefined): StoreAnswer {
    if (known === undefined) return { status: 'gone', value: null }
    if (known.standing === 'open') return { status: 'not-frozen', value: null }
    const name = `${id} ${version}`
    if (this.#packed?.name !== name) this.#packed = { name, text: this.#pack(known) }
    const { text } = this.#packed
    return { status: 'ok', value: JSON.stringify({ text: text.slice(at, at + PIECE_LENGTH), length: text.length }) }
  }

  #pack(part: OwnedPart): string {
    const done = this.#bug === 'sessions-stay-behind' ? [] : part.done.all
    return JSON.stringify({ rows: this.#rowsOf(part), done: done.map((one) => ['', one]) })
  }

  #rowsOf(part: OwnedPart): readonly (readonly [string, string])[] {
    return this.#keys.rowsOf((key) => holds(part, placeOf(key, this.#placement)))
  }

  /** Pieces count in their order. Once all are here the part is open; a step that is repeated changes nothing. */
  #give({ id, from, to, version, at = 0, text = '', length = 0 }: Order, known: OwnedPart | undefined): StoreAnswer {
    const isOpen = known?.standing === 'open' && known.version === version
    if (isOpen && this.#bug !== 'install-twice') return { status: 'ok', value: String(length) }
    const pieces = known?.standing === 'coming' && known.version === version ? known.pieces : ''
    const all = at === pieces.length ? pieces + text : pieces
    const coming = { id, from, to, version, standing: 'coming', done: new DoneOperations(), pieces: all } as const
    if (all.length < length) {
      this.#parts.set(id, coming)
      return { status: 'ok', value: String(all.length) }
    }
    const { rows, done } = JSON.parse(all) as { rows: [string, string][]; done: [string, Done][] }
    this.#keys.take(rows)
    this.#parts.set(id, { ...coming, standing: 'open', done: new DoneOperations(done.map(([, one]) => one)), pieces: '' })
    return { status: 'ok', value: String(length) }
  }

  #drop({ id, version }: Order, known: OwnedPart | undefined): StoreAnswer {
    if (known === undefined) return OK
    this.#keys.drop(this.#rowsOf(known).map(([key]) => key))
    this.#parts.delete(id)
    this.#dropped.set(id, version)
    this.#packed = null
    return OK
  }

  /** A repeated split is known by its version. The new half proves nothing: it may have moved away since. */
  #split({ id, version, place = '', next = '' }: Order, known: OwnedPart | undefined): StoreAnswer {
    if (known === undefined) return { status: 'gone', value: null }
    if (known.version === version) return OK
    this.#parts.set(id, { ...known, version, to: place })
    this.#parts.set(next, { ...known, id: next, version, from: place, done: new DoneOperations(known.done.all) })
    return OK
  }

  /** A repeated merge is known by its version too, since a later split may have given the name `next` to another part. */
  #merge({ id, version, next = '' }: Order, known: OwnedPart | undefined): StoreAnswer {
    const other = this.#parts.get(next)
    if (known === undefined || known.version === version || other === undefined) return OK
    this.#parts.set(id, { ...known, version, to: other.to, done: new DoneOperations([...known.done.all, ...other.done.all]) })
    this.#parts.delete(next)
    this.#dropped.set(next, version)
    return OK
  }

  // -- for a controller that lost its disk (recovery.ts)

  /** All that the group has. What it serves goes on. */
  #claimed({ version, by = '' }: Order): Claimed {
    const isRepeated = version === this.#claim.version && by === this.#claim.by
    const versions = [...this.#parts.values()].map((part) => part.version)
    const newest = Math.max(this.#claim.version, ...versions, ...this.#dropped.values())
    if (version <= newest && !isRepeated) return { newest }
    this.#claim = { version, by }
    const all = [...this.#parts.values()]
    const those = (wanted: Standing) =>
      all.flatMap(({ id, from, to, standing }) => (standing === wanted ? [writePart({ id, from, to, group: '' })] : []))
    return { open: those('open'), frozen: those('frozen'), coming: those('coming') }
  }

  /** It does not move after all. */
  #thaw({ id, version }: Order, known: OwnedPart | undefined): StoreAnswer {
    if (known?.standing === 'frozen') this.#parts.set(id, { ...known, version, standing: 'open' })
    this.#packed = null
    return OK
  }

  // -- for screens, and for snapshots

  /** For the simulator's invariants. A part that changes is replaced by a new object. */
  get holdings(): readonly Holding[] {
    return [...this.#parts.values()]
  }

  /** `*`: how many parts the group has, and how many keys. Else: what is known of one part. */
  read(name: string): StoreAnswer {
    if (name === '*') {
      const open = [...this.#parts.values()].filter(({ standing }) => standing === 'open')
      return { status: 'ok', value: null, facts: { parts: open.length, moving: this.#parts.size - open.length } }
    }
    const part = this.#parts.get(name)
    if (part === undefined) return { status: 'ok', value: null, facts: {} }
    const facts: Facts = { version: part.version, standing: part.standing, keys: this.#rowsOf(part).length }
    return { status: 'ok', value: null, facts }
  }

  snapshot(): Iterable<Row> {
    const parts = [...this.#parts.values()].map(({ id, from, to, version, standing, done, pieces }): Row => {
      return ['part', id, from, to, version, standing, done.all.map(({ op, answer }) => ['', op, answer]), pieces]
    })
    const { version, by } = this.#claim
    const claim: readonly Row[] = version === 0 ? [] : [['claim', by, version]]
    return [...parts, ...[...this.#dropped].map(([id, version]): Row => ['dropped', id, version]), ...claim]
  }

  restore(rows: Iterable<Row>): void {
    this.#parts.clear()
    this.#dropped.clear()
    this.#claim = { version: 0, by: '' }
    this.#packed = null
    this.#served = null
    for (const [kind, id, from, to, version, standing, done, pieces] of rows) {
      if (kind === 'dropped') {
        this.#dropped.set(String(id), Number(from))
        continue
      }
      if (kind === 'claim') {
        this.#claim = { version: Number(from), by: String(id) }
        continue
      }
      // The first of the three was the client, in earlier versions.
      const known = (done as [string, string, StoreAnswer][]).map(([, op, answer]) => ({ op, answer }))
      const part = { id: String(id), from: String(from), to: to as string | null, version: Number(version), standing: standing as Standing }
      this.#parts.set(part.id, { ...part, done: new DoneOperations(known), pieces: String(pieces) })
    }
  }
}
