/** Builds each node's state timeline from the recorded node status reports (events of type `faces`). */
import type { EventOf } from '../../events/event-types.ts'
import { compareIds, nodeIds } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { NodeInterval, NodeLane } from './model.ts'
import { StateTimeline } from './state-timeline.ts'

const MAX_NODES = 200

export class NodeLanes {
  readonly #lanes = new Map<EndpointId, StateTimeline<NodeInterval>>()
  readonly #maxChanges: number
  #order: readonly EndpointId[] = []

  constructor(maxChanges: number) {
    this.#maxChanges = maxChanges
  }

  get drawn(): boolean {
    return this.#lanes.size > 0
  }

  /** Number of node state changes dropped to keep the timelines within their size limit. */
  get left(): number {
    return [...this.#lanes.values()].reduce((sum, { left }) => sum + left, 0)
  }

  addStatusRows({ time: fromNs, ids, faces }: EventOf<'faces'>): void {
    if (ids.length > 0) this.#order = ids
    for (const { id, state, weight, role } of faces) {
      if (this.#lanes.size >= MAX_NODES && !this.#lanes.has(id)) continue
      const lane = this.#lanes.getOrInsertComputed(id, () => new StateTimeline(isSameNodeState, this.#maxChanges))
      lane.push({ fromNs, state, weight, role })
    }
  }

  /**
   * Returns the nodes' timelines in display order, removed nodes last. If no status was recorded, returns an empty timeline for each node;
   * `nodes` is the node count, and `ids` are the nodes' ids if the mode names them itself.
   */
  all(nodes: number, ids: readonly EndpointId[] = []): readonly NodeLane[] {
    if (!this.drawn)
      return (ids.length > 0 ? ids.slice(0, MAX_NODES) : nodeIds(Math.min(nodes, MAX_NODES))).map((id) => ({ id, stretches: [] }))
    const removed = [...this.#lanes.keys()].filter((id) => !this.#order.includes(id)).sort(compareIds)
    return [...this.#order, ...removed].slice(0, MAX_NODES).map((id) => ({ id, stretches: this.#lanes.get(id)?.all ?? [] }))
  }
}

export function isSameNodeState(a: NodeInterval, b: NodeInterval): boolean {
  return a.state === b.state && a.weight === b.weight && a.role === b.role
}

export function stateAt<T extends { readonly fromNs: number }>(changes: readonly T[], atNs: number): T | null {
  return changes.findLast(({ fromNs }) => fromNs <= atNs) ?? null
}
