/** Each group of sharded mode is watched as the Raft cluster that it is. */
import type { EndpointId, Stream } from '../machine/contract.ts'
import { groupOf, groupsOf } from '../modes/sharded/shard-map.ts'
import { readController } from '../modes/sharded/view.ts'
import type { Monitor, NodeStep, NodeTruth } from './monitor.ts'
import { RaftMonitor } from './raft-invariants.ts'

/** Servers in a group, in every simulated cluster. */
export const REPLICAS = 3

/** Raft's rules, for each group by itself. */
export class GroupMonitors implements Monitor {
  readonly watchesStatus = true
  readonly #groups: ReadonlyMap<string, RaftMonitor>

  constructor(nodes: readonly EndpointId[]) {
    this.#groups = new Map([...groupsOf(nodes, REPLICAS)].map(([group, members]) => [group, new RaftMonitor(members)]))
  }

  get marks(): Readonly<Record<string, number>> {
    const all: Record<string, number> = {}
    for (const { marks } of this.#groups.values()) for (const [name, count] of Object.entries(marks)) all[name] = (all[name] ?? 0) + count
    return all
  }

  #of(node: EndpointId): RaftMonitor {
    const monitor = this.#groups.get(groupOf(node, REPLICAS))
    if (monitor === undefined) throw new RangeError(`${node} is in no group`)
    return monitor
  }

  stepped(step: NodeStep): void {
    this.#of(step.node).stepped(step)
  }

  leaving(from: EndpointId, to: EndpointId, message: unknown): void {
    this.#of(from).leaving(from, to, message)
  }

  durable(node: EndpointId, stream: Stream, upTo: number): void {
    if (node.startsWith('n')) this.#of(node).durable(node, stream, upTo)
  }

  crashed(node: EndpointId): void {
    if (node.startsWith('n')) this.#of(node).crashed(node)
  }

  wiped(node: EndpointId): void {
    if (node.startsWith('n')) this.#of(node).wiped(node)
  }

  remembers(node: EndpointId): boolean {
    return node.startsWith('n') && this.#of(node).remembers(node)
  }

  mayLose(node: EndpointId): boolean {
    return !node.startsWith('n') || this.#of(node).mayLose(node)
  }

  mayForget(node: EndpointId): boolean {
    return node.startsWith('n') && this.#of(node).mayForget(node)
  }

  row(node: EndpointId, status: unknown): string {
    const controller = readController(status)
    return controller === null ? this.#of(node).row(node, status) : `${node} map ${controller.version}`
  }

  unsettled(nodes: readonly NodeTruth[]): string | null {
    for (const [group, monitor] of this.#groups) {
      const why = monitor.unsettled(nodes.filter(({ id }) => groupOf(id, REPLICAS) === group))
      if (why !== null) return `${group}: ${why}`
    }
    return null
  }
}
