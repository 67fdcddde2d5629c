/** Summarises for the client which nodes counted towards a quorum. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { NodeContext } from '../core/node-context.ts'
import type { QuorumTally } from '../rpc/client-messages.ts'
import type { QuorumTarget } from './target-selection.ts'

export function quorumTallyOf(ctx: NodeContext, counting: readonly QuorumTarget[]): QuorumTally {
  const fallbacks: [EndpointId, EndpointId][] = []
  for (const { node, hintFor } of counting) if (hintFor !== null) fallbacks.push([node, hintFor])
  return { node: ctx.id, got: counting.length, of: ctx.options.n, standIns: fallbacks }
}
