/** Adds node processes to a running cluster and removes them, updating the network faults to match. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { RunPort } from '../run-interface.ts'

/** Starts and connects a node process; joining is up to the protocol. If `Cluster.add` rejects, nothing has changed. */
export async function addNode(run: RunPort, id: EndpointId): Promise<void> {
  const wasInPlan = run.plan.nodes.includes(id)
  run.plan.addEndpoint(id)
  try {
    await run.network.apply(run.plan.takeUpdates())
    await run.cluster.add(id)
  } catch (error) {
    if (!wasInPlan) {
      run.plan.removeEndpoint(id)
      run.plan.zones?.remove(id)
    }
    throw error
  }
  await run.applyNetwork({ kind: 'added', nodes: [id], text: `${id} came` })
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
