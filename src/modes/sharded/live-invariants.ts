/** Checks Raft's invariants on a live cluster, separately for each group. */
import type { InvariantRow, InvariantWatch } from '../../protocol/display-types.ts'
import { isNode } from '../../protocol/endpoint-ids.ts'
import type { EndpointId, MachineEvent } from '../../protocol/machine.ts'
import type { NodeView } from '../../protocol/mode.ts'
import { RaftLiveInvariants } from '../raft/view/live-invariants.ts'
import { viewsByGroup } from './group-views.ts'
import { groupOf } from './shard-map/shard-map.ts'

export class ShardedLiveInvariants implements InvariantWatch {
  readonly #groups = new Map<string, RaftLiveInvariants>()
  readonly #replicas: number

  constructor(replicas: number) {
    this.#replicas = replicas
  }

  checkStatuses(nodes: readonly NodeView[]): void {
    for (const [group, members] of viewsByGroup(nodes, this.#replicas)) this.#watchOf(group).checkStatuses(members)
  }

  onEvent(node: EndpointId, event: MachineEvent): void {
    if (isNode(node)) this.#watchOf(groupOf(node, this.#replicas)).onEvent(node, event)
  }

  /** Returns one row per invariant for the whole cluster. A violation in any group counts, and that group supplies the explanation. */
  rows(): readonly InvariantRow[] {
    const all = [...this.#groups].map(([group, watch]) => watch.rows().map((row) => ({ ...row, why: `${group}: ${row.why}` })))
    const [first = []] = all
    return first.map((row, i) => {
      const groupRows = all.flatMap((rows) => rows[i] ?? [])
      return groupRows.find(({ holds }) => holds === false) ?? groupRows.find(({ holds }) => holds === true) ?? row
    })
  }

  #watchOf(group: string): RaftLiveInvariants {
    return this.#groups.getOrInsertComputed(group, () => new RaftLiveInvariants())
  }
}
