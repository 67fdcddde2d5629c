/** Summarises for the client which nodes counted towards a quorum. */
import type { EndpointId } from '../../../machine/contract.ts'
import type { QuorumTally } from '../client-protocol.ts'
import type { NodeContext } from '../house.ts'
import type { QuorumTarget } from './plan.ts'

/** `counting` lists the targets that counted, in the order of their replies. */
export function quorumTallyOf(ctx: NodeContext, counting: readonly QuorumTarget[]): QuorumTally {
  const fallbacks = counting.flatMap(({ node, hintFor }): [EndpointId, EndpointId][] => (hintFor === null ? [] : [[node, hintFor]]))
  return { node: ctx.id, got: counting.length, of: ctx.options.n, standIns: fallbacks }
}
