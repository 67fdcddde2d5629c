/**
 * A reference replica of one group. It applies each entry at the moment when the first server commits it, and never restarts. The ledger
 * checks this replica entry by entry; the servers, which apply in batches and load snapshots, must have the same store.
 */
import type { EndpointId, InspectQuery } from '../machine/contract.ts'
import { chain, EMPTY_DIGEST, showDigest } from '../modes/led/digest.ts'
import { Store } from '../modes/led/store.ts'
import { storeOf } from '../modes/led/stores/operations.ts'
import type { Command } from '../modes/raft/entry.ts'
import type { StoreDigest } from '../modes/raft/inspect.ts'
import { FragmentReader } from '../modes/sharded/tables/fragment-reader.ts'
import { type NodeStep, Violation } from './monitor.ts'
import { readRecord } from './raft-log-model.ts'
import { readRaftStatus } from './raft-status.ts'
import type { ShardLedger } from './sharded-ledger.ts'

export type Look = (node: EndpointId, query: InspectQuery) => unknown

/** A digest reads the whole store, so a server is compared after a snapshot and then only once in so many orders. */
const COMPARE_EVERY_ORDERS = 16

export class ReferenceReplica {
  readonly #group: string
  readonly #ledger: ShardLedger
  readonly #store: Store
  /** By server, then by index: the entries of its log that this replica has not applied yet. */
  readonly #ahead = new Map<EndpointId, Map<number, Command>>()
  /** By server: the number of orders at its last comparison. A server without an entry is due. */
  readonly #comparedAt = new Map<EndpointId, number>()
  #applied = 0
  #orders = 0

  constructor(group: string, ledger: ShardLedger, maxSessions: number) {
    this.#group = group
    this.#ledger = ledger
    this.#store = new Store(maxSessions, 'none', (keys) => new FragmentReader(ledger.watch(group, keys), keys))
  }

  stepped({ node, input, output, status }: NodeStep, look: Look): void {
    const { applied, snapshot } = readRaftStatus(status)
    const start = input.inputs.find((one) => one.kind === 'start')
    for (const bytes of start?.log ?? []) this.#note(node, bytes)
    for (const { stream, bytes } of output.store) if (stream === 'log') this.#note(node, bytes)
    while (this.#applied < applied) this.#applyNext(node)
    if ((start !== undefined && snapshot > 0) || output.events.some(({ type }) => type === 'snapshot-installed')) {
      const { moving } = look(node, { what: 'mode', about: 'parts', args: { key: '*' } }) as { readonly moving: number }
      this.#ledger.situations.restored(this.#group, moving > 0)
      this.#comparedAt.delete(node)
    }
    const isDue = this.#orders - (this.#comparedAt.get(node) ?? Number.NEGATIVE_INFINITY) >= COMPARE_EVERY_ORDERS
    if (isDue) this.compare(node, applied, look)
  }

  /** Does nothing for a server that is behind. */
  compare(node: EndpointId, applied: number, look: Look): void {
    if (applied !== this.#applied) return
    this.#comparedAt.set(node, this.#orders)
    const { digest } = look(node, { what: 'mode', about: 'store', args: {} }) as StoreDigest
    if (digest === showDigest([...this.#store.snapshot()].reduce(chain, EMPTY_DIGEST))) return
    throw new Violation('equal stores', `after entry ${applied} the store of ${node} is not what the log of ${this.#group} builds`)
  }

  #note(node: EndpointId, bytes: Uint8Array): void {
    const record = readRecord(node, bytes)
    if (record.kind !== 'entry' || record.entry.index <= this.#applied) return
    this.#ahead.set(node, (this.#ahead.get(node) ?? new Map<number, Command>()).set(record.entry.index, record.entry.command))
  }

  #applyNext(node: EndpointId): void {
    const index = ++this.#applied
    const command = this.#ahead.get(node)?.get(index)
    if (command === undefined) throw new Violation('records', `${node} is the first to apply entry ${index}, which it never stored`)
    for (const entries of this.#ahead.values()) entries.delete(index)
    if (command.kind === 'noop' || command.kind === 'members') return
    if (command.kind === 'write' && storeOf(command.f) === 'parts') this.#orders++
    this.#store.apply(index, command)
  }
}
