/** The rules of the controllers, checked on what they send: only the decider answers as one, and a map says what is true. */
import type { EndpointId } from '../machine/contract.ts'
import { reached } from '../machine/situations.ts'
import { parseWanted, type ToClient } from '../modes/sharded/messages.ts'
import type { ShardMap } from '../modes/sharded/shard-map.ts'
import { situations } from '../modes/sharded/situations.ts'
import { type NodeStep, Violation } from './monitor.ts'
import type { ShardLedger } from './sharded-ledger.ts'

/** A message of the Raft cluster inside three controllers. */
interface Council {
  readonly type: 'council'
  readonly body: { readonly type: string; readonly term: number }
}

export class ControllerRules {
  readonly #ledger: Pick<ShardLedger, 'hasOpened'>
  /** By controller: the last term in which it sent a message as the leader. Empty with a single controller. */
  readonly #terms = new Map<EndpointId, number>()
  /** By `controller request`: the newest term that had a leader when the request first arrived there. */
  readonly #arrivals = new Map<string, number>()
  /** By `version part`: the bounds and the group that clients were told. */
  readonly #told = new Map<string, string>()
  readonly #checked = new WeakSet<ShardMap>()
  #newestTerm = 0

  constructor(ledger: Pick<ShardLedger, 'hasOpened'>) {
    this.#ledger = ledger
  }

  stepped({ node, input, output }: NodeStep): void {
    for (const one of input.inputs) if (one.kind === 'message' && one.from.startsWith('c')) this.#hears(node, one.message)
    for (const { message } of [...output.send, ...output.sendAfter]) {
      const { type, body } = message as Partial<Council>
      if (type !== 'council' || (body?.type !== 'append' && body?.type !== 'heartbeat')) continue
      this.#terms.set(node, body.term)
      this.#newestTerm = Math.max(this.#newestTerm, body.term)
    }
    // A message that waits for the disk may never leave, so only those that leave now are judged.
    for (const { message } of output.send) {
      const told = message as ToClient
      if (told.type === 'shard-map') this.#tellsMap(node, told.map)
      if (told.type === 'changed' || (told.type === 'no-row' && told.why === undefined)) this.#answersAsDecider(node, told)
    }
  }

  #hears(node: EndpointId, message: unknown): void {
    const wanted = parseWanted(message)
    if (wanted === null || wanted.type === 'map-wanted' || this.#arrivals.has(`${node} ${wanted.request}`)) return
    this.#arrivals.set(`${node} ${wanted.request}`, this.#newestTerm)
    if ((this.#terms.get(node) ?? this.#newestTerm) < this.#newestTerm) reached(situations.deposedAsked)
  }

  /** Once a later term has a leader, no majority confirms an earlier one (Raft dissertation §6.4). */
  #answersAsDecider(node: EndpointId, { type, request }: Exclude<ToClient, { type: 'shard-map' }>): void {
    const term = this.#terms.get(node) ?? 0
    const newest = this.#arrivals.get(`${node} ${request}`) ?? 0
    if (term >= newest) return
    throw new Violation(
      'one decider',
      `${node} answers ${type} as the leader of term ${term}, but was asked after term ${newest} had a leader`,
    )
  }

  #tellsMap(node: EndpointId, map: ShardMap): void {
    if (this.#checked.has(map)) return
    this.#checked.add(map)
    for (const { id, from, to, group } of map.parts) {
      if (!this.#ledger.hasOpened(group, id)) throw new Violation('true map', `${node} says that ${group} has ${id}, which it never opened`)
      const now = `"${from}" to "${to ?? ''}" in ${group}`
      const before = this.#told.get(`${map.version} ${id}`) ?? now
      if (before !== now) throw new Violation('true map', `in map ${map.version}, ${id} was ${before}, and now ${node} says ${now}`)
      this.#told.set(`${map.version} ${id}`, now)
    }
  }
}
