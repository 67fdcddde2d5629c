/** Adds node processes to a running cluster and removes them, updating the network faults to match. */
import type { NetworkPlan } from '../../../network/fault-plan.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { RunPort } from '../run-interface.ts'

/**
 * Starts and connects a node process; joining is up to the protocol. During a partition it is on the side of `beside`, or else on the
 * largest side, so that no data crosses through it. If `Cluster.add` rejects, nothing has changed.
 */
export async function addNode(run: RunPort, id: EndpointId, beside?: EndpointId): Promise<void> {
  const wasInPlan = run.plan.nodes.includes(id)
  run.plan.addEndpoint(id)
  const member = beside ?? bestConnected(run.plan, neighboursOf(run, id))
  if (member !== undefined) run.injected.undoStack.network.apply((plan) => plan.placeOnSideOf(member, id), false)
  try {
    await run.network.apply(run.plan.takeUpdates())
    await run.cluster.add(id)
  } catch (error) {
    if (!wasInPlan) {
      run.injected.undoStack.network.apply((plan) => plan.removeEndpoint(id), false)
      run.plan.zones?.remove(id)
    }
    throw error
  }
  await run.applyNetwork({ kind: 'added', nodes: [id], text: `${id} came` })
}

/** Returns the first of the nodes that reach the most others. */
export function bestConnected(plan: NetworkPlan, nodes: readonly EndpointId[]): EndpointId | undefined {
  const linksOf = (node: EndpointId): number => plan.nodes.filter((other) => plan.isLinked(node, other)).length
  return nodes.toSorted((a, b) => linksOf(b) - linksOf(a))[0]
}

/** Returns the nodes of the new node's zone, or all if it has none. The leader comes first, since it must reach the new node. */
function neighboursOf(run: RunPort, id: EndpointId): readonly EndpointId[] {
  const { zones } = run.plan
  const { leader } = run.summary()
  const others = run.cluster.ids.filter((other) => other !== id).toSorted((a, b) => Number(b === leader) - Number(a === leader))
  const inZone = others.filter((other) => zones?.zoneOf(other) === zones?.zoneOf(id))
  return inZone.length > 0 ? inZone : others
}

/** Kills a node and removes it, with every fault that names it. Rejects if `Cluster.retire` does. */
export async function retireNode(run: RunPort, id: EndpointId): Promise<void> {
  await run.cluster.retire(id)
  run.injected.undoStack.network.apply((plan) => plan.removeEndpoint(id))
  run.plan.zones?.remove(id)
  run.injected.noteTargets(run.injected.lastTargets.filter((other) => other !== id))
  run.injected.damaged.delete(id)
  await run.applyNetwork({ kind: 'retired', nodes: [id], text: `${id} is gone` })
}
