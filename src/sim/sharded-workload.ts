/**
 * What the clients of sharded mode ask beside the atomic workload, whose few keys are rewritten all the time and so hide what a move
 * loses or revives: new keys all through a run, keys that are deleted and then left alone, and a value too long for one piece of a move.
 */
import type { EndpointId, OperationResult } from '../machine/contract.ts'
import type { Random } from '../machine/random.ts'
import { reached } from '../machine/situations.ts'
import { storeOf } from '../modes/led/stores/operations.ts'
import { ORDERS } from '../modes/sharded/messages.ts'
import { PIECE_LENGTH } from '../modes/sharded/owned-parts.ts'
import type { Placement } from '../modes/sharded/placement.ts'
import { situations } from '../modes/sharded/situations.ts'
import { Violation } from './monitor.ts'
import type { ShardLedger } from './sharded-ledger.ts'
import { isCarriedOut } from './sharded-orders.ts'
import type { Ask, Script } from './trial.ts'

/** The mean time between two new keys, in microseconds; a seed has one of these. Each key is read again in the end, which costs. */
const NEW_KEY_EVERY_US = [150_000, 400_000, 1_000_000] as const
/** The chance that an operation reads or deletes one of the new keys. */
const REVISIT_SHARE = 0.08

/** A value that makes its part move in two or three pieces. */
export function longValue(prefix: string, random: Random): string {
  return prefix.padEnd(random.between(PIECE_LENGTH, 2.5 * PIECE_LENGTH), '~')
}

export class ShardedScript implements Script {
  readonly #inner: Script
  readonly #ledger: ShardLedger
  readonly #placement: Placement
  readonly #newKeyEveryUs: number
  /** By client: its operation under way, and how many it has asked. */
  readonly #asked = new Map<EndpointId, { readonly ask: Ask; readonly number: number }>()
  readonly #newKeys: string[] = []
  /** A new key whose write was just acknowledged. */
  #unread: { readonly key: string; readonly writer: EndpointId } | null = null
  #nowUs = 0
  #nextKeyUs = 0
  /** An order with an unknown outcome may still begin, and undo a later one before its answer arrives. */
  #hasUnknownOrder = false

  constructor(inner: Script, ledger: ShardLedger, placement: Placement, random: Random) {
    this.#inner = inner
    this.#ledger = ledger
    this.#placement = placement
    this.#newKeyEveryUs = random.pick(NEW_KEY_EVERY_US)
  }

  next(client: EndpointId, random: Random): Ask {
    if (this.#unread !== null && this.#unread.writer !== client) {
      const { key } = this.#unread
      this.#unread = null
      reached(situations.newKeyRead)
      return { f: 'get', key, value: null }
    }
    if (this.#nowUs >= this.#nextKeyUs) {
      this.#nextKeyUs = this.#nowUs + random.between(0, 2 * this.#newKeyEveryUs)
      const key = this.#keyAt(this.#newKeys.length)
      this.#newKeys.push(key)
      return { f: 'put', key, value: `first of ${key}` }
    }
    if (!random.chance(REVISIT_SHARE)) return this.#inner.next(client, random)
    // One index past the end: a key that nobody has written yet.
    const index = random.between(0, this.#newKeys.length)
    return { f: index < this.#newKeys.length && random.chance(0.3) ? 'del' : 'get', key: this.#keyAt(index), value: null }
  }

  /** The oracle takes keys that begin with `r` for registers. The letter after it spreads them over a range. */
  #keyAt(index: number): string {
    return `r${'mcxhq'.charAt(index % 5)}${index}`
  }

  asked(client: EndpointId, ask: Ask, nowUs: number): void {
    this.#nowUs = nowUs
    this.#asked.set(client, { ask, number: (this.#asked.get(client)?.number ?? 0) + 1 })
    this.#inner.asked(client, ask, nowUs)
  }

  ended(client: EndpointId, result: OperationResult): void {
    this.#inner.ended(client, result)
    const asked = this.#asked.get(client)
    if (asked === undefined) return
    const { ask, number } = asked
    if (storeOf(ask.f) === 'keys') this.#ledger.writes.reported(client, number, result)
    if (ORDERS.some((name) => name === ask.f)) this.#orderEnded(ask, result)
    if (ask.f === 'put' && result.outcome === 'ok' && this.#newKeys.includes(ask.key)) this.#unread = { key: ask.key, writer: client }
  }

  #orderEnded(ask: Ask, { outcome }: OperationResult): void {
    this.#hasUnknownOrder ||= outcome === 'info'
    if (outcome !== 'ok' || this.#hasUnknownOrder || isCarriedOut(ask, this.#ledger.held, this.#placement)) return
    throw new Violation('true outcome', `${ask.f} ${ask.key} was answered with ok, but the groups have not carried it out`)
  }
}
