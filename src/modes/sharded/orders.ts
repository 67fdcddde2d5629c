/** What the controller wants of the groups: each order is a write to the log of one group, and is repeated until the group has answered. */
import type { EndpointId, Message, OperationResult } from '../../machine/contract.ts'
import type { Random } from '../../machine/random.ts'
import { SECOND } from '../../machine/time.ts'
import { SubClient } from '../led/sub-client.ts'
import type { Settings } from '../mode.ts'
import { RaftClient } from '../raft/client.ts'
import { ALWAYS_ONCE } from '../rpc.ts'
import type { Order } from './owned-parts.ts'

const ORDER_TIMEOUT_US = 5 * SECOND

/** One order to a group, and what comes after it. */
export interface Step {
  readonly group: string
  readonly f: string
  readonly order: Order
  after(value: string | null): void
  /** Somebody else has gone on, or the group has not heard of the step before. */
  anew(): void
}

interface OrdersOptions {
  readonly id: EndpointId
  readonly groups: ReadonlyMap<string, readonly EndpointId[]>
  readonly settings: Settings
  readonly random: Random
  send(to: EndpointId, message: Message): void
}

export class Orders {
  #groups: OrdersOptions['groups']
  #clients: Map<string, SubClient>
  readonly #newClient: (nodes: readonly EndpointId[]) => SubClient
  readonly #send: OrdersOptions['send']
  /** By operation. */
  readonly #steps = new Map<number, Step>()
  #operations = 0

  constructor({ id, groups, settings: given, random, send }: OrdersOptions) {
    const settings = { ...given, ...ALWAYS_ONCE }
    this.#newClient = (nodes) => new SubClient(new RaftClient({ id, nodes, settings, random }), 1)
    this.#groups = groups
    this.#clients = this.#newClients()
    this.#send = send
  }

  #newClients(): Map<string, SubClient> {
    return new Map([...this.#groups].map(([group, nodes]) => [group, this.#newClient(nodes)]))
  }

  /** Makes a group reachable that was added after the controller started. */
  meet(group: string, nodes: readonly EndpointId[]): void {
    if (this.#groups.has(group)) return
    this.#groups = new Map([...this.#groups, [group, nodes]])
    this.#clients.set(group, this.#newClient(nodes))
  }

  get deadlineUs(): number {
    return Math.min(...[...this.#clients.values()].map((client) => client.deadlineUs))
  }

  /** What is under way may still happen, and leads to nothing more. What waits for its turn must not begin later, when others have decided since. */
  forget(): void {
    this.#steps.clear()
    if (this.#operations > 0) this.#clients = this.#newClients()
  }

  give(step: Step): void {
    const id = ++this.#operations
    this.#steps.set(id, step)
    const value = JSON.stringify(step.order)
    this.#clients.get(step.group)?.invoke({ id, f: step.f, key: step.order.id, value, timeoutUs: ORDER_TIMEOUT_US })
  }

  hear(group: string, from: EndpointId, raw: unknown): void {
    this.#clients.get(group)?.hear(from, raw)
  }

  /** True if an order has ended. */
  run(nowUs: number): boolean {
    let isNews = false
    for (const client of this.#clients.values()) {
      const output = client.step(nowUs)
      for (const { to, message } of output?.send ?? []) this.#send(to, message as Message)
      for (const result of output?.results ?? []) {
        this.#end(result)
        isNews = true
      }
    }
    return isNews
  }

  #end({ id, outcome, code, value = null }: OperationResult): void {
    const step = this.#steps.get(id)
    this.#steps.delete(id)
    if (step === undefined) return
    // Who dropped it had given it away: the move is nearly over.
    if (outcome === 'ok' || code === 'gone') step.after(outcome === 'ok' ? value : null)
    else if (code === 'old-map' || code === 'not-frozen') step.anew()
    else this.give(step)
  }
}
